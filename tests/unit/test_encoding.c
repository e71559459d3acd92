/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Text in the encodings that clients send: what becomes of it, and what is refused.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "text/encoding.h"
#include "base/util.h"
#include "../lib/suite.h"

static struct jsl_bytes text(const char *s)
{
	return (struct jsl_bytes){.data = s, .len = strlen(s)};
}

static const struct {
	const char *type;
	const char *charset;
} types[] = {
	{"text/x-java-source", ""},
	{"text/x-java-source;", ""},
	{"text/x-java-source; charset=utf-8", "utf-8"},
	{"text/x-java-source;CharSet=\"ISO-8859-1\" ; x=y", "ISO-8859-1"},
	{"text/x-java-source; x=\"; charset=a\"; charset=b", "b"},
	{"text/x-java-source; charset='utf-8'", "utf-8"},
	{"text/x-java-source; x; =; charset = a", ""},
	{"text/x-java-source; charset=", ""},
	{"text/x-java-source; xcharset=a", ""},
	{"charset=a", ""},
	{"", ""},
};

START_TEST(finds_the_charset_of_a_type)
{
	for (size_t i = 0; i < JSL_COUNT(types); i++) {
		struct jsl_bytes got = jsl_encoding_charset(text(types[i].type));

		ck_assert_msg(got.len == strlen(types[i].charset) &&
				      memcmp(got.data, types[i].charset, got.len) == 0,
			      "%s: %.*s", types[i].type, (int)got.len,
			      (const char *)got.data);
	}
}
END_TEST

#define BYTES(s) {.data = (s), .len = sizeof(s) - 1}

static const struct {
	const char *charset;
	struct jsl_bytes sent;
	const char *read; /* in UTF-8 */
} texts[] = {
	{"", BYTES("/* caf\xc3\xa9 */"), "/* caf\xc3\xa9 */"},
	{"", BYTES("\xef\xbb\xbf/**/"), "/**/"},
	{"utf8", BYTES("\xef\xbb\xbf/**/"), "/**/"},
	{"ISO-8859-1", BYTES("\xef\xbb\xbf/*\xc3\xa9*/"), "/*\xc3\xa9*/"},
	{"ISO-8859-1", BYTES("caf\xe9"), "caf\xc3\xa9"},
	{"windows-1252", BYTES("\x80"), "\xe2\x82\xac"},
	{"Shift_JIS", BYTES("\x83\x65"), "\xe3\x83\x86"},
	{"GB18030", BYTES("\x84\x31\x95\x33x"), "x"}, /* its byte-order mark */
	{"", BYTES("\xff\xfe/\0\xe9\0"), "/\xc3\xa9"},
	{"", BYTES("\xfe\xff\0/\0\xe9"), "/\xc3\xa9"},
	{"", BYTES("\xff\xfe\0\0/\0\0\0"), "/"},
	{"", BYTES("\0\0\xfe\xff\0\0\0/"), "/"},
	{"", BYTES("/\0\xe9\0"), "/\xc3\xa9"},
	{"", BYTES("\0/\0\xe9"), "/\xc3\xa9"},
	{"", BYTES("\0\0\0/"), "/"},
	{"UTF-16", BYTES("/\0\xe9\0"), "/\xc3\xa9"}, /* as .NET sends it */
	{"utf-16", BYTES("\0/\0\xe9"), "/\xc3\xa9"},
	{"UTF-16", BYTES("\x4e\x16"), "\xe4\xb8\x96"},
	{"UTF-16LE", BYTES("\x16\x4e"), "\xe4\xb8\x96"},
	{"UTF-32", BYTES("/\0\0\0"), "/"},
	{"", BYTES(""), ""},
	{"UTF-16", BYTES(""), ""},
	{"", BYTES("x^2"), "x^2"}, /* no compressed data */
};

START_TEST(becomes_utf8)
{
	struct jsl_encoding e = {0};

	e.opened = 0;
	for (size_t i = 0; i < JSL_COUNT(texts); i++) {
		struct jsl_bytes got = texts[i].sent;
		char why[JSL_ENCODING_TEXT_MAX];
		char *memory;
		int r = jsl_encoding_read(&e, &got, text(texts[i].charset), &memory, why);

		ck_assert_msg(r == 0 && why[0] == '\0', "%zu: %d %s", i, r, why);
		ck_assert_msg(got.len == strlen(texts[i].read) &&
				      memcmp(got.data, texts[i].read, got.len) == 0,
			      "%zu: %.*s", i, (int)got.len, (const char *)got.data);
		free(memory);
		e.opened = 1; /* this test has more charsets than a request may have */
	}
	jsl_encoding_deinit(&e);
}
END_TEST

#define REMEDY ": send UTF-8, or name the charset, as in Content-Type: "

static const struct {
	const char *charset;
	struct jsl_bytes sent;
	int code;
	const char *why;
} refused[] = {
	{"", BYTES("caf\xe9 /* the end */"), 0,
	 "byte 0xe9 at offset 3 is no UTF-8" REMEDY},
	{"UTF-8", BYTES("01234567\x80"), 0, "byte 0x80 at offset 8 is no UTF-8" REMEDY},
	{"", BYTES("\xef\xbb\xbf\xe9"), 0, "byte 0xe9 at offset 3 is no UTF-8" REMEDY},
	{"US-ASCII", BYTES("caf\xe9"), 400,
	 "byte 0xe9 at offset 3 is no US-ASCII" REMEDY},
	{"", BYTES("\xff\xfe/\0x"), 400, "byte 0x78 at offset 4 is no UTF-16LE" REMEDY},
	{"", BYTES("\xfe\xff\xdc\x00"), 400,
	 "byte 0xdc at offset 2 is no UTF-16BE" REMEDY},
	{"X-FOO", BYTES("x"), 400, "the charset X-FOO is unknown: send UTF-8, or "},
	{"ISO-8859-1//IGNORE", BYTES("x"), 400, "the charset ISO-8859-1//IGNORE is unkn"},
	{"../x", BYTES("x"), 400, "the charset ../x is unknown"},
	{"01234567890123456789012345678901234567890", BYTES("x"), 400,
	 "the name of the charset is longer than 40 bytes"},
	{"", BYTES("\x1f\x8b\x08"), 415,
	 "the text is compressed (gzip): send it uncompressed"},
	{"UTF-8", BYTES("x\x9c\x4b\xce"), 415, "the text is compressed (deflate)"},
	{"", BYTES("\x28\xb5\x2f\xfd"), 415, "the text is compressed (zstd)"},
	{"", BYTES("\xfd\x37zXZ\0"), 415, "the text is compressed (xz)"},
	{"", BYTES("PK\3\4\xff"), 415, "the text is compressed (ZIP)"},
};

START_TEST(says_what_does_not_fit)
{
	struct jsl_encoding e = {0};

	for (size_t i = 0; i < JSL_COUNT(refused); i++) {
		struct jsl_bytes got = refused[i].sent;
		char why[JSL_ENCODING_TEXT_MAX];
		char *memory;
		int r = jsl_encoding_read(&e, &got, text(refused[i].charset), &memory,
					  why);

		ck_assert_msg(
			r == refused[i].code &&
				strncmp(why, refused[i].why, strlen(refused[i].why)) == 0,
			"%zu: %d %s", i, r, why);
		ck_assert_ptr_null(memory);
	}
	jsl_encoding_deinit(&e);
}
END_TEST

/* Opening a charset loads a file, which takes the time of all other requests. */
START_TEST(charsets_of_a_request_are_bounded)
{
	struct jsl_encoding e = {0};
	struct jsl_bytes got;
	char why[JSL_ENCODING_TEXT_MAX], name[16];
	char *memory;

	for (int i = 1; i <= JSL_ENCODING_CHARSETS_MAX + 1; i++) {
		int want = i <= JSL_ENCODING_CHARSETS_MAX ? 0 : 400;

		snprintf(name, sizeof(name), "ISO-8859-%d", i);
		for (int again = 0; again < 2; again++) {
			got = text("x");
			ck_assert_int_eq(
				jsl_encoding_read(&e, &got, text(name), &memory, why),
				want);
			free(memory);
		}
	}
	ck_assert_str_eq(why, "the form has more than 8 charsets: send UTF-8");
	jsl_encoding_deinit(&e);
}
END_TEST

START_TEST(converts_text_of_any_length)
{
	static char sent[100000];
	struct jsl_encoding e = {0};

	memset(sent, 0xa4, sizeof(sent));
	for (size_t len = 1; len <= sizeof(sent); len *= 10) {
		struct jsl_bytes got = {.data = sent, .len = len};
		char why[JSL_ENCODING_TEXT_MAX];
		char *memory;

		ck_assert_int_eq(
			jsl_encoding_read(&e, &got, text("ISO-8859-15"), &memory, why),
			0);
		ck_assert_uint_eq(got.len, 3 * len);
		ck_assert_mem_eq((const char *)got.data + got.len - 3, "\xe2\x82\xac", 3);
		free(memory);
	}
	jsl_encoding_deinit(&e);
}
END_TEST

SUITE_MAIN("encoding", finds_the_charset_of_a_type, becomes_utf8, says_what_does_not_fit,
	   charsets_of_a_request_are_bounded, converts_text_of_any_length)
