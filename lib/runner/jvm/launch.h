/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JVM_LAUNCH_H
#define JSL_RUNNER_JVM_LAUNCH_H

/* The JVM options and the environment with which an application's JVM is started. */

#include <stdbool.h>

#include <jsl/job.h>

struct jsl_runner__launch {
	uint64_t id;	/* unique in the runner */
	uint64_t owner; /* whose budget of file watchers it uses */
	bool native;
	char *options[JSL_SPEC_JVM_OPTIONS_MAX +
		      1]; /* without -javaagent; ends with NULL */
	bool has_collector;
	bool lacks_c1;	     /* -XX:-TieredCompilation */
	bool has_free_ratio; /* an option sets MinHeapFreeRatio or MaxHeapFreeRatio */
	uint32_t stack_mb;   /* to reserve for each thread because of -Xss; 0: no such
				option */
	char *environment;   /* see JSL_BOX_FD_ENVIRONMENT */
	size_t environment_len;
};

/**
 * Copy the fields of @spec, whose options have passed the allowlist. Returns 0 with
 * *@ret_launch (given), or -ENOMEM.
 */
int jsl_runner__launch_new(struct jsl_runner__launch **ret_launch,
			   const struct jsl_spec *spec, uint64_t id);
void jsl_runner__launch_free(struct jsl_runner__launch *l);

#endif
