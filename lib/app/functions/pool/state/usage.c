/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The memory and the instances that a pool and its owners use (W8, W14). A plan counts
 * them when it begins, and again after each start or eviction.
 */

#include "app/functions/pool/state/state.h"
#include "base/rule.h"
#include "base/util.h"

static void add(struct pool_usage *u, const struct jsl_pool_instance *i)
{
	u->instances += !pool_is(i, POOL_ASLEEP);
	u->bytes += i->bytes;
	if (pool_is_saving(i))
		u->leaving_bytes += i->bytes;
	if (pool_is(i, POOL_LEAVING)) {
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
	if (i->state == POOL_SLEEPING)
		p->sleeping_bytes += i->bytes;
	else
		add(i->role == POOL_REGULAR || i->role == POOL_BORROWER ? &o->usage
									: &o->extra,
		    i);
	p->sleepers += pool_is(i, POOL_ASLEEP);
	o->sleepers += pool_is(i, POOL_ASLEEP);
	o->booting += pool_is(i, POOL_BOOTING);
	if (i->role == POOL_CANDIDATE || i->role == POOL_SUCCESSOR)
		o->booting_replacements += pool_is(i, POOL_BOOTING);
	if (pool_borrows(i))
		add(&p->borrowed, i);
}

void jsl_pool__count(struct jsl_pool *p)
{
	p->usage = p->extra = p->borrowed = (struct pool_usage){0};
	p->shares = p->sleeping_bytes = 0;
	p->sleepers = 0;
	jsl_list_foreach (it, &p->owners) {
		struct pool_owner *o = pool_owner_of(it);

		o->usage = o->extra = (struct pool_usage){0};
		o->sleepers = o->booting = o->booting_replacements = 0;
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

bool jsl_pool__is_above_share(const struct jsl_pool *p, const struct pool_owner *o,
			      uint64_t more_bytes)
{
	uint64_t bytes = o->usage.bytes - o->usage.leaving_bytes + more_bytes;
	uint64_t shared =
		p->opts.memory_bytes - jsl_min(p->sleeping_bytes, p->opts.memory_bytes);

	return bytes > shared / jsl_max(p->shares, 1) * o->share;
}

uint64_t jsl_pool__overflow(const struct jsl_pool *p, uint64_t extra_bytes)
{
	return extra_bytes - jsl_min(extra_bytes, p->opts.reserve_bytes);
}

/* An only instance may exceed the memory, which must not prevent its replacement. */
uint64_t jsl_pool__staying_bytes(const struct jsl_pool *p)
{
	return jsl_min(p->usage.bytes - p->usage.leaving_bytes, p->opts.memory_bytes);
}

uint64_t jsl_pool__total_bytes(const struct jsl_pool *p)
{
	return jsl_pool__staying_bytes(p) + p->usage.leaving_bytes + p->extra.bytes;
}

/* One change may replace each instance of the owner, and add a version. */
uint64_t jsl_pool__extended_limit(const struct pool_owner *o)
{
	return 2 * (uint64_t)o->limit + 1;
}
