/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A plan looks at the whole pool, and makes all decisions about instances: first which
 * of them stop, and then which start. A plan follows each rare event, and each tick while
 * calls wait. A warm call needs none (W11).
 *
 * Each phase needs the results of those before it. Within a phase, a comment says where a
 * step depends on an earlier one.
 */

#include "app/functions/pool/control/control.h"
#include "app/functions/pool/dispatch/dispatch.h"
#include "app/functions/pool/eviction/eviction.h"
#include "app/functions/pool/release/release.h"
#include "app/functions/pool/start/start.h"

/* The changes that time and events have made due. These steps must not read the usage. */
static void catch_up(struct jsl_pool *p, uint64_t now_us)
{
	/* This moves calls between versions, so it ends before any queue is judged. */
	jsl_map_foreach (it, &p->versions)
		jsl_pool__forward(p, now_us, pool_version_of(it));
	jsl_pool__review_renewals(p, now_us);
	/* A sleeper is of no use once a renewal has made it outdated. */
	jsl_pool__review_sleepers(p, now_us);
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		/* The next two steps treat a promoted instance as one that serves. */
		jsl_pool__promote(p, now_us, v);
		jsl_pool__sample_backlog(p, now_us, v);
		jsl_pool__scale_in(p, now_us, v);
		jsl_pool__end_lag(p, now_us, v);
	}
}

/* Evicts until the limits hold. From here on, the usage is valid. */
static void keep_limits(struct jsl_pool *p, uint64_t now_us)
{
	jsl_pool__count(p);
	/* A borrower that becomes regular adds to the usage that is limited next. */
	jsl_pool__review_borrowers(p, now_us);
	jsl_pool__enforce(p, now_us);
}

/* Starts and wakes instances. Where that fails, it sets the obstacle of the version. */
static void start_needed(struct jsl_pool *p, uint64_t now_us)
{
	jsl_map_foreach (it, &p->versions)
		pool_version_of(it)->obstacle = 0;
	/* A restore that is given up must not count as demand. */
	jsl_pool__review_restores(p, now_us);
	jsl_pool__schedule(p, now_us);
}

/* What follows for @v from the starts and the obstacles of this plan. */
static void conclude(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v)
{
	if (jsl_pool__need_of(p, now_us, v) == NEED_NONE)
		v->obstacle = JSL_POOL_BUSY;
	if (pool_is_candidate(v))
		jsl_pool__review_candidate(p, now_us, v);
	jsl_pool__review_guests(p, now_us, v);
	/* Streams get a deadline if their instance drains, so the stops come first. */
	jsl_pool__review_streams(p, now_us, v);
	jsl_pool__review_wanted(p, now_us, v);
	/* The obstacle decides whether a call may still wait, and why it is rejected. */
	jsl_pool__expire(p, now_us, v);
	/* A version can be forgotten only after its last call has gone. */
	jsl_pool__review_upkeep(p, now_us, v);
}

void jsl_pool__plan(struct jsl_pool *p, uint64_t now_us)
{
	p->plan_us = UINT64_MAX; /* each step lowers it to its own next deadline */
	catch_up(p, now_us);
	keep_limits(p, now_us);
	start_needed(p, now_us);
	jsl_map_foreach (it, &p->versions)
		conclude(p, now_us, pool_version_of(it));
	/* Most phases may add sleepers. Saving ahead uses only the places that are left.
	 */
	jsl_pool__limit_sleepers(p);
	jsl_pool__save_ahead(p, now_us);
}
