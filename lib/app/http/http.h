/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_HTTP_HTTP_H
#define JSL_HTTP_HTTP_H

/*
 * A strict HTTP/1.1 server on the event_base of the caller.
 *
 * A handler only gets authorised requests with a known path, an allowed method and a body
 * within the limit. It may answer at once. To answer later, it must set the gone
 * callback, which reports a client that leaves before the answer. A client that only
 * shuts down its sending side has not left.
 *
 * Clients share connections and memory by the rules of ledger.h. The server refuses a
 * key that is at a bound, also in place of a handler's large answer. A full server closes
 * a connection that is idle or has shown no credential, to let a new one in.
 *
 * A call is a request that foreign code answers; call.h has its rules.
 *
 * Callbacks come from the loop, never from a function that takes a request. A program
 * that uses TLS must ignore SIGPIPE.
 */

#include <stdbool.h>

#include <jsl/addr.h>
#include <jsl/blob.h>
#include <jsl/job.h>
#include <jsl/log.h>

#include "app/http/ledger.h"

struct event_base;
struct evbuffer;
struct jsl_http;
struct jsl_http_pass;
struct jsl_http_req;

#define JSL_HTTP_HEAD_MIN    16384 /* the lowest head_max, and its default */
#define JSL_HTTP_HEAD_MAX    65536 /* the highest head_max */
#define JSL_HTTP_ROUTES_MAX  128
#define JSL_HTTP_ORIGINS_MAX 64
#define JSL_HTTP_KEY_LEN     JSL_LEDGER_KEY_LEN
#define JSL_HTTP_TOKENS_MAX  4
#define JSL_HTTP_TOKEN_MAX   1024	  /* bytes */
#define JSL_HTTP_DETAIL_MAX  384	  /* bytes that explain a refusal */
#define JSL_HTTP_PIECE_BYTES (64u << 10)  /* see jsl_http_read_body() */
#define JSL_HTTP_UNKNOWN_LEN UINT64_MAX	  /* see jsl_http_reply_stream() */
#define JSL_HTTP_UNSENT_MAX  (128u << 20) /* see jsl_http_is_congested() */
#define JSL_HTTP_UPLOADS_MAX                                                            \
	(256u << 20)			   /* bytes of bodies; only keys are held to it \
					    */
#define JSL_HTTP_DOWNLOADS_MAX 128	   /* of stored files at once; likewise */
#define JSL_HTTP_SMALL_BYTES   (16u << 10) /* of an answer that counts for no bound */

#define JSL_HTTP_RATE_MIN    500	 /* bytes per second, of a request's body */
#define JSL_HTTP_WINDOWS_MAX (64u << 20) /* the capacity of JSL_RESOURCE_WINDOWS */

/**
 * @req: borrowed until it is answered or gone, whichever comes first
 */
typedef void (*jsl_http_fn)(void *arg, struct jsl_http_req *req);
typedef void (*jsl_http_gone_fn)(void *arg);

/** @piece: borrowed for the call. An empty piece is the end of the body. */
typedef void (*jsl_http_piece_fn)(void *arg, struct jsl_bytes piece);

/** Must answer @req at once. @detail needs no escapes in a JSON string. */
typedef void (*jsl_http_refuse_fn)(struct jsl_http_req *req, int status,
				   const char *detail);

/** Returns true with *@ret_pass if @req is a call; see call.h. It must not answer. */
typedef bool (*jsl_http_gate_fn)(void *arg, const struct jsl_http_req *req,
				 struct jsl_http_pass *ret_pass);

/* What the server knows about a request when it asks about the request's host. */
enum jsl_http_host_hint {
	JSL_HTTP_HOST_DIRECT,
	JSL_HTTP_HOST_FROM_PROXY,
	/* A second question: the request does not show that it is meant for the server.
	 */
	JSL_HTTP_HOST_UNCLEAR,
};

/** True if the host @name, without a port or a final dot, belongs to foreign code. */
typedef bool (*jsl_http_host_fn)(void *arg, struct jsl_bytes name,
				 enum jsl_http_host_hint hint);

enum jsl_http_method {
	JSL_HTTP_GET, /* and HEAD */
	JSL_HTTP_POST,
	JSL_HTTP_PUT,
	JSL_HTTP_DELETE,
	JSL_HTTP_PATCH,
	JSL_HTTP_ANY /* see jsl_http_method_name() */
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

/** True if the key with @hash, which was valid before, is still valid. */
typedef bool (*jsl_http_has_key_fn)(void *arg, const uint8_t hash[JSL_HTTP_KEY_LEN]);

/** The key with @hash has met its bound. This is told once a minute at most. */
typedef void (*jsl_http_bound_fn)(void *arg, const uint8_t hash[JSL_HTTP_KEY_LEN],
				  enum jsl_resource resource);

/** A request must have one of these tokens, unless there are none. */
struct jsl_http_tokens {
	size_t n;
	char items[JSL_HTTP_TOKENS_MAX][JSL_HTTP_TOKEN_MAX + 1];
};

/** Fills @tokens, which is all zero. Returns 0, or -errno with one line in @errmsg. */
typedef int (*jsl_http_tokens_fn)(struct jsl_http_tokens *tokens, const char *path,
				  char *errmsg, size_t errmsg_size);

/** The handler of a streamed body is called after the head: see jsl_http_read_body(). */
struct jsl_http_streams {
	uint64_t body_max; /* replaces the other limits; 0: no body is streamed */
	/* Constants, which may be NULL: */
	const char *const *types; /* only these media types, up to a NULL, are streamed */
	const char *setting;	  /* that raises body_max, for the text of 413 */
	/*
	 * The handler passes the body on as jsl_http_call_stream(), instead of reading
	 * pieces. After an early response, the server discards the rest of the body for
	 * as long as it keeps arriving, so that every client gets to read the response.
	 */
	bool is_piped;
};

/**
 * A path has one route for each of its methods. A "{word}" in the path matches any
 * segment. A final "*" matches the end of the path, or a suffix that begins with "/". A
 * "#" matches a digit.
 */
struct jsl_http_route {
	enum jsl_http_method method;
	const char *path; /* a constant */
	jsl_http_fn fn;
	void *arg;
	const char *refused; /* header line for our own refusals ("X: y\r\n") or NULL */
	enum jsl_http_access access;
	bool problems;		   /* refusals are problem documents (RFC 9457) */
	jsl_http_refuse_fn refuse; /* renders them in another form; may be NULL */
	uint64_t body_max;	   /* applies if it is below the server's; 0: none */
	struct jsl_http_streams streams;
	bool optional_slash;  /* the path may have a final "/" */
	bool optional_bearer; /* Authorization may have a token or key without "Bearer" */
	const char *bearer_header; /* has the token or key in place of Authorization */
	bool is_probe;		   /* without a body, it counts for no bound of a key */
	jsl_http_gate_fn gate;	   /* NULL: no request is a call */
	bool looks_up;	/* its handler must know all foreign code, as a gate must */
	bool has_hosts; /* it gets all requests for the hosts of foreign code */
};

struct jsl_http_opts {
	size_t size;
	struct event_base *base; /* borrowed; outlives the server */
	struct jsl_log log;
	struct jsl_addr addr;		     /* port 0: any, see jsl_http_addr() */
	const struct jsl_http_route *routes; /* copied */
	size_t n_routes;
	const char *token_file;		/* copied; NULL: no token is asked for */
	jsl_http_tokens_fn read_tokens; /* needed for a token_file */
	const char *tls_cert; /* copied: file with the chain, PEM; NULL: no TLS */
	const char *tls_key;  /* copied: file with its key, PEM */
	size_t head_max;      /* bytes of the request line and the headers */
	uint64_t body_max;    /* bytes */
	/* For a connection to be idle, for a head to arrive, for a body to fall behind
	 * JSL_HTTP_RATE_MIN, and for a response to make progress. */
	uint64_t request_ms;
	uint32_t connections; /* at once */
	uint32_t streams;     /* further connections, for the open streams of calls */
	/* A socket of the previous process (borrowed), or -1. The server uses a copy if
	 * the socket listens on addr, and otherwise shuts the socket down. */
	int listener;
	bool holds;		   /* requests, until jsl_http_release() */
	jsl_http_key_fn judge_key; /* NULL: there are no keys */
	jsl_http_has_key_fn
		has_key;	    /* spares judge_key for a repeated key; may be NULL */
	jsl_http_bound_fn on_bound; /* may be NULL */
	void *key_arg;		    /* of these three */
	struct jsl_ledger *ledger;  /* borrowed; outlives the server. NULL: its own */
	char *const *origins; /* copied: other sites whose pages may send requests */
	size_t n_origins;
	jsl_http_host_fn is_call_host; /* NULL: all hosts are the server's own */
	void *host_arg;
	char *const *proxies; /* copied: trusted addresses and networks; see proxy.h */
	size_t n_proxies;
	char *const *forwarded; /* copied: the X-Forwarded-* headers that they set */
	size_t n_forwarded;	/* 0: all */
};

#define JSL_HTTP_OPTS_INIT                            \
	{                                             \
		.size = sizeof(struct jsl_http_opts), \
		.head_max = JSL_HTTP_HEAD_MIN,        \
		.body_max = 4u << 20,                 \
		.request_ms = 30000,                  \
		.connections = 1000,                  \
		.streams = 4096,                      \
		.listener = -1,                       \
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
 * Stop holding requests. With the option holds, a request waits unless it is a probe, or
 * can be judged without knowing any key or any foreign code. This also asks the gates
 * again about the requests that they have told to wait.
 */
void jsl_http_release(struct jsl_http *h);

/**
 * Drain the connections that are open now, and then call @fn once, from the loop. Tunnels
 * and event streams are closed at once. Other connections are closed after their next
 * response, or when they have been idle for 2 s. Probes get 503.
 *
 * New connections are still served, with one request each, until jsl_http_close(). A
 * further drain covers them, and aborts the requests that the previous drain has left.
 */
void jsl_http_drain(struct jsl_http *h, void (*fn)(void *arg), void *arg);

/** True if a drain covers @req, so that its handler should not wait needlessly. */
bool jsl_http_is_draining(const struct jsl_http_req *req);

/** Close the listener. If another process has a copy of it, new clients wait there. */
void jsl_http_close(struct jsl_http *h);

/** The listening socket (borrowed), until jsl_http_close(). */
int jsl_http_listener(const struct jsl_http *h);

/** The address of the server, with the real port if the options had port 0. */
struct jsl_addr jsl_http_addr(const struct jsl_http *h);

struct jsl_http_stats {
	uint64_t requests;	/* that reached a handler */
	uint64_t refused;	/* by the server, with 4xx or 503 */
	uint64_t malformed;	/* of refused: 400 and 431 */
	uint64_t timeouts;	/* idle or incomplete for request_ms */
	uint64_t gone;		/* the client left before its answer */
	uint64_t bytes_out;	/* of bodies */
	uint64_t accept_errors; /* no descriptor or no memory for a connection */
	uint64_t displaced;	/* connections that were closed for a new one */
	uint64_t over_bound[JSL_RESOURCES_BOUNDED]; /* a key was at its bound */
	uint64_t crowded_out; /* others had left no room for a key */
	uint32_t connections; /* now, without streams */
	uint32_t streams;     /* now */
};

void jsl_http_stats(const struct jsl_http *h, struct jsl_http_stats *ret_stats);

/** The value of a header of the request, or NULL. Borrowed. */
const char *jsl_http_header(const struct jsl_http_req *req, const char *name);

/** True if the Content-Type @type is @name, in any case and with any parameters. */
bool jsl_http_is_type(const char *type, const char *name);

/** Call @fn for each header of the request, in their order. */
void jsl_http_headers(const struct jsl_http_req *req,
		      void (*fn)(void *arg, const char *name, const char *value),
		      void *arg);

/** The body, borrowed until the answer. data is NULL if memory is short. */
struct jsl_bytes jsl_http_body(struct jsl_http_req *req);

/** Free the body before the answer. */
void jsl_http_drop_body(struct jsl_http_req *req);

/** True if the body is a stream, also after its end. */
bool jsl_http_is_streamed(const struct jsl_http_req *req);

/** The bytes of the body, or JSL_HTTP_UNKNOWN_LEN if it comes in chunks. */
uint64_t jsl_http_body_len(const struct jsl_http_req *req);

/**
 * For a streamed body, call @fn once with its next piece. It gets
 * the argument of the gone callback, which must be set. The server reads no further until
 * the next call, so the client has to wait.
 *
 * A piece has JSL_HTTP_PIECE_BYTES, or less at the end. If the body is late, cut,
 * malformed or too large, the request is gone. The handler may answer before the end of
 * the body; the connection is then closed. Until that end, a client that has closed may
 * be noticed only when the handler reads on.
 */
void jsl_http_read_body(struct jsl_http_req *req, jsl_http_piece_fn fn);

/** The method as the client sent it (borrowed). */
const char *jsl_http_method_name(const struct jsl_http_req *req);

/** True for a POST, in a handler of several routes. */
bool jsl_http_is_post(const struct jsl_http_req *req);

/** True for a HEAD. Only a handler that would begin a stream needs to know. */
bool jsl_http_is_head(const struct jsl_http_req *req);

/** The hash of the client's key (borrowed), or NULL for an administrator or a stranger.
 */
const uint8_t *jsl_http_key(const struct jsl_http_req *req);

/** True for a call that was admitted without a credential. */
bool jsl_http_is_stranger(const struct jsl_http_req *req);

/** The status of the answer, once that has begun; else 0. */
int jsl_http_status(const struct jsl_http_req *req);

/** The position of the client's token among the valid ones, from 1; 0: it has none. */
unsigned int jsl_http_token(const struct jsl_http_req *req);

/** The address from which the client has connected. */
struct jsl_addr jsl_http_client(const struct jsl_http_req *req);

/**
 * The decoded segment that matches the first "{word}" of the route (given). It is "" if
 * the route has none or the segment has a null byte, and NULL without memory.
 */
char *jsl_http_segment(const struct jsl_http_req *req);

/** Likewise for the last segment of the path. */
char *jsl_http_last_segment(const struct jsl_http_req *req);

/** The part of the path that matches the "*" of the route (borrowed), or "". */
const char *jsl_http_suffix(const struct jsl_http_req *req);

/** The path as the client sent it (borrowed). */
const char *jsl_http_path(const struct jsl_http_req *req);

/** The query as the client sent it (borrowed), or "". */
const char *jsl_http_query(const struct jsl_http_req *req);

/**
 * Decode each %XX in @text, and with @is_query each "+". Returns a string (given) of
 * *@ret_len bytes, which may include null bytes, or NULL without memory.
 */
char *jsl_http_unescape(struct jsl_bytes text, bool is_query, size_t *ret_len);

/**
 * The index of the one of @n media types that the header Accept prefers. The highest q
 * wins, then the more specific range, then the earlier range, then the earlier type. If
 * the client accepts none of them, the result is 0, so the default comes first.
 */
size_t jsl_http_choose_type(const struct jsl_http_req *req, const char *const *types,
			    size_t n);

/** True if the client prefers JSON to plain text. */
bool jsl_http_wants_json(const struct jsl_http_req *req);

/** True if it prefers text/event-stream to JSON, and the method is not HEAD. */
bool jsl_http_wants_events(const struct jsl_http_req *req);

/** The same on a route whose default is plain text: it must prefer events to both. */
bool jsl_http_wants_events_over_text(const struct jsl_http_req *req);

/** True if Accept-Encoding accepts gzip, with no less weight than the plain content. */
bool jsl_http_wants_gzip(const struct jsl_http_req *req);

/**
 * True while clients have yet to take more than JSL_HTTP_UNSENT_MAX bytes of answers, and
 * administrators more than their reserve.
 */
bool jsl_http_is_congested(const struct jsl_http *h);

/** The account of the client (borrowed). */
struct jsl_account *jsl_http_account(const struct jsl_http_req *req);

/** Why a key gets no more of a resource. */
struct jsl_http_shortage {
	int status;	   /* 429 or 503 */
	const char *bound; /* with 429: its name for the header RateLimit */
	char detail[JSL_HTTP_DETAIL_MAX];
};

/**
 * True if the client may take @amount more of a bounded @resource. Otherwise the refusal
 * is counted, and the caller must make it from *@ret_shortage.
 */
bool jsl_http_may_take(struct jsl_http_req *req, enum jsl_resource resource,
		       uint64_t amount, struct jsl_http_shortage *ret_shortage);

/** The name of a bounded @resource, like "uploads". */
const char *jsl_http_bound_str(enum jsl_resource resource);

/**
 * Close the connections of a key that is no longer valid. An upload gets 401. A handler
 * may still answer before the loop goes on, but nothing waits for a slow client. Of the
 * strangers that the key sponsors, only those with a stream are closed.
 */
void jsl_http_dismiss(struct jsl_http *h, const struct jsl_account *account);

/** The phrase of a status, like "Not Found", or "" for an unusual status. */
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

struct jsl_http_range {
	int status; /* 200: the whole file; 206; 416 */
	uint64_t first, len;
};

/** The part of @size bytes that the request selects. @etag has its quotes, or is NULL. */
struct jsl_http_range jsl_http_range(const struct jsl_http_req *req, uint64_t size,
				     const char *etag);

/** Add the header Content-Range, unless @part is the whole file. */
void jsl_http_set_range(struct jsl_http_req *req, struct jsl_http_range part,
			uint64_t size);

/**
 * Answer with the first @len bytes of the file @fd (taken), without loading it whole. The
 * header Range selects a part of them.
 */
void jsl_http_reply_file(struct jsl_http_req *req, const char *type, int fd,
			 uint64_t len);

/** Answer a HEAD with 200, for a body of unknown length. */
void jsl_http_reply_head(struct jsl_http_req *req, const char *type);

/**
 * Begin an answer whose body has @len bytes, or JSL_HTTP_UNKNOWN_LEN. It may be idle for
 * any time, and a drain does not wait for it. The gone callback, which must be set, also
 * reports a client that takes nothing for request_ms. @taken gets its argument when all
 * that was sent is written: send the next piece then.
 */
void jsl_http_reply_stream(struct jsl_http_req *req, int code, const char *type,
			   uint64_t len, void (*taken)(void *arg));

/** Begin a stream with the status 200 and an unknown length. */
void jsl_http_stream_begin(struct jsl_http_req *req, const char *type,
			   void (*taken)(void *arg));

/** Let a drain wait for the stream of @req, which ends by itself. Call this first. */
void jsl_http_stream_await(struct jsl_http_req *req);

/**
 * Send the content of @buf, which must have some and is empty afterwards. If a key has no
 * room for it, the stream is closed instead, and the request is gone.
 */
void jsl_http_stream_send(struct jsl_http_req *req, struct evbuffer *buf);

/** Complete the response. This ends @req. */
void jsl_http_stream_end(struct jsl_http_req *req);

/** Close the connection so that the client sees an incomplete answer. This ends @req. */
void jsl_http_abort(struct jsl_http_req *req);

#define JSL_HTTP_BYTES	 "application/octet-stream"
#define JSL_HTTP_EVENTS	 "text/event-stream"
#define JSL_HTTP_PROBLEM "application/problem+json"
#define JSL_HTTP_TEXT	 "text/plain; charset=utf-8"
#define JSL_HTTP_JSON	 "application/json"

#endif
