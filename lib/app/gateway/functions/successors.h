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
 * Respond with @status and the object @body (taken) when no instance below e->revision
 * takes calls, when a successor has failed, or after five seconds. If old instances still
 * serve, this appends to `warnings`. @e is borrowed for this call, and may be NULL.
 */
void jsl_successors_respond(struct jsl_exchange *x, int status, json_t *body,
			    const Store__Endpoint *e);

#endif
