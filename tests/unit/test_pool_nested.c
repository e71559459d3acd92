/* SPDX-License-Identifier: BSD-2-Clause */
/* Calls between functions in the pool: no target waits for its callers (W3, W8). */

#include "config.h"

#include <string.h>

#include "../lib/suite.h"
#include "app/store/model/features.h"
#include "pool_world.h"

#define DAY_MS	 86400000
#define STATS(n) jsl_pool_stats(w.pool, n)

/* All versions have services, and belong to one owner with the limit @instances_max. */
static void share_owner(uint32_t instances_max)
{
	for (size_t n = 1; n < VERSIONS; n++) {
		SETTINGS(n).owner = 1;
		SETTINGS(n).owner_instances = instances_max;
		SETTINGS(n).needs = JSL_FEATURE_SERVICES;
	}
	w.patience_ms = 500;
}

/* A worker that has room for one instance, by its memory or by the owner's limit. */
static void begin_cramped(bool by_memory)
{
	begin_with_memory(by_memory ? 100 : 10000);
	share_owner(by_memory ? 0 : 1);
}

/* A call that does not end. It has had time for the start of an instance. */
static struct call *hold(uint64_t number, unsigned flags)
{
	struct call *c = call_with(number, DAY_MS, flags);

	pass(2000);
	return c;
}

START_TEST(a_target_starts_beside_its_busy_caller)
{
	for (int by_memory = 0; by_memory <= 1; by_memory++) {
		begin_cramped(by_memory);
		hold(1, 0);
		ck_assert_int_eq(hold(2, NESTED)->outcome, RUNS);
		pass(100000);
		ck_assert_uint_eq(STATS(0).busy, 2);
	}
}
END_TEST

START_TEST(a_target_does_not_wait_for_a_caller_that_drains)
{
	for (int by_memory = 0; by_memory <= 1; by_memory++) {
		begin_cramped(by_memory);
		hold(1, 0);
		w.patience_ms = 0;
		hold(3, 0);
		ck_assert_uint_eq(STATS(1).ending, 1);
		ck_assert_int_eq(hold(2, NESTED)->outcome, RUNS);
	}
}
END_TEST

START_TEST(a_target_evicts_an_idle_instance_as_usual)
{
	begin_without_reserve(200);
	share_owner(0);
	warm(3);
	hold(1, 0);
	ck_assert_int_eq(hold(2, NESTED)->outcome, RUNS);
	ck_assert_uint_eq(instances(3), 0);
}
END_TEST

START_TEST(an_idle_guest_stops_unless_it_fits_by_then)
{
	for (unsigned fits = 0; fits <= 1; fits++) {
		struct call *outer;

		begin_cramped(true);
		SETTINGS(1).idle_ms = fits ? 1000 : DAY_MS;
		outer = hold(1, 0);
		ck_assert_int_eq(finish(call_with(2, 1, NESTED)), ANSWERED);
		outer->ends_at = w.now;
		pass(11000);
		ck_assert_uint_eq(instances(2), fits);
	}
}
END_TEST

START_TEST(a_guest_that_outgrows_the_reserve_is_evicted)
{
	begin_cramped(true);
	hold(1, 0);
	w.versions[2].used_bytes = 101 * MB;
	ck_assert_int_eq(hold(2, NESTED)->outcome, RUNS);
	ck_assert(STATS(1).busy == 1 && STATS(2).ending == 1);
}
END_TEST

START_TEST(a_chain_of_calls_ends_at_the_limit_of_its_key)
{
	begin_cramped(false);
	for (uint64_t n = 1; n <= 3; n++)
		ck_assert_int_eq(hold(n, NESTED)->outcome, RUNS);
	ck_assert_int_eq(hold(4, NESTED)->outcome, JSL_POOL_OWNER_LIMIT);
	w.patience_ms = 0;
	ck_assert_int_eq(finish(hold(4, NESTED)), JSL_POOL_WAITED);
	ck_assert_uint_eq(STATS(0).busy, 3);
}
END_TEST

START_TEST(guests_leave_half_of_the_reserve)
{
	begin_with_memory(400);
	share_owner(0);
	for (uint64_t n = 1; n <= 6; n++)
		ck_assert_int_eq(hold(n, NESTED)->outcome, RUNS);
	ck_assert_int_eq(hold(7, NESTED)->outcome, JSL_POOL_NO_MEMORY);
}
END_TEST

START_TEST(callers_that_start_leave_a_core_to_their_target)
{
	begin();
	share_owner(0);
	w.versions[1].waits_until = w.versions[2].waits_until = DAY_MS;
	hold(1, 0);
	hold(2, 0);
	ck_assert_int_eq(hold(3, NESTED)->outcome, RUNS);
}
END_TEST

SUITE_MAIN("pool_nested", a_target_starts_beside_its_busy_caller,
	   a_target_does_not_wait_for_a_caller_that_drains,
	   a_target_evicts_an_idle_instance_as_usual,
	   an_idle_guest_stops_unless_it_fits_by_then,
	   a_guest_that_outgrows_the_reserve_is_evicted,
	   a_chain_of_calls_ends_at_the_limit_of_its_key,
	   guests_leave_half_of_the_reserve,
	   callers_that_start_leave_a_core_to_their_target)
