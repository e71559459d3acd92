/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_POOL_START_START_H
#define JSL_FUNCTIONS_POOL_START_START_H

/*
 * The decision which instance starts. These functions are steps of a plan.
 */

#include "app/functions/pool/state/state.h"

/** Why a version needs a further instance, the most urgent reason first. */
enum pool_need {
	NEED_NESTED,
	NEED_FIRST,
	NEED_CANDIDATE,
	NEED_SUCCESSOR,
	NEED_MORE,
	NEED_MINIMUM,
	NEED_NONE
};

/* demand.c */
void jsl_pool__sample_backlog(const struct jsl_pool *p, uint64_t now_us,
			      struct jsl_pool_version *v);
enum pool_need jsl_pool__need_of(struct jsl_pool *p, uint64_t now_us,
				 const struct jsl_pool_version *v);

/* scheduler.c */
/** Start and wake instances. */
void jsl_pool__schedule(struct jsl_pool *p, uint64_t now_us);

#endif
