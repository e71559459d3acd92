/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_HTTP_HTTP_H
#define JSL_HTTP_HTTP_H

/*
 * A hardened HTTP/1.1 server on the event_base of the caller. evhttp reads bodies and
 * writes answers. Before it sees a request, a strict gate checks the whole head. The gate
 * is needed because evhttp accepts requests whose end two parsers could see at different
 * places (gate.c has the list).
 *
 * A handler only gets authorised requests with a known path, an allowed method and a body
 * within the limit. It may answer at once or later. The gone callback reports a client
 * that leaves before the answer. The program must ignore SIGPIPE.
 */

#include <stdbool.h>

#include <jsl/addr.h>
#include <jsl/blob.h>
#include <jsl/job.h>
#include <jsl/log.h>

struct event_base;
struct evbuffer;
struct jsl_http;
struct jsl_http_req;

#define JSL_HTTP_HEAD_MAX    16384 /* bytes of a request's head */
#define JSL_HTTP_ROUTES_MAX  64
#define JSL_HTTP_ORIGINS_MAX 64
#define JSL_HTTP_KEY_LEN     32		  /* bytes of a key's hash */
#define JSL_HTTP_UNSENT_MAX  (128u << 20) /* see jsl_http_is_congested() */

/**
 * @req: borrowed until it is answered or gone, whichever comes first
 */
typedef void (*jsl_http_fn)(void *arg, struct jsl_http_req *req);
typedef void (*jsl_http_gone_fn)(void *arg);

enum jsl_http_method {
	JSL_HTTP_GET, /* and HEAD */
	JSL_HTTP_POST,
	JSL_HTTP_PUT,
	JSL_HTTP_DELETE
};

/** The clients that may use a route. */
enum jsl_http_access {
	JSL_HTTP_ADMINS, /* those with a token; without tokens, all that send no key */
	JSL_HTTP_KEYS,	 /* also those with a key */
	JSL_HTTP_PUBLIC
};

/**
 * Judges a bearer that is no token. Returns 0 if it does not have the form of a key; 200
 * with @ret_hash for a valid key; 401; 503 while the keys are unknown.
 */
typedef int (*jsl_http_key_fn)(void *arg, struct jsl_bytes bearer,
			       uint8_t ret_hash[JSL_HTTP_KEY_LEN]);

/** A path has one route for each of its methods. */
struct jsl_http_route {
	enum jsl_http_method method;
	const char *path; /* a constant; one "{word}" in it matches any segment */
	jsl_http_fn fn;
	void *arg;
	const char *refused; /* header line for our own refusals ("X: y\r\n") or NULL */
	enum jsl_http_access access;
	bool problems;	   /* refusals are problem documents (RFC 9457) */
	uint64_t body_max; /* applies if it is below the server's; 0: none */
	/* As Piston: a final "/" and "Bearer" are optional; a problem is {"message"}. */
	bool piston;
};

struct jsl_http_opts {
	size_t size;
	struct event_base *base; /* borrowed; outlives the server */
	struct jsl_log log;
	struct jsl_addr addr;		     /* port 0: any, see jsl_http_addr() */
	const struct jsl_http_route *routes; /* copied */
	size_t n_routes;
	const char *token_file; /* copied: see jsl_conf_read_tokens(); NULL: none asked */
	const char *tls_cert;	/* copied: file with the chain, PEM; NULL: no TLS */
	const char *tls_key;	/* copied: file with its key, PEM */
	uint64_t body_max;	/* bytes */
	uint64_t request_ms; /* for a request to arrive in full, and for an answer to make
				progress */
	uint32_t connections;	   /* at once; more get 503 */
	jsl_http_key_fn judge_key; /* NULL: there are no keys */
	void *key_arg;
	char *const *origins; /* copied: other sites whose pages may send requests */
	size_t n_origins;
};

#define JSL_HTTP_OPTS_INIT                            \
	{                                             \
		.size = sizeof(struct jsl_http_opts), \
		.body_max = 4u << 20,                 \
		.request_ms = 30000,                  \
		.connections = 1000,                  \
	}

/** Returns NULL if @text is an origin as browsers send it, or else the remedy. */
const char *jsl_http_check_origin(const char *text);

/**
 * Make a server (given) and listen.
 *
 * Returns 0; -errno of bind, and of a token file, certificate or key that cannot be
 * used, with one line in @errmsg; -EINVAL; -ENOMEM.
 */
int jsl_http_new(struct jsl_http **ret_h, const struct jsl_http_opts *opts, char *errmsg,
		 size_t errmsg_size);

/**
 * Reload the tokens, and the certificate with its key for new connections.
 *
 * Returns 0, or -errno with one line in @errmsg. A file that cannot be used leaves the
 * old tokens or certificate in place.
 */
int jsl_http_reload(struct jsl_http *h, char *errmsg, size_t errmsg_size);

/** Closes all connections and reports open requests as gone. NULL is fine. */
void jsl_http_free(struct jsl_http *h);

/**
 * Accept no more connections and answer new requests with 503. After the last open
 * request call @fn once, from the loop.
 */
void jsl_http_drain(struct jsl_http *h, void (*fn)(void *arg), void *arg);

/** The address of the server, with the real port if the options had port 0. */
struct jsl_addr jsl_http_addr(const struct jsl_http *h);

struct jsl_http_stats {
	uint64_t requests;	/* that reached a handler */
	uint64_t refused;	/* answered by the gate with 4xx or 503 */
	uint64_t malformed;	/* of refused: 400 and 431 */
	uint64_t timeouts;	/* not complete in request_ms */
	uint64_t gone;		/* the client left before its answer */
	uint64_t bytes_out;	/* of bodies */
	uint64_t accept_errors; /* no descriptor or no memory for a connection */
	uint32_t connections;	/* now */
};

void jsl_http_stats(const struct jsl_http *h, struct jsl_http_stats *ret_stats);

/** The value of a header of the request, or NULL. Borrowed. */
const char *jsl_http_header(const struct jsl_http_req *req, const char *name);

/** Call @fn for each header of the request, in their order. */
void jsl_http_headers(const struct jsl_http_req *req,
		      void (*fn)(void *arg, const char *name, const char *value),
		      void *arg);

/** The body, borrowed until the answer. data is NULL if memory is short. */
struct jsl_bytes jsl_http_body(struct jsl_http_req *req);

/** Free the body before the answer. */
void jsl_http_drop_body(struct jsl_http_req *req);

/** True for a POST, in a handler of several routes. */
bool jsl_http_is_post(const struct jsl_http_req *req);

/** True for a HEAD. Only a handler that would begin a stream needs to know. */
bool jsl_http_is_head(const struct jsl_http_req *req);

/** The hash of the client's key (borrowed), or NULL for an administrator. */
const uint8_t *jsl_http_key(const struct jsl_http_req *req);

/**
 * The decoded segment that matches the "{word}" of the route (given). It is "" if the
 * route has none or the segment has a null byte, and NULL without memory.
 */
char *jsl_http_segment(const struct jsl_http_req *req);

/** The path as the client sent it (borrowed). */
const char *jsl_http_path(const struct jsl_http_req *req);

/** The query as the client sent it (borrowed), or "". */
const char *jsl_http_query(const struct jsl_http_req *req);

/** True if the Accept header asks for application/json. */
bool jsl_http_wants_json(const struct jsl_http_req *req);

/** True if it asks for text/event-stream, and the method is not HEAD. */
bool jsl_http_wants_events(const struct jsl_http_req *req);

/** True while clients have yet to take more than JSL_HTTP_UNSENT_MAX bytes of answers. */
bool jsl_http_is_congested(const struct jsl_http *h);

/** The phrase of an error status, like "Not Found". */
const char *jsl_http_phrase(int status);

/** Call @fn if the client leaves before the answer. Set it once per request at most. */
void jsl_http_on_gone(struct jsl_http_req *req, jsl_http_gone_fn fn, void *arg);

/** Add a header to the answer. A @value with control characters is left out. */
void jsl_http_set(struct jsl_http_req *req, const char *name, const char *value);

/** Answer with @len bytes (copied). This ends @req. */
void jsl_http_reply(struct jsl_http_req *req, int code, const char *type,
		    const void *data, size_t len);

/** Answer with a text of one line; the newline is added. */
void jsl_http_reply_text(struct jsl_http_req *req, int code, const char *text);

/** Answer with @blob without copying it; the server takes its own reference. */
void jsl_http_reply_blob(struct jsl_http_req *req, int code, const char *type,
			 struct jsl_blob *blob);

/** Answer with the content of @buf, which is empty afterwards. */
void jsl_http_reply_buffer(struct jsl_http_req *req, int code, const char *type,
			   struct evbuffer *buf);

/**
 * Answer with the first @len bytes of the file @fd (taken), without loading it whole. The
 * header Range selects a part of them.
 */
void jsl_http_reply_file(struct jsl_http_req *req, const char *type, int fd,
			 uint64_t len);

/** Answer a HEAD with 200, for a body of unknown length. */
void jsl_http_reply_head(struct jsl_http_req *req, const char *type);

/**
 * Begin an answer 200 of unknown length. It may be idle for any time, and a drain does
 * not wait for it. The gone callback, which must be set, also reports a client that takes
 * nothing for request_ms. @taken gets its argument when all that was sent is written.
 */
void jsl_http_stream_begin(struct jsl_http_req *req, const char *type,
			   void (*taken)(void *arg));

/** Send the content of @buf, which must have some and is empty afterwards. */
void jsl_http_stream_send(struct jsl_http_req *req, struct evbuffer *buf);

/** Close the connection after the last byte. This ends @req. */
void jsl_http_stream_end(struct jsl_http_req *req);

#define JSL_HTTP_BYTES	 "application/octet-stream"
#define JSL_HTTP_EVENTS	 "text/event-stream"
#define JSL_HTTP_PROBLEM "application/problem+json"
#define JSL_HTTP_TEXT	 "text/plain; charset=utf-8"
#define JSL_HTTP_JSON	 "application/json"

#endif
