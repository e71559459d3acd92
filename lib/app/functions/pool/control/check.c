/* SPDX-License-Identifier: BSD-2-Clause */
/* The invariants of a pool. The tests check them after each event. */

#include <string.h>

#include "app/functions/pool/dispatch/dispatch.h"
#include "app/functions/pool/eviction/eviction.h"

static const char *check_sleep(const struct jsl_pool_instance *i)
{
	bool has_image = i->sleep.image_bytes > 0;

	if (pool_is(i, POOL_ASLEEP) != (i == i->version->sleeper))
		return "W25: a version has a wrong or a second sleeper";
	if (pool_is(i, POOL_ASLEEP) && i->revision != i->version->revision)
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

	if (!pool_is(i, POOL_LEAVING) && !v->loaded)
		return "an instance has no code";
	if (!jsl_list_empty(&i->victim))
		return "an instance has stayed a victim";
	if (pool_is_busy(i) && !pool_is(i, POOL_RUNNING))
		return "W9: an instance that starts, sleeps or stops has a call";
	if (i->detached + i->handshakes > i->streams ||
	    i->streams > i->running + i->detached)
		return "W20: the streams of an instance are miscounted";
	if (!pool_is_busy(i) && i->state == POOL_DRAINING)
		return "a drained instance has not been stopped";
	if (pool_is(i, POOL_STARTING) && i->revision != v->revision)
		return "W9: an instance of an old revision starts";
	if (!pool_is(i, jsl_pool__roles[i->role].states))
		return "the role of an instance does not match its state";
	if ((i->role == POOL_CANDIDATE) != pool_is_candidate(v))
		return "W14: the role of an instance does not match its version";
	if (i->role == POOL_CANDIDATE && pool_was_called(i))
		return "W14: a candidate has got a call";
	if (i->role == POOL_CANDIDATE && !pool_is(i, POOL_LEAVING) &&
	    (v->gone || v->candidacy.failure != 0))
		return "W14: a candidate outlives its rollout";
	if (!pool_is(i, POOL_LEAVING) && p->stopping)
		return "W9: an instance of a stopping worker takes calls";
	if (jsl_pool__takes_calls(i) && i->running < v->settings.concurrency &&
	    head != NULL && head->revision <= v->revision && jsl_list_empty(&v->runnable))
		return "W3: a call waits beside a free slot";
	return check_sleep(i);
}

static const char *check_version(const struct jsl_pool *p,
				 const struct jsl_pool_version *v)
{
	uint32_t in_state[POOL_STATE_END] = {0}, in_condition[POOL_CONDITION_END] = {0};
	uint32_t nested = 0;
	struct pool_queue_size waiting = {0};

	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);
		const char *broken = check_instance(p, i);

		if (broken != NULL)
			return broken;
		in_state[i->state]++;
		in_condition[pool_condition_of(i)] += i->state == POOL_SERVING;
	}
	if (memcmp(in_state, v->in_state, sizeof(in_state)) != 0 ||
	    memcmp(in_condition, v->in_condition, sizeof(in_condition)) != 0)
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
