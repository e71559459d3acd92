/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Stories that check where calls go and how soon, which random worlds cannot judge. The
 * invariants of rules.c hold in them too.
 */

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/functions/model/placement.h"
#include "base/util.h"
#include "world.h"

static const struct function plain = {
	.settings = {.concurrency = 1, .max_instances = 8, .idle_ms = 60000},
	.start_us = 400 * MS,
	.run_us = 2 * MS,
	.wait_ms = 30000,
	.get_percent = 100,
};

static struct node *gateway(struct world *w)
{
	return &w->nodes[w->n_workers];
}

static struct function *add(struct world *w, struct function f)
{
	struct function *added = function_add(w, &f);

	world_run(w, MS);
	if (f.gap_us != 0)
		clients_start(w, added);
	return added;
}

static void call(struct world *w, struct function *f, unsigned n, bool get)
{
	while (n-- > 0)
		gateway_call(w, gateway(w), f, get);
}

/* The worker at @rank in the order of the version @number. */
static struct node *worker_at(struct world *w, uint64_t number, unsigned rank)
{
	each_worker (n, w) {
		unsigned before = 0;

		each_worker (other, w)
			before += jsl_placement_score(number, other->id) >
				  jsl_placement_score(number, n->id);
		if (before == rank)
			return n;
	}
	return NULL;
}

static unsigned runs_at(struct world *w, const struct function *f, unsigned rank)
{
	return f->newest->runs[worker_at(w, f->newest->number, rank)->index];
}

static void all_answered(struct world *w, const struct function *f)
{
	expect(w, f->ends[JSL_ANSWER_ANSWERED] == f->calls, "%u of %u calls are answered",
	       f->ends[JSL_ANSWER_ANSWERED], f->calls);
}

static void none_slower(struct world *w, const struct function *f, uint64_t us)
{
	expect(w, f->slowest_us <= us, "a call takes %" PRIu64 " ms", f->slowest_us / MS);
}

/* ---- placement (W2) ---- */

/* Pairs of calls, as from a browser. */
static void quiet_stays_on_its_first_worker(struct world *w)
{
	struct function *f = add(w, plain);

	for (int i = 0; i < 100; i++) {
		call(w, f, 2, true);
		world_run(w, 300 * MS);
	}
	all_answered(w, f);
	expect(w, runs_at(w, f, 0) == f->calls, "a second worker gets calls");
	expect(w, f->newest->starts == 1, "W3: %u starts", f->newest->starts);
}

static void expect_spread(struct world *w, struct function *f)
{
	world_run(w, 20 * SECONDS);
	for (unsigned rank = 0; rank < w->n_workers; rank++)
		expect(w, runs_at(w, f, rank) > f->calls / 20,
		       "the worker at rank %u gets %u of %u calls", rank,
		       runs_at(w, f, rank), f->calls);
}

/* No call waits for a place, but the calls would need the cores of all workers. */
static void hot_spreads_over_its_workers(struct world *w)
{
	struct function f = plain;

	f.settings.concurrency = 64;
	f.run_us = 40 * MS;
	f.gap_us = 3 * MS;
	expect_spread(w, add(w, f));
}

static void slow_calls_go_where_room_is(struct world *w)
{
	struct function settings = plain, *f;

	settings.settings.max_instances = settings.settings.min_instances = 4;
	settings.run_us = 200 * MS;
	f = add(w, settings);
	world_run(w, 2 * SECONDS);
	for (int i = 0; i < 10; i++) {
		call(w, f, 4, true);
		world_run(w, SECONDS);
	}
	all_answered(w, f);
	none_slower(w, f, 250 * MS);
}

/* Another gateway has taken the only instance of the first worker for a long time. */
static void a_call_passes_a_long_one(struct world *w)
{
	struct function settings = plain, *f;

	settings.settings.max_instances = 4;
	f = add(w, settings);
	call(w, f, 1, true);
	world_run(w, SECONDS);
	f->run_us = 40 * SECONDS;
	gateway_call(w, gateway(w) + 1, f, true);
	world_run(w, SECONDS);
	f->run_us = plain.run_us;
	call(w, f, 1, true);
	world_run(w, 1500 * MS);
	expect(w, f->ends[JSL_ANSWER_ANSWERED] == 2, "the call waits for the long one");
}

/* Key 1 has used up its only instance at the first worker of @f with a long call. */
static struct function *crowd_out(struct world *w, struct function f, uint64_t us)
{
	struct function *crowded, *blocker;
	struct function slow = plain;

	w->key_instances[1] = 1;
	slow.key = f.key = 1;
	slow.settings.max_instances = f.settings.max_instances = 1;
	slow.run_us = 2 * us;
	crowded = add(w, f);
	blocker = add(w, slow);
	while (worker_at(w, blocker->newest->number, 0) != worker_at(w, 0, 0))
		function_deploy(w, blocker);
	world_run(w, 3 * SECONDS);
	call(w, blocker, 1, true);
	world_run(w, 3 * SECONDS);
	return crowded;
}

static void a_part_passes_down_and_comes_back(struct world *w)
{
	struct function *f = crowd_out(w, plain, 20 * SECONDS);

	f->gap_us = 200 * MS;
	clients_start(w, f);
	world_run(w, 10 * SECONDS);
	expect(w, runs_at(w, f, 1) > 0, "the second worker gets no part");
	world_run(w, 90 * SECONDS);
	expect(w, runs_at(w, f, 0) > 0, "the first worker never gets its part back");
}

static void an_unable_worker_passes_its_part(struct world *w)
{
	struct function settings = plain, *f;

	settings.settings.max_instances = 1;
	settings.gap_us = 100 * MS;
	worker_at(w, 0, 0)->broken = true;
	f = add(w, settings);
	world_run(w, 60 * SECONDS);
	expect(w, f->ends[JSL_ANSWER_ANSWERED] + 20 > f->calls, "calls wait or fail");
	none_slower(w, f, 2 * SECONDS);
}

/* ---- faults (W5, W9) ---- */

static struct function *add_long(struct world *w)
{
	struct function settings = plain, *f;

	settings.settings.concurrency = 4;
	settings.run_us = 40 * SECONDS;
	f = add(w, settings);
	call(w, f, 1, false);
	world_run(w, SECONDS);
	return f;
}

static void a_long_call_is_no_silence(struct world *w)
{
	struct function *f = add_long(w);

	world_run(w, 45 * SECONDS);
	all_answered(w, f);
}

static void a_stopped_gateway_blames_no_worker(struct world *w)
{
	struct function *f = add_long(w);

	node_stop(w, gateway(w));
	world_run(w, 10 * SECONDS);
	node_continue(w, gateway(w));
	world_run(w, 35 * SECONDS);
	all_answered(w, f);
}

static void a_worker_that_leaves_finishes_its_call(struct world *w)
{
	struct function *f = add_long(w);

	worker_leave(w, worker_at(w, 0, 0));
	world_run(w, 45 * SECONDS);
	all_answered(w, f);
}

static void changes_let_a_call_finish(struct world *w)
{
	struct function *f = add_long(w);
	struct version *first = f->newest;

	function_revise(w, f);
	world_run(w, 3 * SECONDS);
	function_deploy(w, f);
	version_delete(w, first);
	world_run(w, 45 * SECONDS);
	all_answered(w, f);
	expect(w, first->instances == 0, "a deleted version keeps an instance");
}

static void a_get_survives_the_cut_of_three_workers(struct world *w)
{
	struct function *f = add(w, plain);

	for (unsigned rank = 0; rank < 3; rank++)
		link_cut(w, gateway(w), worker_at(w, 0, rank), 60 * SECONDS);
	call(w, f, 1, true);
	world_run(w, 12 * SECONDS);
	all_answered(w, f);
}

static void warm_calls_need_no_leader(struct world *w)
{
	struct function settings = plain, *f;
	struct node *leader = w->leader;

	settings.gap_us = 50 * MS;
	f = add(w, settings);
	world_run(w, 2 * SECONDS);
	w->leader = NULL;
	f->slowest_us = 0;
	world_run(w, 120 * SECONDS);
	w->leader = leader;
	none_slower(w, f, 100 * MS);
}

/* ---- readiness and draining (W2, W16) ---- */

/* A call that takes longer has waited for the start of a server. */
#define PROMPT_US (500 * MS)

/* A server that is running, and gets 50 calls a second. */
static struct function *add_server(struct world *w, uint32_t min, uint32_t max)
{
	struct function settings = plain, *f;

	settings.settings.concurrency = 64;
	settings.settings.min_instances = min;
	settings.settings.max_instances = max;
	settings.settings.start_ms = 60000;
	settings.settings.idle_ms = 100000;
	settings.start_us = 24 * SECONDS;
	settings.get_percent = 50;
	f = add(w, settings);
	call(w, f, 1, true);
	world_run(w, 25 * SECONDS);
	f->slowest_us = 0;
	f->gap_us = 20 * MS;
	clients_start(w, f);
	world_run(w, SECONDS);
	return f;
}

static void all_prompt(struct world *w, struct function *f)
{
	f->gap_us = 0;
	world_run(w, 30 * SECONDS);
	all_answered(w, f);
	none_slower(w, f, PROMPT_US);
}

/* Returns as soon as @n is back, before the other nodes know that. */
static void restart(struct world *w, struct node *n)
{
	uint64_t boot = n->boot;

	worker_drain(w, n);
	while (n->boot == boot && world_run(w, MS))
		continue;
}

static void restart_all(struct world *w, struct function *f)
{
	for (unsigned i = 0; i < 4 * w->n_workers; i++)
		restart(w, &w->nodes[i % w->n_workers]);
	all_prompt(w, f);
}

static void restarts_keep_a_minimum_ready(struct world *w)
{
	restart_all(w, add_server(w, 1, 8));
}

static void restarts_keep_a_used_instance_ready(struct world *w)
{
	restart_all(w, add_server(w, 0, 8));
}

static void restarts_keep_a_single_instance_ready(struct world *w)
{
	restart_all(w, add_server(w, 0, 1));
}

static void a_returning_worker_takes_over_when_ready(struct world *w)
{
	struct function *f = add_server(w, 0, 1);
	unsigned runs;

	restart(w, worker_at(w, 0, 0));
	runs = runs_at(w, f, 0);
	world_run(w, 100 * SECONDS);
	expect(w, runs_at(w, f, 0) > runs, "the first worker gets no calls");
	expect(w, f->newest->instances == 1, "the second worker keeps its instance");
	all_prompt(w, f);
}

static void a_restarted_gateway_finds_the_instance(struct world *w)
{
	struct function *f = add_server(w, 0, 8);

	restart(w, worker_at(w, 0, 0));
	all_prompt(w, f);
	node_kill(w, gateway(w));
	node_start(w, gateway(w));
	world_run(w, SECONDS);
	call(w, f, 10, false);
	all_prompt(w, f);
	expect(w, f->newest->starts == 2, "%u starts", f->newest->starts);
}

/* W26. The steady calls last for longer than a worker keeps a surplus instance (W9). */
static void a_sleeper_stays_when_a_worker_returns(struct world *w)
{
	struct function sleepy = plain, *f;
	struct node *first;

	sleepy.settings.hibernate = true;
	sleepy.settings.max_instances = 1;
	f = add(w, sleepy);
	first = worker_at(w, f->newest->number, 0);
	node_kill(w, first);
	world_run(w, 20 * SECONDS);
	call(w, f, 1, true);
	world_run(w, 5 * SECONDS);
	node_start(w, first);
	node_kill(w, gateway(w));
	node_start(w, gateway(w));
	world_run(w, 30 * SECONDS);
	f->gap_us = 200 * MS;
	clients_start(w, f);
	world_run(w, 120 * SECONDS);
	expect(w, f->newest->starts == 1 && w->wakes == 1, "%u starts and %u wakes",
	       f->newest->starts, w->wakes);
}

static void spreading_delays_no_call(struct world *w)
{
	struct function *f = add_server(w, 0, 8);

	f->run_us = 300 * MS;
	world_run(w, 50 * SECONDS);
	expect_spread(w, f);
	all_prompt(w, f);
}

static void a_worker_of_0_3_gets_its_share(struct world *w)
{
	worker_at(w, 0, 1)->of_0_3 = true;
	each_gateway (g, w)
		gateway_members_changed(w, g);
	hot_spreads_over_its_workers(w);
}

/* Sets the health of the instances at @rank, and returns their runs in the next 3 s. */
static unsigned runs_with_health(struct world *w, const struct function *f, unsigned rank,
				 bool healthy)
{
	struct node *n = worker_at(w, 0, rank);
	unsigned runs = runs_at(w, f, rank);

	jsl_list_foreach (it, &n->instances) {
		const struct instance *i = jsl_container_of(it, struct instance, link);

		if (i->ready)
			jsl_pool_set_healthy(n->pool, i->pooled, healthy);
	}
	node_act(w, n);
	world_run(w, 3 * SECONDS);
	return runs_at(w, f, rank) - runs;
}

static void calls_prefer_a_healthy_worker(struct world *w)
{
	struct function *f = add_server(w, 2, 8);

	expect(w, runs_with_health(w, f, 0, false) == 0,
	       "an unhealthy worker gets calls");
	expect(w, runs_with_health(w, f, 0, true) > 0,
	       "a recovered worker gets no calls");
	runs_with_health(w, f, 1, false);
	expect(w, runs_with_health(w, f, 0, false) > 0, "the last resort gets no calls");
	expect(w, jsl_list_empty(&worker_at(w, 0, 2)->instances),
	       "an outage spreads the version");
	all_prompt(w, f);
}

static void a_handover_passes_an_unable_worker(struct world *w)
{
	struct function *f = add_server(w, 0, 8);

	f->start_us = 4 * SECONDS;
	worker_at(w, 0, 1)->broken = true;
	restart(w, worker_at(w, 0, 0));
	all_prompt(w, f);
}

static void workers_that_all_stop_do_not_wait(struct world *w)
{
	add_server(w, 3, 8);
	each_worker (n, w)
		worker_drain(w, n);
	world_run(w, 200 * MS);
	each_worker (n, w)
		expect(w, n->left, "W16: worker %" PRIu64 " waits in vain", n->id);
}

static void an_unused_instance_gets_no_successor(struct world *w)
{
	struct function *f = add_server(w, 0, 8);

	f->gap_us = 0;
	f->start_us = SECONDS;
	world_run(w, 59 * SECONDS);
	restart(w, worker_at(w, 0, 0));
	expect(w, f->newest->starts == 2, "W16: a used instance gets no successor");
	world_run(w, 60 * SECONDS);
	restart(w, worker_at(w, 0, 1));
	expect(w, f->newest->starts == 2, "W16: an unused instance gets a successor");
}

/* ---- the pool (W3, W8), on one worker ---- */

static void full_cores_get_no_further_instance(struct world *w)
{
	struct function settings = plain, *f;

	settings.handler = SPINS;
	settings.settings.concurrency = 8;
	settings.run_us = WALL_US;
	f = add(w, settings);
	call(w, f, 8, true);
	world_run(w, SECONDS);
	call(w, f, 16, true);
	world_run(w, 900 * MS);
	expect(w, f->newest->starts == 1, "W3: %u starts", f->newest->starts);
}

static void keys_take_turns_to_start(struct world *w)
{
	struct function settings = plain, *modest;

	settings.settings.idle_ms = 1000;
	modest = add(w, settings);
	call(w, modest, 1, true);
	world_run(w, 3 * SECONDS);
	settings.key = 1;
	settings.start_us = 2 * SECONDS;
	while (w->n_functions < FUNCTIONS_MAX)
		call(w, add(w, settings), 1, true);
	world_run(w, SECONDS);
	call(w, modest, 1, true);
	world_run(w, SECONDS);
	all_answered(w, modest);
}

static void a_flood_leaves_room_in_the_queue(struct world *w)
{
	struct function settings = plain, *modest = add(w, plain), *flood;

	settings.key = 1;
	settings.run_us = WALL_US;
	flood = add(w, settings);
	for (int i = 0; i < 100; i++)
		each_gateway (g, w)
			gateway_call(w, g, flood, true);
	world_run(w, 100 * MS);
	call(w, modest, 1, true);
	world_run(w, 3 * SECONDS);
	all_answered(w, modest);
}

/* W25. The memory holds half of the instances. */
static void functions_take_turns_to_sleep(struct world *w)
{
	struct function rare = plain;

	rare.settings.hibernate = true;
	rare.gap_us = 6 * SECONDS;
	for (unsigned n = 0; n < FUNCTIONS_MAX; n++) {
		rare.key = n % KEYS;
		add(w, rare);
	}
	world_run(w, 120 * SECONDS);
	for (unsigned n = 0; n < FUNCTIONS_MAX; n++) {
		expect(w, w->versions[n].starts == 1, "version %u starts again", n);
		none_slower(w, &w->functions[n], 10 * SECONDS);
	}
}

/* The reservations of one key's sleeping constructors hold all of the memory. */
static void slow_starts_give_way(struct world *w)
{
	struct function settings = plain, *modest = add(w, plain);

	settings.key = 1;
	settings.start_us = 60 * SECONDS;
	settings.settings.min_instances = 8;
	add(w, settings);
	world_run(w, 6 * SECONDS);
	call(w, modest, 1, true);
	world_run(w, 3 * SECONDS);
	all_answered(w, modest);
}

static void a_minimum_evicts_nothing(struct world *w)
{
	struct function settings = plain, *idle = add(w, plain);

	call(w, idle, 1, true);
	world_run(w, 15 * SECONDS);
	settings.key = 1;
	settings.settings.min_instances = 8;
	add(w, settings);
	world_run(w, 30 * SECONDS);
	expect(w, idle->newest->instances == 1, "W8: a minimum evicts");
}

/* Both keys are within their shares. */
static void a_used_instance_stays(struct world *w)
{
	struct function settings = plain, *used;

	settings.gap_us = 500 * MS;
	used = add(w, settings);
	world_run(w, 3 * SECONDS);
	settings.key = 1;
	settings.gap_us = 100 * MS;
	settings.run_us = WALL_US;
	add(w, settings);
	world_run(w, 40 * SECONDS);
	expect(w, used->newest->starts == 1,
	       "W8: a key within its share loses an instance");
}

static void instances_that_grow_are_evicted(struct world *w)
{
	struct function settings = plain;

	settings.handler = LEAKS;
	for (settings.key = 0; settings.key < KEYS; settings.key++) {
		call(w, add(w, settings), 1, true);
		world_run(w, SECONDS);
	}
	for (unsigned i = 0; i < KEYS; i++)
		call(w, &w->functions[i], 20, true);
	world_run(w, 20 * SECONDS);
}

/* ---- streams (W20) and nested calls (W8) ---- */

static struct function *add_chat(struct world *w, uint32_t max_instances,
				 uint32_t max_streams)
{
	struct function f = plain;

	f.settings.server = true;
	f.settings.concurrency = 4;
	f.settings.max_instances = max_instances;
	f.settings.max_streams = max_streams;
	f.stream_us = 80 * SECONDS;
	return add(w, f);
}

/* Makes @n calls, ten in each second. */
static void call_as(struct world *w, struct function *f, unsigned n, enum shape shape)
{
	while (n-- > 0) {
		gateway_call_as(w, gateway(w), f, true, shape, NULL);
		world_run(w, 100 * MS);
	}
}

static void expect_streams(struct world *w, const struct function *f, uint64_t after_us,
			   unsigned n)
{
	world_run(w, after_us);
	expect(w, f->streams == n, "W20: %u streams are open, not %u", f->streams, n);
}

static void streams_delay_no_page(struct world *w)
{
	struct function *f = add_chat(w, 8, 2048);

	call_as(w, f, 100, HANDSHAKE);
	call_as(w, f, 20, BUFFERED);
	expect_streams(w, f, 0, 100);
	none_slower(w, f, 100 * MS);
	expect(w, f->newest->starts == 1, "%u starts", f->newest->starts);
}

static void a_long_upload_is_no_load(struct world *w)
{
	struct function *f = add_chat(w, 8, 2048);

	call_as(w, f, 1, UPLOAD);
	world_run(w, SECONDS);
	f->run_us = 50 * MS;
	for (int i = 0; i < 90; i++) {
		for (int n = 0; n < 3; n++)
			gateway_call_as(w, gateway(w), f, true, BUFFERED, NULL);
		world_run(w, SECONDS);
	}
	all_answered(w, f);
	expect(w, f->newest->starts == 1, "%u starts", f->newest->starts);
}

static void handshakes_fill_all_workers(struct world *w)
{
	struct function *f = add_chat(w, 8, 5);

	call_as(w, f, 40, HANDSHAKE);
	expect_streams(w, f, 5 * SECONDS, 40);
	call_as(w, f, 3, HANDSHAKE);
	call_as(w, f, 5, BUFFERED);
	expect(w, f->ends[JSL_ANSWER_FULL] == 3, "W20: a handshake waits in vain");
	expect(w, f->ends[JSL_ANSWER_ANSWERED] == 5, "W20: handshakes block a page");
}

static void a_handshake_passes_an_old_worker(struct world *w)
{
	struct function *f = add_chat(w, 8, 5), *single = add_chat(w, 1, 5);

	worker_at(w, 0, 0)->of_0_3 = worker_at(w, 1, 0)->of_0_3 = true;
	gateway_members_changed(w, gateway(w));
	call_as(w, f, 1, HANDSHAKE);
	call_as(w, single, 1, HANDSHAKE);
	expect_streams(w, f, SECONDS, 1);
	expect(w, single->ends[JSL_ANSWER_FULL] == 1, "W20: a handshake waits in vain");
}

static void a_silent_worker_loses_its_streams(struct world *w)
{
	struct function *f = add_chat(w, 8, 5);

	call_as(w, f, 1, DOWNLOAD);
	expect_streams(w, f, 20 * SECONDS, 1);
	link_cut(w, gateway(w), worker_at(w, 0, 0), 60 * SECONDS);
	expect_streams(w, f, 6 * SECONDS, 0);
}

static void so_does_a_worker_that_has_left(struct world *w)
{
	struct function *f = add_chat(w, 8, 5);

	call_as(w, f, 1, DOWNLOAD);
	expect_streams(w, f, SECONDS, 1);
	link_cut(w, gateway(w), worker_at(w, 0, 0), 60 * SECONDS);
	worker_say_goodbye(w, worker_at(w, 0, 0));
	expect_streams(w, f, 7 * SECONDS, 0);
}

static void a_chain_of_calls_exceeds_the_limit_of_its_key(struct world *w)
{
	struct function settings = plain, *f = NULL;

	w->key_instances[0] = 1;
	for (int depth = 3; depth > 0; depth--) {
		settings.service = f;
		settings.is_service = depth > 1;
		f = add(w, settings);
	}
	call_as(w, f, 200, BUFFERED);
	all_answered(w, f);
	none_slower(w, f, 2 * SECONDS);
	expect(w, f->newest->starts == 1, "W8: a caller is evicted for its target");
}

#define STORY(name, ...) {#name, name, __VA_ARGS__}

static const struct story {
	const char *name;
	void (*tell)(struct world *w);
	unsigned workers;
	unsigned memory_mb; /* of each */
} all[] = {
	STORY(quiet_stays_on_its_first_worker, 4, 8192),
	STORY(hot_spreads_over_its_workers, 4, 8192),
	STORY(slow_calls_go_where_room_is, 4, 8192),
	STORY(a_call_passes_a_long_one, 4, 8192),
	STORY(a_part_passes_down_and_comes_back, 4, 8192),
	STORY(an_unable_worker_passes_its_part, 4, 8192),
	STORY(a_long_call_is_no_silence, 4, 8192),
	STORY(a_stopped_gateway_blames_no_worker, 4, 8192),
	STORY(a_worker_that_leaves_finishes_its_call, 4, 8192),
	STORY(changes_let_a_call_finish, 4, 8192),
	STORY(a_get_survives_the_cut_of_three_workers, 4, 8192),
	STORY(warm_calls_need_no_leader, 4, 8192),
	STORY(restarts_keep_a_minimum_ready, 3, 8192),
	STORY(restarts_keep_a_used_instance_ready, 3, 8192),
	STORY(restarts_keep_a_single_instance_ready, 3, 8192),
	STORY(a_returning_worker_takes_over_when_ready, 3, 8192),
	STORY(a_restarted_gateway_finds_the_instance, 3, 8192),
	STORY(a_sleeper_stays_when_a_worker_returns, 3, 8192),
	STORY(spreading_delays_no_call, 3, 8192),
	STORY(a_worker_of_0_3_gets_its_share, 3, 8192),
	STORY(calls_prefer_a_healthy_worker, 3, 8192),
	STORY(a_handover_passes_an_unable_worker, 3, 8192),
	STORY(workers_that_all_stop_do_not_wait, 3, 8192),
	STORY(an_unused_instance_gets_no_successor, 3, 8192),
	STORY(full_cores_get_no_further_instance, 1, 8192),
	STORY(keys_take_turns_to_start, 1, 8192),
	STORY(a_flood_leaves_room_in_the_queue, 1, 8192),
	STORY(functions_take_turns_to_sleep, 1, 300),
	STORY(slow_starts_give_way, 1, 300),
	STORY(a_minimum_evicts_nothing, 1, 300),
	STORY(a_used_instance_stays, 1, 300),
	STORY(instances_that_grow_are_evicted, 1, 300),
	STORY(streams_delay_no_page, 4, 8192),
	STORY(a_long_upload_is_no_load, 4, 8192),
	STORY(handshakes_fill_all_workers, 4, 8192),
	STORY(a_handshake_passes_an_old_worker, 4, 8192),
	STORY(a_silent_worker_loses_its_streams, 4, 8192),
	STORY(so_does_a_worker_that_has_left, 4, 8192),
	STORY(a_chain_of_calls_exceeds_the_limit_of_its_key, 1, 8192),
};

static bool tell(const struct story *story, bool trace)
{
	struct world *w = world_new(1, story->workers, 2);
	bool ok;

	w->trace = trace;
	w->pool_opts.memory_bytes = w->pool_opts.reserve_bytes = story->memory_mb * MB;
	cluster_start(w);
	story->tell(w);
	each_worker (n, w)
		n->broken = false;
	ok = rules_settle(w);
	printf("story %s: %s\n", story->name, ok ? "ok" : w->failure);
	world_free(w);
	return ok;
}

bool stories(const char *name, bool trace)
{
	unsigned told = 0, failed = 0;

	for (size_t i = 0; i < JSL_COUNT(all); i++) {
		if (name != NULL && strcmp(name, all[i].name) != 0)
			continue;
		told++;
		failed += !tell(&all[i], trace);
	}
	return told > 0 && failed == 0;
}
