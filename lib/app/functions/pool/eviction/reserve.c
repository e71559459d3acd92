/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The limits of extra instances (W14). They fill the reserve first, and then memory that
 * no regular instance needs. They evict only sleepers (W25).
 *
 * Only the first extra instance of a version is essential for a replacement, so only that
 * one may take the pool beyond its memory, or its owner beyond its limit.
 */

#include "app/functions/pool/eviction/eviction.h"
#include "app/functions/pool/release/release.h"
#include "base/rule.h"

/* An extra instance that keeps another owner waiting is stopped at this age. */
#define CONTESTED_US (60 * POOL_SECOND_US)

static bool is_pending(const struct jsl_pool_instance *i)
{
	return (i->role == POOL_CANDIDATE || i->role == POOL_SUCCESSOR) &&
	       pool_is(i, POOL_LIVE);
}

/* True if @i will leave the reserve soon, and has no calls yet. */
static bool is_temporary(const struct jsl_pool_instance *i)
{
	return is_pending(i) || (i->role == POOL_BORROWER && pool_is(i, POOL_STARTING));
}

bool jsl_pool__has_extra(const struct jsl_pool_version *v)
{
	jsl_list_foreach (it, &v->instances) {
		if (is_pending(pool_instance_of(it)))
			return true;
	}
	return false;
}

enum jsl_pool_rejection jsl_pool__extra_obstacle(const struct jsl_pool *p,
						 const struct jsl_pool_version *v,
						 uint64_t bytes)
{
	const struct pool_owner *o = v->owner;
	uint64_t most_instances = o->limit, most_bytes = p->opts.memory_bytes;

	if (!jsl_pool__has_extra(v)) {
		most_instances = jsl_pool__extended_limit(o);
		/* Starts that hang must leave room for other owners. */
		most_bytes +=
			p->opts.reserve_bytes / (o->booting_replacements > 0 ? 2 : 1);
	}
	if (o->usage.instances + o->extra.instances >= most_instances &&
	    JSL_RULE(W14_KEY))
		return JSL_POOL_OWNER_LIMIT;
	bytes += jsl_pool__total_bytes(p);
	return bytes > most_bytes && JSL_RULE(W14_RESERVE) ? JSL_POOL_NO_MEMORY : 0;
}

static void preempt(struct jsl_pool *p, struct jsl_pool_instance *i,
		    enum jsl_pool_rejection why)
{
	jsl_pool__retire(p, i, JSL_POOL_STOP_EVICTED);
	if (i->role == POOL_CANDIDATE)
		jsl_pool__cap_candidate(p, i->version, why);
	jsl_pool__count(p);
}

/* Returns true if @i will make room for @v. */
static bool contest_instance(struct jsl_pool *p, uint64_t now_us,
			     const struct jsl_pool_version *v,
			     struct jsl_pool_instance *i)
{
	bool is_own = i->version->owner == v->owner;

	if (!is_own && v->obstacle == JSL_POOL_OWNER_LIMIT)
		return false;
	if (!is_temporary(i))
		return pool_is(i, POOL_LEAVING) || pool_is_saving(i) ||
		       i->role == POOL_PREDECESSOR;
	if (pool_age(now_us, i) < CONTESTED_US) {
		if (i->state != POOL_SUSPENDED)
			pool_plan_at(p, now_us + CONTESTED_US - pool_age(now_us, i));
		return true;
	}
	/* A ready candidate of the same owner may be waiting for @v. */
	if (is_own)
		return pool_is(i, POOL_STARTING);
	if (p->extra.leaving == 0 && v->owner->booting_replacements == 0 &&
	    JSL_RULE(W14_TURN))
		preempt(p, i, JSL_POOL_WAITED);
	return true;
}

/* Returns true if @bytes fit beside the regular instances that stay. */
static bool evict_sleepers(struct jsl_pool *p, uint64_t now_us,
			   const struct jsl_pool_version *v, uint64_t bytes)
{
	uint64_t most = p->opts.memory_bytes + p->opts.reserve_bytes;
	uint64_t wanted = jsl_pool__staying_bytes(p) + bytes, missing;

	if (wanted <= most)
		return true;
	missing = jsl_pool__trim_sleeping(p, v, bytes - p->opts.reserve_bytes,
					  wanted - most);
	return jsl_pool__evict(p, now_us, v, bytes, missing, POOL_CACHED);
}

bool jsl_pool__contest(struct jsl_pool *p, uint64_t now_us,
		       const struct jsl_pool_version *v, uint64_t bytes)
{
	bool has_hope = false;

	if (!evict_sleepers(p, now_us, v, bytes))
		return false;
	jsl_map_foreach (node, &p->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances)
			has_hope |= contest_instance(p, now_us, v, pool_instance_of(it));
	}
	return has_hope;
}

bool jsl_pool__reclaim(struct jsl_pool *p)
{
	struct jsl_pool_instance *youngest = NULL;

	jsl_map_foreach (node, &p->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			struct jsl_pool_instance *i = pool_instance_of(it);

			if (is_temporary(i) &&
			    (youngest == NULL || i->started_us > youngest->started_us))
				youngest = i;
		}
	}
	if (youngest == NULL || !JSL_RULE(W14_YIELD))
		return false;
	preempt(p, youngest, JSL_POOL_NO_MEMORY);
	return true;
}
