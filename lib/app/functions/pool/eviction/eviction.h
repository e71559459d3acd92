/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_POOL_EVICTION_EVICTION_H
#define JSL_FUNCTIONS_POOL_EVICTION_EVICTION_H

/*
 * The decision which instance stops or hibernates. These functions are steps of a plan,
 * and work on its usage. A parameter @most is the highest cost that a victim may have.
 *
 * A sleeper is an instance that is hibernating, sleeping or frozen. It counts against the
 * memory, but has limits of its own in place of the others.
 */

#include "app/functions/pool/state/state.h"

/** The cost of evicting an instance, the least first. */
enum pool_cost {
	POOL_CACHED,	/* it is frozen, and would have stopped without hibernation */
	POOL_ABANDONED, /* its calls have moved to another version */
	POOL_UNUSED, /* it has started as an extra instance, and has never had a call */
	POOL_LONG_IDLE,
	POOL_IDLE,
	POOL_ONE_OF_SEVERAL,
	POOL_LAST_BUSY,
	POOL_MINIMUM,
};

/* borrowers.c */
/** Make measured borrowers regular, and evict one if they have outgrown the reserve. */
void jsl_pool__review_borrowers(struct jsl_pool *p, uint64_t now_us);
/** True if @v may start a guest or a borrower that reserves @bytes. */
bool jsl_pool__may_borrow(const struct jsl_pool *p, const struct jsl_pool_version *v,
			  uint64_t bytes);
/** Make the guests of @v regular instances if they fit, and stop those that must. */
void jsl_pool__review_guests(struct jsl_pool *p, uint64_t now_us,
			     struct jsl_pool_version *v);

/* headroom.c */
/** A wake has had to wait for a hibernation. */
void jsl_pool__note_late_wake(struct jsl_pool *p, uint64_t now_us);
/** Free memory for the next wake, and save frozen instances. */
void jsl_pool__save_ahead(struct jsl_pool *p, uint64_t now_us);

/* hibernate.c */
bool jsl_pool__is_worth_keeping(const struct jsl_pool *p,
				const struct jsl_pool_instance *i);
bool jsl_pool__may_hibernate(const struct jsl_pool *p, const struct jsl_pool_instance *i);
/** The hibernations that are in progress and not overdue. @except may be NULL. */
uint32_t jsl_pool__hibernations(const struct jsl_pool *p,
				const struct jsl_pool_version *except);
void jsl_pool__order_hibernation(struct jsl_pool *p, uint64_t now_us,
				 struct jsl_pool_instance *i);
void jsl_pool__hibernate(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
			 enum jsl_pool_stop instead_of);
/** @i hibernates if it may, however many others do. */
void jsl_pool__retire_or_hibernate(struct jsl_pool *p, uint64_t now_us,
				   struct jsl_pool_instance *i, enum jsl_pool_stop why);
/** Wake the sleeper @i, which reserves @bytes. */
void jsl_pool__wake(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_instance *i,
		    enum pool_role role, uint64_t bytes);
/** Stop the sleepers that are of no further use, and plan for the others. */
void jsl_pool__review_sleepers(struct jsl_pool *p, uint64_t now_us);

/* idle.c */
void jsl_pool__scale_in(struct jsl_pool *p, uint64_t now_us, struct jsl_pool_version *v);

/* reserve.c */
/** True if @v has a candidate or a successor that is not leaving. */
bool jsl_pool__has_extra(const struct jsl_pool_version *v);
/** What prevents an extra instance of @v with @bytes, or 0. */
enum jsl_pool_rejection jsl_pool__extra_obstacle(const struct jsl_pool *p,
						 const struct jsl_pool_version *v,
						 uint64_t bytes);
/** End a turn that has lasted too long for @v. Returns false if waiting is useless. */
bool jsl_pool__contest(struct jsl_pool *p, uint64_t now_us,
		       const struct jsl_pool_version *v, uint64_t bytes);
/** Retire the youngest candidate, successor or borrower. False: there is none. */
bool jsl_pool__reclaim(struct jsl_pool *p);

/* sleepers.c */
/** The size of all images, including reservations. */
uint64_t jsl_pool__disk_bytes(const struct jsl_pool *p);
/** Set the image_bytes of the sleeper @i, and evict images for it. 0: it has lost. */
void jsl_pool__reserve_disk(struct jsl_pool *p, struct jsl_pool_instance *i);
/** Stop sleepers while an owner or the pool has too many. */
void jsl_pool__limit_sleepers(struct jsl_pool *p);
/** Stop a sleeping instance for its memory. Returns false if only @claimant has one. */
bool jsl_pool__evict_sleeping(struct jsl_pool *p,
			      const struct jsl_pool_version *claimant);
/**
 * @v lacks @missing of the @bytes that it needs. A sleeping instance frees little, so
 * these stop only while they keep too much in all. Returns the bytes that are still
 * missing.
 */
uint64_t jsl_pool__trim_sleeping(struct jsl_pool *p, const struct jsl_pool_version *v,
				 uint64_t bytes, uint64_t missing);

/* victims.c */
/**
 * Retire instances that hold @missing bytes, so that @v can reserve @bytes. Returns
 * false, and retires none, if too few may go.
 */
bool jsl_pool__evict(struct jsl_pool *p, uint64_t now_us,
		     const struct jsl_pool_version *v, uint64_t bytes, uint64_t missing,
		     enum pool_cost most);
/** Retire an instance of @v's owner for the sake of @v. Returns false if none may go. */
bool jsl_pool__displace(struct jsl_pool *p, uint64_t now_us,
			const struct jsl_pool_version *v, enum pool_cost most);
/** Retire instances while the pool is above its memory, or an owner above its limit. */
void jsl_pool__enforce(struct jsl_pool *p, uint64_t now_us);

#endif
