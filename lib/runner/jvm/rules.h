/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JVM_RULES_H
#define JSL_RUNNER_JVM_RULES_H

/*
 * The differences between the two sandbox profiles. A program comes from a stranger and
 * runs for a second. An application has a known owner, brings frameworks and runs for
 * days. Both have every isolation layer.
 */

#include <stdbool.h>
#include <stdint.h>

struct jsl_runner__rules {
	/* Lists of arguments, each of which ends with NULL. */
	const char *const *bwrap, *const *box;
	const char *const *java; /* for every kind of JVM */
	const char *const *jit;	 /* not for compilers */
	/* Memory outside the heap: a fixed part, and a percentage of the heap. */
	uint32_t metaspace_mb, metaspace_percent;
	uint32_t direct_mb, direct_percent;
	/* Added to the limits for each thread that the job may start. */
	uint32_t thread_kb, thread_files;
	/* Added for each processor that the JVM sees. */
	uint32_t processor_threads, processor_files;
};

const struct jsl_runner__rules *jsl_runner__rules(bool application);

#endif
