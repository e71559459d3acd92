/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_HTTP_HTTP_INT_H
#define JSL_HTTP_HTTP_INT_H

/*
 * Shared by the parts of the HTTP server:
 *
 *	head.c    reads and judges a head: no I/O
 *	gate.c    a connection: holds evhttp back until the head is judged
 *	refusal.c the answers of the gate
 *	cors.c    requests from pages of other sites
 *	range.c   reads the header Range
 *	tls.c     HTTPS
 *	reply.c   requests and answers, for handlers
 *	http.c         the server with its options and socket
 */

#include <event2/event.h>
#include <event2/bufferevent.h>
#include <event2/http.h>

#include "base/list.h"
#include "base/map.h"
#include "app/daemon/conf.h"
#include "app/http/http.h"

#define JSL_HTTP__HEADERS_MAX 100
#define JSL_HTTP__WHY_MAX     384  /* bytes that explain a refusal */
#define JSL_HTTP__CORS_MAX    768  /* bytes of its headers for CORS */
#define JSL_HTTP__REPLY_MAX   2048 /* bytes of a refusal */
#define JSL_HTTP__DATE_MAX    32

struct jsl_http__conn;

struct jsl_http__str {
	const char *p;
	size_t len;
};

enum jsl_http__method {
	JSL_HTTP__GET = 1,
	JSL_HTTP__HEAD,
	JSL_HTTP__POST,
	JSL_HTTP__PUT,
	JSL_HTTP__DELETE,
	JSL_HTTP__OPTIONS,
	JSL_HTTP__OTHER
};

/** The content of a head. Strings point into it. */
struct jsl_http__head {
	enum jsl_http__method method;
	struct jsl_http__str path;	/* without the query; empty if it is no path */
	struct jsl_http__str authority; /* of the target; empty if it has none */
	int minor;			/* of HTTP/1.x */
	bool has_length, chunked;
	uint64_t length;
	unsigned int n_host, n_origin, n_auth;
	struct jsl_http__str host; /* of the target if that has one, else the header */
	struct jsl_http__str origin, auth;
	bool own_page;	  /* Sec-Fetch-Site is same-origin */
	bool asks_method; /* it has Access-Control-Request-Method */
};

/**
 * Find the end of the head at the start of @data. An earlier call has checked the first
 * @scanned bytes.
 *
 * Returns the length of the head with its empty line; 0 if it is incomplete; -400, -431.
 */
int jsl_http__head_end(const char *data, size_t len, size_t scanned);

/** Parse a complete head. Returns 0, or 400 with @ret_head undefined. */
int jsl_http__head_parse(struct jsl_http__head *ret_head, const char *data, size_t len);

/** The options of a server that decide about a request. */
struct jsl_http__rules {
	const struct jsl_conf_secrets
		*tokens; /* a request needs one of them; empty: no token needed */
	bool loopback;
	uint64_t body_max;
	const struct jsl_http_route *routes;
	size_t n_routes;
	jsl_http_key_fn judge_key;
	void *key_arg;
	char *origins[JSL_HTTP_ORIGINS_MAX]; /* owned */
	size_t n_origins;
};

/** The facts that the rules give about a head. */
struct jsl_http__verdict {
	const struct jsl_http_route *route; /* NULL: the path is unknown */
	unsigned int allowed; /* a bit for each enum jsl_http_method of the path */
	bool problems;	      /* a refusal is a problem document */
	uint64_t body_max;
	const char *origin; /* the one of the rules that the request has, or NULL */
	int key_status;	    /* from judge_key */
	uint8_t key[JSL_HTTP_KEY_LEN];
};

/** Judge a head and fill *@v. Returns 0, or the status of the refusal. */
int jsl_http__judge(const struct jsl_http__rules *rules,
		    const struct jsl_http__head *head, struct jsl_http__verdict *v);

/** True unless the server is on loopback and the host is a name outside the origins. */
bool jsl_http__host_ok(const struct jsl_http__rules *rules,
		       const struct jsl_http__head *head);

/** The route of a preflight from an allowed origin, whatever its path. */
extern const struct jsl_http_route jsl_http__preflight;

/** Add the headers for CORS to an answer. */
void jsl_http__cors_set(struct jsl_http_req *req);

/** The same headers as lines, for a refusal. The result may point to @lines. */
const char *jsl_http__cors_lines(const struct jsl_http__conn *c,
				 char lines[JSL_HTTP__CORS_MAX]);

struct jsl_http__range {
	int status; /* 200: the whole file; 206; 416 */
	uint64_t first, len;
};

/** The part of @size bytes that the header Range selects. @value may be NULL. */
struct jsl_http__range jsl_http__range(const char *value, uint64_t size);

/** The time now, as the header Date has it (RFC 9110, 6.6.1). Borrowed from @h. */
const char *jsl_http__date(struct jsl_http *h);

struct ssl_ctx_st;

struct jsl_http {
	struct event_base *base;
	struct jsl_log log;
	struct evhttp *ev;
	struct evconnlistener *listener;
	struct event *retry;	     /* accepts again after running out of descriptors */
	uint64_t accept_errors_told; /* accept_errors at the last connection; to log one
					line for each shortage */
	struct event *idle;	     /* reports the end of a drain */
	bool draining;
	void (*drained)(void *arg);
	void *drained_arg;
	struct jsl_addr addr;
	char *token_file;	  /* NULL: no token is asked for */
	char *tls_cert, *tls_key; /* files; NULL: no TLS */
	struct jsl_conf_secrets tokens;
	struct ssl_ctx_st *tls;
	struct jsl_http_route routes[JSL_HTTP_ROUTES_MAX];
	struct jsl_http__rules rules;
	struct timeval request_tv; /* as libevent wants it for a common timeout */
	struct timeval write_tv;
	uint32_t max_conns;
	struct jsl_list conns;	 /* of struct jsl_http__conn, all */
	struct jsl_map by_evcon; /* those that evhttp knows */
	struct jsl_list lingers;
	uint32_t n_lingers;
	uint64_t unsent; /* the sum over the connections */
	struct jsl_http_stats stats;
	time_t date_s;
	char date[JSL_HTTP__DATE_MAX]; /* date_s as text, or "" */
};

struct jsl_http_req {
	struct jsl_http__conn *conn;
	struct evhttp_request *ev;
	struct event *closed; /* notices a client that leaves */
	jsl_http_gone_fn gone;
	void *gone_arg;
	void (*taken)(void *arg);
};

enum jsl_http__phase {
	JSL_HTTP__NEW,	   /* evhttp has not finished making it */
	JSL_HTTP__READING, /* waiting for a head */
	JSL_HTTP__BODY,	   /* the head passed; evhttp reads the body */
	JSL_HTTP__PENDING, /* with a handler */
	JSL_HTTP__ANSWER   /* being written */
};

struct jsl_http__conn {
	struct jsl_list node;
	struct jsl_map_node by_evcon;
	struct jsl_http *http;
	struct bufferevent *bev; /* one reference */
	struct evhttp_connection *evcon;
	struct event *hook;   /* work for the end of this pass of the loop */
	struct event *reader; /* see keep_in_epoll() */
	struct event *timer;  /* request_ms for a complete request */
	enum jsl_http__phase phase;
	bufferevent_data_cb ev_read, ev_write; /* of evhttp, while it is held */
	bufferevent_event_cb ev_event;
	bool held;
	size_t scanned;
	bool skipped;		     /* an empty line before this request */
	int status;		     /* of a refusal that the hook will send; 0: none */
	char why[JSL_HTTP__WHY_MAX]; /* of the refusal; see jsl_http__explain() */
	bool is_head, is_post;
	bool close_after; /* no second request: the body was chunked */
	bool linger;
	bool streams;	   /* the answer is a stream */
	uint64_t received; /* bytes of a chunked body, with their framing */
	uint64_t unsent;   /* bytes of the answer, until all of them are written */
	struct jsl_http__verdict verdict;
	struct jsl_http_req req;
};

static inline void jsl_http__set_unsent(struct jsl_http__conn *c, uint64_t bytes)
{
	c->http->unsent = c->http->unsent - c->unsent + bytes;
	c->unsent = bytes;
}

/** Write into c->why what a refusal with @status says after its phrase, or "". */
void jsl_http__explain(struct jsl_http__conn *c, const struct jsl_http__head *head,
		       int status);

/** Write the answer of the refusal c->status into @buf. Returns its length. */
size_t jsl_http__refusal(const struct jsl_http__conn *c, char *buf, size_t size);

/** evhttp's callback that makes the bufferevent of a connection; @arg: the server. */
struct bufferevent *jsl_http__conn_new(struct event_base *base, void *arg);

/** Forget a connection that evhttp has freed, or never got. */
void jsl_http__conn_free(struct jsl_http__conn *c);

/** evhttp's callback for a complete request; @arg: the server. */
void jsl_http__on_request(struct evhttp_request *ev, void *arg);

/** Called when an answer has been written: prepare for the next request. */
void jsl_http__on_complete(struct evhttp_request *ev, void *arg);

/** End the drain if no connection has an open request. */
void jsl_http__check_drain(struct jsl_http *h);

/** Load the certificate, if there is one. Returns as jsl_http_reload(). */
int jsl_http__tls_load(struct jsl_http *h, char *errmsg, size_t size);
void jsl_http__tls_drop(struct jsl_http *h);

/** The bufferevent of a connection with TLS, or NULL. */
struct bufferevent *jsl_http__tls_bev(struct jsl_http *h);

/** Send at once, without evhttp. Returns true if the data was accepted. */
bool jsl_http__send(struct jsl_http__conn *c, const char *data, size_t len);

/** End the TLS session, if there is one. */
void jsl_http__send_end(struct jsl_http__conn *c);

/** Close the sockets that are still read until the client closes them. */
void jsl_http__linger_all_free(struct jsl_http *h);

#endif
