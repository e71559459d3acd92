/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The start of an instance: its timeout, its need for processors, and its suspension
 * (W6).
 *
 * A suspended start is frozen as an idle instance is (W7), so jsl-box terminates it if it
 * keeps computing. The steps before the instance owns a JVM are not interrupted, because
 * they have their own limits, and other jobs may be waiting for the same step.
 */

#include "config.h"

#include "runner/instance/instance_int.h"

static uint64_t elapsed_us(const struct jsl_instance *i, uint64_t now)
{
	return jsl_runner__start_clock_elapsed_us(&i->start.clock, now);
}

static uint64_t runnable_us(const struct jsl_instance *i, uint64_t now)
{
	if (i->state != STARTING || i->start.clock.is_suspended || i->start.awaits_volume)
		return i->start.runnable_us;
	if (i->gauges == NULL)
		return i->start.runnable_us + now - i->start.clock.since_us;
	return i->start.runnable_us + jsl_box_gauge(&i->gauges->runnable_us) -
	       i->start.counted_us;
}

void jsl_runner__start_count(struct jsl_instance *i, uint64_t now)
{
	struct jsl_runner__start_clock *clock = &i->start.clock;

	i->start.runnable_us = runnable_us(i, now);
	i->start.counted_us =
		i->gauges != NULL ? jsl_box_gauge(&i->gauges->runnable_us) : 0;
	jsl_runner__start_clock_suspend(clock, clock->is_suspended, now);
}

static void apply_suspension(struct jsl_instance *i)
{
	bool is_suspended = i->start.clock.is_suspended;

	jsl_runner__vm_tell(i->vm, is_suspended ? JSL_BOX_FREEZE : JSL_BOX_THAW, 0);
	jsl_runner__cpu_share_set(&i->cpu,
				  is_suspended ? JSL_CPU_FROZEN : JSL_CPU_STARTING);
}

void jsl_runner__start_begin(struct jsl_instance *i, uint64_t now)
{
	i->start.clock.since_us = now;
	i->start.clock.before_us = 0;
	if (i->start.clock.is_suspended)
		apply_suspension(i);
	else
		jsl_runner__cpu_share_set(&i->cpu, JSL_CPU_STARTING);
	jsl_runner__life_settle(i, now);
}

uint64_t jsl_runner__start_deadline(const struct jsl_instance *i, uint64_t now)
{
	if (i->start.clock.is_suspended)
		return UINT64_MAX;
	return now +
	       jsl_runner__start_left_us(i->opts.start_ms, elapsed_us(i, now), i->gauges);
}

/** Any frame makes the agent stop waiting. Without memory, the first call does that. */
static void give_up_probe(struct jsl_instance *i, uint64_t now)
{
	(void)jsl_runner__input_put(&i->input, JSL_FRAME_SYNC, i->calls.serial);
	event_active(&i->flush, EV_TIMEOUT, 0);
	jsl_runner__life_started(i, now);
}

void jsl_runner__start_check(struct jsl_instance *i, uint64_t now)
{
	struct jsl_runner__facts *facts = &i->job->attempt.facts;

	if (now < jsl_runner__start_deadline(i, now))
		return;
	if (jsl_runner__facts_ignores_probe(facts)) {
		give_up_probe(i, now);
		return;
	}
	facts->delay = jsl_runner__start_delay(elapsed_us(i, now), i->gauges);
	jsl_runner__life_enter(i, DRAINING);
	jsl_runner__vm_stop(i->vm, JSL_STOP_WALL);
}

static void set_suspended(struct jsl_instance *i, bool is_suspended)
{
	uint64_t now = instance_now_us(i);

	if (i->state != STARTING || i->start.clock.is_suspended == is_suspended)
		return;
	jsl_runner__start_count(i, now);
	jsl_runner__start_clock_suspend(&i->start.clock, is_suspended, now);
	if (i->vm == NULL)
		return;
	apply_suspension(i);
	jsl_runner__life_settle(i, now);
}

void jsl_instance_suspend_start(struct jsl_instance *i)
{
	set_suspended(i, true);
}

void jsl_instance_resume_start(struct jsl_instance *i)
{
	set_suspended(i, false);
}

uint64_t jsl_instance_runnable_us(const struct jsl_instance *i)
{
	return runnable_us(i, instance_now_us(i));
}
