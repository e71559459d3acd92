/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_HTTP_CALL_H
#define JSL_HTTP_CALL_H

/*
 * Calls: requests that foreign code answers. The gate of a route sees each head after the
 * check of its Host. If it claims the request, it decides in place of the checks of the
 * Origin and the credential. Calls get half of the connections and buffers (ledger.h).
 *
 * With a domain, the host NAME.DOMAIN has no route but the one that has_hosts. NAME is
 * the segment, and the whole path is the suffix. On every other host, a browser must not
 * take the answer to a call for the server's own page. So that answer is in a sandbox.
 */

#include "app/http/http.h"

#define JSL_HTTP_DOMAIN_MAX 189 /* bytes, so that a label of 63 fits before it */

enum jsl_http_credential {
	JSL_HTTP_NO_CREDENTIAL, /* where the server requires one */
	JSL_HTTP_NONE_NEEDED,	/* an administrator, because the server has no tokens */
	JSL_HTTP_TOKEN,
	JSL_HTTP_KEY,
	JSL_HTTP_INVALID_KEY,
	JSL_HTTP_UNCHECKED_KEY /* the keys are unknown */
};

/** The decision of a gate. */
struct jsl_http_pass {
	int status;	    /* of the refusal; 0 admits the call */
	const char *code;   /* of the refusal: a constant */
	const char *detail; /* likewise, in ASCII */
	bool is_stranger;   /* the caller has no rights of its own */
	/* The hash of the key that is charged for a stranger (borrowed), or NULL. */
	const uint8_t *sponsor;
	uint32_t calls_max; /* the most open calls of the charged key; 0: no such bound */
};

#define JSL_HTTP_REFUSAL(status_, code_, detail_) \
	{.status = status_, .code = code_, .detail = detail_}

/** Returns NULL if @text can be the domain of a server, or else the remedy. */
const char *jsl_http_check_domain(const char *text);

/** True if @name has 1 to 63 lower-case letters, digits and inner hyphens. */
bool jsl_http_is_label(struct jsl_bytes name);

/** True if @name and @value can be a header. */
bool jsl_http_is_field(struct jsl_bytes name, struct jsl_bytes value);

/* ---- for gates and handlers ---- */

enum jsl_http_credential jsl_http_credential(const struct jsl_http_req *req);

/** The segment as the client sent it (borrowed). */
struct jsl_bytes jsl_http_raw_segment(const struct jsl_http_req *req);

/** The host of the request with its port (borrowed). It may be empty. */
struct jsl_bytes jsl_http_host(const struct jsl_http_req *req);

/** True if the host is below the domain. */
bool jsl_http_has_own_host(const struct jsl_http_req *req);

/** True if a browser sends @req for another site, and that site is not in the origins. */
bool jsl_http_is_foreign(const struct jsl_http_req *req);

/* ---- for handlers ---- */

bool jsl_http_is_call(const struct jsl_http_req *req);
bool jsl_http_is_tls(const struct jsl_http_req *req);

/** The address of the client without its port (borrowed). */
const char *jsl_http_client_ip(const struct jsl_http_req *req);

/** True if the target has a "?", even if the query is empty. */
bool jsl_http_has_query(const struct jsl_http_req *req);

/** True if the server itself adds the headers of CORS to the answer. */
bool jsl_http_adds_cors(const struct jsl_http_req *req);

/** True if one of the server's tokens occurs in @text. The time does not tell how nearly.
 */
bool jsl_http_has_token(const struct jsl_http_req *req, struct jsl_bytes text);

/** Add whole lines of headers to the answer. The caller has checked them. */
void jsl_http_set_lines(struct jsl_http_req *req, struct jsl_bytes lines);

/**
 * Answer with the status and the @body (copied) of foreign code, whose type is among the
 * headers. A HEAD gets @head_len as its length, which may be JSL_HTTP_UNKNOWN_LEN.
 */
void jsl_http_reply_call(struct jsl_http_req *req, int code, struct jsl_bytes body,
			 uint64_t head_len);

#endif
