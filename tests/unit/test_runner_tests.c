/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * From the frames of tests to a result, without a JVM (S36): the bounds, and reports that
 * a program can forge. tests/integration/api/junit.py has real suites.
 */

#include "config.h"

#include <event2/buffer.h>
#include <string.h>

#include "../lib/suite.h"
#include "base/big_endian.h"
#include "runner/result/result.h"
#include "runner/result/tests.h"

enum { STORED_TEXTS_MAX = 1 << 20 };

static struct jsl_runner__tests table;
static struct jsl_runner__result res;
static uint8_t totals[9];

static void claim(uint32_t found, uint32_t passed, enum jsl_test_outcome failure)
{
	jsl_put_be32(totals, found);
	jsl_put_be32(totals + 4, passed);
	totals[8] = (uint8_t)failure;
}

static void report(uint32_t id, enum jsl_test_outcome outcome, const char *name,
		   const char *message)
{
	struct evbuffer *b = evbuffer_new();
	uint8_t number[4], state[10] = {(uint8_t)outcome};
	const uint8_t *fields;

	jsl_put_be32(number, id);
	jsl_runner__frame_put(b, JSL_TAG_ID, number, sizeof(number));
	jsl_runner__frame_put_text(b, JSL_TAG_NAME, name);
	jsl_runner__frame_put_text(b, JSL_TAG_TEST_CLASS, name);
	jsl_runner__frame_put_text(b, JSL_TAG_MESSAGE, message);
	jsl_runner__frame_put(b, JSL_TAG_TEST_STATE, state, sizeof(state));
	jsl_runner__frame_put(b, JSL_TAG_TEST_TOTALS, totals, sizeof(totals));
	fields = evbuffer_pullup(b, -1);
	jsl_runner__tests_take(&table, (struct jsl_runner__reader){
					       fields, fields + evbuffer_get_length(b)});
	evbuffer_free(b);
}

/** Ends the run with @status. */
static const struct jsl_result *judge(enum jsl_status status, const char *message)
{
	ck_assert_int_eq(jsl_runner__result_set(&res, status, "%s", message), 0);
	ck_assert_int_eq(jsl_runner__tests_judge(&table, false, &res), 0);
	return &res.value;
}

static void expect(enum jsl_status status, const char *message)
{
	ck_assert_int_eq(res.value.status, status);
	ck_assert_str_eq(res.value.message, message);
	jsl_runner__tests_deinit(&table);
	jsl_runner__result_deinit(&res);
	claim(0, 0, JSL_TEST_NOT_RUN);
}

START_TEST(s36_tests_are_in_the_order_of_the_run)
{
	const struct jsl_result *r;

	report(0, JSL_TEST_NOT_RUN, "never", "");
	report(1, JSL_TEST_NOT_RUN, "second", "");
	report(2, JSL_TEST_PASSED, "first", "");
	report(1, JSL_TEST_UNFINISHED, "second", "");
	r = judge(JSL_STATUS_TIME_LIMIT, "Too slow");
	ck_assert_str_eq(r->tests[0].name, "first");
	ck_assert_str_eq(r->tests[1].message, "The run ended during this test");
	ck_assert_str_eq(r->tests[2].message, "The run ended before this test");
	expect(JSL_STATUS_TIME_LIMIT, "1 of 3 cases are ok. Too slow");
}
END_TEST

START_TEST(s36_run_with_an_open_test_is_not_ok)
{
	claim(2, 2, JSL_TEST_NOT_RUN);
	report(0, JSL_TEST_PASSED, "a", "");
	report(1, JSL_TEST_NOT_RUN, "b", "");
	judge(JSL_STATUS_OK, "");
	expect(JSL_STATUS_EXCEPTION, "1 of 2 cases are ok. Not all tests have run");
}
END_TEST

START_TEST(s36_failed_test_stays_failed)
{
	report(0, JSL_TEST_FAILED, "a", "");
	claim(1, 1, JSL_TEST_NOT_RUN);
	report(0, JSL_TEST_PASSED, "a", "");
	ck_assert(judge(JSL_STATUS_OK, "")->assertion_failed);
	expect(JSL_STATUS_EXCEPTION, "0 of 1 cases are ok");
}
END_TEST

START_TEST(s36_skipped_test_fails_no_run)
{
	report(0, JSL_TEST_SKIPPED, "a", "");
	report(1, JSL_TEST_PASSED, "b", "");
	judge(JSL_STATUS_OK, "");
	expect(JSL_STATUS_OK, "1 of 2 cases are ok. The others were skipped");
}
END_TEST

START_TEST(s36_longest_texts_fit_into_the_store)
{
	static char text[2 * JSL_RUNNER__TEST_MESSAGE_MAX];
	const char *names[] = {text, text + sizeof(text) - 200};
	struct jsl_blob *encoded;

	memset(text, 'x', sizeof(text) - 1);
	for (size_t i = 0; i < 2; i++) {
		claim(2000, 0, JSL_TEST_THREW);
		for (uint32_t id = 0; id < 2000; id++)
			report(id, JSL_TEST_THREW, names[i], text);
		ck_assert_int_eq(jsl_result_encode(&encoded, judge(JSL_STATUS_OK, "")),
				 0);
		ck_assert_uint_lt(jsl_blob_len(encoded), STORED_TEXTS_MAX * 7 / 8);
		jsl_blob_unref(encoded);
		expect(JSL_STATUS_EXCEPTION, "0 of 2000 cases are ok");
	}
}
END_TEST

SUITE_MAIN("runner tests", s36_tests_are_in_the_order_of_the_run,
	   s36_run_with_an_open_test_is_not_ok, s36_failed_test_stays_failed,
	   s36_skipped_test_fails_no_run, s36_longest_texts_fit_into_the_store)
