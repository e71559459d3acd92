/* SPDX-License-Identifier: BSD-2-Clause */
/* When a volume gets snapshots and their upkeep (V6). */

#include "config.h"

#include <jsl/volume.h>

#include "../lib/suite.h"
#include "app/volumes/agenda.h"

#define MINUTE UINT64_C(60000)
#define HOUR   (60 * MINUTE)
#define DAY    (24 * HOUR)
#define START  (20000 * DAY)

static struct jsl_agenda a;

static bool is_due(uint64_t now_ms, enum jsl_step_kind step)
{
	jsl_agenda_review(&a, now_ms, false);
	return jsl_agenda_is_due(&a, now_ms, step);
}

static void take_snapshot(uint64_t now_ms, bool has_writer)
{
	jsl_agenda_saved(&a, now_ms, 42, has_writer, false);
	jsl_agenda_added(&a, now_ms);
}

START_TEST(a_volume_with_a_writer_gets_a_snapshot_each_hour)
{
	jsl_agenda_init(&a, START, HOUR);
	take_snapshot(START, true);
	ck_assert_uint_eq(jsl_agenda_deadline(&a, START), START + HOUR);
	ck_assert(!is_due(START + HOUR - 1, JSL_STEP_SNAPSHOT));
	ck_assert(is_due(START + HOUR, JSL_STEP_SNAPSHOT));
	take_snapshot(START + HOUR, true);
	ck_assert(is_due(START + HOUR, JSL_STEP_EXPIRE));
	ck_assert(is_due(START + 2 * HOUR, JSL_STEP_SNAPSHOT));
	ck_assert(!jsl_agenda_is_overdue(&a, START + 3 * HOUR - 1));
	ck_assert(jsl_agenda_is_overdue(&a, START + 3 * HOUR));
}
END_TEST

START_TEST(a_volume_without_a_writer_needs_only_a_daily_expiry)
{
	jsl_agenda_init(&a, START, HOUR);
	take_snapshot(START, false);
	jsl_agenda_done(&a, START, JSL_STEP_EXPIRE, true);
	ck_assert(!is_due(START + DAY - 1, JSL_STEP_EXPIRE));
	ck_assert(is_due(START + DAY, JSL_STEP_EXPIRE));
	ck_assert(!jsl_agenda_is_overdue(&a, START + 9 * DAY));
	ck_assert(!is_due(START + 9 * DAY, JSL_STEP_SNAPSHOT));
	ck_assert(!is_due(START + 9 * DAY, JSL_STEP_VERIFY));
	jsl_agenda_review(&a, START + 9 * DAY, true);
	ck_assert(is_due(START + 9 * DAY + HOUR, JSL_STEP_SNAPSHOT));
}
END_TEST

START_TEST(an_empty_volume_is_examined_every_three_minutes)
{
	jsl_agenda_init(&a, START, HOUR);
	ck_assert_uint_eq(jsl_agenda_deadline(&a, START), START + 3 * MINUTE);
	jsl_agenda_saved(&a, START + 3 * MINUTE, JSL_VOLUME_EMPTY_DIGEST, true, false);
	ck_assert(!is_due(START + 6 * MINUTE - 1, JSL_STEP_SNAPSHOT));
	ck_assert(is_due(START + 6 * MINUTE, JSL_STEP_SNAPSHOT));
}
END_TEST

START_TEST(retries_back_off_from_a_minute_to_the_interval)
{
	static const uint64_t minutes[] = {1, 2, 4, 8, 16, 32, 60, 60};
	uint64_t now_ms = START;

	jsl_agenda_init(&a, START, HOUR);
	for (size_t i = 0; i < sizeof(minutes) / sizeof(*minutes); i++) {
		jsl_agenda_failed(&a, now_ms, false);
		now_ms += minutes[i] * MINUTE;
		ck_assert(!is_due(now_ms - 1, JSL_STEP_SNAPSHOT));
		ck_assert(is_due(now_ms, JSL_STEP_SNAPSHOT));
	}
	ck_assert(a.digest == 0 && !is_due(now_ms, JSL_STEP_PRUNE));
	jsl_agenda_failed(&a, now_ms, true);
	ck_assert(is_due(now_ms, JSL_STEP_PRUNE));
}
END_TEST

START_TEST(a_verification_follows_the_first_snapshot_of_a_day)
{
	jsl_agenda_init(&a, START, HOUR);
	take_snapshot(START + DAY - 1, true);
	ck_assert(!is_due(START + DAY, JSL_STEP_VERIFY));
	take_snapshot(START + DAY, true);
	ck_assert(is_due(START + DAY, JSL_STEP_VERIFY) && !a.is_suspect);
	jsl_agenda_done(&a, START + DAY, JSL_STEP_VERIFY, false);
	ck_assert(!is_due(START + DAY + HOUR - 1, JSL_STEP_VERIFY));
	ck_assert(is_due(START + DAY + HOUR, JSL_STEP_VERIFY));
	jsl_agenda_damaged(&a);
	ck_assert(!is_due(START + 3 * DAY, JSL_STEP_VERIFY));
	take_snapshot(START + 3 * DAY, true);
	ck_assert(is_due(START + 3 * DAY, JSL_STEP_VERIFY) && a.is_suspect);
}
END_TEST

START_TEST(a_clock_that_is_set_back_delays_a_snapshot_by_one_interval_at_most)
{
	jsl_agenda_init(&a, START, HOUR);
	jsl_agenda_failed(&a, START, false);
	ck_assert(!is_due(START - 300 * DAY, JSL_STEP_SNAPSHOT));
	ck_assert(is_due(START - 300 * DAY + HOUR, JSL_STEP_SNAPSHOT));
}
END_TEST

SUITE_MAIN("volume_agenda", a_volume_with_a_writer_gets_a_snapshot_each_hour,
	   a_volume_without_a_writer_needs_only_a_daily_expiry,
	   an_empty_volume_is_examined_every_three_minutes,
	   retries_back_off_from_a_minute_to_the_interval,
	   a_verification_follows_the_first_snapshot_of_a_day,
	   a_clock_that_is_set_back_delays_a_snapshot_by_one_interval_at_most)
