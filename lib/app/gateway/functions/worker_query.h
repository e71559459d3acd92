/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_WORKER_QUERY_H
#define JSL_GATEWAY_FUNCTIONS_WORKER_QUERY_H

/*
 * Sends a query of proto/functions.proto to the workers, and collects their decoded
 * replies for one client. A worker counts as missing if its reply is late or malformed,
 * or if it would exceed that client's memory limit.
 */

#include "app/functions/model/message.h"
#include "app/functions/records.h"
#include "app/gateway/core/exchange.h"

struct jsl_worker_reply {
	uint64_t worker;
	void *message; /* owned by the query */
};

struct jsl_worker_query_opts {
	enum jsl_message_kind kind;
	const ProtobufCMessage *query; /* copied */
	const ProtobufCMessageDescriptor *reply_type;
	void (*done)(void *arg); /* from the loop; it may free the query */
	void *arg;
	uint64_t worker;     /* the only one to ask; 0: all */
	uint64_t timeout_ms; /* 0: two seconds */
};

struct jsl_worker_query {
	struct jsl_worker_reply *replies; /* in the order of the workers' ids */
	size_t n, missing;

	struct jsl_worker_query_opts opts;
	struct jsl_fanout *fanout;
	struct jsl_charge charge;
};

/** Returns a query (given) for the client of @req, or NULL without memory. */
struct jsl_worker_query *jsl_worker_query_new(struct jsl_gateway *g,
					      const struct jsl_http_req *req,
					      const struct jsl_worker_query_opts *opts);

/** No callback follows. NULL is fine. */
void jsl_worker_query_free(struct jsl_worker_query *q);

/** Start the only query of @x, which is freed with @x. Returns false without memory. */
bool jsl_worker_query_attach(struct jsl_exchange *x,
			     const struct jsl_worker_query_opts *opts);

/** That query (borrowed), or NULL if @x has none. */
const struct jsl_worker_query *jsl_worker_query_of(const struct jsl_exchange *x);

#endif
