/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The routes below /functions. A PUT begins with a run that only compiles, and stores
 * the function if that run is ok.
 */

#include "config.h"

#include <strings.h>

#include "base/cleanup.h"
#include "app/gateway/audit.h"
#include "app/gateway/render/store.h"
#include "app/gateway/run.h"

static bool read_name(struct jsl_exchange *x, struct jsl_reader *r, bool with_version)
{
	if (jsl_fields_function(x->name, &x->version) &&
	    (with_version || x->version == 0))
		return true;
	return jsl_reader_refuse(
		r, 400, "the name of a function must be " JSL_FIELDS_NAME_RULE "; %s",
		with_version ? "@VERSION may follow" : "this method takes no @VERSION");
}

static struct jsl_answer *problem(const struct jsl_outcome *o, int status,
				  const char *code, const char *detail, json_t *more)
{
	return jsl_answer_new(
		o, status, JSL_HTTP_PROBLEM,
		jsl_json_body(jsl_json_problem(status, code, detail, more)));
}

static struct jsl_answer *render_failure(const struct jsl_outcome *o)
{
	bool expired = o->status == JSL_STATUS_EXPIRED;
	char detail[80];

	snprintf(detail, sizeof(detail), "the function ended with the status %s",
		 jsl_store_status_str(o->status));
	return problem(o, expired ? 504 : 502, expired ? "expired" : "failed", detail,
		       json_pack("{s:o}", "job", jsl_render_job(o)));
}

/* ---- storing ---- */

static void on_stored(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_answer(x, reply->created ? 201 : 200,
			    jsl_render_function(reply->functions[0]));
}

static void store(struct jsl_exchange *x)
{
	jsl_autounref struct jsl_blob *packed = jsl_steal(&x->request);
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = STORE__RPC_REQUEST__KIND__PUT_FUNCTION;
	q.name = x->name;
	JSL_STORE_SET(&q, request, jsl_store_bytes(packed));
	jsl_audit_rpc(x, &q, on_stored);
}

static struct jsl_answer *render_compilation(struct jsl_gateway *g,
					     const struct jsl_outcome *o,
					     const char *context)
{
	json_auto_t *job = NULL;

	(void)g;
	(void)context;
	if (o->status != JSL_STATUS_COMPILE_ERROR &&
	    o->status != JSL_STATUS_COMPILE_LIMIT)
		return render_failure(o);
	job = jsl_render_job(o);
	return problem(
		o, 422, "does_not_compile",
		json_string_value(json_object_get(job, "message")),
		json_pack("{s:O}", "diagnostics", json_object_get(job, "diagnostics")));
}

static const struct jsl_run_kind compilation = {
	.name = "compilation",
	.compile_only = true,
	.render = render_compilation,
	.then = store,
};

void jsl_api_put_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Request request = STORE__REQUEST__INIT;

	if (!read_name(x, r, false) || !jsl_exchange_request(x, r, &request))
		return;
	x->request = jsl_request_pack(r, &request);
	if (x->request == NULL)
		return;
	/* The source of another function has been compiled, but only by its own JDK. */
	if (request.sources != NULL || (request.function != NULL && request.jdk != NULL))
		jsl_run(x, r, &compilation, &request, NULL);
	else if (request.cases != NULL || request.function != NULL)
		store(x);
	else
		jsl_reader_refuse(r, 400, "a function needs source, sources or cases");
}

/* ---- calling ---- */

static struct jsl_answer *render_call(struct jsl_gateway *g, const struct jsl_outcome *o,
				      const char *context)
{
	const struct jsl_result *result = &o->result;
	struct jsl_bytes text = result->has_returned ? result->returned : result->output;

	(void)g;
	(void)context;
	if (o->status != JSL_STATUS_OK)
		return render_failure(o);
	return jsl_answer_new(o, 200, JSL_HTTP_TEXT, jsl_blob_new(text.data, text.len));
}

static const struct jsl_run_kind call = {.name = "call", .render = render_call};

/* A caller must not believe that it has set a limit. */
static void refuse_header(void *arg, const char *name, const char *value)
{
	(void)value;
	if (strncasecmp(name, "JSL-", 4) == 0)
		jsl_reader_refuse(arg, 400,
				  "a call takes no header %.64s: use POST /jobs with the "
				  "field function",
				  name);
}

void jsl_api_call(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Request request = STORE__REQUEST__INIT;
	struct jsl_bytes body;

	jsl_http_headers(x->req, refuse_header, r);
	if (r->status != 0 || !read_name(x, r, true) || !jsl_exchange_body(x, r, &body))
		return;
	request.function = x->name;
	JSL_STORE_SET(&request, version, x->version);
	JSL_STORE_SET(&request, input, jsl_reader_binary(body));
	jsl_run(x, r, &call, &request, NULL);
}

/* ---- reading and deleting ---- */

static json_t *all_of(const Store__RpcReply *reply)
{
	json_t *array = json_array();

	for (size_t i = 0; i < reply->n_functions; i++)
		jsl_json_append(&array, jsl_render_function(reply->functions[i]));
	return array;
}

static void show_all(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_answer(x, 200, json_pack("{s:o}", "functions", all_of(reply)));
}

void jsl_api_functions(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	(void)r;
	q.kind = STORE__RPC_REQUEST__KIND__FUNCTIONS;
	jsl_exchange_rpc(x, &q, 0, show_all);
}

static void show_one(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	size_t i = reply->n_functions - 1;
	json_t *o;

	while (i > 0 && reply->functions[i]->version->version != x->version)
		i--;
	o = jsl_render_function(reply->functions[i]);
	jsl_json_set(&o, "versions", all_of(reply));
	if (reply->has_request)
		jsl_json_set(&o, "request", jsl_render_request(reply->request));
	jsl_exchange_answer(x, 200, o);
}

void jsl_api_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	if (!read_name(x, r, true))
		return;
	q.kind = STORE__RPC_REQUEST__KIND__FUNCTIONS;
	q.name = x->name;
	if (x->version != 0)
		JSL_STORE_SET(&q, version, x->version);
	jsl_exchange_rpc(x, &q, 0, show_one);
}

void jsl_api_delete_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = STORE__RPC_REQUEST__KIND__DELETE_FUNCTION;
	q.name = x->name;
	if (read_name(x, r, false))
		jsl_audit_rpc(x, &q, jsl_exchange_no_content);
}
