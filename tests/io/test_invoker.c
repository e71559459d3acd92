/* SPDX-License-Identifier: BSD-2-Clause */
/* The invoker on a real loop. The test plays the workers and the requests of the node. */

#include <errno.h>
#include <event2/event.h>
#include <stdio.h>
#include <string.h>

#include <jsl/stream.h>

#include "../lib/suite.h"
#include "app/gateway/cluster/fanout.h"
#include "app/gateway/invoke/invoker.h"
#include "app/store/model/features.h"

#define REQUESTS 64

struct sent {
	uint64_t to;
	struct jsl_blob *data; /* NULL: it has ended */
	void (*done)(void *arg, const struct jsl_node_reply *reply);
	void *arg;
	uint64_t timeout_ms;
	const struct jsl_stream *stream;
};

static struct {
	struct event_base *base;
	struct jsl_invoker *invoker;
	size_t n_workers; /* with the feature. One more member is a worker of 0.2. */
	int refuse;	  /* the return value of a request */
	struct sent sent[REQUESTS];
	unsigned n_sent;

	unsigned ends, replies;
	size_t missing;
	struct jsl_invocation_end end; /* without its pointers */
	char text[200];		       /* its body, or its message */
} t;

static size_t infos(void *arg, struct jsl_node_info *ret, size_t max)
{
	(void)arg;
	for (size_t i = 0; i <= t.n_workers && i < max; i++)
		ret[i] = (struct jsl_node_info){
			.id = i + 1,
			.slots = 2,
			.features = i < t.n_workers
					    ? JSL_FEATURE_HANDLERS | JSL_FEATURE_STREAMS
					    : 0};
	return t.n_workers + 1;
}

static int request_stream(void *arg, uint64_t to, struct jsl_blob *data,
			  struct jsl_stream *stream, uint64_t timeout_ms,
			  void (*done)(void *arg, const struct jsl_node_reply *reply),
			  void *done_arg, uint64_t *ret_id)
{
	(void)arg;
	ck_assert(timeout_ms > 0 || stream != NULL);
	ck_assert(to <= t.n_workers && t.n_sent < REQUESTS);
	if (t.refuse != 0)
		return t.refuse;
	t.sent[t.n_sent] =
		(struct sent){to, jsl_blob_ref(data), done, done_arg, timeout_ms, stream};
	*ret_id = ++t.n_sent;
	return 0;
}

static int request(void *arg, uint64_t to, struct jsl_blob *data, uint64_t timeout_ms,
		   void (*done)(void *arg, const struct jsl_node_reply *reply),
		   void *done_arg, uint64_t *ret_id)
{
	return request_stream(arg, to, data, NULL, timeout_ms, done, done_arg, ret_id);
}

static void cancel_request(void *arg, uint64_t id)
{
	(void)arg;
	ck_assert_ptr_nonnull(t.sent[id - 1].data);
	jsl_blob_unref(t.sent[id - 1].data);
	t.sent[id - 1].data = NULL;
}

static const struct jsl_gateway_cluster cluster = {.infos = infos,
						   .request = request,
						   .request_stream = request_stream,
						   .cancel_request = cancel_request};

static void begin(size_t n_workers)
{
	struct jsl_invoker_opts opts = {
		.cluster = cluster,
		.ceiling = STORE__LIMITS__INIT,
	};

	memset(&t, 0, sizeof(t));
	t.n_workers = n_workers;
	opts.base = t.base = event_base_new();
	opts.ceiling.queue_wait_ms = 600000;
	ck_assert_int_eq(jsl_invoker_new(&t.invoker, &opts), 0);
}

static void finish(unsigned ends)
{
	jsl_invoker_free(t.invoker);
	event_base_loop(t.base, EVLOOP_NONBLOCK);
	ck_assert_uint_eq(t.ends, ends);
	for (unsigned i = 0; i < t.n_sent; i++)
		ck_assert_ptr_null(t.sent[i].data);
	event_base_free(t.base);
}

static void on_end(void *arg, const struct jsl_invocation_end *end)
{
	const struct jsl_call_result *result = &end->answer.result;

	(void)arg;
	t.ends++;
	t.end = *end;
	snprintf(t.text, sizeof(t.text), "%s%.*s", result->message, (int)result->body.len,
		 result->body.len > 0 ? (const char *)result->body.data : "");
}

static struct jsl_invocation *start(struct jsl_call c, uint32_t wait_ms)
{
	Store__Endpoint e = STORE__ENDPOINT__INIT;
	Store__Limits limits = STORE__LIMITS__INIT;
	struct jsl_invocation *invocation;
	unsigned ends = t.ends;

	limits.queue_wait_ms = wait_ms;
	e.limits = &limits;
	e.number = 5;
	e.concurrency = 1;
	e.max_instances = 4;
	e.idle_ms = 600000;
	e.start_ms = 1000;
	ck_assert_int_eq(
		jsl_invoker_call(t.invoker, &e, &c, false, on_end, NULL, &invocation), 0);
	ck_assert_uint_eq(t.ends, ends);
	return invocation;
}

static struct jsl_invocation *call_within(const char *method, uint32_t wait_ms)
{
	return start(
		(struct jsl_call){.method = method, .target = "/", .request_id = "r1"},
		wait_ms);
}

static struct jsl_invocation *call(const char *method)
{
	return call_within(method, 0);
}

static void reply(unsigned i, struct jsl_node_reply r)
{
	cancel_request(NULL, i + 1);
	t.sent[i].done(t.sent[i].arg, &r);
}

static void answer(unsigned i, struct jsl_message_answer a)
{
	struct jsl_node_reply r = {.sent = true};

	ck_assert_int_eq(jsl_message_answer_encode(&a, &r.data), 0);
	reply(i, r);
	jsl_blob_unref(r.data);
}

static void greet(unsigned i)
{
	answer(i,
	       (struct jsl_message_answer){.kind = JSL_ANSWER_ANSWERED,
					   .result = {.code = 200, .body = {"hi", 2}}});
}

static void refuse(unsigned i, enum jsl_refusal why)
{
	answer(i, (struct jsl_message_answer){.kind = JSL_ANSWER_REFUSED,
					      .refusal = why,
					      .result.message = "too many"});
}

static bool is_open(unsigned i, enum jsl_message_kind kind)
{
	return jsl_message_kind(t.sent[i].data) == kind;
}

/* Runs the loop, and replies to pings, until a call is at a worker. */
static unsigned await_call(void)
{
	for (;; event_base_loop(t.base, EVLOOP_ONCE)) {
		for (unsigned i = 0; i < t.n_sent; i++) {
			if (is_open(i, JSL_MESSAGE_CALL))
				return i;
			if (is_open(i, JSL_MESSAGE_PING))
				reply(i, (struct jsl_node_reply){.sent = true});
		}
	}
}

static void await_end(enum jsl_answer_kind kind)
{
	while (t.ends == 0)
		ck_assert_int_eq(event_base_loop(t.base, EVLOOP_ONCE), 0);
	ck_assert_int_eq(t.end.answer.kind, kind);
}

static struct jsl_message_call sent_call(unsigned i)
{
	struct jsl_message_call m;

	ck_assert_int_eq(jsl_message_call_decode(t.sent[i].data, &m), 0);
	return m;
}

START_TEST(a_refused_call_goes_elsewhere_with_a_larger_part)
{
	struct jsl_blob *first;
	struct jsl_message_call m;

	begin(2);
	call("POST");
	first = jsl_blob_ref(t.sent[0].data);
	refuse(0, JSL_REFUSAL_UNABLE);
	ck_assert_uint_ne(t.sent[1].to, t.sent[0].to);
	ck_assert_uint_eq(sent_call(1).terms.part, 4);
	ck_assert(jsl_message_call_decode(first, &m) == 0 && m.terms.part == 2);
	jsl_blob_unref(first);
	greet(1);
	ck_assert_str_eq(t.text, "hi");
	ck_assert(t.end.worker == t.sent[1].to && !t.end.repeated);
	finish(1);
}
END_TEST

START_TEST(only_get_and_head_run_again_after_a_loss)
{
	const char *methods[] = {"GET", "HEAD", "POST", "PUT"};

	for (size_t m = 0; m < JSL_COUNT(methods); m++) {
		begin(2);
		call(methods[m]);
		reply(0, (struct jsl_node_reply){.err = -ECONNRESET, .sent = true});
		if (m < 2) {
			unsigned i = await_call();

			ck_assert_str_eq(sent_call(i).call.request_id, "r1");
			greet(i);
		}
		await_end(m < 2 ? JSL_ANSWER_ANSWERED : JSL_ANSWER_LOST);
		ck_assert(t.end.repeated == (m < 2));
		finish(1);
	}
}
END_TEST

START_TEST(a_post_that_was_not_delivered_is_sent_again)
{
	begin(1);
	t.refuse = -ENOBUFS;
	call("POST");
	t.refuse = 0;
	reply(await_call(), (struct jsl_node_reply){.err = -ECONNREFUSED});
	greet(await_call());
	await_end(JSL_ANSWER_ANSWERED);
	finish(1);
}
END_TEST

START_TEST(a_get_is_not_repeated_while_its_worker_lives)
{
	const int errors[] = {-ETIMEDOUT, -ENOBUFS, 0 /* an empty reply */};

	for (size_t i = 0; i < JSL_COUNT(errors); i++) {
		begin(2);
		call("GET");
		reply(0, (struct jsl_node_reply){.err = errors[i], .sent = true});
		await_end(i == 0 ? JSL_ANSWER_TIMEOUT : JSL_ANSWER_LOST);
		ck_assert(t.n_sent == 1 && t.text[0] != '\0');
		finish(1);
	}
}
END_TEST

START_TEST(full_queues_give_a_quick_refusal_with_their_reason)
{
	begin(1);
	call("GET");
	for (unsigned i = 0; i < t.n_sent; i++)
		refuse(i, JSL_REFUSAL_BUSY);
	await_end(JSL_ANSWER_FULL);
	ck_assert_str_eq(t.text, "too many");
	finish(1);
}
END_TEST

START_TEST(a_call_waits_for_a_worker_with_the_feature)
{
	begin(0);
	call("GET");
	call_within("GET", 1);
	await_end(JSL_ANSWER_FULL);
	ck_assert_ptr_nonnull(strstr(t.text, "No worker"));
	t.n_workers = 1;
	jsl_invoker_changed(t.invoker);
	greet(await_call());
	finish(2);
}
END_TEST

START_TEST(a_silent_worker_gets_a_ping)
{
	begin(1);
	call("GET");
	while (t.n_sent < 2)
		ck_assert_int_eq(event_base_loop(t.base, EVLOOP_ONCE), 0);
	ck_assert(is_open(1, JSL_MESSAGE_PING));
	finish(0);
}
END_TEST

START_TEST(a_cancelled_call_gets_no_callback)
{
	struct jsl_invocation *ended;

	begin(1);
	jsl_invoker_cancel(call("POST"));
	ck_assert_ptr_null(t.sent[0].data);
	ended = call("POST");
	reply(1, (struct jsl_node_reply){.err = -ECONNRESET, .sent = true});
	jsl_invoker_cancel(ended);
	event_base_loop(t.base, EVLOOP_NONBLOCK);
	finish(0);
}
END_TEST

/* ---- streams ---- */

/* Only the invoker keeps a reference to the stream of the request. */
static struct jsl_invocation *call_with_stream(uint32_t flags,
					       struct jsl_stream_writer **ret_writer)
{
	struct jsl_call c = {.method = "GET", .target = "/", .flags = flags};
	struct jsl_invocation *invocation;

	ck_assert_int_eq(jsl_stream_new(&c.stream, ret_writer, t.base), 0);
	invocation = start(c, 0);
	ck_assert_ptr_eq(t.sent[0].stream, c.stream);
	jsl_stream_unref(c.stream);
	return invocation;
}

START_TEST(w21_an_upload_has_no_timeout_and_is_never_repeated)
{
	struct jsl_stream_writer *client;

	begin(2);
	call_with_stream(0, &client);
	refuse(0, JSL_REFUSAL_UNABLE);
	ck_assert(t.sent[1].stream == t.sent[0].stream && t.sent[1].timeout_ms == 0);
	reply(1, (struct jsl_node_reply){.err = -ECONNRESET, .sent = true});
	await_end(JSL_ANSWER_LOST);
	ck_assert(!t.end.repeated);
	ck_assert_int_eq(jsl_stream_room(client), -EPIPE);
	jsl_stream_close(client, 0);
	finish(1);
}
END_TEST

/* The request stays open, as it does in a node. */
static void upgrade(unsigned i)
{
	struct jsl_message_answer a = {.kind = JSL_ANSWER_ANSWERED, .result.code = 101};
	struct jsl_node_reply r = {.sent = true};
	struct jsl_stream_writer *server;

	ck_assert_int_eq(jsl_message_answer_encode(&a, &r.data), 0);
	ck_assert_int_eq(jsl_stream_new(&r.stream, &server, t.base), 0);
	t.sent[i].done(t.sent[i].arg, &r);
	ck_assert_ptr_eq(t.end.answer.result.stream, r.stream);
	jsl_stream_close(server, 0);
	jsl_stream_unref(r.stream);
	jsl_blob_unref(r.data);
}

START_TEST(w21_a_handshake_is_repeated_and_its_last_bytes_are_not_recalled)
{
	struct jsl_invocation *invocation;
	struct jsl_stream_writer *client;
	unsigned i;

	begin(2);
	invocation = call_with_stream(JSL_CALL_WEBSOCKET, &client);
	reply(0, (struct jsl_node_reply){.err = -ECONNRESET, .sent = true});
	i = await_call();
	upgrade(i);
	ck_assert(t.end.repeated && t.sent[i].timeout_ms > 0);
	ck_assert_int_eq(jsl_stream_room(client), -EPIPE);
	jsl_invoker_cancel(invocation);
	ck_assert(is_open(i, JSL_MESSAGE_CALL));
	cancel_request(NULL, i + 1);
	jsl_stream_close(client, 0);
	finish(1);
}
END_TEST

/* ---- fan-out ---- */

static void on_each(void *arg, uint64_t worker, struct jsl_blob *data)
{
	struct jsl_fanout **cancel = arg;

	(void)worker;
	(void)data;
	t.replies++;
	if (cancel != NULL)
		jsl_fanout_cancel(*cancel);
}

static void on_done(void *arg, size_t missing)
{
	(void)arg;
	t.ends++;
	t.missing = missing;
}

static void ask_all(struct jsl_fanout **cancel)
{
	const uint8_t kind = JSL_MESSAGE_LOGS;
	struct jsl_fanout_opts opts = {
		.base = t.base,
		.cluster = &cluster,
		.request = jsl_blob_new(&kind, 1),
		.timeout_ms = 1000,
		.each = on_each,
		.done = on_done,
		.arg = cancel,
	};
	struct jsl_fanout *fanout;

	ck_assert_int_eq(jsl_fanout_start(&opts, &fanout), 0);
	jsl_blob_unref(opts.request);
	if (cancel != NULL)
		*cancel = fanout;
}

START_TEST(a_fanout_ends_once_and_counts_the_missing)
{
	for (unsigned workers = 0; workers < 4; workers += 3) {
		begin(workers);
		ask_all(NULL);
		ck_assert(t.n_sent == workers && t.ends == 0);
		for (unsigned i = 0; i < workers; i++)
			reply(i, (struct jsl_node_reply){.err = i == 1 ? -ETIMEDOUT : 0});
		event_base_loop(t.base, EVLOOP_NONBLOCK);
		ck_assert(t.missing == (workers > 0) && t.replies == workers - t.missing);
		finish(1);
	}
}
END_TEST

START_TEST(a_reply_may_cancel_its_fanout)
{
	for (unsigned workers = 1; workers <= 2; workers++) {
		struct jsl_fanout *fanout;

		begin(workers);
		ask_all(&fanout);
		reply(0, (struct jsl_node_reply){0});
		event_base_loop(t.base, EVLOOP_NONBLOCK);
		finish(0);
	}
}
END_TEST

START_TEST(a_call_times_out_a_minute_after_its_limits)
{
	begin(1);
	call_within("POST", 5000);
	ck_assert_uint_eq(t.sent[0].timeout_ms,
			  sent_call(0).terms.queue_wait_ms + 3000 + 60000);
	reply(0, (struct jsl_node_reply){.sent = true, .err = -ETIMEDOUT});
	await_end(JSL_ANSWER_TIMEOUT);
	finish(1);
}
END_TEST

SUITE_MAIN("invoker", w21_an_upload_has_no_timeout_and_is_never_repeated,
	   w21_a_handshake_is_repeated_and_its_last_bytes_are_not_recalled,
	   a_refused_call_goes_elsewhere_with_a_larger_part,
	   only_get_and_head_run_again_after_a_loss,
	   a_post_that_was_not_delivered_is_sent_again,
	   a_get_is_not_repeated_while_its_worker_lives,
	   full_queues_give_a_quick_refusal_with_their_reason,
	   a_call_waits_for_a_worker_with_the_feature, a_silent_worker_gets_a_ping,
	   a_cancelled_call_gets_no_callback, a_fanout_ends_once_and_counts_the_missing,
	   a_reply_may_cancel_its_fanout, a_call_times_out_a_minute_after_its_limits)
