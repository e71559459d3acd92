/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_HTTP_SERVICE_H
#define JSL_HTTP_SERVICE_H

/*
 * Service connections: connections of functions, which arrive as a pair of streams
 * instead of a socket (W22).
 *
 * Such a connection has a fixed host and no route but the one that has_hosts. The server
 * ignores the Host, the Origin and the credentials of its requests. The gate decides
 * about each request, and the sponsor of its pass counts as the request's key.
 *
 * The connection is one of SERVICE_CONNECTIONS, and its open call is one of NESTED_CALLS,
 * so it never competes with the calls that wait for it. The server does not close it
 * while it is idle, except in a drain, because a request could be on its way.
 */

#include "app/http/call.h"

struct jsl_http_service {
	const char *host;     /* borrowed until release is called */
	struct jsl_addr from; /* its port is ignored */
	const uint8_t
		*key; /* the hash of the key to charge (copied); NULL: administrators */
	struct jsl_stream *input;	/* borrowed: the server takes its own reference */
	void *context;			/* for the gate; not NULL */
	void (*release)(void *context); /* called once, also after an error */
};

/**
 * Serve a connection. *@ret_output (given) has the bytes for its client.
 *
 * Returns 0; -EDQUOT: the key is at its bound of SERVICE_CONNECTIONS; or -ENOMEM.
 */
int jsl_http_serve(struct jsl_http *h, const struct jsl_http_service *service,
		   struct jsl_stream **ret_output);

/** The context of the connection of @req, or NULL if that is no service connection. */
const void *jsl_http_service_context(const struct jsl_http_req *req);

#endif
