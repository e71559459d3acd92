/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ROUTES_H
#define JSL_GATEWAY_ROUTES_H

/*
 * All routes of a gateway, in one table. The HTTP server and /openapi.json are both made
 * from it.
 */

#include "app/http/http.h"

struct jsl_exchange;
struct jsl_gateway;
struct jsl_reader;

/* The program of the examples. It needs no escapes in JSON. */
#define JSL_ROUTES_SOURCE                                                                \
	"public class Echo { public static void main(String[] args) throws Exception { " \
	"System.in.transferTo(System.out); } }"

/** The parts of a request that a route reads, beside its path. */
enum jsl_route_takes {
	JSL_TAKES_PROGRAM = 1 << 0, /* source or a form, and limits as headers */
	JSL_TAKES_JOB = 1 << 1,	    /* likewise, with JSON and all headers */
	JSL_TAKES_KEY = 1 << 2,
	JSL_TAKES_TEXT = 1 << 3,
	JSL_TAKES_QUERY = 1 << 4,
	JSL_TAKES_WAIT = 1 << 5,
	JSL_TAKES_EVENTS = 1 << 6,
	JSL_TAKES_IDEMPOTENCY = 1 << 7
};

struct jsl_route {
	enum jsl_http_method method;
	const char *path;
	enum jsl_http_access access;
	/* One of the handlers; with neither, that of service/common.h. */
	void (*api)(struct jsl_exchange *x, struct jsl_reader *r);
	jsl_http_fn fn;	     /* its argument is the gateway */
	const char *refused; /* see struct jsl_http_route */
	bool piston;	     /* likewise */

	const char *id, *summary; /* NULL: the route is no part of the API */
	unsigned int takes;
	const char *segment, *body; /* examples for the path, and for JSON or text */
	const char *gives;	    /* the type of a JSON answer, as in schemas.h */
	bool gives_text, gives_bytes;
	struct {
		int status;
		const char *meaning;
	} answers[2]; /* those that have the type in gives */
};

extern const struct jsl_route jsl_routes[];
extern const size_t jsl_routes_count;

/** Write the routes of @g to @ret_routes (of JSL_HTTP_ROUTES_MAX). Returns their number.
 */
size_t jsl_routes_bind(struct jsl_gateway *g, struct jsl_http_route *ret_routes);

#endif
