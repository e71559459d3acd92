/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CACHE_RESPONSE_H
#define JSL_GATEWAY_CACHE_RESPONSE_H

/*
 * The HTTP response that a renderer has built from the outcome of a job. It is immutable
 * and reference-counted, so that identical requests, the cache and the idempotency keys
 * can share it.
 */

#include <jansson.h>

#include <jansson.h>

#include <jsl/blob.h>

#include "app/gateway/render/outcome.h"
#include "app/http/http.h"

#define JSL_RESPONSE_FIELDS_MAX 6
#define JSL_RESPONSE_TIMING_MAX 100 /* bytes of a Server-Timing */

struct jsl_response {
	unsigned int refs;
	bool ran;	  /* a JVM has run for it */
	int code;	  /* the HTTP status */
	const char *type; /* a constant */
	struct jsl_blob *body;
	/* The values are formatted once, because a cached response is sent often. They
	 * follow each other in @values, each with its null byte. */
	const char *names[JSL_RESPONSE_FIELDS_MAX];
	char values[200];
	unsigned int n_headers, values_len;
	/* Only for /compileandrun: the facts for its JSON, which says whether it is
	 * cached and is therefore made for each request. */
	struct jsl_blob *result;
	const char *id; /* in @values */
	struct jsl_execution execution;
};

/**
 * Make a response (given) with @body (taken) and with the Server-Timing of @o. Returns
 * NULL without memory, also if @body is NULL.
 */
struct jsl_response *jsl_response_new(const struct jsl_outcome *o, int code,
				      const char *type, struct jsl_blob *body);

/** Add a header with a constant @name. A number of 0 adds none. @resp may be NULL. */
void jsl_response_set(struct jsl_response *resp, const char *name, const char *value);
void jsl_response_set_number(struct jsl_response *resp, const char *name, uint64_t n);

/** Write the Server-Timing of @o. Returns false if its job did not run. */
bool jsl_response_timing(const struct jsl_outcome *o,
			 char ret_text[JSL_RESPONSE_TIMING_MAX]);

struct jsl_response *jsl_response_ref(struct jsl_response *resp);
void jsl_response_unref(struct jsl_response *resp);

/** The memory that @resp uses, in bytes. */
size_t jsl_response_bytes(const struct jsl_response *resp);

/** Send @resp to the client of @req. @cached: no program was run for this request. */
void jsl_response_send(const struct jsl_response *resp, struct jsl_http_req *req,
		       bool cached);
/** Give @req only the headers of @resp. */
void jsl_response_set_headers(const struct jsl_response *resp, struct jsl_http_req *req,
			      bool cached);

/** For /compileandrun: the result of @resp, and its JSON. Both are given, or NULL. */
struct jsl_result *jsl_response_result(const struct jsl_response *resp);
json_t *jsl_response_json(const struct jsl_response *resp,
			  const struct jsl_result *result, bool cached);

/** A problem document, with the further fields @more (taken). NULL without memory. */
struct jsl_response *jsl_response_problem(const struct jsl_outcome *o, int status,
					  const char *code, const char *detail,
					  json_t *more);

#endif
