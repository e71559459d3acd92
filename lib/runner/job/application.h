/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_APPLICATION_H
#define JSL_RUNNER_JOB_APPLICATION_H

/*
 * A job in the application profile; jvm/rules.h compares the profiles. A gateway checks
 * the fields of an application too, but only the runner's own check counts.
 */

#include "runner/job/job.h"

static inline bool jsl_runner__is_application(const struct jsl_runner__host *host,
					      const struct jsl_spec *spec)
{
	return spec->application != 0 && host->applications.enabled;
}

/**
 * If @spec asks for the profile, set job->launch or job->refusal. The job must have its
 * sockets and its frame. Returns 0 or -ENOMEM.
 */
int jsl_runner__application_init(struct jsl_runner_job *job, const struct jsl_spec *spec);

/** @vm did not start with the options of its job. Fail that job with Java's reason. */
void jsl_runner__application_rejected(struct jsl_runner__jobs *jobs,
				      struct jsl_runner__vm *vm);

#endif
