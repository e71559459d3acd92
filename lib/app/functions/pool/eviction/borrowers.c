/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Instances that borrow memory from the reserve, so that they need not evict (W8).
 *
 * A borrower is the start of a version whose peak is unknown. It becomes a regular
 * instance as soon as it is ready and measured.
 *
 * An evicted instance finishes its calls first. If one of them waits for a nested call,
 * and that call waits for the eviction, neither ends. So the first instance for a nested
 * call evicts no possible caller, and becomes a guest if there is no other room.
 */

#include "app/functions/pool/eviction/eviction.h"
#include "base/rule.h"

bool jsl_pool__may_borrow(const struct jsl_pool *p, const struct jsl_pool_version *v,
			  uint64_t bytes)
{
	const struct pool_owner *o = v->owner;

	if (!JSL_RULE(W8_GUESTS))
		return true;
	/* The other half is for deployments. */
	return p->borrowed.bytes < p->opts.reserve_bytes / 2 &&
	       p->borrowed.bytes + bytes <= p->opts.reserve_bytes &&
	       jsl_pool__total_bytes(p) + bytes <=
		       p->opts.memory_bytes + p->opts.reserve_bytes &&
	       o->usage.instances + o->extra.instances < jsl_pool__extended_limit(o);
}

/* ---- borrowers ---- */

static bool exceeds_reserve(const struct jsl_pool *p)
{
	return jsl_pool__staying_bytes(p) + p->extra.bytes - p->extra.leaving_bytes >
	       p->opts.memory_bytes + p->opts.reserve_bytes;
}

/* An instance that no call has asked for is the first to go if it does not fit. */
static void make_regular(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	jsl_pool__set_role(i, POOL_REGULAR);
	jsl_pool__count(p);
	if (i->start.need >= NEED_MINIMUM && p->usage.bytes > p->opts.memory_bytes)
		i->unused_us = now_us;
}

void jsl_pool__review_borrowers(struct jsl_pool *p, uint64_t now_us)
{
	struct jsl_pool_instance *largest = NULL;

	if (p->borrowed.instances == 0)
		return;
	jsl_map_foreach (node, &p->versions) {
		jsl_list_foreach (it, &pool_version_of(node)->instances) {
			struct jsl_pool_instance *i = pool_instance_of(it);

			if (i->role != POOL_BORROWER || !pool_is(i, POOL_LIVE))
				continue;
			if (i->measured && i->state == POOL_SERVING)
				make_regular(p, now_us, i);
			else if (largest == NULL || i->bytes > largest->bytes)
				largest = i;
		}
	}
	if (largest == NULL || !exceeds_reserve(p) || !JSL_RULE(W8_OUTGROWN))
		return;
	/* Its next start reserves at least this much, and does not borrow. */
	largest->version->peak_bytes = largest->bytes;
	jsl_pool__retire(p, largest, JSL_POOL_STOP_EVICTED);
	jsl_pool__count(p);
}

/* ---- guests ---- */

/* When the guest @i has to stop. */
static uint64_t guest_end(const struct jsl_pool *p, uint64_t now_us,
			  const struct jsl_pool_instance *i)
{
	if (p->borrowed.bytes - p->borrowed.leaving_bytes > p->opts.reserve_bytes)
		return now_us;
	return (pool_is_busy(i) ? now_us : i->used_us) + POOL_GRACE_US;
}

static void review(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	const struct pool_owner *o = i->version->owner;
	bool at_limit = o->usage.instances >= o->limit;
	uint64_t end_us = guest_end(p, now_us, i);

	if (!at_limit && p->usage.bytes + i->bytes <= p->opts.memory_bytes) {
		jsl_pool__set_role(i, POOL_REGULAR);
	} else if (end_us <= now_us) {
		jsl_pool__retire_or_hibernate(p, now_us, i,
					      at_limit ? JSL_POOL_STOP_DISPLACED
						       : JSL_POOL_STOP_EVICTED);
	} else {
		pool_plan_at(p, end_us);
		return;
	}
	jsl_pool__count(p);
}

void jsl_pool__review_guests(struct jsl_pool *p, uint64_t now_us,
			     struct jsl_pool_version *v)
{
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->role == POOL_GUEST && i->state == POOL_SERVING)
			review(p, now_us, i);
	}
}
