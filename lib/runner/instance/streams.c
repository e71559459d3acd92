/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The streamed calls of an instance; see streams.h. A frame costs constant time, because
 * progress only postpones a deadline. All calls are visited when the earliest deadline
 * that was known has come, and at most once in CHECK_US.
 */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <event2/event.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/util.h"
#include "runner/instance/streams.h"

enum {
	CHECK_US = 50000,
	GRACE_US = JSL_RUNNER__AGENT_GRACE_MS * 1000,
	UPLOAD_US = JSL_RUNNER__UPLOAD_MS * 1000,
	BUDGET_BYTES = 4 << 20,
	BULK_BYTES = 8 << 10,
	SWITCHING_PROTOCOLS = 101
};

struct jsl_runner__streamed {
	struct jsl_list link;		   /* in set->all */
	struct jsl_list woken, turn, news; /* each in its queue of the set, or in none */
	struct jsl_runner__streams *set;
	struct jsl_runner__call *call;

	struct jsl_flow_sender request;
	struct jsl_flow_receiver response;
	uint32_t code;		   /* 0 before the head */
	uint64_t length, received; /* of the response */
	size_t buffered;	   /* of the response, when it was last looked at */
	bool is_complete;	   /* the response's END has come */
	bool has_lost_frame;	   /* for lack of memory */

	bool is_reserved;  /* it counts among set->n_handshakes */
	bool is_unbounded; /* it counts among set->n_unbounded */
	bool is_detach_due;
	struct jsl_runner__news due; /* the head, until it is popped */

	uint64_t request_us, response_us; /* their last progress; 0: none */
	uint64_t end_by_us; /* for the JVM; 0: the call has not failed here */
	enum jsl_status status;
	char *message; /* of the failure; NULL without memory */
};

#define streamed_of(ptr, member) \
	jsl_container_of(ptr, struct jsl_runner__streamed, member)

static bool has_failed(const struct jsl_runner__streamed *s)
{
	return s->end_by_us != 0;
}

static bool is_handshake(const struct jsl_runner__streamed *s)
{
	return (s->call->flags & JSL_CALL_WEBSOCKET) != 0;
}

static bool is_uploading(const struct jsl_runner__streamed *s)
{
	return s->request.stream != NULL && !is_handshake(s);
}

static bool is_running(const struct jsl_runner__call *call)
{
	return call->state == JSL_CALL_OPEN && call->place != JSL_PLACE_AHEAD;
}

static bool wants_to_detach(const struct jsl_runner__streamed *s)
{
	return s->set->opts.max_streams > 0 && s->call->idle_ms != 0 &&
	       !s->call->is_detached;
}

static bool is_full(const struct jsl_runner__streams *set)
{
	return set->opts.calls->n_detached + set->n_handshakes >= set->opts.max_streams;
}

/** A @link that is queued already keeps its position. */
static void enqueue(struct jsl_list *queue, struct jsl_list *link)
{
	if (jsl_list_empty(link))
		jsl_list_push_back(queue, link);
}

static void pump_soon(struct jsl_runner__streams *set)
{
	event_active(set->opts.pump, EV_TIMEOUT, 0);
}

static void wake(void *arg)
{
	struct jsl_runner__streamed *s = arg;

	enqueue(&s->set->woken, &s->woken);
	pump_soon(s->set);
}

/* ---- deadlines ---- */

static bool has_idle_limit(const struct jsl_runner__streamed *s)
{
	return s->code != 0 && s->call->idle_ms != 0 && !wants_to_detach(s);
}

static uint64_t deadline(const struct jsl_runner__streamed *s)
{
	uint64_t from_us = s->call->since_us;

	if (has_failed(s))
		return s->end_by_us;
	if (s->call->idle_ms != 0)
		from_us = jsl_max(from_us, s->request_us);
	if (has_idle_limit(s))
		return jsl_max(from_us, s->response_us) +
		       (uint64_t)s->call->idle_ms * 1000;
	return from_us + (uint64_t)s->set->opts.wall_ms * 1000;
}

static uint64_t detach_time(const struct jsl_runner__streamed *s)
{
	if (!s->call->has_begun || !is_uploading(s) || !wants_to_detach(s))
		return UINT64_MAX;
	return s->call->since_us + UPLOAD_US;
}

/** Call this whenever one of these times may have become earlier. */
static void schedule(struct jsl_runner__streamed *s)
{
	s->set->check_us =
		jsl_min(s->set->check_us, jsl_min(deadline(s), detach_time(s)));
}

/* ---- the end of a call ---- */

static void unreserve(struct jsl_runner__streamed *s)
{
	s->set->n_handshakes -= s->is_reserved;
	s->is_reserved = false;
}

static void close_flows(struct jsl_runner__streamed *s)
{
	jsl_flow_sender_deinit(&s->request);
	jsl_flow_receiver_deinit(&s->response, -ECONNABORTED);
	jsl_list_remove(&s->woken);
	jsl_list_remove(&s->turn);
}

/** Release everything except the callbacks that are due. */
static void retire(struct jsl_runner__streamed *s)
{
	close_flows(s);
	unreserve(s);
	s->set->n_unbounded -= s->is_unbounded;
	s->is_unbounded = false;
}

static void settle(struct jsl_runner__streamed *s, uint64_t now_us)
{
	struct jsl_call_result result = {
		.status = JSL_STATUS_OK, .message = "", .detail = ""};

	if (!has_failed(s)) {
		result.code = s->code;
	} else if (s->message == NULL) {
		result = jsl_runner__call_no_memory;
	} else {
		result.status = s->status;
		result.message = s->message;
	}
	retire(s);
	jsl_runner__calls_settle(s->set->opts.calls, s->call, &result, s->message,
				 now_us);
	s->message = NULL;
}

/* Without memory the JVM keeps the call, which then counts as stuck. */
static void send_cancel(struct jsl_runner__streams *set, struct jsl_runner__call *call)
{
	if (call->is_cancelled)
		return;
	call->is_cancelled = true;
	(void)jsl_runner__input_put(set->opts.input, JSL_FRAME_CANCEL, call->id);
	pump_soon(set);
}

/** The first failure of a call is its result. */
__attribute__((format(printf, 4, 5))) static void fail(struct jsl_runner__streamed *s,
						       uint64_t now_us,
						       enum jsl_status status,
						       const char *fmt, ...)
{
	va_list ap;

	if (has_failed(s))
		return;
	va_start(ap, fmt);
	if (vasprintf(&s->message, fmt, ap) < 0)
		s->message = NULL;
	va_end(ap);
	s->status = status;
	/* A handler notices only at its next write, so it keeps the time that it has. */
	s->end_by_us = jsl_max(deadline(s), now_us) + GRACE_US;
	close_flows(s);
	if (s->call->place == JSL_PLACE_NONE)
		settle(s, now_us);
	else
		send_cancel(s->set, s->call);
}

/** The caller is waiting for the result of the failed call. */
static void hurry(struct jsl_runner__streamed *s, uint64_t now_us)
{
	s->end_by_us = jsl_min(s->end_by_us, now_us + GRACE_US);
	schedule(s);
}

static void fail_for_memory(struct jsl_runner__streamed *s, uint64_t now_us)
{
	fail(s, now_us, JSL_STATUS_INTERNAL, "%s", jsl_runner__call_no_memory.message);
}

static void fail_as_forged(struct jsl_runner__streamed *s, uint64_t now_us,
			   const char *what)
{
	fail(s, now_us, JSL_STATUS_SECURITY, "The function wrote %s to descriptor 3",
	     what);
}

static void abort_call(struct jsl_runner__streamed *s, uint64_t now_us)
{
	fail(s, now_us, JSL_STATUS_CANCELLED, "%s", s->set->why);
	hurry(s, now_us);
}

bool jsl_runner__streamed_end(struct jsl_runner__streamed *s, uint8_t type,
			      uint64_t now_us)
{
	s->call->is_cancelled = true;
	if (type == JSL_FRAME_ANSWER && s->code != 0)
		fail_as_forged(s, now_us, "a second response");
	else if (type == JSL_FRAME_FINISHED && !s->is_complete)
		fail(s, now_us, JSL_STATUS_EXCEPTION, "The response is incomplete");
	if (has_failed(s) && type != JSL_FRAME_SKIPPED) {
		settle(s, now_us);
		return true;
	}
	if (type != JSL_FRAME_FINISHED) {
		retire(s);
		return false;
	}
	jsl_flow_sender_deinit(&s->request);
	wake(s); /* it is settled when the response has been consumed */
	return true;
}

void jsl_runner__streamed_free(struct jsl_runner__streamed *s)
{
	if (s == NULL)
		return;
	retire(s);
	jsl_list_remove(&s->link);
	jsl_list_remove(&s->news);
	jsl_stream_unref(s->due.head.stream);
	free(s->due.held);
	free(s->message);
	free(s);
}

/* ---- the beginning of a call ---- */

static void attach(struct jsl_runner__streamed *s, struct jsl_runner__streams *set,
		   struct jsl_runner__call *call)
{
	*s = (struct jsl_runner__streamed){
		.set = set, .call = call, .length = JSL_RUNNER__NO_LENGTH};
	jsl_list_push_back(&set->all, &s->link);
	jsl_list_init(&s->woken);
	jsl_list_init(&s->turn);
	jsl_list_init(&s->news);
	jsl_runner__calls_stream(set->opts.calls, call, s);
	schedule(s);
}

int jsl_runner__streams_open(struct jsl_runner__streams *set, const struct jsl_call *call,
			     void *tag, uint64_t now_us,
			     struct jsl_runner__call **ret_open)
{
	bool reserves =
		(call->flags & JSL_CALL_WEBSOCKET) != 0 && call->stream_idle_ms != 0;
	struct jsl_runner__streamed *s = NULL;
	struct jsl_runner__call *open;

	if (reserves && is_full(set))
		return -EAGAIN;
	if (call->stream != NULL && (s = malloc(sizeof(*s))) == NULL)
		return -ENOMEM;
	open = jsl_runner__calls_open(set->opts.calls, tag, now_us);
	if (open == NULL) {
		free(s);
		return -EAGAIN;
	}
	open->flags = call->flags;
	open->idle_ms = call->stream_idle_ms;
	if (s != NULL) {
		attach(s, set, open);
		s->is_reserved = reserves;
		set->n_handshakes += reserves;
		jsl_flow_sender_init(&s->request, call->stream, wake, s);
	}
	*ret_open = open;
	return 0;
}

/** The JVM uses a stream, so the call can no longer go to another instance (W5). */
static void begin(struct jsl_runner__streamed *s, uint64_t now_us)
{
	s->call->has_begun = true;
	s->is_unbounded = s->call->idle_ms != 0;
	s->set->n_unbounded += s->is_unbounded;
	if (s->set->aborts)
		abort_call(s, now_us);
}

/** Without room or memory, the call keeps its place. */
static void detach(struct jsl_runner__streamed *s, uint64_t now_us)
{
	struct jsl_runner__streams *set = s->set;

	unreserve(s);
	if (is_full(set) || jsl_runner__calls_reserve(set->opts.calls) != 0 ||
	    jsl_runner__input_put(set->opts.input, JSL_FRAME_DETACH, s->call->id) != 0)
		return;
	jsl_runner__calls_detach(set->opts.calls, s->call, now_us);
	s->is_detach_due = true;
	enqueue(&set->news, &s->news);
	pump_soon(set);
}

/* ---- frames from the JVM ---- */

static void check_head(struct jsl_runner__streamed *s,
		       const struct jsl_runner__report *head, uint64_t now_us)
{
	if (s->code != 0)
		fail_as_forged(s, now_us, "a second response");
	else if (head->code == SWITCHING_PROTOCOLS && is_handshake(s))
		return;
	else if ((s->call->flags & (JSL_CALL_MAY_STREAM | JSL_CALL_FLUSH)) == 0)
		fail_as_forged(s, now_us, "a stream for a buffered call");
	else if (head->code < 200)
		fail(s, now_us, JSL_STATUS_EXCEPTION,
		     "A streamed response needs a status from 200 to 999, or 101 for a "
		     "WebSocket handshake");
	else if (!jsl_runner__report_length(head, &s->length))
		fail(s, now_us, JSL_STATUS_EXCEPTION,
		     "The response has an invalid Content-Length");
}

static int open_response(struct jsl_runner__streamed *s,
			 const struct jsl_runner__report *report, uint64_t now_us)
{
	char *headers = malloc(report->headers.len + 1);
	struct jsl_stream_writer *writer;
	struct jsl_stream *stream;

	if (headers == NULL ||
	    jsl_stream_new(&stream, &writer, event_get_base(s->set->opts.pump)) != 0) {
		free(headers);
		return -ENOMEM;
	}
	if (report->headers.len > 0)
		memcpy(headers, report->headers.data, report->headers.len);
	jsl_flow_receiver_init(&s->response, writer, &s->set->budget, wake, s);
	s->code = report->code;
	s->response_us = now_us;
	s->due.held = headers;
	s->due.head = (struct jsl_call_result){
		.status = JSL_STATUS_OK,
		.started = true,
		.code = report->code,
		.headers = {headers, report->headers.len},
		.message = "",
		.detail = "",
		.run_us = now_us - jsl_min(s->call->since_us, now_us),
		.stream = stream,
	};
	enqueue(&s->set->news, &s->news);
	return 0;
}

static void take_head(struct jsl_runner__streamed *s,
		      const struct jsl_runner__report *head, uint64_t now_us)
{
	check_head(s, head, now_us);
	if (has_failed(s))
		return;
	if (is_handshake(s) && head->code != SWITCHING_PROTOCOLS)
		jsl_flow_sender_deinit(&s->request);
	if (wants_to_detach(s))
		detach(s, now_us);
	if (wants_to_detach(s) && head->is_endless)
		fail(s, now_us, JSL_STATUS_OUTPUT_LIMIT,
		     "The instance has reached max_streams, which is %u; raise it with "
		     "--max-streams",
		     s->set->opts.max_streams);
	else if (open_response(s, head, now_us) != 0)
		fail_for_memory(s, now_us);
}

static void check_size(struct jsl_runner__streamed *s, bool is_end, uint64_t now_us)
{
	if (s->length != JSL_RUNNER__NO_LENGTH &&
	    (is_end ? s->received != s->length : s->received > s->length))
		fail(s, now_us, JSL_STATUS_EXCEPTION,
		     "The response has %" PRIu64
		     " bytes, but its Content-Length is %" PRIu64,
		     s->received, s->length);
	else if (s->call->idle_ms == 0 && s->received > JSL_ANSWER_BODY_MAX)
		fail(s, now_us, JSL_STATUS_OUTPUT_LIMIT,
		     "The response exceeds %u MiB; a larger one needs an API key with "
		     "hosting",
		     JSL_ANSWER_BODY_MAX >> 20);
}

static void take_response(struct jsl_runner__streamed *s,
			  const struct jsl_flow_frame *frame, uint64_t now_us)
{
	if (s->code == 0)
		fail_as_forged(s, now_us, "a body without a head");
	if (s->response.writer == NULL || s->is_complete)
		return;
	if (frame->kind == JSL_FLOW_DATA)
		s->received += frame->data.len;
	check_size(s, frame->kind == JSL_FLOW_END, now_us);
	jsl_flow_receiver_deliver(&s->response, frame);
	s->is_complete = s->response.ended;
	s->response_us = now_us;
	s->set->has_bulk |= frame->data.len >= BULK_BYTES;
	if (s->response.err == -EPROTO)
		fail_as_forged(s, now_us, "data without credit");
	else if (s->response.err == -ENOMEM)
		fail_for_memory(s, now_us);
}

static void take_flow(struct jsl_runner__streamed *s, struct jsl_flow_frame frame,
		      uint64_t now_us)
{
	if (frame.kind != JSL_FLOW_WINDOW && frame.kind != JSL_FLOW_STOP)
		take_response(s, &frame, now_us);
	else if (frame.kind == JSL_FLOW_WINDOW && is_handshake(s) && s->code == 0)
		fail_as_forged(s, now_us, "credit for a tunnel without a 101");
	else
		jsl_flow_sender_deliver(&s->request, &frame);
}

/** Make @call streamed for its head. If that is too late, its writer must not wait. */
static void adopt(struct jsl_runner__streams *set, struct jsl_runner__call *call,
		  uint64_t now_us)
{
	struct jsl_runner__streamed *s;

	if (!is_running(call)) {
		send_cancel(set, call);
	} else if ((s = malloc(sizeof(*s))) != NULL) {
		attach(s, set, call);
	} else {
		jsl_runner__calls_settle(set->opts.calls, call,
					 &jsl_runner__call_no_memory, NULL, now_us);
		send_cancel(set, call);
	}
}

void jsl_runner__streams_take(struct jsl_runner__streams *set,
			      struct jsl_runner__call *call,
			      const struct jsl_runner__report *report, uint64_t now_us)
{
	struct jsl_runner__streamed *s;

	if (call->place == JSL_PLACE_AHEAD)
		return; /* the agent cannot have started it */
	if (call->streamed == NULL && report->type == JSL_FRAME_HEAD)
		adopt(set, call, now_us);
	s = call->streamed;
	if (s == NULL || !is_running(call))
		return;
	if (!call->has_begun)
		begin(s, now_us);
	if (has_failed(s))
		return;
	if (report->type == JSL_FRAME_HEAD)
		take_head(s, report, now_us);
	else
		take_flow(s, jsl_runner__report_flow(report), now_us);
	schedule(s);
	if (has_failed(s))
		hurry(s, now_us);
	else
		wake(s);
}

/* ---- frames to the JVM ---- */

static void emit(void *arg, const struct jsl_flow_frame *frame)
{
	struct jsl_runner__streamed *s = arg;

	s->set->has_bulk |= frame->data.len >= BULK_BYTES;
	if (jsl_runner__input_put_flow(s->set->opts.input, s->call->id, frame) != 0)
		s->has_lost_frame = true;
}

static bool has_client_left(const struct jsl_runner__streamed *s)
{
	if (s->request.stream != NULL && jsl_stream_error(s->request.stream) < 0)
		return true;
	return s->response.writer != NULL && !s->is_complete &&
	       jsl_stream_room(s->response.writer) < 0;
}

static void review_response(struct jsl_runner__streamed *s, uint64_t now_us)
{
	size_t buffered = jsl_stream_buffered(s->response.writer);

	if (buffered != s->buffered)
		s->response_us = now_us;
	s->buffered = buffered;
	if (s->response.done || (s->is_complete && buffered == 0))
		jsl_flow_receiver_deinit(&s->response, -ECONNABORTED);
}

/** Do all that needs no room in the input. Returns true if @s may have frames. */
static bool review(struct jsl_runner__streamed *s, uint64_t now_us)
{
	if (!is_running(s->call))
		return false;
	if (s->request.done)
		jsl_flow_sender_deinit(&s->request);
	if (s->response.writer != NULL)
		review_response(s, now_us);
	if (s->has_lost_frame)
		fail_for_memory(s, now_us);
	else if (has_client_left(s))
		fail(s, now_us, JSL_STATUS_CANCELLED, "The client has closed the stream");
	else if (s->call->place == JSL_PLACE_NONE && s->response.writer == NULL)
		settle(s, now_us);
	return !has_failed(s) && s->call->place != JSL_PLACE_NONE;
}

/** Append at most one frame of each flow. Returns true if there may be more. */
static bool take_turn(struct jsl_runner__streamed *s, uint64_t now_us)
{
	bool has_sent;

	if (!review(s, now_us))
		return false;
	(void)jsl_flow_receiver_next(&s->response, emit, s);
	has_sent = jsl_flow_sender_next(&s->request, emit, s);
	if (has_sent)
		s->request_us = now_us;
	return review(s, now_us) && has_sent;
}

void jsl_runner__streams_pump(struct jsl_runner__streams *set, uint64_t now_us)
{
	struct jsl_list *link;

	while ((link = jsl_list_pop_front(&set->woken)) != NULL) {
		struct jsl_runner__streamed *s = streamed_of(link, woken);

		if (review(s, now_us))
			enqueue(&set->turns, &s->turn);
	}
	while (!jsl_list_empty(&set->turns) &&
	       evbuffer_get_length(set->opts.input->unsent) < JSL_RUNNER__UNSENT_MAX) {
		link = jsl_list_pop_front(&set->turns);
		if (take_turn(streamed_of(link, turn), now_us))
			enqueue(&set->turns, link);
	}
}

/* ---- all streamed calls ---- */

/** Explains why wall_ms applies to a response that has begun. */
static const char *wall_remedy(const struct jsl_runner__streamed *s)
{
	if (s->code == 0)
		return "";
	if (s->call->idle_ms == 0)
		return "; a longer stream needs an API key with hosting";
	return "; the instance had too many streams, so raise --max-streams";
}

static void time_out(struct jsl_runner__streamed *s, uint64_t now_us,
		     struct jsl_runner__expiry *expiry)
{
	if (has_failed(s)) {
		expiry->is_stuck = true;
		settle(s, now_us);
	} else if (has_idle_limit(s)) {
		fail(s, now_us, JSL_STATUS_TIME_LIMIT,
		     "The stream was idle for %u ms; raise the limit with "
		     "--stream-idle-ms",
		     s->call->idle_ms);
	} else {
		expiry->is_slow |=
			s->code == 0 && !is_uploading(s) && s->call->idle_ms != 0;
		fail(s, now_us, JSL_STATUS_TIME_LIMIT, JSL_RUNNER__WALL_EXCEEDED "%s",
		     s->set->opts.wall_ms, wall_remedy(s));
	}
}

struct jsl_runner__expiry jsl_runner__streams_expire(struct jsl_runner__streams *set,
						     uint64_t now_us)
{
	struct jsl_runner__expiry expiry = {0};

	if (now_us < set->check_us)
		return expiry;
	set->check_us = UINT64_MAX;
	jsl_list_foreach (it, &set->all) {
		struct jsl_runner__streamed *s = streamed_of(it, link);

		if (is_running(s->call) && now_us >= deadline(s))
			time_out(s, now_us, &expiry);
		if (s->call->state != JSL_CALL_OPEN)
			continue;
		if (now_us >= detach_time(s))
			detach(s, now_us);
		schedule(s);
	}
	set->check_us = jsl_max(set->check_us, now_us + CHECK_US);
	return expiry;
}

void jsl_runner__streams_abort(struct jsl_runner__streams *set, const char *why,
			       uint64_t now_us)
{
	set->aborts = true;
	snprintf(set->why, sizeof(set->why), "%s", why);
	jsl_list_foreach (it, &set->all) {
		struct jsl_runner__streamed *s = streamed_of(it, link);

		if (is_running(s->call))
			abort_call(s, now_us);
	}
}

void jsl_runner__streams_close(struct jsl_runner__streams *set, uint64_t now_us)
{
	jsl_list_foreach (it, &set->all) {
		struct jsl_runner__streamed *s = streamed_of(it, link);

		if (is_running(s->call) &&
		    (has_failed(s) || s->call->place == JSL_PLACE_NONE))
			settle(s, now_us);
		else
			retire(s);
	}
}

bool jsl_runner__streams_pop(struct jsl_runner__streams *set,
			     struct jsl_runner__news *ret_news)
{
	struct jsl_runner__streamed *s;

	if (jsl_list_empty(&set->news))
		return false;
	s = streamed_of(set->news.next, news);
	if (s->is_detach_due) {
		*ret_news = (struct jsl_runner__news){0};
		s->is_detach_due = false;
	} else {
		*ret_news = s->due;
		s->due = (struct jsl_runner__news){0};
	}
	ret_news->tag = s->call->tag;
	if (s->due.head.stream == NULL)
		jsl_list_remove(&s->news);
	return true;
}

void jsl_runner__streams_init(struct jsl_runner__streams *set,
			      const struct jsl_runner__streams_opts *opts)
{
	*set = (struct jsl_runner__streams){
		.opts = *opts, .budget = BUDGET_BYTES, .check_us = UINT64_MAX};
	jsl_list_init(&set->all);
	jsl_list_init(&set->woken);
	jsl_list_init(&set->turns);
	jsl_list_init(&set->news);
}

void jsl_runner__streams_deinit(struct jsl_runner__streams *set)
{
	if (set->opts.calls == NULL)
		return;
	jsl_list_foreach_safe (it, &set->all)
		jsl_runner__streamed_free(streamed_of(it, link));
}
