/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_PROPAGATION_H
#define JSL_STORE_LEADER_PROPAGATION_H

/*
 * Delays the reply to a change until the change has propagated to all gateways.
 *
 * S14, W1. After the reply, a client may use its new API key or version at any gateway.
 * So the reply waits until each gateway has confirmed the change, or for 2 s.
 */

#include "app/store/leader/rpc.h"

/** The held_until_at of a reply that begins to wait now. */
uint64_t jsl_store__held_deadline(const struct jsl_store *s);
/**
 * Parks @w and returns true while a gateway may lack its change. @confirmed says that all
 * connected gateways have it.
 */
bool jsl_store__await_gateways(struct jsl_store *s, struct jsl_store_waiter *w,
			       bool confirmed);

/** Sends a copy of @reply when all gateways have the present endpoints. */
void jsl_store__reply_when_published(struct jsl_store *s, struct jsl_store_waiter *w,
				     const Store__RpcReply *reply);
/** Sends the reply w->held when the gateways have its change (W1). */
void jsl_store__serve_held(struct jsl_store *s, struct jsl_store_waiter *w);

/**
 * Call this when a gateway may have lost its link without noticing. New keys and
 * changes of functions then wait for it.
 */
void jsl_store__expect_stale_keys(struct jsl_store *s);
/** When the first waiter in `for_gateways` must be served again; UINT64_MAX: never. */
uint64_t jsl_store__held_due(const struct jsl_store *s);

#endif
