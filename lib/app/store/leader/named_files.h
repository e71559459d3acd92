/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_NAMED_FILES_H
#define JSL_STORE_LEADER_NAMED_FILES_H

/*
 * The leader's part of S26: it checks the files that a request names, and pins those of a
 * call or a rollout. A file of another owner is as a missing one, in the answer and in
 * its text.
 */

#include "app/store/leader/rpc.h"

/** True if the caller of @w has each file that @own names. Otherwise refuses @w. */
bool jsl_store__has_files(struct jsl_store *s, struct jsl_store_waiter *w,
			  const Store__Request *own);

/**
 * W10: false for a gateway of 0.2, which would show a request without the files that it
 * names. Each later gateway subscribes to the catalog before its first RPC.
 */
static inline bool jsl_store__knows_files(const struct jsl_store_node *gateway)
{
	return gateway->subscriber.active;
}

/** Pins the files of @r in @pins. They belong to @owner, or to the owner of @v. */
void jsl_store__pin_files(struct jsl_store *s, struct jsl_holds *pins, uint64_t owner,
			  const Store__Request *r, const struct jsl_state_version *v);
void jsl_store__unpin_files(struct jsl_store *s, struct jsl_holds *pins);

#endif
