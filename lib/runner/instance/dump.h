/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_DUMP_H
#define JSL_RUNNER_INSTANCE_DUMP_H

/*
 * One thread dump, and the requests that wait for it. After SIGQUIT, the JVM prints the
 * dump to descriptor 1 without running any Java code, so this works with a full heap and
 * without a free thread. System.out does not use that descriptor in an instance.
 *
 * This module cuts the dump out of the stream and passes the rest to the log. Only bytes
 * that the function writes to the descriptor in the middle of a dump become part of it.
 */

#include "runner/instance/lines.h"

#define JSL_RUNNER__DUMP_REQUESTS_MAX 16

/** The parts of the stream, in their order. */
enum jsl_runner__dump_part {
	JSL_DUMP_BEFORE,
	JSL_DUMP_THREADS,
	JSL_DUMP_DEADLOCKS,
	JSL_DUMP_HEAP,
	JSL_DUMP_ENDED
};

struct jsl_runner__dump_request {
	void (*done)(void *arg, int err, struct jsl_bytes dump);
	void *arg;
};

/** It owns no other memory, so free() releases it. */
struct jsl_runner__dump {
	struct jsl_list link;
	struct jsl_runner__lines *log;
	struct jsl_runner__dump_request requests[JSL_RUNNER__DUMP_REQUESTS_MAX];
	size_t n_requests;
	uint64_t deadline_us;
	enum jsl_runner__dump_part part;
	bool is_cut; /* the rest of this part is dropped */
	int err;     /* after its end */
	size_t line_len, len;
	char line[JSL_INSTANCE_LINE_MAX + 1];
	char text[];
};

/** Returns a dump (given) that begins now, or NULL without memory. @log is borrowed. */
struct jsl_runner__dump *jsl_runner__dump_new(struct jsl_runner__lines *log,
					      uint64_t now_us);

/** Take the next @bytes of descriptor 1. Returns true if the dump has ended. */
bool jsl_runner__dump_add(struct jsl_runner__dump *d, struct jsl_bytes bytes,
			  uint64_t now_us);

/** No more bytes follow. The dump fails with @err, unless it has begun. */
void jsl_runner__dump_end(struct jsl_runner__dump *d, int err, uint64_t now_us);

#endif
