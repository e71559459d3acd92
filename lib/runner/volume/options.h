/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_VOLUME_OPTIONS_H
#define JSL_RUNNER_VOLUME_OPTIONS_H

/* Checks the options of a task. */

#include <jsl/volume.h>

#define JSL_RUNNER__HEX_DIGITS "0123456789abcdef"

/**
 * Copy the caller's options @given. ret_opts->repository is @ret_repository, or NULL for
 * a task without restic. Returns as jsl_volume_task_new().
 */
int jsl_runner__volume_options(struct jsl_volume_task_opts *ret_opts,
			       struct jsl_volume_repository *ret_repository,
			       const struct jsl_volume_task_opts *given);

#endif
