/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Checks and repairs UTF-8; see utf8.h. Each byte outside of a valid sequence becomes one
 * replacement character.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/utf8.h"

#define REPLACEMENT_LEN (sizeof(JSL_UTF8_REPLACEMENT) - 1)

static bool has_tail(const unsigned char *p, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!jsl_utf8_is_tail(p[i]))
			return false;
	return true;
}

/* The length of the valid sequence at @p, or 0. RFC 3629, section 4. */
static size_t sequence(const unsigned char *p, size_t len)
{
	unsigned char c = p[0];

	if (c < 0x80)
		return 1;
	if (c >= 0xc2 && c <= 0xdf)
		return len >= 2 && has_tail(p + 1, 1) ? 2 : 0;
	if (c >= 0xe0 && c <= 0xef) {
		if (len < 3 || !has_tail(p + 1, 2) || (c == 0xe0 && p[1] < 0xa0) ||
		    (c == 0xed && p[1] > 0x9f))
			return 0;
		return 3;
	}
	if (c >= 0xf0 && c <= 0xf4) {
		if (len < 4 || !has_tail(p + 1, 3) || (c == 0xf0 && p[1] < 0x90) ||
		    (c == 0xf4 && p[1] > 0x8f))
			return 0;
		return 4;
	}
	return 0;
}

size_t jsl_utf8_char_len(struct jsl_bytes bytes)
{
	return bytes.len > 0 ? sequence(bytes.data, bytes.len) : 0;
}

size_t jsl_utf8_encode(uint32_t c, char *ret_bytes)
{
	static const unsigned char heads[] = {0, 0xc0, 0xe0, 0xf0};
	size_t tail = c < 0x80 ? 0 : c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;

	for (size_t i = tail; i > 0; i--, c >>= 6)
		ret_bytes[i] = (char)(0x80 | (c & 0x3f));
	ret_bytes[0] = (char)(heads[tail] | c);
	return tail + 1;
}

int jsl_utf8_clean(const struct jsl_bytes *bytes, char **ret_text, size_t *ret_len)
{
	const unsigned char *in = bytes->data;
	size_t bad = 0, len = 0;
	char *text;

	for (size_t i = 0, n; i < bytes->len; i += n > 0 ? n : 1) {
		n = sequence(in + i, bytes->len - i);
		bad += n == 0;
	}
	*ret_text = NULL;
	*ret_len = bytes->len;
	if (bad == 0)
		return 0;
	text = malloc(bytes->len + bad * REPLACEMENT_LEN + 1);
	if (text == NULL)
		return -ENOMEM;
	for (size_t i = 0; i < bytes->len;) {
		size_t n = sequence(in + i, bytes->len - i);

		memcpy(text + len, n > 0 ? (const char *)in + i : JSL_UTF8_REPLACEMENT,
		       n > 0 ? n : REPLACEMENT_LEN);
		len += n > 0 ? n : REPLACEMENT_LEN;
		i += n > 0 ? n : 1;
	}
	text[len] = '\0';
	*ret_text = text;
	*ret_len = len;
	return 0;
}

static bool is_control(uint32_t c)
{
	return c < 0x20 || (c >= 0x7f && c < 0xa0) || jsl_utf8_is_layout_control(c);
}

void jsl_utf8_mask_controls(char *text)
{
	size_t len = strlen(text);
	char *to = text;

	for (size_t i = 0, n; i < len; i += n > 0 ? n : 1) {
		n = sequence((const unsigned char *)text + i, len - i);
		if (n == 0 || is_control(jsl_utf8_decode(text + i, n))) {
			*to++ = '?';
			continue;
		}
		for (size_t k = 0; k < n; k++)
			*to++ = text[i + k];
	}
	*to = '\0';
}

size_t jsl_utf8_valid(struct jsl_bytes bytes)
{
	const unsigned char *in = bytes.data;
	size_t i = 0, n;

	while (i < bytes.len) {
		uint64_t eight;

		if (bytes.len - i >= sizeof(eight)) { /* most text is ASCII */
			memcpy(&eight, in + i, sizeof(eight));
			if ((eight & UINT64_C(0x8080808080808080)) == 0) {
				i += sizeof(eight);
				continue;
			}
		}
		n = sequence(in + i, bytes.len - i);
		if (n == 0)
			break;
		i += n;
	}
	return i;
}

size_t jsl_utf8_whole(struct jsl_bytes bytes)
{
	static const unsigned char needs_more[] = {0xc2, 0xe0, 0xf0};
	const unsigned char *in = bytes.data;

	for (size_t n = 1; n <= sizeof(needs_more) && n <= bytes.len; n++) {
		unsigned char c = in[bytes.len - n];

		if (!jsl_utf8_is_tail(c))
			return c >= needs_more[n - 1] && c <= 0xf4 ? bytes.len - n
								   : bytes.len;
	}
	return bytes.len;
}

bool jsl_utf8_is_valid(struct jsl_bytes bytes)
{
	return jsl_utf8_valid(bytes) == bytes.len;
}
