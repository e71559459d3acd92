/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_UTF8_H
#define JSL_BASE_UTF8_H

/*
 * Checks, repairs, measures and cuts UTF-8 (RFC 3629). Overlong forms and surrogates are
 * invalid. The inline functions need no object file, so every folder can use them. The
 * others are in libjsl and libjsl-base.
 */

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include <jsl/job.h>

#define JSL_UTF8_BOM	     "\xef\xbb\xbf" /* the byte-order mark, U+FEFF */
#define JSL_UTF8_REPLACEMENT "\xef\xbf\xbd" /* U+FFFD */
#define JSL_UTF8_CHAR_MAX    4		    /* bytes of one character */

/** Whether @byte continues a character. */
static inline bool jsl_utf8_is_tail(unsigned char byte)
{
	return (byte & 0xc0) == 0x80;
}

/** The length of the byte-order mark at the start of @bytes, or 0 if there is none. */
static inline size_t jsl_utf8_bom_len(struct jsl_bytes bytes)
{
	size_t len = sizeof(JSL_UTF8_BOM) - 1;

	return bytes.len >= len && memcmp(bytes.data, JSL_UTF8_BOM, len) == 0 ? len : 0;
}

/** The number of characters in the string @text, which should be valid. */
static inline size_t jsl_utf8_count(const char *text)
{
	size_t n = 0;

	for (; *text != '\0'; text++)
		n += !jsl_utf8_is_tail((unsigned char)*text);
	return n;
}

/** The length of the longest start of @bytes that fits @max and splits no character. */
static inline size_t jsl_utf8_cut(struct jsl_bytes bytes, size_t max)
{
	const unsigned char *in = bytes.data;

	if (bytes.len <= max)
		return bytes.len;
	for (int i = 1; i < JSL_UTF8_CHAR_MAX && max > 0 && jsl_utf8_is_tail(in[max]);
	     i++)
		max--;
	return max;
}

/** The length of the character at the start of @bytes, or 0 if it is not valid. */
size_t jsl_utf8_char_len(struct jsl_bytes bytes);

/** The Unicode character at @at, which is valid and has @len bytes. */
static inline uint32_t jsl_utf8_decode(const void *at, size_t len)
{
	const unsigned char *in = at;
	uint32_t c = len == 1 ? in[0] : in[0] & (0x7fu >> len);

	for (size_t i = 1; i < len; i++)
		c = c << 6 | (in[i] & 0x3fu);
	return c;
}

/**
 * Whether @c changes the layout of the text around it: a line or paragraph separator, a
 * bidirectional control, a deprecated format character, or an annotation character.
 */
static inline bool jsl_utf8_is_layout_control(uint32_t c)
{
	return c == 0x061c || c == 0x200e || c == 0x200f ||
	       (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x206f) ||
	       (c >= 0xfff9 && c <= 0xfffb);
}

/**
 * Make the string @text safe to show as one line. Each control character, layout control
 * and invalid byte becomes a question mark.
 */
void jsl_utf8_mask_controls(char *text);

/** Write the Unicode character @c to @ret_bytes. Returns the number of bytes. */
size_t jsl_utf8_encode(uint32_t c, char *ret_bytes);

/**
 * Replace invalid bytes in @bytes by U+FFFD. *@ret_text (given) has *@ret_len bytes. It
 * is NULL if all of @bytes is valid.
 *
 * Returns 0 or -ENOMEM.
 */
int jsl_utf8_clean(const struct jsl_bytes *bytes, char **ret_text, size_t *ret_len);

/** The length of the valid UTF-8 at the start of @bytes. */
size_t jsl_utf8_valid(struct jsl_bytes bytes);

/** Whether all of @bytes is valid UTF-8. */
bool jsl_utf8_is_valid(struct jsl_bytes bytes);

/**
 * The length of @bytes without an incomplete character at the end. This is for a stream,
 * whose next bytes are not known yet.
 */
size_t jsl_utf8_whole(struct jsl_bytes bytes);

#endif
