/* SPDX-License-Identifier: BSD-2-Clause */
/* Results as the store keeps them; see results.h. */

#include <errno.h>
#include <stdio.h>

#include "app/store/model/results.h"
#include "base/utf8.h"
#include "base/util.h"
#include "spec/run_numbers.h"

#define MESSAGE_MIN 256 /* bytes of a message that always stay */
#define FLAG_BYTES  8	/* the flag `truncated` may add this much */
#define TURN_BYTES  16	/* of room for each turn that stays; a turn takes 5 at most */

static const char *message_of(uint32_t status)
{
	switch (status) {
	case JSL_STATUS_CANCELLED: return "The job was cancelled";
	case JSL_STATUS_EXPIRED: return "Not started within queue_wait_ms";
	case JSL_STATUS_QUARANTINED:
		return "Too many workers died while they ran this program";
	case JSL_STORE_SKIPPED: return "An earlier case was not ok";
	default:
		return "The cluster could not run the program, or could not read its "
		       "result";
	}
}

struct jsl_result jsl_results_from_status(uint32_t status)
{
	return (struct jsl_result){
		.status = status < JSL_STORE_WAITING ? (enum jsl_status)status
						     : JSL_STATUS_CANCELLED,
		.message = message_of(status),
		.exit_code = -1,
	};
}

struct jsl_blob *jsl_results_encode_status(uint32_t status)
{
	return jsl_results_fit(jsl_results_from_status(status), SIZE_MAX);
}

uint32_t jsl_results_judge(uint32_t status, struct jsl_result *r,
			   char text[JSL_RESULTS_MESSAGE_MAX])
{
	if (status == JSL_STATUS_OK && r->verdict == JSL_VERDICT_REJECTED)
		status = JSL_STORE_WRONG_ANSWER;
	if (status == JSL_STATUS_OK && r->run_threw) {
		status = r->status = JSL_STATUS_EXCEPTION;
		r->message = "Uncaught exception";
	}
	if (status == JSL_STATUS_EXCEPTION && r->assertion_failed)
		status = JSL_STORE_WRONG_ANSWER;
	if (status != JSL_STATUS_OK && r->thread_exception != NULL &&
	    r->thread_exception[0] != '\0') {
		snprintf(text, JSL_RESULTS_MESSAGE_MAX, "%s\n%s", r->message,
			 r->thread_exception);
		r->message = text;
	}
	/* Voters of 0.2 lack these facts, and must compute the same summary. */
	r->run_threw = 0;
	r->thread_exception = NULL;
	return status;
}

bool jsl_results_tried_nothing(const Store__Job *job, const struct jsl_result *r)
{
	return job->is_try && !job->with_cases && r->status == JSL_STATUS_OK &&
	       r->tests_found == 0;
}

#define COPY_NUMBER(member, key, kind, fact) answer.member = r->member;

/* This copies the permitted members, so that a new member stays with the owner. */
struct jsl_result jsl_results_answer_only(const struct jsl_result *r)
{
	bool ok = r->status == JSL_STATUS_OK && !r->run_threw;
	struct jsl_result answer = {
		.status = r->status == JSL_STATUS_OK && !ok ? JSL_STATUS_EXCEPTION
							    : r->status,
		.entry = r->entry,
		.message = ok ? ""
			      : "The function is private, so its trace and stderr are "
				"not shown",
		.has_returned = r->has_returned,
		.returned = r->returned,
		.truncated = r->truncated,
		.exit_code = r->exit_code,
		.signal = r->signal,
		.compile_us = r->compile_us,
		.isolation = r->isolation,
		.n_isolation = r->n_isolation,
		.http_status = r->http_status,
		.verdict = r->verdict,
		.compared = r->compared,
		.wrong_line = r->wrong_line,
	};

	JSL_RUN_NUMBERS(COPY_NUMBER)
	if (r->entry == JSL_ENTRY_MAIN || (ok && r->entry == JSL_ENTRY_RUN_VOID))
		answer.output = r->output;
	if (r->status == JSL_STATUS_CANCELLED)
		answer.message = message_of(r->status);
	return answer;
}

uint32_t jsl_results_test_status(const struct jsl_result *r, const struct jsl_test *test)
{
	switch (test->outcome) {
	case JSL_TEST_PASSED: return JSL_STATUS_OK;
	case JSL_TEST_FAILED: return JSL_STORE_WRONG_ANSWER;
	case JSL_TEST_THREW: return JSL_STATUS_EXCEPTION;
	case JSL_TEST_UNFINISHED:
		return r->status != JSL_STATUS_OK ? r->status : JSL_STATUS_EXCEPTION;
	case JSL_TEST_NOT_RUN:
	case JSL_TEST_SKIPPED:
	default: return JSL_STORE_SKIPPED;
	}
}

size_t jsl_results_cut(struct jsl_result *r, size_t max)
{
	struct jsl_bytes *outputs[] = {&r->returned, &r->output, &r->error_output};
	size_t kept = 0;

	for (size_t i = 0; i < JSL_COUNT(outputs); i++) {
		if (outputs[i]->len > max - kept) {
			outputs[i]->len = jsl_utf8_cut(*outputs[i], max - kept);
			r->truncated = true;
		}
		kept += outputs[i]->len;
	}
	return kept;
}

/* Encodes @r in place of *@blob. Returns the number of bytes above @max. */
static size_t encode(struct jsl_blob **blob, const struct jsl_result *r, size_t max)
{
	jsl_blob_unref(*blob);
	*blob = NULL;
	(void)jsl_result_encode(blob, r);
	return jsl_blob_len(*blob) > max ? jsl_blob_len(*blob) - max : 0;
}

struct jsl_blob *jsl_results_fit(struct jsl_result r, size_t max)
{
	size_t outputs = jsl_results_cut(&r, max), excess;
	struct jsl_blob *blob = NULL;
	char message[MESSAGE_MIN];

	r.n_turns = jsl_min(r.n_turns, jsl_min(max / TURN_BYTES, JSL_RESULT_TURNS_MAX));
	excess = encode(&blob, &r, max);
	if (excess > 0 &&
	    excess + FLAG_BYTES > outputs) { /* the texts alone are too long */
		snprintf(message, sizeof(message), "%s",
			 r.message != NULL ? r.message : "");
		r.message = message;
		r.detail = NULL;
		r.n_diagnostics = r.n_tests = 0;
		excess = encode(&blob, &r, max);
	}
	if (excess == 0)
		return blob;
	(void)jsl_results_cut(
		&r, outputs > excess + FLAG_BYTES ? outputs - excess - FLAG_BYTES : 0);
	if (encode(&blob, &r, max) > 0) {
		r.n_isolation = r.n_denied = r.n_turns = 0;
		if (encode(&blob, &r, max) > 0) {
			r.difference = NULL;
			r.truncated |= r.n_outputs > 0;
			r.n_outputs = 0;
			(void)encode(&blob, &r, max);
		}
	}
	return blob;
}

static int decode(struct jsl_result **ret_r, const struct jsl_blob *blob)
{
	return jsl_result_decode(ret_r, jsl_blob_data(blob), jsl_blob_len(blob));
}

/* Returns false without memory. To skip the case would make the voters' states differ. */
static bool add_case(struct jsl_result *sum, const struct jsl_blob *blob)
{
	struct jsl_result *r;
	int err = decode(&r, blob);

	if (err < 0)
		return err != -ENOMEM;
	sum->truncated |= r->truncated;
	sum->compile_us += r->compile_us;
	sum->run_us += r->run_us;
	sum->cpu_us += r->cpu_us;
	sum->memory_bytes = jsl_max(sum->memory_bytes, r->memory_bytes);
	jsl_result_free(r);
	return true;
}

struct jsl_blob *jsl_results_summary(const Store__Job *job,
				     struct jsl_blob *const *results, size_t max)
{
	struct jsl_result *first = NULL, sum;
	bool ok = decode(&first, results[0]) != -ENOMEM;
	size_t n_ok = job->runs[0]->status == JSL_STATUS_OK;
	struct jsl_blob *blob;
	char message[64];

	sum = first != NULL ? *first : jsl_results_from_status(JSL_STATUS_INTERNAL);
	sum.returned.len = sum.output.len = sum.error_output.len = sum.n_diagnostics = 0;
	sum.has_returned = false;
	sum.n_outputs = sum.n_turns = sum.n_tests = 0;
	sum.difference = NULL;
	for (size_t i = 1; ok && i < job->n_runs; i++) {
		n_ok += job->runs[i]->status == JSL_STATUS_OK;
		ok = add_case(&sum, results[i]);
	}
	if (job->with_cases && !jsl_results_is_compile_failure(job->runs[0]->status)) {
		snprintf(message, sizeof(message), "%zu of %zu cases are ok", n_ok,
			 job->n_runs);
		sum.message = message;
		sum.detail = NULL;
		sum.exit_code = -1;
		sum.signal = 0;
		sum.n_denied = 0;
	}
	blob = ok ? jsl_results_fit(sum, max) : NULL;
	jsl_result_free(first);
	return blob;
}

int jsl_results_score(const Store__Job *job, struct jsl_results_score *ret_score)
{
	struct jsl_results_score score = {0};
	struct jsl_result *sum = NULL;

	if (job->with_cases) {
		score.cases = job->n_runs;
		for (size_t i = 0; i < job->n_runs; i++)
			score.ok += job->runs[i]->status == JSL_STATUS_OK;
	} else if (jsl_result_decode(&sum, job->summary.data, job->summary.len) ==
		   -ENOMEM) {
		return -ENOMEM;
	}
	if (sum != NULL)
		score = (struct jsl_results_score){sum->tests_passed, sum->tests_found};
	jsl_result_free(sum);
	*ret_score = score;
	return 0;
}
