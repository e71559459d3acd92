/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_VOLUME_TASK_H
#define JSL_RUNNER_VOLUME_TASK_H

/*
 * The tasks of jsl/volume.h. A process that waits for a disk does not die at once, so a
 * freed task stays in the runner's list until its processes are gone.
 */

#include <jsl/volume.h>

#include "base/list.h"
#include "runner/host/host.h"

/** As jsl_volume_task_new(). The task joins the list @tasks. */
int jsl_runner__volume_task_new(struct jsl_volume_task **ret_t,
				struct jsl_runner__host *host, struct jsl_list *tasks,
				const struct jsl_volume_task_opts *given);

/** Wait for the processes of the freed tasks in @tasks. */
void jsl_runner__volume_tasks_deinit(struct jsl_list *tasks);

#endif
