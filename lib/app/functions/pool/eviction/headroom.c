/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The hibernations that no call waits for (W25). They keep memory free for the next wake,
 * and save frozen instances when the disk has space.
 */

#include "app/functions/pool/eviction/eviction.h"
#include "base/rule.h"
#include "base/util.h"

/* No memory is kept free for a wake that needs more than one part in this many. */
#define HEADROOM_PARTS 4
/* Each wake that had to wait keeps memory free for a further one, for this time. */
#define LATE_WAKE_US   (300 * POOL_SECOND_US)
#define LATE_WAKES_MAX 4

static uint32_t late_wakes(const struct jsl_pool *p, uint64_t now_us)
{
	return now_us < p->late_wake_us + LATE_WAKE_US && JSL_RULE(W25_ADAPT)
		       ? p->late_wakes
		       : 0;
}

void jsl_pool__note_late_wake(struct jsl_pool *p, uint64_t now_us)
{
	p->late_wakes = (uint32_t)jsl_min(late_wakes(p, now_us) + 1, LATE_WAKES_MAX);
	p->late_wake_us = now_us;
}

/*
 * The memory to keep free, if a wake needs @wake_bytes. A save would slow down the wakes
 * that are in progress, so what these have taken is replaced only afterwards.
 */
static uint64_t headroom(const struct jsl_pool *p, uint64_t now_us, uint64_t wake_bytes)
{
	uint64_t bytes = jsl_min(wake_bytes * (1 + late_wakes(p, now_us)),
				 p->opts.memory_bytes / 2);

	jsl_map_foreach (it, &p->versions) {
		if (pool_version_of(it)->in_state[POOL_WAKING] > 0 && JSL_RULE(W25_DEFER))
			bytes = jsl_max(bytes - wake_bytes, wake_bytes);
	}
	return bytes;
}

/* True if the next wakes might have to wait for a hibernation. */
static bool lacks_headroom(const struct jsl_pool *p, uint64_t now_us, uint64_t *ret_bytes)
{
	uint64_t used_bytes = p->usage.bytes - p->usage.leaving_bytes, bytes = 0;

	jsl_map_foreach (it, &p->versions) {
		const struct jsl_pool_instance *i = pool_version_of(it)->sleeper;

		if (i == NULL)
			continue;
		if (pool_is_frozen(i))
			used_bytes -= i->bytes;
		else if (i->sleep.awake_bytes <= p->opts.memory_bytes / HEADROOM_PARTS)
			bytes = jsl_max(bytes, i->sleep.awake_bytes);
	}
	bytes = headroom(p, now_us, bytes);
	if (bytes == 0 || used_bytes + bytes <= p->opts.memory_bytes)
		return false;
	*ret_bytes = bytes;
	return true;
}

/* W8. When a wake that needs @bytes could take the memory of @i. */
static uint64_t yield_time(const struct jsl_pool *p, uint64_t now_us,
			   const struct jsl_pool_instance *i, uint64_t bytes)
{
	bool must_yield = jsl_pool__is_above_share(p, i->version->owner, bytes);

	return (jsl_pool__may_hibernate(p, i) ? i->used_us : now_us) +
	       (must_yield ? POOL_TURN_US : POOL_GRACE_US);
}

static void make_headroom(struct jsl_pool *p, uint64_t now_us, uint64_t bytes)
{
	struct jsl_pool_instance *first = NULL;
	uint64_t first_us = UINT64_MAX;

	jsl_map_foreach (node, &p->versions) {
		const struct jsl_pool_version *v = pool_version_of(node);

		if (v->owner->sleepers >= v->owner->max_sleepers)
			continue;
		jsl_list_foreach (it, &v->instances) {
			struct jsl_pool_instance *i = pool_instance_of(it);
			uint64_t at_us = yield_time(p, now_us, i, bytes);

			if (jsl_pool__is_worth_keeping(p, i) && i->role == POOL_REGULAR &&
			    at_us < first_us) {
				first = i;
				first_us = at_us;
			}
		}
	}
	if (first != NULL && first_us <= now_us)
		jsl_pool__hibernate(p, now_us, first, JSL_POOL_STOP_EVICTED);
	else
		pool_plan_at(p, first_us);
}

static void save_one_frozen(struct jsl_pool *p, uint64_t now_us)
{
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_instance *i = pool_version_of(it)->sleeper;

		if (i == NULL || i->state != POOL_FROZEN || i->version->waiting.calls > 0)
			continue;
		if (now_us < i->sleep.retry_us) {
			pool_plan_at(p, i->sleep.retry_us);
			continue;
		}
		jsl_pool__reserve_disk(p, i);
		if (i->sleep.image_bytes > 0) {
			jsl_pool__order_hibernation(p, now_us, i);
			return;
		}
	}
}

void jsl_pool__save_ahead(struct jsl_pool *p, uint64_t now_us)
{
	uint64_t bytes;

	if (p->sleepers == 0 || p->opts.hibernation_bytes == 0)
		return;
	if (p->sleepers < p->opts.max_sleeping && lacks_headroom(p, now_us, &bytes) &&
	    jsl_pool__hibernations(p, NULL) < p->opts.cores && JSL_RULE(W25_HEADROOM))
		make_headroom(p, now_us, bytes);
	if (jsl_pool__hibernations(p, NULL) == 0 && JSL_RULE(W25_RETRY))
		save_one_frozen(p, now_us);
}
