/* SPDX-License-Identifier: BSD-2-Clause */
/* Streams of jsl/request.h between real nodes (D7, D8). */

#define _GNU_SOURCE

#include <errno.h>

#include <jsl/request.h>

#include "../lib/stream_ends.h"
#include "node_ends.h"

enum { ASKER, SERVER };

#define MIB   (1u << 20)
#define CROWD (JSL_NODE_REQUESTS_EACH_MAX + 1)

/* What the server does with a request. */
enum reaction { ECHO, REFUSE, WAIT };

/* A request with a stream, and the stream of its reply. */
struct call {
	struct source source;
	struct sink sink;
	uint64_t id;
	bool done;
	int err;
};

static struct event_base *base;
static struct jsl_node *nodes[2];
static enum reaction reaction;
static uint64_t served_id;
static unsigned n_replies;
static bool left;

static void on_request(void *arg, const struct jsl_node_request *request)
{
	struct jsl_node *const *n = arg;
	struct jsl_stream *stream = reaction == ECHO ? request->stream : NULL;

	served_id = request->id;
	if (reaction != WAIT && jsl_node_reply_stream(*n, request->id, NULL, stream) < 0)
		ck_abort_msg("cannot reply");
}

static void on_left(void *arg)
{
	(void)arg;
	left = true;
}

static void on_done(void *arg, const struct jsl_node_reply *reply)
{
	struct call *c = arg;

	c->done = true;
	c->err = reply->err;
	n_replies += reply->err == 0;
	if (reply->stream != NULL)
		sink_start(&c->sink, reply->stream);
}

static void start(bool with_secret)
{
	const struct jsl_bytes secret = {SECRET, strlen(SECRET)};
	struct jsl_addr addrs[2];

	free_addrs(addrs, 2);
	base = event_base_new();
	reaction = ECHO;
	served_id = n_replies = 0;
	for (size_t i = 0; i < 2; i++) {
		struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
		char errmsg[256] = "";

		opts.base = base;
		opts.cluster = CLUSTER;
		opts.id = i + 1;
		opts.addr = addrs[i];
		opts.join = &addrs[ASKER];
		opts.n_join = i != ASKER;
		opts.secrets = &secret;
		opts.n_secrets = with_secret;
		opts.on_request = on_request;
		opts.request_arg = &nodes[i];
		opts.callbacks.left = on_left;
		ck_assert_msg(jsl_node_new(&nodes[i], &opts, errmsg, sizeof(errmsg)) == 0,
			      "%s", errmsg);
	}
	RUN_UNTIL(base, jsl_node_infos(nodes[ASKER], NULL, 0) == 2);
}

static void free_node(size_t i)
{
	jsl_node_free(nodes[i]);
	nodes[i] = NULL;
}

/* No test leaves a stream behind. */
static void stop(void)
{
	for (size_t i = 0; i < 2; i++)
		RUN_UNTIL(base, nodes[i] == NULL || jsl_node_streams(nodes[i]) == 0);
	free_node(ASKER);
	free_node(SERVER);
	event_base_free(base);
}

static struct jsl_stream *open_source(struct source *source)
{
	struct jsl_stream_writer *w;
	struct jsl_stream *s;

	if (jsl_stream_new(&s, &w, base) < 0)
		ck_abort_msg("cannot make a stream");
	source_start(source, w);
	return s;
}

/* Takes @stream. */
static void ask_with(size_t to, struct call *c, struct jsl_stream *stream)
{
	int r = jsl_node_request_stream(nodes[ASKER], to + 1, NULL, stream, 0, on_done, c,
					&c->id);

	if (r < 0)
		ck_abort_msg("cannot ask: %s", jsl_strerror(r));
	jsl_stream_unref(stream);
}

static void ask(size_t to, struct call *c)
{
	ask_with(to, c, open_source(&c->source));
}

static void expect_echo(const struct call *c)
{
	RUN_UNTIL(base, c->done && c->sink.stream == NULL);
	ck_assert_int_eq(c->sink.err, 0);
	ck_assert(c->sink.complete && !c->sink.damaged);
	ck_assert_uint_eq(c->sink.read, c->source.size);
}

static void echo_all_sizes(size_t to, bool with_secret)
{
	static const struct source sources[] = {
		{.size = 0},
		{.size = 1},
		{.size = JSL_STREAM_WINDOW_MIN},
		{.size = 100000, .piece = 7},
		{.size = 5 * MIB + 1},
	};

	start(with_secret);
	for (size_t i = 0; i < sizeof(sources) / sizeof(sources[0]); i++) {
		struct call c = {.source = sources[i]};

		ask(to, &c);
		expect_echo(&c);
	}
	stop();
}

START_TEST(streams_of_all_sizes_come_back)
{
	echo_all_sizes(SERVER, false);
	echo_all_sizes(SERVER, true);
	echo_all_sizes(ASKER, true);
}
END_TEST

START_TEST(a_stalled_reader_stops_only_its_own_writer)
{
	struct call slow = {.source.size = 8 * MIB,
			    .sink = {.stalls = true, .stall_at = 2 * MIB}};
	struct call fast = {.source.size = 8 * MIB};

	start(false);
	ask(SERVER, &slow);
	RUN_UNTIL(base, slow.sink.read == slow.sink.stall_at);
	ask(SERVER, &fast);
	expect_echo(&fast);
	/* The bytes pass three streams: at the writer, the server and the reader. */
	ck_assert_uint_le(slow.source.written - slow.sink.read,
			  3 * JSL_STREAM_WINDOW_MAX);
	sink_resume(&slow.sink);
	expect_echo(&slow);
	stop();
}
END_TEST

START_TEST(a_refused_stream_can_go_elsewhere)
{
	struct call refused = {0}, c = {.source.size = MIB};
	struct jsl_stream *stream;

	start(false);
	reaction = REFUSE;
	stream = open_source(&c.source);
	ask_with(SERVER, &refused, jsl_stream_ref(stream));
	RUN_UNTIL(base, refused.done);
	ck_assert_uint_eq(c.source.written, 0);
	reaction = ECHO;
	ask_with(ASKER, &c, stream);
	expect_echo(&c);
	stop();
}
END_TEST

static void start_endless_echo(struct call *c)
{
	*c = (struct call){.source.size = SOURCE_ENDLESS};
	ask(SERVER, c);
	RUN_UNTIL(base, c->sink.read > MIB);
}

static void expect_cut(const struct call *c, int err)
{
	RUN_UNTIL(base, c->sink.stream == NULL && c->source.writer == NULL);
	ck_assert_int_eq(c->sink.err, err);
	ck_assert(!c->sink.damaged);
}

START_TEST(a_cut_stream_never_looks_complete)
{
	struct call c;

	start(true);
	start_endless_echo(&c);
	source_stop(&c.source);
	expect_cut(&c, -ECONNABORTED);

	start_endless_echo(&c);
	jsl_node_cancel_request(nodes[ASKER], c.id);
	expect_cut(&c, -ECONNABORTED);

	start_endless_echo(&c);
	jsl_node_abort_request(nodes[SERVER], served_id);
	expect_cut(&c, -ECONNABORTED);

	start_endless_echo(&c);
	free_node(SERVER);
	expect_cut(&c, -ECONNRESET);
	stop();
}
END_TEST

START_TEST(streams_outlive_their_node)
{
	struct call c;

	start(false);
	start_endless_echo(&c);
	free_node(ASKER);
	expect_cut(&c, -ESHUTDOWN);
	stop();
}
END_TEST

START_TEST(a_writer_learns_that_nobody_reads)
{
	struct call c;

	start(false);
	start_endless_echo(&c);
	sink_stop(&c.sink);
	RUN_UNTIL(base, c.source.cancelled);

	reaction = WAIT;
	c = (struct call){.source.size = 1};
	ask(SERVER, &c);
	RUN_UNTIL(base, c.source.cancelled);
	ck_assert(!c.done);
	jsl_node_abort_request(nodes[SERVER], served_id);
	RUN_UNTIL(base, c.done);
	ck_assert_int_eq(c.err, -ECONNABORTED);
	stop();
}
END_TEST

START_TEST(a_member_that_has_left_finishes_its_streams)
{
	struct call c;

	start(true);
	start_endless_echo(&c);
	jsl_node_leave(nodes[SERVER]);
	RUN_UNTIL(base, left);
	c.source.size = c.source.written + MIB;
	RUN_UNTIL(base, jsl_node_streams(nodes[SERVER]) == 0);
	free_node(SERVER);
	expect_echo(&c);
	stop();
}
END_TEST

START_TEST(a_crowd_of_streams_leaves_room_for_requests)
{
	static struct call calls[CROWD];
	struct call plain = {0};
	struct jsl_node_stats stats;

	start(false);
	for (unsigned i = 0; i < CROWD; i++) {
		calls[i].source = (struct source){.size = 10, .stays_open = true};
		ask(SERVER, &calls[i]);
		if (i % 1024 == 0 || i == CROWD - 1)
			RUN_UNTIL(base, calls[i].sink.read == 10);
	}
	ask_with(SERVER, &plain, NULL);
	RUN_UNTIL(base, plain.done);
	ck_assert_uint_eq(n_replies, CROWD + 1);
	ck_assert_uint_eq(jsl_node_streams(nodes[SERVER]), CROWD);
	jsl_node_stats(nodes[SERVER], &stats);
	ck_assert_uint_eq(stats.requests_served, 0);
	for (unsigned i = 0; i < CROWD; i++) {
		source_stop(&calls[i].source);
		sink_stop(&calls[i].sink);
	}
	stop();
}
END_TEST

SUITE_MAIN("node_streams", streams_of_all_sizes_come_back,
	   a_stalled_reader_stops_only_its_own_writer, a_refused_stream_can_go_elsewhere,
	   a_cut_stream_never_looks_complete, streams_outlive_their_node,
	   a_writer_learns_that_nobody_reads, a_member_that_has_left_finishes_its_streams,
	   a_crowd_of_streams_leaves_room_for_requests)
