/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_DROPPED_HEADERS_H
#define JSL_GATEWAY_INVOKE_DROPPED_HEADERS_H

/*
 * Tells the owner of a function which response headers the gateway has removed. Workers
 * keep the logs, so the note goes to the worker that has run the call. A gateway reports
 * each header once for a version, and at most JSL_HEADERS_DROPPED_MAX different ones.
 */

#include "app/gateway/core/exchange.h"
#include "app/gateway/invoke/headers.h"

/** @catalog is borrowed. Returns NULL without memory. */
struct jsl_dropped_headers *jsl_dropped_headers_new(struct jsl_catalog *catalog);

/** Call this before the catalog is freed. NULL is fine. */
void jsl_dropped_headers_free(struct jsl_dropped_headers *d);

/** Report what is missing from @headers, which @worker has sent for the call of @x. */
void jsl_dropped_headers_report(const struct jsl_exchange *x, uint64_t worker,
				const struct jsl_headers_out *headers);

#endif
