/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The queue of a version. The sizes of the queues are also summed up for each owner and
 * for the pool.
 */

#include "app/functions/pool/dispatch/dispatch.h"
#include "base/util.h"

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
	if (c->version != NULL)
		withdraw(p, now_us, c);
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
	if (c->version != NULL)
		withdraw(p, now_us, c);
	else
		jsl_list_remove(&c->link);
	return true;
}
