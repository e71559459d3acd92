/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The account of a program's output: its limits and its turns.
 */

#include "config.h"

#include <string.h>

#include "runner/result/output.h"
#include "../lib/suite.h"

static size_t add(struct jsl_runner__output *o, enum jsl_stdio stream, const char *text)
{
	return jsl_runner__output_add(o, stream, (struct jsl_bytes){text, strlen(text)});
}

START_TEST(a_turn_is_listed_when_the_other_stream_goes_on)
{
	struct jsl_runner__output o = {0};

	jsl_runner__output_begin(&o, 1 << 20, JSL_CUTS_NONE);
	add(&o, JSL_STDERR, "a");
	add(&o, JSL_STDERR, "bc");
	add(&o, JSL_STDOUT, "de");
	add(&o, JSL_STDERR, "f");
	ck_assert_uint_eq(o.n_turns, 3);
	ck_assert_mem_eq(o.turns, ((uint32_t[]){0, 3, 2}), 3 * sizeof(uint32_t));
	for (int i = 0; i < 2 * JSL_RESULT_TURNS_MAX; i++)
		add(&o, i % JSL_STREAMS, "x");
	ck_assert_uint_eq(o.n_turns, JSL_RESULT_TURNS_MAX);
	jsl_runner__output_begin(&o, 1 << 20, JSL_CUTS_NONE);
	ck_assert_uint_eq(o.n_turns, 0);
	jsl_runner__output_deinit(&o);
}
END_TEST

START_TEST(both_streams_share_the_limit)
{
	struct jsl_runner__output o = {0};

	jsl_runner__output_begin(&o, 4, JSL_CUTS_NONE);
	ck_assert_uint_eq(add(&o, JSL_STDERR, "ab") + add(&o, JSL_STDOUT, "cd"), 4);
	ck_assert(!o.exceeded);
	ck_assert_uint_eq(add(&o, JSL_STDERR, "e"), 0);
	ck_assert(o.exceeded);
	jsl_runner__output_deinit(&o);
}
END_TEST

START_TEST(stderr_that_is_cut_leaves_the_limit_to_stdout)
{
	struct jsl_runner__output o = {0};
	struct jsl_bytes tail;

	jsl_runner__output_begin(&o, 4, JSL_CUTS_ERRORS);
	ck_assert_uint_eq(add(&o, JSL_STDERR, "abc\xc3\xa4"), 3);
	ck_assert_uint_eq(add(&o, JSL_STDERR, "d"),
			  0); /* no gap, although it would fit */
	for (int i = 0; i < JSL_RUNNER__TAIL_MAX; i++)
		add(&o, JSL_STDERR, "line\n");
	add(&o, JSL_STDERR, "last");
	tail = jsl_runner__output_tail(&o);
	ck_assert_mem_eq(tail.data, "line\n", 5);
	ck_assert_mem_eq((const char *)tail.data + tail.len - 5, "\nlast", 5);
	ck_assert_uint_eq(add(&o, JSL_STDOUT, "abcd"), 4);
	ck_assert(!o.exceeded);
	ck_assert_uint_eq(add(&o, JSL_STDOUT, "e"), 0);
	ck_assert(o.exceeded);
	jsl_runner__output_deinit(&o);
}
END_TEST

SUITE_MAIN("runner output", a_turn_is_listed_when_the_other_stream_goes_on,
	   both_streams_share_the_limit, stderr_that_is_cut_leaves_the_limit_to_stdout)
