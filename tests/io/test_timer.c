/* SPDX-License-Identifier: BSD-2-Clause */
/* A deadline timer that is longer than the hour for which it sleeps at a time. */

#include "config.h"

#include <event2/event.h>

#include "../lib/fake_clock.h"
#include "../lib/suite.h"
#include "base/clock.h"
#include "io/timer.h"

static void count(void *arg)
{
	(*(int *)arg)++;
}

START_TEST(a_distant_deadline_fires_once_and_not_early)
{
	enum { STEP_S = 4000, STEPS = 1200 }; /* more than 2^32 milliseconds */
	const uint64_t wait_s = STEPS * STEP_S - STEP_S / 2;
	struct event_base *base = event_base_new();
	struct jsl_io_timer *timer;
	int fired = 0;

	ck_assert_int_eq(jsl_io_timer_new(&timer, base, count, &fired), 0);
	ck_assert_int_eq(jsl_io_timer_set(timer, jsl_now_us() + wait_s * 1000000), 0);
	for (int step = 1; step <= STEPS + 2; step++) {
		fake_clock_skip(STEP_S);
		event_base_loop(base, EVLOOP_NONBLOCK);
		ck_assert_int_eq(fired, step >= STEPS);
	}
	jsl_io_timer_free(timer);
	event_base_free(base);
	fake_clock_reset();
}
END_TEST

SUITE_MAIN("timer", a_distant_deadline_fires_once_and_not_early)
