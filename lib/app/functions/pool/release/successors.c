/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The replacement of outdated, degraded and unhealthy instances (W9, W15). An impaired
 * instance serves until a successor is ready, so a successor that fails does no harm.
 * A successor belongs to no particular instance: it replaces the worst one at that time.
 */

#include "app/functions/pool/release/release.h"
#include "base/rule.h"
#include "base/util.h"

void jsl_pool_degraded(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	i->degraded = true;
	jsl_pool__recount(p, i->version);
	/* V2. A successor could not start beside it. */
	if (i->version->settings.volume != 0 && i->role != POOL_CANDIDATE)
		jsl_pool__retire(p, i, JSL_POOL_STOP_UNHEALTHY);
	pool_plan_at(p, 0);
}

/* A replaced version is about to stop, unless callers still ask for it by its number. */
static bool is_still_called(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	if (i->revision < v->revision)
		return v->called_revision >= v->revision;
	return i->used_us > v->lag_us;
}

static bool is_worth_replacing(const struct jsl_pool_instance *i)
{
	const struct jsl_pool_version *v = i->version;

	/* V2. An unhealthy instance may recover, and the next one may not start. */
	if (v->settings.volume != 0 && i->revision == v->revision)
		return false;
	return i->state == POOL_SERVING && pool_condition_of(i) != POOL_GOOD &&
	       !i->is_held && (!i->replaced || is_still_called(i));
}

bool jsl_pool__needs_successor(const struct jsl_pool_version *v)
{
	uint32_t impaired = 0, successors = 0;

	if (v->gone || v->in_condition[POOL_GOOD] == v->in_state[POOL_SERVING])
		return false;
	jsl_list_foreach (it, &v->instances) {
		impaired += is_worth_replacing(pool_instance_of(it));
		successors += pool_instance_of(it)->role == POOL_SUCCESSOR;
	}
	/* One start shows whether any can succeed. It counts until it has ended. */
	if (v->in_condition[POOL_GOOD] == 0 && JSL_RULE(W9_ONE))
		impaired = (uint32_t)jsl_min(impaired, 1);
	return successors < impaired;
}

/* A needless start would take the cores from the starts that others wait for. */
static void cancel_spare_successor(struct jsl_pool *p, struct jsl_pool_version *v)
{
	struct jsl_pool_instance *youngest = NULL;
	uint32_t impaired = 0, successors = 0;

	if (v->waiting.calls > 0 ||
	    pool_live(v) <= jsl_max(jsl_pool__minimum(p, v), v->wanted))
		return;
	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		impaired += is_worth_replacing(i);
		if (i->role == POOL_SUCCESSOR && pool_is(i, POOL_STARTING)) {
			youngest = i;
			successors++;
		}
	}
	if (successors > impaired)
		jsl_pool__retire(p, youngest, JSL_POOL_STOP_SURPLUS);
}

void jsl_pool_set_healthy(struct jsl_pool *p, struct jsl_pool_instance *i, bool healthy)
{
	/* Later recoveries cancel nothing, or a flapping instance would stay forever. */
	bool is_first_recovery = healthy && i->unhealthy && !i->has_recovered;

	i->unhealthy = !healthy;
	jsl_pool__recount(p, i->version);
	if (is_first_recovery) {
		i->has_recovered = true;
		cancel_spare_successor(p, i->version);
	}
	pool_plan_at(p, 0);
}

/* The oldest of the most impaired instances of @v, or NULL. */
static struct jsl_pool_instance *find_worst(const struct jsl_pool_version *v)
{
	struct jsl_pool_instance *worst = NULL;
	enum pool_condition condition = POOL_GOOD;

	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (i->state == POOL_SERVING && pool_condition_of(i) > condition) {
			worst = i;
			condition = pool_condition_of(i);
		}
	}
	return worst;
}

static void retire_replaced(struct jsl_pool *p, struct jsl_pool_instance *i)
{
	jsl_pool__retire(p, i,
			 pool_is_outdated(i) ? JSL_POOL_STOP_REPLACED
					     : JSL_POOL_STOP_UNHEALTHY);
}

void jsl_pool__take_over(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	struct jsl_pool_instance *old = find_worst(i->version);

	jsl_pool__set_role(i, POOL_REGULAR);
	if (old == NULL || old->calls + old->streams == 0)
		i->unused_us = now_us;
	if (old == NULL)
		return;
	jsl_pool__set_role(old, POOL_PREDECESSOR);
	retire_replaced(p, old);
}

/* An unhealthy instance may recover, whereas a new one might not even start. */
bool jsl_pool__stop_first(struct jsl_pool *p, struct jsl_pool_version *v)
{
	struct jsl_pool_instance *i = find_worst(v);

	if (pool_count(v, POOL_STARTING | POOL_LEAVING) > 0)
		return false;
	if (!i->degraded && !pool_is_outdated(i) && pool_healthy(v) == 0 &&
	    JSL_RULE(W15_STAY))
		return false;
	retire_replaced(p, i);
	return true;
}
