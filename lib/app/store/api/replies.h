/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_REPLIES_H
#define JSL_STORE_API_REPLIES_H

/*
 * Turns the effect of a command into the reply to its RPC.
 *
 * S1. An RPC that changes the state gets its reply only after its command is applied. Any
 * RPC may come twice; the repetition has the same reply and no further effect.
 */

#include "app/store/leader/rpc.h"

/** Replies after the command of @w has been applied. */
void jsl_store__reply_effect(struct jsl_store *s, struct jsl_store_waiter *w,
			     const struct jsl_state_effect *e);

/** Replies to @w, which has set a secret, once all gateways accept that secret. */
void jsl_store__reply_new_key(struct jsl_store *s, struct jsl_store_waiter *w);

void jsl_store__reply_file(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_state_file *f);

#endif
