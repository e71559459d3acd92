/* SPDX-License-Identifier: BSD-2-Clause */
/* Background services and commands in the pool (W29, W30). */

#include "config.h"

#include <string.h>

#include "../lib/suite.h"
#include "pool_world.h"

#define HOUR_MS 3600000
#define COMMAND 2 /* its place among the versions of the world */

static void keep_running(uint32_t here, uint32_t in_all)
{
	SETTINGS(1).min_here = here;
	SETTINGS(1).min_instances = in_all;
	describe(1);
	pass(1000);
}

static void begin_service(void)
{
	begin();
	SETTINGS(1).background = true;
	keep_running(1, 1);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, 1).busy, 1);
}

/* Runs a command of the version 1. */
static uint64_t command(void)
{
	struct jsl_version_settings s = SETTINGS(1);

	s.number = jsl_pool_command_number(COMMAND);
	ck_assert_int_eq(jsl_pool_command(w.pool, now_us(), &s), 0);
	act();
	pass(1000);
	return s.number;
}

START_TEST(a_replaced_service_stops_at_once)
{
	begin_service();
	SETTINGS(1).current = false;
	keep_running(0, 0);
	ck_assert_uint_eq(w.versions[1].stops[JSL_POOL_STOP_REPLACED], 1);
}
END_TEST

START_TEST(a_service_that_moves_stays_only_for_its_successor)
{
	begin_service();
	pass(HOUR_MS);
	keep_running(0, 1);
	ck_assert_uint_eq(instances(1), 1);
	pass(10000);
	ck_assert_uint_eq(instances(1), 0);
}
END_TEST

START_TEST(a_command_is_never_idle_and_stops_with_an_abort)
{
	uint64_t number;

	begin();
	SETTINGS(1).hibernate = true;
	number = command();
	pass(HOUR_MS);
	ck_assert_uint_eq(jsl_pool_stats(w.pool, number).busy, 1);
	jsl_pool_abort(w.pool, number);
	act();
	pass(1000);
	ck_assert(!jsl_pool_has(w.pool, number));
}
END_TEST

START_TEST(a_command_is_never_repeated)
{
	for (int fails = 0; fails <= 1; fails++) {
		uint64_t number;

		begin();
		w.versions[COMMAND].fails = fails;
		w.versions[COMMAND].exits = !fails;
		number = command();
		pass(120000);
		ck_assert_uint_eq(w.versions[COMMAND].starts, 1);
		ck_assert(!jsl_pool_has(w.pool, number));
	}
}
END_TEST

START_TEST(a_command_counts_against_the_quota_and_keeps_its_slot)
{
	uint64_t number;

	begin();
	SETTINGS(1).owner_instances = 1;
	number = command();
	ck_assert_int_eq(finish(call(1, 1)), JSL_POOL_WAITED);
	ck_assert_uint_eq(instances(number), 1);
}
END_TEST

START_TEST(a_command_takes_the_slot_of_a_minimum_only_for_its_volume)
{
	for (uint64_t volume = 0; volume <= 1; volume++) {
		begin();
		SETTINGS(1).owner_instances = 1;
		SETTINGS(1).volume = volume;
		keep_running(1, 1);
		ck_assert_uint_eq(instances(command()), volume);
		ck_assert_uint_eq(instances(1), 1 - volume);
	}
}
END_TEST

SUITE_MAIN("pool_background", a_replaced_service_stops_at_once,
	   a_service_that_moves_stays_only_for_its_successor,
	   a_command_is_never_idle_and_stops_with_an_abort, a_command_is_never_repeated,
	   a_command_counts_against_the_quota_and_keeps_its_slot,
	   a_command_takes_the_slot_of_a_minimum_only_for_its_volume)
