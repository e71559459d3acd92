/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_HOLDS_H
#define JSL_STORE_OBJECTS_HOLDS_H

/*
 * The listings that a job, a version or a call keeps from being unlisted.
 *
 * S26. A request holds only listings of its own owner. So the holds follow from the
 * request, and a snapshot need not store them.
 */

#include "app/store/objects/listings.h"

/**
 * Refuses @c unless the owner @number has the files of its request, because an UNLIST may
 * have come after the leader's check. With @shares, that owner may get them from others.
 */
int jsl_holds_check_command(struct jsl_state *st, const Store__Command *c,
			    uint64_t number, bool shares, struct jsl_state_effect *e);

/** Makes room for the listings of @r in the empty @h. Returns 0 or -ENOMEM. */
int jsl_holds_reserve(struct jsl_holds *h, const Store__Request *r);

/** Holds the files of @r. Returns 0; -ENOMEM; JSL_E_CORRUPT if the owner lacks one. */
int jsl_holds_take(struct jsl_holds *h, struct jsl_state *st, uint64_t number,
		   const Store__Request *r);
/** Holds @l too, and lends it if @h is lent. Returns 0 or -ENOMEM. */
int jsl_holds_add(struct jsl_holds *h, struct jsl_state *st, struct jsl_state_listing *l);
/**
 * Replaces each listing of @h by @owner's listing of the same file. A listing that @owner
 * lacks is added with @keep_until_at. Returns 0 or -ENOMEM.
 */
int jsl_holds_move(struct jsl_holds *h, struct jsl_state *st,
		   struct jsl_state_owner *owner, uint64_t keep_until_at);
/** Sets whether only the jobs of other owners need @h (S22). */
void jsl_holds_set_lent(struct jsl_holds *h, bool lent);
void jsl_holds_release(struct jsl_holds *h, struct jsl_state *st);

/** Frees @h, and leaves its listings as they are. */
void jsl_holds_deinit(struct jsl_holds *h);

#endif
