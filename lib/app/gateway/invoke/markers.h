/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_MARKERS_H
#define JSL_GATEWAY_INVOKE_MARKERS_H

/*
 * The Idempotency-Keys of streamed calls (W21). The gateway cannot replay a stream, so it
 * remembers only that the call was made, and refuses a repetition. A repetition has the
 * same client, function, method, path, query and key.
 *
 * These functions need jsl_call_count() first, and do nothing without the header.
 */

#include "app/gateway/core/exchange.h"

/** Whether the call of @x is new. If it is a repetition, this refuses and ends @x. */
bool jsl_marker_check(struct jsl_exchange *x);

/** Remember the call of @x. Like a response, the marker may be evicted. */
void jsl_marker_set(struct jsl_exchange *x);

/** Remove the marker that @x has set, if any, because its call has not run. */
void jsl_marker_clear(struct jsl_exchange *x);

#endif
