/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_HOST_CLASSPATH_H
#define JSL_RUNNER_HOST_CLASSPATH_H

/*
 * The jars that all programs of a runner can use. They are checked when the runner is
 * made, so that a bad one does not fail each job.
 */

#include <stddef.h>

struct jsl_runner__host;
struct jsl_runner_opts;

struct jsl_runner__jar {
	char *path;  /* on this machine */
	char *place; /* where a JVM finds it: in the box, or @path without a sandbox */
};

struct jsl_runner__classpath {
	struct jsl_runner__jar *jars;
	size_t n;
	char *text; /* all places, with ':' between them; "": there are none */
};

/**
 * Check the jars of @opts for the user and the isolation of @host, and put them into
 * @host->classpath.
 *
 * Returns 0; -EINVAL or another -errno, with a line in @errmsg that names the jar;
 * -ENOMEM. Call jsl_runner__classpath_deinit() in each case.
 */
int jsl_runner__classpath_find(struct jsl_runner__host *host,
			       const struct jsl_runner_opts *opts, char *errmsg,
			       size_t size);
void jsl_runner__classpath_deinit(struct jsl_runner__classpath *cp);

#endif
