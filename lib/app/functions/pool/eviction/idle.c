/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The instances that stop or hibernate because they are idle, or because they exceed the
 * part of their worker (W9).
 */

#include "app/functions/pool/eviction/eviction.h"
#include "base/rule.h"
#include "base/util.h"

#define LONGEST_HOLD_US (POOL_SECOND_US * 60 * 60 * 24)

/* W25. Heartbeats and health checks leave longer pauses than a transfer does. */
#define TRANSFER_PAUSE_US POOL_SECOND_US
#define MAX_TRANSFER_US	  (300 * POOL_SECOND_US)

static enum jsl_pool_stop idle_reason(const struct jsl_pool_instance *i)
{
	if (i->version->gone)
		return JSL_POOL_STOP_DELETED;
	return i->replaced ? JSL_POOL_STOP_REPLACED : JSL_POOL_STOP_IDLE;
}

/* W9. The worker that has got the part needs time to start an instance. */
static uint64_t surplus_end(const struct jsl_pool_instance *i, uint64_t now_us)
{
	const struct jsl_pool_version *v = i->version;
	uint64_t latest_us = v->lowered_us + pool_longest_start(v);
	uint64_t used_us = jsl_min(i->running > 0 ? now_us : i->used_us, latest_us);

	return jsl_max(v->lowered_us, JSL_RULE(W9_SURPLUS) ? used_us : 0) +
	       jsl_max(POOL_GRACE_US, 2 * v->start_us);
}

/* W15. True if the version might get no instance again after @i has stopped. */
static bool is_irreplaceable(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	if (v->in_state[POOL_SERVING] > 1 || v->gone || !v->settings.current ||
	    pool_condition_of(i) == POOL_GOOD)
		return false;
	return v->failures.count > 0 || pool_count(v, POOL_STARTING) > 0 ||
	       (i->unhealthy && i->revision == v->revision);
}

/* Returns when the serving @i stops or hibernates if it gets no further call. */
static uint64_t review_idleness(const struct jsl_pool *p, uint64_t now_us,
				struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;
	uint64_t end_us = UINT64_MAX;

	if (i->running == 0 && (i->detached == 0 || !JSL_RULE(W20_BUSY)) &&
	    !i->is_withheld && v->in_state[POOL_SERVING] > jsl_pool__minimum(p, v))
		end_us = jsl_pool__idle_end(i);
	if (i->is_inspected && !v->gone)
		end_us = UINT64_MAX;
	i->is_held = end_us <= now_us && is_irreplaceable(i);
	if (i->is_held && !jsl_pool__may_hibernate(p, i))
		return end_us + LONGEST_HOLD_US;
	return end_us;
}

/* Returns 0 if @i has had no outbound traffic since its last call. */
static uint64_t transfer_end(const struct jsl_pool *p, const struct jsl_pool_instance *i)
{
	uint64_t last_us =
		p->opts.last_traffic_us != NULL ? p->opts.last_traffic_us(i->arg) : 0;

	return last_us > i->used_us ? last_us + TRANSFER_PAUSE_US : 0;
}

bool jsl_pool_is_transferring(const struct jsl_pool *p, uint64_t now_us,
			      const struct jsl_pool_instance *i)
{
	return now_us < transfer_end(p, i);
}

/* W25. A transfer postpones a sleep that was due at @due_us. */
static void hibernate_when_quiet(struct jsl_pool *p, uint64_t now_us,
				 struct jsl_pool_instance *i, uint64_t due_us,
				 enum jsl_pool_stop why)
{
	uint64_t quiet_us = jsl_min(transfer_end(p, i), due_us + MAX_TRANSFER_US);

	if (why == JSL_POOL_STOP_IDLE && now_us < quiet_us)
		pool_plan_at(p, quiet_us);
	else if (jsl_pool__hibernations(p, NULL) == 0)
		jsl_pool__hibernate(p, now_us, i, why);
}

/* The youngest instances go first, because the oldest are the hottest. */
void jsl_pool__scale_in(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	for (struct jsl_list *it = v->instances.prev; it != &v->instances;
	     it = it->prev) {
		struct jsl_pool_instance *i = pool_instance_of(it);
		enum jsl_pool_stop why = idle_reason(i);
		uint64_t end_us;

		if (pool_is(i, POOL_STARTING) && why != JSL_POOL_STOP_IDLE &&
		    v->waiting.calls == 0)
			jsl_pool__retire(p, i, why);
		if (i->state != POOL_SERVING || i->role == POOL_CANDIDATE)
			continue;
		end_us = review_idleness(p, now_us, i);
		if (end_us > now_us &&
		    jsl_pool__count_regular(v, POOL_LIVE) > jsl_pool__maximum(p, v)) {
			end_us = jsl_min(end_us, surplus_end(i, now_us));
			why = JSL_POOL_STOP_SURPLUS;
		}
		if (end_us > now_us)
			pool_plan_at(p, end_us);
		else if (!jsl_pool__may_hibernate(p, i))
			jsl_pool__retire(p, i, why);
		else
			hibernate_when_quiet(p, now_us, i, end_us, why);
	}
}
