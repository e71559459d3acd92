/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_VOLUME_SPAWN_H
#define JSL_RUNNER_VOLUME_SPAWN_H

/* Starts jsl-volume in a sandbox that contains only the directories of one task. */

#include <jsl/volume.h>

#include "runner/host/host.h"

/** A running jsl-volume, and the runner's ends of its descriptors. */
struct jsl_runner__volume_process {
	struct jsl_runner__child child;
	int control; /* see volume_proto.h */
	int data;    /* a stream socket for the archive */
	int errors;  /* a memory file with its standard error */
};

/**
 * Start the process for the valid @opts, and send it the request. Returns as
 * jsl_volume_task_new(). Descriptors of @p that are not -1 must be closed in each case.
 */
int jsl_runner__volume_spawn(struct jsl_runner__volume_process *p,
			     struct jsl_runner__host *host,
			     const struct jsl_volume_task_opts *opts);

#endif
