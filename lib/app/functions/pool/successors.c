/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The replacement of outdated, degraded and unhealthy instances (W9, W15). A flawed
 * instance serves until a successor is ready, so a successor that fails does no harm.
 * A successor belongs to no particular instance: it replaces the worst one at that time.
 */

#include "app/functions/pool/pool_int.h"
#include "base/rule.h"
#include "base/util.h"

void jsl_pool_set_healthy(struct jsl_pool *p, struct jsl_pool_instance *i, bool healthy)
{
	i->unhealthy = !healthy;
	jsl_pool__recount(p, i->version);
	pool_plan_at(p, 0);
}

void jsl_pool_degraded(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	i->degraded = true;
	jsl_pool__recount(p, i->version);
	pool_plan_at(p, 0);
}

/* A replaced version is about to stop, unless callers still ask for it by its number. */
static bool is_worth_replacing(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	return i->state == POOL_SERVING && pool_flaw_of(i) != POOL_FLAWLESS &&
	       (!i->replaced || v->called_revision >= v->revision);
}

bool jsl_pool__needs_successor(const struct jsl_pool_version *v)
{
	uint32_t flawed = 0, successors = 0;

	if (v->gone || v->with_flaw[POOL_FLAWLESS] == v->in_state[POOL_SERVING])
		return false;
	jsl_list_foreach (it, &v->instances) {
		flawed += is_worth_replacing(pool_instance_of(it));
		successors += pool_instance_of(it)->role == POOL_SUCCESSOR;
	}
	/* One start shows whether any can succeed. It counts until it has ended. */
	if (v->with_flaw[POOL_FLAWLESS] == 0 && JSL_RULE(W9_ONE))
		flawed = (uint32_t)jsl_min(flawed, 1);
	return successors < flawed;
}

/* The oldest of the most flawed instances of @v, or NULL. */
static struct jsl_pool_instance *find_worst(const struct jsl_pool_version *v)
{
	struct jsl_pool_instance *worst = NULL;
	enum pool_flaw flaw = POOL_FLAWLESS;

	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->state == POOL_SERVING && i->role != POOL_SUCCESSOR &&
		    pool_flaw_of(i) > flaw) {
			worst = i;
			flaw = pool_flaw_of(i);
		}
	}
	return worst;
}

static void retire_flawed(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	bool is_outdated = i->revision < i->version->revision;

	jsl_pool__retire(p, i,
			 is_outdated ? JSL_POOL_STOP_REPLACED : JSL_POOL_STOP_UNHEALTHY);
}

void jsl_pool__take_over(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	struct jsl_pool_instance *old = find_worst(i->version);

	i->role = POOL_REGULAR;
	if (old == NULL || old->calls + old->streams == 0)
		i->unused_us = now_us;
	if (old == NULL)
		return;
	old->role = POOL_PREDECESSOR;
	retire_flawed(p, old);
}

/* An unhealthy instance may recover, whereas a new one might not even start. */
bool jsl_pool__stop_first(struct jsl_pool *p, struct jsl_pool_version *v)
{
	struct jsl_pool_instance *i = find_worst(v);

	if (v->in_state[POOL_STARTING] + v->in_state[POOL_DRAINING] +
		    v->in_state[POOL_STOPPING] >
	    0)
		return false;
	if (!i->degraded && i->revision == v->revision && pool_healthy(v) == 0 &&
	    JSL_RULE(W15_STAY))
		return false;
	retire_flawed(p, i);
	return true;
}
