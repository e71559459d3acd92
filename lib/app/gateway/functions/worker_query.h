/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_WORKER_QUERY_H
#define JSL_GATEWAY_FUNCTIONS_WORKER_QUERY_H

/*
 * A survey asks all workers one query of proto/functions.proto, and collects their
 * replies for one client. A worker counts as missing if its reply is late, malformed, or
 * beyond the room of that client.
 */

#include "app/functions/records.h"
#include "app/gateway/core/gateway_int.h"
#include "app/gateway/invoke/invoker.h"

struct jsl_survey_reply {
	uint64_t worker;
	void *message; /* owned by the survey */
};

struct jsl_survey_opts {
	enum jsl_message_kind kind;
	const ProtobufCMessage *query; /* copied */
	const ProtobufCMessageDescriptor *reply_type;
	void (*done)(void *arg); /* from the loop; it may free the survey */
	void *arg;
	uint64_t worker; /* the only one to ask; 0: all */
};

struct jsl_survey {
	struct jsl_survey_reply *replies;
	size_t n, missing;

	struct jsl_survey_opts opts;
	struct jsl_inquiry *inquiry;
	struct jsl_charge charge;
};

/** Returns a survey (given) for the client of @req, or NULL without memory. */
struct jsl_survey *jsl_survey_new(struct jsl_gateway *g, const struct jsl_http_req *req,
				  const struct jsl_survey_opts *opts);

/** No callback follows. NULL is fine. */
void jsl_survey_free(struct jsl_survey *s);

#endif
