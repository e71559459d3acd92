/* SPDX-License-Identifier: BSD-2-Clause */
/* Responses that requests share; see response.h. */

#include "config.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/cache/response.h"
#include "app/gateway/render/json.h"

void jsl_response_set(struct jsl_response *resp, const char *name, const char *value)
{
	size_t size = strlen(value) + 1;

	if (resp == NULL)
		return;
	assert(resp->n_headers < JSL_RESPONSE_FIELDS_MAX &&
	       size <= sizeof(resp->values) - resp->values_len);
	resp->names[resp->n_headers++] = name;
	memcpy(resp->values + resp->values_len, value, size);
	resp->values_len += size;
}

void jsl_response_set_number(struct jsl_response *resp, const char *name, uint64_t n)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, n);
	if (n > 0)
		jsl_response_set(resp, name, text);
}

bool jsl_response_timing(const struct jsl_outcome *o,
			 char ret_text[JSL_RESPONSE_TIMING_MAX])
{
	if (!jsl_outcome_has_times(o))
		return false;
	snprintf(ret_text, JSL_RESPONSE_TIMING_MAX,
		 "queue;dur=%.3f, compile;dur=%.3f, run;dur=%.3f",
		 (double)o->execution.queued_us / 1000,
		 (double)o->result.compile_us / 1000, (double)o->result.run_us / 1000);
	return true;
}

struct jsl_response *jsl_response_new(const struct jsl_outcome *o, int code,
				      const char *type, struct jsl_blob *body)
{
	struct jsl_response *resp = body != NULL ? malloc(sizeof(*resp)) : NULL;
	char timing[JSL_RESPONSE_TIMING_MAX];

	if (resp == NULL) {
		jsl_blob_unref(body);
		return NULL;
	}
	*resp = (struct jsl_response){
		.refs = 1, .code = code, .type = type, .body = body};
	resp->ran = jsl_response_timing(o, timing);
	if (resp->ran)
		jsl_response_set(resp, "Server-Timing", timing);
	return resp;
}

struct jsl_response *jsl_response_ref(struct jsl_response *resp)
{
	assert(resp->refs > 0);
	resp->refs++;
	return resp;
}

void jsl_response_unref(struct jsl_response *resp)
{
	if (resp == NULL || --resp->refs > 0)
		return;
	jsl_blob_unref(resp->body);
	jsl_blob_unref(resp->result);
	free(resp);
}

size_t jsl_response_bytes(const struct jsl_response *resp)
{
	return sizeof(*resp) + jsl_blob_len(resp->body) + jsl_blob_len(resp->result);
}

struct jsl_result *jsl_response_result(const struct jsl_response *resp)
{
	ProtobufCBinaryData encoded = jsl_store_bytes(resp->result);
	struct jsl_result *result;

	return jsl_result_decode(&result, encoded.data, encoded.len) == 0 ? result : NULL;
}

json_t *jsl_response_json(const struct jsl_response *resp,
			  const struct jsl_result *result, bool cached)
{
	return jsl_json_result(resp->id, result->status, &resp->execution, result,
			       JSL_JSON_OUTPUTS | (cached ? JSL_JSON_CACHED : 0));
}

static void send_json(const struct jsl_response *resp, struct jsl_http_req *req,
		      bool cached)
{
	struct jsl_result *result = jsl_response_result(resp);
	jsl_autounref struct jsl_blob *body =
		result != NULL ? jsl_json_body(jsl_response_json(resp, result, cached))
			       : NULL;

	jsl_result_free(result);
	if (body == NULL)
		jsl_http_reply_text(req, 503, "Out of memory");
	else
		jsl_http_reply_blob(req, resp->code, JSL_HTTP_JSON, body);
}

void jsl_response_set_headers(const struct jsl_response *resp, struct jsl_http_req *req,
			      bool cached)
{
	const char *value = resp->values;

	if (cached || resp->result != NULL)
		jsl_http_set(req, "Cached-Response", cached ? "true" : "false");
	for (unsigned int i = 0; i < resp->n_headers; i++, value += strlen(value) + 1)
		jsl_http_set(req, resp->names[i], value);
}

void jsl_response_send(const struct jsl_response *resp, struct jsl_http_req *req,
		       bool cached)
{
	jsl_response_set_headers(resp, req, cached);
	if (resp->result != NULL && jsl_http_wants_json(req))
		send_json(resp, req, cached);
	else
		jsl_http_reply_blob(req, resp->code, resp->type, resp->body);
}

struct jsl_response *jsl_response_problem(const struct jsl_outcome *o, int status,
					  const char *code, const char *detail,
					  json_t *more)
{
	return jsl_response_new(
		o, status, JSL_HTTP_PROBLEM,
		jsl_json_body(jsl_json_problem(status, code, detail, more)));
}
