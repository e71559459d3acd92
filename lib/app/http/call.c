/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The hosts of calls, and the facts that their gates and handlers need; see call.h.
 */

#include "config.h"

#include <openssl/crypto.h>
#include <string.h>
#include <strings.h>

#include "app/http/http_int.h"

#define LABEL_MAX 63

/* ---- hosts ---- */

bool jsl_http_is_label(struct jsl_bytes name)
{
	const char *p = name.data;

	if (name.len == 0 || name.len > LABEL_MAX || p[0] == '-' ||
	    p[name.len - 1] == '-')
		return false;
	for (size_t i = 0; i < name.len; i++)
		if ((p[i] < 'a' || p[i] > 'z') && (p[i] < '0' || p[i] > '9') &&
		    p[i] != '-')
			return false;
	return true;
}

const char *jsl_http_check_domain(const char *text)
{
	if (strlen(text) > JSL_HTTP_DOMAIN_MAX)
		return "use a name of at most 189 characters";
	for (;;) {
		size_t n = strcspn(text, ".");

		if (!jsl_http_is_label((struct jsl_bytes){text, n}))
			return "write a name in lower-case ASCII, without a scheme, a "
			       "port or a wildcard, as in fn.example.org";
		/* The server's own address must not be below the domain. */
		if (text[n] == '\0')
			return strspn(text, "0123456789") == n
				       ? "write a name, not an address"
				       : NULL;
		text += n + 1;
	}
}

struct jsl_bytes jsl_http_host(const struct jsl_http_req *req)
{
	const struct jsl_http__head *head = &req->head;

	return (struct jsl_bytes){head->n_host > 0 ? head->host.p : "", head->host.len};
}

bool jsl_http_has_own_host(const struct jsl_http_req *req)
{
	return req->match.has_own_host;
}

/* ---- the caller ---- */

enum jsl_http_credential jsl_http_credential(const struct jsl_http_req *req)
{
	const struct jsl_http__route_match *m = &req->match;

	if (m->token != 0)
		return JSL_HTTP_TOKEN;
	switch (m->key_status) {
	case 0:
		return m->credential_status == 0 ? JSL_HTTP_NONE_NEEDED
						 : JSL_HTTP_NO_CREDENTIAL;
	case 200: return JSL_HTTP_KEY;
	case 401: return JSL_HTTP_INVALID_KEY;
	default: return JSL_HTTP_UNCHECKED_KEY;
	}
}

/* An image or a link sends no Origin. */
bool jsl_http_is_foreign(const struct jsl_http_req *req)
{
	return !req->match.origin_ok ||
	       (req->head.other_site && req->match.origin == NULL);
}

/*
 * Rabin and Karp's search. Only a window with the hash of the whole token is compared,
 * and the base of that hash is secret.
 */
static bool contains(struct jsl_bytes text, const char *token, uint64_t base)
{
	const unsigned char *p = text.data;
	uint64_t wanted = 0, window = 0, oldest = 1;
	size_t n = strlen(token);

	if (text.len < n)
		return false;
	for (size_t i = 0; i < n; i++) {
		wanted = wanted * base + (unsigned char)token[i];
		window = window * base + p[i];
		oldest *= base;
	}
	for (size_t end = n;; end++) {
		if (window == wanted && CRYPTO_memcmp(p + end - n, token, n) == 0)
			return true;
		if (end == text.len)
			return false;
		window = window * base + p[end] - oldest * p[end - n];
	}
}

bool jsl_http_has_token(const struct jsl_http_req *req, struct jsl_bytes text)
{
	const struct jsl_http *h = req->conn->http;

	for (size_t i = 0; i < h->rules.tokens.n; i++)
		if (contains(text, h->rules.tokens.items[i], h->search_base))
			return true;
	return false;
}

/* ---- the request ---- */

struct jsl_bytes jsl_http_raw_segment(const struct jsl_http_req *req)
{
	return (struct jsl_bytes){req->match.segment.p, req->match.segment.len};
}

bool jsl_http_is_call(const struct jsl_http_req *req)
{
	return req->is_call;
}

const char *jsl_http_request_id(const struct jsl_http_req *req)
{
	return req->observer.request_id;
}

bool jsl_http_is_websocket(const struct jsl_http_req *req)
{
	return req->is_websocket;
}

bool jsl_http_has_query(const struct jsl_http_req *req)
{
	return req->head.has_query;
}

bool jsl_http_adds_cors(const struct jsl_http_req *req)
{
	return req->match.origin != NULL;
}
