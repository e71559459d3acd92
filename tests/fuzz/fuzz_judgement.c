/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as the end of a checker: a status, an exit code, and what it has
 * written. Only 42 and 43 are verdicts, and the texts stay short and valid UTF-8.
 */

#include <string.h>

#include "base/utf8.h"
#include "fuzz.h"
#include "runner/grading/judgement.h"

enum { TEXTS_MAX = 3000 }; /* the store keeps 4 KB of a case, with its numbers */

static size_t checked_len(const char *text)
{
	MUST(jsl_utf8_is_valid((struct jsl_bytes){text, strlen(text)}));
	return strlen(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_runner__result res = {.value.detail = ""};
	struct jsl_result checker = {.message = "cause", .detail = ""};
	struct jsl_bytes texts[JSL_RUNNER__FEEDBACK_FILES + 2] = {0};
	size_t at = 2;

	if (size < at)
		return 0;
	checker.status = JSL_STATUS_OK + data[0] % JSL_STATUS_NO_SANDBOX;
	checker.exit_code = data[1];
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts) && at < size; i++) {
		const uint8_t *end = memchr(data + at, '|', size - at);

		texts[i].data = data + at;
		texts[i].len = end != NULL ? (size_t)(end - data) - at : size - at;
		at += texts[i].len + 1;
	}
	checker.output = texts[JSL_RUNNER__FEEDBACK_FILES];
	checker.error_output = texts[JSL_RUNNER__FEEDBACK_FILES + 1];
	if (jsl_runner__judge_run(&res, &checker, texts) == 0) {
		size_t len =
			checked_len(res.value.message) + checked_len(res.value.detail);

		MUST(len <= TEXTS_MAX);
		MUST((res.value.status == JSL_STATUS_OK) ==
		     (res.value.verdict != JSL_VERDICT_NONE));
		MUST(res.value.verdict != JSL_VERDICT_ACCEPTED || data[1] == 42);
		MUST(res.value.verdict != JSL_VERDICT_REJECTED || data[1] == 43);
	}
	jsl_runner__result_deinit(&res);
	return 0;
}
