/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Which call runs next, and in which instance (W3).
 *
 * A call goes to the oldest instance with a free slot. So few instances get hot, and the
 * others become idle and stop.
 */

#include <assert.h>

#include "app/functions/pool/dispatch/dispatch.h"
#include "base/rule.h"
#include "base/util.h"

/* Calls go ahead after so many calls in a row that were so short. */
#define SHORT_CALLS 16
#define SHORT_US    1000

/* Without a free slot, a short call waits inside an instance, which saves a wake-up. */
static bool may_go_ahead(const struct jsl_pool *p, const struct jsl_pool_instance *i,
			 const struct jsl_pool_call *c)
{
	const struct jsl_pool_version *v = i->version;

	if ((c->has_stream || i->streams > i->detached) && JSL_RULE(W20_AHEAD))
		return false;
	return v->short_calls == SHORT_CALLS && i->calls > 0 &&
	       i->running < v->settings.concurrency + p->opts.ahead;
}

/* Any response may be a stream, so an instance at max_streams comes second. */
static struct jsl_pool_instance *choose(const struct jsl_pool *p,
					const struct jsl_pool_version *v,
					const struct jsl_pool_call *c)
{
	struct jsl_pool_instance *full = NULL, *busy = NULL;

	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (!jsl_pool__takes_calls(i))
			continue;
		if (i->running >= v->settings.concurrency) {
			if (busy == NULL && may_go_ahead(p, i, c))
				busy = i;
		} else if (pool_has_stream_room(i) || !JSL_RULE(W20_ROOM)) {
			return i;
		} else if (full == NULL && !c->handshake) {
			full = i;
		}
	}
	return full != NULL ? full : busy;
}

/* @c has come before the end of the start or the wake of @i. */
static void split_wait(struct jsl_pool_call *c, const struct jsl_pool_instance *i)
{
	uint64_t us = i->ready_us - jsl_max(c->since_us, pool_begin_of(i));

	c->woken = i->has_slept;
	c->cold = !c->woken && i->calls == 0;
	c->wake_us = c->woken ? us : 0;
	c->start_us = c->cold ? us : 0;
	c->queue_us -= c->start_us + c->wake_us;
}

static void run(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c,
		struct jsl_pool_instance *i)
{
	jsl_pool__dequeue(p, now_us, c);
	if (c->since_us <= i->ready_us)
		split_wait(c, i);
	c->instance = i;
	c->dispatched_us = now_us;
	jsl_list_push_back(&p->running, &c->link);
	i->running++;
	i->version->progress_us = now_us;
	if (c->has_stream)
		jsl_pool_streaming(p, c);
}

static bool next_rejection(struct jsl_pool *p, struct jsl_pool_action *ret)
{
	struct jsl_list *it = jsl_list_pop_front(&p->rejected);
	struct jsl_pool_call *c;

	if (it == NULL)
		return false;
	c = pool_call_of(it);
	*ret = (struct jsl_pool_action){.kind = JSL_POOL_REJECT,
					.number = c->number,
					.call = c,
					.rejection = c->rejection};
	return true;
}

/* Take the action for the next call of @v. Returns false if it has to wait. */
static bool next_of_version(struct jsl_pool *p, uint64_t now_us,
			    struct jsl_pool_version *v, struct jsl_pool_action *ret)
{
	struct jsl_pool_call *c = jsl_pool__next_in_queue(now_us, v);
	struct jsl_pool_instance *i;

	if (c == NULL || !pool_has_code_for(v, c))
		return false;
	i = choose(p, v, c);
	if (i != NULL) {
		run(p, now_us, c, i);
		*ret = (struct jsl_pool_action){.kind = JSL_POOL_RUN,
						.number = c->number,
						.call = c,
						.instance = i};
		return true;
	}
	/* W20. It waits at its gateway, because it would block other calls here. */
	if (c->handshake && jsl_pool__free_slots(v) > 0) {
		bool soon = jsl_pool__ensure_stream_room(p, now_us, v);

		jsl_pool__reject(p, now_us, c,
				 soon ? JSL_POOL_STREAMS_SOON : JSL_POOL_NO_STREAMS);
	}
	return next_rejection(p, ret);
}

bool jsl_pool__next_call(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_action *ret)
{
	struct jsl_list *it;

	if (next_rejection(p, ret))
		return true;
	for (; (it = jsl_list_first(&p->runnable)) != NULL; jsl_list_remove(it)) {
		struct jsl_pool_version *v =
			jsl_container_of(it, struct jsl_pool_version, runnable);

		if (next_of_version(p, now_us, v, ret))
			return true;
	}
	return false;
}

static void leave_instance(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c)
{
	struct jsl_pool_instance *i = c->instance;

	assert(pool_is_busy(i));
	i->running -= !c->detached;
	if (c->streaming)
		jsl_pool__end_stream(c);
	c->instance = NULL;
	jsl_pool__release(p, now_us, i);
}

void jsl_pool_answered(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c,
		       uint64_t run_us)
{
	struct jsl_pool_instance *i = c->instance;
	struct jsl_pool_version *v = i->version;

	/*
	 * The first call of an instance loads classes, and a stream depends on its
	 * client. Both say little about the next call.
	 */
	if (i->calls > 0 && (!c->streaming || !JSL_RULE(W20_ESTIMATE)))
		v->run_us = (7 * v->run_us + run_us) / 8;
	if (run_us > SHORT_US)
		v->short_calls = 0;
	else if (v->short_calls < SHORT_CALLS)
		v->short_calls++;
	i->calls++;
	jsl_list_remove(&c->link);
	leave_instance(p, now_us, c);
}

void jsl_pool_put_back(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c)
{
	struct jsl_pool_version *v = c->instance->version;
	struct jsl_list *before = v->queue.next;

	while (before != &v->queue && pool_call_of(before)->since_us <= c->since_us)
		before = before->next;
	v->short_calls = 0;
	c->cold = c->woken = false;
	c->start_us = c->wake_us = 0;
	jsl_list_remove(&c->link);
	jsl_pool__enqueue(p, v, c, before);
	if (p->stopping)
		jsl_pool__reject(p, now_us, c, JSL_POOL_STOPPING);
	leave_instance(p, now_us, c);
}

bool jsl_pool_running_calls(const struct jsl_pool *p, uint64_t *ret_oldest_us,
			    uint64_t *ret_newest_us)
{
	if (jsl_list_empty(&p->running))
		return false;
	*ret_oldest_us = pool_call_of(p->running.next)->dispatched_us;
	*ret_newest_us = pool_call_of(p->running.prev)->dispatched_us;
	return true;
}
