/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_SPEC_H
#define JSL_RUNNER_JOB_SPEC_H

/*
 * Creates a job from a struct jsl_spec: validates the spec, resolves its limits, and
 * encodes it as the fields of the frames for the compiler and the run JVM. The job keeps
 * no pointer into the spec.
 */

#include "runner/job/job.h"

static inline bool jsl_runner__names_handler(const struct jsl_spec *spec)
{
	return spec->handler != NULL && spec->handler[0] != '\0';
}

static inline bool jsl_runner__takes_calls(const struct jsl_spec *spec)
{
	return jsl_runner__names_handler(spec) || spec->server != 0;
}

/** True if the runner compares the output itself. Otherwise a checker has the file. */
static inline bool jsl_runner__compares(const struct jsl_spec *spec)
{
	return spec->expected_file != NULL && spec->n_checker == 0;
}

/** The time for the start of a handler that has asked for @asked_ms. */
uint32_t jsl_runner__start_ms(uint32_t asked_ms);

/** Returns as jsl_runner_run(). *@ret_job (given) is not in any list yet. */
int jsl_runner__job_new(struct jsl_runner_job **ret_job, struct jsl_runner__jobs *jobs,
			const struct jsl_runner__job_type *type,
			const struct jsl_spec *spec);

/** The same for a @spec that needs no check and gets no bundle. @jdk may be NULL. */
int jsl_runner__job_make(struct jsl_runner_job **ret_job, struct jsl_runner__jobs *jobs,
			 const struct jsl_runner__job_type *type,
			 const struct jsl_spec *spec, const struct jsl_runner__jdk *jdk);

/** Add a u32 to the frame that starts the program. Returns 0 or -ENOMEM. */
int jsl_runner__job_put_number(struct jsl_runner_job *job, uint8_t tag, uint32_t number);

/** Set the startup timeout, and tell it to the agent. Returns 0 or -ENOMEM. */
int jsl_runner__job_limit_start(struct jsl_runner_job *job, uint32_t start_ms);

#endif
