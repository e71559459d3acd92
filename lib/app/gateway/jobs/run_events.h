/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_RUN_EVENTS_H
#define JSL_GATEWAY_JOBS_RUN_EVENTS_H

/*
 * The response of a run as Server-Sent Events. While its job is a CALL, the exchange
 * watches that call beside its flight (S11). The response has the rest of the output, so
 * a watch may fail at any time, or never begin.
 *
 * The stream begins when the program has started. Until then a refusal is a plain one.
 */

#include "app/gateway/core/exchange.h"

/** Send the output of the call @id as it comes. @joined: @x has not started that call. */
void jsl_run_events_watch(struct jsl_exchange *x, struct jsl_queue_id id, bool joined);

/** Send the rest of @resp and the event `end`, and end @x. */
void jsl_run_events_end(struct jsl_exchange *x, const struct jsl_response *resp,
			bool cached);

#endif
