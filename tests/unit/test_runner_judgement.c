/* SPDX-License-Identifier: BSD-2-Clause */
/* From the end of a checker to the result of its program (S35). */

#include <string.h>

#include "../lib/suite.h"
#include "base/utf8.h"
#include "base/util.h"
#include "runner/grading/judgement.h"

#define TEXT(text)  {text, sizeof(text) - 1}
#define EXITS(code) .status = JSL_STATUS_NONZERO_EXIT, .exit_code = (code)
#define FAILED	    "The checker failed: "

static const struct row {
	struct jsl_result checker;
	struct jsl_bytes feedback[JSL_RUNNER__FEEDBACK_FILES];
	enum jsl_status status;
	enum jsl_verdict verdict;
	const char *message, *detail;
} rows[] = {
	{{EXITS(42)}, .status = JSL_STATUS_OK, JSL_VERDICT_ACCEPTED, "", ""},
	{{EXITS(43)},
	 .status = JSL_STATUS_OK,
	 JSL_VERDICT_REJECTED,
	 "The checker rejected the output",
	 ""},
	{{EXITS(43), .output = TEXT("debug")},
	 {TEXT("judge\r\n"), TEXT("team\n")},
	 JSL_STATUS_OK,
	 JSL_VERDICT_REJECTED,
	 "judge\nteam",
	 ""},
	{{EXITS(43), .output = TEXT("out\n"), .error_output = TEXT("err")},
	 {TEXT(" \n")},
	 JSL_STATUS_OK,
	 JSL_VERDICT_REJECTED,
	 "out\nerr",
	 ""},
	{{EXITS(42)},
	 {TEXT("a\0b\xff")},
	 JSL_STATUS_OK,
	 JSL_VERDICT_ACCEPTED,
	 "a" JSL_UTF8_REPLACEMENT "b" JSL_UTF8_REPLACEMENT,
	 ""},
	{{.status = JSL_STATUS_OK},
	 {TEXT("right")},
	 JSL_STATUS_CHECKER_ERROR,
	 .message =
		 FAILED "Exited with code 0. It must exit with 42 to accept the output, "
			"or with 43 to reject it",
	 "right"},
	{{.status = JSL_STATUS_OK, .run_threw = 1, .error_output = TEXT("trace")},
	 .status = JSL_STATUS_CHECKER_ERROR,
	 .message = FAILED "Uncaught exception",
	 "trace"},
	/* A limit counts, also if the JVM then exits with a verdict. */
	{{.status = JSL_STATUS_TIME_LIMIT,
	  .exit_code = 42,
	  .message = "Too slow",
	  .detail = "Reached\n"},
	 .status = JSL_STATUS_CHECKER_ERROR,
	 .message = FAILED "Too slow",
	 "Reached"},
	{{.status = JSL_STATUS_INTERNAL, .message = "The sandbox died twice"},
	 .status = JSL_STATUS_INTERNAL,
	 .message = "The sandbox died twice",
	 ""},
};

START_TEST(s35_only_42_and_43_are_verdicts)
{
	for (const struct row *row = rows; row < rows + JSL_COUNT(rows); row++) {
		struct jsl_runner__result res = {.value.detail = ""};
		struct jsl_result checker = row->checker;

		if (checker.detail == NULL)
			checker.detail = "";
		ck_assert_int_eq(jsl_runner__judge_run(&res, &checker, row->feedback), 0);
		ck_assert_str_eq(res.value.message, row->message);
		ck_assert_str_eq(res.value.detail, row->detail);
		ck_assert_int_eq(res.value.status, row->status);
		ck_assert_uint_eq(res.value.verdict, row->verdict);
		jsl_runner__result_deinit(&res);
	}
}
END_TEST

START_TEST(long_feedback_is_cut_between_characters)
{
	char text[JSL_RUNNER__FEEDBACK_MAX + 1];
	const struct jsl_bytes feedback[] = {{text, sizeof(text)}, {text, sizeof(text)}};
	const struct jsl_result checker = {EXITS(43)};
	struct jsl_runner__result res = {0};
	const char *cut;

	memset(text, 'x', sizeof(text));
	memcpy(text + sizeof(text) - strlen("é"), "é", strlen("é"));
	ck_assert_int_eq(jsl_runner__judge_run(&res, &checker, feedback), 0);
	cut = res.value.message + sizeof(text) - strlen("é");
	ck_assert_mem_eq(cut - 1, "x…\nx", strlen("x…\nx"));
	ck_assert_str_eq(strrchr(cut, 'x'), "x…");
	jsl_runner__result_deinit(&res);
}
END_TEST

SUITE_MAIN("the judgement of a checker", s35_only_42_and_43_are_verdicts,
	   long_feedback_is_cut_between_characters)
