/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_LINES_H
#define JSL_RUNNER_INSTANCE_LINES_H

/*
 * The output of an instance as lines that wait for their callback. Each second has a
 * budget. Output beyond it is dropped and counted, so a flood costs little and never ends
 * the instance (W6). It uses no clock.
 */

#include <jsl/instance.h>

#include "base/list.h"

#define JSL_RUNNER__LINES_BUDGET (2u << 20) /* bytes in a second */
#define JSL_RUNNER__LINE_COST	 64	    /* bytes that a line counts beside its own */

struct jsl_runner__line {
	struct jsl_list link;
	enum jsl_instance_stream stream;
	char request_id[JSL_CALL_REQUEST_ID_MAX + 1]; /* "": unknown */
	size_t len;
	char text[];
};

struct jsl_runner__lines {
	struct jsl_list due;
	struct jsl_runner__line *open[2]; /* of stdout and stderr; NULL: none */
	uint64_t second_us;		  /* when the budget was filled */
	size_t budget;
	uint64_t dropped_bytes; /* since the last note */
};

void jsl_runner__lines_init(struct jsl_runner__lines *l);
void jsl_runner__lines_deinit(struct jsl_runner__lines *l);

/** Add a piece of a command's output as it is, without a limit. Returns 0 or -ENOMEM. */
int jsl_runner__lines_pass(struct jsl_runner__lines *l, enum jsl_instance_stream stream,
			   struct jsl_bytes piece);

/** Add a whole line. A @request_id with a blank or a byte outside ASCII is left out. */
void jsl_runner__lines_add(struct jsl_runner__lines *l, enum jsl_instance_stream stream,
			   struct jsl_bytes request_id, struct jsl_bytes text,
			   uint64_t now_us);

/** Add the next @bytes of stdout or stderr. */
void jsl_runner__lines_split(struct jsl_runner__lines *l, enum jsl_instance_stream stream,
			     struct jsl_bytes bytes, uint64_t now_us);

/** No output follows for a while: end the open lines, and note what was dropped. */
void jsl_runner__lines_flush(struct jsl_runner__lines *l);

/** Returns the oldest line (given: free() it), or NULL. */
struct jsl_runner__line *jsl_runner__lines_pop(struct jsl_runner__lines *l);

#endif
