/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The routes below /functions. A PUT has up to three steps, and each must be ok:
 *
 *  1. A run opens the archive and the jars, compiles the sources, and finds the handler.
 *     Of support without a solution, it checks only the syntax. It compiles a checker.
 *  2. A run starts that handler, or a server. Each gets this trial, so that the answer to
 *     a PUT does not depend on whether the old version has an instance just then.
 *  3. The leader stores the function.
 */

#include "config.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/core/audit.h"
#include "app/gateway/functions/function_counts.h"
#include "app/gateway/functions/functions.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/call.h"
#include "app/gateway/invoke/http_call.h"
#include "app/gateway/jobs/job_request.h"
#include "app/gateway/jobs/run.h"
#include "app/gateway/parse/variables.h"
#include "app/gateway/render/fields.h"
#include "app/gateway/render/store.h"
#include "app/http/call.h"
#include "app/store/model/limits.h"
#include "app/store/model/plan.h"
#include "app/store/model/results.h"
#include "base/cleanup.h"
#include "base/destination.h"

static struct jsl_response *problem(const struct jsl_outcome *o, int status,
				    const char *code, const char *detail, json_t *more)
{
	return jsl_response_new(
		o, status, JSL_HTTP_PROBLEM,
		jsl_json_body(jsl_json_problem(status, code, detail, more)));
}

static struct jsl_response *render_failure(const struct jsl_outcome *o)
{
	bool expired = o->status == JSL_STATUS_EXPIRED;
	char detail[80];

	snprintf(detail, sizeof(detail), "the function ended with the status %s",
		 jsl_store_status_str(o->status));
	return problem(o, expired ? 504 : 502, expired ? "expired" : "failed", detail,
		       json_pack("{s:o}", "job", jsl_render_job(o)));
}

/* ---- storing ---- */

/* The state of a PUT between its steps. */
struct deployment {
	struct jsl_blob *request; /* packed, until it is sent for the last time */
};

static void free_deployment(struct jsl_exchange *x, void *context)
{
	struct deployment *d = context;

	(void)x;
	jsl_blob_unref(d->request);
}

static const struct jsl_context_type deployment_context = {
	.size = sizeof(struct deployment),
	.cleanup = free_deployment,
};

static struct deployment *deployment_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &deployment_context);
}

static void add_warnings(json_t **o, const Store__FunctionView *view)
{
	json_auto_t *warnings = json_array();

	for (size_t i = 0; i < view->n_env; i++)
		if (jsl_variables_is_for_scripts(view->env[i]))
			jsl_json_append(
				&warnings,
				json_sprintf(
					"the JVM ignores the environment variable %s; %s",
					view->env[i], JSL_VARIABLES_USE_OPTIONS));
	if (warnings == NULL || json_array_size(warnings) > 0)
		jsl_json_set(o, "warnings", json_incref(warnings));
}

/* The function with the places where it answers, and with its grants. */
static json_t *with_places(const struct jsl_exchange *x, const Store__FunctionView *view)
{
	const char *domain = x->gateway->functions_domain;
	bool has_host = domain != NULL &&
			jsl_http_is_label((struct jsl_bytes){x->name, strlen(x->name)});
	json_t *o = jsl_render_function(view);

	jsl_json_set(&o, "path", json_sprintf("/fn/%s/", x->name));
	jsl_json_set(&o, "host",
		     has_host ? json_sprintf("%s.%s", x->name, domain) : json_null());
	jsl_render_grants(&o, view);
	if (view->endpoint != NULL && view->endpoint->application != NULL &&
	    x->gateway->applications.enabled)
		jsl_json_set(&o, "application", json_true());
	add_warnings(&o, view);
	return o;
}

static void on_stored(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(x, reply->created ? 201 : 200,
			     with_places(x, reply->functions[0]));
}

/* Returns the request of the deployment (given), or NULL with a refusal. */
static Store__Request *unpack(const struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Request *request = jsl_store_unpack(
		&store__request__descriptor, jsl_store_bytes(deployment_of(x)->request));

	if (request == NULL)
		jsl_reader_refuse(r, 503, "out of memory");
	return request;
}

static void store(struct jsl_exchange *x, struct jsl_reader *r)
{
	jsl_autorelease Store__Request *request = unpack(x, r);
	jsl_autounref struct jsl_blob *packed = jsl_steal(&deployment_of(x)->request);
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	if (request == NULL)
		return;
	q.kind = jsl_plan_has_function_fields(request) ? JSL_STORE_RPC(DEPLOY)
						       : JSL_STORE_RPC(PUT_FUNCTION);
	q.name = x->name;
	JSL_STORE_SET(&q, request, jsl_store_bytes(packed));
	jsl_audit_rpc(x, &q, on_stored);
}

static void then_store(struct jsl_exchange *x, const struct jsl_outcome *o)
{
	(void)o;
	jsl_exchange_resume(x, store);
}

static struct jsl_response *render_compilation(struct jsl_gateway *g,
					       const struct jsl_outcome *o,
					       const char *context)
{
	bool of_checker = o->status == JSL_STATUS_CHECKER_ERROR;
	json_auto_t *job = NULL;

	(void)g;
	(void)context;
	if (!jsl_results_is_compile_failure(o->status) && !of_checker)
		return render_failure(o);
	job = jsl_render_job(o);
	return problem(o, 422, "does_not_compile",
		       json_string_value(json_object_get(job, "message")),
		       json_pack("{s:O,s:o*}", "diagnostics",
				 json_object_get(job, "diagnostics"), "checker",
				 of_checker ? json_true() : NULL));
}

static struct jsl_response *render_trial(struct jsl_gateway *g,
					 const struct jsl_outcome *o, const char *context)
{
	char detail[120];

	if (jsl_results_is_compile_failure(o->status) ||
	    jsl_outcome_code(o->status) >= 500)
		return render_compilation(g, o, context);
	snprintf(detail, sizeof(detail),
		 "the start of the %s ended with the status %s, so it was not stored",
		 context, jsl_store_status_str(o->status));
	return problem(o, 422, "does_not_start", detail,
		       json_pack("{s:o}", "job", jsl_render_job(o)));
}

static const struct jsl_run_kind trial = {
	.name = "trial",
	.rpc = JSL_STORE_RPC(TRY_HANDLER),
	.render = render_trial,
	.then = then_store,
};

/* The version that @request copies, or NULL. */
static const Store__Endpoint *base_of(const struct jsl_gateway *g,
				      const Store__Request *request)
{
	if (request->function == NULL || request->main != NULL)
		return NULL;
	return jsl_catalog_select(jsl_store_client_catalog(g->store_client),
				  request->function, request->version, request->alias);
}

static bool is_server(const struct jsl_gateway *g, const Store__Request *request)
{
	const Store__Endpoint *base = base_of(g, request);

	if (request->has_server)
		return request->server;
	return base != NULL && base->server && !jsl_plan_has_code(request);
}

static void try_handler(struct jsl_exchange *x, struct jsl_reader *r)
{
	jsl_autorelease Store__Request *request = unpack(x, r);

	if (request != NULL && request->handler != NULL)
		jsl_run(x, r, &trial, request, "handler");
	else if (request != NULL && is_server(x->gateway, request))
		jsl_run(x, r, &trial, request, "server");
	else if (request != NULL)
		store(x, r);
}

/* Adds the class that the search has found to the request. With `main` it does not count.
 * Without memory the request becomes NULL. */
static void name_handler(struct jsl_exchange *x, const char *found)
{
	struct deployment *d = deployment_of(x);
	jsl_autounref struct jsl_blob *packed = jsl_steal(&d->request);
	jsl_autorelease Store__Request *own =
		jsl_store_unpack(&store__request__descriptor, jsl_store_bytes(packed));
	Store__Request request;

	if (own == NULL)
		return;
	request = *own;
	if (found != NULL && found[0] != '\0' && own->main == NULL)
		request.handler = (char *)found;
	d->request = jsl_store_pack(&request.base);
}

static void then_try(struct jsl_exchange *x, const struct jsl_outcome *o)
{
	name_handler(x, o->result.handler);
	if (deployment_of(x)->request != NULL)
		jsl_exchange_resume(x, try_handler);
	else
		jsl_exchange_unavailable(x, "out of memory");
}

static const struct jsl_run_kind search = {
	.name = "search",
	.rpc = JSL_STORE_RPC(FIND_HANDLER),
	.render = render_compilation,
	.then = then_try,
};

/* For sources that are a program for sure. Nodes of 0.2 can do this, too (W10). */
static const struct jsl_run_kind compilation = {
	.name = "compilation",
	.compile_only = true,
	.render = render_compilation,
	.then = then_store,
};

/* For jars that come with cases, and without code. */
static const struct jsl_run_kind opening = {
	.name = "opening",
	.rpc = JSL_STORE_RPC(FIND_HANDLER),
	.render = render_compilation,
	.then = then_store,
};

/* A copy takes the handler of its function. New code takes the jars, which may have the
 * superclass of a handler; the gateway only knows that such a function is private. */
static bool may_inherit_handler(const struct jsl_gateway *g,
				const Store__Request *request)
{
	const Store__Endpoint *base = base_of(g, request);

	if (base == NULL)
		return false;
	return jsl_plan_has_code(request) ? base->is_private
					  : base->kind == STORE__ENDPOINT__KIND__HANDLER;
}

/* The first run for @request, or NULL if it needs none. */
static const struct jsl_run_kind *first_run(const struct jsl_gateway *g,
					    const Store__Request *request)
{
	if (jsl_plan_has_jars(request) && !jsl_plan_has_code(request) &&
	    !jsl_plan_has_support(request) && request->function == NULL)
		return &opening;
	if (jsl_plan_may_be_handler(request) || may_inherit_handler(g, request) ||
	    request->server || request->has_archive || jsl_plan_has_jars(request) ||
	    jsl_plan_application_field(request) != NULL)
		return &search;
	/* The source of another function has been compiled, but only by its own JDK. */
	if (request->sources == NULL && !jsl_plan_has_hidden_code(request) &&
	    (request->function == NULL || request->jdk == NULL))
		return NULL;
	return jsl_plan_has_function_fields(request) ? &search : &compilation;
}

static bool check_function(struct jsl_reader *r, const Store__Request *request)
{
	if (request->handler != NULL && request->main != NULL)
		return jsl_reader_refuse(r, 400,
					 "handler cannot be given together with main");
	if (request->handler != NULL && request->server)
		return jsl_reader_refuse(r, 400,
					 "handler cannot be given together with server; "
					 "name the class of a server with main");
	if (!jsl_plan_has_code(request) && !jsl_plan_has_support(request) &&
	    request->cases == NULL && request->function == NULL &&
	    !jsl_plan_is_only_settings(request))
		return jsl_reader_refuse(
			r, 400,
			"a function needs source, sources, archive, support or cases");
	return true;
}

/* Each worker checks the destinations again, with its own list (W12). */
static bool check_network(const struct jsl_gateway *g, struct jsl_reader *r,
			  const Store__Texts *network)
{
	const char *const *allowed = (const char *const *)g->network.items;

	for (size_t i = 0; network != NULL && i < network->n_of; i++) {
		char why[JSL_DESTINATION_WHY_MAX];
		struct jsl_destination d;
		const char *remedy = jsl_destination_parse(&d, network->of[i]);

		if (remedy != NULL)
			return jsl_reader_refuse(
				r, 400, "network[%zu] is no destination: %s", i, remedy);
		if (jsl_destination_grant(&d, allowed, g->network.n) == JSL_GRANT_NONE)
			return jsl_reader_refuse(r, 403, "%s",
						 jsl_destination_explain(&d, why));
	}
	return true;
}

/* A PUT ignores its query. Its sender must not believe that it has set variables. */
static bool check_query(struct jsl_reader *r, const char *query)
{
	for (size_t n; *query != '\0'; query += n + (query[n] == '&')) {
		n = strcspn(query, "&");
		if (strncmp(query, "env", 3) == 0 && !isalnum((unsigned char)query[3]))
			return jsl_reader_refuse(r, 400,
						 "env must be a field of a JSON body, "
						 "because proxies log queries");
	}
	return true;
}

/* A run needs a source to open the jars. */
static void open_jars(struct jsl_exchange *x, struct jsl_reader *r,
		      Store__Request request)
{
	static const char source[] = "class Empty {}";

	request.sources =
		jsl_reader_files(r, &(struct jsl_bytes){source, strlen(source)}, 1);
	request.main = NULL;
	if (request.sources != NULL)
		jsl_run(x, r, &opening, &request, NULL);
}

void jsl_api_put_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Request request = STORE__REQUEST__INIT;
	struct deployment *d = jsl_exchange_require(x, r, &deployment_context);
	const struct jsl_run_kind *kind;

	r->of_function = true;
	if (d == NULL || !jsl_named_function_parse(x, r, false) ||
	    !jsl_job_request_read(x, r, &request) || !check_function(r, &request) ||
	    !check_query(r, jsl_http_query(x->req)) ||
	    !check_network(x->gateway, r, request.network) ||
	    (d->request = jsl_request_pack(r, &request)) == NULL)
		return;
	kind = first_run(x->gateway, &request);
	if (kind == &opening)
		open_jars(x, r, request);
	else if (kind != NULL)
		jsl_run(x, r, kind, &request, NULL);
	else
		store(x, r);
}

/* ---- calling ---- */

static struct jsl_response *render_call(struct jsl_gateway *g,
					const struct jsl_outcome *o, const char *context)
{
	const struct jsl_result *result = &o->result;
	struct jsl_bytes text = result->has_returned ? result->returned : result->output;

	(void)g;
	(void)context;
	if (o->status != JSL_STATUS_OK)
		return render_failure(o);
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

static json_t *all_of(const Store__RpcReply *reply,
		      json_t *(*render)(const Store__FunctionView *view))
{
	json_t *array = json_array();

	for (size_t i = 0; i < reply->n_functions; i++)
		jsl_json_append(&array, render(reply->functions[i]));
	return array;
}

static void show_all(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	jsl_exchange_respond(
		x, 200,
		json_pack("{s:o}", "functions", all_of(reply, jsl_render_function)));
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

static void show_one(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	const Store__FunctionView *view = jsl_named_function_view(x, reply);
	json_t *o = with_places(x, view);

	if (reply->samples != NULL && view->endpoint != NULL) {
		jsl_json_set(&o, "samples", jsl_render_samples(reply->samples));
		jsl_json_set(&o, "limits", limits_json(x->gateway, view->endpoint));
	}
	jsl_json_set(&o, "versions", all_of(reply, jsl_render_version));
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
