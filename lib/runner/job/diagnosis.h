/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_DIAGNOSIS_H
#define JSL_RUNNER_JOB_DIAGNOSIS_H

/*
 * Tells the owner of an application what its sandbox has refused, and what to do about
 * it. Each note is given once for a JVM, through on_note of the JVM's owner. The job must
 * have its run JVM. For a job in the program profile these functions do nothing.
 */

#include "runner/job/job.h"

void jsl_runner__diagnose_denial(struct jsl_runner_job *job, const char *call);
void jsl_runner__diagnose_limit(struct jsl_runner_job *job, enum jsl_box_limit limit);

/**
 * Look for the JDK's error messages in output or a stack trace. jsl-box sees neither the
 * limits inside the JVM nor a limit that is reached only between two of its checks.
 */
void jsl_runner__diagnose_text(struct jsl_runner_job *job, struct jsl_bytes text);

/** The agent has reported the ports of a server that is starting. */
void jsl_runner__diagnose_port(struct jsl_runner_job *job);

/** The start has taken longer than @start_ms. */
void jsl_runner__diagnose_slow_start(struct jsl_runner_job *job, uint32_t start_ms);

/** A call has taken longer than the job's wall time limit. */
void jsl_runner__diagnose_slow_call(struct jsl_runner_job *job);

/** The JVM has ended, perhaps at a limit. */
void jsl_runner__diagnose_exit(struct jsl_runner_job *job);

#endif
