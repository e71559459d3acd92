/* SPDX-License-Identifier: BSD-2-Clause */
/* The cores and the memory of starts (W3, W8). */

#include "config.h"

#include <string.h>

#include "../lib/suite.h"
#include "pool_world.h"

#define DAY_MS	     86400000
#define SERVER_MS    UINT64_C(12000)
#define EVICTIONS(n) w.versions[n].stops[JSL_POOL_STOP_EVICTED]

static unsigned computing(void)
{
	unsigned n = 0;

	for (const struct jvm *j = w.jvms; j < w.jvms + JVMS; j++)
		n += j->instance != NULL && j->sample_at != NEVER &&
		     j->suspended_at == 0 && j->computes_at <= w.now;
	return n;
}

/* The versions up to 20 are servers, and the others are handlers. */
static void begin_servers(bool one_owner)
{
	begin();
	w.wait_ms = 600000;
	for (uint64_t n = 1; n < VERSIONS; n++) {
		SETTINGS(n).owner = one_owner ? 1 : n;
		SETTINGS(n).server = n <= 20;
		if (SETTINGS(n).server)
			w.versions[n].start_ms = SERVER_MS;
	}
}

static void call_each(uint64_t first, uint64_t last)
{
	for (uint64_t n = first; n <= last; n++)
		call(n, 1);
	pass(1);
}

/* For how long a first call waits, in addition to its code and its start. */
static uint64_t delay_of(uint64_t number)
{
	uint64_t from = w.now;

	warm(number);
	return w.now - from - w.versions[number].start_ms - 2;
}

/* ---- cores ---- */

START_TEST(owners_take_turns_on_the_cores)
{
	struct call *c;
	uint64_t at;

	begin();
	for (uint64_t n = 1; n <= 10; n++) {
		SETTINGS(n).owner = 1 + (n > 8);
		call(n, 1);
		pass(1);
	}
	ck_assert_uint_eq(computing(), 2);
	pass(700);
	ck_assert_uint_gt(w.versions[9].starts + w.versions[10].starts, 0);
	ck_assert_uint_lt(jsl_pool_stats(w.pool, 0).idle, 6);
	at = w.now;
	c = call(11, 1);
	ck_assert_int_eq(finish(c), ANSWERED);
	ck_assert_uint_lt(w.now - at, 650);
}
END_TEST

START_TEST(a_busy_owner_does_not_keep_its_turn)
{
	struct jsl_pool_opts opts = usual_opts();

	opts.cores = 1;
	begin_with(opts);
	call(1, 1);
	pass(1);
	SETTINGS(2).owner = 1;
	call(2, 1);
	pass(1);
	for (uint64_t n = 3; n <= 10; n++) {
		SETTINGS(n).owner = 3;
		call(n, 1);
	}
	pass(1000);
	ck_assert_int_eq(w.calls[1].outcome, ANSWERED);
}
END_TEST

START_TEST(starts_that_hang_give_a_core_to_another_owner)
{
	uint64_t at;

	begin();
	for (uint64_t n = 1; n <= 4; n++) {
		SETTINGS(n).owner = 1;
		w.versions[n].start_ms = 60000;
		call(n, 1);
	}
	pass(10);
	at = w.now;
	warm(5);
	ck_assert_uint_lt(w.now - at, 350);
	ck_assert_uint_eq(computing(), 2);
}
END_TEST

START_TEST(twenty_servers_start_two_at_a_time)
{
	for (int one_owner = 0; one_owner <= 1; one_owner++) {
		begin_servers(one_owner);
		call_each(1, 20);
		pass(10);
		for (unsigned ready = 0; ready < 20; ready += 2) {
			ck_assert_uint_eq(jsl_pool_stats(w.pool, 0).starting, 2);
			ck_assert_uint_eq(jsl_pool_stats(w.pool, 0).idle, ready);
			pass(SERVER_MS);
		}
	}
}
END_TEST

START_TEST(starts_that_wait_hold_no_core_and_continue_in_turn)
{
	uint64_t back_at;

	begin_servers(true);
	back_at = w.now + 30000;
	for (uint64_t n = 1; n <= 6; n++)
		w.versions[n].waits_until = back_at;
	call_each(1, 6);
	pass(1000);
	ck_assert_uint_eq(delay_of(7), 0);
	pass(back_at - w.now + 500);
	ck_assert_uint_eq(computing(), 2);
	pass(3 * SERVER_MS);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 0).idle, 7);
}
END_TEST

START_TEST(the_open_starts_of_an_owner_have_a_limit)
{
	begin();
	SETTINGS(1).min_here = 50;
	w.versions[1].waits_until = DAY_MS;
	describe(1);
	pass(30000);
	ck_assert_uint_eq(instances(1), 34);
	ck_assert_uint_eq(delay_of(2), 0);
}
END_TEST

START_TEST(a_waiting_call_goes_before_minimums)
{
	for (int one_owner = 0; one_owner <= 1; one_owner++) {
		begin_servers(one_owner);
		for (uint64_t n = 1; n <= 19; n++) {
			SETTINGS(n).min_here = 1;
			describe(n);
		}
		pass(65000);
		ck_assert_uint_eq(delay_of(20), 0);
	}
}
END_TEST

START_TEST(a_short_start_passes_long_ones)
{
	for (int one_owner = 0; one_owner <= 1; one_owner++) {
		begin_servers(one_owner);
		call_each(1, 20);
		pass(65000);
		ck_assert_uint_eq(delay_of(21), 0);
	}
}
END_TEST

START_TEST(a_suspension_is_no_part_of_the_startup_time)
{
	begin_servers(true);
	call_each(1, 2);
	call_each(21, 22);
	pass(2 * SERVER_MS);
	ck_assert_uint_eq(w.versions[1].suspensions, 1);
	ck_assert_uint_eq(jsl_pool_room(w.pool, 1).startup_ms, SERVER_MS);
}
END_TEST

START_TEST(starts_that_spin_lose_their_cores)
{
	for (int one_owner = 0; one_owner <= 1; one_owner++) {
		begin_servers(one_owner);
		w.versions[1].start_ms = w.versions[2].start_ms = DAY_MS;
		call_each(1, 2);
		pass(31000);
		ck_assert_uint_eq(delay_of(3), 0);
		ck_assert_int_eq(finish(&w.calls[0]), JSL_POOL_WAITED);
	}
}
END_TEST

START_TEST(starts_that_keep_failing_delay_no_other)
{
	begin_servers(true);
	w.versions[1].fails = w.versions[2].fails = true;
	call_each(1, 2);
	pass(SERVER_MS + 2000);
	call_each(1, 2);
	ck_assert_uint_eq(computing(), 2);
	ck_assert_uint_eq(delay_of(3), 0);
}
END_TEST

START_TEST(endless_short_starts_do_not_starve_a_long_one)
{
	begin_servers(true);
	for (uint64_t n = 21; n <= 23; n++) {
		SETTINGS(n).idle_ms = 1;
		w.versions[n].start_ms = 2000;
	}
	for (int i = 0; i < 1100; i++) {
		call_each(21, 23);
		if (i == 0)
			call(1, 1);
		pass(500);
	}
	ck_assert_int_eq(w.calls[3].outcome, ANSWERED);
}
END_TEST

/* ---- memory ---- */

/* Version 1 is busy, and leaves less memory than the others would reserve. */
static void begin_beside_application(void)
{
	begin_with_memory(512);
	for (uint64_t n = 1; n < VERSIONS; n++) {
		SETTINGS(n).memory_bytes = 256 * MB;
		w.versions[n].used_bytes = 10 * MB;
	}
	w.versions[1].used_bytes = 345 * MB;
	call(1, DAY_MS);
	pass(5000);
}

START_TEST(small_handlers_do_not_evict_a_busy_application)
{
	begin_beside_application();
	ck_assert_uint_eq(delay_of(2), 0);
	call_each(3, 12);
	pass(5000);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).busy, 1);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 0).idle, 11);
}
END_TEST

START_TEST(a_borrower_that_is_large_evicts_once_it_is_measured)
{
	begin_beside_application();
	w.versions[2].used_bytes = 200 * MB;
	warm(2);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).ending, 1);
}
END_TEST

START_TEST(a_minimum_that_has_borrowed_evicts_nothing)
{
	begin_beside_application();
	w.versions[2].used_bytes = 200 * MB;
	SETTINGS(2).min_here = 1;
	describe(2);
	pass(60000);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).busy, 1);
	ck_assert(w.versions[2].starts == 1 && EVICTIONS(2) == 1);
}
END_TEST

START_TEST(a_borrower_that_outgrows_the_reserve_is_evicted)
{
	begin_beside_application();
	w.versions[2].used_bytes = 700 * MB;
	w.versions[2].start_ms = SERVER_MS;
	call(2, 1);
	pass(500);
	ck_assert_uint_eq(EVICTIONS(2), 1);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).busy, 1);
}
END_TEST

START_TEST(a_new_version_reserves_the_peak_of_its_predecessor)
{
	begin_beside_application();
	warm(2);
	SETTINGS(3).owner = SETTINGS(3).placement = 2;
	call_each(3, 3);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 3).memory_bytes, 10 * MB);
}
END_TEST

START_TEST(a_short_start_cannot_take_back_the_memory_that_it_has_lost)
{
	begin_without_reserve(100);
	SETTINGS(2).server = true;
	for (int n = 0; n < 20; n++)
		call(1, 1000);
	pass(1000);
	warm(2);
	ck_assert_uint_eq(w.versions[1].starts, 1);
}
END_TEST

START_TEST(starts_that_hang_give_up_memory_above_their_share)
{
	begin_without_reserve(200);
	SETTINGS(1).min_here = 2;
	w.versions[1].waits_until = DAY_MS;
	describe(1);
	pass(2000);
	ck_assert_uint_eq(delay_of(2), END_MS);
	ck_assert_uint_eq(EVICTIONS(1), 1);
}
END_TEST

SUITE_MAIN("pool_starts", owners_take_turns_on_the_cores,
	   a_busy_owner_does_not_keep_its_turn,
	   starts_that_hang_give_a_core_to_another_owner,
	   twenty_servers_start_two_at_a_time,
	   starts_that_wait_hold_no_core_and_continue_in_turn,
	   the_open_starts_of_an_owner_have_a_limit, a_waiting_call_goes_before_minimums,
	   a_short_start_passes_long_ones, a_suspension_is_no_part_of_the_startup_time,
	   starts_that_spin_lose_their_cores, starts_that_keep_failing_delay_no_other,
	   endless_short_starts_do_not_starve_a_long_one,
	   small_handlers_do_not_evict_a_busy_application,
	   a_borrower_that_is_large_evicts_once_it_is_measured,
	   a_minimum_that_has_borrowed_evicts_nothing,
	   a_borrower_that_outgrows_the_reserve_is_evicted,
	   a_new_version_reserves_the_peak_of_its_predecessor,
	   a_short_start_cannot_take_back_the_memory_that_it_has_lost,
	   starts_that_hang_give_up_memory_above_their_share)
