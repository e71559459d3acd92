/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A plan looks at the whole pool, and makes all decisions about instances: first which
 * of them stop, and then which start. A plan follows each rare event, and each tick while
 * calls wait. A warm call needs none (W11).
 */

#include "app/functions/pool/control/control.h"
#include "app/functions/pool/dispatch/dispatch.h"
#include "app/functions/pool/eviction/eviction.h"
#include "app/functions/pool/release/release.h"
#include "app/functions/pool/start/start.h"

void jsl_pool__plan(struct jsl_pool *p, uint64_t now_us)
{
	p->plan_us = UINT64_MAX;
	jsl_map_foreach (it, &p->versions)
		jsl_pool__forward(p, now_us, pool_version_of(it));
	jsl_pool__review_renewals(p, now_us);
	jsl_pool__review_sleepers(p, now_us);
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		jsl_pool__promote(p, now_us, v);
		jsl_pool__sample_backlog(p, now_us, v);
		jsl_pool__scale_in(p, now_us, v);
		jsl_pool__end_lag(p, now_us, v);
		v->obstacle = 0;
	}
	jsl_pool__count(p);
	jsl_pool__review_borrowers(p, now_us);
	jsl_pool__enforce(p, now_us);
	jsl_pool__review_restores(p, now_us);
	jsl_pool__schedule(p, now_us);
	jsl_map_foreach (it, &p->versions) {
		struct jsl_pool_version *v = pool_version_of(it);

		if (jsl_pool__need_of(p, now_us, v) == NEED_NONE)
			v->obstacle = JSL_POOL_BUSY;
		if (pool_is_candidate(v))
			jsl_pool__review_candidate(p, now_us, v);
		jsl_pool__review_guests(p, now_us, v);
		jsl_pool__review_streams(p, now_us, v);
		jsl_pool__review_wanted(p, now_us, v);
		jsl_pool__expire(p, now_us, v);
		jsl_pool__review_upkeep(p, now_us, v);
	}
	jsl_pool__limit_sleepers(p);
	jsl_pool__save_ahead(p, now_us);
}
