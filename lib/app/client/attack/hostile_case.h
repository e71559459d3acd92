/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_ATTACK_HOSTILE_CASE_H
#define JSL_CLIENT_ATTACK_HOSTILE_CASE_H

/*
 * One file of share/hostile: a hostile program and its expected result. The file begins
 * with comment lines, up to the first empty line:
 *
 *	// status: time_limit                       as in the interface
 *	// message: Wall time limit exceeded: 500   how the first line begins; else any
 *	// limits: wall_ms=500 memory_mb=32         else the limits are as configured
 *	// output: main                             how standard output begins; else any
 *
 * Each program also runs in a call of a handler, whose answer is the program's output.
 * The same result is expected, unless the file has one for that:
 *
 *	// handler status: ok                       also "handler message", "handler
 *output"
 *	// handler calls: 50                        repeat the call until one fails; else
 *1
 *
 * The tests also use the application profile. Where its result differs, the file has
 * "application status".
 *
 * A gateway reports each failed compilation of a handler as compile_error. Two more
 * statuses come from it: invalid_answer, and refused for a request that gets 400.
 *
 * A file without "status" is no program: its class Main is the handler.
 *
 * The rest of the file is the source. In it @@100:text%d@@ repeats the text 100 times,
 * with %d as the number of the repetition, and @@xC3@@ is a byte.
 */

#include <stdbool.h>
#include <stddef.h>

#include <jsl/job.h>

struct hostile_result {
	char status[32], message[128], output[128];
};

struct hostile_case {
	char name[64];
	struct hostile_result program, handler, application;
	unsigned long calls;
	struct jsl_limits limits;
	char *source; /* bytes */
	size_t len;
};

/**
 * Read @path. Free with hostile_case_deinit().
 *
 * Returns NULL, or the reason why the file is wrong (a constant).
 */
const char *hostile_case_init(struct hostile_case *c, const char *path);
void hostile_case_deinit(struct hostile_case *c);

bool hostile_case_is_program(const struct hostile_case *c);

/**
 * The sources of @c as a handler (borrowed). Returns their number, and the handler's
 * class in @ret_class.
 */
size_t hostile_case_as_handler(const struct hostile_case *c,
			       struct jsl_bytes ret_sources[2], const char **ret_class);

#endif
