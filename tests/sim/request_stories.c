/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Streams from node 1 to node 0 after the faults have ended. No fault excuses a failure
 * here, so these stories check that streams do not harm each other.
 */

#include <errno.h>

#include "request_world.h"

#define DOWNLOADS 4
#define ROUNDS	  60 /* enough for a window to grow, and for each stream to have a turn */

static void run_rounds(struct world *w)
{
	for (int i = 0; i < ROUNDS; i++)
		(void)world_round_trip(w);
}

/* Sends a request, and lets the server reply. */
static struct ask *call(struct world *w, struct flow up, struct flow down)
{
	struct ask *a = program_ask(w, (struct ask){.to = 1,
						    .size = 2,
						    .deadline_us = w->now_us + IDLE_US,
						    .flows = {up, down}});

	for (int i = 0; i < ROUNDS && a->open; i++) {
		(void)world_round_trip(w);
		program_reply(w, a);
	}
	if (a->open || a->unsent || a->err != 0)
		world_fail(w, "D3, D4: streams hold up request %d", (int)(a - w->asks));
	return a;
}

static struct ask *download(struct world *w, struct source source, struct sink sink)
{
	return call(w, (struct flow){0},
		    (struct flow){.planned = true, .source = source, .sink = sink});
}

static void check_chat_passes(struct world *w, struct flow *chat)
{
	for (int i = 0; i < 5; i++) {
		chat->source.size += 100;
		source_run(&chat->source);
		while (streams_step(w))
			;
		if (chat->sent != chat->source.size)
			world_fail(w, "D3: a short frame waits for bulk data");
		(void)world_round_trip(w);
	}
}

static void check_turns(struct world *w, struct flow *const flows[DOWNLOADS])
{
	uint64_t before[DOWNLOADS];

	for (int i = 0; i < DOWNLOADS; i++)
		before[i] = flows[i]->sink.read;
	run_rounds(w);
	for (int i = 0; i < DOWNLOADS; i++)
		if (flows[i]->sink.read == before[i])
			world_fail(w, "D3: download %d gets no turn", i);
	if (flows[DOWNLOADS - 1]->window <= JSL_STREAM_WINDOW_MIN)
		world_fail(w, "D7: earlier downloads keep the whole budget");
}

static void downloads_share_a_link(struct world *w)
{
	struct ask *chat =
		download(w, (struct source){.stays_open = true}, (struct sink){0});
	struct flow *flows[DOWNLOADS];

	for (int i = 0; i < DOWNLOADS; i++) {
		struct ask *a = download(w, (struct source){.size = SOURCE_ENDLESS},
					 (struct sink){0});

		flows[i] = &a->flows[DOWN];
		run_rounds(w);
	}
	check_turns(w, flows);
	check_chat_passes(w, &chat->flows[DOWN]);
	(void)call(w, (struct flow){0}, (struct flow){0});
	for (int i = 0; i < DOWNLOADS; i++)
		sink_stop(&flows[i]->sink);
	world_finish(w);
}

static void bad_streams_harm_no_other(struct world *w)
{
	const struct source source = {.size = 2 * BUDGET};
	const struct sink stalling = {.stalls = true, .stall_at = 1};
	const struct flow good = {.planned = true, .source = source};
	const struct flow *stalled = &download(w, source, stalling)->flows[DOWN];
	struct ask *cheat = download(w, source, stalling);
	const struct ask *tunnel = call(w, good, good);

	flow_cheat(w, cheat, DOWN);
	world_settle(w);
	if (!tunnel->flows[UP].sink.complete || !tunnel->flows[DOWN].sink.complete)
		world_fail(w, "D7: a stalled or cheating stream harms another");
	if (stalled->sent > JSL_STREAM_WINDOW_MIN + 1)
		world_fail(w, "D7: a stalled stream buffers more than its window");
	world_pass_time(w, 2 * IDLE_US);
	world_finish(w);
	if (cheat->flows[DOWN].sink.err != -EPROTO)
		world_fail(w, "D7: a stream survives although it exceeds its credit");
	if (!stalled->sink.complete)
		world_fail(w, "D2: a stalled stream does not survive a long wait");
}

static void streams_leave_room_for_requests(struct world *w)
{
	const struct flow idle = {.planned = true, .source.stays_open = true};
	const struct ask one_more = {
		.to = 1, .size = 2, .deadline_us = NO_DEADLINE, .flows = {idle}};

	for (uint32_t i = 0; i < w->opts.max_streams_each; i++)
		(void)call(w, idle, idle);
	if (program_ask(w, one_more)->open)
		world_fail(w, "D4: a link has too many streams");
	(void)call(w, (struct flow){0}, (struct flow){0});
	world_finish(w);
}

/* The exit of a process may reset its connections, and lose what they buffer. */
static void a_server_without_streams_may_exit(struct world *w)
{
	const struct ask *a =
		download(w, (struct source){.size = 40000}, (struct sink){0});

	while (jsl_requests_stats(w->nodes[1].core).streams > 0 && world_round_trip(w))
		;
	net_break(w, a->link);
	world_finish(w);
	if (!a->flows[DOWN].sink.complete)
		world_fail(w, "D8: a stream no longer counts before its end has arrived");
}

void stories_run(struct world *w)
{
	downloads_share_a_link(w);
	bad_streams_harm_no_other(w);
	if (w->opts.max_streams_each < ASKS_MAX - w->n_asks - 3)
		streams_leave_room_for_requests(w);
	a_server_without_streams_may_exit(w);
}
