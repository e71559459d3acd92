/* SPDX-License-Identifier: BSD-2-Clause */
/* The output of a candidate: its order, and its limits (W14). */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/peer/host/transcript.h"
#include "../lib/suite.h"

static struct transcript t;

static void add(enum jsl_instance_stream stream, const char *text)
{
	transcript_add(&t, stream, (struct jsl_bytes){text, strlen(text)});
}

static void expect_text(struct jsl_bytes got, const char *expected)
{
	ck_assert_uint_eq(got.len, strlen(expected));
	ck_assert_mem_eq(got.data, expected, got.len);
}

static void expect_new(const char *expected)
{
	size_t len = 0;
	char *text = transcript_take_new(&t, &len);

	expect_text((struct jsl_bytes){text, len}, expected);
	free(text);
	ck_assert_ptr_null(transcript_take_new(&t, &len));
}

static struct jsl_result *take_result(void)
{
	struct jsl_result why = {.status = JSL_STATUS_TIME_LIMIT}, *result;
	struct jsl_blob *encoded = transcript_result(&t, &why);

	ck_assert_int_eq(
		jsl_result_decode(&result, jsl_blob_data(encoded), jsl_blob_len(encoded)),
		0);
	ck_assert_int_eq(result->status, why.status);
	jsl_blob_unref(encoded);
	transcript_clear(&t);
	return result;
}

START_TEST(each_line_is_new_once_and_stays_for_the_result)
{
	struct jsl_result *result;

	transcript_init(&t);
	add(JSL_INSTANCE_STDERR, "a");
	expect_new("a\n");
	add(JSL_INSTANCE_STDOUT, "bb");
	add(JSL_INSTANCE_NOTE, "c");
	expect_new("bb\njsl: c\n");
	result = take_result();
	expect_text(result->output, "bb\n");
	expect_text(result->error_output, "a\njsl: c\n");
	ck_assert_uint_eq(result->n_turns, 3);
	ck_assert_mem_eq(result->turns, ((uint32_t[]){0, 2, 3}), 3 * sizeof(uint32_t));
	ck_assert(!result->truncated);
	jsl_result_free(result);
}
END_TEST

static void check_flood(const char *line, size_t most_bytes)
{
	struct jsl_result *result;

	transcript_init(&t);
	for (int i = 0; i < 5000; i++)
		add(JSL_INSTANCE_STDOUT, line);
	add(JSL_INSTANCE_STDERR, "the cause");
	result = take_result();
	ck_assert(result->truncated);
	ck_assert_uint_le(result->output.len, most_bytes);
	expect_text(result->error_output, "the cause\n");
	jsl_result_free(result);
}

START_TEST(a_flood_keeps_its_last_lines)
{
	check_flood("", TRANSCRIPT_LINES_MAX);
	check_flood("a line that is long enough to reach the limit of bytes",
		    TRANSCRIPT_BYTES_MAX);
}
END_TEST

SUITE_MAIN("transcript", each_line_is_new_once_and_stays_for_the_result,
	   a_flood_keeps_its_last_lines)
