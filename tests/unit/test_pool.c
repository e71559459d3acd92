/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The pool of a worker: starts, ends, memory, and neighbours (W2, W3, W8, W9).
 */

#include "config.h"

#include <string.h>

#include "base/rng.h"
#include "../lib/suite.h"
#include "pool_world.h"

/* ---- starts ---- */

START_TEST(the_first_call_is_cold_and_the_next_is_warm)
{
	struct call *c;

	begin();
	SETTINGS(1).concurrency = 4;
	c = call(1, 5);
	ck_assert_int_eq(finish(c), ANSWERED);
	ck_assert(c->pooled.cold);
	ck_assert_uint_eq(c->pooled.start_us, 300000);
	ck_assert_uint_eq(c->pooled.queue_us, 1000);
	c = call(1, 5);
	ck_assert_int_eq(c->outcome, RUNS);
	ck_assert(!c->pooled.cold);
	ck_assert_uint_eq(jsl_pool_room(w.pool, 1).places, 3);
	ck_assert_uint_eq(jsl_pool_room(w.pool, 1).instances, 1);
}
END_TEST

START_TEST(a_warm_call_leaves_the_deadline_alone)
{
	uint64_t deadline;

	begin();
	warm(1);
	pass(10000);
	deadline = jsl_pool_deadline(w.pool);
	load(1, 1, 1, 100);
	ck_assert_uint_eq(jsl_pool_deadline(w.pool), deadline);
}
END_TEST

START_TEST(a_burst_of_short_calls_starts_one_instance)
{
	begin();
	for (int i = 0; i < 64; i++)
		call(1, 2);
	pass(5000);
	ck_assert_int_eq(w.calls[63].outcome, ANSWERED);
	ck_assert_uint_eq(w.versions[1].starts, 1);
}
END_TEST

START_TEST(long_calls_get_instances_up_to_the_part)
{
	begin();
	SETTINGS(1).max_here = 3;
	for (int i = 0; i < 8; i++)
		call(1, 10000);
	pass(2000);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).busy, 3);
	ck_assert_int_eq(finish(&w.calls[7]), ANSWERED);
	ck_assert_uint_eq(w.versions[1].starts, 3);
}
END_TEST

START_TEST(a_short_queue_that_lasts_gets_an_instance)
{
	begin();
	load(1, 2, 100, 10000);
	ck_assert_uint_eq(w.versions[1].starts, 2);
}
END_TEST

START_TEST(full_cores_get_only_first_instances)
{
	begin();
	jsl_pool_set_cores_full(w.pool, true);
	load(1, 8, 500, 10000);
	ck_assert_uint_eq(w.versions[1].starts, 1);
	warm(2);
}
END_TEST

START_TEST(full_cores_get_an_instance_for_calls_that_wait_for_io)
{
	begin();
	jsl_pool_set_cores_full(w.pool, true);
	for (uint64_t n = 1; n <= 2; n++) {
		warm(n);
		call(n, 10000);
		call(n, 10000);
	}
	for (int i = 0; i < 8; i++) {
		jsl_pool_sample_cpu(now_us(), w.jvms[0].instance, now_us() / 50);
		jsl_pool_sample_cpu(now_us(), w.jvms[1].instance, now_us() / 5);
		pass(250);
	}
	ck_assert_uint_eq(instances(1), 2);
	ck_assert_uint_eq(instances(2), 1);
}
END_TEST

START_TEST(a_version_is_blocked_while_idle_calls_hold_all_slots)
{
	begin();
	SETTINGS(1).concurrency = 2;
	warm(1);
	for (int calls = 1; calls <= 2; calls++) {
		call(1, 10000);
		for (int i = 0; i < 4; i++) {
			jsl_pool_sample_cpu(now_us(), w.jvms[0].instance, 0);
			pass(250);
		}
		ck_assert(jsl_pool_version_info(w.pool, 1).blocked_on_io == (calls == 2));
	}
	jsl_pool_sample_cpu(now_us(), w.jvms[0].instance, 400000);
	ck_assert(!jsl_pool_version_info(w.pool, 1).blocked_on_io);
}
END_TEST

START_TEST(calls_go_to_the_oldest_instance_and_the_others_end)
{
	begin();
	SETTINGS(1).idle_ms = 3000;
	load(1, 4, 1000, 3000);
	ck_assert_uint_eq(instances(1), 4);
	pass(1500);
	load(1, 1, 10, 4000);
	ck_assert_uint_eq(instances(1), 1);
	ck_assert_ptr_eq(w.calls[w.n_calls - 1].jvm, w.calls[0].jvm);
}
END_TEST

START_TEST(failed_starts_have_growing_pauses)
{
	static const uint64_t pauses[] = {1, 2, 4, 8, 16, 32, 60, 60};

	begin();
	w.versions[1].fails = true;
	for (size_t i = 0; i < JSL_COUNT(pauses); i++) {
		ck_assert_int_eq(finish(call(1, 1)), JSL_POOL_START_FAILED);
		ck_assert_uint_eq(w.versions[1].starts, i + 1);
		pass(pauses[i] * 1000 - 1);
		ck_assert_int_eq(call(1, 1)->outcome, JSL_POOL_START_FAILED);
		pass(1);
	}
	w.versions[1].fails = false;
	warm(1);
}
END_TEST

START_TEST(a_failure_of_the_worker_is_a_refusal)
{
	begin();
	w.versions[1].fails = w.versions[1].unable = true;
	ck_assert_int_eq(finish(call(1, 1)), JSL_POOL_UNABLE);
}
END_TEST

START_TEST(a_failed_second_start_fails_no_call)
{
	begin();
	warm(1);
	w.versions[1].fails = true;
	call(1, 5000);
	ck_assert_int_eq(finish(call(1, 1)), ANSWERED);
	ck_assert_uint_gt(w.versions[1].starts, 1);
}
END_TEST

START_TEST(an_exit_before_the_first_call_is_a_failed_start)
{
	begin();
	w.versions[1].exits = true;
	ck_assert_int_eq(finish(call(1, 1)), JSL_POOL_START_FAILED);
	ck_assert_uint_eq(w.versions[1].starts, 1);
}
END_TEST

/* ---- minimums and idleness ---- */

START_TEST(scales_to_zero_and_then_forgets)
{
	begin();
	SETTINGS(1).idle_ms = 5000;
	warm(1);
	pass(4999);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).idle, 1);
	pass(1 + END_MS);
	ck_assert_uint_eq(instances(1), 0);
	warm(1);
	ck_assert_uint_eq(w.versions[1].fetches, 1);
	pass(590000);
	ck_assert(jsl_pool_has(w.pool, 1));
	pass(20000);
	ck_assert(!jsl_pool_has(w.pool, 1));
	ck_assert_uint_eq(jsl_pool_deadline(w.pool), UINT64_MAX);
}
END_TEST

START_TEST(a_minimum_starts_without_a_call_and_needs_no_timer)
{
	begin();
	SETTINGS(1).min_here = 3;
	describe(1);
	pass(2000000);
	ck_assert_uint_eq(instances(1), 3);
	ck_assert_uint_eq(w.versions[1].starts, 3);
	ck_assert_uint_eq(jsl_pool_deadline(w.pool), UINT64_MAX);
	SETTINGS(1).min_here = 1;
	describe(1);
	pass(END_MS);
	ck_assert_uint_eq(instances(1), 1);
}
END_TEST

START_TEST(a_minimum_that_exits_restarts_slowly)
{
	begin();
	SETTINGS(1).min_here = 1;
	w.versions[1].exits = true;
	describe(1);
	pass(120000);
	ck_assert_uint_eq(w.versions[1].starts, 7);
}
END_TEST

START_TEST(a_smaller_part_ends_the_surplus_after_a_while)
{
	begin();
	load(1, 3, 1000, 3000);
	pass(2000);
	SETTINGS(1).max_here = 1;
	describe(1);
	pass(9000);
	ck_assert_uint_eq(instances(1), 3);
	pass(1000 + END_MS);
	ck_assert_uint_eq(instances(1), 1);
	ck_assert_uint_eq(w.versions[1].stops[JSL_POOL_STOP_SURPLUS], 2);
}
END_TEST

START_TEST(a_surplus_that_gets_calls_stays_for_the_time_of_a_start)
{
	begin();
	SETTINGS(1).start_ms = 7000;
	load(1, 2, 1000, 3000);
	SETTINGS(1).max_here = 1;
	describe(1);
	load(1, 2, 1000, 30000);
	ck_assert_uint_eq(instances(1), 2);
	load(1, 2, 1000, 4000);
	ck_assert_uint_eq(instances(1), 1);
}
END_TEST

/* ---- waiting ---- */

START_TEST(a_call_waits_for_its_time_or_its_patience)
{
	struct call *patient, *impatient;
	uint64_t at;

	begin();
	SETTINGS(1).max_here = 1;
	w.wait_ms = 100;
	w.patience_ms = 10;
	call(1, 10000);
	pass(400);
	ck_assert_int_eq(w.calls[0].outcome, RUNS);
	at = w.now;
	impatient = call(1, 1);
	w.patience_ms = 0;
	patient = call(1, 1);
	ck_assert_int_eq(finish(impatient), JSL_POOL_BUSY);
	ck_assert_uint_le(w.now - at, 30);
	ck_assert_int_eq(finish(patient), JSL_POOL_WAITED);
	ck_assert_uint_eq(w.now - at, 120);
}
END_TEST

START_TEST(warm_calls_need_no_leader)
{
	begin();
	warm(1);
	w.has_leader = false;
	w.patience_ms = 10;
	warm(1);
	ck_assert_int_eq(finish(call(2, 1)), JSL_POOL_NO_CODE);
	w.patience_ms = 0;
	call(2, 1);
	pass(10000);
	w.has_leader = true;
	ck_assert_int_eq(finish(&w.calls[3]), ANSWERED);
}
END_TEST

START_TEST(only_a_waiting_call_is_cancelled)
{
	struct call *running, *waiting;

	begin();
	warm(1);
	running = call(1, 10);
	waiting = call(1, 10);
	ck_assert(!jsl_pool_cancel(w.pool, now_us(), &running->pooled));
	ck_assert(jsl_pool_cancel(w.pool, now_us(), &waiting->pooled));
	waiting->outcome = CANCELLED;
	pass(1000);
	ck_assert_int_eq(running->outcome, ANSWERED);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 0).waiting, 0);
}
END_TEST

static void check_queue_bound(struct jsl_pool_opts opts)
{
	begin_with(opts);
	warm(3);
	for (int i = 0; i < 100; i++)
		call(1, 1);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).waiting, 20);
	ck_assert_int_eq(w.calls[100].outcome, JSL_POOL_QUEUE_FULL);
	for (int i = 0; i < 100; i++)
		call(2, 1);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 2).waiting, 10);
	ck_assert_int_eq(call(3, 1)->outcome, RUNS);
}

START_TEST(an_owner_leaves_room_in_the_queue)
{
	struct jsl_pool_opts opts = usual_opts();

	opts.waiting_calls = 40;
	check_queue_bound(opts);
	opts = usual_opts();
	opts.waiting_bytes = 40000;
	check_queue_bound(opts);
}
END_TEST

START_TEST(short_calls_go_ahead_and_come_back_in_order)
{
	struct jsl_pool_opts opts = usual_opts();
	struct call *c;

	opts.ahead = 2;
	begin_with(opts);
	for (int i = 0; i < 16; i++)
		warm(1);
	c = call(1, 100);
	for (int i = 0; i < 3; i++) {
		pass(1);
		call(1, 5);
	}
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).running, 3);
	put_back(&c[1]);
	put_back(&c[2]);
	act();
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).running, 1);
	pass(200);
	ck_assert_uint_lt(c[1].ends_at, c[2].ends_at);
	ck_assert_uint_lt(c[2].ends_at, c[3].ends_at);
}
END_TEST

/* ---- memory and keys ---- */

START_TEST(a_start_reserves_the_limit_and_later_the_peak)
{
	begin();
	SETTINGS(1).idle_ms = 1000;
	w.versions[1].used_bytes = 30 * MB;
	call(1, 1);
	pass(10);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 0).memory_bytes, 100 * MB);
	pass(5000);
	call(1, 1);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 0).memory_bytes, 30 * MB);
}
END_TEST

START_TEST(a_version_larger_than_the_memory_runs_alone)
{
	begin_with_memory(50);
	w.versions[1].used_bytes = 30 * MB;
	warm(1);
}
END_TEST

/* Owner 1 is within its share, and holds memory that version 2 lacks. */
static void begin_crowded(void)
{
	begin_without_reserve(250);
	SETTINGS(2).memory_bytes = 200 * MB;
	warm(1);
}

START_TEST(an_owner_within_its_share_loses_only_idle_instances)
{
	uint64_t at;

	begin_crowded();
	at = w.now;
	w.patience_ms = 100;
	ck_assert_int_eq(finish(call(2, 1)), JSL_POOL_NO_MEMORY);
	w.patience_ms = 0;
	warm(2);
	ck_assert_uint_ge(w.versions[2].started_at - at, 10000);
	ck_assert_uint_eq(w.versions[1].stops[JSL_POOL_STOP_EVICTED], 1);
}
END_TEST

START_TEST(a_minimum_never_evicts)
{
	begin_crowded();
	pass(20000);
	SETTINGS(2).min_here = 1;
	describe(2);
	pass(20000);
	ck_assert_uint_eq(instances(1), 1);
	ck_assert_uint_eq(instances(2), 0);
	pass(600000);
	ck_assert_uint_eq(instances(2), 1);
}
END_TEST

START_TEST(the_longest_idle_goes_first_and_a_minimum_stays)
{
	begin_without_reserve(300);
	SETTINGS(1).min_here = 1;
	for (uint64_t n = 1; n <= 3; n++)
		warm(n);
	warm(2);
	pass(20000);
	warm(4);
	ck_assert_uint_eq(instances(1) + instances(2), 2);
	ck_assert_uint_eq(instances(3), 0);
}
END_TEST

START_TEST(an_owner_above_its_share_loses_a_busy_instance_but_no_call)
{
	struct call *c;

	begin_with_memory(400);
	for (int i = 0; i < 40; i++)
		call(1, 2000);
	pass(4000);
	ck_assert_uint_eq(instances(1), 4);
	c = call(2, 1);
	ck_assert_int_eq(finish(c), ANSWERED);
	ck_assert_uint_le(c->pooled.queue_us, 2100000);
	ck_assert_uint_eq(w.versions[1].stops[JSL_POOL_STOP_EVICTED], 1);
	pass(60000);
	for (int i = 0; i < 40; i++)
		ck_assert_int_eq(w.calls[i].outcome, ANSWERED);
}
END_TEST

START_TEST(growth_evicts_the_owner_above_its_share)
{
	begin_with_memory(300);
	warm(1);
	warm(2);
	w.versions[2].used_bytes = 250 * MB;
	measure();
	pass(END_MS);
	ck_assert_uint_eq(instances(1), 1);
	ck_assert_uint_eq(instances(2), 0);
}
END_TEST

START_TEST(an_only_instance_may_grow_to_a_higher_limit)
{
	struct jsl_pool_opts opts = usual_opts();

	opts.memory_bytes = 300 * MB;
	opts.alone_bytes = 600 * MB;
	begin_with(opts);
	warm(1);
	for (uint64_t mb = 600; mb <= 601; mb++) {
		w.versions[1].used_bytes = mb * MB;
		measure();
		pass(END_MS);
		ck_assert_uint_eq(instances(1), mb == 600);
	}
}
END_TEST

START_TEST(the_functions_of_a_key_share_its_instances)
{
	begin();
	SETTINGS(1).owner_instances = SETTINGS(2).owner_instances = 2;
	SETTINGS(2).owner = 1;
	for (int i = 0; i < 40; i++)
		call(1, 1000);
	pass(3000);
	ck_assert_uint_eq(instances(0), 2);
	warm(2);
	ck_assert_uint_eq(instances(1), 1);
	ck_assert_int_eq(w.calls[39].outcome, WAITS);
	SETTINGS(1).owner_instances = SETTINGS(2).owner_instances = 1;
	describe(1);
	pass(END_MS);
	ck_assert_uint_eq(instances(0), 1);
	warm(2);
	ck_assert_int_eq(finish(&w.calls[39]), ANSWERED);
}
END_TEST

/* ---- changes ---- */

START_TEST(a_hard_revision_replaces_instances_after_their_calls)
{
	struct call *old, *new;

	begin();
	SETTINGS(1).concurrency = 2;
	warm(1);
	old = call(1, 5000);
	SETTINGS(1).revision = SETTINGS(1).hard_revision = 2;
	new = call(1, 1);
	ck_assert_int_eq(finish(new), ANSWERED);
	ck_assert_uint_eq(new->revision, 2);
	ck_assert_int_eq(finish(old), ANSWERED);
	pass(END_MS);
	ck_assert_uint_eq(instances(1), 1);
}
END_TEST

START_TEST(a_replaced_version_ends_early)
{
	begin();
	warm(1);
	SETTINGS(1).current = false;
	describe(1);
	pass(10000 + END_MS);
	ck_assert_uint_eq(w.versions[1].stops[JSL_POOL_STOP_REPLACED], 1);
	warm(1);
	pass(20000);
	ck_assert_uint_eq(instances(1), 1);
}
END_TEST

/* S29: an alias may return to a version. */
START_TEST(a_version_that_is_current_again_stays)
{
	begin();
	warm(1);
	SETTINGS(1).current = false;
	describe(1);
	SETTINGS(1).current = true;
	describe(1);
	pass(20000);
	ck_assert_uint_eq(instances(1), 1);
}
END_TEST

START_TEST(a_deleted_version_finishes_its_calls)
{
	struct call *waiting;

	begin();
	SETTINGS(1).min_here = 1;
	warm(1);
	call(1, 100);
	waiting = call(1, 100);
	w.versions[1].deleted = true;
	jsl_pool_remove(w.pool, now_us(), 1);
	ck_assert_int_eq(call(1, 1)->outcome, JSL_POOL_GONE);
	ck_assert_int_eq(finish(waiting), ANSWERED);
	pass(END_MS);
	ck_assert(!jsl_pool_has(w.pool, 1));
	ck_assert_int_eq(finish(call(1, 1)), JSL_POOL_GONE);
}
END_TEST

START_TEST(a_stopping_worker_finishes_running_calls_and_refuses_others)
{
	struct call *running, *waiting;

	begin();
	SETTINGS(1).min_here = 1;
	warm(1);
	running = call(1, 100);
	waiting = call(1, 100);
	call(2, 1);
	pass(10);
	jsl_pool_stop(w.pool, now_us());
	ck_assert_int_eq(call(1, 1)->outcome, JSL_POOL_STOPPING);
	ck_assert_int_eq(waiting->outcome, JSL_POOL_STOPPING);
	ck_assert_int_eq(finish(running), ANSWERED);
	pass(END_MS);
	ck_assert_uint_eq(instances(0), 0);
}
END_TEST

/* ---- all together ---- */

static void change_at_random(struct jsl_rng *rng, uint64_t number)
{
	struct version *v = &w.versions[number];

	switch (jsl_rng_below(rng, 8)) {
	case 0:
		v->settings.revision++;
		v->settings.hard_revision += jsl_rng_below(rng, 2);
		break;
	case 1: v->settings.min_here = (uint32_t)jsl_rng_below(rng, 3); break;
	case 2: v->settings.max_here = (uint32_t)jsl_rng_below(rng, 4); break;
	case 3: v->used_bytes = (20 + jsl_rng_below(rng, 200)) * MB; break;
	case 4: v->fails = jsl_rng_below(rng, 3) == 0; break;
	case 5: v->exits = jsl_rng_below(rng, 3) == 0; break;
	case 6: v->deleted = jsl_rng_below(rng, 3) == 0; break;
	default: w.has_leader = jsl_rng_below(rng, 3) != 0; break;
	}
	measure();
	if (v->deleted)
		jsl_pool_remove(w.pool, now_us(), number);
	else
		describe(number);
	act();
}

static void walk(uint64_t seed)
{
	struct jsl_pool_opts opts = usual_opts();
	struct jsl_rng rng;

	jsl_rng_init(&rng, seed);
	opts.memory_bytes = 500 * MB;
	opts.ahead = 2;
	begin_with(opts);
	w.wait_ms = 3000;
	for (uint64_t n = 1; n <= 6; n++) {
		SETTINGS(n).owner = n % 3;
		SETTINGS(n).owner_instances = 3;
		SETTINGS(n).concurrency = 1 + (uint32_t)n % 2;
	}
	for (int i = 0; i < 200; i++) {
		uint64_t number = 1 + jsl_rng_below(&rng, 6);

		w.patience_ms = (uint32_t)jsl_rng_below(&rng, 2) * 100;
		if (jsl_rng_below(&rng, 6) == 0)
			change_at_random(&rng, number);
		else
			call(number, jsl_rng_below(&rng, 3) * 400);
		pass(jsl_rng_below(&rng, 200));
	}
	for (size_t i = 0; i < w.n_calls; i++)
		(void)finish(&w.calls[i]);
	jsl_pool_stop(w.pool, now_us());
	pass(1000);
	demand(instances(0) == 0, "an instance outlives the stop");
}

START_TEST(each_call_ends_once_under_random_changes)
{
	for (uint64_t seed = 1; seed <= 50; seed++)
		walk(seed);
}
END_TEST

/* ---- probes (W2) ---- */

static struct jsl_message_answer probe(uint64_t number, uint32_t wanted)
{
	struct jsl_message_probe m = {.number = number, .wanted = wanted, .part = 8};
	struct jsl_message_answer answer = jsl_pool_probe(w.pool, now_us(), &m);

	act();
	return answer;
}

START_TEST(a_probe_starts_the_wanted_instances_once)
{
	begin();
	w.versions[1].settings.idle_ms = 1000;
	ck_assert_int_eq(probe(1, 0).kind, JSL_ANSWER_ANSWERED);
	ck_assert(!jsl_pool_has(w.pool, 1));
	probe(1, 3);
	pass(100);
	ck_assert(probe(1, 3).instances == 2 && probe(1, 0).ready == 0);
	pass(600);
	ck_assert(probe(1, 0).healthy == 3 && probe(1, 0).startup_ms == 300);
	pass(5000);
	ck_assert(instances(1) == 0 && w.versions[1].starts == 3);
}
END_TEST

START_TEST(a_probe_is_refused_when_no_start_is_possible)
{
	begin_without_reserve(150);
	w.versions[1].fails = true;
	probe(1, 1);
	pass(400);
	ck_assert_int_eq(probe(1, 1).refusal, JSL_REFUSAL_UNABLE);
	ck_assert_uint_eq(jsl_pool_version_info(w.pool, 1).failed_starts, 0);
	pass(1000);
	call(1, 1);
	pass(400);
	ck_assert_uint_eq(jsl_pool_version_info(w.pool, 1).failed_starts, 2);
	pass(20000);
	probe(2, 2);
	pass(400);
	ck_assert_int_eq(probe(2, 2).refusal, JSL_REFUSAL_NO_ROOM);
	ck_assert_int_eq(probe(2, 1).kind, JSL_ANSWER_ANSWERED);
	jsl_pool_stop(w.pool, now_us());
	ck_assert_int_eq(probe(3, 1).refusal, JSL_REFUSAL_UNABLE);
	ck_assert(jsl_pool_awaits_end(w.pool));
	pass(END_MS);
	ck_assert(!jsl_pool_awaits_end(w.pool));
}
END_TEST

/* The gateway has learnt of the commit before the worker. */
START_TEST(a_committed_candidate_counts_as_ready)
{
	struct jsl_pool_offer offered = {.instances = 1, .has_code = true};
	struct jsl_message_probe m = {.number = 1, .rollout = 7};
	struct jsl_pool_call c = {
		.number = 1, .rollout = 8, .wait_ms = 1000, .ready_only = true};
	struct jsl_pool_action a;

	begin();
	offered.settings = w.versions[1].settings;
	offered.settings.number = jsl_pool_candidate_number(m.rollout);
	ck_assert_int_eq(jsl_pool_offer(w.pool, now_us(), &offered), 0);
	while (jsl_pool_next(w.pool, now_us(), &a))
		if (a.kind == JSL_POOL_START)
			jsl_pool_ready(w.pool, now_us(), a.instance);
	ck_assert_uint_eq(jsl_pool_probe(w.pool, now_us(), &m).healthy, 1);
	jsl_pool_call(w.pool, now_us(), &c);
	ck_assert(jsl_pool_next(w.pool, now_us(), &a) &&
		  a.rejection == JSL_POOL_NOT_READY);
	c.rollout = m.rollout;
	jsl_pool_call(w.pool, now_us(), &c);
	ck_assert(jsl_pool_next(w.pool, now_us(), &a) && a.kind == JSL_POOL_FETCH);
	ck_assert(jsl_pool_adopt(w.pool, now_us(), offered.settings.number,
				 &w.versions[1].settings));
	ck_assert(jsl_pool_next(w.pool, now_us(), &a) && a.kind == JSL_POOL_RUN);
}
END_TEST

SUITE_MAIN("pool", a_probe_starts_the_wanted_instances_once,
	   a_probe_is_refused_when_no_start_is_possible,
	   a_committed_candidate_counts_as_ready,
	   the_first_call_is_cold_and_the_next_is_warm,
	   a_warm_call_leaves_the_deadline_alone,
	   a_burst_of_short_calls_starts_one_instance,
	   long_calls_get_instances_up_to_the_part,
	   a_short_queue_that_lasts_gets_an_instance, full_cores_get_only_first_instances,
	   full_cores_get_an_instance_for_calls_that_wait_for_io,
	   a_version_is_blocked_while_idle_calls_hold_all_slots,
	   calls_go_to_the_oldest_instance_and_the_others_end,
	   failed_starts_have_growing_pauses, a_failure_of_the_worker_is_a_refusal,
	   a_failed_second_start_fails_no_call,
	   an_exit_before_the_first_call_is_a_failed_start,
	   scales_to_zero_and_then_forgets,
	   a_minimum_starts_without_a_call_and_needs_no_timer,
	   a_minimum_that_exits_restarts_slowly,
	   a_smaller_part_ends_the_surplus_after_a_while,
	   a_surplus_that_gets_calls_stays_for_the_time_of_a_start,
	   a_call_waits_for_its_time_or_its_patience, warm_calls_need_no_leader,
	   only_a_waiting_call_is_cancelled, an_owner_leaves_room_in_the_queue,
	   short_calls_go_ahead_and_come_back_in_order,
	   a_start_reserves_the_limit_and_later_the_peak,
	   a_version_larger_than_the_memory_runs_alone,
	   an_owner_within_its_share_loses_only_idle_instances, a_minimum_never_evicts,
	   the_longest_idle_goes_first_and_a_minimum_stays,
	   an_owner_above_its_share_loses_a_busy_instance_but_no_call,
	   growth_evicts_the_owner_above_its_share,
	   an_only_instance_may_grow_to_a_higher_limit,
	   the_functions_of_a_key_share_its_instances,
	   a_hard_revision_replaces_instances_after_their_calls,
	   a_replaced_version_ends_early, a_version_that_is_current_again_stays,
	   a_deleted_version_finishes_its_calls,
	   a_stopping_worker_finishes_running_calls_and_refuses_others,
	   each_call_ends_once_under_random_changes)
