/* SPDX-License-Identifier: BSD-2-Clause */
/* The pool's replacement of instances after an update of their JDK (W34). */

#include "config.h"

#include <string.h>

#include "../lib/suite.h"
#include "pool_world.h"

#define SETTLE_MS   10000
#define START_MS    5000
#define STATS(n)    jsl_pool_stats(w.pool, n)
#define REPLACED(n) w.versions[n].stops[JSL_POOL_STOP_REPLACED]

static void begin_roomy(void)
{
	struct jsl_pool_opts opts = usual_opts();

	opts.cores = 8;
	opts.reserve_bytes = opts.hibernation_bytes = opts.memory_bytes;
	opts.max_sleeping = 100;
	opts.max_sleep_us = UINT64_C(86400000000);
	begin_with(opts);
	for (uint64_t n = 1; n < VERSIONS; n++)
		w.versions[n].start_ms = START_MS;
}

static void update_jdk(void)
{
	for (const struct jvm *j = w.jvms; j < w.jvms + JVMS; j++)
		if (j->instance != NULL)
			jsl_pool_outdate(w.pool, now_us(), j->instance);
	act();
}

static unsigned count_outdated(void)
{
	unsigned n = 0;

	for (const struct jvm *j = w.jvms; j < w.jvms + JVMS; j++)
		n += j->instance != NULL && jsl_pool_instance_info(j->instance).outdated;
	return n;
}

START_TEST(two_versions_at_a_time_get_successors_once_the_jdk_has_settled)
{
	begin_roomy();
	for (uint64_t n = 1; n <= 6; n++)
		warm(n);
	update_jdk();
	pass(SETTLE_MS - 1);
	ck_assert_uint_eq(STATS(0).starting, 0);
	for (unsigned left = 6; left > 0; left -= 2) {
		pass(START_MS / 5);
		ck_assert_uint_eq(count_outdated(), left);
		ck_assert_uint_eq(STATS(0).starting, 2);
		ck_assert_uint_eq(STATS(0).idle, 6);
		pass(START_MS * 4 / 5);
	}
	pass(1000);
	ck_assert_uint_eq(count_outdated(), 0);
	ck_assert_uint_eq(instances(0), 6);
}
END_TEST

START_TEST(failing_successors_stop_no_instance_and_delay_no_other_version)
{
	begin_roomy();
	for (uint64_t n = 1; n <= 6; n++) {
		warm(n);
		w.versions[n].fails = n != 3;
	}
	update_jdk();
	pass(SETTLE_MS + 4 * START_MS);
	ck_assert_uint_eq(count_outdated(), 5);
	ck_assert_uint_eq(REPLACED(3), 1);
	ck_assert_uint_eq(STATS(0).idle, 6);
}
END_TEST

START_TEST(a_sleeper_is_replaced_by_a_sleeper)
{
	begin_roomy();
	SETTINGS(1).hibernate = true;
	warm(1);
	pass(SETTINGS(1).idle_ms + 2 * SAVE_MS);
	update_jdk();
	ck_assert_uint_eq(count_outdated(), 1);
	pass(SETTLE_MS + START_MS + 2 * SAVE_MS);
	ck_assert_uint_eq(count_outdated(), 0);
	ck_assert_uint_eq(STATS(1).sleeping, 1);
	ck_assert_uint_eq(w.versions[1].starts, 2);
}
END_TEST

START_TEST(without_a_reserve_the_old_instance_stops_first)
{
	begin_without_reserve(100);
	warm(1);
	update_jdk();
	pass(SETTLE_MS + 1000);
	ck_assert_uint_eq(count_outdated(), 0);
	ck_assert_uint_eq(STATS(1).idle, 1);
}
END_TEST

START_TEST(an_instance_with_a_volume_stops_first_when_it_is_idle)
{
	const struct call *c;

	begin_roomy();
	SETTINGS(1).volume = SETTINGS(1).max_here = 1;
	SETTINGS(1).concurrency = 2;
	warm(1);
	c = call(1, 2 * SETTLE_MS);
	update_jdk();
	pass(SETTLE_MS + 1000);
	ck_assert_int_eq(call(1, 1)->outcome, RUNS);
	ck_assert_int_eq(finish(c), ANSWERED);
	for (int ms = 0; ms < 200; ms++, pass(1))
		ck_assert_uint_le(instances(1), 1);
	ck_assert_uint_eq(REPLACED(1), 1);
	ck_assert_uint_eq(STATS(1).starting, 1);
	warm(1);
}
END_TEST

START_TEST(streams_keep_an_instance_with_a_volume_for_five_minutes)
{
	struct call *c;

	begin_roomy();
	SETTINGS(1).volume = SETTINGS(1).max_here = 1;
	warm(1);
	c = call_with(1, 3600000, HAS_STREAM);
	c->streams = true;
	update_jdk();
	pass(SETTLE_MS + 300000);
	ck_assert_int_eq(c->outcome, RUNS);
	pass(3000);
	ck_assert_int_eq(c->cut, JSL_POOL_CUT_VOLUME);
	ck_assert_uint_eq(count_outdated(), 0);
}
END_TEST

START_TEST(a_service_is_replaced_and_a_command_is_not)
{
	struct jsl_version_settings command;

	begin_roomy();
	SETTINGS(1).background = true;
	SETTINGS(1).min_instances = SETTINGS(1).min_here = 1;
	describe(1);
	command = SETTINGS(2);
	command.number = jsl_pool_command_number(2);
	command.volume = command.min_instances = 1;
	ck_assert_int_eq(jsl_pool_command(w.pool, now_us(), &command), 0);
	pass(2 * START_MS);
	update_jdk();
	pass(SETTLE_MS + 2 * START_MS);
	ck_assert_uint_eq(REPLACED(1), 1);
	ck_assert_uint_eq(instances(1), 1);
	ck_assert_uint_eq(STATS(command.number).busy, 1);
	ck_assert_uint_eq(w.versions[2].starts, 1);
}
END_TEST

/* The turn comes a second after the release, and after a call of a gateway that lags. */
static void replace_before_the_turn(void)
{
	begin_roomy();
	w.versions[1].start_ms = 500;
	warm(1);
	update_jdk();
	pass(SETTLE_MS - 1000);
	warm(1);
	SETTINGS(1).current = false;
	describe(1);
	pass(500);
	warm(1);
}

START_TEST(a_replaced_version_without_calls_gets_no_successor)
{
	replace_before_the_turn();
	pass(20000);
	ck_assert_uint_eq(instances(1), 0);
	ck_assert_uint_eq(w.versions[1].starts, 1);
}
END_TEST

START_TEST(a_replaced_version_that_is_still_called_gets_one)
{
	replace_before_the_turn();
	for (int i = 0; i < 10; i++, pass(1000))
		ck_assert_int_eq(call(1, 1)->outcome, RUNS);
	ck_assert_uint_eq(count_outdated(), 0);
	ck_assert_uint_eq(w.versions[1].starts, 2);
}
END_TEST

SUITE_MAIN("pool_renewal", two_versions_at_a_time_get_successors_once_the_jdk_has_settled,
	   failing_successors_stop_no_instance_and_delay_no_other_version,
	   a_sleeper_is_replaced_by_a_sleeper,
	   without_a_reserve_the_old_instance_stops_first,
	   an_instance_with_a_volume_stops_first_when_it_is_idle,
	   streams_keep_an_instance_with_a_volume_for_five_minutes,
	   a_service_is_replaced_and_a_command_is_not,
	   a_replaced_version_without_calls_gets_no_successor,
	   a_replaced_version_that_is_still_called_gets_one)
