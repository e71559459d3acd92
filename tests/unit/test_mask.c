/* SPDX-License-Identifier: BSD-2-Clause */
/* The mask over the values of variables (S28). */

#include <stdio.h>
#include <string.h>

#include "../lib/suite.h"
#include "base/rng.h"
#include "base/util.h"
#include "runner/jvm/vm_frame.h"
#include "runner/result/mask.h"

enum { VALUES = 4, TEXT_MAX = 3000 };

static struct jsl_runner__mask *mask_of(const char *const values[VALUES])
{
	struct jsl_variable env[VALUES];
	struct jsl_runner__mask *mask;

	for (size_t i = 0; i < VALUES; i++)
		env[i] = (struct jsl_variable){"NAME", values[i]};
	ck_assert_int_eq(jsl_runner__mask_new(&mask, env, VALUES), 0);
	return mask;
}

static char *append(char *to, struct jsl_bytes bytes)
{
	memcpy(to, bytes.data, bytes.len);
	return to + bytes.len;
}

/* Masks @text in pieces of @piece bytes. */
static void expect(const char *const values[VALUES], const char *text, size_t piece,
		   const char *expected)
{
	struct jsl_runner__mask *mask = mask_of(values);
	struct jsl_runner__mask_cursor cursor = {0};
	char masked[TEXT_MAX + 1], *end = masked;

	for (size_t at = 0, len = strlen(text); at < len; at += piece) {
		struct jsl_bytes bytes = {text + at, jsl_min(piece, len - at)};

		if (mask != NULL && jsl_runner__mask_stream(mask, &cursor, &bytes) < 0)
			ck_abort();
		end = append(end, bytes);
	}
	*append(end, jsl_runner__mask_rest(&cursor)) = '\0';
	ck_assert_str_eq(masked, expected);
	jsl_runner__mask_cursor_deinit(&cursor);
	jsl_runner__mask_free(mask);
}

static const struct {
	const char *values[VALUES], *text, *expected;
} rows[] = {
	{{"hunter22"}, "a hunter22, hunter22", "a ********, ********"},
	{{"hunter2", ""}, "hunter2 stays", "hunter2 stays"},
	{{"hunter22"}, "hunter2 hunter23", "hunter2 hunter23"},
	{{"hunter22", "hunter22"}, "huhunter22", "hu********"},
	{{"hunter22", "db://hunter22@x"}, "db://hunter22@x.", "***************."},
	{{"hunter22", "db://hunter22@x"}, "db://hunter22@y", "db://********@y"},
	{{"abcdefgh", "efghijkl"}, "<abcdefghijkl>", "<************>"},
	{{"line one\r\nline two\nend"}, "line two, end", "********, end"},
	{{"abcd\nefgh"}, "abcd\nefgh abcd", "********* abcd"},
	{{"gr\xc3\xbc\xc3\x9f dich"}, "gr\xc3\xbc\xc3\x9f dich!", "***********!"},
	{{"hunter22"}, "hunter22 hunt", "******** hunt"},
};

START_TEST(masks_whole_values_and_their_lines)
{
	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		for (size_t piece = 1; piece <= strlen(rows[i].text); piece++)
			expect(rows[i].values, rows[i].text, piece, rows[i].expected);
}
END_TEST

START_TEST(holds_back_only_the_start_of_a_value)
{
	static const char *const pieces[][2] = {{"a\n", "a\n"},
						{"a hun", "a "},
						{"gry", "hungry"},
						{"hunter22", "********"}};
	struct jsl_runner__mask *mask = mask_of((const char *[VALUES]){"hunter22"});
	struct jsl_runner__mask_cursor cursor = {0};

	for (size_t i = 0; i < JSL_COUNT(pieces); i++) {
		struct jsl_bytes bytes = {pieces[i][0], strlen(pieces[i][0])};

		ck_assert_int_eq(jsl_runner__mask_stream(mask, &cursor, &bytes), 0);
		ck_assert_uint_eq(bytes.len, strlen(pieces[i][1]));
		ck_assert_mem_eq(bytes.data, pieces[i][1], bytes.len);
	}
	jsl_runner__mask_cursor_deinit(&cursor);
	jsl_runner__mask_free(mask);
}
END_TEST

static void draw(struct jsl_rng *rng, char *text, size_t len)
{
	for (size_t i = 0; i < len; i++)
		text[i] = jsl_rng_below(rng, 4) == 0 ? 'b' : 'a';
	text[len] = '\0';
}

/* With two letters, the values overlap in all ways. */
START_TEST(agrees_with_a_plain_search)
{
	struct jsl_rng rng;

	jsl_rng_init(&rng, 1);
	for (int round = 0; round < 200; round++) {
		char values[VALUES][20], text[TEXT_MAX + 1], expected[TEXT_MAX + 1];
		const char *list[VALUES];

		draw(&rng, text, TEXT_MAX);
		strcpy(expected, text);
		for (size_t i = 0; i < VALUES; i++) {
			size_t len = JSL_RUNNER__MASK_MIN + jsl_rng_below(&rng, 10);

			draw(&rng, values[i], len);
			list[i] = values[i];
			for (char *at = text; (at = strstr(at, values[i])) != NULL; at++)
				memset(expected + (at - text), '*', len);
		}
		expect(list, text,
		       1 + jsl_rng_below(&rng, round % 2 == 0 ? 20 : TEXT_MAX), expected);
	}
}
END_TEST

START_TEST(masks_the_texts_of_a_frame_and_not_its_answer)
{
	static const uint8_t tags[] = {JSL_TAG_TEXT, JSL_TAG_MESSAGE,
				       JSL_TAG_NAME, JSL_TAG_HEADERS,
				       JSL_TAG_BODY, JSL_TAG_RETURNED};
	struct jsl_runner__mask *mask = mask_of((const char *[VALUES]){"hunter22"});

	for (size_t i = 0; i < JSL_COUNT(tags); i++) {
		uint8_t field[] = "?\0\0\0\10hunter22";

		field[0] = tags[i];
		jsl_runner__mask_fields(mask, field, sizeof(field) - 1);
		ck_assert_str_eq((char *)field + JSL_RUNNER__FIELD_HEAD,
				 i < 3 ? "********" : "hunter22");
	}
	jsl_runner__mask_free(mask);
}
END_TEST

SUITE_MAIN("mask", masks_whole_values_and_their_lines,
	   holds_back_only_the_start_of_a_value, agrees_with_a_plain_search,
	   masks_the_texts_of_a_frame_and_not_its_answer)
