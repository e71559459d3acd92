/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_CAPTURE_H
#define JSL_RUNNER_INSTANCE_CAPTURE_H

/*
 * One heap dump or profile of a JVM (W33). jsl-box shows the request to the agent, the
 * JVM writes into a held file, and the agent reports CAPTURED. A cancelled capture also
 * waits for that frame, because the JVM cannot interrupt a heap dump.
 */

#include <jsl/instance.h>

#include "runner/files/held_file.h"
#include "runner/jvm/vm.h"

enum jsl_runner__capture_phase {
	JSL_CAPTURE_IS_UNUSED,
	JSL_CAPTURE_IS_RUNNING,
	JSL_CAPTURE_IS_STORING, /* the agent has succeeded */
	JSL_CAPTURE_IS_DUE	/* it has its result */
};

struct jsl_runner__capture_opts {
	struct jsl_runner__vm *vm;
	struct jsl_runner__held_file_opts file; /* without the size and the callback */
	enum jsl_capture_kind kind;
	uint32_t seconds;
	/* Called from the loop, and never from a function below. */
	void (*on_due)(void *instance);
	void *instance;
	void (*done)(void *arg, const struct jsl_capture *result); /* NULL: cancelled */
	void *arg;
};

/** Start with zeros. */
struct jsl_runner__capture {
	enum jsl_runner__capture_phase phase;
	struct jsl_runner__capture_opts opts;
	uint32_t id;
	struct jsl_runner__held_file *file;
	struct event timeout;
	struct jsl_capture result;
	char message[200];
};

static inline bool jsl_runner__capture_is_active(const struct jsl_runner__capture *c)
{
	return c->phase == JSL_CAPTURE_IS_RUNNING || c->phase == JSL_CAPTURE_IS_STORING;
}

/** Returns as jsl_instance_capture(). */
int jsl_runner__capture_begin(struct jsl_runner__capture *c,
			      const struct jsl_runner__capture_opts *opts);

/** The agent has sent CAPTURED. */
void jsl_runner__capture_take(struct jsl_runner__capture *c, uint32_t id,
			      struct jsl_bytes message);

void jsl_runner__capture_cancel(struct jsl_runner__capture *c);

/** Let an active capture fail with @err. */
void jsl_runner__capture_abort(struct jsl_runner__capture *c, int err);

/** Pass the due result to the callback, which may free @c. */
void jsl_runner__capture_tell(struct jsl_runner__capture *c);

/** Discard the capture, without a callback. */
void jsl_runner__capture_deinit(struct jsl_runner__capture *c);

#endif
