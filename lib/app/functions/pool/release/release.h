/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_POOL_RELEASE_RELEASE_H
#define JSL_FUNCTIONS_POOL_RELEASE_RELEASE_H

/*
 * Changes of code and settings. An instance starts before the one that it replaces
 * stops: as a candidate before a commit, or as a successor. While both run, one of them
 * is an extra instance, which counts against the reserve instead of the usual limits.
 */

#include "app/functions/pool/state/state.h"

/* candidates.c */
bool jsl_pool__needs_candidate(const struct jsl_pool *p,
			       const struct jsl_pool_version *v);
/** The candidate @v gets no further instance, and fails for @why if it has none. */
void jsl_pool__cap_candidate(struct jsl_pool *p, struct jsl_pool_version *v,
			     enum jsl_pool_rejection why);
/** At the end of a plan: end the candidate @v if it has expired, or note a REPORT. */
void jsl_pool__review_candidate(struct jsl_pool *p, uint64_t now_us,
				struct jsl_pool_version *v);
void jsl_pool__end_lag(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v);

/* catalog.c */
/** @v has got the code of the revision in @s. */
void jsl_pool__load(struct jsl_pool *p, struct jsl_pool_version *v,
		    const struct jsl_version_settings *s);
/** Note a FETCH or a FORGET if one is due, or plan for its time. */
void jsl_pool__review_upkeep(struct jsl_pool *p, uint64_t now_us,
			     struct jsl_pool_version *v);
/** Take the next FETCH or FORGET. Returns false if there is none. */
bool jsl_pool__next_upkeep(struct jsl_pool *p, uint64_t now_us,
			   struct jsl_pool_action *ret);

/* renewal.c */
/** Give the next versions whose instances have an old JDK their turns. */
void jsl_pool__review_renewals(struct jsl_pool *p, uint64_t now_us);

/* successors.c */
bool jsl_pool__needs_successor(const struct jsl_pool_version *v);
/** The successor @i is about to serve. */
void jsl_pool__take_over(struct jsl_pool *p, uint64_t now_us,
			 struct jsl_pool_instance *i);
/** No successor fits beside the instances of @v. Returns true if one stops first. */
bool jsl_pool__stop_first(struct jsl_pool *p, struct jsl_pool_version *v);

/* volumes.c */
/** Retire @i, and close its streams soon, because calls wait until it has stopped. */
void jsl_pool__yield(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		     enum jsl_pool_stop why);
/** If @v has a volume and is not the version that may use it, pass its calls on. */
void jsl_pool__forward(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v);
/** True if @v gets the calls of a replaced version that the pool still has. */
bool jsl_pool__is_heir(const struct jsl_pool_version *v);

#endif
