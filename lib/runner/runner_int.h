/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INT_H
#define JSL_RUNNER_INT_H

/*
 * The runner is made of layers, one in each folder. From the lowest to the highest:
 *
 *   box       jsl-box, the first process of each sandbox, and its messages
 *   sandbox   child processes, control groups and file permissions
 *   network   the relay for outbound connections
 *   host      the loop, the log, the limits and the JDKs
 *   files     stored files, bundles, images and temporary directories
 *   jvm       one JVM, which knows its owner only as a table of callbacks
 *   cds       class archives, and the owner of the JVM that builds one
 *   pool      the owner of JVMs that start or are idle
 *   result    makes the result of a job, without I/O
 *   job       the steps of a job, which owns a compiler and then a run JVM
 *   grading   judges the output of a job
 *   instance  the owner of a JVM that serves calls
 *   volume    the tasks that work on persistent directories, and jsl-volume
 *
 * A layer calls only lower layers, and none of them sees struct jsl_runner. The files at
 * the top create the layers and drive them.
 */

#include "runner/instance/instance.h"
#include "runner/job/job.h"

struct jsl_runner {
	struct jsl_runner__host host;
	struct jsl_runner__tempdirs dirs;
	struct jsl_runner__feeds feeds;
	struct jsl_runner__source source;
	struct jsl_runner__sink sink;
	struct jsl_runner__bundles bundles;
	struct jsl_runner__images images;
	struct jsl_runner__vms vms;
	struct jsl_runner__archives archives;
	struct jsl_runner__pool pool;
	struct jsl_runner__jobs jobs;
	struct jsl_runner__instances instances;
	struct jsl_list volume_tasks;

	struct event work; /* runs the scheduler */
	uint32_t slots;
	bool warm;					   /* see jsl_runner_warm() */
	void (*fit)(void *arg, bool fit, const char *why); /* NULL: no callback */
	void *fit_arg;
	bool unfit; /* as it was last reported */
	bool *gone; /* set if the runner is freed in a callback */
};

#endif
