/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_RUN_H
#define JSL_RUNNER_JOB_RUN_H

/*
 * What all owners of a run JVM share: loading the job into the JVM, reading the agent's
 * reports about the run, and masking the values of environment variables (S28).
 */

#include "runner/job/job.h"

/**
 * Make @arg the owner of @jvm, give the JVM the classes, and queue the first frame with
 * the input behind it. Returns 0 or -errno; after an error the caller fails the job.
 */
int jsl_runner__run_begin(struct jsl_runner_job *job, struct jsl_runner__pooled *jvm,
			  const struct jsl_runner__vm_ops *ops, void *arg);

/** Mask @frame, and record what it says about the run. Other frames are ignored. */
void jsl_runner__run_frame(struct jsl_runner_job *job,
			   const struct jsl_runner__frame *frame);

/**
 * Replace the *@bytes of on_output by masked bytes, which may be empty and are valid
 * until the next call. Returns 0 or -ENOMEM.
 */
int jsl_runner__run_mask(struct jsl_runner_job *job, enum jsl_stdio stream,
			 struct jsl_bytes *bytes);

/** The JVM has ended. Returns the complete facts about the run. */
struct jsl_runner__facts jsl_runner__run_facts(const struct jsl_runner_job *job);

#endif
