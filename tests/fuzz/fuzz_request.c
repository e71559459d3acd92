/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A core of lib/request with one link in each direction, whose peer sends anything. The
 * input is a sequence of steps:
 *
 *	u8 what | u8 head length | u8 payload length | head
 *
 * The invariants of the core must hold, and each request of this node ends once.
 */

#include "fuzz.h"
#include "request/requests.h"
#include "wire/frame.h"

enum { ASKING = 1, SERVING };
enum what { FROM_SERVER, FROM_ASKER, ASK, REPLY, CANCEL, TIME, WHATS };

struct state {
	struct jsl_requests *core;
	uint64_t now_us;
	uint64_t served; /* the last request that has arrived */
	unsigned open;
	bool serving;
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
}

static void close_link(void *arg, uint64_t link)
{
	struct state *s = arg;

	s->serving &= link != SERVING;
}

static void receive(struct state *s, uint64_t link, const uint8_t *head, size_t len,
		    struct jsl_blob *payload)
{
	struct jsl_wire_frame frame;

	if (!s->serving) {
		s->serving = true;
		jsl_requests_accept(s->core, SERVING, peer, false);
	}
	if (jsl_wire_frame_decode(head, len, payload, &frame) != 0)
		return;
	if (frame.type == JSL_WIRE_REQUEST)
		(void)jsl_requests_receive(s->core, s->now_us, link, &frame.request);
	jsl_wire_frame_deinit(&frame);
}

static void ask(struct state *s, struct jsl_blob *payload)
{
	uint64_t id;

	s->open +=
		jsl_requests_ask(s->core, s->now_us, peer, payload, NULL, s->now_us + 300,
				 (struct jsl_requests_caller){0}, &id) == 0;
	jsl_requests_connected(s->core, ASKING, peer, false);
}

static void cancel(struct state *s, uint64_t id)
{
	uint32_t before = jsl_requests_stats(s->core).asked;

	jsl_requests_cancel(s->core, s->now_us, id);
	s->open -= before - jsl_requests_stats(s->core).asked;
}

static void take_notices(struct state *s)
{
	struct jsl_requests_notice it;

	while (jsl_requests_pop(s->core, &it)) {
		s->open -= it.type == JSL_REQUESTS_ENDED;
		if (it.type == JSL_REQUESTS_ARRIVED)
			s->served = it.id;
		MUST(it.err == 0 || it.data == NULL);
		jsl_blob_unref(it.data);
	}
	MUST(s->open == jsl_requests_stats(s->core).asked);
}

static void step(struct state *s, const uint8_t *at)
{
	static const uint8_t zeros[UINT8_MAX];
	struct jsl_blob *payload = at[2] > 0 ? jsl_blob_new(zeros, at[2]) : NULL;

	switch (at[0] % WHATS) {
	case FROM_SERVER: receive(s, ASKING, at + 3, at[1], payload); break;
	case FROM_ASKER: receive(s, SERVING, at + 3, at[1], payload); break;
	case ASK: ask(s, payload); break;
	case REPLY: (void)jsl_requests_reply(s->core, s->served, payload, NULL); break;
	case CANCEL: cancel(s, at[2]); break;
	default: jsl_requests_timer(s->core, s->now_us += at[2]); break;
	}
	jsl_blob_unref(payload);
	jsl_requests_check(s->core);
	take_notices(s);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const struct jsl_requests_io io = {
		.connect = connect_to, .send = send_on, .close = close_link};
	struct state s = {0};
	const struct jsl_requests_opts opts = {.io = &io,
					       .arg = &s,
					       .serves = true,
					       .max_calls = 8,
					       .max_calls_each = 8,
					       .max_bytes = 600,
					       .piece_bytes = 32,
					       .window_bytes = {128, 128},
					       .idle_us = 500};

	MUST(jsl_requests_new(&s.core, &opts) == 0);
	for (size_t at = 0; at + 3 <= size && at + 3 + data[at + 1] <= size;
	     at += 3 + data[at + 1])
		step(&s, data + at);
	jsl_requests_free(s.core);
	return 0;
}
