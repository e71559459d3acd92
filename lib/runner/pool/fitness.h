/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_POOL_FITNESS_H
#define JSL_RUNNER_POOL_FITNESS_H

/*
 * Tracks failed starts of JVMs. After a failure the pool backs off, and after repeated
 * failures the runner is unfit: it cannot start the JVMs that ordinary jobs need, which
 * have the default JDK and the runner's own limits.
 *
 * The runner becomes unfit after JSL_RUNNER__STARTS_MAX consecutive failures of one kind
 * of JVM, or at once if bubblewrap is missing. It is fit again when a JVM of each failed
 * kind is ready. JVMs with another JDK or lower limits do not count.
 */

#include "runner/jvm/vm.h"

#define JSL_RUNNER__STARTS_MAX 3 /* failed in a row, for one job or of one kind */

struct jsl_runner__fitness {
	struct jsl_runner__host *host;
	uint32_t failed[2];	/* failed starts in a row, of compilers and of run JVMs */
	uint32_t backoff_ms;	/* 0: the last start succeeded */
	uint64_t not_before_us; /* no start in the background before this time */
	char failure[384];	/* of the last failed start */
	bool sandbox_failed;	/* that failure is one of an isolation layer */
	const char *apparmor_root; /* see apparmor.h; NULL: "" */
};

/** The runner begins unfit if bubblewrap is missing. */
void jsl_runner__fitness_init(struct jsl_runner__fitness *f,
			      struct jsl_runner__host *host);

bool jsl_runner__is_fit(const struct jsl_runner__fitness *f);

/** Count a JVM of profile @p that has become ready, or has failed before that. */
void jsl_runner__fitness_count(struct jsl_runner__fitness *f,
			       const struct jsl_runner__profile *p, bool started);

/** jsl_runner__vm_new() has failed with @err: count and describe that, and back off. */
void jsl_runner__fitness_spawn_failed(struct jsl_runner__fitness *f,
				      const struct jsl_runner__profile *p, int err);

/**
 * @vm has failed before its first use: describe and log that, and back off. The isolation
 * @layer failed because of @text; if @layer is NULL, the JVM's output has the reason.
 */
void jsl_runner__fitness_vm_failed(struct jsl_runner__fitness *f,
				   struct jsl_runner__vm *vm, const char *layer,
				   const char *text);

#endif
