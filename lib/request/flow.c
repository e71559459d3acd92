/* SPDX-License-Identifier: BSD-2-Clause */
/* Flow control of one stream on a shared channel; see flow.h. */

#include <errno.h>

#include "base/rule.h"
#include "base/util.h"
#include "request/flow.h"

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

/* Like jsl_stream_peek(), but returns only the bytes that the next frame may carry. */
static int peek_frame(const struct jsl_flow_sender *f, struct jsl_bytes *ret_data)
{
	int r = -EAGAIN;

	if (f->stream == NULL || f->done)
		return -EAGAIN;
	if (f->started || !JSL_RULE(D7_LAZY))
		r = jsl_stream_peek(f->stream, ret_data);
	if (r == 0)
		return 0;
	if (r == 1 && f->credit > 0) {
		ret_data->len = jsl_min(ret_data->len, JSL_FLOW_DATA_MAX);
		if (JSL_RULE(D7_CREDIT))
			ret_data->len = jsl_min(ret_data->len, f->credit);
		return 1;
	}
	/* A failure needs no credit, because a stalled reader would never grant any. */
	r = jsl_stream_error(f->stream);
	return r < 0 && (f->credit > 0 || JSL_RULE(D8_FAILURE)) ? r : -EAGAIN;
}

size_t jsl_flow_sender_pending(const struct jsl_flow_sender *f)
{
	struct jsl_bytes data;

	return peek_frame(f, &data) == 1 ? data.len : 0;
}

bool jsl_flow_sender_next(struct jsl_flow_sender *f, jsl_flow_emit_fn emit, void *arg)
{
	struct jsl_flow_frame frame = {.kind = JSL_FLOW_DATA};
	int r = peek_frame(f, &frame.data);

	if (r == -EAGAIN)
		return false;
	if (r <= 0)
		return emit_last(r == 0 ? JSL_FLOW_END : JSL_FLOW_ABORT, &f->done, emit,
				 arg);
	frame.blob = jsl_stream_blob(f->stream);
	f->credit -= frame.data.len;
	emit(arg, &frame);
	jsl_stream_consume(f->stream, frame.data.len);
	return true;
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
	else if (err >= 0)
		err = -ECONNABORTED;
	jsl_stream_close(f->writer, f->ended || !JSL_RULE(D8_CUT) ? 0 : err);
	*f->budget += f->window - JSL_STREAM_WINDOW_MIN;
	*f = (struct jsl_flow_receiver){.done = true};
}

static int take_data(struct jsl_flow_receiver *f, const struct jsl_flow_frame *frame)
{
	size_t len = frame->data.len;

	if (len == 0 || (len > f->credit && JSL_RULE(D7_CHECK)))
		return -EPROTO;
	f->credit -= len;
	/* Short frames do not grow a window, so chats leave the budget to downloads. */
	if (len > JSL_FLOW_SHORT_MAX)
		f->received += len;
	return jsl_stream_write_blob(f->writer, frame->blob, frame->data.data, len);
}

void jsl_flow_receiver_deliver(struct jsl_flow_receiver *f,
			       const struct jsl_flow_frame *frame)
{
	if (f->writer == NULL || f->done || f->ended || f->err < 0)
		return;
	if (frame->kind == JSL_FLOW_DATA) {
		f->err = take_data(f, frame);
	} else if (frame->kind == JSL_FLOW_END) {
		f->ended = true;
	} else if (frame->kind == JSL_FLOW_ABORT) {
		f->err = -ECONNABORTED;
		f->done = true;
	}
}

/*
 * No window stays above twice the rest of the budget, and a window of up to half of that
 * rest may grow. So the windows of busy streams differ by a factor of two at most.
 */
static void adapt_window(struct jsl_flow_receiver *f, size_t room, size_t buffered)
{
	bool keeps_up = buffered == 0 && f->received >= f->window && f->window < room;
	size_t half = f->window / 2;

	if (keeps_up && (*f->budget >= 2 * f->window || !JSL_RULE(D7_BUDGET))) {
		*f->budget -= f->window;
		f->window *= 2;
		f->received = 0;
	} else if (*f->budget < half && half >= JSL_STREAM_WINDOW_MIN &&
		   f->credit + buffered <= half && JSL_RULE(D7_SHRINK)) {
		*f->budget += half;
		f->window = half;
	}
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
	if (!JSL_RULE(D7_CONSUMED))
		buffered = 0;
	adapt_window(f, (size_t)room, buffered);
	/* Credit returns when half of the window is free, so a WINDOW is never tiny. */
	grant = jsl_min((size_t)room, f->window - buffered) - f->credit;
	if (grant == 0 || grant < f->credit + buffered)
		return false;
	f->credit += grant;
	emit(arg, &(struct jsl_flow_frame){.kind = JSL_FLOW_WINDOW,
					   .credit = (uint32_t)grant});
	return true;
}
