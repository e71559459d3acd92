/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_PROGRAM_H
#define JSL_RUNNER_JOB_PROGRAM_H

/*
 * A job that runs once, to its end, and owns its run JVM meanwhile. It feeds standard
 * input, keeps the output up to its limit, and makes the result when the JVM has ended.
 * Submitted programs, checkers and unpackers all run in this way.
 */

#include "runner/job/job.h"

/** The start function for the types of such jobs. */
int jsl_runner__program_start(struct jsl_runner_job *job, struct jsl_runner__pooled *jvm);

#endif
