/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_SERVICES_H
#define JSL_GATEWAY_INVOKE_SERVICES_H

/*
 * Accepts the connections of functions to their services (W22), and hands them to the
 * HTTP server. The ticket stays with the connection, and access.c checks it for each
 * request.
 */

#include "app/gateway/core/gateway_int.h"

/**
 * Serve the @request of the worker at @from. Returns NULL with the stream of the reply in
 * *@ret_output (given), or the reason of a refusal (static).
 */
const char *jsl_services_accept(struct jsl_gateway *g,
				const struct jsl_node_request *request,
				struct jsl_addr from, struct jsl_stream **ret_output);

#define JSL_SERVICES_MISTAKE                                                       \
	"network has %s, which a function cannot reach that way. To call another " \
	"function, list it in services (--service NAME), and use "                 \
	"http://NAME" JSL_STORE_SERVICE_SUFFIX "/"

/** True if the @destination in `network` is this gateway (W12), or the host of a service.
 */
bool jsl_services_is_mistake(const struct jsl_gateway *g, const char *destination);

#endif
