/* SPDX-License-Identifier: BSD-2-Clause */
/* Flow control of one stream on a shared channel; see flow.h. */

#include <errno.h>

#include "base/util.h"
#include "request/flow.h"

/* Smaller frames do not grow a window, so that chats leave the budget to downloads. */
#define BULK_BYTES 2048

static bool emit_last(enum jsl_flow_kind kind, bool *done, jsl_flow_emit_fn emit,
		      void *arg)
{
	*done = true;
	emit(arg, &(struct jsl_flow_frame){.kind = kind});
	return true;
}

/* ---- the sender ---- */

void jsl_flow_sender_init(struct jsl_flow_sender *f, struct jsl_stream *s,
			  void (*wake)(void *arg), void *arg)
{
	*f = (struct jsl_flow_sender){.stream = jsl_stream_ref(s)};
	jsl_stream_on_readable(s, wake, arg);
}

void jsl_flow_sender_deinit(struct jsl_flow_sender *f)
{
	if (f->stream != NULL)
		jsl_stream_on_readable(f->stream, NULL, NULL);
	jsl_stream_unref(f->stream);
	*f = (struct jsl_flow_sender){.done = true};
}

void jsl_flow_sender_deliver(struct jsl_flow_sender *f,
			     const struct jsl_flow_frame *frame)
{
	if (frame->kind == JSL_FLOW_STOP) {
		f->done = true;
	} else if (frame->kind == JSL_FLOW_WINDOW) {
		f->credit = jsl_min(f->credit + frame->credit, UINT32_MAX);
		f->started = true;
	}
}

bool jsl_flow_sender_next(struct jsl_flow_sender *f, jsl_flow_emit_fn emit, void *arg)
{
	struct jsl_flow_frame frame = {.kind = JSL_FLOW_DATA};
	int r;

	if (f->stream == NULL || f->done)
		return false;
	r = f->started ? jsl_stream_peek(f->stream, &frame.data) : -EAGAIN;
	if (r == 0)
		return emit_last(JSL_FLOW_END, &f->done, emit, arg);
	if (r == 1 && f->credit > 0) {
		frame.data.len =
			jsl_min(frame.data.len, jsl_min(f->credit, JSL_FLOW_DATA_MAX));
		f->credit -= frame.data.len;
		emit(arg, &frame);
		jsl_stream_consume(f->stream, frame.data.len);
		return true;
	}
	/* A failure does not wait for credit, which a stalled reader would never grant.
	 */
	if (jsl_stream_error(f->stream) < 0)
		return emit_last(JSL_FLOW_ABORT, &f->done, emit, arg);
	return false;
}

/* ---- the receiver ---- */

void jsl_flow_receiver_init(struct jsl_flow_receiver *f, struct jsl_stream_writer *w,
			    size_t *budget, void (*wake)(void *arg), void *arg)
{
	*f = (struct jsl_flow_receiver){.writer = w, .window = JSL_STREAM_WINDOW_MIN};
	f->budget = budget;
	jsl_stream_on_writable(w, wake, arg);
}

void jsl_flow_receiver_deinit(struct jsl_flow_receiver *f, int err)
{
	if (f->writer == NULL)
		return;
	if (f->err < 0)
		err = f->err;
	jsl_stream_close(f->writer, f->ended ? 0 : err < 0 ? err : -ECONNABORTED);
	*f->budget += f->window - JSL_STREAM_WINDOW_MIN;
	*f = (struct jsl_flow_receiver){.done = true};
}

static int take_data(struct jsl_flow_receiver *f, struct jsl_bytes data)
{
	if (data.len == 0 || data.len > f->credit)
		return -EPROTO;
	f->credit -= data.len;
	if (data.len >= BULK_BYTES)
		f->received += data.len;
	return jsl_stream_write(f->writer, data.data, data.len);
}

void jsl_flow_receiver_deliver(struct jsl_flow_receiver *f,
			       const struct jsl_flow_frame *frame)
{
	if (f->writer == NULL || f->done || f->ended || f->err < 0)
		return;
	if (frame->kind == JSL_FLOW_DATA) {
		f->err = take_data(f, frame->data);
	} else if (frame->kind == JSL_FLOW_END) {
		f->ended = true;
	} else if (frame->kind == JSL_FLOW_ABORT) {
		f->err = -ECONNABORTED;
		f->done = true;
	}
}

/* The buffer is empty, so @room is the window that the reader allows. */
static void grow_window(struct jsl_flow_receiver *f, size_t room)
{
	if (f->received < f->window || f->window >= room || *f->budget < f->window)
		return;
	*f->budget -= f->window;
	f->window *= 2;
	f->received = 0;
}

bool jsl_flow_receiver_next(struct jsl_flow_receiver *f, jsl_flow_emit_fn emit, void *arg)
{
	size_t buffered, grant;
	int room;

	if (f->writer == NULL || f->done)
		return false;
	room = jsl_stream_room(f->writer);
	buffered = jsl_stream_buffered(f->writer);
	if (f->ended) {
		f->done = buffered == 0;
		return false;
	}
	if (f->err < 0 || room < 0)
		return emit_last(JSL_FLOW_STOP, &f->done, emit, arg);
	if (buffered == 0)
		grow_window(f, (size_t)room);
	/* Credit returns when half of the window is free, so a WINDOW is never tiny. */
	grant = jsl_min((size_t)room, f->window - buffered) - f->credit;
	if (grant == 0 || grant < f->credit + buffered)
		return false;
	f->credit += grant;
	emit(arg, &(struct jsl_flow_frame){.kind = JSL_FLOW_WINDOW,
					   .credit = (uint32_t)grant});
	return true;
}
