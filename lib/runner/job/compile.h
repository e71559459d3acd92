/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_COMPILE_H
#define JSL_RUNNER_JOB_COMPILE_H

/*
 * The compilation of a job. The classes come from the cache if possible, and a job waits
 * for an earlier job that compiles the same sources. Otherwise the job owns a compiler
 * until that has responded.
 */

#include "runner/job/job.h"

/** The job has its files. It now waits for a compiler, unless it has no sources. */
void jsl_runner__compile_prepare(struct jsl_runner_job *job);

/**
 * If the sources were compiled before, use the classes in the cache. If another job is
 * about to put them there, set job->follows.
 */
void jsl_runner__compile_lookup(struct jsl_runner_job *job);

/** Acquire the ready compiler @jvm and send it the sources. Returns 0 or -ENOMEM. */
int jsl_runner__compile_start(struct jsl_runner_job *job, struct jsl_runner__pooled *jvm);

#endif
