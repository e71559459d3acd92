/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_GATHER_H
#define JSL_RUNNER_JOB_GATHER_H

/* The first step of an active job: it waits for its stored files and its bundle. */

#include "runner/job/job.h"

/**
 * Request them, unless that was done. The job advances when all of them are there, and
 * fails if one is unavailable. The scheduler repeats the call until then.
 */
void jsl_runner__gather(struct jsl_runner_job *job);

#endif
