/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The history of a gateway, in virtual time. tests/integration/api/history.py fills it
 * with real calls.
 */

#include "config.h"

#include "../lib/suite.h"
#include "app/gateway/history/history.h"

#define BEGAN_US UINT64_C(1234567)
#define STEP_US	 JSL_HISTORY_STEP_US
#define STEPS	 JSL_HISTORY_STEPS
#define UNKNOWN	 JSL_HISTORY_UNKNOWN

static const struct jsl_key f = {.hi = 1, .lo = 7}, g = {.hi = 2, .lo = 7};
static struct jsl_history *h;

static void advance(void)
{
	jsl_history_advance(h, jsl_history_deadline(h));
}

static void pass(unsigned int steps)
{
	for (unsigned int i = 0; i < steps; i++) {
		advance();
		jsl_history_publish(h);
	}
}

static void call(struct jsl_key id, uint32_t calls)
{
	jsl_history_set_calls(h, id,
			      &(struct jsl_history_use){.calls = calls, .p50_us = 9});
}

static void expect_span(uint64_t first, uint64_t end)
{
	struct jsl_history_span span = jsl_history_span(h);

	ck_assert_uint_eq(span.first, first);
	ck_assert_uint_eq(span.end, end);
	ck_assert_uint_eq(span.end_us, BEGAN_US + end * STEP_US);
}

START_TEST(shows_a_step_once_it_is_published)
{
	struct jsl_history_load load;

	h = jsl_history_new(BEGAN_US);
	ck_assert_uint_eq(jsl_history_deadline(h), BEGAN_US + STEP_US);
	jsl_history_set_ended(h, 4, UINT64_MAX);
	jsl_history_advance(h, BEGAN_US + STEP_US + 99);
	ck_assert_uint_eq(jsl_history_deadline(h), BEGAN_US + 2 * STEP_US);
	jsl_history_set_queue(h, 1, 2, 3);
	expect_span(0, 0);
	jsl_history_publish(h);
	expect_span(0, 1);
	load = jsl_history_load(h, 0);
	ck_assert(load.running == 1 && load.waiting == 2 && load.slots == 3);
	ck_assert(load.calls == 4 && load.jobs == UNKNOWN - 1);
	jsl_history_free(h);
}
END_TEST

START_TEST(publishes_a_step_without_answers_at_the_next_one)
{
	h = jsl_history_new(BEGAN_US);
	jsl_history_set_ended(h, 4, 5);
	advance();
	advance();
	expect_span(0, 1);
	ck_assert_uint_eq(jsl_history_load(h, 0).slots, UNKNOWN);
	ck_assert_uint_eq(jsl_history_load(h, 0).jobs, 5);
	jsl_history_free(h);
}
END_TEST

START_TEST(keeps_the_newest_steps)
{
	h = jsl_history_new(BEGAN_US);
	for (uint32_t step = 0; step < 3 * STEPS; step++) {
		jsl_history_set_ended(h, step, 0);
		call(f, step);
		advance();
	}
	expect_span(2 * STEPS - 1, 3 * STEPS - 1);
	for (uint32_t step = 2 * STEPS - 1; step < 3 * STEPS - 1; step++) {
		ck_assert_uint_eq(jsl_history_load(h, step).calls, step);
		ck_assert_uint_eq(jsl_history_use(h, f, step).calls, step);
	}
	jsl_history_free(h);
}
END_TEST

START_TEST(leaves_a_gap_where_the_gateway_has_slept)
{
	const uint64_t year = UINT64_C(365) * 24 * 720;

	h = jsl_history_new(BEGAN_US);
	jsl_history_set_ended(h, 1, 0);
	call(f, 1);
	jsl_history_advance(h, BEGAN_US + 3 * STEP_US);
	pass(1);
	for (uint64_t step = 0; step < 4; step++) {
		uint32_t idle = step == 1 || step == 2 ? UNKNOWN : 0;

		ck_assert_uint_eq(jsl_history_use(h, f, step).calls,
				  step == 0 ? 1 : idle);
		ck_assert_uint_eq(jsl_history_use(h, g, step).calls, idle);
	}
	jsl_history_advance(h, BEGAN_US + year * STEP_US);
	jsl_history_publish(h);
	expect_span(year - STEPS, year);
	for (uint64_t step = year - STEPS; step < year; step++)
		ck_assert_uint_eq(jsl_history_load(h, step).calls, UNKNOWN);
	ck_assert_uint_eq(jsl_history_watched(h), 0);
	jsl_history_free(h);
}
END_TEST

START_TEST(frees_a_function_when_its_calls_have_left_the_span)
{
	h = jsl_history_new(BEGAN_US);
	pass(1);
	call(f, 3);
	for (int i = 0; i <= STEPS; i++)
		advance();
	expect_span(1, STEPS + 1);
	ck_assert_uint_eq(jsl_history_use(h, f, 1).calls, 3);
	ck_assert_uint_eq(jsl_history_use(h, f, 1).p50_us, 9);
	ck_assert_uint_eq(jsl_history_use(h, f, 2).calls, 0);
	ck_assert_uint_eq(jsl_history_use(h, f, 2).p50_us, UNKNOWN);
	advance();
	ck_assert_uint_eq(jsl_history_watched(h), 0);
	jsl_history_free(h);
}
END_TEST

START_TEST(keeps_a_function_while_it_has_readers)
{
	h = jsl_history_new(BEGAN_US);
	jsl_history_watch(h, f);
	pass(STEPS);
	jsl_history_watch(h, f);
	pass(STEPS);
	ck_assert_uint_eq(jsl_history_watched(h), 1);
	jsl_history_free(h);
}
END_TEST

START_TEST(shows_no_calls_of_another_owner_or_of_a_deleted_function)
{
	h = jsl_history_new(BEGAN_US);
	call(f, 3);
	pass(1);
	jsl_history_watch(h, g);
	ck_assert_uint_eq(jsl_history_use(h, g, 0).calls, 0);
	jsl_history_forget(h, f);
	jsl_history_watch(h, f);
	ck_assert_uint_eq(jsl_history_use(h, f, 0).calls, 0);
	jsl_history_free(h);
}
END_TEST

START_TEST(sums_instances_only_if_all_workers_have_answered)
{
	h = jsl_history_new(BEGAN_US);
	call(f, 1);
	advance();
	jsl_history_reset_instances(h, true);
	jsl_history_watch(h, g); /* it has missed some answers */
	for (uint64_t n = 1; n <= 2; n++) {
		jsl_history_add_instances(h, f, n);
		jsl_history_add_instances(h, g, n);
		jsl_history_add_instances(h, jsl_key_u64(99), n);
	}
	advance();
	jsl_history_reset_instances(h, false);
	jsl_history_add_instances(h, f, 1);
	jsl_history_publish(h);
	ck_assert_uint_eq(jsl_history_use(h, f, 0).instances, 3);
	ck_assert_uint_eq(jsl_history_use(h, g, 0).instances, UNKNOWN);
	ck_assert_uint_eq(jsl_history_use(h, f, 1).instances, UNKNOWN);
	ck_assert_uint_eq(jsl_history_watched(h), 2);
	jsl_history_free(h);
}
END_TEST

/* Another function of the owner of f. */
static struct jsl_key sibling(uint64_t i)
{
	return (struct jsl_key){.hi = f.hi, .lo = 100 + i};
}

START_TEST(one_owner_cannot_fill_the_history)
{
	h = jsl_history_new(BEGAN_US);
	for (uint64_t i = 0; i <= JSL_HISTORY_FUNCTIONS; i++)
		call(sibling(i), 1);
	pass(1);
	call(sibling(1), 2);
	for (uint64_t i = 2; i < JSL_HISTORY_FUNCTIONS; i++)
		jsl_history_watch(h, sibling(i));
	call(sibling(0), 2);
	call(g, 3);
	pass(1);
	ck_assert_uint_eq(jsl_history_use(h, g, 1).calls, 3);
	ck_assert_uint_eq(jsl_history_use(h, g, 0).calls, 0);
	ck_assert_uint_eq(jsl_history_use(h, sibling(0), 1).calls, 2);
	ck_assert_uint_eq(jsl_history_use(h, sibling(1), 1).calls, UNKNOWN);
	ck_assert_uint_eq(jsl_history_watched(h), JSL_HISTORY_FUNCTIONS);
	jsl_history_free(h);
}
END_TEST

START_TEST(busy_owners_get_equal_shares)
{
	size_t kept = 0;

	h = jsl_history_new(BEGAN_US);
	for (uint64_t i = 0; i < JSL_HISTORY_FUNCTIONS; i++)
		call(sibling(i), 1);
	for (uint64_t i = 0; i < JSL_HISTORY_FUNCTIONS; i++)
		call((struct jsl_key){.hi = g.hi, .lo = i}, 1);
	pass(1);
	for (uint64_t i = 0; i < JSL_HISTORY_FUNCTIONS; i++)
		kept += jsl_history_use(h, sibling(i), 0).calls == 1;
	ck_assert_uint_eq(kept, JSL_HISTORY_FUNCTIONS / 2);
	jsl_history_free(h);
}
END_TEST

START_TEST(leaves_a_gap_for_a_function_beyond_its_room)
{
	h = jsl_history_new(BEGAN_US);
	for (uint64_t i = 0; i < JSL_HISTORY_FUNCTIONS; i++)
		jsl_history_watch(h, sibling(i));
	pass(1);
	call(f, 3);
	pass(1);
	ck_assert_uint_eq(jsl_history_watched(h), JSL_HISTORY_FUNCTIONS);
	ck_assert_uint_eq(jsl_history_use(h, sibling(0), 1).calls, 0);
	jsl_history_forget(h, sibling(0));
	call(f, 4);
	pass(1);
	ck_assert_uint_eq(jsl_history_use(h, f, 0).calls, 0);
	ck_assert_uint_eq(jsl_history_use(h, f, 1).calls, UNKNOWN);
	ck_assert_uint_eq(jsl_history_use(h, f, 2).calls, 4);
	jsl_history_free(h);
}
END_TEST

SUITE_MAIN("history", shows_a_step_once_it_is_published,
	   publishes_a_step_without_answers_at_the_next_one, keeps_the_newest_steps,
	   leaves_a_gap_where_the_gateway_has_slept,
	   frees_a_function_when_its_calls_have_left_the_span,
	   keeps_a_function_while_it_has_readers,
	   shows_no_calls_of_another_owner_or_of_a_deleted_function,
	   sums_instances_only_if_all_workers_have_answered,
	   one_owner_cannot_fill_the_history, busy_owners_get_equal_shares,
	   leaves_a_gap_for_a_function_beyond_its_room)
