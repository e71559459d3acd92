/* SPDX-License-Identifier: BSD-2-Clause */
/* The figures of the retention (V10, V11). tests/sim/copies checks its rules. */

#include "config.h"

#include "../lib/suite.h"
#include "app/volumes/inventory.h"

#define HOUR UINT64_C(3600000)
#define DAY  (24 * HOUR)
#define NOW  (20000 * DAY + 12 * HOUR) /* a Friday */

static struct jsl_retention_entry list[1000];
static struct jsl_retention_holds holds;

/* Returns how many stay of @n snapshots of @bytes, the newest of which is from now. */
static size_t count_kept(enum jsl_retention_kind kind, size_t n, uint64_t gap_ms,
			 uint64_t bytes)
{
	const struct jsl_retention r = {
		.now_ms = NOW, .size_bytes = 100, .is_in_use = true, .holds = &holds};
	size_t kept = 0;

	for (size_t i = 0; i < n; i++)
		list[i] = (struct jsl_retention_entry){.id = (uint32_t)i + 1,
						       .kind = kind,
						       .time_ms = NOW - i * gap_ms,
						       .bytes = bytes};
	jsl_retention_judge(&r, list, n);
	for (size_t i = 0; i < n; i++)
		kept += list[i].fate != JSL_FATE_FORGET;
	return kept;
}

START_TEST(each_kind_keeps_the_numbers_of_the_manual)
{
	/* The hours cover two of the days, and the days cover two of the weeks. */
	ck_assert_uint_eq(count_kept(JSL_KIND_PERIODIC, 1000, HOUR, 1), 24 + 5 + 2);
	ck_assert_uint_eq(count_kept(JSL_KIND_MANUAL, 100, 1, 1), 20);
	ck_assert_uint_eq(count_kept(JSL_KIND_MANUAL, 1000, HOUR, 1), 20 + 28);
	ck_assert_uint_eq(count_kept(JSL_KIND_RELEASE, 100, DAY, 1), 5);
	ck_assert_uint_eq(count_kept(JSL_KIND_MOVE, 100, DAY, 1), 5);
	ck_assert_uint_eq(count_kept(JSL_KIND_FOREIGN, 1000, DAY, 1), 1000);
}
END_TEST

START_TEST(an_undo_stays_for_seven_days)
{
	ck_assert_uint_eq(count_kept(JSL_KIND_COMMAND, 2, 7 * DAY - 1, 1), 2);
	ck_assert_uint_eq(count_kept(JSL_KIND_REPLACED, 2, 7 * DAY, 1), 1);
}
END_TEST

START_TEST(beyond_a_bound_the_oldest_and_the_newest_undos_stay)
{
	ck_assert_uint_eq(count_kept(JSL_KIND_COMMAND, 300, 1, 1), 200);
	ck_assert(list[99].fate != JSL_FATE_FORGET && list[200].fate != JSL_FATE_FORGET);
	ck_assert_uint_eq(count_kept(JSL_KIND_REPLACED, 300, 1, 100), 50);
	ck_assert(list[24].fate != JSL_FATE_FORGET && list[275].fate != JSL_FATE_FORGET);
	/* Making the volume smaller deletes nothing. */
	ck_assert_uint_eq(count_kept(JSL_KIND_REPLACED, 300, 1, 5000), 50);
}
END_TEST

START_TEST(a_snapshot_from_the_future_displaces_nothing)
{
	ck_assert_uint_eq(count_kept(JSL_KIND_RELEASE, 100, (uint64_t)-1, 1), 100);
}
END_TEST

/* A restore has filled the live directory from snapshot 1, and a command begins now. */
static void begin_command(struct jsl_inventory *inv, struct jsl_arbiter_state *next)
{
	const struct jsl_arbiter_state old = JSL_ARBITER_STATE_INIT;

	*inv = (struct jsl_inventory){.dirs[JSL_ARBITER_LIVE].twin = {7, 1}};
	*next = old;
	next->causes[JSL_ARBITER_SPARE] = JSL_STEP_COMMAND;
	jsl_inventory_save(inv, NOW, 1, &old,
			   &(struct jsl_arbiter_action){.step = JSL_STEP_COMMAND,
							.state = *next,
							.change = JSL_ARBITER_ARMED});
}

/* Its kind no longer keeps snapshot 1. */
static bool keeps_restored_snapshot(const struct jsl_inventory *inv, uint64_t now_ms)
{
	const struct jsl_retention r = {
		.now_ms = now_ms, .is_in_use = true, .holds = &inv->holds};
	struct jsl_retention_entry restored = {
		.id = 1, .kind = JSL_KIND_REPLACED, .time_ms = NOW - 7 * DAY};

	jsl_retention_judge(&r, &restored, 1);
	return restored.fate != JSL_FATE_FORGET;
}

START_TEST(a_command_holds_the_restored_snapshot_until_its_copy_is_stored)
{
	struct jsl_arbiter_state state;
	struct jsl_inventory inv;

	begin_command(&inv, &state);
	ck_assert(keeps_restored_snapshot(&inv, NOW + 7 * DAY - 1));
	ck_assert(!keeps_restored_snapshot(&inv, NOW + 7 * DAY));
	jsl_inventory_store(&inv, &state, JSL_ARBITER_SPARE, 2, true);
	ck_assert(!keeps_restored_snapshot(&inv, NOW));
}
END_TEST

SUITE_MAIN("volume_retention", each_kind_keeps_the_numbers_of_the_manual,
	   an_undo_stays_for_seven_days,
	   beyond_a_bound_the_oldest_and_the_newest_undos_stay,
	   a_snapshot_from_the_future_displaces_nothing,
	   a_command_holds_the_restored_snapshot_until_its_copy_is_stored)
