/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_GRADING_COMPARATOR_H
#define JSL_RUNNER_GRADING_COMPARATOR_H

/*
 * Compares the output of a job with jsl_spec.expected_file, as it arrives (S10). The file
 * stays outside the sandbox. While the file is behind, the runner stops reading the
 * program's stdout, so the memory is bounded.
 */

#include <jsl/job.h>

struct jsl_runner_job;

/** Make this the grader of @job, if its @spec asks for that. Returns 0 or -ENOMEM. */
int jsl_runner__comparator_attach(struct jsl_runner_job *job,
				  const struct jsl_spec *spec);

#endif
