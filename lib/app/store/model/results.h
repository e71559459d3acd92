/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_RESULTS_H
#define JSL_STORE_MODEL_RESULTS_H

/*
 * Results as the store keeps them: cut to a size (S3), and summed up for a job. Each
 * returned blob is an encoded result (given), or NULL without memory.
 */

#include "app/store/model/codec.h"

#define JSL_RESULTS_MESSAGE_MAX 3072 /* the feedback of a checker, and an exception */

static inline bool jsl_results_is_compile_failure(uint32_t status)
{
	return status == JSL_STATUS_COMPILE_ERROR || status == JSL_STATUS_COMPILE_LIMIT;
}

/** A server turns an exception into a response with 5xx, so that is a failure too. */
static inline bool jsl_results_is_failure(uint32_t status, uint64_t http_status)
{
	return status != JSL_STATUS_OK || http_status >= 500;
}

/** The result of a run that the leader ends with @status, in place of its worker. */
struct jsl_result jsl_results_from_status(uint32_t status);
struct jsl_blob *jsl_results_encode_status(uint32_t status);

/**
 * Applies the rules of every route except /compileandrun to @r, whose run has @status.
 * Returns the new status: a void run() that threw has failed, and a failed assertion of a
 * test or a rejection by a checker is a wrong answer. The message of a failure names the
 * exception of another thread; that message is then in @text.
 */
uint32_t jsl_results_judge(uint32_t status, struct jsl_result *r,
			   char text[JSL_RESULTS_MESSAGE_MAX]);

#define JSL_RESULTS_NO_SAMPLES \
	"The solution compiles. The task has no samples, so nothing was run"

/** True if @job is a try, and its result @r only means that the solution compiles. */
bool jsl_results_tried_nothing(const Store__Job *job, const struct jsl_result *r);

/**
 * Reduces @r to its status, its numbers and its answer (S25). The answer is the returned
 * value, or else the stdout of main() or of a run() that has succeeded.
 */
struct jsl_result jsl_results_answer_only(const struct jsl_result *r);

/** The status of @test, one of the tests of @r, as a case. */
uint32_t jsl_results_test_status(const struct jsl_result *r, const struct jsl_test *test);

/** How many of a job's cases, or of its tests, are ok. A job without either has 0 of 0.
 */
struct jsl_results_score {
	uint64_t ok, cases;
};

/** The score of the ended @job, which has its summary. Returns 0 or -ENOMEM. */
int jsl_results_score(const Store__Job *job, struct jsl_results_score *ret_score);

/** Cuts the outputs of @r to @max bytes together. Returns their new length. */
size_t jsl_results_cut(struct jsl_result *r, size_t max);

/** Encodes as much of @r as fits into @max bytes. @max is at least 512. */
struct jsl_blob *jsl_results_fit(struct jsl_result r, size_t max);

/**
 * The result of @job as a whole, from the @results of all its runs. It has no outputs,
 * and only the numbers of tests.
 */
struct jsl_blob *jsl_results_summary(const Store__Job *job,
				     struct jsl_blob *const *results, size_t max);

#endif
