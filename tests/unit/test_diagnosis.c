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
	facts.status = JSL_STATUS_TIME_LIMIT;
	EXPECT(1, "--start-ms");
	facts.status = JSL_STATUS_MEMORY_LIMIT;
	EXPECT(1, "--memory-mb");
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

static bool add_at(uint64_t second, enum jsl_incident incident)
{
	return jsl_incidents_add(&diagnosis.incidents, second * 1000000, facts.endpoint,
				 incident);
}

START_TEST(a_burst_or_an_occasional_incident_is_no_problem)
{
	begin();
	for (int i = 0; i < 1000; i++)
		ck_assert(!add_at(0, JSL_INCIDENT_CALL_LIMIT));
	EXPECT_NOTHING(0);
	for (uint64_t second = 0; second < 10000; second += 900) {
		ck_assert(!add_at(second, JSL_INCIDENT_CRASH));
		ck_assert(!add_at(second, JSL_INCIDENT_OUT_OF_MEMORY));
		EXPECT_NOTHING(second);
	}
}
END_TEST

static const struct recurrence {
	enum jsl_incident incident;
	uint64_t threshold, window_s;
	const char *code, *setting;
} recurrences[JSL_INCIDENTS] = {
	{JSL_INCIDENT_CALL_LIMIT, 5, 60, "refusing_calls", "--calls"},
	{JSL_INCIDENT_STREAM_LIMIT, 5, 60, "refusing_calls", "--streams"},
	{JSL_INCIDENT_BUFFER_LIMIT, 5, 60, "refusing_calls", "--stream"},
	{JSL_INCIDENT_NO_INSTANCE, 5, 60, "refusing_calls", "--max-instances"},
	{JSL_INCIDENT_WAITED_FOR_SLOT, 5, 60, "losing_calls", "--concurrency"},
	{JSL_INCIDENT_WAITED_FOR_START, 5, 60, "losing_calls", "--min-instances"},
	{JSL_INCIDENT_WAITED_FOR_MEMORY, 5, 60, "losing_calls", "functions.memory-mb"},
	{JSL_INCIDENT_WAITED_FOR_QUOTA, 5, 60, "losing_calls", "--instances"},
	{JSL_INCIDENT_BLOCKED, 5, 60, "function_blocked", "--concurrency"},
	{JSL_INCIDENT_CRASH, 3, 1800, "function_crashing", "rollback"},
	{JSL_INCIDENT_TIME_LIMIT, 3, 1800, "function_crashing", "--wall-ms"},
	{JSL_INCIDENT_OUT_OF_MEMORY, 3, 1800, "out_of_memory", "--memory-mb"},
	{JSL_INCIDENT_EVICTED_FOR_MEMORY, 3, 600, "function_evicted", "memory-mb"},
	{JSL_INCIDENT_EVICTED_FOR_QUOTA, 3, 600, "function_evicted", "--instances"},
	{JSL_INCIDENT_EVICTED_FOR_DISK, 3, 600, "function_evicted", "hibernation-mb"},
	{JSL_INCIDENT_EVICTED_FOR_SLEEPERS, 3, 600, "function_evicted", "--sleeping"},
};

static uint64_t expire_at(uint64_t second)
{
	return jsl_incidents_expire(&diagnosis.incidents, second * 1000000);
}

START_TEST(recurring_incidents_are_a_problem_within_their_window)
{
	for (size_t i = 0; i < JSL_INCIDENTS; i++) {
		const struct recurrence *r = &recurrences[i];

		begin();
		for (uint64_t n = 1; n <= r->threshold; n++) {
			EXPECT_NOTHING(n);
			ck_assert(add_at(n, r->incident) == (n == r->threshold));
		}
		EXPECT(r->threshold, r->code);
		ck_assert(!add_at(r->threshold + 1, r->incident));
		ck_assert_uint_eq(expire_at(r->window_s), (r->window_s + 2) * 1000000);
		EXPECT(r->window_s + 1, r->setting);
		EXPECT_NOTHING(r->window_s + 2);
		ck_assert_uint_eq(expire_at(2 * r->window_s), UINT64_MAX);
		ck_assert_uint_eq(diagnosis.incidents.versions.n, 0);
	}
}
END_TEST

START_TEST(a_new_revision_begins_without_incidents)
{
	static Store__Endpoint changed;

	begin();
	for (uint64_t second = 0; second < 3; second++)
		add_at(second, JSL_INCIDENT_CRASH);
	EXPECT(3, "shop@3 keeps crashing on worker 2. ");
	changed = *facts.endpoint;
	changed.revision++;
	facts.endpoint = &changed;
	EXPECT_NOTHING(4);
	add_at(5, JSL_INCIDENT_CRASH);
	EXPECT_NOTHING(5);
}
END_TEST

SUITE_MAIN("diagnosis", a_burst_or_an_occasional_incident_is_no_problem,
	   recurring_incidents_are_a_problem_within_their_window,
	   a_new_revision_begins_without_incidents,
	   a_slow_start_or_a_single_crash_is_no_problem,
	   a_failed_start_names_its_effect_and_who_can_fix_it,
	   a_shortage_must_last_and_then_stays_until_the_minimum_is_met,
	   a_minimum_without_a_worker_is_a_problem,
	   a_crash_loop_ends_when_the_minimum_holds_for_a_minute,
	   only_a_failing_health_path_makes_a_function_unhealthy)
