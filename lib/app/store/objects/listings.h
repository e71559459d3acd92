/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_LISTINGS_H
#define JSL_STORE_OBJECTS_LISTINGS_H

/*
 * File listings as stored objects. state/files.h has their tables.
 *
 * F4. Jobs and versions hold the listings that they name. The leader also pins those of
 * its calls. It chooses idle listings for an UNLIST, and applying that command skips
 * those that are held or were uploaded again by then.
 *
 * S22. A hold is lent if only the jobs of other owners need it. A listing whose holds are
 * all lent does not count against its owner. Nor does one without holds that only the
 * jobs of students have made (S34).
 *
 * F8. A listing without holds is evictable if a version that named it was dropped after
 * its last upload. An UNLIST removes such a listing even within its hour.
 */

#include "app/store/objects/kind.h"

extern const struct jsl_object_kind jsl_listing_kind;

/**
 * Lists a file for @owner until @keep_until_at at least. Returns 0; -ENOMEM; or
 * JSL_E_CORRUPT if the file is listed with another size.
 */
int jsl_state_list_file(struct jsl_state *st, struct jsl_state_owner *owner,
			const uint8_t *sha256, uint64_t size, uint64_t keep_until_at,
			struct jsl_state_listing **ret_listing);

/** For jobs and versions. Each hold needs one release. */
void jsl_state_hold_file(struct jsl_state *st, struct jsl_state_listing *l);
void jsl_state_release_file(struct jsl_state *st, struct jsl_state_listing *l);
/** A version that still holds @l is being dropped. */
void jsl_state_drop_file(struct jsl_state *st, struct jsl_state_listing *l);
/** Lends one hold; with a @sign of -1, takes it back. Do that before its release. */
void jsl_state_lend_file(struct jsl_state_listing *l, int sign);

/* ---- for the leader (leader/files.h) ---- */

void jsl_state_pin_file(struct jsl_state *st, struct jsl_state_listing *l);
void jsl_state_unpin_file(struct jsl_state *st, struct jsl_state_listing *l, uint64_t at);

/** Ends the hours that are over at @at. */
void jsl_state_age_listings(struct jsl_state *st, uint64_t at);
/** The oldest listing in @phase, or NULL. */
struct jsl_state_listing *jsl_state_first_listing(const struct jsl_state *st,
						  enum jsl_state_phase phase);
/** The outbox has an UNLIST of @l, which is idle or evictable. */
void jsl_state_begin_unlisting(struct jsl_state *st, struct jsl_state_listing *l);
/** The outbox has no UNLIST any more. */
void jsl_state_end_unlisting(struct jsl_state *st);

/** The stored form of @l. It borrows the hash. */
Store__Listing jsl_state_listing_message(const struct jsl_state_listing *l);

/* ---- for commands ---- */

/** Adds the listing of a FILE or a snapshot, whose owner must exist. */
int jsl_state_add_listing(struct jsl_state *st, const Store__Listing *m,
			  struct jsl_state_listing **ret_listing);
/** Applies one listing of an UNLIST. */
int jsl_state_remove_listing(struct jsl_state *st, const Store__Listing *m);

#endif
