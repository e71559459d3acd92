/* SPDX-License-Identifier: BSD-2-Clause */
/* The problems that a worker derives from the state of a version (W18). */

#include <stdio.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/peer/host/diagnosis.h"

#define EXPECT_NOTHING(second) ck_assert_str_eq(round_at(second), "")
#define EXPECT(second, part)   ck_assert_ptr_nonnull(strstr(round_at(second), part))

static struct diagnosis diagnosis;
static struct diagnosis_facts facts;

/* A version whose minimum of one instance is not ready yet. */
static void begin(void)
{
	static Store__Endpoint e = STORE__ENDPOINT__INIT;

	e.name = (char *)"shop";
	e.version = 3;
	e.number = 17;
	e.min_instances = 1;
	diagnosis_deinit(&diagnosis);
	diagnosis.worker = 2;
	facts = (struct diagnosis_facts){.endpoint = &e, .pool.minimum = 1};
}

/* The only problem, with its code; or "". */
static const char *round_at(uint64_t second)
{
	static char text[2 * JSL_FUNCTION_PROBLEM_TEXT_MAX];
	jsl_autorelease Store__FunctionProblems *list = NULL;

	diagnosis_examine(&diagnosis, second * 1000000, &facts);
	list = diagnosis_conclude(&diagnosis);
	ck_assert_uint_le(list->n_of, 1);
	if (list->n_of == 0)
		return "";
	snprintf(text, sizeof(text), "%s: %s",
		 jsl_function_problem_str(list->of[0]->code), list->of[0]->message);
	return text;
}

START_TEST(a_slow_start_or_a_single_crash_is_no_problem)
{
	begin();
	facts.pool.relapses = 1;
	EXPECT_NOTHING(0);
	EXPECT_NOTHING(500);
	ck_assert(!diagnosis_is_provisional(&diagnosis));
}
END_TEST

START_TEST(a_failed_start_names_its_effect_and_who_can_fix_it)
{
	begin();
	facts.pool.failed_starts = 1;
	facts.status = JSL_STATUS_EXCEPTION;
	EXPECT(0,
	       "cannot_start: shop@3 cannot start on worker 2 (status exception). Read");
	facts.pool.outdated = 1;
	EXPECT(1, "Old instances still serve");
	facts.pool.unable = true;
	EXPECT(2, "check the worker");
	facts.pool.failed_starts = 0;
	EXPECT_NOTHING(3);
}
END_TEST

START_TEST(a_shortage_must_last_and_then_stays_until_the_minimum_is_met)
{
	begin();
	facts.pool.shortage = JSL_POOL_NO_MEMORY;
	EXPECT_NOTHING(0);
	ck_assert(diagnosis_is_provisional(&diagnosis));
	facts.pool.shortage = 0;
	EXPECT_NOTHING(4);
	facts.pool.shortage = JSL_POOL_NO_MEMORY;
	EXPECT_NOTHING(5);
	EXPECT_NOTHING(9);
	EXPECT(10, "functions.memory-mb");
	ck_assert(!diagnosis_is_provisional(&diagnosis));
	facts.pool.shortage = 0;
	EXPECT(11, "functions.memory-mb");
	facts.pool.shortage = JSL_POOL_OWNER_LIMIT;
	EXPECT(12, "quota of instances");
	facts.pool.ready = 1;
	EXPECT_NOTHING(13);
}
END_TEST

START_TEST(a_minimum_without_a_worker_is_a_problem)
{
	begin();
	facts.pool.minimum = 0;
	facts.lacks_worker = true;
	EXPECT_NOTHING(0);
	EXPECT(5, "its minimum of 1, because no running worker");
	facts.pool.minimum = 1;
	facts.lacks_worker = false;
	EXPECT_NOTHING(6);
}
END_TEST

START_TEST(a_crash_loop_ends_when_the_minimum_holds_for_a_minute)
{
	begin();
	facts.pool.relapses = 2;
	EXPECT(0, "keep stopping");
	EXPECT(10, "keep stopping");
	facts.pool.ready = 1;
	EXPECT(69, "keep stopping");
	ck_assert(diagnosis_is_provisional(&diagnosis));
	EXPECT_NOTHING(70);
}
END_TEST

START_TEST(only_a_failing_health_path_makes_a_function_unhealthy)
{
	begin();
	facts.pool.ready = facts.pool.unhealthy = 1;
	EXPECT_NOTHING(0);
	facts.health_path_fails = true;
	EXPECT(1, "function_unhealthy: shop@3");
}
END_TEST

SUITE_MAIN("diagnosis", a_slow_start_or_a_single_crash_is_no_problem,
	   a_failed_start_names_its_effect_and_who_can_fix_it,
	   a_shortage_must_last_and_then_stays_until_the_minimum_is_met,
	   a_minimum_without_a_worker_is_a_problem,
	   a_crash_loop_ends_when_the_minimum_holds_for_a_minute,
	   only_a_failing_health_path_makes_a_function_unhealthy)
