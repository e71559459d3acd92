/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_LAYOUT_H
#define JSL_RUNNER_JOB_LAYOUT_H

/*
 * The layout says how a job's archive is opened, and where the job works. The runner
 * takes it from the spec, and passes it to the unpacker as the fields of a frame. So the
 * paths in it are resolved only inside a sandbox.
 */

#include "runner/job/job.h"

/**
 * Give the job its bundle, if @spec has an archive or jars. Returns 0, JSL_E_LIMIT if a
 * path is too long, or another negative error.
 */
int jsl_runner__layout_apply(struct jsl_runner_job *job, const struct jsl_spec *spec);

#endif
