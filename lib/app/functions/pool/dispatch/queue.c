/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The queue of a version, and its order (W3). The sizes of the queues are also summed up
 * for each owner and for the pool.
 *
 * Under overload, the oldest call is the one whose client is about to leave. So the
 * newest call goes first then (adaptive LIFO). A queue that is long but does not grow is
 * no overload: a fixed number of clients causes it, and LIFO would starve some of them.
 */

#include "app/functions/pool/dispatch/dispatch.h"
#include "base/rule.h"
#include "base/util.h"

#define STANDING_US POOL_SECOND_US
/* A sign of overload counts for this time, plus that of a few calls. */
#define RECENT_US    (2 * POOL_SECOND_US)
#define RECENT_CALLS 4
/* The newest call is among so many at the end, because refused calls come back. */
#define NEWEST_CALLS 8

static void note_growth(struct jsl_pool_version *v, const struct jsl_pool_call *c)
{
	struct pool_overload *o = &v->overload;

	if (v->waiting.calls == 1)
		*o = (struct pool_overload){0};
	if (v->waiting.calls + o->lost > o->highest) {
		o->highest = v->waiting.calls + o->lost;
		o->grown_us = c->since_us;
	}
}

/* @before is a call in the queue of @v, or the queue itself for its end. */
void jsl_pool__enqueue(struct jsl_pool *p, struct jsl_pool_version *v,
		       struct jsl_pool_call *c, struct jsl_list *before)
{
	struct pool_queue_size *sizes[] = {&p->waiting, &v->owner->waiting, &v->waiting};

	for (size_t n = 0; n < JSL_COUNT(sizes); n++) {
		sizes[n]->calls++;
		sizes[n]->bytes += c->bytes;
	}
	v->nested += c->nested;
	note_growth(v, c);
	c->version = v;
	jsl_list_push_back(before, &c->link);
	pool_enlist(&p->runnable, &v->runnable);
}

void jsl_pool__dequeue(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c)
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
	jsl_pool__dequeue(p, now_us, c);
}

void jsl_pool__reject(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c,
		      enum jsl_pool_rejection why)
{
	if (c->version != NULL) {
		c->version->overload.lost += why == JSL_POOL_WAITED;
		withdraw(p, now_us, c);
	}
	c->rejection = why;
	jsl_list_push_back(&p->rejected, &c->link);
}

void jsl_pool__reject_all(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
			  enum jsl_pool_rejection why)
{
	jsl_list_foreach_safe (it, &v->queue)
		jsl_pool__reject(p, now_us, pool_call_of(it), why);
}

bool jsl_pool_cancel(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c)
{
	if (c->instance != NULL)
		return false;
	if (c->version == NULL) {
		jsl_list_remove(&c->link);
		return true;
	}
	c->version->overload.lost++;
	c->version->overload.abandoned_us = now_us;
	withdraw(p, now_us, c);
	return true;
}

/* ---- the order ---- */

static bool is_recent(uint64_t now_us, const struct jsl_pool_version *v, uint64_t at_us)
{
	return at_us != 0 && now_us <= at_us + RECENT_US + RECENT_CALLS * v->run_us;
}

static bool has_waited_for_start(const struct jsl_pool_version *v,
				 const struct jsl_pool_call *c)
{
	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		if (pool_is(i, POOL_RUNNING) && i->ready_us <= c->since_us)
			return false;
	}
	return true;
}

static bool is_overloaded(uint64_t now_us, const struct jsl_pool_version *v)
{
	const struct jsl_pool_call *oldest = pool_head(v);

	if (pool_call_of(v->queue.prev)->since_us < oldest->since_us + STANDING_US ||
	    has_waited_for_start(v, oldest))
		return false;
	if (!is_recent(now_us, v, v->overload.grown_us) && JSL_RULE(W3_GROWING))
		return false;
	/* While no client leaves, an old call should run before it expires. */
	return is_recent(now_us, v, v->overload.abandoned_us) ||
	       now_us < (oldest->since_us + pool_deadline_of(oldest)) / 2 ||
	       !JSL_RULE(W3_PATIENT);
}

struct jsl_pool_call *jsl_pool__next_in_queue(uint64_t now_us,
					      const struct jsl_pool_version *v)
{
	struct jsl_pool_call *next = pool_head(v);
	struct jsl_list *it = v->queue.prev;

	if (next == NULL || !is_overloaded(now_us, v) || !JSL_RULE(W3_LIFO))
		return next;
	for (unsigned n = 0; n < NEWEST_CALLS && it != &v->queue; n++, it = it->prev) {
		struct jsl_pool_call *c = pool_call_of(it);

		if (pool_has_code_for(v, c) &&
		    pool_deadline_of(c) > pool_deadline_of(next))
			next = c;
	}
	return next;
}
