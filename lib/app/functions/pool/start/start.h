/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_POOL_START_START_H
#define JSL_FUNCTIONS_POOL_START_START_H

/*
 * The decision which instance starts. These functions are steps of a plan.
 *
 * demand.c finds the versions that need an instance, and priority.c orders their starts.
 * scheduler.c deals out the cores in that order, and capacity.c finds the memory.
 */

#include "app/functions/pool/state/state.h"

/** One pass of the scheduler over all starts and wakes. */
struct pool_round {
	struct jsl_pool *pool;
	uint64_t now_us;
	struct jsl_list starts, wakes; /* that have not had their turn */
	uint32_t free_cores;
	uint64_t promised_bytes; /* to earlier starts that wait for evictions */
	uint64_t awaited_bytes;	 /* by the first owner that waits for the reserve */
	const struct pool_owner *awaiting;
};

enum pool_attempt {
	ATTEMPT_STARTED,
	ATTEMPT_PREPARED, /* instances are leaving to make room */
	ATTEMPT_BLOCKED,
};

/* capacity.c */
/** Begin the next_start of @v, or make room for it. */
enum pool_attempt jsl_pool__try_start(struct pool_round *r, struct jsl_pool_version *v);

/* priority.c */
uint64_t jsl_pool__expected_work(const struct jsl_pool_version *v);
/** Charge the owner of @i for all work of its start so far. */
void jsl_pool__charge(uint64_t now_us, struct jsl_pool_instance *i);
/** The start with the lowest rank gets the next core. */
int64_t jsl_pool__rank(uint64_t now_us, const struct pool_start *s);

/* demand.c */
void jsl_pool__sample_backlog(const struct jsl_pool *p, uint64_t now_us,
			      struct jsl_pool_version *v);
enum pool_need jsl_pool__need_of(struct jsl_pool *p, uint64_t now_us,
				 const struct jsl_pool_version *v);

/* restore.c */
/** Give up the versions that need no restoring any more, or cannot be restored. */
void jsl_pool__review_restores(struct jsl_pool *p, uint64_t now_us);

/* scheduler.c */
/** Start and wake instances. */
void jsl_pool__schedule(struct jsl_pool *p, uint64_t now_us);

#endif
