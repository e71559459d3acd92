/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * CORS: pages of the listed origins may send requests and read the answers. They send a
 * key like any other client; cookies are never allowed. A server without origins sends
 * none of these headers.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/http/http_int.h"

#define HOST_MAX	 253
#define PREFLIGHT_KEEP_S "600"

/* "*" covers all headers, because no request has cookies. */
#define EXPOSED "*"

/* The length of the name or address at the start of @text; 0 if there is none. */
static size_t host_len(const char *text)
{
	size_t n;

	if (text[0] != '[')
		return strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-._");
	n = strspn(text + 1, "0123456789abcdef:");
	return n >= 2 && text[n + 1] == ']' ? n + 2 : 0;
}

const char *jsl_http_check_origin(const char *text)
{
	bool tls = strncmp(text, "https://", strlen("https://")) == 0;
	unsigned long port;
	char *end;
	size_t n;

	if (strchr(text, '*') != NULL)
		return "list each site; wildcards are not allowed";
	if (!tls && strncmp(text, "http://", strlen("http://")) != 0)
		return "begin it with https:// or http://";
	text += strlen(tls ? "https://" : "http://");
	if (strchr(text, '/') != NULL)
		return "remove the path, and the / after the host";
	n = host_len(text);
	if (n == 0 || n > HOST_MAX || (text[n] != '\0' && text[n] != ':'))
		return "write the host in lower-case ASCII, as in "
		       "https://app.example.org";
	if (text[n] == '\0')
		return NULL;
	text += n + 1;
	port = strtoul(text, &end, 10);
	if (text[0] < '1' || text[0] > '9' || *end != '\0' || port > UINT16_MAX)
		return "the port must be a number from 1 to 65535";
	return port == (tls ? 443 : 80) ? "remove the default port, as browsers do"
					: NULL;
}

/* Allows every request, so that the page can read why the real one is refused. */
static void on_preflight(void *arg, struct jsl_http_req *req)
{
	const char *headers = jsl_http_header(req, "Access-Control-Request-Headers");
	const char *methods = "GET, HEAD, POST, PUT, DELETE, PATCH";

	(void)arg;
	if (req->match.has_own_host || (req->match.allowed & (1u << JSL_HTTP_ANY)) != 0)
		methods = jsl_http_header(req, "Access-Control-Request-Method");
	jsl_http_set(req, "Access-Control-Allow-Methods", methods);
	if (headers != NULL)
		jsl_http_set(req, "Access-Control-Allow-Headers", headers);
	jsl_http_set(req, "Access-Control-Max-Age", PREFLIGHT_KEEP_S);
	jsl_http_reply(req, 204, NULL, "", 0);
}

const struct jsl_http_route jsl_http__preflight = {.method = JSL_HTTP_ANY,
						   .path = "",
						   .fn = on_preflight,
						   .access = JSL_HTTP_PUBLIC};

void jsl_http__cors_set(struct jsl_http_req *req)
{
	if (req->conn->http->rules.n_origins > 0)
		jsl_http_set(req, "Vary", "Origin");
	if (req->match.origin == NULL)
		return;
	jsl_http_set(req, "Access-Control-Allow-Origin", req->match.origin);
	jsl_http_set(req, "Access-Control-Expose-Headers", EXPOSED);
}
