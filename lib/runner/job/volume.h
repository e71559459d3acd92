/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_VOLUME_H
#define JSL_RUNNER_JOB_VOLUME_H

/*
 * The volume of an instance's job. The job knows its path from the beginning, but needs
 * no run JVM until it also has the directory. The volume is a part of that JVM's profile,
 * so no other JVM gets it, and the scheduler never lets two JVMs have it at once.
 */

#include <jsl/instance.h>

#include "runner/job/job.h"

/**
 * Set job->volume for the checked @path, before the job is admitted. If this worker
 * cannot mount it there, set job->refusal too. Returns 0 or -ENOMEM.
 */
int jsl_runner__job_want_volume(struct jsl_runner_job *job, const struct jsl_spec *spec,
				const char *path);

/** Give the job the checked directory. Returns 0, -ENOMEM or an error of dup(2). */
int jsl_runner__job_give_volume(struct jsl_runner_job *job,
				const struct jsl_instance_volume *given);

/** True if the volume hides deployed files. The job's bundle must be open. */
bool jsl_runner__job_volume_hides(const struct jsl_runner_job *job);

#endif
