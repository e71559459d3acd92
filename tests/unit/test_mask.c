/* SPDX-License-Identifier: BSD-2-Clause */
/* The mask over the values of variables (S28). */

#include <stdio.h>
#include <string.h>

#include "../lib/suite.h"
#include "base/rng.h"
#include "base/util.h"
#include "runner/mask.h"
#include "runner/vm_frame.h"

enum { VALUES = 4, TEXT_MAX = 200 };

static struct jsl_runner__mask *mask_of(const char *const values[VALUES])
{
	struct jsl_variable env[VALUES];
	struct jsl_runner__mask *mask;

	for (size_t i = 0; i < VALUES; i++)
		env[i] = (struct jsl_variable){"NAME", values[i]};
	ck_assert_int_eq(jsl_runner__mask_new(&mask, env, VALUES), 0);
	return mask;
}

/* Masks @text in two parts, of which the first has @first bytes. */
static void expect(const char *const values[VALUES], const char *text, size_t first,
		   const char *expected)
{
	struct jsl_runner__mask *mask = mask_of(values);
	struct jsl_runner__mask_cursor cursor = {0};
	char copy[TEXT_MAX + 1];

	snprintf(copy, sizeof(copy), "%s", text);
	jsl_runner__mask_stream(mask, &cursor, copy, first);
	jsl_runner__mask_stream(mask, &cursor, copy + first, strlen(text) - first);
	ck_assert_str_eq(copy, expected);
	jsl_runner__mask_free(mask);
}

static const struct {
	const char *values[VALUES], *text;
	size_t first;
	const char *expected;
} rows[] = {
	{{"hunter22"}, "a hunter22, hunter22", 0, "a ********, ********"},
	{{"hunter2", ""}, "hunter2 stays", 0, "hunter2 stays"},
	{{"hunter22"}, "hunter2 hunter23", 0, "hunter2 hunter23"},
	{{"hunter22", "hunter22"}, "huhunter22", 0, "hu********"},
	{{"hunter22", "db://hunter22@x"}, "db://hunter22@x.", 0, "***************."},
	{{"hunter22", "db://hunter22@x"}, "db://hunter22@y", 0, "db://********@y"},
	{{"abcdefgh", "efghijkl"}, "<abcdefghijkl>", 0, "<************>"},
	{{"line one\r\nline two\nend"}, "line two, end", 0, "********, end"},
	{{"abcd\nefgh"}, "abcd\nefgh abcd", 0, "********* abcd"},
	{{"gr\xc3\xbc\xc3\x9f dich"}, "gr\xc3\xbc\xc3\x9f dich!", 0, "***********!"},
	{{"hunter22"}, "a hunter22!", 5, "a hun*****!"},
};

START_TEST(masks_whole_values_and_their_lines)
{
	for (size_t i = 0; i < JSL_COUNT(rows); i++)
		expect(rows[i].values, rows[i].text, rows[i].first, rows[i].expected);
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
	for (int round = 0; round < 1000; round++) {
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
		expect(list, text, 0, expected);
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

SUITE_MAIN("mask", masks_whole_values_and_their_lines, agrees_with_a_plain_search,
	   masks_the_texts_of_a_frame_and_not_its_answer)
