/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The counts of a pool and its invariants. Both walk the whole pool, and so are not for
 * the way of a warm call.
 */

#include <string.h>

#include "app/functions/pool/pool_int.h"
#include "base/util.h"

static uint64_t image_bytes_of(const struct jsl_pool_instance *i)
{
	return i->state == POOL_SLEEPING ? i->sleep.image_bytes : 0;
}

static void add_stats(struct jsl_pool_stats *s, const struct jsl_pool_version *v)
{
	s->waiting += v->waiting.calls;
	s->starting += v->in_state[POOL_STARTING];
	s->ending += v->in_state[POOL_DRAINING] + v->in_state[POOL_STOPPING];
	s->hibernating += v->in_state[POOL_HIBERNATING];
	s->sleeping += v->in_state[POOL_SLEEPING];
	s->frozen += v->in_state[POOL_FROZEN];
	s->waking += v->in_state[POOL_WAKING];
	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		s->busy += i->state == POOL_SERVING && pool_is_busy(i);
		s->idle += i->state == POOL_SERVING && !pool_is_busy(i);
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
	static const enum jsl_pool_instance_state states[POOL_STATE_END] = {
		[POOL_STARTING] = JSL_POOL_IS_STARTING,
		[POOL_WAKING] = JSL_POOL_IS_WAKING,
		[POOL_HIBERNATING] = JSL_POOL_IS_HIBERNATING,
		[POOL_SLEEPING] = JSL_POOL_IS_SLEEPING,
		[POOL_FROZEN] = JSL_POOL_IS_FROZEN,
		[POOL_DRAINING] = JSL_POOL_IS_STOPPING,
		[POOL_STOPPING] = JSL_POOL_IS_STOPPING,
	};

	if (i->role == POOL_CANDIDATE && i->state < POOL_DRAINING)
		return JSL_POOL_IS_CANDIDATE;
	if (i->state != POOL_SERVING)
		return states[i->state];
	if (pool_flaw_of(i) > POOL_OUTDATED)
		return JSL_POOL_IS_UNHEALTHY;
	return pool_is_busy(i) ? JSL_POOL_IS_BUSY : JSL_POOL_IS_IDLE;
}

struct jsl_pool_instance_info jsl_pool_instance_info(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	return (struct jsl_pool_instance_info){
		.state = state_of(i),
		.revision = i->revision,
		.outdated = i->revision < jsl_max(v->revision, v->settings.revision),
		.running = i->running,
		.streams = i->streams,
		.calls = i->calls,
		.bytes = i->bytes,
		.image_bytes = image_bytes_of(i),
		.asleep_since_us = pool_is_sleeper(i) ? i->sleep.since_us : 0,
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
	info.outdated = v->with_flaw[POOL_OUTDATED];
	info.unhealthy = info.ready - pool_healthy(v);
	info.relapses = v->relapses.count;
	info.unable = v->unable;
	info.blocked_on_io = is_blocked_on_io(v);
	/* A start that only a probe wanted may never be tried again. */
	needed = jsl_max(jsl_max(info.minimum, info.ready), v->fails_calls);
	if (v->with_flaw[POOL_FLAWLESS] < needed && v->revision >= v->settings.revision)
		info.failed_starts = v->failures.count;
	if (v->obstacle != JSL_POOL_BUSY)
		info.shortage = v->obstacle;
	return info;
}

static const char *check_sleep(const struct jsl_pool_instance *i)
{
	bool has_image = i->sleep.image_bytes > 0;

	if (pool_is_sleeper(i) != (i == i->version->sleeper))
		return "W25: a version has a wrong or a second sleeper";
	if (pool_is_sleeper(i) && i->role != POOL_REGULAR)
		return "W25: a sleeper is an extra instance";
	if (pool_is_sleeper(i) && i->revision != i->version->revision)
		return "W25: an instance of an old revision sleeps";
	if (i->state != POOL_HIBERNATING && i->state != POOL_WAKING &&
	    has_image != (i->state == POOL_SLEEPING))
		return "W25: the image of an instance does not match its state";
	return NULL;
}

static const char *check_instance(const struct jsl_pool *p,
				  const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;
	const struct jsl_pool_call *head = pool_head(v);

	if (i->state < POOL_DRAINING && !v->loaded)
		return "an instance has no code";
	if (!jsl_list_empty(&i->victim))
		return "an instance has stayed a victim";
	if (pool_is_busy(i) && i->state != POOL_SERVING && i->state != POOL_DRAINING)
		return "W9: an instance that starts, sleeps or stops has a call";
	if (i->detached + i->handshakes > i->streams ||
	    i->streams > i->running + i->detached)
		return "W20: the streams of an instance are miscounted";
	if (!pool_is_busy(i) && i->state == POOL_DRAINING)
		return "a drained instance has not been stopped";
	if (i->state == POOL_STARTING && i->revision != v->revision)
		return "W9: an instance of an old revision starts";
	if (i->state == POOL_SERVING && i->role == POOL_SUCCESSOR)
		return "W15: a ready successor has not taken over";
	if ((i->role == POOL_CANDIDATE) != pool_is_candidate(v))
		return "W14: the role of an instance does not match its version";
	if (i->role == POOL_CANDIDATE && pool_was_called(i))
		return "W14: a candidate has got a call";
	if (i->role == POOL_CANDIDATE && i->state < POOL_DRAINING &&
	    (v->gone || v->candidacy.failure != 0))
		return "W14: a candidate outlives its rollout";
	if (i->state < POOL_DRAINING && p->stopping)
		return "W9: an instance of a stopping worker takes calls";
	if (jsl_pool__takes_calls(i) && i->running < v->settings.concurrency &&
	    head != NULL && head->revision <= v->revision && jsl_list_empty(&v->runnable))
		return "W3: a call waits beside a free place";
	return check_sleep(i);
}

static const char *check_version(const struct jsl_pool *p,
				 const struct jsl_pool_version *v)
{
	uint32_t in_state[POOL_STATE_END] = {0}, with_flaw[POOL_FLAW_END] = {0};
	uint32_t nested = 0;
	struct pool_queue_size waiting = {0};

	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);
		const char *broken = check_instance(p, i);

		if (broken != NULL)
			return broken;
		in_state[i->state]++;
		with_flaw[pool_flaw_of(i)] += i->state == POOL_SERVING;
	}
	if (memcmp(in_state, v->in_state, sizeof(in_state)) != 0 ||
	    memcmp(with_flaw, v->with_flaw, sizeof(with_flaw)) != 0)
		return "the states of a version's instances are miscounted";
	jsl_list_foreach (it, &v->queue) {
		const struct jsl_pool_call *c = pool_call_of(it);

		if (c->version != v || c->instance != NULL)
			return "a call is in the wrong queue";
		waiting.calls++;
		nested += c->nested;
		waiting.bytes += c->bytes;
	}
	if (waiting.calls != v->waiting.calls || waiting.bytes != v->waiting.bytes ||
	    nested != v->nested)
		return "the queue of a version is miscounted";
	return NULL;
}

static const char *check_owner(const struct jsl_pool *p, const struct pool_owner *o)
{
	struct pool_queue_size waiting = {0};

	if (jsl_list_empty(&o->versions))
		return "an owner has no version";
	jsl_list_foreach (it, &o->versions) {
		const struct jsl_pool_version *v =
			jsl_container_of(it, struct jsl_pool_version, link);
		const char *broken = check_version(p, v);

		if (broken != NULL)
			return broken;
		if (v->owner != o || jsl_pool__find(p, v->settings.number) != v)
			return "a version is filed wrongly";
		waiting.calls += v->waiting.calls;
		waiting.bytes += v->waiting.bytes;
	}
	if (waiting.calls != o->waiting.calls || waiting.bytes != o->waiting.bytes)
		return "the queues of an owner are miscounted";
	return NULL;
}

const char *jsl_pool_check(const struct jsl_pool *p)
{
	struct pool_queue_size waiting = {0};

	jsl_list_foreach (it, &p->owners) {
		const struct pool_owner *o = pool_owner_of(it);
		const char *broken = check_owner(p, o);

		if (broken != NULL)
			return broken;
		waiting.calls += o->waiting.calls;
		waiting.bytes += o->waiting.bytes;
	}
	if (waiting.calls != p->waiting.calls || waiting.bytes != p->waiting.bytes)
		return "the queues of the pool are miscounted";
	if (p->stopping && waiting.calls > 0)
		return "W9: a call waits at a stopping worker";
	if (jsl_pool__disk_bytes(p) > p->opts.hibernation_bytes)
		return "W25: the images exceed their budget";
	return NULL;
}
