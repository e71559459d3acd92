/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_DISPATCH_H
#define JSL_STORE_API_DISPATCH_H

/*
 * Validates and authenticates the RPCs of gateways, and passes each to its handler. A
 * handler replies to its waiter, parks it, or appends a command for it.
 *
 * S14. The API key is checked each time that an RPC is served, so a deleted key reads
 * nothing more.
 */

#include "app/store/leader/rpc.h"

/** Takes @rpc. It is served by the next jsl_store__serve_woken(). */
void jsl_store__take_rpc(struct jsl_store *s, struct jsl_store_node *from,
			 Store__RpcRequest *rpc);
void jsl_store__serve_woken(struct jsl_store *s);
/** Drops the RPCs of a gateway that has lost its link. It will repeat them. */
void jsl_store__drop_waiters(struct jsl_store *s, struct jsl_store_node *of);

#endif
