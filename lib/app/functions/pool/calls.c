/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The calls of a pool: their admission, their queue, and the choice of an instance.
 *
 * A call goes to the oldest instance with a free place. So few instances get hot, and the
 * others become idle and end. Nothing here allocates for a known version (W11).
 */

#include <assert.h>

#include "app/functions/pool/pool_int.h"
#include "base/rule.h"
#include "base/util.h"

/* After this time without the code, a call tries another worker. */
#define CODE_PATIENCE_US (3 * POOL_SECOND_US)
/* W25. A call waits at least this long for a wake, because a start loses the state. */
#define WAKE_PATIENCE_US (3 * POOL_SECOND_US)
/* Calls go ahead after so many calls in a row that were so short. */
#define SHORT_CALLS 16
#define SHORT_US    1000

/* @before is a call in the queue of @v, or the queue itself for its end. */
static void enqueue(struct jsl_pool *p, struct jsl_pool_version *v,
		    struct jsl_pool_call *c, struct jsl_list *before)
{
	struct pool_queue_size *sizes[] = {&p->waiting, &v->owner->waiting, &v->waiting};

	for (size_t n = 0; n < JSL_COUNT(sizes); n++) {
		sizes[n]->calls++;
		sizes[n]->bytes += c->bytes;
	}
	v->nested += c->nested;
	c->version = v;
	jsl_list_push_back(before, &c->link);
	pool_enlist(&p->runnable, &v->runnable);
}

static void dequeue(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c)
{
	struct jsl_pool_version *v = c->version;
	struct pool_queue_size *sizes[] = {&p->waiting, &v->owner->waiting, &v->waiting};

	for (size_t n = 0; n < JSL_COUNT(sizes); n++) {
		sizes[n]->calls--;
		sizes[n]->bytes -= c->bytes;
	}
	v->nested -= c->nested;
	c->version = NULL;
	c->queue_us = now_us - c->since_us;
	jsl_list_remove(&c->link);
}

/* The calls behind @c may have waited only for its revision. */
static void withdraw(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c)
{
	pool_enlist(&p->runnable, &c->version->runnable);
	dequeue(p, now_us, c);
}

static void reject(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c,
		   enum jsl_pool_rejection why)
{
	if (c->version != NULL)
		withdraw(p, now_us, c);
	c->rejection = why;
	jsl_list_push_back(&p->rejected, &c->link);
}

void jsl_pool__reject_all(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
			  enum jsl_pool_rejection why)
{
	jsl_list_foreach_safe (it, &v->queue)
		reject(p, now_us, pool_call_of(it), why);
}

static bool has_code_for(const struct jsl_pool_version *v, const struct jsl_pool_call *c)
{
	return v->loaded && c->revision <= v->revision;
}

bool jsl_pool__takes_calls(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	if (i->state != POOL_SERVING)
		return false;
	if (!(i->unhealthy || i->degraded) || !JSL_RULE(W15_AVOID))
		return true;
	return pool_healthy(v) == 0 &&
	       (!i->unhealthy || v->with_flaw[POOL_DEGRADED] == 0);
}

static uint32_t free_places(const struct jsl_pool_version *v)
{
	uint32_t each = v->settings.concurrency, places = 0;

	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->running < each && jsl_pool__takes_calls(i))
			places += each - i->running;
	}
	return places;
}

/* A successor adds no places while the instance that it will replace serves. */
static uint32_t coming_instances(const struct jsl_pool_version *v)
{
	uint32_t flawed = v->in_state[POOL_SERVING] - v->with_flaw[POOL_FLAWLESS];
	uint32_t starting = v->in_state[POOL_STARTING];

	return starting - (uint32_t)jsl_min(starting, flawed) + v->in_state[POOL_WAKING];
}

struct jsl_pool_room jsl_pool_room(const struct jsl_pool *p, uint64_t number)
{
	const struct jsl_pool_version *v = jsl_pool__find(p, number);
	struct jsl_pool_room room = {0};

	if (v == NULL)
		return room;
	room.ready = v->in_state[POOL_SERVING];
	room.healthy = pool_healthy(v);
	room.sleeping = pool_asleep(v);
	room.startup_ms = (uint32_t)(v->start_us / 1000);
	room.instances = room.ready + coming_instances(v);
	room.places = free_places(v) + coming_instances(v) * v->settings.concurrency;
	room.places -= (uint32_t)jsl_min(room.places, v->waiting.calls);
	return room;
}

/* Why no instance will come for @c, or 0. */
static enum jsl_pool_rejection hopeless(const struct jsl_pool *p, uint64_t now_us,
					const struct jsl_pool_version *v,
					const struct jsl_pool_call *c)
{
	if (c->ready_only && pool_healthy(v) == 0 && !v->gone)
		return jsl_pool__adoptable(p, c->rollout) > 0 ? 0 : JSL_POOL_NOT_READY;
	if (!has_code_for(v, c))
		return v->gone ? JSL_POOL_GONE : 0;
	if (pool_live(v) > 0 || v->sleeper != NULL)
		return 0;
	if (now_us < v->failures.until_us)
		return v->unable ? JSL_POOL_UNABLE : JSL_POOL_START_FAILED;
	return v->part == 0 && jsl_pool__minimum(p, v) == 0 ? JSL_POOL_NO_PART : 0;
}

/* An owner's calls take at most half of the room that the other owners leave. */
static bool may_wait(const struct jsl_pool *p, const struct pool_owner *o)
{
	struct pool_queue_size own = o->waiting;

	if (!JSL_RULE(W8_QUEUE))
		own = (struct pool_queue_size){0};
	return p->waiting.calls + own.calls < p->opts.waiting_calls &&
	       p->waiting.bytes + own.bytes < p->opts.waiting_bytes;
}

static enum jsl_pool_rejection admit(const struct jsl_pool *p, uint64_t now_us,
				     const struct jsl_pool_version *v,
				     const struct jsl_pool_call *c)
{
	if (v->gone)
		return JSL_POOL_GONE;
	if (!may_wait(p, v->owner) &&
	    (free_places(v) <= v->waiting.calls || !has_code_for(v, c)))
		return JSL_POOL_QUEUE_FULL;
	return hopeless(p, now_us, v, c);
}

/* W2. Gateways may differ, so a part holds for a while against lower ones. */
static void note_part(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
		      uint32_t part)
{
	if (part < v->part) {
		if (now_us < v->part_us + POOL_GRACE_US)
			return;
		pool_plan_at(p, 0);
	}
	jsl_pool__set_part(v, now_us, part);
}

void jsl_pool_call(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c)
{
	struct jsl_pool_version *v;
	enum jsl_pool_rejection why;

	c->cold = c->woken = c->streaming = c->detached = false;
	c->queue_us = c->start_us = c->wake_us = 0;
	c->version = NULL;
	c->instance = NULL;
	c->since_us = now_us;
	if (jsl_pool_is_candidate(c->number) && JSL_RULE(W14_NO_CALLS)) {
		reject(p, now_us, c, JSL_POOL_GONE);
		return;
	}
	v = p->stopping ? NULL : jsl_pool__version(p, c->number);
	if (v == NULL) {
		reject(p, now_us, c,
		       p->stopping ? JSL_POOL_STOPPING : JSL_POOL_NO_MEMORY);
		return;
	}
	v->used_us = now_us;
	note_part(p, now_us, v, c->part);
	if (c->revision > v->called_revision) {
		v->called_revision = c->revision;
		pool_plan_at(p, 0);
	}
	why = admit(p, now_us, v, c);
	if (why != 0) {
		reject(p, now_us, c, why);
		return;
	}
	if (v->waiting.calls == 0 && (pool_live(v) == 0 || !has_code_for(v, c)))
		pool_plan_at(p, 0);
	enqueue(p, v, c, &v->queue);
}

bool jsl_pool_cancel(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c)
{
	if (c->instance != NULL)
		return false;
	if (c->version != NULL)
		withdraw(p, now_us, c);
	else
		jsl_list_remove(&c->link);
	return true;
}

/* True if @c needs a start or a wake, and the first one began within its time. */
static bool awaits_first_start(const struct jsl_pool_version *v,
			       const struct jsl_pool_call *c)
{
	if (v->in_state[POOL_SERVING] > 0)
		return false;
	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->state < POOL_SERVING)
			return pool_begin_of(i) <=
			       c->since_us + (uint64_t)c->wait_ms * 1000;
	}
	return false;
}

/* Why @c waits no longer, or 0. @place counts the calls before it. */
static enum jsl_pool_rejection verdict(uint64_t now_us, const struct jsl_pool_version *v,
				       const struct jsl_pool_call *c, uint32_t place)
{
	uint32_t instance = place / (uint32_t)jsl_max(v->settings.concurrency, 1);
	uint32_t starting = coming_instances(v);
	uint64_t waited_us = now_us - c->since_us;
	bool has_code = has_code_for(v, c);

	/* start_ms bounds the wait of the calls that a first instance will take. */
	if (has_code && instance < starting && awaits_first_start(v, c))
		return 0;
	if (waited_us > (uint64_t)c->wait_ms * 1000)
		return JSL_POOL_WAITED;
	if (c->patience_ms == 0 || waited_us < (uint64_t)c->patience_ms * 1000)
		return 0;
	if (!has_code || !jsl_pool__has_code(v))
		return waited_us >= CODE_PATIENCE_US ? JSL_POOL_NO_CODE : 0;
	if (pool_asleep(v) > 0 && waited_us < jsl_max(WAKE_PATIENCE_US, v->start_us) &&
	    JSL_RULE(W25_PATIENCE))
		return 0;
	if (instance < starting + (v->obstacle == 0))
		return 0;
	return v->obstacle != 0 ? v->obstacle : JSL_POOL_BUSY;
}

void jsl_pool__expire(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	uint32_t place = 0;

	jsl_list_foreach_safe (it, &v->queue) {
		struct jsl_pool_call *c = pool_call_of(it);
		enum jsl_pool_rejection why = hopeless(p, now_us, v, c);

		if (why == 0)
			why = verdict(now_us, v, c, place);
		if (why != 0)
			reject(p, now_us, c, why);
		else
			place++;
	}
}

/* Without a free place, a short call waits inside an instance, which saves a wake-up. */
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
	dequeue(p, now_us, c);
	if (c->since_us <= i->ready_us)
		split_wait(c, i);
	c->instance = i;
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

/* Take the action for the oldest call of @v. Returns false if it has to wait. */
static bool next_of_version(struct jsl_pool *p, uint64_t now_us,
			    struct jsl_pool_version *v, struct jsl_pool_action *ret)
{
	struct jsl_pool_call *c = pool_head(v);
	struct jsl_pool_instance *i;

	if (c == NULL || !has_code_for(v, c))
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
	if (c->handshake && free_places(v) > 0) {
		bool soon = jsl_pool__ensure_stream_room(p, now_us, v);

		reject(p, now_us, c, soon ? JSL_POOL_STREAMS_SOON : JSL_POOL_NO_STREAMS);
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
	enqueue(p, v, c, before);
	if (p->stopping)
		reject(p, now_us, c, JSL_POOL_STOPPING);
	leave_instance(p, now_us, c);
}
