/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as TEST frames of a JVM, each after its length in one byte. The result
 * must be consistent, and ok only if no test has failed or is open (S36).
 */

#include "config.h"

#include "base/util.h"
#include "fuzz.h"
#include "runner/result/result.h"
#include "runner/result/tests.h"

static void check(const struct jsl_result *r)
{
	struct jsl_blob *encoded;
	uint64_t passed = 0;

	for (size_t i = 0; i < r->n_tests; i++) {
		enum jsl_test_outcome outcome = r->tests[i].outcome;

		MUST(r->tests[i].name[0] != '\0');
		MUST(r->status != JSL_STATUS_OK || outcome == JSL_TEST_PASSED ||
		     outcome == JSL_TEST_SKIPPED);
		passed += outcome == JSL_TEST_PASSED;
	}
	MUST(r->n_tests <= r->tests_found && passed <= r->tests_passed);
	MUST(r->tests_passed - passed <= r->tests_found - r->n_tests);
	MUST(r->status != JSL_STATUS_OK || r->tests_passed > 0);
	MUST(jsl_result_encode(&encoded, r) == 0);
	jsl_blob_unref(encoded);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_runner__result res = {
		.value = {.status = JSL_STATUS_OK, .message = ""}};
	struct jsl_runner__tests t = {0};

	for (size_t at = 1, len; at <= size; at += len + 1) {
		len = jsl_min(data[at - 1], size - at);
		jsl_runner__tests_take(
			&t, (struct jsl_runner__reader){data + at, data + at + len});
	}
	MUST(jsl_runner__tests_judge(&t, false, &res) == 0);
	check(&res.value);
	jsl_runner__tests_deinit(&t);
	jsl_runner__result_deinit(&res);
	return 0;
}
