/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STREAM_LOOP_H
#define JSL_TESTS_STREAM_LOOP_H

/* Runs the callbacks of streams when a test says so, and in the order that it chooses. */

#include <errno.h>
#include <stdlib.h>

#include "base/list.h"
#include "request/stream.h"

struct stream_loop {
	struct jsl_list due;
	size_t streams; /* that are not freed yet */
};

struct stream_loop_entry {
	struct jsl_list in_due;
	struct stream_loop *loop;
	struct jsl_stream *stream;
};

static inline void stream_loop_init(struct stream_loop *loop)
{
	jsl_list_init(&loop->due);
	loop->streams = 0;
}

static inline void stream_loop_wake(void *entry)
{
	struct stream_loop_entry *e = entry;

	jsl_list_push_back(&e->loop->due, &e->in_due);
}

static inline void stream_loop_release(void *entry)
{
	struct stream_loop_entry *e = entry;

	e->loop->streams--;
	jsl_list_remove(&e->in_due);
	free(e);
}

/** Like jsl_stream_new(). */
static inline int stream_loop_new(struct stream_loop *loop, struct jsl_stream **ret_s,
				  struct jsl_stream_writer **ret_w)
{
	static const struct jsl_stream_scheduler scheduler = {stream_loop_wake,
							      stream_loop_release};
	struct stream_loop_entry *e = calloc(1, sizeof(*e));

	if (e == NULL || jsl_stream_create(ret_s, ret_w, &scheduler, e) < 0) {
		free(e);
		return -ENOMEM;
	}
	jsl_list_init(&e->in_due);
	e->loop = loop;
	e->stream = *ret_s;
	loop->streams++;
	return 0;
}

/** Dispatches a stream that is due, after skipping up to @skip. False: none is due. */
static inline bool stream_loop_step(struct stream_loop *loop, size_t skip)
{
	struct jsl_list *it = jsl_list_first(&loop->due);

	if (it == NULL)
		return false;
	for (; skip > 0 && it->next != &loop->due; skip--)
		it = it->next;
	jsl_list_remove(it);
	jsl_stream_dispatch(
		jsl_container_of(it, struct stream_loop_entry, in_due)->stream);
	return true;
}

#endif
