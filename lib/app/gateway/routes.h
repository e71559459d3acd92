/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ROUTES_H
#define JSL_GATEWAY_ROUTES_H

/*
 * All routes of a gateway, in one table. The HTTP server is made from it, and
 * openapi.json describes it to clients.
 */

#include "app/gateway/core/route.h"

extern const struct jsl_route jsl_routes[];
extern const size_t jsl_routes_count;

/** Write the routes of @g to @ret_routes (of JSL_HTTP_ROUTES_MAX). Returns their number.
 */
size_t jsl_routes_bind(struct jsl_gateway *g, struct jsl_http_route *ret_routes);

#endif
