/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The states and deadlines of an instance; see instance_int.h. One timer serves all
 * deadlines, and a warm call does not move it (W11).
 *
 * A handler may keep running after its response. A frame for each return would double the
 * writes of a call, so the runner asks with SYNC, and only before it freezes or stops the
 * instance (W7).
 */

#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/util.h"
#include "runner/instance/instance_int.h"
#include "runner/jvm/vm_serve.h"

enum {
	IDLE_AFTER_US = 1000000,
	CATCH_UP_SLACK_US = 1000000, /* CPU time, for the first calls after a wake */
	COLLECTION_US = 30000000,
	SYNC_MIN_US = 2000000 /* for the agent to respond, even if wall_ms has passed */
};

void jsl_runner__life_note(struct jsl_instance *i, const char *fmt, ...)
{
	char text[JSL_INSTANCE_LINE_MAX];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	jsl_runner__lines_add(&i->lines, JSL_INSTANCE_NOTE, (struct jsl_bytes){0},
			      (struct jsl_bytes){text, strlen(text)}, instance_now_us(i));
	tell_soon(i);
}

void jsl_runner__life_enter(struct jsl_instance *i, enum instance_state state)
{
	jsl_runner__start_count(i, instance_now_us(i));
	i->state = state;
}

/* ---- activity ---- */

static void lower_activity(struct jsl_instance *i, enum jsl_runner__activity activity)
{
	jsl_runner__cpu_share_set(&i->cpu, activity);
	jsl_runner__lines_flush(&i->lines);
	i->streams.has_bulk = false;
	jsl_runner__vm_widen(i->vm, false);
}

/** W7: an idle instance is frozen, unless its sockets forbid that. */
static void go_idle(struct jsl_instance *i)
{
	bool freezes = jsl_runner__sockets_allow_freezing(&i->job->sockets);

	if (freezes)
		jsl_runner__vm_tell(i->vm, JSL_BOX_FREEZE, 0);
	lower_activity(i, freezes ? JSL_CPU_FROZEN : JSL_CPU_IDLE);
}

static void activate(struct jsl_instance *i)
{
	if (i->cpu.activity == JSL_CPU_ACTIVE || i->state == STARTING)
		return;
	if (i->cpu.activity == JSL_CPU_FROZEN)
		jsl_runner__vm_tell(i->vm, JSL_BOX_THAW, 0);
	jsl_runner__cpu_share_set(&i->cpu, JSL_CPU_ACTIVE);
}

void jsl_runner__life_rest(struct jsl_instance *i, uint64_t now)
{
	struct jsl_box_gauges *gauges = i->gauges;

	i->rest_us = now;
	jsl_box_gauge_set(&gauges->ends, jsl_box_gauge(&gauges->ends) + 1);
}

/** The warning about a volume may be there already. */
static void warn_of_probe(struct jsl_instance *i)
{
	char text[JSL_RUNNER__NOTE_SIZE] = "";
	size_t len = strlen(i->warning);

	jsl_runner__diagnose_probe(i->job, text);
	if (text[0] != '\0')
		snprintf(i->warning + len, sizeof(i->warning) - len, "%s%s",
			 len > 0 ? "; also, " : "", text);
}

void jsl_runner__life_started(struct jsl_instance *i, uint64_t now)
{
	struct jsl_runner__facts *facts = &i->job->attempt.facts;

	if (i->state != STARTING)
		return;
	jsl_runner__vm_favor_jit(i->vm);
	jsl_runner__class_list_started(i);
	warn_of_probe(i);
	jsl_runner__diagnose_streams(i->job, i->streams.opts.max_streams);
	facts->awaited_port = 0;
	i->health =
		(struct jsl_runner__health){0}; /* a successor would start no better */
	jsl_runner__life_enter(i, READY);
	activate(i); /* this also ends a suspension that came too late */
	i->ready_due = true;
	jsl_runner__job_unschedule(i->job);
	jsl_runner__life_rest(i, now);
	if (i->opts.is_command != 0) /* for its input */
		event_active(&i->flush, EV_TIMEOUT, 0);
}

void jsl_runner__life_expect_return(struct jsl_instance *i, uint64_t now)
{
	if (!i->job->is_server)
		i->return_us = now + i->calls.wall_us;
	i->sync_us = 0;
	activate(i);
}

/** Returns true if the handler may still run. Without memory, nobody waits for it. */
static bool await_return(struct jsl_instance *i, uint64_t now)
{
	if (i->return_us == 0)
		return false;
	if (i->sync_us != 0)
		return true;
	if (jsl_runner__input_put(&i->input, JSL_FRAME_SYNC, i->calls.serial) != 0)
		return false;
	i->sync_us = jsl_max(i->return_us, now + SYNC_MIN_US);
	event_active(&i->flush, EV_TIMEOUT, 0);
	return true;
}

void jsl_runner__life_synced(struct jsl_instance *i, uint32_t id)
{
	if (id == i->calls.serial) /* otherwise a call has followed that SYNC */
		i->return_us = i->sync_us = 0;
}

int jsl_runner__life_begin_dump(struct jsl_instance *i, uint64_t now)
{
	i->dump = jsl_runner__dump_new(&i->lines, now);
	if (i->dump == NULL)
		return -ENOMEM;
	activate(i);
	jsl_runner__vm_tell(i->vm, JSL_BOX_DUMP_THREADS, 0);
	return 0;
}

void jsl_runner__life_end_dump(struct jsl_instance *i, int err, uint64_t now)
{
	jsl_runner__dump_end(i->dump, err, now);
	jsl_list_push_back(&i->dumps_due, &i->dump->link);
	i->dump = NULL;
	tell_soon(i);
}

/** W33: a capture keeps the JVM active, until a hibernation needs its memory. */
static void follow_capture(struct jsl_instance *i, uint64_t now)
{
	if (!is_awake(i))
		jsl_runner__capture_abort(&i->capture, -EHOSTDOWN);
	if (i->is_capturing == jsl_runner__capture_is_active(&i->capture))
		return;
	i->is_capturing = !i->is_capturing;
	update_clock(i);
	activate(i);
	jsl_runner__life_rest(i, now);
}

/* ---- the end ---- */

void jsl_runner__life_set_reason(struct jsl_instance *i, enum jsl_status status,
				 const char *message)
{
	(void)jsl_runner__result_set(&i->job->result, status, "%s", message);
	i->job->result.value.status = status;
}

void jsl_runner__life_drain(struct jsl_instance *i, enum jsl_status status,
			    const char *message)
{
	if (i->state > READY)
		return;
	i->draining_due = i->state == READY && status != JSL_STATUS_OK;
	i->runs_hooks = i->state == READY && status == JSL_STATUS_OK;
	jsl_runner__life_enter(i, DRAINING);
	jsl_runner__life_set_reason(i, status, message);
	tell_soon(i);
}

/** The JVM may have no thread left that reads its input, so it cannot run its hooks. */
static void give_up(struct jsl_instance *i)
{
	jsl_runner__life_drain(i, JSL_STATUS_TIME_LIMIT, i->timeout);
	i->runs_hooks = false;
}

static void count_timeout(struct jsl_instance *i)
{
	bool is_degraded = jsl_runner__health_timed_out(&i->health, i->job->is_server);

	if (jsl_runner__calls_are_stuck(&i->calls))
		give_up(i);
	else if (is_degraded && i->opts.on_degraded == NULL)
		jsl_runner__life_drain(i, JSL_STATUS_TIME_LIMIT, i->timeout);
}

void jsl_runner__life_call_timed_out(struct jsl_instance *i)
{
	jsl_runner__diagnose_slow_call(i->job);
	count_timeout(i);
}

/**
 * The flush closes the JVM's input, which starts the hooks. WebSockets still need it, and
 * a command would take the input that it has read so far for complete.
 */
static void begin_hooks(struct jsl_instance *i, uint64_t now)
{
	i->hooks_us = now + (uint64_t)i->shutdown_ms * 1000;
	if (i->opts.is_command != 0)
		jsl_runner__vm_tell(i->vm, JSL_BOX_TERMINATE, 0);
	else if (jsl_runner__calls_are_running(&i->calls))
		(void)jsl_runner__input_put(&i->input, JSL_FRAME_EXIT, 0);
	jsl_runner__life_rest(i, now);
	activate(i);
	event_active(&i->flush, EV_TIMEOUT, 0);
}

/** A draining instance has no call left, except for spared WebSockets. */
static void dismiss(struct jsl_instance *i, uint64_t now)
{
	if (is_dumping_heap(i))
		return;
	if (!i->runs_hooks)
		jsl_runner__vm_stop(i->vm, JSL_STOP_DISMISSED);
	else if (is_awake(i) && i->hooks_us == 0 && !await_return(i, now))
		begin_hooks(i, now);
}

/* ---- hibernation ---- */

int jsl_runner__life_hibernate(struct jsl_instance *i, uint64_t max_image_bytes)
{
	bool was_awake = is_awake(i);
	int err = jsl_runner__sleep_begin(&i->sleep, max_image_bytes);

	if (err == 0 && was_awake)
		activate(i); /* the agent has to prepare */
	return err;
}

void jsl_runner__life_prepared(struct jsl_instance *i, uint32_t id, uint64_t now)
{
	bool is_late = i->collection_us != 0 && id == i->sleep.serial;

	if (!jsl_runner__sleep_prepared(&i->sleep, id) && !is_late)
		return;
	i->collection_us = 0;
	jsl_runner__life_rest(i, now);
}

int jsl_runner__life_wake(struct jsl_instance *i, uint64_t now)
{
	bool was_preparing = i->sleep.sequence.phase == JSL_SLEEP_PREPARING;
	int err = jsl_runner__sleep_wake(&i->sleep);

	if (err != 0)
		return err;
	if (was_preparing) /* a garbage collection cannot be cancelled */
		i->collection_us = now + COLLECTION_US;
	if (i->cpu.activity == JSL_CPU_FROZEN) /* otherwise it has not slept */
		i->wake_cpu_us = jsl_box_gauge(&i->gauges->cpu_us);
	jsl_runner__cpu_share_set(&i->cpu, JSL_CPU_ACTIVE);
	jsl_runner__life_rest(i, now);
	return 0;
}

void jsl_runner__life_explain_cpu(struct jsl_instance *i)
{
	uint64_t used_us = jsl_box_gauge(&i->gauges->cpu_us) - i->wake_cpu_us;
	uint64_t limit_us = (uint64_t)i->job->limits.cpu_ms * 1000;

	if (i->wake_cpu_us != 0 && used_us < 2 * limit_us + CATCH_UP_SLACK_US)
		jsl_runner__life_note(
			i,
			"the instance ran out of CPU time after it woke, perhaps because "
			"timers with a fixed rate were catching up on their missed "
			"runs; use a fixed delay, or turn hibernation off");
}

static void stop_instead(struct jsl_instance *i)
{
	jsl_runner__life_note(i, "the instance stops instead of hibernating, because %s",
			      i->sleep.why);
	jsl_runner__life_drain(i, JSL_STATUS_OK, "");
	i->draining_due = true;
}

static void discard(struct jsl_instance *i)
{
	char message[JSL_RUNNER__SLEEP_WHY_SIZE + 64];

	snprintf(message, sizeof(message), "The instance could not %s: %s",
		 i->sleep.sequence.is_waking ? "wake" : "hibernate", i->sleep.why);
	if (i->runs_hooks)
		jsl_runner__life_note(i, "the shutdown hooks did not run. %s", message);
	jsl_runner__life_drain(i, JSL_STATUS_INTERNAL, message);
	i->runs_hooks = false;
}

/** Do what the phase asks of the instance. Each action may lead to a later one. */
static void follow_sleep(struct jsl_instance *i, uint64_t now)
{
	const struct jsl_runner__sequence *q = &i->sleep.sequence;

	if (q->phase == JSL_SLEEP_SETTLING && i->state == READY &&
	    i->calls.n_places == 0 && i->dump == NULL && !await_return(i, now))
		jsl_runner__sleep_settled(&i->sleep);
	if (q->phase == JSL_SLEEP_REFUSED && i->state == READY)
		stop_instead(i);
	if (i->runs_hooks)
		(void)jsl_runner__life_wake(i, now);
	if (q->phase == JSL_SLEEP_LOST)
		discard(i);
	if (jsl_runner__sequence_is_asleep(q) && i->cpu.activity != JSL_CPU_FROZEN)
		lower_activity(i, JSL_CPU_FROZEN);
}

/* ---- time ---- */

static uint64_t idle_deadline(const struct jsl_instance *i)
{
	if (i->state != READY || i->cpu.activity != JSL_CPU_ACTIVE ||
	    i->calls.n_places > 0 || jsl_runner__calls_are_running(&i->calls) ||
	    i->dump != NULL || i->is_capturing || !is_awake(i) || i->opts.background != 0)
		return UINT64_MAX;
	return i->rest_us + IDLE_AFTER_US;
}

/* A hook may wait for all connections to end, and the next hooks need time too. */
static uint64_t websocket_deadline(const struct jsl_instance *i)
{
	if (i->streams.max_spared == 0)
		return UINT64_MAX;
	return i->hooks_us - (uint64_t)i->shutdown_ms * 1000 / 2;
}

static uint64_t deadline(const struct jsl_instance *i, uint64_t now)
{
	if (i->state == STARTING)
		return jsl_runner__start_deadline(i, now);
	if (i->hooks_us != 0)
		return jsl_min(i->hooks_us, websocket_deadline(i));
	if (i->sync_us != 0)
		return i->sync_us;
	if (i->calls.n_places == 0)
		return idle_deadline(i);
	/* The end of the last call then needs no earlier timer. */
	return jsl_min(jsl_runner__calls_deadline(&i->calls), now + IDLE_AFTER_US);
}

/** Let the timer fire at the deadline or earlier. */
static void arm(struct jsl_instance *i, uint64_t now)
{
	uint64_t at_us = jsl_min(deadline(i, now), i->streams.check_us);
	struct timeval tv;

	if (i->dump != NULL)
		at_us = jsl_min(at_us, i->dump->deadline_us);
	if (i->collection_us != 0)
		at_us = jsl_min(at_us, i->collection_us);
	if (at_us >= i->timer_us || i->vm->state != JSL_VM_ALIVE || is_clock_stopped(i))
		return;
	i->timer_us = at_us;
	tv = jsl_runner__timeval((uint32_t)((at_us - jsl_min(at_us, now)) / 1000 + 1));
	(void)event_add(&i->timer, &tv);
}

static bool is_collecting(const struct jsl_instance *i)
{
	return i->sleep.sequence.phase == JSL_SLEEP_PREPARING || i->collection_us != 0;
}

static uint32_t count_exempt_from_cpu_ms(const struct jsl_instance *i)
{
	return i->streams.n_unbounded + is_collecting(i) + i->is_capturing +
	       (i->opts.background != 0);
}

void jsl_runner__life_settle(struct jsl_instance *i, uint64_t now)
{
	follow_capture(i, now);
	if (!is_awake(i))
		follow_sleep(i, now);
	jsl_box_gauge_set(&i->gauges->calls, i->calls.n_places);
	jsl_box_gauge_set(&i->gauges->streams, count_exempt_from_cpu_ms(i));
	if (i->state == DRAINING && jsl_runner__streams_are_spared(&i->streams))
		dismiss(i, now);
	arm(i, now);
}

static void check_hooks(struct jsl_instance *i, uint64_t now)
{
	if (now >= websocket_deadline(i)) {
		i->streams.max_spared = 0;
		jsl_runner__streams_abort(&i->streams, "The instance was stopped", now);
	}
	if (now < i->hooks_us)
		return;
	jsl_runner__life_note(i,
			      "the shutdown hooks were cut off after %u ms; raise the "
			      "limit with --shutdown-ms",
			      i->shutdown_ms);
	jsl_runner__vm_stop(i->vm, JSL_STOP_DISMISSED);
}

static void check_return(struct jsl_instance *i, uint64_t now)
{
	if (now < i->sync_us)
		return;
	jsl_runner__life_note(i,
			      "the handler was cut off, because it had responded but "
			      "not returned within %u ms; raise the limit with --wall-ms",
			      i->job->limits.wall_ms);
	give_up(i);
}

static void check_calls(struct jsl_instance *i, uint64_t now)
{
	const struct jsl_call_result timeout = {
		.status = JSL_STATUS_TIME_LIMIT, .message = i->timeout, .detail = ""};

	if (jsl_runner__calls_expire(&i->calls, &timeout, now))
		jsl_runner__life_call_timed_out(i);
	if (now >= idle_deadline(i) && !await_return(i, now))
		go_idle(i);
}

/*
 * A slow handler counts only if it is stuck afterwards. A draining instance keeps its
 * hooks, because the agent reads its input while a streamed call is open.
 */
static void check_streams(struct jsl_instance *i, uint64_t now)
{
	struct jsl_runner__expiry expiry = jsl_runner__streams_expire(&i->streams, now);

	if (expiry.is_slow)
		jsl_runner__diagnose_slow_call(i->job);
	if (i->state == READY &&
	    (expiry.is_stuck || (expiry.is_slow && i->job->is_server)))
		count_timeout(i);
}

void jsl_runner__life_on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_instance *i = arg;
	uint64_t now = instance_now_us(i); /* before the frames are read: see calls.h */

	(void)fd;
	(void)what;
	i->timer_us = UINT64_MAX;
	if (!jsl_runner__vm_catch_up(i->vm))
		return; /* its end settles all calls */
	if (i->dump != NULL && now >= i->dump->deadline_us)
		jsl_runner__life_end_dump(i, -ETIMEDOUT, now);
	if (now >= i->collection_us)
		i->collection_us = 0;
	check_streams(i, now);
	if (i->state == STARTING)
		jsl_runner__start_check(i, now);
	else if (i->hooks_us != 0)
		check_hooks(i, now);
	else if (i->sync_us != 0)
		check_return(i, now);
	else
		check_calls(i, now);
	jsl_runner__life_settle(i, now);
	tell_soon(i);
}
