/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_JUNIT_H
#define JSL_RUNNER_JOB_JUNIT_H

/*
 * Jobs with junit have JVMs of their own, with Debian's JUnit at the end of the class
 * path. So other jobs never see it, and a JUnit in `jars` or `classpath` wins. Java skips
 * a jar that is missing, so the packages may be installed while the runner lives.
 */

#include <stdbool.h>

struct jsl_runner;
struct jsl_runner__jdk;
struct jsl_runner_job;
struct jsl_spec;

#define JSL_RUNNER__JUNIT_JARS 11
#define JSL_RUNNER__JUNIT_MS   600000 /* its JVMs stay warm after the last job */

/** The paths of the jars, on this machine and in a box. */
extern const char *const jsl_runner__junit_jars[JSL_RUNNER__JUNIT_JARS];

/** True if @spec has no junit, or only fields that fit with it. */
bool jsl_runner__junit_fits(const struct jsl_spec *spec);

/** Make @job one with junit, before its classes get their key. Returns 0 or -ENOMEM. */
int jsl_runner__junit_begin(struct jsl_runner_job *job);

/** True if a job with junit has requested @jdk of late. */
bool jsl_runner__junit_is_used(const struct jsl_runner__jdk *jdk);

/** If JUnit's absence has failed the compilation, add the remedy. Returns 0 or -ENOMEM.
 */
int jsl_runner__junit_advise(struct jsl_runner_job *job);

#endif
