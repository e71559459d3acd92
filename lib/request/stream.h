/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_REQUEST_STREAM_H
#define JSL_REQUEST_STREAM_H

/*
 * The streams of jsl/stream.h without a loop. lib/io/stream.c runs their callbacks on
 * libevent, and the simulator runs them in an order of its own.
 */

#include <jsl/stream.h>

struct jsl_stream_scheduler {
	/* Call jsl_stream_dispatch() later. There is no further wake until then. */
	void (*wake)(void *arg);
	/* Both ends are released: cancel a pending dispatch. */
	void (*release)(void *arg);
};

/** Like jsl_stream_new(). @scheduler is a constant. */
int jsl_stream_create(struct jsl_stream **ret_s, struct jsl_stream_writer **ret_w,
		      const struct jsl_stream_scheduler *scheduler, void *arg);

/** Run the callbacks that are due. This may free @s. */
void jsl_stream_dispatch(struct jsl_stream *s);

#endif
