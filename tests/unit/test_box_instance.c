/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * How jsl-box watches an idle instance over a long time (W6, W7). The test supplies the
 * measurements.
 */

#include "config.h"

#include "../lib/suite.h"
#include "runner/box/box.h"

#define SECOND UINT64_C(1000000)

static struct jsl_box_gauges gauges;
static struct box_instance instance;
static struct box_look now;

void box_die(const char *layer, int err)
{
	(void)layer, (void)err;
	abort();
}

bool box_measure(const struct box_opts *o, pid_t java, struct jsl_box_usage *ret_usage)
{
	(void)o, (void)java, (void)ret_usage;
	abort();
}

uint64_t box_private_bytes(const struct box_opts *o, pid_t java)
{
	(void)o, (void)java;
	return 0;
}

static void new_instance(void)
{
	gauges = (struct jsl_box_gauges){.ends = 1};
	instance = (struct box_instance){.gauges = &gauges, .cpu_limit_us = SECOND};
	now = (struct box_look){0};
}

/** Use @cpu_ms in each of @seconds. Returns the first limit that is reached. */
static enum jsl_box_hit compute(int seconds, uint64_t cpu_ms)
{
	const pid_t no_process = INT32_MAX;
	enum jsl_box_hit hit = JSL_BOX_HIT_NONE;

	for (int i = 0; i < seconds && hit == JSL_BOX_HIT_NONE; i++) {
		now.now_us += SECOND;
		now.cpu_us += cpu_ms * 1000;
		hit = box_instance_look(&instance, &(struct box_opts){0}, no_process,
					&now);
	}
	return hit;
}

START_TEST(an_idle_instance_gets_its_cpu_time_each_minute)
{
	new_instance();
	ck_assert_int_eq(compute(86400, 16), JSL_BOX_HIT_NONE);
	ck_assert_int_eq(compute(120, 18), JSL_BOX_HIT_CPU);
}
END_TEST

START_TEST(a_long_call_gets_its_cpu_time_only_once)
{
	new_instance();
	jsl_box_gauge_set(&gauges.calls, 1);
	ck_assert_int_eq(compute(120, 16), JSL_BOX_HIT_CPU);
}
END_TEST

START_TEST(a_long_freeze_takes_no_cpu_time_from_the_next_call)
{
	new_instance();
	ck_assert_int_eq(compute(1, 0), JSL_BOX_HIT_NONE);
	instance.frozen_look_ms = BOX_WATCH_MS;
	ck_assert_int_eq(compute(86400, 1), JSL_BOX_HIT_NONE); /* jsl-box's own time */
	ck_assert_int_eq(instance.frozen_look_ms, 60000);
	instance.frozen_look_ms = 0;
	jsl_box_gauge_set(&gauges.calls, 1);
	ck_assert_int_eq(compute(1, 1), JSL_BOX_HIT_NONE);
}
END_TEST

START_TEST(w24_a_wake_renews_the_cpu_time_once)
{
	new_instance();
	ck_assert_int_eq(compute(10, 100), JSL_BOX_HIT_NONE);
	instance.has_woken = true;
	ck_assert_int_eq(compute(10, 100), JSL_BOX_HIT_NONE);
	ck_assert_int_eq(compute(1, 100), JSL_BOX_HIT_CPU);
}
END_TEST

SUITE_MAIN("box_instance", an_idle_instance_gets_its_cpu_time_each_minute,
	   a_long_call_gets_its_cpu_time_only_once, w24_a_wake_renews_the_cpu_time_once,
	   a_long_freeze_takes_no_cpu_time_from_the_next_call)
