/* SPDX-License-Identifier: BSD-2-Clause */
/* The buffer and the two ends of a stream; see jsl/stream.h. */

#include <assert.h>
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "base/util.h"
#include "request/stream.h"

/*
 * Small writes share a chunk. Chunks grow with the backlog, so memory stays proportional
 * to the buffered bytes, and a reader that lags gets them in few pieces.
 */
#define CHUNK_MIN 960
#define CHUNK_MAX (64u << 10)
#define SHARE_MIN 4096 /* bytes; copying fewer is cheaper than a chunk of their own */

struct chunk {
	struct chunk *next;
	struct jsl_blob *blob;
	const uint8_t *data; /* the unread bytes, inside the blob */
	size_t len;
	size_t spare; /* bytes after them; 0 in a blob of the writer */
};

struct callback {
	void (*fn)(void *arg);
	void *arg;
	bool due;
};

struct jsl_stream_writer {
	struct callback callback;
	bool closed;
	int err;
};

struct jsl_stream {
	struct jsl_stream_writer writer;
	struct callback callback;
	size_t refs;

	struct chunk *first, *last;
	uint64_t consumed, written;
	uint64_t limit; /* of written; it never falls, and is 0 until the first peek */
	size_t window;

	const struct jsl_stream_scheduler *scheduler;
	void *arg;
	bool scheduled, dispatching;
};

#define stream_of(w) jsl_container_of(w, struct jsl_stream, writer)

int jsl_stream_create(struct jsl_stream **ret_s, struct jsl_stream_writer **ret_w,
		      const struct jsl_stream_scheduler *scheduler, void *arg)
{
	struct jsl_stream *s = malloc(sizeof(*s));

	if (s == NULL)
		return -ENOMEM;
	*s = (struct jsl_stream){
		.refs = 1,
		.window = JSL_STREAM_WINDOW_MAX,
		.scheduler = scheduler,
		.arg = arg,
	};
	*ret_s = s;
	*ret_w = &s->writer;
	return 0;
}

static void free_if_unused(struct jsl_stream *s)
{
	if (s->refs > 0 || !s->writer.closed || s->dispatching)
		return;
	s->scheduler->release(s->arg);
	free(s);
}

/* ---- callbacks ---- */

static void notify(struct jsl_stream *s, struct callback *c)
{
	if (c->fn == NULL)
		return;
	c->due = true;
	if (!s->scheduled) {
		s->scheduled = true;
		s->scheduler->wake(s->arg);
	}
}

static void run(struct callback *c)
{
	if (!c->due)
		return;
	c->due = false;
	c->fn(c->arg);
}

/* The reader runs first, so that the writer finds the room that it has made. */
void jsl_stream_dispatch(struct jsl_stream *s)
{
	s->dispatching = true;
	run(&s->callback);
	run(&s->writer.callback);
	s->dispatching = false;
	s->scheduled = s->callback.due || s->writer.callback.due;
	if (s->scheduled)
		s->scheduler->wake(s->arg);
	free_if_unused(s);
}

void jsl_stream_on_readable(struct jsl_stream *s, void (*fn)(void *arg), void *arg)
{
	s->callback = (struct callback){.fn = fn, .arg = arg};
	notify(s, &s->callback);
}

void jsl_stream_on_writable(struct jsl_stream_writer *w, void (*fn)(void *arg), void *arg)
{
	w->callback = (struct callback){.fn = fn, .arg = arg};
	notify(stream_of(w), &w->callback);
}

/* ---- the reading end ---- */

static void drop_chunk(struct jsl_stream *s)
{
	struct chunk *c = s->first;

	s->first = c->next;
	if (s->first == NULL)
		s->last = NULL;
	jsl_blob_unref(c->blob);
	free(c);
}

static void make_room(struct jsl_stream *s)
{
	s->limit = jsl_max(s->limit, s->consumed + s->window);
	notify(s, &s->writer.callback);
}

struct jsl_stream *jsl_stream_ref(struct jsl_stream *s)
{
	if (s != NULL)
		s->refs++;
	return s;
}

void jsl_stream_unref(struct jsl_stream *s)
{
	if (s == NULL || --s->refs > 0)
		return;
	while (s->first != NULL)
		drop_chunk(s);
	s->consumed = s->written;
	s->callback = (struct callback){0};
	notify(s, &s->writer.callback);
	free_if_unused(s);
}

int jsl_stream_peek(struct jsl_stream *s, struct jsl_bytes *ret_bytes)
{
	const struct chunk *c = s->first;

	if (s->limit == 0)
		make_room(s);
	if (c == NULL)
		return s->writer.closed ? s->writer.err : -EAGAIN;
	*ret_bytes = (struct jsl_bytes){c->data, c->len};
	return 1;
}

struct jsl_blob *jsl_stream_blob(const struct jsl_stream *s)
{
	return s->first != NULL ? s->first->blob : NULL;
}

void jsl_stream_consume(struct jsl_stream *s, size_t len)
{
	struct chunk *c = s->first;

	if (len == 0)
		return;
	assert(c != NULL && len <= c->len);
	c->data += len;
	c->len -= len;
	s->consumed += len;
	if (c->len == 0)
		drop_chunk(s);
	make_room(s);
}

uint64_t jsl_stream_position(const struct jsl_stream *s)
{
	return s->consumed;
}

int jsl_stream_error(const struct jsl_stream *s)
{
	return s->writer.err;
}

void jsl_stream_set_window(struct jsl_stream *s, size_t bytes)
{
	s->window = jsl_min(jsl_max(bytes, JSL_STREAM_WINDOW_MIN), JSL_STREAM_WINDOW_MAX);
	if (s->limit > 0)
		make_room(s);
}

/* ---- the writing end ---- */

int jsl_stream_room(const struct jsl_stream_writer *w)
{
	const struct jsl_stream *s = stream_of(w);

	return s->refs == 0 ? -EPIPE : (int)(s->limit - s->written);
}

size_t jsl_stream_buffered(const struct jsl_stream_writer *w)
{
	const struct jsl_stream *s = stream_of(w);

	return (size_t)(s->written - s->consumed);
}

/* Takes a reference to the blob of @chunk. */
static int add_chunk(struct jsl_stream *s, struct chunk chunk)
{
	struct chunk *c = malloc(sizeof(*c));

	if (c == NULL)
		return -ENOMEM;
	*c = chunk;
	jsl_blob_ref(c->blob);
	if (s->last != NULL)
		s->last->next = c;
	else
		s->first = c;
	s->last = c;
	return 0;
}

static int add_copy(struct jsl_stream *s, const void *data, size_t len)
{
	size_t backlog = jsl_min(s->written - s->consumed, CHUNK_MAX);
	size_t size = jsl_max(jsl_max(len, CHUNK_MIN), backlog);
	struct chunk c = {
		.blob = jsl_blob_new(NULL, size), .len = len, .spare = size - len};
	int r;

	if (c.blob == NULL)
		return -ENOMEM;
	c.data = memcpy(jsl_blob_fill(c.blob), data, len);
	r = add_chunk(s, c);
	jsl_blob_unref(c.blob);
	return r;
}

static int append(struct jsl_stream *s, struct jsl_blob *blob, const void *data,
		  size_t len)
{
	struct chunk *last = s->last;

	if (last != NULL && last->spare >= len) {
		memcpy((uint8_t *)last->data + last->len, data, len);
		last->len += len;
		last->spare -= len;
		return 0;
	}
	if (blob == NULL || len < SHARE_MIN || len < jsl_blob_len(blob) / 2)
		return add_copy(s, data, len);
	return add_chunk(s, (struct chunk){.blob = blob, .data = data, .len = len});
}

int jsl_stream_write_blob(struct jsl_stream_writer *w, struct jsl_blob *blob,
			  const void *data, size_t len)
{
	struct jsl_stream *s = stream_of(w);
	int room = jsl_stream_room(w);
	int r;

	if (room < 0)
		return room;
	if (len > (size_t)room)
		return -EAGAIN;
	if (len == 0)
		return 0;
	r = append(s, blob, data, len);
	if (r < 0)
		return r;
	s->written += len;
	notify(s, &s->callback);
	return 0;
}

int jsl_stream_write(struct jsl_stream_writer *w, const void *data, size_t len)
{
	return jsl_stream_write_blob(w, NULL, data, len);
}

void jsl_stream_close(struct jsl_stream_writer *w, int err)
{
	struct jsl_stream *s;

	if (w == NULL)
		return;
	s = stream_of(w);
	/* jsl_stream_peek() could not report these values as failures. */
	if (err > 0 || err == -EAGAIN)
		err = -ECONNABORTED;
	*w = (struct jsl_stream_writer){.closed = true, .err = err};
	notify(s, &s->callback);
	free_if_unused(s);
}
