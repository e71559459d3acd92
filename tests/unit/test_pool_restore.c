/* SPDX-License-Identifier: BSD-2-Clause */
/* The versions that a pool starts again after a restart (W28). */

#include "config.h"

#include <string.h>

#include "../lib/suite.h"
#include "pool_world.h"

#define START_MS UINT64_C(10000)
#define STATS(n) jsl_pool_stats(w.pool, n)

static struct jsl_pool_memo memos[VERSIONS];

static void begin_servers(uint64_t memory_mb)
{
	struct jsl_pool_opts opts = usual_opts();

	opts.memory_bytes = memory_mb * MB;
	opts.hibernation_bytes = 10000 * MB;
	opts.max_sleeping = 100;
	opts.max_sleep_us = UINT64_C(86400000000);
	begin_with(opts);
	for (uint64_t n = 1; n < VERSIONS; n++) {
		SETTINGS(n).server = SETTINGS(n).hibernate = true;
		w.versions[n].start_ms = START_MS;
	}
}

static void restore(uint64_t first, uint64_t last, bool asleep)
{
	for (uint64_t n = first; n <= last; n++) {
		struct jsl_pool_memo memo = {
			.number = n, .peak_bytes = 100 * MB, .asleep = asleep};

		ck_assert_int_eq(jsl_pool_describe(w.pool, now_us(), &SETTINGS(n)), 0);
		jsl_pool_restore(w.pool, now_us(), &memo);
	}
	pass(1);
}

START_TEST(the_memos_have_the_most_recently_used_version_first)
{
	begin_servers(1000);
	SETTINGS(2).idle_ms = 1000;
	SETTINGS(4).current = false;
	for (uint64_t n = 1; n <= 4; n++)
		warm(n);
	warm(1);
	call(5, 1);
	pass(10);
	ck_assert_uint_eq(jsl_pool_memos(w.pool, true, memos), 4);
	ck_assert_uint_eq(jsl_pool_memos(w.pool, false, memos), 3);
	ck_assert(memos[0].number == 1 && memos[1].number == 3 && memos[2].number == 2);
	ck_assert(!memos[1].asleep && memos[2].asleep);
	ck_assert_uint_eq(memos[2].peak_bytes, 100 * MB);
	ck_assert_uint_eq(memos[2].start_work_us, START_MS * 1000);
}
END_TEST

START_TEST(versions_return_in_their_order)
{
	begin_servers(10000);
	restore(1, 20, false);
	for (uint64_t n = 1; n < 20; n += 2) {
		ck_assert_uint_eq(instances(0), n + 1);
		ck_assert_uint_eq(STATS(n).starting + STATS(n + 1).starting, 2);
		pass(START_MS);
	}
	ck_assert_uint_eq(STATS(0).idle, 20);
}
END_TEST

START_TEST(a_second_restart_finds_the_same_memos)
{
	begin_servers(10000);
	restore(1, 6, true);
	pass(START_MS + 5000);
	ck_assert_uint_eq(jsl_pool_memos(w.pool, true, memos), 6);
	for (uint64_t n = 0; n < 6; n++)
		ck_assert(memos[n].number == n + 1 && memos[n].asleep);
}
END_TEST

START_TEST(more_sleepers_return_than_fit_into_the_memory)
{
	begin_servers(250);
	restore(1, 20, true);
	pass(15 * START_MS);
	ck_assert_uint_eq(STATS(0).sleeping, 20);
}
END_TEST

START_TEST(any_other_start_takes_the_core_and_the_memory)
{
	for (uint64_t memory_mb = 200; memory_mb <= 300; memory_mb += 100) {
		begin_servers(memory_mb);
		restore(1, 4, false);
		SETTINGS(5).min_here = 1;
		describe(5);
		pass(START_MS + 100);
		ck_assert_uint_eq(STATS(5).idle, 1);
	}
}
END_TEST

START_TEST(a_version_that_does_not_fit_is_given_up)
{
	begin_servers(150);
	warm(1);
	pass(20000);
	restore(2, 2, false);
	pass(31000);
	ck_assert(STATS(1).idle == 1 && w.versions[2].starts == 0);
	ck_assert_uint_eq(jsl_pool_memos(w.pool, true, memos), 1);
}
END_TEST

START_TEST(a_start_that_fails_is_not_repeated)
{
	begin_servers(1000);
	w.versions[1].fails = true;
	restore(1, 1, false);
	pass(10 * START_MS);
	ck_assert_uint_eq(w.versions[1].starts, 1);
}
END_TEST

SUITE_MAIN("pool_restore", the_memos_have_the_most_recently_used_version_first,
	   versions_return_in_their_order, a_second_restart_finds_the_same_memos,
	   more_sleepers_return_than_fit_into_the_memory,
	   any_other_start_takes_the_core_and_the_memory,
	   a_version_that_does_not_fit_is_given_up, a_start_that_fails_is_not_repeated)
