/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_GRADING_COMPARATOR_H
#define JSL_RUNNER_GRADING_COMPARATOR_H

/*
 * Compares the output of a job with jsl_spec.expected_file, as it arrives (S10). The file
 * stays outside the sandbox. While the file is behind, the runner stops reading the
 * program's stdout, so the memory is bounded.
 */

#include "base/compare.h"

struct jsl_runner_job;

struct jsl_runner__verdict {
	uint64_t size; /* of the file */
	struct jsl_compare_rules rules;
	struct jsl_runner__comparing *run; /* of the present try; owned; or NULL */
};

/** The program starts, or starts again. Returns 0 or -errno. */
int jsl_runner__verdict_begin(struct jsl_runner_job *job);

/** The program has written @bytes to stdout. This may stop its JVM. */
void jsl_runner__verdict_add(struct jsl_runner_job *job, struct jsl_bytes bytes);

/** The program has ended, and the job has the rest of its result. This finishes it. */
void jsl_runner__verdict_settle(struct jsl_runner_job *job);

/** Drop the comparison of this try, if there is one. */
void jsl_runner__verdict_drop(struct jsl_runner__verdict *v);

#endif
