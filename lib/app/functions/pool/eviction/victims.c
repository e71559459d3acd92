/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The choice of the instances that make room for others (W8).
 *
 * Any owner may evict an instance that has been idle for 10 s and is no part of a
 * minimum. Other instances go only if their owner is above its share of the memory or at
 * its limit. The owners with instances or waiting calls divide the memory by their
 * shares. Extra instances play no part in this; see reserve.c.
 *
 * A victim that may hibernate does so instead of stopping (W25).
 */

#include "app/functions/pool/eviction/eviction.h"
#include "base/rule.h"
#include "base/util.h"

struct search {
	struct jsl_pool *pool;
	uint64_t now_us;
	const struct jsl_pool_version *claimant; /* NULL: a limit is exceeded */
	uint64_t bytes;				 /* that the claimant reserves */
	const struct pool_owner *only;		 /* set if that owner is at its limit */
	enum pool_cost most;
	struct jsl_list victims;
};

/* True if @o must give up an instance that is in use. */
static bool must_yield(const struct search *s, const struct pool_owner *o)
{
	const struct jsl_pool_version *v = s->claimant;

	if (s->only != NULL || !JSL_RULE(W8_SHARE))
		return true;
	if (v == NULL)
		return jsl_pool__is_above_share(s->pool, o, 0);
	if (v->owner == o)
		return pool_live(v) == 0 &&
		       jsl_pool__is_above_share(s->pool, o, s->bytes);
	return jsl_pool__is_above_share(s->pool, o, 0) &&
	       (v->owner->usage.instances == 0 ||
		!jsl_pool__is_above_share(s->pool, v->owner, s->bytes));
}

/* A minimum never evicts, not even by way of the reserve, unless it inherits a slot. */
static bool is_intruder(const struct search *s, const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;
	const struct jsl_pool_version *old = jsl_pool__find(s->pool, v->replaces);

	return s->claimant == NULL && s->now_us - i->used_us < POOL_GRACE_US &&
	       (old == NULL || (old != v && old->settings.current));
}

static enum pool_cost cost_of(const struct search *s, const struct jsl_pool_instance *i)
{
	bool was_called = pool_was_called(i);
	bool is_unused = !was_called && s->now_us >= i->unused_us && JSL_RULE(W8_UNUSED);
	uint32_t staying = 0;

	if (pool_is(i, POOL_ASLEEP))
		return POOL_CACHED;
	if (pool_is_restored(i) && i->version->waiting.calls == 0 &&
	    jsl_pool__minimum(s->pool, i->version) == 0)
		return POOL_UNUSED;
	if (pool_is(i, POOL_STARTING))
		return POOL_IDLE;
	jsl_list_foreach (it, &i->version->instances) {
		const struct jsl_pool_instance *other = pool_instance_of(it);

		staying += other->state == POOL_SERVING && jsl_list_empty(&other->victim);
	}
	if (staying <= jsl_pool__minimum(s->pool, i->version))
		return is_unused && is_intruder(s, i) ? POOL_UNUSED : POOL_MINIMUM;
	if (i->replaced && i->used_us <= i->version->lag_us &&
	    (!was_called || s->now_us >= i->version->lag_us))
		return POOL_ABANDONED;
	if (is_unused)
		return POOL_UNUSED;
	if (!pool_is_busy(i))
		return s->now_us - i->used_us >= POOL_GRACE_US ? POOL_LONG_IDLE
							       : POOL_IDLE;
	return staying > 1 ? POOL_ONE_OF_SEVERAL : POOL_LAST_BUSY;
}

/* Freezing frees a slot of the owner, but no memory. */
static bool would_hibernate(const struct search *s, const struct jsl_pool_instance *i)
{
	return jsl_pool__may_hibernate(s->pool, i) &&
	       (s->only != NULL || s->pool->opts.hibernation_bytes > 0) &&
	       JSL_RULE(W25_EARLY);
}

/* An instance that can hibernate loses little, so its turn only has to repay its wake. */
static uint64_t turn_of(const struct search *s, const struct jsl_pool_instance *i)
{
	/* Before its first measurement, its wake would reserve all of memory_bytes. */
	if (i->measured && would_hibernate(s, i) && JSL_RULE(W25_TURN))
		return jsl_min(i->last_wake_us, POOL_TURN_US);
	return POOL_TURN_US;
}

/*
 * Sleeping constructors must not hold all of the memory for start_ms. Their owner keeps
 * one instance, so that two owners cannot end each other's starts in turn.
 */
static bool may_abort(const struct search *s, const struct jsl_pool_instance *i)
{
	const struct pool_owner *o = i->version->owner;

	return s->claimant != NULL && s->claimant->owner != o &&
	       s->now_us - i->started_us >= POOL_TURN_US &&
	       o->usage.bytes - o->usage.leaving_bytes > i->bytes && must_yield(s, o) &&
	       JSL_RULE(W8_STARTING);
}

/* V8. True if the claimant is a command that needs the volume of @i. */
static bool must_stop_anyway(const struct search *s, const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = s->claimant;

	return v != NULL && pool_is_command(v) && v->settings.volume != 0 &&
	       v->settings.volume == i->version->settings.volume;
}

static bool is_evictable(const struct search *s, const struct jsl_pool_instance *i,
			 enum pool_cost cost)
{
	const struct jsl_pool_call *head;

	if (cost <= POOL_LONG_IDLE || must_stop_anyway(s, i))
		return true;
	if (pool_is(i, POOL_STARTING))
		return may_abort(s, i);
	if (!must_yield(s, i->version->owner))
		return false;
	if (s->claimant == NULL)
		return true;
	if (s->now_us - i->ready_us < turn_of(s, i) && !i->replaced)
		return false;
	head = pool_head(s->claimant);
	return cost < POOL_LAST_BUSY || i->replaced ||
	       (head != NULL && s->now_us - head->since_us >= POOL_TURN_US);
}

static bool is_eligible(const struct search *s, const struct jsl_pool_instance *i)
{
	if (s->claimant != NULL && pool_blocks_callers(s->claimant) &&
	    pool_may_be_calling(i) && JSL_RULE(W8_CALLERS))
		return false;
	/* W30. It would not start again, so it yields to nothing of its own owner. */
	if (s->claimant != NULL && pool_is_command(i->version) &&
	    s->claimant->owner == i->version->owner && JSL_RULE(W30_KEEP))
		return false;
	if (i->role != POOL_REGULAR || !jsl_list_empty(&i->victim))
		return false;
	if (pool_is_frozen(i))
		return s->only == NULL && JSL_RULE(W25_FROZEN);
	return pool_is(i, POOL_STARTING) || i->state == POOL_SERVING;
}

/* The least cost decides, and then the longest time without a call. */
static struct jsl_pool_instance *find_victim(const struct search *s)
{
	struct jsl_pool_instance *best = NULL;
	enum pool_cost least = POOL_MINIMUM;

	jsl_map_foreach (node, &s->pool->versions) {
		const struct jsl_pool_version *v = pool_version_of(node);

		if (v == s->claimant || (s->only != NULL && v->owner != s->only))
			continue;
		jsl_list_foreach (it, &v->instances) {
			struct jsl_pool_instance *i = pool_instance_of(it);
			enum pool_cost cost;

			if (!is_eligible(s, i))
				continue;
			cost = cost_of(s, i);
			if (!is_evictable(s, i, cost))
				continue;
			if (best == NULL || cost < least ||
			    (cost == least && i->used_us < best->used_us)) {
				best = i;
				least = cost;
			}
		}
	}
	return least <= s->most ? best : NULL;
}

/* Choose victims until they hold @missing bytes. Returns false if there are too few. */
static bool choose(struct search *s, uint64_t missing)
{
	jsl_list_init(&s->victims);
	while (missing > 0) {
		struct jsl_pool_instance *i = find_victim(s);

		if (i == NULL)
			return false;
		jsl_list_push_back(&s->victims, &i->victim);
		i->version->owner->usage.leaving_bytes += i->bytes;
		missing -= jsl_min(missing, i->bytes);
	}
	return true;
}

/* Returns false if the claimant has to wait, because too many others are hibernating. */
static bool remove_victim(const struct search *s, struct jsl_pool_instance *i,
			  enum jsl_pool_stop why)
{
	struct jsl_pool *p = s->pool;

	if (!would_hibernate(s, i)) {
		jsl_pool__retire(p, i, why);
		return true;
	}
	if (s->claimant != NULL &&
	    jsl_pool__hibernations(p, s->claimant) >= p->opts.cores)
		return false;
	jsl_pool__hibernate(p, s->now_us, i, why);
	return true;
}

/* Retire the victims if @evict, or else leave them alone. */
static void settle(struct search *s, bool evict)
{
	if (jsl_list_empty(&s->victims))
		return;
	for (struct jsl_list *it; (it = jsl_list_pop_front(&s->victims)) != NULL;) {
		struct jsl_pool_instance *i =
			jsl_container_of(it, struct jsl_pool_instance, victim);

		/* Later victims would lose more, and may be idle by the next plan. */
		if (evict && !remove_victim(s, i, JSL_POOL_STOP_EVICTED) &&
		    JSL_RULE(W25_BURST))
			evict = false;
	}
	jsl_pool__count(s->pool);
}

bool jsl_pool__evict(struct jsl_pool *p, uint64_t now_us,
		     const struct jsl_pool_version *v, uint64_t bytes, uint64_t missing,
		     enum pool_cost most)
{
	struct search s = {
		.pool = p, .now_us = now_us, .claimant = v, .bytes = bytes, .most = most};
	bool enough = choose(&s, missing);

	settle(&s, enough);
	return enough;
}

static bool retire_one(const struct search *s, enum jsl_pool_stop why)
{
	struct jsl_pool_instance *i = find_victim(s);

	if (i == NULL)
		return false;
	(void)remove_victim(s, i, i->replaced ? JSL_POOL_STOP_REPLACED : why);
	jsl_pool__count(s->pool);
	return true;
}

bool jsl_pool__displace(struct jsl_pool *p, uint64_t now_us,
			const struct jsl_pool_version *v, enum pool_cost most)
{
	struct search s = {.pool = p,
			   .now_us = now_us,
			   .claimant = v,
			   .only = v->owner,
			   .most = most};

	return retire_one(&s, JSL_POOL_STOP_DISPLACED);
}

/* A reservation is no reason to evict once its start has begun. */
static bool exceeds_memory(const struct jsl_pool *p)
{
	uint32_t resident = p->usage.instances - p->usage.leaving;
	uint64_t bytes = p->sleeping_bytes;

	jsl_map_foreach (node, &p->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			const struct jsl_pool_instance *i = pool_instance_of(it);

			resident += pool_is_frozen(i);
			if ((i->state == POOL_SERVING && i->role == POOL_REGULAR &&
			     i->measured) ||
			    pool_is_frozen(i))
				bytes += i->bytes;
		}
	}
	return bytes >
	       jsl_max(p->opts.memory_bytes, resident == 1 ? p->opts.alone_bytes : 0);
}

/* Sleeping instances go after the idle ones, but before those that are in use. */
static bool reduce_memory(struct jsl_pool *p, uint64_t now_us)
{
	struct search idle = {.pool = p, .now_us = now_us, .most = POOL_IDLE};
	struct search any = {.pool = p, .now_us = now_us, .most = POOL_MINIMUM};

	return retire_one(&idle, JSL_POOL_STOP_EVICTED) ||
	       jsl_pool__evict_sleeping(p, NULL) ||
	       retire_one(&any, JSL_POOL_STOP_EVICTED);
}

void jsl_pool__enforce(struct jsl_pool *p, uint64_t now_us)
{
	struct search s = {.pool = p, .now_us = now_us, .most = POOL_MINIMUM};

	jsl_list_foreach (it, &p->owners) {
		const struct pool_owner *o = s.only = pool_owner_of(it);

		while (o->usage.instances - o->usage.leaving > o->limit &&
		       retire_one(&s, JSL_POOL_STOP_DISPLACED))
			continue;
	}
	while (exceeds_memory(p) && JSL_RULE(W8_GROWTH) && reduce_memory(p, now_us))
		continue;
}
