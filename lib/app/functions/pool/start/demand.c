/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Whether a version needs a further instance, and why (W2, W3).
 */

#include "app/functions/pool/dispatch/dispatch.h"
#include "app/functions/pool/release/release.h"
#include "app/functions/pool/start/start.h"
#include "base/rule.h"
#include "base/util.h"

/* W3. True if a further instance would only compete with the others for the cores. */
static bool lacks_cpu(const struct jsl_pool *p, const struct jsl_pool_version *v)
{
	if (!p->cores_full)
		return false;
	jsl_list_foreach (it, &v->instances) {
		const struct jsl_pool_instance *i = pool_instance_of(it);

		if (jsl_pool__takes_calls(i) && !i->waits_for_io)
			return true;
	}
	return !JSL_RULE(W3_WAITS);
}

void jsl_pool__sample_backlog(const struct jsl_pool *p, uint64_t now_us,
			      struct jsl_pool_version *v)
{
	uint64_t passed_us = now_us - v->sampled_us;

	v->sampled_us = now_us;
	/* Ticks come only while calls wait, so a long gap was a time without a queue. */
	if (v->waiting.calls > 0 && passed_us <= 5 * POOL_TICK_US && !lacks_cpu(p, v) &&
	    pool_count(v, POOL_STARTING) == 0)
		v->backlog_us += passed_us;
	else
		v->backlog_us -= jsl_min(v->backlog_us, passed_us);
}

/* W3. True if a new instance is likely to be sooner, or if a short queue has lasted. */
static bool is_worth_more(uint64_t now_us, const struct jsl_pool_version *v)
{
	uint64_t places = (uint64_t)pool_live(v) * v->settings.concurrency;
	uint64_t coming =
		(uint64_t)pool_count(v, POOL_STARTING) * v->settings.concurrency;
	uint64_t stalled_us = now_us - jsl_max(v->progress_us, pool_head(v)->since_us);

	if (v->in_state[POOL_SERVING] == 0 || v->waiting.calls <= coming)
		return false;
	return !JSL_RULE(W3_LAZY) || stalled_us > v->start_us ||
	       (v->waiting.calls - coming) * v->run_us / places > v->start_us ||
	       v->backlog_us > jsl_max(POOL_SECOND_US, 2 * v->start_us);
}

static enum pool_need demand_of(const struct jsl_pool *p, uint64_t now_us,
				const struct jsl_pool_version *v)
{
	uint32_t counted = (uint32_t)jsl_max(
		jsl_pool__count_regular(v, POOL_LIVE | POOL_LEAVING), pool_live(v));
	bool may_grow = counted < jsl_pool__maximum(p, v) || v->sleeper != NULL ||
			!JSL_RULE(W2_POOL);
	bool calls_wait = v->waiting.calls > 0;

	if (pool_is_candidate(v))
		return jsl_pool__needs_candidate(p, v) ? NEED_CANDIDATE : NEED_NONE;
	if (pool_is_command(v))
		return counted < jsl_pool__minimum(p, v) ? NEED_FIRST : NEED_NONE;
	if (may_grow && pool_live(v) == 0 && (calls_wait || v->wanted > 0))
		return pool_blocks_callers(v) ? NEED_NESTED : NEED_FIRST;
	if (jsl_pool__needs_successor(v) && now_us >= v->crash_loop.until_us)
		return NEED_SUCCESSOR;
	if (may_grow && pool_live(v) < v->wanted)
		return NEED_MORE;
	if (may_grow && calls_wait && !(lacks_cpu(p, v) && JSL_RULE(W3_FULL)) &&
	    is_worth_more(now_us, v))
		return NEED_MORE;
	if (may_grow && pool_live(v) < jsl_pool__minimum(p, v) &&
	    now_us >= v->crash_loop.until_us)
		return NEED_MINIMUM;
	return may_grow && v->restore.is_due ? NEED_RESTORE : NEED_NONE;
}

enum pool_need jsl_pool__need_of(struct jsl_pool *p, uint64_t now_us,
				 const struct jsl_pool_version *v)
{
	if (now_us < v->failures.until_us) {
		pool_plan_at(p, v->failures.until_us);
		return NEED_NONE;
	}
	if (now_us < v->crash_loop.until_us)
		pool_plan_at(p, v->crash_loop.until_us);
	return jsl_pool__has_code(v) ? demand_of(p, now_us, v) : NEED_NONE;
}
