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

/** The form of the errors of a route. */
enum jsl_route_errors {
	JSL_ERRORS_PROBLEM, /* a problem document (RFC 9457) */
	JSL_ERRORS_TEXT,    /* one line, with Cached-Response: false */
	JSL_ERRORS_AWS,	    /* as in Lambda's API; see aws/service.h */
	JSL_ERRORS_PISTON   /* {"message"}. As in Piston, a final "/" and "Bearer" are
			       optional */
};

struct jsl_route {
	enum jsl_http_method method;
	const char *path;
	enum jsl_http_access access;
	/* One of the handlers; with neither, that of daemon/monitoring.h. A gate that
	 * refuses every request needs none. */
	void (*api)(struct jsl_exchange *x, struct jsl_reader *r);
	jsl_http_fn fn; /* its argument is the gateway */
	enum jsl_route_errors errors;
	bool lowers_limits; /* a limit that is too high is lowered; else it is refused */
	bool takes_file;    /* each body is a stream of up to file-mb */
	bool takes_archive; /* likewise, but only a body with the type of a jar or zip */
	/* See struct jsl_http_route. */
	bool is_probe, has_hosts;
	jsl_http_gate_fn gate;
};

extern const struct jsl_route jsl_routes[];
extern const size_t jsl_routes_count;

/** Write the routes of @g to @ret_routes (of JSL_HTTP_ROUTES_MAX). Returns their number.
 */
size_t jsl_routes_bind(struct jsl_gateway *g, struct jsl_http_route *ret_routes);

#endif
