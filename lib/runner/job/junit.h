/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_JUNIT_H
#define JSL_RUNNER_JOB_JUNIT_H

/*
 * Jobs with junit have JVMs of their own, with Debian's JUnit at the end of the class
 * path. So other jobs never see it, and a JUnit in `jars` or `classpath` wins. Java skips
 * a jar that is missing, so the packages may be installed while the runner lives.
 */

#include <stdbool.h>

struct jsl_runner_job;

/** Make @job one with junit, before its classes get their key. Returns 0 or -ENOMEM. */
int jsl_runner__junit_begin(struct jsl_runner_job *job, bool only_samples);

/** If JUnit's absence has failed the compilation, add the remedy. Returns 0 or -ENOMEM.
 */
int jsl_runner__junit_advise(struct jsl_runner_job *job);

#endif
