/* SPDX-License-Identifier: BSD-2-Clause */
/* The queue of a version that gets more calls than it can run (W3, W8). */

#include "config.h"

#include <string.h>

#include "../lib/suite.h"
#include "pool_world.h"

#define RUN_MS UINT64_C(200)

/* Version 1 can run 20 calls a second. */
static void begin_limited(void)
{
	begin();
	SETTINGS(1).concurrency = 4;
	SETTINGS(1).max_here = 1;
}

static uint64_t sent_at(const struct call *c)
{
	return c->pooled.since_us / 1000;
}

static void send_calls(uint64_t per_second, uint64_t seconds, uint64_t timeout_ms)
{
	struct call *oldest = &w.calls[w.n_calls];

	for (uint64_t n = 0; n < per_second * seconds; n++) {
		call(1, RUN_MS);
		for (; w.now - sent_at(oldest) >= timeout_ms; oldest++) {
			if (oldest->outcome == WAITS &&
			    jsl_pool_cancel(w.pool, now_us(), &oldest->pooled))
				oldest->outcome = CANCELLED;
		}
		pass(1000 / per_second);
	}
}

static size_t answered_within(uint64_t ms)
{
	size_t n = 0;

	for (const struct call *c = w.calls; c < w.calls + w.n_calls; c++)
		n += c->outcome == ANSWERED && c->ends_at - sent_at(c) <= ms;
	return n;
}

static void expect_order(size_t calls)
{
	pass(60000);
	for (size_t n = 1; n < calls; n++)
		demand(w.calls[n].outcome == ANSWERED &&
			       w.calls[n - 1].ends_at <= w.calls[n].ends_at,
		       "a call is out of order");
}

START_TEST(impatient_clients_get_the_whole_capacity)
{
	begin_limited();
	warm(1);
	send_calls(40, 20, 3000);
	ck_assert_uint_ge(answered_within(3000), 390);
}
END_TEST

START_TEST(patient_clients_all_get_a_response)
{
	begin_limited();
	w.wait_ms = 10000;
	warm(1);
	send_calls(25, 30, NEVER);
	pass(10000);
	ck_assert_uint_eq(answered_within(NEVER), w.n_calls);
}
END_TEST

START_TEST(a_fixed_number_of_clients_starves_none)
{
	begin_limited();
	warm(1);
	load(1, 40, RUN_MS, 15000);
	pass(10000);
	ck_assert_uint_eq(answered_within(5000), w.n_calls);
}
END_TEST

START_TEST(a_burst_stays_in_order)
{
	begin_limited();
	warm(1);
	send_calls(100, 1, NEVER);
	expect_order(w.n_calls);
}
END_TEST

START_TEST(calls_that_wait_for_a_start_stay_in_order)
{
	begin_limited();
	w.versions[1].start_ms = 3000;
	send_calls(40, 8, NEVER);
	expect_order(120);
	ck_assert_uint_le(w.calls[119].ends_at - sent_at(&w.calls[0]), 9001);
}
END_TEST

START_TEST(a_flooded_function_leaves_room_for_its_siblings)
{
	begin_limited();
	SETTINGS(2).owner = 1;
	while (call(1, RUN_MS)->outcome == WAITS)
		continue;
	for (int n = 0; n < 100; n++)
		ck_assert_int_eq(call(2, 1)->outcome, WAITS);
}
END_TEST

SUITE_MAIN("pool_overload", impatient_clients_get_the_whole_capacity,
	   patient_clients_all_get_a_response, a_fixed_number_of_clients_starves_none,
	   a_burst_stays_in_order, calls_that_wait_for_a_start_stay_in_order,
	   a_flooded_function_leaves_room_for_its_siblings)
