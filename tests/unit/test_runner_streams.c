/* SPDX-License-Identifier: BSD-2-Clause */
/* Streamed calls (W19) against a JVM that the test plays, also a dishonest one. */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <string.h>

#include "../lib/fake_agent.h"
#include "../lib/suite.h"
#include "base/util.h"

#define WALL		 "Wall time limit exceeded: 2000 ms"
#define LENGTH(n)	 {"content-length\0" n, sizeof("content-length\0" n)}
#define FRAME(name, ...) {.type = JSL_FRAME_##name, __VA_ARGS__}
#define SEND(c, ...)	 send_frame(c, (struct jsl_runner__report)FRAME(__VA_ARGS__))

enum { MANY = 10000 };

static const struct jsl_call plain = {.flags = JSL_CALL_MAY_STREAM,
				      .stream_idle_ms = FAKE_IDLE_MS};
static const struct jsl_call handshake = {.flags = JSL_CALL_MAY_STREAM |
						   JSL_CALL_WEBSOCKET,
					  .stream_idle_ms = FAKE_IDLE_MS};
static uint8_t zeros[JSL_STREAM_WINDOW_MAX];

static const struct {
	const char *message;
	struct jsl_runner__report frames[3];
} violations[] = {
	{"data without credit",
	 {FRAME(HEAD, .code = 200),
	  FRAME(DATA, .body = {zeros, JSL_STREAM_WINDOW_MIN + 1})}},
	{"has 6 bytes, but its Content-Length is 5",
	 {FRAME(HEAD, .code = 200, .headers = LENGTH("5")),
	  FRAME(DATA, .body = {zeros, 6})}},
	{"has 0 bytes, but its Content-Length is 5",
	 {FRAME(HEAD, .code = 200, .headers = LENGTH("5")), FRAME(END)}},
	{"invalid Content-Length", {FRAME(HEAD, .code = 200, .headers = LENGTH("-1"))}},
	{"101 for a WebSocket handshake", {FRAME(HEAD, .code = 101)}},
	{"a second response", {FRAME(HEAD, .code = 200), FRAME(HEAD, .code = 200)}},
	{"a second response", {FRAME(HEAD, .code = 200), FRAME(ANSWER)}},
	{"incomplete", {FRAME(HEAD, .code = 200), FRAME(FINISHED)}},
	{"failed", {FRAME(HEAD, .code = 200), FRAME(FAILED)}},
};

static struct fake_agent agent;
static struct fake_call calls[MANY + 8];
static size_t n_calls;

static void init(uint32_t concurrency, uint32_t max_streams)
{
	fake_agent_init(&agent, concurrency, max_streams);
}

static void deinit(void)
{
	while (n_calls > 0)
		fake_call_deinit(&calls[--n_calls]);
	fake_agent_deinit(&agent);
}

static struct fake_call *call(struct jsl_call how)
{
	ck_assert_int_eq(fake_call_init(&calls[n_calls], &agent, how, false), 0);
	return &calls[n_calls++];
}

static struct fake_call *upload(struct jsl_call how)
{
	ck_assert_int_eq(fake_call_init(&calls[n_calls], &agent, how, true), 0);
	return &calls[n_calls++];
}

static void send_frame(const struct fake_call *c, struct jsl_runner__report report)
{
	fake_agent_send(&agent, c, report);
	fake_agent_run(&agent);
}

static int consume(struct fake_call *c)
{
	int rc = fake_call_read(c);

	fake_agent_run(&agent);
	return rc;
}

static void produce(struct fake_call *c, size_t len)
{
	ck_assert_int_eq(jsl_stream_write(c->request, zeros, len), 0);
	fake_agent_run(&agent);
}

/** Returns a call whose client is reading a response with the status 200. */
static struct fake_call *stream(struct jsl_call how)
{
	struct fake_call *c = call(how);

	SEND(c, HEAD, .code = 200);
	consume(c);
	return c;
}

static void finish(const struct fake_call *c)
{
	SEND(c, END);
	SEND(c, FINISHED);
}

static void expect(const struct fake_call *c, enum jsl_status status, const char *message)
{
	ck_assert(c->is_answered && c->started);
	ck_assert_str_eq(c->message, message);
	ck_assert_int_eq(c->status, status);
}

static void expect_cancel(const struct fake_call *c, enum jsl_status status,
			  const char *message)
{
	ck_assert(c->got_cancel && !c->is_answered);
	SEND(c, FAILED);
	expect(c, status, message);
}

START_TEST(w19_a_call_ends_when_its_response_is_consumed)
{
	struct fake_call *c;

	init(1, 0);
	c = call(plain);
	SEND(c, HEAD, .code = 200, .headers = LENGTH("5"));
	ck_assert_uint_eq(c->credit, 0);
	ck_assert_int_eq(consume(c), -EAGAIN);
	ck_assert_uint_eq(c->credit, JSL_STREAM_WINDOW_MIN);
	SEND(c, DATA, .body = {zeros, 5});
	finish(c);
	ck_assert(!c->is_answered && !c->is_detached);
	consume(c);
	ck_assert_int_eq(consume(c), 0);
	expect(c, JSL_STATUS_OK, "");
	deinit();
}
END_TEST

START_TEST(w19_a_violation_ends_only_its_call)
{
	struct fake_call *neighbour;

	init(1, 2);
	neighbour = stream(plain);
	for (size_t i = 0; i < JSL_COUNT(violations); i++) {
		struct fake_call *c = call(plain);

		for (const struct jsl_runner__report *r = violations[i].frames;
		     r->type != 0; r++) {
			send_frame(c, *r);
			if (c->response != NULL)
				ck_assert_int_lt(consume(c), 0);
		}
		ck_assert(c->is_answered || c->got_cancel);
		ck_assert(c->response == NULL || jsl_stream_error(c->response) < 0);
		SEND(c, FAILED);
		ck_assert_msg(strstr(c->message, violations[i].message) != NULL,
			      "%zu: %s", i, c->message);
	}
	finish(neighbour);
	expect(neighbour, JSL_STATUS_OK, "");
	deinit();
}
END_TEST

START_TEST(w19_a_buffered_or_late_call_gets_no_head)
{
	struct fake_call *buffered, *late;

	init(2, 0);
	buffered = call((struct jsl_call){0});
	late = call(plain);
	SEND(buffered, HEAD, .code = 200);
	fake_agent_wait(&agent, FAKE_WALL_MS);
	SEND(late, HEAD, .code = 200);
	SEND(late, HEAD, .code = 200);
	ck_assert(buffered->got_cancel && buffered->response == NULL);
	ck_assert(late->got_cancel && late->response == NULL);
	deinit();
}
END_TEST

START_TEST(w19_credit_does_not_grow_an_unread_input)
{
	struct fake_call *c;

	init(1, 0);
	agent.is_deaf = true;
	c = upload(plain);
	SEND(c, WINDOW, .credit = UINT32_MAX);
	produce(c, JSL_STREAM_WINDOW_MAX);
	ck_assert_uint_le(evbuffer_get_length(agent.input.unsent),
			  JSL_RUNNER__UNSENT_MAX + JSL_FLOW_DATA_MAX);
	agent.is_deaf = false;
	fake_agent_run(&agent);
	ck_assert_uint_eq(c->data_bytes, JSL_STREAM_WINDOW_MAX);
	deinit();
}
END_TEST

START_TEST(w19_only_a_101_opens_a_tunnel)
{
	struct fake_call *early, *refused, *c;

	init(3, 3);
	early = call(handshake);
	SEND(early, WINDOW, .credit = 9);
	ck_assert_int_eq(jsl_stream_room(early->request), -EPIPE);
	refused = stream(handshake);
	SEND(refused, WINDOW, .credit = 9);
	ck_assert_int_eq(jsl_stream_room(refused->request), -EPIPE);
	c = call(handshake);
	SEND(c, HEAD, .code = 101);
	SEND(c, WINDOW, .credit = 9);
	SEND(c, END);
	ck_assert_int_eq(consume(c), 0);
	produce(c, 10); /* the other direction is still open */
	ck_assert_uint_eq(c->data_bytes, 9);
	SEND(c, FINISHED);
	expect(c, JSL_STATUS_OK, "");
	deinit();
}
END_TEST

START_TEST(w19_pages_load_beyond_max_streams)
{
	struct fake_call refused, *c;

	init(2, MANY);
	for (int i = 1; i < MANY; i++)
		ck_assert(stream(plain)->got_detach);
	c = call(handshake);
	ck_assert_int_eq(fake_call_init(&refused, &agent, handshake, true), -EAGAIN);
	SEND(c, HEAD, .code = 101);
	ck_assert(c->is_detached);
	c = call(plain);
	SEND(c, HEAD, .code = 200, .is_endless = true);
	expect_cancel(c, JSL_STATUS_OUTPUT_LIMIT,
		      "The instance has reached max_streams, which is 10000; raise it "
		      "with --max-streams");
	c = stream(plain);
	fake_agent_wait(&agent, FAKE_WALL_MS);
	expect_cancel(c, JSL_STATUS_TIME_LIMIT,
		      WALL "; the instance had too many streams, so raise --max-streams");
	finish(&calls[0]);
	ck_assert(stream(plain)->is_detached);
	deinit();
}
END_TEST

START_TEST(w19_progress_postpones_the_idle_timeout)
{
	struct fake_call *c;

	init(1, 1);
	c = call(handshake);
	SEND(c, HEAD, .code = 101);
	SEND(c, WINDOW, .credit = 9);
	consume(c);
	fake_agent_wait(&agent, FAKE_IDLE_MS - 100);
	SEND(c, DATA, .body = {zeros, 1});
	fake_agent_wait(&agent, FAKE_IDLE_MS - 100);
	consume(c);
	fake_agent_wait(&agent, FAKE_IDLE_MS - 100);
	produce(c, 1);
	fake_agent_wait(&agent, FAKE_IDLE_MS - 100);
	SEND(c, WINDOW, .credit = 9); /* this is no progress */
	ck_assert(!c->got_cancel);
	ck_assert(!fake_agent_wait(&agent, 100).is_slow);
	expect_cancel(c, JSL_STATUS_TIME_LIMIT,
		      "The stream was idle for 300000 ms; raise the limit with "
		      "--stream-idle-ms");
	deinit();
}
END_TEST

START_TEST(w19_wall_time_counts_from_the_progress_of_an_upload)
{
	init(1, 1);
	for (int is_whole = 0; is_whole <= 1; is_whole++) {
		struct fake_call *c = upload(plain);

		SEND(c, WINDOW, .credit = 9);
		for (int i = 0; i < 5; i++) {
			ck_assert(c->is_detached == (i > 0));
			fake_agent_wait(&agent, JSL_RUNNER__UPLOAD_MS);
			produce(c, 1);
		}
		if (is_whole) {
			jsl_stream_close(c->request, 0);
			c->request = NULL;
			fake_agent_run(&agent);
			ck_assert(c->got_end);
		}
		ck_assert_int_eq(fake_agent_wait(&agent, FAKE_WALL_MS).is_slow, is_whole);
		expect_cancel(c, JSL_STATUS_TIME_LIMIT, WALL);
	}
	deinit();
}
END_TEST

START_TEST(w19_without_an_idle_timeout_the_whole_call_is_bounded)
{
	const struct jsl_call bounded = {.flags = JSL_CALL_FLUSH};
	struct fake_call *c;

	init(1, 1);
	c = stream(bounded);
	ck_assert(!c->is_detached && agent.streams.n_unbounded == 0);
	fake_agent_wait(&agent, FAKE_WALL_MS / 2);
	SEND(c, DATA, .body = {zeros, 1});
	fake_agent_wait(&agent, FAKE_WALL_MS / 2);
	expect_cancel(c, JSL_STATUS_TIME_LIMIT,
		      WALL "; a longer stream needs an API key with hosting");
	c = stream(bounded);
	for (size_t n = 0; n <= JSL_ANSWER_BODY_MAX; n += 8192) {
		ck_assert_int_eq(consume(c), -EAGAIN);
		SEND(c, DATA, .body = {zeros, 8192});
	}
	expect_cancel(
		c, JSL_STATUS_OUTPUT_LIMIT,
		"The response exceeds 6 MiB; a larger one needs an API key with hosting");
	deinit();
}
END_TEST

START_TEST(w19_a_cancelled_handler_has_time_for_its_next_write)
{
	struct fake_call *c;

	init(1, 0);
	c = stream(plain);
	fake_call_deinit(c);
	fake_agent_run(&agent);
	ck_assert(!fake_agent_wait(&agent, FAKE_IDLE_MS).is_stuck);
	ck_assert(c->got_cancel && !jsl_runner__calls_are_stuck(&agent.calls));
	ck_assert(fake_agent_wait(&agent, JSL_RUNNER__AGENT_GRACE_MS).is_stuck);
	expect(c, JSL_STATUS_CANCELLED, "The client has closed the stream");
	ck_assert(jsl_runner__calls_are_stuck(&agent.calls));
	deinit();
}
END_TEST

START_TEST(w5_the_stream_of_a_call_without_a_place_is_untouched)
{
	struct fake_call *first, *second, *third;

	init(1, 1);
	first = call(plain);
	second = upload(plain);
	third = upload(plain);
	SEND(first, HEAD, .code = 200);
	SEND(second, WINDOW, .credit = 9);
	SEND(third, WINDOW, .credit = 9);
	ck_assert_int_gt(jsl_stream_room(second->request), 0);
	ck_assert_int_eq(jsl_stream_room(third->request), 0);
	fake_agent_wait(&agent, JSL_INSTANCE_AHEAD_MS + 1);
	ck_assert(third->is_answered && !third->started);
	fake_agent_exit(&agent);
	ck_assert(first->started && second->started);
	ck_assert_int_eq(consume(first), -ECONNABORTED);
	deinit();
}
END_TEST

START_TEST(w19_an_abort_also_ends_later_streams)
{
	struct fake_call *open, *later, *buffered;

	init(2, 2);
	open = stream(plain);
	later = call(plain);
	buffered = call(plain);
	jsl_runner__streams_abort(&agent.streams, "why", agent.now_us);
	SEND(later, HEAD, .code = 200);
	SEND(buffered, ANSWER);
	expect(buffered, JSL_STATUS_OK, "");
	expect_cancel(later, JSL_STATUS_CANCELLED, "why");
	fake_agent_wait(&agent, JSL_RUNNER__AGENT_GRACE_MS);
	expect(open, JSL_STATUS_CANCELLED, "why");
	deinit();
}
END_TEST

static uint32_t shed(uint32_t keep)
{
	uint32_t n = jsl_runner__streams_shed(&agent.streams, keep, "why", agent.now_us);

	fake_agent_run(&agent);
	return n;
}

START_TEST(w19_only_the_oldest_endless_streams_are_shed)
{
	struct fake_call *download, *sending, *events, *tunnel;

	init(4, 4);
	download = stream(plain);
	sending = upload(plain);
	events = call(plain);
	SEND(events, HEAD, .code = 200, .is_endless = true);
	tunnel = call(handshake);
	SEND(tunnel, HEAD, .code = 101);
	ck_assert_uint_eq(shed(3), 1);
	ck_assert_uint_eq(shed(3), 0);
	expect_cancel(events, JSL_STATUS_CANCELLED, "why");
	ck_assert_uint_eq(shed(0), 1);
	expect_cancel(tunnel, JSL_STATUS_CANCELLED, "why");
	ck_assert(!download->got_cancel && !sending->got_cancel);
	ck_assert(!stream(plain)->got_cancel);
	deinit();
}
END_TEST

SUITE_MAIN("streamed calls", w19_a_call_ends_when_its_response_is_consumed,
	   w19_a_violation_ends_only_its_call, w19_a_buffered_or_late_call_gets_no_head,
	   w19_credit_does_not_grow_an_unread_input, w19_only_a_101_opens_a_tunnel,
	   w19_pages_load_beyond_max_streams, w19_progress_postpones_the_idle_timeout,
	   w19_wall_time_counts_from_the_progress_of_an_upload,
	   w19_without_an_idle_timeout_the_whole_call_is_bounded,
	   w19_a_cancelled_handler_has_time_for_its_next_write,
	   w5_the_stream_of_a_call_without_a_place_is_untouched,
	   w19_an_abort_also_ends_later_streams,
	   w19_only_the_oldest_endless_streams_are_shed)
