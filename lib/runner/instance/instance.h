/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_INSTANCE_H
#define JSL_RUNNER_INSTANCE_INSTANCE_H

/* The instances of a runner. <jsl/instance.h> has the functions of one instance. */

#include <jsl/instance.h>

#include "runner/files/image.h"
#include "runner/job/job.h"

struct jsl_runner__instances {
	struct jsl_runner__jobs *jobs;
	struct jsl_runner__images *images;
	struct jsl_list all;
	struct jsl_list held_files; /* of captures; they may outlive their instances */
};

void jsl_runner__instances_init(struct jsl_runner__instances *set,
				struct jsl_runner__jobs *jobs,
				struct jsl_runner__images *images);

/** Stop all instances, without callbacks. The application still has to free them. */
void jsl_runner__instances_deinit(struct jsl_runner__instances *set);

/** Implements jsl_instance_new(). */
int jsl_runner__instance_new(struct jsl_instance **ret_i,
			     struct jsl_runner__instances *set,
			     const struct jsl_instance_opts *given);

#endif
