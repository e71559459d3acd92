/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The deadlines of streams (W20).
 *
 * A stream may never end by itself, so the streams of an instance that has to stop get a
 * deadline. A CUT closes them then, and the instance stops after its last call as usual.
 * In a release they are closed one by one before that deadline, so that their clients do
 * not all reconnect at once.
 */

#include "app/functions/pool/dispatch/dispatch.h"
#include "base/rule.h"
#include "base/util.h"

void jsl_pool__set_deadline(struct jsl_pool_instance *i, uint64_t at_us,
			    enum jsl_pool_cut why)
{
	if (at_us >= i->cut_us)
		return;
	i->cut_us = at_us;
	i->cut = why;
	i->spread = 0;
}

/* Without this deadline, the streams would keep their clients on the old code. */
void jsl_pool__set_replaced_deadline(const struct jsl_pool *p,
				     struct jsl_pool_instance *i, uint64_t from_us)
{
	if (JSL_RULE(W20_REPLACED))
		jsl_pool__set_deadline(i, from_us + p->opts.replaced_drain_us,
				       JSL_POOL_CUT_REPLACED);
}

void jsl_pool__clear_replaced_deadline(struct jsl_pool_instance *i)
{
	if (i->state == POOL_SERVING && i->cut == JSL_POOL_CUT_REPLACED)
		i->cut_us = UINT64_MAX;
}

void jsl_pool__describe_streams(const struct jsl_pool *p, uint64_t now_us,
				struct jsl_pool_version *v,
				const struct jsl_version_settings *s)
{
	bool loses_hosting = v->settings.stream_idle_ms != 0 && s->stream_idle_ms == 0;

	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->streams == 0)
			continue;
		if (loses_hosting && JSL_RULE(W20_HOSTING))
			jsl_pool__set_deadline(i, now_us, JSL_POOL_CUT_WITHDRAWN);
		else if (s->current)
			jsl_pool__clear_replaced_deadline(i);
		else if (v->settings.current)
			jsl_pool__set_replaced_deadline(p, i, now_us);
	}
}

/* Only an instance within the reserve holds nothing that a call may be waiting for. */
static void set_drain_deadline(const struct jsl_pool *p, uint64_t now_us,
			       struct jsl_pool_instance *i)
{
	if (i->role == POOL_PREDECESSOR && !p->stopping &&
	    p->extra.bytes <= p->opts.reserve_bytes)
		jsl_pool__set_replaced_deadline(p, i, now_us);
	else
		jsl_pool__set_deadline(i, now_us + p->opts.drain_us, JSL_POOL_CUT_DRAIN);
}

void jsl_pool_end_drain(struct jsl_pool *p, uint64_t now_us)
{
	jsl_list_foreach (it, &p->running)
		jsl_pool__set_deadline(pool_call_of(it)->instance, now_us,
				       JSL_POOL_CUT_DRAIN);
	pool_plan_at(p, now_us);
}

/* The instances of a deleted version continue to serve the calls that wait (W9). */
static void cut(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	i->is_cut = true;
	pool_enlist(&p->closing, &i->closing);
	if (!i->version->gone)
		jsl_pool__retire(p, i, JSL_POOL_STOP_REPLACED);
}

/*
 * The streams that may stay open fall linearly to none at the deadline. That begins after
 * the lag, so that the clients reconnect to the new version.
 */
static void shed(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	uint64_t span_us = p->opts.replaced_drain_us -
			   jsl_min(POOL_LAG_US, p->opts.replaced_drain_us / 2);
	uint64_t left_us = i->cut_us - now_us, allowed;

	if (left_us > span_us) {
		pool_plan_at(p, i->cut_us - span_us);
		return;
	}
	if (i->streams > i->spread)
		i->spread = i->kept = i->streams;
	allowed = (i->spread * left_us + span_us - 1) / span_us;
	if (allowed < i->kept && allowed < i->streams) {
		i->kept = (uint32_t)allowed;
		pool_enlist(&p->closing, &i->closing);
	}
	pool_plan_at(p, jsl_max(i->cut_us - (allowed - 1) * span_us / i->spread,
				now_us + POOL_TICK_US));
}

void jsl_pool__review_streams(struct jsl_pool *p, uint64_t now_us,
			      struct jsl_pool_version *v)
{
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (v->gone && JSL_RULE(W20_DELETED))
			jsl_pool__set_deadline(i, now_us, JSL_POOL_CUT_WITHDRAWN);
		else if (i->state == POOL_DRAINING && JSL_RULE(W20_DEADLINE))
			set_drain_deadline(p, now_us, i);
		if (i->streams == 0 || i->is_cut || i->cut_us == UINT64_MAX)
			continue;
		if (now_us >= i->cut_us || !JSL_RULE(W20_GRACE)) {
			cut(p, i);
			continue;
		}
		pool_plan_at(p, i->cut_us);
		if (i->cut == JSL_POOL_CUT_REPLACED && JSL_RULE(W20_SPREAD))
			shed(p, now_us, i);
	}
}

bool jsl_pool__next_cut(struct jsl_pool *p, struct jsl_pool_action *ret)
{
	for (struct jsl_list *it; (it = jsl_list_pop_front(&p->closing)) != NULL;) {
		struct jsl_pool_instance *i =
			jsl_container_of(it, struct jsl_pool_instance, closing);

		if (i->state == POOL_STOPPING)
			continue;
		*ret = (struct jsl_pool_action){.kind = i->is_cut ? JSL_POOL_CUT
								  : JSL_POOL_SHED,
						.number = i->version->settings.number,
						.instance = i,
						.stop = i->stop,
						.cut = i->cut,
						.streams = i->kept};
		return true;
	}
	return false;
}
