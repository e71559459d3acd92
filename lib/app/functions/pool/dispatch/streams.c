/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The calls of a pool that have streams (W20). A detached call has given up its slot,
 * but keeps its instance busy.
 */

#include <assert.h>

#include "app/functions/pool/dispatch/dispatch.h"
#include "base/rule.h"

bool jsl_pool__ensure_stream_room(struct jsl_pool *p, uint64_t now_us,
				  struct jsl_pool_version *v)
{
	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		if (pool_is(i, POOL_PENDING) ||
		    (jsl_pool__takes_calls(i) && pool_has_stream_room(i)))
			return true;
	}
	if (v->gone || pool_live(v) >= jsl_pool__maximum(p, v) || !JSL_RULE(W20_GROW))
		return false;
	return jsl_pool__want(p, now_us, v, pool_live(v) + 1) == 0;
}

void jsl_pool_streaming(struct jsl_pool *p, struct jsl_pool_call *c)
{
	struct jsl_pool_instance *i = c->instance;
	const struct jsl_pool_version *v = i->version;

	if (c->streaming)
		return;
	c->streaming = true;
	i->streams++;
	i->handshakes += c->handshake;
	/* A call after the lag has asked for the replaced version by its number. */
	if (!v->settings.current && c->since_us < v->lag_us)
		jsl_pool__set_replaced_deadline(p, i, v->lag_us);
	pool_plan_at(p, i->cut_us);
}

void jsl_pool_detach(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_call *c)
{
	struct jsl_pool_instance *i = c->instance;

	assert(!c->detached);
	jsl_pool_streaming(p, c);
	if (!JSL_RULE(W20_DETACH))
		return;
	c->detached = true;
	i->detached++;
	i->handshakes -= c->handshake;
	i->running--;
	pool_enlist(&p->runnable, &i->version->runnable);
	/* An event stream cannot wait for a start, because it looks like any call. */
	if (i->state == POOL_SERVING && !pool_has_stream_room(i))
		(void)jsl_pool__ensure_stream_room(p, now_us, i->version);
}

void jsl_pool__end_stream(struct jsl_pool_call *c)
{
	struct jsl_pool_instance *i = c->instance;

	if (c->detached)
		i->detached--;
	else
		i->handshakes -= c->handshake;
	if (--i->streams == 0)
		jsl_pool__clear_replaced_deadline(i);
	c->streaming = c->detached = false;
}

void jsl_pool_limit_streams(struct jsl_pool_instance *i, uint32_t n)
{
	i->max_streams = n;
}
