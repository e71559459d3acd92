/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_HTTP_PROXY_H
#define JSL_HTTP_PROXY_H

/*
 * The client of a request, who may be behind reverse proxies. The X-Forwarded-* headers
 * count only on a connection from a trusted proxy. They describe the client, but never
 * select a route or grant a right. A malformed value counts as missing.
 */

#include "app/http/http.h"

#define JSL_HTTP_PROXIES_MAX   64
#define JSL_HTTP_FORWARDED_MAX 32  /* names of headers */
#define JSL_HTTP_PREFIX_MAX    255 /* bytes of X-Forwarded-Prefix */

/** The request as its client has sent it. The bytes are borrowed from the request. */
struct jsl_http_original {
	char ip[JSL_ADDR_STR_MAX]; /* without a port or brackets */
	bool is_https;
	struct jsl_bytes host;	 /* with its port; it may be empty */
	struct jsl_bytes prefix; /* that a proxy has removed from the path, or empty */
};

/** Returns NULL if @text is an address or a network, or else the remedy. */
const char *jsl_http_check_proxy(const char *text);

/** Returns NULL if @text is the name of an X-Forwarded-* header, or else the remedy. */
const char *jsl_http_check_forwarded(const char *text);

/** True if the connection of @req comes from a trusted proxy. */
bool jsl_http_is_from_proxy(const struct jsl_http_req *req);

/** True if a trusted proxy sends @req for a client, and not for itself. */
bool jsl_http_is_forwarded(const struct jsl_http_req *req);

/**
 * True if the client is certain to be at 127.0.0.1 or ::1 of this machine. Any sign of a
 * proxy that is not trusted, or that does not name its client, makes it false.
 */
bool jsl_http_is_local(const struct jsl_http_req *req);

/** The client's address. Its port has no meaning. */
struct jsl_addr jsl_http_original_addr(const struct jsl_http_req *req);

void jsl_http_original(const struct jsl_http_req *req,
		       struct jsl_http_original *ret_original);

#endif
