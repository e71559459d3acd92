/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_CHANGES_H
#define JSL_STORE_OBJECTS_CHANGES_H

/*
 * The record of a function's recent changes, from format 3 on. The newest version keeps
 * it, also while that version only reserves the name of a deleted function (S23).
 *
 * S41. A command that changes a function leaves a receipt for its RPC, so a repetition
 * has no effect, even after later changes. If the leader has derived a command from the
 * state, the command names that basis, and is refused in any other state.
 */

#include "app/store/state/state.h"

#define JSL_CHANGES_RECEIPTS_MAX 32 /* of one function */

/** The record of the function @name. Without changes, its numbers are 0. */
const Store__Changes *jsl_changes_of(const struct jsl_state *st, const char *name);

/** The present basis for a change after which @owner has the function @name. */
Store__Basis jsl_changes_basis(const struct jsl_state *st, const char *name,
			       const struct jsl_state_owner *owner);

/** True if the RPC @id of the owner @caller has changed the function @name already. */
bool jsl_changes_is_repeat(const struct jsl_state *st, const char *name, uint64_t caller,
			   ProtobufCBinaryData id, struct jsl_state_effect *ret_effect);

/** The number of the owner that the function has after @c. */
uint64_t jsl_changes_owner_after(const struct jsl_state *st, const Store__Command *c);

/**
 * Applies @c with @apply and records it, unless it is a repetition or has lost its basis.
 * In the second case, the code of @e is SUPERSEDED.
 */
int jsl_changes_apply(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e,
		      int (*apply)(struct jsl_state *st, Store__Command *c,
				   struct jsl_state_effect *e));

/** Notes in @e that the endpoints of all versions of @name may change. */
void jsl_changes_touch(const struct jsl_state *st, const char *name,
		       struct jsl_state_effect *e);

#endif
