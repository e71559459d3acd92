/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_API_HTTP_H
#define JSL_CLIENT_API_HTTP_H

/*
 * The transport: one HTTP request to the gateway, and its answer. request.h adds retries
 * and JSON.
 */

#include <signal.h>
#include <time.h>

#include "app/client/base/client.h"
#include "app/client/base/file.h"

#define CLIENT_TIMEOUT_S  600 /* for one answer */
#define CLIENT_SILENCE_S  90  /* after which a stream counts as lost */
#define CLIENT_HEADER_MAX 255 /* bytes of the value of a header */
#define CLIENT_ERROR_MAX  256 /* bytes of an error text */

/* For a response that waits for user code. The cluster enforces the limits of queueing,
 * compiling and running, each of which can be a day. */
#define CLIENT_RUN_TIMEOUT_S (4 * 86400)

/** Gets a piece of the body of an answer. Any other result than 0 ends the transfer. */
typedef int (*client_sink_fn)(void *arg, const char *data, size_t len);

struct client_header {
	const char *name; /* with ": " behind it */
	char value[CLIENT_HEADER_MAX + 1];
};

struct client_request {
	const char *method; /* NULL: POST with a body, else GET */
	const char *path;
	const char *accept;	  /* NULL: anything */
	const char *content_type; /* NULL: no body, unless there is a form */
	const void *body;
	size_t body_len;
	const struct client_range *range; /* the body, in place of those two; or NULL */
	/* Follows the sending of @range, with @arg; may be NULL. */
	void (*progress)(void *arg, uint64_t sent, bool has_ended);
	/* Called with @arg at least once a second until the response begins; may be NULL.
	 * It may send other requests. */
	void (*on_wait)(void *arg);
	/* A request of body.h, to POST as a form with limits in headers; NULL: none. */
	const json_t *form;
	const struct client_header *headers; /* additional ones */
	size_t n_headers;
	/* Valid "NAME: VALUE" strings, which replace the client's own headers; or NULL.
	 */
	const json_t *user_headers;
	client_sink_fn head_sink; /* gets the status line and each header; may be NULL */
	client_sink_fn sink;   /* gets the body of a 200; NULL: it goes into the reply */
	const char *sink_type; /* if not NULL, only a body of this Content-Type */
	bool is_call; /* the sink also gets the other statuses that a handler sets */
	void *arg;
	bool stream;	    /* CLIENT_SILENCE_S applies instead of CLIENT_TIMEOUT_S */
	unsigned timeout_s; /* if not 0, it replaces that limit */
	/* A signal handler sets this to end a stream and its retries; may be NULL. */
	const volatile sig_atomic_t *stop;
};

struct client_reply {
	long status; /* 0: there was no answer, see error */
	char *data;  /* the body, with a NUL behind it; never NULL */
	size_t len;
	bool sent;     /* the gateway may have got the request */
	bool refused;  /* nothing listens at its address */
	bool is_final; /* a local file has failed, so a retry would not help */
	bool busy;     /* a 429 that ends when other requests of the key have ended */
	bool is_own;   /* a handler has set the status */
	bool is_cut;   /* the body for the sink has begun, and is incomplete */
	long retry_after_s; /* 0: the answer names no time */
	char error[CLIENT_ERROR_MAX];
};

/** Send a request. Returns 0 after an answer, else -1. Free the reply in both cases. */
int client_fetch(const struct client *c, const struct client_request *req,
		 struct client_reply *ret_reply);
void client_reply_free(struct client_reply *reply);

#define client_autoreply __attribute__((cleanup(client_reply_free)))

/** Seconds on a monotonic clock. */
time_t client_now_s(void);

#endif
