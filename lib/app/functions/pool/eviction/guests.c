/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Guests: instances that run in the reserve for the sake of nested calls (W8).
 *
 * An evicted instance finishes its calls first. If one of them waits for a nested call,
 * and that call waits for the eviction, neither ends. So the first instance for a nested
 * call evicts no possible caller, and becomes a guest if there is no other room.
 */

#include "app/functions/pool/eviction/eviction.h"
#include "base/rule.h"

bool jsl_pool__admits_guest(const struct jsl_pool *p, const struct jsl_pool_version *v,
			    uint64_t bytes)
{
	/* Guests stay while they have calls, so they leave room for deployments. */
	uint64_t most_bytes = p->opts.reserve_bytes / (p->guests.instances > 0 ? 2 : 1);
	const struct pool_owner *o = v->owner;

	if (!JSL_RULE(W8_GUESTS))
		return true;
	return p->guests.bytes + bytes <= most_bytes &&
	       jsl_pool__total_bytes(p) + bytes <=
		       p->opts.memory_bytes + p->opts.reserve_bytes &&
	       o->usage.instances + o->extra.instances < jsl_pool__extended_limit(o);
}

/* When the guest @i has to stop. */
static uint64_t guest_end(const struct jsl_pool *p, uint64_t now_us,
			  const struct jsl_pool_instance *i)
{
	if (p->guests.bytes - p->guests.leaving_bytes > p->opts.reserve_bytes)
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
