/* SPDX-License-Identifier: BSD-2-Clause */
/* The routes that call, read and delete functions; see functions.h. */

#include "config.h"

#include <string.h>
#include <strings.h>

#include "app/gateway/core/audit.h"
#include "app/gateway/functions/domains.h"
#include "app/gateway/functions/function_counts.h"
#include "app/gateway/functions/functions.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/invoke/http_call.h"
#include "app/gateway/jobs/run.h"
#include "app/gateway/parse/variables.h"
#include "app/gateway/render/fields.h"
#include "app/gateway/render/store.h"
#include "app/http/call.h"
#include "app/store/model/limits.h"

/* ---- calling ---- */

struct jsl_response *jsl_function_render_failure(const struct jsl_outcome *o)
{
	bool expired = o->status == JSL_STATUS_EXPIRED;
	char detail[80];

	snprintf(detail, sizeof(detail), "the function ended with the status %s",
		 jsl_store_status_str(o->status));
	return jsl_response_problem(o, expired ? 504 : 502,
				    expired ? "expired" : "failed", detail,
				    json_pack("{s:o}", "job", jsl_render_job(o)));
}

static struct jsl_response *render_call(struct jsl_gateway *g,
					const struct jsl_outcome *o, const char *context)
{
	const struct jsl_result *result = &o->result;
	struct jsl_bytes text = result->has_returned ? result->returned : result->output;

	(void)g;
	(void)context;
	if (o->status != JSL_STATUS_OK)
		return jsl_function_render_failure(o);
	return jsl_response_new(o, 200, JSL_HTTP_TEXT, jsl_blob_new(text.data, text.len));
}

static const struct jsl_run_kind call = {
	.name = "call",
	.render = render_call,
	.on_cold_start = jsl_call_mark_cold,
};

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

static void call_program(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Request request = STORE__REQUEST__INIT;
	struct jsl_bytes body;

	jsl_http_headers(x->req, refuse_header, r);
	if (r->status != 0 || !jsl_named_function_parse(x, r, true) ||
	    !jsl_exchange_body(x, r, &body))
		return;
	jsl_qualifier_apply(&x->qualifier, x->name, &request);
	JSL_STORE_SET(&request, input, jsl_reader_binary(body));
	jsl_run(x, r, &call, &request, NULL);
}

static void refuse_handler_header(void *arg, const char *name, const char *value)
{
	(void)value;
	if (strncasecmp(name, "JSL-", 4) == 0 && strcasecmp(name, "JSL-Key") != 0 &&
	    strcasecmp(name, "JSL-Request-Id") != 0)
		jsl_reader_refuse(arg, 400,
				  "a call takes no header %.64s: store the function with "
				  "this field",
				  name);
}

void jsl_api_post_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	struct jsl_access a;

	if (jsl_http_is_call(x->req)) {
		jsl_http_headers(x->req, refuse_handler_header, r);
		if (r->status == 0)
			jsl_api_fn(x, r);
		return;
	}
	if (jsl_call_attach(x, r) == NULL)
		return;
	jsl_access_judge(x->gateway, x->req, &a);
	if (a.pass.status == 0 && a.endpoint != NULL)
		jsl_call_count(x, a.endpoint);
	call_program(x, r);
}

/* ---- reading and deleting ---- */

static void add_warnings(const struct jsl_gateway *g, json_t **o,
			 const Store__FunctionView *view)
{
	json_auto_t *warnings = json_array();

	for (size_t i = 0; i < view->n_env; i++)
		if (jsl_variables_is_for_scripts(view->env[i]))
			jsl_json_append(
				&warnings,
				json_sprintf(
					"the JVM ignores the environment variable %s; %s",
					view->env[i], JSL_VARIABLES_USE_OPTIONS));
	jsl_function_warn_of_domains(g, view, &warnings);
	if (warnings == NULL || json_array_size(warnings) > 0)
		jsl_json_set(o, "warnings", json_incref(warnings));
}

/* The description in a list. */
static json_t *summarize(const struct jsl_gateway *g, const Store__FunctionView *view)
{
	const char *name = view->version->name, *domain = g->functions_domain;
	bool has_host = domain != NULL &&
			jsl_http_is_label((struct jsl_bytes){name, strlen(name)});
	json_t *o = jsl_render_function(view);

	jsl_json_set(&o, "path", json_sprintf("/fn/%s/", name));
	jsl_json_set(&o, "host",
		     has_host ? json_sprintf("%s.%s", name, domain) : json_null());
	if (view->endpoint != NULL && view->endpoint->application != NULL &&
	    g->applications.enabled)
		jsl_json_set(&o, "application", json_true());
	return o;
}

json_t *jsl_function_describe(const struct jsl_exchange *x,
			      const Store__FunctionView *view)
{
	json_t *o = summarize(x->gateway, view);

	jsl_render_grants(&o, view);
	add_warnings(x->gateway, &o, view);
	return o;
}

static json_t *versions_of(const Store__RpcReply *reply)
{
	json_t *array = json_array();

	for (size_t i = 0; i < reply->n_functions; i++)
		jsl_json_append(&array, jsl_render_version(reply->functions[i]));
	return array;
}

static void show_all(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	json_t *array = json_array();

	for (size_t i = 0; i < reply->n_functions; i++)
		jsl_json_append(&array, summarize(x->gateway, reply->functions[i]));
	jsl_exchange_respond(x, 200, json_pack("{s:o}", "functions", array));
}

void jsl_api_functions(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	(void)r;
	q.kind = STORE__RPC_REQUEST__KIND__FUNCTIONS;
	jsl_exchange_rpc(x, &q, 0, show_all);
}

/* The limits of a student's job that this gateway submits. */
static json_t *limits_json(const struct jsl_gateway *g, const Store__Endpoint *e)
{
	Store__Limits limits = jsl_limits_resolve(NULL, e->limits, &g->ceiling, NULL);

	limits.queue_wait_ms = 0;
	return jsl_fields_json(jsl_fields_limits, &limits.base);
}

static void add_statement_and_starter(json_t **o, const Store__RpcReply *reply)
{
	const Store__Files *starter = reply->starter;
	json_auto_t *files = json_array();

	if (reply->has_statement)
		jsl_json_set(o, "statement",
			     jsl_json_bytes((struct jsl_bytes){reply->statement.data,
							       reply->statement.len}));
	if (starter == NULL)
		return;
	for (size_t i = 0; i < starter->n_of; i++)
		jsl_json_append(&files, jsl_fields_json(jsl_fields_source,
							&starter->of[i]->base));
	jsl_json_set(o, "starter", json_incref(files));
}

static void show_one(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const Store__FunctionView *view = jsl_named_function_view(x, reply);
	json_t *o = jsl_function_describe(x, view);

	add_statement_and_starter(&o, reply);
	if (reply->samples != NULL && view->endpoint != NULL) {
		jsl_json_set(&o, "samples", jsl_render_samples(reply->samples));
		jsl_json_set(&o, "limits", limits_json(x->gateway, view->endpoint));
		if (reply->samples->junit)
			jsl_json_set(&o, "junit", json_true());
	}
	jsl_json_set(&o, "versions", versions_of(reply));
	/* Only the owner and administrators get the request. */
	if (!reply->has_request) {
		jsl_exchange_respond(x, 200, o);
		return;
	}
	jsl_json_set(&o, "request", jsl_render_request(reply->request));
	jsl_function_counts_respond(x, o);
}

void jsl_api_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	if (jsl_named_function_parse(x, r, true))
		jsl_named_function_fetch(x, show_one);
}

void jsl_api_delete_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = STORE__RPC_REQUEST__KIND__DELETE_FUNCTION;
	q.name = x->name;
	if (jsl_named_function_parse(x, r, false))
		jsl_audit_rpc(x, &q, jsl_exchange_no_content);
}
