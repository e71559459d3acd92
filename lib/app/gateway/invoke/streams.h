/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_STREAMS_H
#define JSL_GATEWAY_INVOKE_STREAMS_H

/*
 * The streamed calls of a gateway (W21). The HTTP server and the node move the bytes, so
 * this module only begins and ends streams. A stream may stay open for days, and its
 * access is therefore checked again whenever the catalog changes.
 */

#include <jsl/instance.h>

#include "app/gateway/core/exchange.h"
#include "app/http/call.h"

/** Begin and stop to follow the catalog. The latter is also fine without the former. */
void jsl_streams_init(struct jsl_gateway *g);
void jsl_streams_deinit(struct jsl_gateway *g);

/** Set the stream and the flags of @call, which @x makes to the handler @e. */
void jsl_streams_prepare(struct jsl_exchange *x, const Store__Endpoint *e,
			 struct jsl_call *call);

/** Whether the client of @x still has access. If not, this refuses and ends @x. */
bool jsl_streams_check_access(struct jsl_exchange *x);

/** Send @response, whose on_end this sets. @x ends with the stream. */
void jsl_streams_respond(struct jsl_exchange *x, struct jsl_http_call_response response);

#endif
