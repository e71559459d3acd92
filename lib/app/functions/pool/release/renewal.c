/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The replacement of instances after an update of their JDK (W34).
 *
 * An update affects all functions of a worker at once, so the versions take turns. In its
 * turn, an instance gets a successor like any outdated one. A sleeper or an instance with
 * a volume can have no successor, so it stops, and its version is restored afterwards.
 */

#include "app/functions/pool/release/release.h"
#include "base/rule.h"

#define TURNS	2
#define LOOK_US (POOL_SECOND_US / 10)
/* A package manager needs some seconds until all files of the JDK fit together again. */
#define SETTLE_US (10 * POOL_SECOND_US)
/* Calls are held while an instance with a volume finishes, so an idle moment is best. */
#define IDLE_PATIENCE_US (300 * POOL_SECOND_US)

void jsl_pool_outdate(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	i->has_old_jdk = true;
	p->renewal_us = now_us + (JSL_RULE(W34_SETTLE) ? SETTLE_US : 0);
	pool_plan_at(p, p->renewal_us);
}

/* A version whose successors fail must not delay the others. */
static bool is_changing(const struct jsl_pool_version *v)
{
	return pool_count(v, POOL_STARTING | POOL_LEAVING) > 0 || v->restore.is_due ||
	       (jsl_pool__needs_successor(v) && v->failures.count == 0);
}

static bool is_convenient(const struct jsl_pool *p, uint64_t now_us,
			  const struct jsl_pool_instance *i)
{
	if (i->state == POOL_SLEEPING || i->state == POOL_FROZEN)
		return i->version->waiting.calls == 0;
	if (i->state != POOL_SERVING || i->role == POOL_CANDIDATE || i->is_withheld)
		return false;
	return i->version->settings.volume == 0 || !pool_is_busy(i) ||
	       now_us >= p->renewal_us + IDLE_PATIENCE_US || !JSL_RULE(W34_IDLE);
}

static void renew(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i)
{
	struct jsl_pool_version *v = i->version;

	i->is_renewed = v->is_renewing = true;
	v->restore.was_asleep = i == v->sleeper;
	jsl_pool__recount(p, v);
	if (i == v->sleeper || v->settings.volume != 0)
		jsl_pool__yield(p, now_us, i, JSL_POOL_STOP_REPLACED);
}

/* Returns true if an instance of @v has waited for its turn. */
static bool offer_turn(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v,
		       bool is_free)
{
	bool has_waited = false;

	jsl_list_foreach (it, &v->instances) {
		struct jsl_pool_instance *i = pool_instance_of(it);

		if (!i->has_old_jdk || i->is_renewed)
			continue;
		has_waited = true;
		if (is_free && is_convenient(p, now_us, i))
			renew(p, now_us, i);
	}
	return has_waited;
}

void jsl_pool__review_renewals(struct jsl_pool *p, uint64_t now_us)
{
	uint32_t turns = 0;

	if (now_us < p->renewal_us) {
		pool_plan_at(p, p->renewal_us);
		return;
	}
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		v->is_renewing = v->is_renewing && is_changing(v);
		turns += v->is_renewing && JSL_RULE(W34_TURNS);
	}
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		if (v->is_renewing || (pool_is_command(v) && JSL_RULE(W34_COMMAND)))
			continue;
		if (offer_turn(p, now_us, v, turns < TURNS))
			pool_plan_at(p, now_us + LOOK_US);
		turns += v->is_renewing && JSL_RULE(W34_TURNS);
	}
}
