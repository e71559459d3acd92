/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The pool's replacement of instances: candidates (W14), new revisions (W9) and unhealthy
 * instances (W15).
 */

#include "config.h"

#include <string.h>

#include "../lib/suite.h"
#include "pool_world.h"

#define CANDIDATE(n) jsl_pool_candidate_number(n)
#define INFO(n)	     jsl_pool_version_info(w.pool, n)
#define assert_state(n, name)                        \
	ck_assert_int_eq(w.versions[n].report.state, \
			 STORE__CANDIDATE_REPORT__STATE__##name)

static void begin_with_reserve(uint64_t memory_mb, uint64_t reserve_mb)
{
	struct jsl_pool_opts opts = usual_opts();

	opts.memory_bytes = memory_mb * MB;
	opts.alone_bytes = 2 * opts.memory_bytes;
	opts.reserve_bytes = reserve_mb * MB;
	begin_with(opts);
}

static void send_offer(uint64_t number, struct jsl_pool_offer o)
{
	o.settings = SETTINGS(number);
	o.settings.number = CANDIDATE(number);
	o.target = number;
	ck_assert_int_eq(jsl_pool_offer(w.pool, now_us(), &o), 0);
	act();
}

static void offer(uint64_t number, uint64_t replaces)
{
	if (replaces != 0) {
		SETTINGS(number).owner = SETTINGS(replaces).owner;
		SETTINGS(number).owner_instances = SETTINGS(replaces).owner_instances;
	}
	send_offer(number, (struct jsl_pool_offer){.replaces = replaces,
						   .instances = 1,
						   .has_code = true});
}

static bool commit(uint64_t number)
{
	bool adopted =
		jsl_pool_adopt(w.pool, now_us(), CANDIDATE(number), &SETTINGS(number));

	act();
	return adopted;
}

static void release(uint64_t number, uint64_t replaces)
{
	offer(number, replaces);
	pass(1000);
	assert_state(number, READY);
	ck_assert(commit(number));
	if (replaces != 0 && replaces != number) {
		SETTINGS(replaces).current = false;
		SETTINGS(replaces).min_here = 0;
		describe(replaces);
	}
}

static void revise(uint64_t number)
{
	SETTINGS(number).revision++;
	describe(number);
	pass(300);
}

/* Makes a call that must not wait. */
static const struct call *served(uint64_t number)
{
	const struct call *c = call(number, 1);

	ck_assert_int_eq(c->outcome, RUNS);
	ck_assert(!c->pooled.cold);
	finish(c);
	return c;
}

static void set_healthy(const struct jvm *j, bool healthy)
{
	jsl_pool_set_healthy(w.pool, j->instance, healthy);
	act();
}

/* ---- candidates ---- */

START_TEST(a_commit_adopts_the_instance_and_its_code)
{
	begin();
	SETTINGS(1).min_here = 1;
	send_offer(1, (struct jsl_pool_offer){0});
	assert_state(1, UNNEEDED);
	send_offer(1, (struct jsl_pool_offer){.instances = 1});
	assert_state(1, NEEDS_CODE);
	offer(1, 0);
	assert_state(1, STARTING);
	pass(301);
	assert_state(1, READY);
	ck_assert(!commit(2));
	ck_assert(commit(1));
	served(1);
	ck_assert_uint_eq(w.versions[1].starts, 1);
	ck_assert_uint_eq(w.versions[1].fetches, 0);
	ck_assert(!jsl_pool_has(w.pool, CANDIDATE(1)));
}
END_TEST

START_TEST(no_call_reaches_a_candidate)
{
	struct call c = {.pooled = {.number = CANDIDATE(1), .part = 1}, .outcome = WAITS};

	begin();
	offer(1, 0);
	pass(1000);
	jsl_pool_call(w.pool, now_us(), &c.pooled);
	act();
	ck_assert_int_eq(c.outcome, JSL_POOL_GONE);
}
END_TEST

START_TEST(each_busy_instance_gets_a_candidate_as_far_as_memory_allows)
{
	for (uint64_t fit = 1; fit <= 4; fit++) {
		begin_with_memory(300 + 100 * fit);
		SETTINGS(1).max_here = SETTINGS(2).max_here = 3;
		load(1, 3, 1000, 3000);
		release(2, 1);
		ck_assert_uint_eq(instances(2), jsl_min(fit, 3));
	}
}
END_TEST

START_TEST(a_server_that_exits_within_two_seconds_fails_for_good)
{
	begin();
	warm(1);
	SETTINGS(2).server = true;
	offer(2, 1);
	w.jvms[1].end_at = w.now + 2299;
	pass(2298);
	assert_state(2, STARTING);
	pass(1);
	offer(2, 1);
	pass(10000);
	assert_state(2, FAILED);
	ck_assert_uint_eq(w.versions[2].starts, 1);
	ck_assert_uint_eq(INFO(1).failed_starts, 0);
	served(1);
}
END_TEST

START_TEST(a_ready_candidate_can_still_fail)
{
	begin();
	offer(1, 0);
	w.jvms[0].end_at = w.now + 1000;
	pass(1000);
	assert_state(1, FAILED);
	w.versions[2].fails = w.versions[2].unable = true;
	offer(2, 0);
	pass(1000);
	assert_state(2, UNABLE);
}
END_TEST

START_TEST(ready_instances_of_the_same_revision_count)
{
	begin();
	warm(1);
	offer(1, 1);
	assert_state(1, READY);
	ck_assert(!commit(1));
	ck_assert_uint_eq(w.versions[1].starts, 1);
	SETTINGS(1).revision = 2;
	release(1, 1);
	ck_assert_uint_eq(served(1)->revision, 2);
}
END_TEST

START_TEST(a_candidate_keeps_the_revision_that_it_started_with)
{
	begin();
	offer(1, 0);
	offer(2, 0);
	pass(1000);
	SETTINGS(1).revision = SETTINGS(2).revision = SETTINGS(2).hard_revision = 2;
	ck_assert(commit(1));
	ck_assert(jsl_pool_instance_info(w.jvms[0].instance).outdated);
	ck_assert(!commit(2));
	pass(1000);
	ck_assert_uint_eq(served(1)->revision, 2);
	ck_assert_uint_eq(instances(0), 1);
}
END_TEST

START_TEST(candidates_end_with_their_leader)
{
	begin();
	for (uint64_t n = 1; n <= 3; n++)
		offer(n, 0);
	pass(100000);
	jsl_pool_orphan_candidates(w.pool, now_us());
	pass(29000);
	ck_assert(commit(1));
	offer(2, 0);
	jsl_pool_abort_orphans(w.pool);
	pass(END_MS);
	ck_assert_uint_eq(instances(0), 2);
	jsl_pool_orphan_candidates(w.pool, now_us());
	pass(30000 + END_MS);
	ck_assert_uint_eq(instances(0), 1);
	ck_assert(!jsl_pool_has(w.pool, CANDIDATE(2)));
}
END_TEST

/* ---- the reserve ---- */

START_TEST(a_full_worker_and_a_key_at_its_limit_can_redeploy)
{
	begin_with_memory(200);
	SETTINGS(1).owner_instances = SETTINGS(1).min_here = SETTINGS(2).min_here = 1;
	warm(1);
	warm(3);
	pass(20000);
	release(2, 1);
	pass(1900);
	served(1); /* from a gateway that lags */
	pass(200);
	ck_assert_uint_eq(instances(1), 0);
	served(2);
	served(3);
}
END_TEST

START_TEST(a_large_only_instance_is_replaced)
{
	begin_with_reserve(100, 100);
	w.versions[1].used_bytes = w.versions[2].used_bytes = 190 * MB;
	warm(1);
	release(2, 1);
	pass(20000);
	served(2);
	ck_assert_uint_eq(instances(0), 1);
}
END_TEST

START_TEST(a_candidate_evicts_no_other_key)
{
	for (uint64_t reserve_mb = 99; reserve_mb <= 100; reserve_mb++) {
		begin_with_reserve(100, reserve_mb);
		warm(1);
		pass(20000);
		SETTINGS(2).min_here = 1;
		offer(2, 0);
		pass(1000);
		if (reserve_mb < 100)
			assert_state(2, NO_ROOM);
		ck_assert_int_eq(commit(2), reserve_mb == 100);
		describe(2);
		pass(20000);
		served(1);
		ck_assert_int_eq(INFO(2).shortage, JSL_POOL_NO_MEMORY);
	}
}
END_TEST

START_TEST(a_new_version_does_not_displace_one_with_an_alias)
{
	begin();
	SETTINGS(1).owner_instances = 1;
	warm(1);
	offer(2, 1);
	pass(1000);
	ck_assert(commit(2));
	pass(3000);
	ck_assert_uint_eq(instances(2), 0);
	served(1);
}
END_TEST

START_TEST(an_adopted_instance_without_calls_is_evicted_first)
{
	begin_with_memory(300);
	warm(1);
	pass(20000);
	release(2, 0);
	release(3, 0);
	warm(4);
	SETTINGS(5).min_here = 1;
	describe(5);
	pass(1000);
	served(1);
	served(5);
}
END_TEST

START_TEST(the_candidates_of_a_key_have_a_limit)
{
	begin();
	SETTINGS(1).owner_instances = 1;
	warm(1);
	for (uint64_t n = 2; n <= 4; n++) {
		offer(n, 1);
		pass(1000);
	}
	assert_state(4, WAITING);
	pass(60000);
	assert_state(4, NO_ROOM);
	served(1);
}
END_TEST

START_TEST(only_a_contested_turn_ends_after_a_minute)
{
	begin_with_memory(100);
	warm(1);
	w.versions[2].start_ms = w.versions[3].start_ms = 600000;
	offer(2, 0);
	offer(4, 2);
	offer(3, 0);
	pass(59999);
	assert_state(2, STARTING);
	assert_state(3, WAITING);
	pass(1 + END_MS);
	assert_state(2, FAILED);
	assert_state(3, STARTING);
	jsl_pool_abort(w.pool, CANDIDATE(4));
	pass(600000);
	assert_state(3, READY);
}
END_TEST

START_TEST(candidates_that_hang_leave_room_for_other_keys)
{
	begin_with_reserve(100, 200);
	warm(1);
	for (uint64_t n = 2; n <= 5; n++) {
		w.versions[n].start_ms = 600000;
		offer(n, 2);
	}
	release(6, 1);
}
END_TEST

START_TEST(candidates_that_hang_do_not_block_the_working_version)
{
	uint64_t at;

	begin();
	at = w.now;
	w.versions[2].start_ms = w.versions[3].start_ms = 600000;
	offer(2, 1);
	offer(3, 1);
	warm(1);
	ck_assert_uint_lt(w.now - at, 5500);
}
END_TEST

START_TEST(a_release_ends_the_hanging_start_of_the_old_version)
{
	begin();
	SETTINGS(1).min_here = 1;
	w.versions[1].start_ms = 600000;
	describe(1);
	release(2, 1);
	pass(END_MS);
	ck_assert_uint_eq(instances(1), 0);
}
END_TEST

START_TEST(a_call_takes_back_memory_outside_the_reserve)
{
	begin_with_reserve(100, 50);
	offer(1, 0);
	warm(2);
	assert_state(1, NO_ROOM);
}
END_TEST

/* ---- revisions ---- */

START_TEST(an_outdated_instance_serves_while_its_successors_fail)
{
	begin_with_memory(100);
	SETTINGS(1).max_here = SETTINGS(1).owner_instances = 1;
	warm(1);
	w.versions[1].fails = true;
	revise(1);
	pass(120000);
	ck_assert_uint_eq(served(1)->revision, 1);
	ck_assert_uint_eq(INFO(1).failed_starts, 7);
	w.versions[1].fails = false;
	revise(1);
	pass(100);
	ck_assert_uint_eq(served(1)->revision, 3);
	ck_assert_uint_eq(INFO(1).failed_starts, 0);
	ck_assert_uint_eq(instances(1), 1);
}
END_TEST

START_TEST(a_revision_that_the_leader_lacks_holds_up_no_other_call)
{
	const struct call *lost, *next;

	begin();
	warm(1);
	SETTINGS(1).revision++;
	lost = call(1, 1);
	SETTINGS(1).revision--; /* the store is restored */
	next = call(1, 1);
	pass(1000);
	ck_assert_int_eq(lost->outcome, JSL_POOL_NO_CODE);
	ck_assert_int_eq(next->outcome, ANSWERED);
}
END_TEST

START_TEST(the_successor_of_an_outdated_server_must_survive)
{
	begin();
	SETTINGS(1).server = true;
	warm(1);
	revise(1);
	w.jvms[1].end_at = w.now + 1500;
	pass(1500);
	ck_assert_uint_eq(served(1)->revision, 1);
	ck_assert_uint_eq(INFO(1).failed_starts, 1);
}
END_TEST

START_TEST(quick_changes_start_one_successor_at_a_time)
{
	begin();
	load(1, 3, 1000, 3000);
	w.versions[1].start_ms = 1000;
	for (int i = 0; i < 5; i++) {
		revise(1);
		ck_assert_uint_eq(instances(1), 4);
	}
	pass(3000);
	ck_assert_uint_eq(INFO(1).outdated, 0);
	ck_assert_uint_eq(instances(1), 3);
}
END_TEST

START_TEST(a_replaced_version_gets_a_successor_only_for_calls)
{
	begin();
	warm(1);
	release(2, 1);
	revise(1);
	ck_assert_uint_eq(w.versions[1].starts, 1);
	served(1);
	pass(1000);
	ck_assert_uint_eq(served(1)->revision, 2);
}
END_TEST

/* ---- health ---- */

START_TEST(an_unhealthy_instance_gets_calls_only_if_none_is_healthy)
{
	const struct call *waiting;

	begin();
	load(1, 2, 1000, 3000);
	pass(1000);
	w.versions[1].fails = true;
	set_healthy(&w.jvms[0], false);
	ck_assert_ptr_eq(call(1, 100)->jvm, &w.jvms[1]);
	waiting = call(1, 1);
	ck_assert_int_eq(waiting->outcome, WAITS);
	set_healthy(&w.jvms[1], false);
	ck_assert_int_eq(waiting->outcome, RUNS);
	pass(100000);
	ck_assert_uint_eq(INFO(1).unhealthy, 2);
	set_healthy(&w.jvms[0], true);
	set_healthy(&w.jvms[1], true);
	ck_assert_ptr_eq(served(1)->jvm, &w.jvms[0]);
	ck_assert_uint_eq(INFO(1).failed_starts, 0);
}
END_TEST

START_TEST(only_the_first_recovery_cancels_a_successor)
{
	begin();
	warm(1);
	w.versions[1].start_ms = 20000;
	for (unsigned recoveries = 1; recoveries <= 2; recoveries++) {
		set_healthy(&w.jvms[0], false);
		pass(2000);
		ck_assert_uint_eq(instances(1), 2);
		set_healthy(&w.jvms[0], true);
		pass(2000);
		ck_assert_uint_eq(instances(1), recoveries);
	}
	ck_assert_uint_eq(INFO(1).failed_starts, 0);
}
END_TEST

START_TEST(a_recovery_leaves_the_successor_that_another_instance_needs)
{
	begin();
	load(1, 2, 1000, 3000);
	pass(1000);
	w.versions[1].start_ms = 20000;
	set_healthy(&w.jvms[0], false);
	set_healthy(&w.jvms[1], false);
	pass(2000);
	set_healthy(&w.jvms[0], true);
	pass(2000);
	ck_assert_uint_eq(w.versions[1].starts, 3);
	ck_assert_uint_eq(w.versions[1].stops[JSL_POOL_STOP_SURPLUS], 0);
}
END_TEST

START_TEST(the_last_instance_outlasts_its_idle_time_while_successors_fail)
{
	for (int is_outdated = 0; is_outdated <= 1; is_outdated++) {
		unsigned starts;

		begin();
		SETTINGS(1).idle_ms = 15000;
		warm(1);
		w.versions[1].fails = true;
		if (is_outdated)
			revise(1);
		else
			set_healthy(&w.jvms[0], false);
		pass(15000);
		starts = w.versions[1].starts;
		pass(600000);
		ck_assert_uint_eq(w.versions[1].starts, starts);
		w.versions[1].fails = false;
		ck_assert_ptr_eq(served(1)->jvm, &w.jvms[0]);
		pass(20000);
		ck_assert_uint_eq(w.versions[1].starts, starts + 1);
		ck_assert_uint_eq(instances(1), 0);
	}
}
END_TEST

START_TEST(an_unused_unhealthy_instance_stays_for_a_day)
{
	begin();
	warm(1);
	w.versions[1].fails = true;
	set_healthy(&w.jvms[0], false);
	pass(86400000);
	ck_assert_uint_eq(instances(1), 1);
	pass(SETTINGS(1).idle_ms + END_MS);
	ck_assert_uint_eq(instances(1), 0);
}
END_TEST

START_TEST(repeated_replacements_back_off)
{
	begin();
	SETTINGS(1).max_here = 1;
	warm(1);
	for (int i = 0; i < 120; i++) {
		jsl_pool_degraded(w.pool, served(1)->jvm->instance);
		pass(500);
	}
	ck_assert_uint_eq(w.versions[1].stops[JSL_POOL_STOP_UNHEALTHY], 6);
}
END_TEST

START_TEST(without_room_only_an_unhealthy_instance_stays)
{
	begin_with_reserve(300, 1);
	for (uint64_t n = 1; n <= 3; n++) {
		SETTINGS(n).min_here = 1;
		warm(n);
	}
	set_healthy(&w.jvms[0], false);
	pass(10000);
	ck_assert_uint_eq(w.versions[1].starts, 1);
	set_healthy(&w.jvms[0], true);
	jsl_pool_degraded(w.pool, w.jvms[1].instance);
	pass(10000);
	ck_assert_uint_eq(w.versions[2].starts, 2);
	revise(3);
	pass(1000);
	ck_assert_uint_eq(served(3)->revision, 2);
}
END_TEST

SUITE_MAIN("pool_replace", a_commit_adopts_the_instance_and_its_code,
	   no_call_reaches_a_candidate,
	   each_busy_instance_gets_a_candidate_as_far_as_memory_allows,
	   a_server_that_exits_within_two_seconds_fails_for_good,
	   a_ready_candidate_can_still_fail, ready_instances_of_the_same_revision_count,
	   a_candidate_keeps_the_revision_that_it_started_with,
	   candidates_end_with_their_leader,
	   a_full_worker_and_a_key_at_its_limit_can_redeploy,
	   a_large_only_instance_is_replaced, a_candidate_evicts_no_other_key,
	   a_new_version_does_not_displace_one_with_an_alias,
	   an_adopted_instance_without_calls_is_evicted_first,
	   the_candidates_of_a_key_have_a_limit,
	   only_a_contested_turn_ends_after_a_minute,
	   candidates_that_hang_leave_room_for_other_keys,
	   candidates_that_hang_do_not_block_the_working_version,
	   a_release_ends_the_hanging_start_of_the_old_version,
	   a_call_takes_back_memory_outside_the_reserve,
	   an_outdated_instance_serves_while_its_successors_fail,
	   a_revision_that_the_leader_lacks_holds_up_no_other_call,
	   the_successor_of_an_outdated_server_must_survive,
	   quick_changes_start_one_successor_at_a_time,
	   a_replaced_version_gets_a_successor_only_for_calls,
	   an_unhealthy_instance_gets_calls_only_if_none_is_healthy,
	   only_the_first_recovery_cancels_a_successor,
	   a_recovery_leaves_the_successor_that_another_instance_needs,
	   the_last_instance_outlasts_its_idle_time_while_successors_fail,
	   an_unused_unhealthy_instance_stays_for_a_day, repeated_replacements_back_off,
	   without_room_only_an_unhealthy_instance_stays)
