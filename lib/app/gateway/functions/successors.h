/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_SUCCESSORS_H
#define JSL_GATEWAY_FUNCTIONS_SUCCESSORS_H

/*
 * A PUT that changes only environment variables commits at once, but the old instances
 * serve until their successors are ready (W9). The response waits briefly for that, so
 * that a script's next call sees the new values, and otherwise warns that it does not.
 */

#include "app/gateway/core/exchange.h"

/**
 * Respond with the function that @reply (borrowed) has stored when no instance of an
 * older revision takes calls, when a successor has failed, or after five seconds. If old
 * instances still serve, this appends to `warnings`.
 */
void jsl_successors_respond(struct jsl_exchange *x, const Store__RpcReply *reply);

#endif
