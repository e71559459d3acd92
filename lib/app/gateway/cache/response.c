/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers that requests share; see answer.h. */

#include "config.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/cache/response.h"
#include "app/gateway/render/json.h"

void jsl_answer_set(struct jsl_answer *a, const char *name, const char *value)
{
	size_t size = strlen(value) + 1;

	if (a == NULL)
		return;
	assert(a->n_headers < JSL_ANSWER_FIELDS_MAX &&
	       size <= sizeof(a->values) - a->values_len);
	a->names[a->n_headers++] = name;
	memcpy(a->values + a->values_len, value, size);
	a->values_len += size;
}

void jsl_answer_set_number(struct jsl_answer *a, const char *name, uint64_t n)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, n);
	if (n > 0)
		jsl_answer_set(a, name, text);
}

bool jsl_answer_timing(const struct jsl_outcome *o, char ret_text[JSL_ANSWER_TIMING_MAX])
{
	snprintf(ret_text, JSL_ANSWER_TIMING_MAX,
		 "queue;dur=%.3f, compile;dur=%.3f, run;dur=%.3f",
		 (double)o->execution.queued_us / 1000,
		 (double)o->result.compile_us / 1000, (double)o->result.run_us / 1000);
	return jsl_outcome_has_times(o);
}

struct jsl_answer *jsl_answer_new(const struct jsl_outcome *o, int code, const char *type,
				  struct jsl_blob *body)
{
	struct jsl_answer *a = body != NULL ? malloc(sizeof(*a)) : NULL;
	char timing[JSL_ANSWER_TIMING_MAX];

	if (a == NULL) {
		jsl_blob_unref(body);
		return NULL;
	}
	*a = (struct jsl_answer){.refs = 1, .code = code, .type = type, .body = body};
	a->ran = jsl_answer_timing(o, timing);
	if (a->ran)
		jsl_answer_set(a, "Server-Timing", timing);
	return a;
}

struct jsl_answer *jsl_answer_ref(struct jsl_answer *a)
{
	assert(a->refs > 0);
	a->refs++;
	return a;
}

void jsl_answer_unref(struct jsl_answer *a)
{
	if (a == NULL || --a->refs > 0)
		return;
	jsl_blob_unref(a->body);
	jsl_blob_unref(a->result);
	free(a);
}

size_t jsl_answer_bytes(const struct jsl_answer *a)
{
	return sizeof(*a) + jsl_blob_len(a->body) + jsl_blob_len(a->result);
}

struct jsl_result *jsl_answer_result(const struct jsl_answer *a)
{
	ProtobufCBinaryData encoded = jsl_store_bytes(a->result);
	struct jsl_result *result;

	return jsl_result_decode(&result, encoded.data, encoded.len) == 0 ? result : NULL;
}

json_t *jsl_answer_json(const struct jsl_answer *a, const struct jsl_result *result,
			bool cached)
{
	return jsl_json_result(a->id, result->status, &a->execution, result,
			       JSL_JSON_OUTPUTS | (cached ? JSL_JSON_CACHED : 0));
}

static void send_json(const struct jsl_answer *a, struct jsl_http_req *req, bool cached)
{
	struct jsl_result *result = jsl_answer_result(a);
	jsl_autounref struct jsl_blob *body =
		result != NULL ? jsl_json_body(jsl_answer_json(a, result, cached)) : NULL;

	jsl_result_free(result);
	if (body == NULL)
		jsl_http_reply_text(req, 503, "Out of memory");
	else
		jsl_http_reply_blob(req, a->code, JSL_HTTP_JSON, body);
}

void jsl_answer_set_headers(const struct jsl_answer *a, struct jsl_http_req *req,
			    bool cached)
{
	const char *value = a->values;

	if (cached || a->result != NULL)
		jsl_http_set(req, "Cached-Response", cached ? "true" : "false");
	for (unsigned int i = 0; i < a->n_headers; i++, value += strlen(value) + 1)
		jsl_http_set(req, a->names[i], value);
}

void jsl_answer_send(const struct jsl_answer *a, struct jsl_http_req *req, bool cached)
{
	jsl_answer_set_headers(a, req, cached);
	if (a->result != NULL && jsl_http_wants_json(req))
		send_json(a, req, cached);
	else
		jsl_http_reply_blob(req, a->code, a->type, a->body);
}
