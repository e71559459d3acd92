/* SPDX-License-Identifier: BSD-2-Clause */
/* A JVM for tests of streamed calls; see fake_agent.h. */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <event2/event.h>

#include "../fuzz/fuzz.h"
#include "fake_agent.h"

static const struct jsl_call_result answered = {.status = JSL_STATUS_OK, .message = ""};
static const struct jsl_call_result failed = {.status = JSL_STATUS_EXCEPTION,
					      .message = "failed"};

static void take_frame(struct fake_call *c, const struct jsl_runner__report *r)
{
	MUST(!c->got_cancel);
	switch (r->type) {
	case JSL_FRAME_WINDOW: c->credit += r->credit; break;
	case JSL_FRAME_DATA: c->data_bytes += r->body.len; break;
	case JSL_FRAME_END: c->got_end = true; break;
	case JSL_FRAME_CANCEL: c->got_cancel = true; break;
	default:
		MUST(r->type == JSL_FRAME_DETACH && !c->got_detach);
		c->got_detach = true;
	}
}

static void read_input(struct fake_agent *a)
{
	uint8_t type;
	size_t len;

	while (jsl_runner__frame_peek(a->input.unsent, SIZE_MAX, &type, &len) > 0) {
		const size_t size = JSL_RUNNER__FRAME_HEAD + len;
		const uint8_t *end =
			evbuffer_pullup(a->input.unsent, (ev_ssize_t)size) + size;
		const struct jsl_runner__call *call;
		struct jsl_runner__report r;

		MUST(jsl_runner__report_read(
			type, (struct jsl_runner__reader){end - len, end}, &r));
		call = jsl_runner__calls_find(&a->calls, r.id);
		if (call != NULL)
			take_frame(call->tag, &r);
		evbuffer_drain(a->input.unsent, size);
	}
	MUST(evbuffer_get_length(a->input.unsent) == 0);
}

static void tell_news(const struct jsl_runner__news *news)
{
	struct fake_call *c = news->tag;

	MUST(!c->is_answered && c->code == 0);
	MUST(news->head.stream != NULL || !c->is_detached);
	c->is_detached |= news->head.stream == NULL;
	c->response = news->head.stream;
	c->code = news->head.code;
	free(news->held);
}

static void tell_answer(const struct jsl_runner__call *call)
{
	struct fake_call *c = call->tag;

	MUST(!c->is_answered);
	c->is_answered = true;
	c->started = call->result.started;
	c->status = call->result.status;
	snprintf(c->message, sizeof(c->message), "%s", call->result.message);
	jsl_runner__streamed_free(call->streamed);
	free(call->held);
}

static void on_pump(evutil_socket_t fd, short what, void *arg)
{
	struct fake_agent *a = arg;

	(void)fd;
	(void)what;
	jsl_runner__streams_pump(&a->streams, a->now_us);
}

void fake_agent_run(struct fake_agent *a)
{
	struct jsl_runner__news news;
	struct jsl_runner__call call;
	bool more = true;

	while (more) {
		(void)event_base_loop(a->base, 0);
		if (!a->is_deaf)
			read_input(a);
		more = !a->is_deaf && !jsl_list_empty(&a->streams.turns);
		if (more)
			event_active(a->pump, EV_TIMEOUT, 0);
	}
	while (jsl_runner__streams_pop(&a->streams, &news))
		tell_news(&news);
	while (jsl_runner__calls_pop(&a->calls, &call))
		tell_answer(&call);
}

static void end_call(struct fake_agent *a, struct jsl_runner__call *call, uint8_t type)
{
	if (call->streamed != NULL &&
	    jsl_runner__streamed_end(call->streamed, type, a->now_us))
		return;
	if (type == JSL_FRAME_SKIPPED)
		jsl_runner__calls_give_back(&a->calls, call);
	else
		jsl_runner__calls_settle(&a->calls, call,
					 type == JSL_FRAME_ANSWER ? &answered : &failed,
					 NULL, a->now_us);
}

void fake_agent_send(struct fake_agent *a, const struct fake_call *c,
		     struct jsl_runner__report report)
{
	struct jsl_runner__call *call = jsl_runner__calls_find(&a->calls, c->id);

	if (call == NULL || (report.type == JSL_FRAME_SKIPPED && call->has_begun))
		return;
	if (report.type == JSL_FRAME_HEAD || report.type >= JSL_FRAME_DATA) {
		jsl_runner__streams_take(&a->streams, call, &report, a->now_us);
		return;
	}
	if (call->state == JSL_CALL_OPEN)
		end_call(a, call, report.type);
	jsl_runner__calls_leave(&a->calls, call, a->now_us);
}

struct jsl_runner__expiry fake_agent_wait(struct fake_agent *a, uint32_t ms)
{
	struct jsl_runner__expiry expiry;

	a->now_us += (uint64_t)ms * 1000;
	expiry = jsl_runner__streams_expire(&a->streams, a->now_us);
	(void)jsl_runner__calls_expire(&a->calls, &failed, a->now_us);
	fake_agent_run(a);
	return expiry;
}

void fake_agent_exit(struct fake_agent *a)
{
	jsl_runner__streams_close(&a->streams, a->now_us);
	jsl_runner__calls_abort(&a->calls, &failed, 0, a->now_us);
	fake_agent_run(a);
	MUST(jsl_list_empty(&a->streams.all));
	MUST(a->streams.n_handshakes == 0 && a->streams.n_unbounded == 0);
}

int fake_call_init(struct fake_call *c, struct fake_agent *a, struct jsl_call call,
		   bool uploads)
{
	struct jsl_runner__call *open;
	int err;

	*c = (struct fake_call){0};
	if (uploads || (call.flags & JSL_CALL_WEBSOCKET) != 0)
		MUST(jsl_stream_new(&call.stream, &c->request, a->base) == 0);
	err = jsl_runner__streams_open(&a->streams, &call, c, a->now_us, &open);
	jsl_stream_unref(call.stream);
	if (err == 0)
		c->id = open->id;
	else
		fake_call_deinit(c);
	return err;
}

void fake_call_deinit(struct fake_call *c)
{
	jsl_stream_close(c->request, -ECONNRESET);
	jsl_stream_unref(c->response);
	c->request = NULL;
	c->response = NULL;
}

int fake_call_read(struct fake_call *c)
{
	struct jsl_bytes bytes;
	int rc;

	while ((rc = jsl_stream_peek(c->response, &bytes)) == 1)
		jsl_stream_consume(c->response, bytes.len);
	return rc;
}

void fake_agent_init(struct fake_agent *a, uint32_t concurrency, uint32_t max_streams)
{
	struct jsl_runner__streams_opts opts = {
		.calls = &a->calls,
		.input = &a->input,
		.max_streams = max_streams,
		.wall_ms = FAKE_WALL_MS,
	};

	*a = (struct fake_agent){
		.base = event_base_new(), .input.unsent = evbuffer_new(), .now_us = 1};
	opts.pump = a->pump = evtimer_new(a->base, on_pump, a);
	MUST(jsl_runner__calls_init(&a->calls, concurrency, FAKE_WALL_MS) == 0);
	jsl_runner__streams_init(&a->streams, &opts);
}

void fake_agent_deinit(struct fake_agent *a)
{
	jsl_runner__streams_deinit(&a->streams);
	jsl_runner__calls_deinit(&a->calls);
	evbuffer_free(a->input.unsent);
	event_free(a->pump);
	event_base_free(a->base);
}
