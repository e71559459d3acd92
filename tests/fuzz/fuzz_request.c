/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A core of lib/request with one link in each direction, whose peer sends anything. The
 * input is a sequence of steps:
 *
 *	u8 what and flags | u8 head length | u8 payload length | head
 *
 * The invariants of the core must hold, and each request of this node ends once. No
 * stream is complete without an END, and none is left at the end.
 */

#include "../lib/stream_ends.h"
#include "../lib/stream_loop.h"
#include "fuzz.h"
#include "request/requests.h"
#include "wire/frame.h"

enum { ASKING = 1, SERVING };
enum what { FROM_SERVER, FROM_ASKER, ASK, REPLY, CANCEL, TIME, ABORT, DISTURB, WHATS };
enum flag {
	WITH_STREAM = 0x08,
	OLD_PEER = 0x10, /* on a new link */
	STALLING = 0x20, /* new readers stop after one byte */
	HURRIED = 0x40,	 /* no callbacks run before the next step */
	LONG_PAYLOAD = 0x80,
};

#define LONG_FACTOR 258 /* so that a payload can exceed JSL_FLOW_DATA_MAX */
#define ENDS	    4	/* sources and sinks; a further one replaces the oldest */

struct state {
	struct jsl_requests *core;
	uint64_t now_us;
	uint64_t served; /* the last request that has arrived */
	unsigned open;
	bool serving;
	unsigned flags; /* of this step */
	struct stream_loop loop;
	struct source sources[ENDS];
	struct sink sinks[ENDS];
	unsigned n_sources, n_sinks;
	bool woken, got_end;
};

static const struct jsl_queue_node peer = {2, 1};

static int connect_to(void *arg, uint64_t to, uint64_t *ret_link)
{
	(void)arg, (void)to;
	*ret_link = ASKING;
	return 0;
}

static void send_on(void *arg, uint64_t link, const struct jsl_request_message *m)
{
	const struct state *s = arg;

	MUST(link == ASKING || s->serving);
	MUST(m->kind != (link == ASKING ? JSL_REQUEST_REFUSE : JSL_REQUEST_CANCEL));
	MUST(m->piece.len <= JSL_FLOW_DATA_MAX);
}

static void close_link(void *arg, uint64_t link)
{
	struct state *s = arg;

	s->serving &= link != SERVING;
}

static int new_stream(void *arg, struct jsl_stream **ret_s,
		      struct jsl_stream_writer **ret_w)
{
	struct state *s = arg;

	return stream_loop_new(&s->loop, ret_s, ret_w);
}

static void wake(void *arg)
{
	struct state *s = arg;

	s->woken = true;
}

static struct jsl_stream *open_source(struct state *s, size_t size)
{
	struct source *source = &s->sources[s->n_sources++ % ENDS];
	struct jsl_stream_writer *w;
	struct jsl_stream *stream;

	source_stop(source);
	*source = (struct source){.size = size};
	MUST(new_stream(s, &stream, &w) == 0);
	source_start(source, w);
	return stream;
}

static void open_sink(struct state *s, struct jsl_stream *stream)
{
	struct sink *sink = &s->sinks[s->n_sinks++ % ENDS];

	sink_stop(sink);
	*sink = (struct sink){.stalls = s->flags & STALLING, .stall_at = 1};
	sink_start(sink, stream);
}

static void disturb(struct state *s, unsigned choice)
{
	switch (choice / ENDS % 3) {
	case 0: source_stop(&s->sources[choice % ENDS]); break;
	case 1: sink_stop(&s->sinks[choice % ENDS]); break;
	default: sink_resume(&s->sinks[choice % ENDS]); break;
	}
}

static void run_streams(struct state *s)
{
	do {
		while (s->woken) {
			s->woken = false;
			jsl_requests_run_streams(s->core, s->now_us);
		}
	} while (stream_loop_step(&s->loop, 0));
	for (int i = 0; i < ENDS; i++)
		MUST(!s->sinks[i].complete || s->got_end);
}

static void receive(struct state *s, uint64_t link, const uint8_t *head, size_t len,
		    struct jsl_blob *payload)
{
	struct jsl_wire_frame frame;

	if (!s->serving) {
		s->serving = true;
		jsl_requests_accept(s->core, SERVING, peer, !(s->flags & OLD_PEER));
	}
	if (jsl_wire_frame_decode(head, len, payload, &frame) != 0)
		return;
	if (frame.type == JSL_WIRE_REQUEST) {
		s->got_end |= frame.request.flow == JSL_FLOW_END;
		(void)jsl_requests_receive(s->core, s->now_us, link, &frame.request);
	}
	jsl_wire_frame_deinit(&frame);
}

static void ask(struct state *s, struct jsl_blob *payload, struct jsl_stream *stream)
{
	uint64_t id;

	s->open += jsl_requests_ask(s->core, s->now_us, peer, payload, stream,
				    s->now_us + 300, (struct jsl_requests_caller){0},
				    &id) == 0;
	jsl_requests_connected(s->core, ASKING, peer, !(s->flags & OLD_PEER));
}

static void take_notices(struct state *s)
{
	struct jsl_requests_notice it;

	while (jsl_requests_pop(s->core, &it)) {
		s->open -= it.type == JSL_REQUESTS_ENDED;
		if (it.type == JSL_REQUESTS_ARRIVED)
			s->served = it.id;
		MUST(it.err == 0 || it.data == NULL);
		MUST(it.err == 0 || it.stream == NULL);
		if (it.stream != NULL)
			open_sink(s, it.stream);
		jsl_stream_unref(it.stream);
		jsl_blob_unref(it.data);
	}
	MUST(s->open == jsl_requests_stats(s->core).asked);
}

static void cancel(struct state *s, uint64_t id)
{
	take_notices(s);
	jsl_requests_cancel(s->core, s->now_us, id);
	MUST(s->open - jsl_requests_stats(s->core).asked <= 1);
	s->open = jsl_requests_stats(s->core).asked;
}

static void step(struct state *s, const uint8_t *at)
{
	static const uint8_t zeros[UINT8_MAX * LONG_FACTOR];
	size_t len = (size_t)at[2] * (at[0] & LONG_PAYLOAD ? LONG_FACTOR : 1);
	struct jsl_blob *payload = len > 0 ? jsl_blob_new(zeros, len) : NULL;
	struct jsl_stream *stream =
		at[0] & WITH_STREAM ? open_source(s, (size_t)at[2] * at[2]) : NULL;

	s->flags = at[0];
	switch (at[0] % WHATS) {
	case FROM_SERVER: receive(s, ASKING, at + 3, at[1], payload); break;
	case FROM_ASKER: receive(s, SERVING, at + 3, at[1], payload); break;
	case ASK: ask(s, payload, stream); break;
	case REPLY: (void)jsl_requests_reply(s->core, s->served, payload, stream); break;
	case CANCEL: cancel(s, at[2]); break;
	case ABORT: jsl_requests_abort(s->core, s->served); break;
	case DISTURB: disturb(s, at[2]); break;
	default: jsl_requests_timer(s->core, s->now_us += at[2]); break;
	}
	jsl_blob_unref(payload);
	jsl_stream_unref(stream);
	jsl_requests_check(s->core);
	if (s->flags & HURRIED)
		return;
	take_notices(s);
	run_streams(s);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const struct jsl_requests_io io = {.connect = connect_to,
						  .send = send_on,
						  .close = close_link,
						  .new_stream = new_stream,
						  .wake = wake};
	struct state s = {0};
	const struct jsl_requests_opts opts = {.io = &io,
					       .arg = &s,
					       .serves = true,
					       .max_calls = 8,
					       .max_calls_each = 8,
					       .max_streams = 3,
					       .max_streams_each = 3,
					       .budget_bytes = 64u << 10,
					       .max_bytes = 600,
					       .piece_bytes = 32,
					       .window_bytes = {128, 128, 128, 4096},
					       .idle_us = 500};

	stream_loop_init(&s.loop);
	MUST(jsl_requests_new(&s.core, &opts) == 0);
	for (size_t at = 0; at + 3 <= size && at + 3 + data[at + 1] <= size;
	     at += 3 + data[at + 1])
		step(&s, data + at);
	jsl_requests_free(s.core);
	for (int i = 0; i < ENDS; i++) {
		source_stop(&s.sources[i]);
		sink_stop(&s.sinks[i]);
	}
	MUST(s.loop.streams == 0);
	return 0;
}
