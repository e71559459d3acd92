/* SPDX-License-Identifier: BSD-2-Clause */
/* The view of a student; see redaction.h. */

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "app/store/leader/redaction.h"
#include "app/store/model/results.h"
#include "base/cleanup.h"
#include "base/rule.h"

#define MESSAGE_MAX 64

/* ---- the job ---- */

#define JOB_FIELDS(X)    \
	X(id)            \
	X(number)        \
	X(end_seq)       \
	X(owner)         \
	X(status)        \
	X(label)         \
	X(function)      \
	X(version)       \
	X(priority)      \
	X(created)       \
	X(started)       \
	X(ended)         \
	X(keep_ms)       \
	X(limits)        \
	X(with_cases)    \
	X(has_junit)     \
	X(junit)         \
	X(has_is_try)    \
	X(is_try)        \
	X(has_own_cases) \
	X(own_cases)     \
	X(regrades)      \
	X(has_teacher)   \
	X(teacher)
#define COPY_FIELD(field) shown.field = job->field;

static Store__Job redact_job(const Store__Job *job)
{
	Store__Job shown = STORE__JOB__INIT;

	JOB_FIELDS(COPY_FIELD)
	return shown;
}

/* ---- its cases ---- */

uint32_t jsl_redaction_count_ended(const Store__Job *job)
{
	uint32_t n = 0;

	if (jsl_state_job_ended(job))
		return (uint32_t)job->n_runs;
	while (n < job->n_runs && jsl_state_run_ended(job->runs[n]) &&
	       (job->runs[n]->sample || !JSL_RULE(S32_ORDER)))
		n++;
	return n;
}

/* The message of a failed checker may quote it, so such a sample is hidden too. */
static Store__Run redact_case(const Store__Run *run, const Store__Job *job, bool ended)
{
	static const Store__Start nowhere = STORE__START__INIT;
	bool is_open = run->sample && run->status != JSL_STATUS_CHECKER_ERROR;
	Store__Run shown = STORE__RUN__INIT;

	shown.index = run->index;
	shown.status = ended ? run->status : job->status;
	shown.order = ended ? run->index + 1 : 0;
	shown.start = (Store__Start *)&nowhere;
	if (!(ended ? is_open : run->sample) && JSL_RULE(S32_CASE)) {
		JSL_STORE_SET(&shown, hidden, true);
		return shown;
	}
	shown.name = run->name;
	JSL_STORE_SET(&shown, sample, true);
	if (ended) {
		shown.start = run->start;
		shown.queued_ms = run->queued_ms;
		JSL_STORE_SET(&shown, result, run->result);
	}
	return shown;
}

/* ---- its result ---- */

/* Keeps the outcome of each test, and all of a sample. The copies go into @tests. */
static void show_tests(struct jsl_result *shown, const struct jsl_result *r,
		       struct jsl_test *tests)
{
	for (size_t i = 0; i < r->n_tests; i++) {
		tests[i] = (struct jsl_test){.outcome = r->tests[i].outcome};
		if (r->tests[i].sample)
			tests[i] = r->tests[i];
	}
	shown->tests = tests;
	shown->n_tests = r->n_tests;
	shown->tests_found = r->tests_found;
	shown->tests_passed = r->tests_passed;
	shown->assertion_failed = r->assertion_failed;
}

/* A JVM that runs tests can report a compile error too, with a text of its choice. The
 * runner measures run_us itself, so the program cannot make it 0. */
static bool is_of_compiler(const struct jsl_result *r)
{
	return jsl_results_is_compile_failure(r->status) &&
	       (r->run_us == 0 || !JSL_RULE(S32_COMPILER));
}

/* For a job with cases, @r is its summary, unless it did not compile. */
static int encode_result(struct jsl_blob **ret_blob, const Store__Job *job,
			 const struct jsl_result *r)
{
	jsl_autofree struct jsl_test *tests = calloc(r->n_tests + 1, sizeof(*tests));
	struct jsl_result shown = {.status = r->status, .exit_code = -1};
	char message[MESSAGE_MAX] = "Only the owner of the task can see the cause";
	struct jsl_results_score score;

	if (tests == NULL || jsl_results_score(job, &score) < 0)
		return -ENOMEM;
	if (score.cases > 0)
		snprintf(message, sizeof(message),
			 "%" PRIu64 " of %" PRIu64 " cases are ok", score.ok,
			 score.cases);
	shown.message = message;
	if (is_of_compiler(r)) {
		shown.message = r->message;
		shown.detail = r->detail;
	} else if (!job->with_cases && (job->status == JSL_STATUS_CANCELLED ||
					job->status == JSL_STATUS_EXPIRED)) {
		shown = jsl_results_from_status(job->status);
	} else if (jsl_results_tried_nothing(job, r)) {
		shown.message = JSL_RESULTS_NO_SAMPLES;
	} else if (job->junit) {
		show_tests(&shown, r, tests);
	} else if (!job->with_cases) {
		shown = jsl_results_answer_only(r);
	}
	if (!job->with_cases || is_of_compiler(r)) { /* the others may be a checker's */
		shown.diagnostics = r->diagnostics;
		shown.n_diagnostics = r->n_diagnostics;
	}
	shown.compile_us = r->compile_us;
	return jsl_result_encode(ret_blob, JSL_RULE(S32_RESULT) ? &shown : r);
}

/* A result that cannot be read is left out. */
static int redact_whole(Store__Run *whole, const Store__Job *job,
			struct jsl_blob **ret_result)
{
	Store__Run shown = STORE__RUN__INIT;
	struct jsl_result *r = NULL;
	int err = 0;

	*ret_result = NULL;
	if (whole->has_result)
		err = jsl_result_decode(&r, whole->result.data, whole->result.len);
	if (r != NULL)
		err = encode_result(ret_result, job, r);
	jsl_result_free(r);
	shown.status = whole->status;
	shown.start = whole->start;
	shown.queued_ms = whole->queued_ms;
	shown.has_result = *ret_result != NULL;
	shown.result = jsl_store_bytes(*ret_result);
	*whole = shown;
	return err == -ENOMEM ? err : 0;
}

int jsl_redact(Store__JobView *view, const Store__Job *job, struct jsl_blob **ret_result)
{
	uint32_t n_ended = jsl_redaction_count_ended(job);

	*view->job = redact_job(view->job);
	for (size_t i = 0; i < view->n_cases; i++)
		*view->cases[i] =
			redact_case(view->cases[i], job, view->cases[i]->index < n_ended);
	return redact_whole(view->whole, job, ret_result);
}
