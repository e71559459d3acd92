/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CORE_ROUTE_H
#define JSL_GATEWAY_CORE_ROUTE_H

/* The description of a route. routes.c has the table of all routes. */

#include "app/http/http.h"

struct jsl_exchange;
struct jsl_gateway;
struct jsl_reader;

/** The conventions of an API whose errors are not problem documents (RFC 9457). */
struct jsl_dialect {
	/* Sends an error response and frees @x. */
	void (*send_error)(struct jsl_exchange *x, int status, const char *code,
			   const char *detail);
	/* Errors are one line of text. Responses have no Cache-Control, and only the
	 * configuration limits the size of a body. */
	bool is_plain;
	/* See struct jsl_http_route. */
	jsl_http_refuse_fn refuse;
	bool optional_slash, optional_bearer;
	const char *bearer_header;
};

struct jsl_route {
	enum jsl_http_method method;
	const char *path;
	enum jsl_http_access access;
	/* One of the handlers; with neither, that of daemon/monitoring.h. A gate that
	 * refuses every request needs none. */
	void (*api)(struct jsl_exchange *x, struct jsl_reader *r);
	jsl_http_fn fn;			   /* its argument is the gateway */
	const struct jsl_dialect *dialect; /* NULL: errors are problem documents */
	bool lowers_limits; /* a limit that is too high is lowered; else it is refused */
	bool takes_file;    /* each body is a stream of up to file-mb */
	bool takes_archive; /* likewise, but only a body with the type of a jar or zip */
	bool pipes_body;    /* each body is a stream of any size, which it passes on */
	/* S38: submit-only API keys get 403, even if the leader would not refuse them. */
	bool needs_deployer;
	/* See struct jsl_http_route. */
	bool is_probe, looks_up, has_hosts;
	jsl_http_gate_fn gate;
};

/** The argument of jsl_exchange_begin() and of a route's gate. */
struct jsl_route_binding {
	struct jsl_gateway *gateway;
	const struct jsl_route *route;
};

static inline bool jsl_route_is_plain(const struct jsl_route *route)
{
	return route->dialect != NULL && route->dialect->is_plain;
}

#endif
