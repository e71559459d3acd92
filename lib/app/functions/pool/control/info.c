/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The counts and states that a pool shows to its caller. These functions walk lists, so
 * a warm call must not use them (W11).
 */

#include "app/functions/pool/dispatch/dispatch.h"
#include "base/util.h"

static uint64_t image_bytes_of(const struct jsl_pool_instance *i)
{
	return i->state == POOL_SLEEPING ? i->sleep.image_bytes : 0;
}

static bool is_working(const struct jsl_pool_instance *i)
{
	return pool_is_busy(i) || pool_is_portless(i->version);
}

static void add_stats(struct jsl_pool_stats *s, const struct jsl_pool_version *v)
{
	s->waiting += v->waiting.calls;
	s->starting += pool_count(v, POOL_STARTING);
	s->ending += pool_count(v, POOL_LEAVING);
	s->hibernating += v->in_state[POOL_HIBERNATING];
	s->sleeping += v->in_state[POOL_SLEEPING];
	s->frozen += v->in_state[POOL_FROZEN];
	s->waking += v->in_state[POOL_WAKING];
	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		s->busy += i->state == POOL_SERVING && is_working(i);
		s->idle += i->state == POOL_SERVING && !is_working(i);
		s->running += i->running;
		s->streams += i->streams;
		s->memory_bytes += i->bytes;
		s->image_bytes += image_bytes_of(i);
	}
}

struct jsl_pool_stats jsl_pool_stats(const struct jsl_pool *p, uint64_t number)
{
	const struct jsl_pool_version *v = jsl_pool__find(p, number);
	struct jsl_pool_stats s = {0};

	if (number == 0) {
		jsl_map_foreach (it, &p->versions)
			add_stats(&s, pool_version_of(it));
	} else if (v != NULL) {
		add_stats(&s, v);
	}
	return s;
}

static enum jsl_pool_instance_state state_of(const struct jsl_pool_instance *i)
{
	if (i->role == POOL_CANDIDATE && !pool_is(i, POOL_LEAVING))
		return JSL_POOL_IS_CANDIDATE;
	if (i->state != POOL_SERVING)
		return jsl_pool__states[i->state].shown_as;
	if (pool_is_command(i->version))
		return JSL_POOL_IS_COMMAND;
	if (pool_condition_of(i) > POOL_OUTDATED)
		return JSL_POOL_IS_UNHEALTHY;
	return is_working(i) ? JSL_POOL_IS_BUSY : JSL_POOL_IS_IDLE;
}

struct jsl_pool_instance_info jsl_pool_instance_info(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	return (struct jsl_pool_instance_info){
		.state = state_of(i),
		.revision = i->revision,
		.outdated = i->has_old_jdk ||
			    i->revision < jsl_max(v->revision, v->settings.revision),
		.running = i->running,
		.streams = i->streams,
		.calls = i->calls,
		.bytes = i->bytes,
		.image_bytes = image_bytes_of(i),
		.asleep_since_us = pool_is(i, POOL_ASLEEP) ? i->sleep.since_us : 0,
		.wakes = i->wakes,
		.last_wake_us = i->last_wake_us,
	};
}

static bool is_blocked_on_io(const struct jsl_pool_version *v)
{
	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		if (jsl_pool__takes_calls(i) &&
		    (i->running < v->settings.concurrency || !i->waits_for_io))
			return false;
	}
	return v->in_state[POOL_SERVING] > 0;
}

struct jsl_pool_version_info jsl_pool_version_info(const struct jsl_pool *p,
						   uint64_t number)
{
	const struct jsl_pool_version *v = jsl_pool__find(p, number);
	struct jsl_pool_version_info info = {0};
	uint64_t needed;

	if (v == NULL)
		return info;
	info.minimum = jsl_pool__minimum(p, v);
	info.ready = v->in_state[POOL_SERVING];
	info.outdated = v->in_condition[POOL_OUTDATED];
	info.unhealthy = info.ready - pool_healthy(v);
	info.relapses = v->crash_loop.count;
	info.unable = v->unable;
	info.blocked_on_io = is_blocked_on_io(v);
	/* A start that only a probe wanted may never be tried again. */
	needed = jsl_max(jsl_max(info.minimum, info.ready), v->fails_calls);
	if (v->in_condition[POOL_GOOD] < needed && v->revision >= v->settings.revision)
		info.failed_starts = v->failures.count;
	if (v->obstacle != JSL_POOL_BUSY)
		info.shortage = v->obstacle;
	return info;
}
