/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ROUTES_H
#define JSL_GATEWAY_ROUTES_H

/*
 * All routes of a gateway, in one table. The HTTP server is made from it, and
 * openapi.json describes it to clients.
 */

#include "app/http/http.h"

struct jsl_exchange;
struct jsl_gateway;
struct jsl_reader;

struct jsl_route {
	enum jsl_http_method method;
	const char *path;
	enum jsl_http_access access;
	/* One of the handlers; with neither, that of daemon/monitoring.h. */
	void (*api)(struct jsl_exchange *x, struct jsl_reader *r);
	jsl_http_fn fn;	     /* its argument is the gateway */
	const char *refused; /* see struct jsl_http_route */
	bool piston;	     /* it has the habits and the errors of Piston's server */
};

extern const struct jsl_route jsl_routes[];
extern const size_t jsl_routes_count;

/** Write the routes of @g to @ret_routes (of JSL_HTTP_ROUTES_MAX). Returns their number.
 */
size_t jsl_routes_bind(struct jsl_gateway *g, struct jsl_http_route *ret_routes);

#endif
