/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_RESULT_TESTS_H
#define JSL_RUNNER_RESULT_TESTS_H

/*
 * The tests of a job with junit, from the frames of its JVM to its result (S36). It uses
 * no process and no clock. The frames may be forged, so all memory is bounded, and only a
 * run that has ended well can pass.
 */

#include <jsl/job.h>

#include "runner/jvm/vm_frame.h"

/* Bytes. With these, all tests fit into the texts that the store keeps of a result. */
#define JSL_RUNNER__TEST_NAME_MAX     640
#define JSL_RUNNER__TEST_NAMES_MAX    (384u << 10) /* further tests are only counted */
#define JSL_RUNNER__TEST_MESSAGE_MAX  4096
#define JSL_RUNNER__TEST_MESSAGES_MAX (256u << 10) /* further messages are short */
#define JSL_RUNNER__TEST_MESSAGE_MIN  160

struct jsl_runner__result;

/** All zero: no test is known. */
struct jsl_runner__tests {
	struct jsl_runner__test *of; /* by their ids */
	size_t n;
	uint32_t n_begun;
	size_t name_bytes, message_bytes;
	uint32_t found, passed;	       /* also those that are not listed */
	enum jsl_test_outcome failure; /* of the first test that has failed, if any */
	bool lacks_memory;
	struct jsl_test *list; /* of the result */
};

/** Take the @fields of a TEST frame. A malformed one is skipped. */
void jsl_runner__tests_take(struct jsl_runner__tests *t,
			    struct jsl_runner__reader fields);

/**
 * Give the tests to @res, which has the status of the run, and judge them. @t must live
 * as long as the result. With @only_samples, a run in which no test has passed can be
 * ok. Returns 0 or -ENOMEM.
 */
int jsl_runner__tests_judge(struct jsl_runner__tests *t, bool only_samples,
			    struct jsl_runner__result *res);

/** Forget all tests. */
void jsl_runner__tests_deinit(struct jsl_runner__tests *t);

#endif
