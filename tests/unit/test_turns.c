/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reading stdout and stderr in the order of their arrival.
 */

#include "config.h"

#include <string.h>

#include "spec/turns.h"
#include "base/util.h"
#include "../lib/suite.h"

static struct jsl_result result(const char *out, const char *err, const uint32_t *turns,
				size_t n_turns)
{
	return (struct jsl_result){.output = {out, strlen(out)},
				   .error_output = {err, strlen(err)},
				   .turns = turns,
				   .n_turns = n_turns};
}

START_TEST(joins_each_byte_once_whatever_the_turns)
{
	static const struct {
		const char *out, *err;
		uint32_t turns[4];
		size_t n_turns;
		const char *joined;
	} rows[] = {
		{"", "", {0}, 0, ""},
		{"abc", "XYZ", {0}, 0, "abcXYZ"},
		{"abc", "XYZ", {1, 2}, 2, "aXYbcZ"},
		{"abc", "XYZ", {0, 1, 2, 2}, 4, "XabYZc"},
		{"a", "X", {2, 2, 2, 2}, 4, "aX"}, /* the outputs were cut */
		{"ab", "XY", {1, UINT32_MAX, UINT32_MAX}, 3, "aXYb"},
		{"\xe2\x82\xac!", "XY", {1, 1, 1, 1}, 4, "\xe2\x82\xacXY!"},
	};

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		struct jsl_result r =
			result(rows[i].out, rows[i].err, rows[i].turns, rows[i].n_turns);
		struct jsl_blob *joined = jsl_turns_join(&r);

		ck_assert_uint_eq(jsl_blob_len(joined), strlen(rows[i].joined));
		ck_assert_mem_eq(jsl_blob_data(joined), rows[i].joined,
				 jsl_blob_len(joined));
		jsl_blob_unref(joined);
	}
}
END_TEST

START_TEST(skips_the_bytes_that_a_reader_has)
{
	struct jsl_result r = result("abcd", "XY", (uint32_t[]){1, 1, 2, 1}, 4);
	struct jsl_turns t = jsl_turns_of(&r);
	enum jsl_stdio stream;
	struct jsl_bytes turn;

	t.read[JSL_STDOUT] = 2;
	t.read[JSL_STDERR] = 100;
	for (const char *next = "cd"; *next != '\0'; next++) {
		ck_assert(jsl_turns_next(&t, &stream, &turn));
		ck_assert_int_eq(stream, JSL_STDOUT);
		ck_assert_uint_eq(turn.len, 1);
		ck_assert_mem_eq(turn.data, next, 1);
	}
	ck_assert(!jsl_turns_next(&t, &stream, &turn));
}
END_TEST

SUITE_MAIN("turns", joins_each_byte_once_whatever_the_turns,
	   skips_the_bytes_that_a_reader_has)
