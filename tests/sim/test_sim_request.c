/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Runs the simulator of request_world.h:
 *
 *	test_sim_request [--seed N] [--seeds N]
 *
 * A seed has random steps with faults. Then the faults end, and the cores have to answer
 * new requests in the right order, and to give up all that they hold.
 */

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "options.h"
#include "request_world.h"

#define SEEDS 200
#define STEPS 5600
#define SPARE 40 /* requests for the time after the faults */

void world_fail(const struct world *w, const char *fmt, ...)
{
	va_list ap;

	printf("seed %" PRIu64 " at %" PRIu64 " us: ", w->seed, w->now_us);
	va_start(ap, fmt);
	vprintf(fmt, ap);
	va_end(ap);
	printf("\nreplay: test_sim_request --seed %" PRIu64 "\n", w->seed);
	exit(EXIT_FAILURE);
}

/* ---- memory: the linker sends the calls of malloc() here ---- */

static struct world *starved;

void *__real_malloc(size_t size);
void *__wrap_malloc(size_t size);
void *__wrap_malloc(size_t size)
{
	return starved != NULL && world_rand(starved, 40) == 0 ? NULL
							       : __real_malloc(size);
}

void world_starve(struct world *w, bool on)
{
	starved = on && !w->healed ? w : NULL;
}

void *world_calloc(size_t size)
{
	void *p = calloc(1, size);

	if (p == NULL)
		abort();
	return p;
}

/* ---- faults ---- */

static void start_node(struct world *w, int node)
{
	struct node *n = &w->nodes[node];
	struct jsl_requests_opts opts = w->opts;

	n->w = w;
	n->boot++;
	n->serves = opts.serves = node < 2 || world_rand(w, 4) > 0;
	n->old = node == NODES - 1 && w->seed % 5 == 0;
	opts.arg = n;
	if (jsl_requests_new(&n->core, &opts) < 0)
		abort();
}

static void restart(struct world *w, int node)
{
	jsl_requests_free(w->nodes[node].core);
	net_forget(w, node);
	for (struct ask *a = w->asks; a < w->asks + w->n_asks; a++) {
		a->open &= a->from != node;
		a->served &= a->to != node;
	}
	start_node(w, node);
}

static bool waits_for(const struct world *w, int from, int to)
{
	for (const struct ask *a = w->asks; a < w->asks + w->n_asks; a++)
		if ((a->open && a->from == from && a->to == to) ||
		    (a->served && a->to == from && a->from == to))
			return true;
	return false;
}

/* Gossip may be wrong about that. */
static void declare_failed(struct world *w, int node, int other)
{
	jsl_requests_failed(w->nodes[node].core, world_name(w, other));
	program_listen(w, node);
	if (waits_for(w, node, other))
		world_fail(w, "D6: node %d still waits for failed node %d", node, other);
}

/* A connection that is still in use, if the last few have one. */
static uint64_t some_link(struct world *w)
{
	uint64_t link = 0;

	for (int i = 0; i < 8 && w->n_conns > 0; i++) {
		link = w->n_conns - world_rand(w, w->n_conns < 24 ? w->n_conns : 24);
		if (w->conns[link].has[0] || w->conns[link].has[1])
			break;
	}
	return link;
}

static void cause_fault(struct world *w)
{
	int node = (int)world_rand(w, NODES);

	switch (world_rand(w, 3)) {
	case 0: restart(w, node); break;
	case 1: declare_failed(w, node, (int)world_rand(w, NODES)); break;
	default: net_break(w, some_link(w)); break;
	}
}

/* ---- random steps ---- */

void world_pass_time(struct world *w, uint64_t us)
{
	w->now_us += us;
	for (int i = 0; i < NODES; i++) {
		if (jsl_requests_deadline(w->nodes[i].core) > w->now_us)
			continue;
		jsl_requests_timer(w->nodes[i].core, w->now_us);
		program_listen(w, i);
	}
}

static void ask_at_random(struct world *w)
{
	struct ask a = {.from = (int)world_rand(w, NODES), .deadline_us = NO_DEADLINE};

	if (w->n_asks >= ASKS_MAX - SPARE)
		return;
	a.to = (a.from + 1 + (int)world_rand(w, NODES - 1)) % NODES;
	if (a.from != 0 && world_rand(w, 2) == 0)
		a.to = 0;
	a.size = program_size(w);
	a.reply_size = world_rand(w, 10) == 0 ? 0 : program_size(w);
	if (world_rand(w, 2) == 0)
		a.deadline_us = w->now_us + world_rand(w, 2 * IDLE_US);
	if (!w->nodes[a.from].old && world_rand(w, 4) == 0)
		a.flows[UP] = flow_plan(w);
	if (!w->nodes[a.to].old && world_rand(w, a.flows[UP].planned ? 2 : 6) == 0)
		a.flows[DOWN] = flow_plan(w);
	(void)program_ask(w, a);
}

static struct ask *recent_ask(struct world *w)
{
	size_t back = world_rand(w, w->n_asks < 60 ? w->n_asks : 60);

	return &w->asks[w->n_asks > 0 ? w->n_asks - 1 - back : 0];
}

static void deliver_some(struct world *w)
{
	uint64_t link = some_link(w);
	int end = (int)world_rand(w, 2);

	world_starve(w, true);
	for (uint64_t n = world_rand(w, 8); n > 0 && net_step(w, link, end); n--)
		;
	world_starve(w, false);
}

static void step(struct world *w)
{
	uint64_t dice = world_rand(w, 280);
	int node = (int)world_rand(w, NODES);

	if (dice < 1 && w->seed % 4 != 0) {
		cause_fault(w);
	} else if (dice < 5) {
		program_cancel(w, recent_ask(w));
	} else if (dice < 30) {
		ask_at_random(w);
	} else if (dice < 80) {
		program_reply(w, recent_ask(w));
	} else if (dice < 100) {
		program_listen(w, node);
		program_check_bounds(w, node);
		jsl_requests_check(w->nodes[node].core);
	} else if (dice < 110) {
		flow_disturb(w, recent_ask(w));
	} else if (dice < 150) {
		for (uint64_t n = world_rand(w, 8); n > 0 && streams_step(w); n--)
			;
	} else {
		deliver_some(w);
	}
	world_pass_time(w, world_rand(w, 100));
}

/* ---- after the faults ---- */

bool world_round_trip(struct world *w)
{
	bool moved = false;

	for (uint64_t link = 1; link <= w->n_conns; link++)
		for (int end = 0; end < 2; end++)
			moved |= net_step(w, link, end);
	for (int i = 0; i < NODES; i++)
		program_listen(w, i);
	while (streams_step(w))
		moved = true;
	return moved;
}

void world_settle(struct world *w)
{
	while (world_round_trip(w))
		;
}

void world_finish(struct world *w)
{
	struct ask *const end = w->asks + w->n_asks;

	world_settle(w);
	for (struct ask *a = w->asks; a < end; a++) {
		if (a->open && a->deadline_us <= w->now_us)
			world_fail(w, "D1: request %d outlives its timeout",
				   (int)(a - w->asks));
		if (a->served && !a->open)
			world_fail(w, "D5: request %d is served in vain",
				   (int)(a - w->asks));
		program_reply(w, a);
	}
	world_settle(w);
	for (struct ask *a = w->asks; a < end; a++)
		if (a->open)
			world_fail(w, "D1: request %d never ends", (int)(a - w->asks));
	streams_finish(w);
}

static struct ask *ask_plainly(struct world *w, size_t size)
{
	return program_ask(
		w, (struct ask){.to = 1, .size = size, .deadline_us = NO_DEADLINE});
}

static void check_passing(struct world *w)
{
	const struct ask *large, *medium, *small;

	(void)ask_plainly(w, 2); /* opens the link */
	world_finish(w);
	large = ask_plainly(w, PAYLOAD_MAX);
	medium = ask_plainly(w, PIECE + 1);
	small = ask_plainly(w, PIECE);
	while (!(small->arrived && medium->arrived) && world_round_trip(w))
		if (large->arrived || (medium->arrived && !small->arrived))
			world_fail(w, "D3: a larger request holds up a smaller one");
	world_finish(w);
	if (!large->replied || large->err != 0 || medium->err != 0 || small->err != 0)
		world_fail(w, "a request fails after the faults");
}

/* Neither a long wait nor the failure of an earlier life ends a request. */
static void check_patience(struct world *w)
{
	const struct ask *a = ask_plainly(w, 2);
	struct jsl_queue_node earlier = world_name(w, 1);

	world_settle(w);
	world_pass_time(w, 2 * IDLE_US);
	if (!a->open)
		world_fail(w, "D2: a link with a request is closed as idle");
	earlier.boot--;
	jsl_requests_failed(w->nodes[0].core, earlier);
	world_settle(w);
	if (!a->open)
		world_fail(w, "D6: the failure of an earlier life ends a request");
	world_finish(w);
}

static void check_nothing_is_left(struct world *w)
{
	world_pass_time(w, IDLE_US);
	world_settle(w);
	for (int i = 0; i < NODES; i++) {
		struct jsl_requests_stats s = jsl_requests_stats(w->nodes[i].core);

		if (s.asked + s.served + s.replying + s.links + s.notices + s.bytes !=
			    0 ||
		    jsl_requests_deadline(w->nodes[i].core) != UINT64_MAX)
			world_fail(w, "D2: node %d keeps a link or a request", i);
		if (s.streams != 0 || s.budget_bytes != BUDGET)
			world_fail(w, "D7: node %d keeps a stream or a window", i);
	}
}

static struct jsl_requests_opts opts_of(uint64_t seed)
{
	return (struct jsl_requests_opts){
		.io = &net_io,
		.seed = seed,
		.max_calls = seed % 2 ? 12 : 1000,
		.max_calls_each = seed % 2 ? 6 : 500,
		.max_streams = seed % 2 ? 12 : 1000,
		.max_streams_each = seed % 2 ? 7 : 500,
		.max_bytes = (seed % 3 ? 3 : 100) * PAYLOAD_MAX,
		.budget_bytes = BUDGET,
		.piece_bytes = PIECE,
		.window_bytes = {WINDOW, WINDOW, 8192, 8192},
		.idle_us = IDLE_US,
	};
}

static void count_streams(const struct world *w)
{
	for (size_t i = 0; i < 2 * w->n_asks; i++) {
		const struct sink *sink = &w->asks[i / 2].flows[i % 2].sink;

		w->tally->complete += sink->complete;
		w->tally->cut += sink->err < 0;
	}
}

static uint64_t simulate(uint64_t seed, struct tally *tally)
{
	struct world *w = world_calloc(sizeof(*w));
	uint64_t hash;

	w->seed = seed;
	w->tally = tally;
	w->opts = opts_of(seed);
	jsl_rng_init(&w->rng, seed);
	stream_loop_init(&w->loop);
	for (int i = 0; i < NODES; i++)
		start_node(w, i);
	for (int i = 0; i < STEPS; i++)
		step(w);
	w->healed = true;
	world_finish(w);
	check_passing(w);
	check_patience(w);
	stories_run(w);
	check_nothing_is_left(w);
	for (int i = 0; i < NODES; i++)
		jsl_requests_free(w->nodes[i].core);
	count_streams(w);
	hash = w->hash;
	free(w);
	return hash;
}

int main(int argc, char **argv)
{
	struct tally tally = {0}, unused = {0};
	struct options o = {0};
	uint64_t first, last;

	if (!options_parse(&o, argc, argv))
		return 2;
	first = o.seed != 0 ? o.seed : 1;
	last = o.seed != 0 ? o.seed : o.seeds != 0 ? o.seeds : SEEDS;
	for (uint64_t seed = first; seed <= last; seed++) {
		uint64_t hash = simulate(seed, &tally);

		if (seed == first && simulate(seed, &unused) != hash) {
			printf("seed %" PRIu64 " has two histories\n", seed);
			return EXIT_FAILURE;
		}
	}
	printf("%" PRIu64 " seeds, %u replies, %u errors, %u complete streams, %u cut\n",
	       last - first + 1, tally.replies, tally.errors, tally.complete, tally.cut);
	return EXIT_SUCCESS;
}
