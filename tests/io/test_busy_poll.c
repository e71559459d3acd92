/* SPDX-License-Identifier: BSD-2-Clause */
/* The loop polls only between quick messages, and wastes little time on it. */

#include <event2/event.h>

#include "../lib/suite.h"
#include "io/busy_poll.h"
#include "base/clock.h"

#define SECOND	UINT64_C(1000000)
#define PASS_US 5

static struct jsl_io_poll_rule rule;
static uint64_t now_us;

static void begin(void)
{
	rule = (struct jsl_io_poll_rule){0};
	now_us = SECOND;
}

/*
 * A message comes every @gap_us for @us. Each pass of a polling loop takes @pass_us.
 * Returns the time that was spent polling, in percent.
 */
static uint64_t percent_polled(uint64_t gap_us, uint64_t pass_us, uint64_t us)
{
	uint64_t end_us = now_us + us, polled_us = 0;

	while (now_us < end_us) {
		uint64_t next_us = now_us + gap_us;

		(void)jsl_io_poll_rule_heard(&rule, now_us);
		while (rule.polling && now_us < next_us) {
			now_us += pass_us;
			polled_us += pass_us;
			(void)jsl_io_poll_rule_passed(&rule, now_us);
		}
		if (now_us < next_us)
			now_us = next_us;
	}
	return 100 * polled_us / us;
}

START_TEST(quick_messages_keep_the_loop_awake)
{
	begin();
	ck_assert_uint_ge(percent_polled(50, PASS_US, SECOND), 95);
}
END_TEST

START_TEST(slow_messages_and_short_bursts_do_not)
{
	begin();
	ck_assert_uint_eq(percent_polled(JSL_IO_POLL_STREAK_GAP_US + 1, PASS_US, SECOND),
			  0);
	for (int i = 0; i < 10 * (JSL_IO_POLL_STREAK - 1); i++) {
		now_us += i % (JSL_IO_POLL_STREAK - 1) == 0 ? SECOND : 1;
		ck_assert(!jsl_io_poll_rule_heard(&rule, now_us));
	}
}
END_TEST

START_TEST(waits_without_a_message_take_little_time)
{
	begin();
	ck_assert_uint_le(percent_polled(2 * JSL_IO_POLL_WAIT_US, PASS_US, 10 * SECOND),
			  100 / JSL_IO_POLL_COST);
}
END_TEST

/* Another process takes the core for 3 ms at each pass. */
START_TEST(a_busy_machine_hardly_polls)
{
	begin();
	ck_assert_uint_le(percent_polled(50, 3000, 10 * SECOND), 100 / JSL_IO_POLL_COST);
}
END_TEST

START_TEST(polling_comes_back_after_the_process_was_stopped)
{
	begin();
	(void)percent_polled(50, 3600 * SECOND, 10000);
	(void)percent_polled(50, PASS_US, SECOND);
	ck_assert_uint_ge(percent_polled(50, PASS_US, SECOND), 95);
}
END_TEST

START_TEST(the_loop_sleeps_once_after_a_spell)
{
	uint64_t began_us;

	begin();
	while (!jsl_io_poll_rule_heard(&rule, now_us))
		now_us++;
	began_us = now_us;
	while (jsl_io_poll_rule_passed(&rule, now_us) && now_us < began_us + SECOND)
		(void)jsl_io_poll_rule_heard(&rule, ++now_us);
	ck_assert_uint_eq(now_us - began_us, JSL_IO_POLL_SPELL_US + 1);
}
END_TEST

static int n_events(struct event_base *base)
{
	return event_base_get_num_events(base, EVENT_BASE_COUNT_ADDED);
}

START_TEST(the_loop_is_awake_until_no_message_comes)
{
	struct event_base *base = event_base_new();
	uint64_t heard_us = jsl_now_us();
	int others = n_events(base);
	struct jsl_io_busy_poll *p;

	ck_assert_int_eq(jsl_io_busy_poll_new(&p, base), 0);
	for (int i = 0; i < JSL_IO_POLL_STREAK; i++) {
		ck_assert_int_eq(n_events(base), others);
		jsl_io_busy_poll_heard(p, heard_us);
	}
	ck_assert_int_gt(n_events(base), others);
	ck_assert_int_eq(event_base_dispatch(base), 1); /* no events are left */
	ck_assert_uint_gt(jsl_now_us() - heard_us, JSL_IO_POLL_WAIT_US);
	jsl_io_busy_poll_free(p);
	event_base_free(base);
}
END_TEST

SUITE_MAIN("busy poll", quick_messages_keep_the_loop_awake,
	   slow_messages_and_short_bursts_do_not,
	   waits_without_a_message_take_little_time, a_busy_machine_hardly_polls,
	   polling_comes_back_after_the_process_was_stopped,
	   the_loop_sleeps_once_after_a_spell, the_loop_is_awake_until_no_message_comes)
