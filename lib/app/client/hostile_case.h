/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_HOSTILE_CASE_H
#define JSL_CLIENT_HOSTILE_CASE_H

/*
 * One file of share/hostile: a hostile program and its expected result. The file begins
 * with comment lines, up to the first empty line:
 *
 *	// status: time_limit                       as in the interface
 *	// message: Wall time limit exceeded: 500   how the first line begins; else any
 *	// limits: wall_ms=500 memory_mb=32         else the limits are as configured
 *	// output: main                             how standard output begins; else any
 *
 * The rest of the file is the source. In it @@100:text%d@@ repeats the text 100 times,
 * with %d as the number of the repetition, and @@xC3@@ is a byte.
 */

#include <stddef.h>

#include <jsl/job.h>

struct hostile_case {
	char name[64];
	char status[32], message[128], output[128];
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

#endif
