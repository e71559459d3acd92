/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_GRADING_CHECKER_H
#define JSL_RUNNER_GRADING_CHECKER_H

/*
 * Lets jsl_spec.checker judge the output of a job (S35). The checker is a second job. It
 * starts when the program has ended well, and works in the program's slot. Only this job
 * has the checker's sources and the answer. Its standard input is the output that the
 * result keeps, and then the rest from a spool.
 */

#include <jsl/job.h>

struct jsl_runner_job;

/** Give @job the checker of its @spec, if there is one. Returns as jsl_runner_run(). */
int jsl_runner__checker_attach(struct jsl_runner_job *job, const struct jsl_spec *spec);

#endif
