/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CACHE_RESPONSE_H
#define JSL_GATEWAY_CACHE_RESPONSE_H

/*
 * The HTTP answer that a renderer has made of an outcome. It does not change afterwards.
 * Identical requests, the cache and the Idempotency-Keys share it by reference.
 */

#include <jansson.h>

#include <jsl/blob.h>

#include "app/gateway/render/outcome.h"
#include "app/http/http.h"

#define JSL_ANSWER_FIELDS_MAX 6
#define JSL_ANSWER_TIMING_MAX 100 /* bytes of a Server-Timing */

struct jsl_answer {
	unsigned int refs;
	bool ran;	  /* a JVM has run for it */
	int code;	  /* the HTTP status */
	const char *type; /* a constant */
	struct jsl_blob *body;
	/* The values are formatted once, because a cached answer is sent often. They
	 * follow each other in @values, each with its null byte. */
	const char *names[JSL_ANSWER_FIELDS_MAX];
	char values[200];
	unsigned int n_headers, values_len;
	/* Only for /compileandrun: the facts for its JSON, which says whether it is
	 * cached and is therefore made for each request. */
	struct jsl_blob *result;
	const char *id; /* in @values */
	struct jsl_execution execution;
};

/**
 * Make an answer (given) with @body (taken) and with the Server-Timing of @o. Returns
 * NULL without memory, also if @body is NULL.
 */
struct jsl_answer *jsl_answer_new(const struct jsl_outcome *o, int code, const char *type,
				  struct jsl_blob *body);

/** Add a header with a constant @name. A number of 0 adds none. @a may be NULL. */
void jsl_answer_set(struct jsl_answer *a, const char *name, const char *value);
void jsl_answer_set_number(struct jsl_answer *a, const char *name, uint64_t n);

/** Write the Server-Timing of @o. Returns false if its job did not run. */
bool jsl_answer_timing(const struct jsl_outcome *o, char ret_text[JSL_ANSWER_TIMING_MAX]);

struct jsl_answer *jsl_answer_ref(struct jsl_answer *a);
void jsl_answer_unref(struct jsl_answer *a);

/** The memory that @a uses, in bytes. */
size_t jsl_answer_bytes(const struct jsl_answer *a);

/** Send @a to the client of @req. @cached: no program was run for this request. */
void jsl_answer_send(const struct jsl_answer *a, struct jsl_http_req *req, bool cached);
/** Give @req only the headers of @a. */
void jsl_answer_set_headers(const struct jsl_answer *a, struct jsl_http_req *req,
			    bool cached);

/** For /compileandrun: the result of @a, and its JSON. Both are given, or NULL. */
struct jsl_result *jsl_answer_result(const struct jsl_answer *a);
json_t *jsl_answer_json(const struct jsl_answer *a, const struct jsl_result *result,
			bool cached);

#endif
