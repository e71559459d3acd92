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
struct jsl_runner__checker;

/** Give @job the checker of its @spec, if there is one. Returns as jsl_runner_run(). */
int jsl_runner__checker_new(struct jsl_runner_job *job, const struct jsl_spec *spec);

/** Stop and free *@checker, which may be NULL, and set it to NULL. */
void jsl_runner__checker_free(struct jsl_runner__checker **checker);

/** Forget the output of a program that runs again. @c may be NULL. */
void jsl_runner__checker_reset(struct jsl_runner__checker *c);

/**
 * The result has no room for these @bytes of stdout. This may stop the program, or find
 * that its output is beyond the limit. @c may be NULL.
 */
void jsl_runner__checker_add(struct jsl_runner__checker *c, struct jsl_bytes bytes);

/** The job has its own result. This runs the checker if that is ok, and finishes it. */
void jsl_runner__checker_settle(struct jsl_runner__checker *c);

#endif
