/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The choice of the instances that make room for others (W8).
 *
 * Any owner may evict an instance that has been idle for 10 s and is no part of a
 * minimum. Other instances go only if their owner is above its share of the memory or at
 * its limit. The owners with instances or waiting calls divide the memory by their
 * shares. Extra instances play no part in this; see reserve.c.
 */

#include <string.h>

#include "app/functions/pool/pool_int.h"
#include "base/rule.h"
#include "base/util.h"

/* Versions that compete for one place keep it for this time, so that both get on. */
#define TURN_US POOL_SECOND_US

struct search {
	struct jsl_pool *pool;
	uint64_t now_us;
	const struct jsl_pool_version *claimant; /* NULL: a limit is exceeded */
	uint64_t bytes;				 /* that the claimant reserves */
	const struct pool_owner *only;		 /* set if that owner is at its limit */
	enum pool_harm most;
	struct jsl_list victims;
};

static void add(struct pool_usage *u, const struct jsl_pool_instance *i)
{
	u->instances++;
	u->bytes += i->bytes;
	if (i->state >= POOL_DRAINING) {
		u->leaving++;
		u->leaving_bytes += i->bytes;
	}
	if (i->state == POOL_DRAINING && pool_may_be_calling(i) && JSL_RULE(W8_HELD)) {
		u->held++;
		u->held_bytes += i->bytes;
	}
}

static void count_instance(struct jsl_pool *p, const struct jsl_pool_instance *i)
{
	struct pool_owner *o = i->version->owner;

	add(i->role == POOL_REGULAR ? &p->usage : &p->extra, i);
	add(i->role == POOL_REGULAR ? &o->usage : &o->extra, i);
	o->launching[i->role == POOL_GUEST ? POOL_REGULAR : i->role] +=
		pool_is_launching(i);
	if (i->role == POOL_GUEST)
		add(&p->guests, i);
}

void jsl_pool__count(struct jsl_pool *p)
{
	p->usage = p->extra = p->guests = (struct pool_usage){0};
	p->shares = 0;
	jsl_list_foreach (it, &p->owners) {
		struct pool_owner *o = pool_owner_of(it);

		o->usage = o->extra = (struct pool_usage){0};
		memset(o->launching, 0, sizeof(o->launching));
	}
	jsl_map_foreach (node, &p->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances)
			count_instance(p, pool_instance_of(it));
	}
	jsl_list_foreach (it, &p->owners) {
		const struct pool_owner *o = pool_owner_of(it);

		if (o->usage.instances > 0 || o->waiting.calls > 0)
			p->shares += o->share;
	}
}

static bool is_above_share(const struct jsl_pool *p, const struct pool_owner *o,
			   uint64_t more_bytes)
{
	uint64_t bytes = o->usage.bytes - o->usage.leaving_bytes + more_bytes;

	return bytes > p->opts.memory_bytes / jsl_max(p->shares, 1) * o->share;
}

/* True if @o must give up an instance that is in use. */
static bool must_yield(const struct search *s, const struct pool_owner *o)
{
	const struct jsl_pool_version *v = s->claimant;

	if (s->only != NULL || !JSL_RULE(W8_SHARE))
		return true;
	if (v == NULL)
		return is_above_share(s->pool, o, 0);
	if (v->owner == o)
		return pool_live(v) == 0 && is_above_share(s->pool, o, s->bytes);
	return is_above_share(s->pool, o, 0) &&
	       (v->owner->usage.instances == 0 ||
		!is_above_share(s->pool, v->owner, s->bytes));
}

/* A minimum never evicts, not even by way of the reserve, unless it inherits a place. */
static bool is_intruder(const struct search *s, const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;
	const struct jsl_pool_version *old = jsl_pool__find(s->pool, v->replaces);

	return s->claimant == NULL && s->now_us - i->used_us < POOL_GRACE_US &&
	       (old == NULL || (old != v && old->settings.current));
}

static enum pool_harm harm_of(const struct search *s, const struct jsl_pool_instance *i)
{
	bool was_called = pool_was_called(i);
	bool is_unused = !was_called && s->now_us >= i->unused_us && JSL_RULE(W8_UNUSED);
	uint32_t staying = 0;

	jsl_list_foreach (it, &i->version->instances) {
		const struct jsl_pool_instance *other = pool_instance_of(it);

		staying += other->state == POOL_SERVING && jsl_list_empty(&other->victim);
	}
	if (staying <= jsl_pool__minimum(s->pool, i->version))
		return is_unused && is_intruder(s, i) ? POOL_UNUSED : POOL_A_MINIMUM;
	if (i->replaced && i->used_us <= i->version->lag_us &&
	    (!was_called || s->now_us >= i->version->lag_us))
		return POOL_ABANDONED;
	if (is_unused)
		return POOL_UNUSED;
	if (!pool_is_busy(i))
		return s->now_us - i->used_us >= POOL_GRACE_US ? POOL_LONG_IDLE
							       : POOL_IDLE;
	return staying > 1 ? POOL_ONE_OF_SEVERAL : POOL_THE_LAST;
}

static bool may_go(const struct search *s, const struct jsl_pool_instance *i,
		   enum pool_harm harm)
{
	const struct jsl_pool_call *head;

	if (harm <= POOL_LONG_IDLE)
		return true;
	if (!must_yield(s, i->version->owner))
		return false;
	if (s->claimant == NULL)
		return true;
	if (s->now_us - i->ready_us < TURN_US && !i->replaced)
		return false;
	head = pool_head(s->claimant);
	return harm < POOL_THE_LAST || i->replaced ||
	       (head != NULL && s->now_us - head->since_us >= TURN_US);
}

/*
 * Sleeping constructors must not hold all of the memory for start_ms. Their owner keeps
 * one instance, so that two owners cannot end each other's starts in turn.
 */
static bool may_abort(const struct search *s, const struct jsl_pool_instance *i)
{
	const struct pool_owner *o = i->version->owner;

	return s->claimant != NULL && s->claimant->owner != o &&
	       s->now_us - i->started_us >= TURN_US &&
	       o->usage.bytes - o->usage.leaving_bytes > i->bytes && must_yield(s, o) &&
	       JSL_RULE(W8_STARTING);
}

static bool is_eligible(const struct search *s, const struct jsl_pool_instance *i)
{
	if (s->claimant != NULL && pool_blocks_callers(s->claimant) &&
	    pool_may_be_calling(i) && JSL_RULE(W8_CALLERS))
		return false;
	return i->state <= POOL_SERVING && i->role == POOL_REGULAR &&
	       jsl_list_empty(&i->victim);
}

/* The least harm decides, and then the longest time without a call. */
static struct jsl_pool_instance *find_victim(const struct search *s)
{
	struct jsl_pool_instance *best = NULL;
	enum pool_harm least = POOL_A_MINIMUM;

	jsl_map_foreach (node, &s->pool->versions) {
		const struct jsl_pool_version *v = pool_version_of(node);

		if (v == s->claimant || (s->only != NULL && v->owner != s->only))
			continue;
		jsl_list_foreach (it, &v->instances) {
			struct jsl_pool_instance *i = pool_instance_of(it);
			enum pool_harm harm;

			if (!is_eligible(s, i))
				continue;
			harm = i->state == POOL_STARTING ? POOL_IDLE : harm_of(s, i);
			if (i->state == POOL_STARTING ? !may_abort(s, i)
						      : !may_go(s, i, harm))
				continue;
			if (best == NULL || harm < least ||
			    (harm == least && i->used_us < best->used_us)) {
				best = i;
				least = harm;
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

/* Retire the victims if @evict, or else leave them alone. */
static void settle(struct search *s, bool evict)
{
	if (jsl_list_empty(&s->victims))
		return;
	for (struct jsl_list *it; (it = jsl_list_pop_front(&s->victims)) != NULL;) {
		if (evict)
			jsl_pool__retire(
				s->pool,
				jsl_container_of(it, struct jsl_pool_instance, victim),
				JSL_POOL_STOP_EVICTED);
	}
	jsl_pool__count(s->pool);
}

bool jsl_pool__evict(struct jsl_pool *p, uint64_t now_us,
		     const struct jsl_pool_version *v, uint64_t bytes, uint64_t missing,
		     enum pool_harm most)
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
	jsl_pool__retire(s->pool, i, i->replaced ? JSL_POOL_STOP_REPLACED : why);
	jsl_pool__count(s->pool);
	return true;
}

bool jsl_pool__displace(struct jsl_pool *p, uint64_t now_us,
			const struct jsl_pool_version *v, enum pool_harm most)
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
	bool is_alone = p->usage.instances - p->usage.leaving == 1;
	uint64_t bytes = 0;

	jsl_map_foreach (node, &p->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			const struct jsl_pool_instance *i = pool_instance_of(it);

			if (i->state == POOL_SERVING && i->role == POOL_REGULAR)
				bytes += i->bytes;
		}
	}
	return bytes > jsl_max(p->opts.memory_bytes, is_alone ? p->opts.alone_bytes : 0);
}

void jsl_pool__enforce(struct jsl_pool *p, uint64_t now_us)
{
	struct search s = {.pool = p, .now_us = now_us, .most = POOL_A_MINIMUM};

	jsl_list_foreach (it, &p->owners) {
		const struct pool_owner *o = s.only = pool_owner_of(it);

		while (o->usage.instances - o->usage.leaving > o->limit &&
		       retire_one(&s, JSL_POOL_STOP_DISPLACED))
			continue;
	}
	s.only = NULL;
	while (exceeds_memory(p) && JSL_RULE(W8_GROWTH) &&
	       retire_one(&s, JSL_POOL_STOP_EVICTED))
		continue;
}
