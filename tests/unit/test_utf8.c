/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Measuring, cutting and writing UTF-8.
 */

#include "config.h"

#include "base/utf8.h"
#include "base/util.h"
#include "../lib/suite.h"

/* Characters of 1, 2, 3 and 4 bytes. */
#define SAMPLE "a\xc3\xa4\xe2\x82\xac\xf0\x9f\x98\x80"

static struct jsl_bytes text(const char *s)
{
	return (struct jsl_bytes){.data = s, .len = strlen(s)};
}

START_TEST(counts_characters)
{
	ck_assert_uint_eq(jsl_utf8_count(""), 0);
	ck_assert_uint_eq(jsl_utf8_count(SAMPLE), 4);
}
END_TEST

START_TEST(cuts_between_characters)
{
	static const size_t kept[] = {0, 1, 1, 3, 3, 3, 6, 6, 6, 6, 10, 10};

	for (size_t max = 0; max < JSL_COUNT(kept); max++)
		ck_assert_uint_eq(jsl_utf8_cut(text(SAMPLE), max), kept[max]);
	/* Binary data loses three bytes at most. */
	ck_assert_uint_eq(jsl_utf8_cut(text("\x80\x80\x80\x80\x80\x80"), 5), 2);
}
END_TEST

START_TEST(finds_a_mark_only_at_the_start)
{
	ck_assert_uint_eq(jsl_utf8_bom_len(text(JSL_UTF8_BOM "x")), 3);
	ck_assert_uint_eq(jsl_utf8_bom_len(text("x" JSL_UTF8_BOM)), 0);
	ck_assert_uint_eq(jsl_utf8_bom_len((struct jsl_bytes){JSL_UTF8_BOM, 2}), 0);
	ck_assert_uint_eq(jsl_utf8_bom_len((struct jsl_bytes){0}), 0);
}
END_TEST

START_TEST(writes_each_character_as_one_valid_sequence)
{
	static const uint32_t sample[] = {'a', 0xe4, 0x20ac, 0x1f600};
	char bytes[sizeof(SAMPLE)] = "";
	size_t len = 0, wrong = 0;

	for (size_t i = 0; i < JSL_COUNT(sample); i++)
		len += jsl_utf8_encode(sample[i], bytes + len);
	ck_assert_str_eq(bytes, SAMPLE);
	for (uint32_t c = 0; c <= 0x10ffff; c++) {
		bool surrogate = c >= 0xd800 && c < 0xe000;

		len = jsl_utf8_encode(c, bytes);
		wrong += jsl_utf8_char_len((struct jsl_bytes){bytes, len}) !=
			 (surrogate ? 0 : len);
		wrong += jsl_utf8_char_len((struct jsl_bytes){bytes, len - 1}) != 0;
	}
	ck_assert_uint_eq(wrong, 0);
}
END_TEST

SUITE_MAIN("utf8", counts_characters, cuts_between_characters,
	   finds_a_mark_only_at_the_start, writes_each_character_as_one_valid_sequence)
