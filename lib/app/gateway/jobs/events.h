/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_EVENTS_H
#define JSL_GATEWAY_JOBS_EVENTS_H

/*
 * Writes Server-Sent Events, for stored jobs (jobs/job_events.c) and for runs
 * (run_events.h). Output goes out in the order of its arrival, in pieces of whole
 * characters. A stream asks for more when the client has taken the last batch, so it
 * holds one batch at most.
 */

#include <jansson.h>

#include "app/gateway/core/exchange.h"
#include "app/http/http.h"

#define JSL_EVENTS_IDLE_S 15	/* between two comments */
#define JSL_EVENTS_END	  "end" /* the name and the id of the last event */
#define JSL_EVENTS_ID_MAX 80

/** How much of stdout or stderr a stream has. */
struct jsl_events_output {
	uint64_t sent;	 /* bytes */
	uint8_t held[3]; /* the start of the next character */
	size_t n_held;
};

struct jsl_events {
	bool begun;
	/* A run cannot be read again. So its events have exact bytes, and no ids. */
	bool of_run;
	uint64_t started;
	struct jsl_events_output outputs[JSL_STREAMS];
	/* only for a job */
	bool over; /* the client has had the event `end` */
	uint32_t status;
	uint32_t retried;
	uint32_t cases; /* the order of the last one */
	/* only for a run */
	bool joined;			/* it shares the job of an earlier request */
	struct jsl_execution execution; /* to which the outputs belong */
};

/** Events that are sent together. After a failure none of them is sent. */
struct jsl_batch {
	struct jsl_events *events;
	struct evbuffer *out;
	bool failed;
};

/** Note that the client of @x wants events. Returns NULL with a refusal in @r. */
struct jsl_events *jsl_events_attach(struct jsl_exchange *x, struct jsl_reader *r);

/** The stream of @x, or NULL if its client does not want events. */
struct jsl_events *jsl_events_of(const struct jsl_exchange *x);

/** Begin the response to @req. @taken gets the argument of its gone callback. */
void jsl_events_begin(struct jsl_events *e, struct jsl_http_req *req,
		      void (*taken)(void *arg));

/** The position of the client, with the bytes that are held back for it. */
Store__Cursor jsl_events_cursor(const struct jsl_events *e);

struct jsl_batch jsl_batch_begin(struct jsl_events *e);

/** Add the event @name. Takes @data; NULL is a failure. */
void jsl_batch_add(struct jsl_batch *b, const char *name, json_t *data);

/** Add the next @len bytes of @stream. */
void jsl_batch_add_output(struct jsl_batch *b, enum jsl_stdio stream, const uint8_t *data,
			  size_t len);

/** Add the output @news, which continues the cursor. */
void jsl_batch_add_news(struct jsl_batch *b, const Store__Output *news);

/** Add the output of @result that the client lacks. The client may have more than that.
 */
void jsl_batch_add_rest(struct jsl_batch *b, const struct jsl_result *result);

/** Send @b, or a comment if it is empty, and free it. Returns false if @b has failed. */
bool jsl_batch_send(struct jsl_batch *b, struct jsl_http_req *req);

#endif
