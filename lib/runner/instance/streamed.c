/* SPDX-License-Identifier: BSD-2-Clause */
/* The states and deadlines of one streamed call; see streamed.h. */

#include "config.h"

#include <errno.h>
#include <event2/event.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/util.h"
#include "runner/instance/streamed.h"

enum {
	GRACE_US = JSL_RUNNER__AGENT_GRACE_MS * 1000,
	UPLOAD_US = JSL_RUNNER__UPLOAD_MS * 1000
};

static void pump_soon(struct jsl_runner__streams *set)
{
	event_active(set->opts.pump, EV_TIMEOUT, 0);
}

void jsl_runner__streamed_wake(void *arg)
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

void jsl_runner__streamed_schedule(struct jsl_runner__streamed *s)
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

void jsl_runner__streamed_retire(struct jsl_runner__streamed *s)
{
	close_flows(s);
	unreserve(s);
	s->set->n_unbounded -= s->is_unbounded;
	s->is_unbounded = false;
}

void jsl_runner__streamed_settle(struct jsl_runner__streamed *s, uint64_t now_us)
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
		result.exceeds_max_streams = s->exceeds_max_streams;
	}
	jsl_runner__streamed_retire(s);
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

void jsl_runner__streamed_fail(struct jsl_runner__streamed *s, uint64_t now_us,
			       enum jsl_status status, const char *fmt, ...)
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
		jsl_runner__streamed_settle(s, now_us);
	else
		send_cancel(s->set, s->call);
}

void jsl_runner__streamed_hurry(struct jsl_runner__streamed *s, uint64_t now_us)
{
	s->end_by_us = jsl_min(s->end_by_us, now_us + GRACE_US);
	jsl_runner__streamed_schedule(s);
}

void jsl_runner__streamed_fail_for_memory(struct jsl_runner__streamed *s, uint64_t now_us)
{
	jsl_runner__streamed_fail(s, now_us, JSL_STATUS_INTERNAL, "%s",
				  jsl_runner__call_no_memory.message);
}

void jsl_runner__streamed_fail_as_forged(struct jsl_runner__streamed *s, uint64_t now_us,
					 const char *what)
{
	jsl_runner__streamed_fail(s, now_us, JSL_STATUS_SECURITY,
				  "The function wrote %s to descriptor 3", what);
}

void jsl_runner__streamed_abort(struct jsl_runner__streamed *s, const char *why,
				uint64_t now_us)
{
	jsl_runner__streamed_fail(s, now_us, JSL_STATUS_CANCELLED, "%s", why);
	jsl_runner__streamed_hurry(s, now_us);
}

bool jsl_runner__streamed_end(struct jsl_runner__streamed *s, uint8_t type,
			      uint64_t now_us)
{
	s->call->is_cancelled = true;
	if (type == JSL_FRAME_ANSWER && s->code != 0)
		jsl_runner__streamed_fail_as_forged(s, now_us, "a second response");
	else if (type == JSL_FRAME_FINISHED && !s->is_complete)
		jsl_runner__streamed_fail(s, now_us, JSL_STATUS_EXCEPTION,
					  "The response is incomplete");
	if (has_failed(s) && type != JSL_FRAME_SKIPPED) {
		jsl_runner__streamed_settle(s, now_us);
		return true;
	}
	if (type != JSL_FRAME_FINISHED) {
		jsl_runner__streamed_retire(s);
		return false;
	}
	jsl_flow_sender_deinit(&s->request);
	jsl_runner__streamed_wake(
		s); /* it is settled when the response has been consumed */
	return true;
}

void jsl_runner__streamed_free(struct jsl_runner__streamed *s)
{
	if (s == NULL)
		return;
	jsl_runner__streamed_retire(s);
	jsl_list_remove(&s->link);
	jsl_list_remove(&s->news);
	jsl_stream_unref(s->due.head.stream);
	free(s->due.held);
	free(s->message);
	free(s);
}

/* ---- the beginning of a call ---- */

void jsl_runner__streamed_attach(struct jsl_runner__streamed *s,
				 struct jsl_runner__streams *set,
				 struct jsl_runner__call *call)
{
	*s = (struct jsl_runner__streamed){
		.set = set, .call = call, .length = JSL_RUNNER__NO_LENGTH};
	jsl_list_push_back(&set->all, &s->link);
	jsl_list_init(&s->woken);
	jsl_list_init(&s->turn);
	jsl_list_init(&s->news);
	jsl_runner__calls_stream(set->opts.calls, call, s);
	jsl_runner__streamed_schedule(s);
}

void jsl_runner__streamed_adopt(struct jsl_runner__streams *set,
				struct jsl_runner__call *call, uint64_t now_us)
{
	struct jsl_runner__streamed *s;

	if (!is_running(call)) {
		send_cancel(set, call);
	} else if ((s = malloc(sizeof(*s))) != NULL) {
		jsl_runner__streamed_attach(s, set, call);
	} else {
		jsl_runner__calls_settle(set->opts.calls, call,
					 &jsl_runner__call_no_memory, NULL, now_us);
		send_cancel(set, call);
	}
}

void jsl_runner__streamed_begin(struct jsl_runner__streamed *s, uint64_t now_us)
{
	s->call->has_begun = true;
	s->is_unbounded = s->call->idle_ms != 0;
	s->set->n_unbounded += s->is_unbounded;
	if (s->set->aborts)
		jsl_runner__streamed_abort(s, s->set->why, now_us);
}

void jsl_runner__streamed_detach(struct jsl_runner__streamed *s, uint64_t now_us)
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

/* ---- timeouts ---- */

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
		jsl_runner__streamed_settle(s, now_us);
	} else if (has_idle_limit(s)) {
		jsl_runner__streamed_fail(
			s, now_us, JSL_STATUS_TIME_LIMIT,
			"The stream was idle for %u ms; raise the limit with "
			"--stream-idle-ms",
			s->call->idle_ms);
	} else {
		expiry->is_slow |=
			s->code == 0 && !is_uploading(s) && s->call->idle_ms != 0;
		jsl_runner__streamed_fail(s, now_us, JSL_STATUS_TIME_LIMIT,
					  JSL_RUNNER__WALL_EXCEEDED "%s",
					  s->set->opts.wall_ms, wall_remedy(s));
	}
}

void jsl_runner__streamed_check(struct jsl_runner__streamed *s, uint64_t now_us,
				struct jsl_runner__expiry *expiry)
{
	if (is_running(s->call) && now_us >= deadline(s))
		time_out(s, now_us, expiry);
	if (s->call->state != JSL_CALL_OPEN)
		return;
	if (now_us >= detach_time(s))
		jsl_runner__streamed_detach(s, now_us);
	jsl_runner__streamed_schedule(s);
}
