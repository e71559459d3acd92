/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_ACCESS_LOG_H
#define JSL_GATEWAY_INVOKE_ACCESS_LOG_H

/*
 * The access logs of functions (W32). Workers keep the logs, so the gateway collects the
 * lines of each version briefly, and sends them to one worker. They are lost if that
 * fails.
 */

#include "app/gateway/core/gateway_int.h"
#include "app/http/call.h"

/** @g is borrowed. Returns NULL without memory. */
struct jsl_access_log *jsl_access_log_new(const struct jsl_gateway *g);

/** Call this after the HTTP server is freed. NULL is fine. */
void jsl_access_log_free(struct jsl_access_log *log);

/** The observer that logs a call of @e. It has no request id yet. */
struct jsl_http_observer jsl_access_log_observer(struct jsl_access_log *log,
						 const Store__Endpoint *e);

/** Send all collected lines now. */
void jsl_access_log_flush(struct jsl_access_log *log);

#endif
