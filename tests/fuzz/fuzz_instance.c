/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the input as a frame of an instance, whose first byte is the type, and also as
 * its output. All that passes must be within the limits of jsl/instance.h.
 *
 * The input is also a script for streamed calls (W19), in which the JVM sends any frame
 * at any time. Each step has three bytes: an action, a call and a number.
 */

#include "config.h"

#include <event2/buffer.h>
#include <string.h>

#include "../lib/fake_agent.h"
#include "base/util.h"
#include "fuzz.h"
#include "runner/instance/call_frame.h"
#include "runner/instance/dump.h"
#include "runner/instance/lines.h"
#include "runner/result/result.h"

static void check_answer(const struct jsl_runner__report *r)
{
	const char *headers = r->headers.data;
	size_t ends = 0;
	uint64_t length;

	(void)jsl_runner__report_length(r, &length);
	MUST(r->code == 0 || (r->code >= 100 && r->code <= 999));
	MUST(r->body.len <= JSL_ANSWER_BODY_MAX);
	for (size_t i = 0; i < r->headers.len; i++)
		ends += headers[i] == '\0';
	MUST(ends % 2 == 0 &&
	     (r->headers.len == 0 || headers[r->headers.len - 1] == '\0'));
}

static void check_failure(const struct jsl_runner__report *r)
{
	static const struct jsl_limits limits = JSL_LIMITS_INIT;
	struct jsl_runner__result res = {0};

	MUST(jsl_runner__result_call_failed(&res, r->outcome, r->message, "", &limits,
					    false) == 0);
	MUST(res.value.status != JSL_STATUS_OK && strchr(res.message, '\n') == NULL);
	jsl_runner__result_deinit(&res);
}

static void check_awaits(struct jsl_runner__reader fields)
{
	static const struct jsl_limits limits = JSL_LIMITS_INIT;
	struct jsl_runner__facts facts = {.jvm.stop = JSL_STOP_WALL};
	struct jsl_runner__result res = {0};

	jsl_runner__facts_awaits(&facts, fields);
	MUST(jsl_runner__result_ran(&res, &facts, &limits) == 0);
	MUST(res.value.status == JSL_STATUS_TIME_LIMIT);
	jsl_runner__result_deinit(&res);
}

static void check_dump(struct jsl_runner__lines *lines, struct jsl_bytes output)
{
	struct jsl_runner__dump *d = jsl_runner__dump_new(lines, 0);

	MUST(d != NULL);
	(void)jsl_runner__dump_add(d, output, 0);
	jsl_runner__dump_end(d, -1, 0);
	MUST(d->len <= JSL_THREAD_DUMP_BYTES_MAX && (d->err == 0) == (d->len > 0));
	free(d);
}

enum { CALLS = 8, STEPS_MAX = 200 };
enum action { OPEN, WRITE, CLOSE, READ, LEAVE, WAIT, DEAFEN, ABORT, FIRST_FRAME };

static const uint8_t frames[] = {JSL_FRAME_HEAD,     JSL_FRAME_DATA,   JSL_FRAME_END,
				 JSL_FRAME_ABORT,    JSL_FRAME_WINDOW, JSL_FRAME_STOP,
				 JSL_FRAME_FINISHED, JSL_FRAME_ANSWER, JSL_FRAME_FAILED,
				 JSL_FRAME_SKIPPED};
static uint8_t zeros[JSL_STREAM_WINDOW_MAX];

struct scripted {
	struct fake_call call;
	bool is_handshake, sent_end;
	uint64_t granted;
};

static void open_call(struct fake_agent *a, struct scripted *s, uint32_t bits)
{
	struct jsl_call call = {.flags = bits & 7,
				.stream_idle_ms = (bits & 8) != 0 ? FAKE_IDLE_MS : 0};

	if (s->call.id != 0 && (!s->call.is_answered ||
				jsl_runner__calls_find(&a->calls, s->call.id) != NULL))
		return;
	fake_call_deinit(&s->call);
	*s = (struct scripted){.is_handshake = (call.flags & JSL_CALL_WEBSOCKET) != 0};
	(void)fake_call_init(&s->call, a, call, (bits & 16) != 0);
}

static void send_frame(struct fake_agent *a, struct scripted *s, uint8_t type, uint32_t n)
{
	static const char length[] = "Content-Length\0"
				     "4";
	static const uint32_t codes[] = {200, 101, 100, 0};
	const struct jsl_runner__report report = {
		.type = type,
		.code = codes[n & 3],
		.headers = {length, (n & 4) != 0 ? sizeof(length) : 0},
		.is_endless = (n & 8) != 0,
		.body = {zeros, (size_t)n * n},
		.credit = n * n * n * n,
	};

	s->sent_end |= type == JSL_FRAME_END;
	s->granted += type == JSL_FRAME_WINDOW ? report.credit : 0;
	fake_agent_send(a, &s->call, report);
}

static void act(struct fake_agent *a, struct scripted *s, size_t action, uint32_t n)
{
	struct fake_call *c = &s->call;

	switch (action) {
	case OPEN: open_call(a, s, n); break;
	case WRITE:
		if (c->request != NULL)
			(void)jsl_stream_write(c->request, zeros, (size_t)8 * n * n);
		break;
	case CLOSE:
		jsl_stream_close(c->request, 0);
		c->request = NULL;
		break;
	case READ:
		MUST(c->response == NULL || fake_call_read(c) != 0 || s->sent_end);
		break;
	case LEAVE: fake_call_deinit(c); break;
	case WAIT: (void)fake_agent_wait(a, 8 * n * n); break;
	case DEAFEN: a->is_deaf = !a->is_deaf; break;
	case ABORT: jsl_runner__streams_abort(&a->streams, "aborted", a->now_us); break;
	default: send_frame(a, s, frames[action - FIRST_FRAME], n);
	}
}

static void check_call(const struct scripted *s)
{
	const struct fake_call *c = &s->call;

	MUST(c->data_bytes <= s->granted);
	MUST(c->code == 101 ? s->is_handshake : !s->is_handshake || c->data_bytes == 0);
	MUST(!c->is_answered || c->started || (c->code == 0 && c->data_bytes == 0));
}

static void check_streams(const uint8_t *data, size_t size)
{
	const uint32_t max_streams = data[0] % 4;
	struct scripted calls[CALLS] = {0};
	struct fake_agent a;

	fake_agent_init(&a, 2, max_streams);
	for (size_t at = 1; at + 3 <= jsl_min(size, 3 * STEPS_MAX); at += 3) {
		struct scripted *s = &calls[data[at + 1] % CALLS];

		act(&a, s, data[at] % (FIRST_FRAME + JSL_COUNT(frames)), data[at + 2]);
		if (data[at + 1] < 128)
			fake_agent_run(&a);
		check_call(s);
		MUST(a.calls.n_detached + a.streams.n_handshakes <= max_streams);
		MUST(evbuffer_get_length(a.input.unsent) < 2 * JSL_RUNNER__UNSENT_MAX);
	}
	if (data[0] >= 128)
		fake_agent_exit(&a);
	for (int i = 0; i < 4; i++) /* every call has a deadline */
		(void)fake_agent_wait(&a, FAKE_IDLE_MS);
	for (size_t i = 0; i < CALLS; i++) {
		MUST(calls[i].call.id == 0 || calls[i].call.is_answered);
		check_call(&calls[i]);
		fake_call_deinit(&calls[i].call);
	}
	fake_agent_deinit(&a);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_runner__report r;
	struct jsl_runner__lines lines;
	struct jsl_runner__line *line;

	if (size == 0)
		return 0;
	check_awaits((struct jsl_runner__reader){data + 1, data + size});
	check_streams(data, size);
	jsl_runner__lines_init(&lines);
	jsl_runner__lines_split(&lines, JSL_INSTANCE_STDOUT,
				(struct jsl_bytes){data, size}, 0);
	check_dump(&lines, (struct jsl_bytes){data, size});
	if (jsl_runner__report_read(
		    data[0], (struct jsl_runner__reader){data + 1, data + size}, &r)) {
		check_answer(&r);
		check_failure(&r);
		if (r.type == JSL_FRAME_LOG)
			jsl_runner__lines_add(&lines, r.stream, r.request_id, r.text, 0);
	}
	jsl_runner__lines_flush(&lines);
	while ((line = jsl_runner__lines_pop(&lines)) != NULL) {
		MUST(line->len <= JSL_INSTANCE_LINE_MAX);
		MUST(strpbrk(line->request_id, " \n") == NULL);
		free(line);
	}
	return 0;
}
