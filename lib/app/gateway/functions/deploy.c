/* SPDX-License-Identifier: BSD-2-Clause */
/* Deploys and updates functions; see deploy.h. */

#include "config.h"

#include <ctype.h>
#include <string.h>

#include "app/gateway/core/audit.h"
#include "app/gateway/functions/deploy.h"
#include "app/gateway/functions/domains.h"
#include "app/gateway/functions/functions.h"
#include "app/gateway/functions/named_function.h"
#include "app/gateway/functions/release.h"
#include "app/gateway/functions/successors.h"
#include "app/gateway/invoke/services.h"
#include "app/gateway/jobs/job_request.h"
#include "app/gateway/jobs/run.h"
#include "app/gateway/render/store.h"
#include "app/store/model/plan.h"
#include "app/store/model/results.h"
#include "base/cleanup.h"
#include "spec/destination.h"

/* The state of a request between its steps. */
struct deployment {
	struct jsl_blob *request; /* packed, until it is sent for the last time */
	Store__Texts *resets;	  /* only a PATCH has this list (owned) */
	bool awaits_successors;	  /* it changes variables without a rollout */
};

static void free_deployment(struct jsl_exchange *x, void *context)
{
	struct deployment *d = context;

	(void)x;
	jsl_blob_unref(d->request);
	jsl_store_release(d->resets);
}

static const struct jsl_context_type deployment_context = {
	.size = sizeof(struct deployment),
	.cleanup = free_deployment,
};

static struct deployment *deployment_of(const struct jsl_exchange *x)
{
	return jsl_exchange_context(x, &deployment_context);
}

/* Completes the RPC of any step. */
static void prepare(const struct jsl_exchange *x, Store__RpcRequest *q)
{
	const Store__Texts *resets = deployment_of(x)->resets;

	q->name = x->name;
	if (resets != NULL) {
		JSL_STORE_SET(q, merge, true);
		q->resets = resets->of;
		q->n_resets = resets->n_of;
	}
}

static void on_stored(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	if (deployment_of(x)->awaits_successors)
		jsl_successors_respond(x, reply);
	else
		jsl_release_respond(x, reply);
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

/* ---- storing without a rollout ---- */

static void store(struct jsl_exchange *x, struct jsl_reader *r)
{
	jsl_autorelease Store__Request *request = unpack(x, r);
	jsl_autounref struct jsl_blob *packed = jsl_steal(&deployment_of(x)->request);
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	if (request == NULL)
		return;
	prepare(x, &q);
	q.kind = q.merge || jsl_plan_has_function_fields(request)
			 ? JSL_STORE_RPC(DEPLOY)
			 : JSL_STORE_RPC(PUT_FUNCTION);
	JSL_STORE_SET(&q, request, jsl_store_bytes(packed));
	jsl_audit_rpc(x, &q, on_stored);
}

static void then_store(struct jsl_exchange *x, const struct jsl_outcome *o)
{
	(void)o;
	jsl_exchange_resume(x, store);
}

static const struct jsl_run_kind trial = {
	.name = "trial",
	.rpc = JSL_STORE_RPC(TRY_HANDLER),
	.prepare = prepare,
	.render = jsl_release_render_start,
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

static void try_start(struct jsl_exchange *x, struct jsl_reader *r)
{
	jsl_autorelease Store__Request *request = unpack(x, r);

	if (request == NULL)
		return;
	if (request->handler != NULL)
		jsl_run(x, r, &trial, request, "handler");
	else if (is_server(x->gateway, request))
		jsl_run(x, r, &trial, request, "server");
	else if (deployment_of(x)->resets !=
		 NULL) /* the leader would have stored a program */
		jsl_run(x, r, &trial, request, "function");
	else
		store(x, r);
}

/* ---- releasing ---- */

static void refuse_or_try(struct jsl_exchange *x, const Store__RpcReply *reply)
{
	x->on_refusal = jsl_exchange_refuse;
	if (reply->code == STORE__CODE__NO_ROLLOUT)
		jsl_exchange_resume(x, try_start);
	else
		jsl_release_refuse(x, reply);
}

static void release(struct jsl_exchange *x)
{
	jsl_autounref struct jsl_blob *packed = jsl_blob_ref(deployment_of(x)->request);
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;

	q.kind = JSL_STORE_RPC(RELEASE);
	JSL_STORE_SET(&q, request, jsl_store_bytes(packed));
	prepare(x, &q);
	x->on_refusal = refuse_or_try;
	jsl_audit_rpc(x, &q, on_stored);
}

static void then_release(struct jsl_exchange *x, const struct jsl_outcome *o)
{
	(void)o;
	release(x);
}

/* ---- compiling ---- */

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

static void then_name_handler(struct jsl_exchange *x, const struct jsl_outcome *o)
{
	name_handler(x, o->result.handler);
	if (deployment_of(x)->request != NULL)
		release(x);
	else
		jsl_exchange_unavailable(x, "out of memory");
}

static const struct jsl_run_kind search = {
	.name = "search",
	.rpc = JSL_STORE_RPC(FIND_HANDLER),
	.prepare = prepare,
	.render = jsl_release_render_compilation,
	.then = then_name_handler,
};

/* For sources that are a program for sure. Nodes of 0.2 can do this, too (W10). */
static const struct jsl_run_kind compilation = {
	.name = "compilation",
	.compile_only = true,
	.prepare = prepare,
	.render = jsl_release_render_compilation,
	.then = then_release,
};

/* For jars that come with cases, and without code. */
static const struct jsl_run_kind opening = {
	.name = "opening",
	.rpc = JSL_STORE_RPC(FIND_HANDLER),
	.prepare = prepare,
	.render = jsl_release_render_compilation,
	.then = then_release,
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

/* The first run for a PUT of @request, or NULL if it needs none. */
static const struct jsl_run_kind *first_run(const struct jsl_gateway *g,
					    const Store__Request *request)
{
	if (jsl_plan_has_jars(request) && !jsl_plan_has_code(request) &&
	    !jsl_plan_has_support(request) && request->function == NULL)
		return &opening;
	if (jsl_plan_may_be_handler(request) || may_inherit_handler(g, request) ||
	    request->server || request->background || request->has_archive ||
	    jsl_plan_has_jars(request) || jsl_plan_application_field(request) != NULL)
		return &search;
	/* The source of another function has been compiled, but only by its own JDK. */
	if (request->sources == NULL && !jsl_plan_has_hidden_code(request) &&
	    (request->function == NULL || request->jdk == NULL))
		return NULL;
	return jsl_plan_has_function_fields(request) ? &search : &compilation;
}

/* True if a PATCH of @request may change the classes, or which of them starts. */
static bool affects_code(const Store__Request *request)
{
	return jsl_plan_has_code(request) || request->jars != NULL ||
	       request->support != NULL || request->checker != NULL ||
	       request->main != NULL || request->handler != NULL || request->has_server ||
	       request->has_background || request->has_junit || request->jdk != NULL ||
	       request->main_jar != NULL || request->class_path != NULL ||
	       request->has_extract;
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

/* ---- the routes ---- */

static bool check_entry(struct jsl_reader *r, const Store__Request *request)
{
	if (request->handler != NULL && request->main != NULL)
		return jsl_reader_refuse(r, 400,
					 "handler cannot be given together with main");
	if (request->handler != NULL && request->server)
		return jsl_reader_refuse(r, 400,
					 "handler cannot be given together with server; "
					 "name the class of a server with main");
	if (request->handler != NULL && request->background)
		return jsl_reader_refuse(
			r, 400,
			"handler cannot be given together with background; "
			"name the class of a service with main");
	return true;
}

static bool check_complete(struct jsl_reader *r, const Store__Request *request)
{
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
			  Store__Texts *network)
{
	const char *const *allowed = (const char *const *)g->network.items;

	for (size_t i = 0; network != NULL && i < network->n_of; i++) {
		char why[JSL_DESTINATION_WHY_MAX];
		struct jsl_destination d;
		const char *remedy = jsl_destination_parse(&d, network->of[i]);

		if (remedy != NULL)
			return jsl_reader_refuse(
				r, 400, "network[%zu] is no destination: %s", i, remedy);
		if (jsl_destination_is_any(&d))
			JSL_STORE_SET(network, any_host, true);
		if (jsl_destination_grant(&d, allowed, g->network.n) != JSL_GRANT_NONE)
			continue;
		if (jsl_services_is_mistake(g, network->of[i]))
			return jsl_reader_refuse(r, 403, JSL_SERVICES_MISTAKE,
						 network->of[i]);
		return jsl_reader_refuse(r, 403, "%s", jsl_destination_explain(&d, why));
	}
	return true;
}

/* The query is ignored. Its sender must not believe that it has set variables. */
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

static bool read_request(struct jsl_exchange *x, struct jsl_reader *r,
			 Store__Request *request)
{
	struct deployment *d = jsl_exchange_require(x, r, &deployment_context);

	r->of_function = true;
	if (d == NULL || !jsl_named_function_parse(x, r, false) ||
	    !jsl_job_request_read(x, r, request))
		return false;
	request->has_force = request->force; /* false needs no newer leader */
	if (!check_entry(r, request) ||
	    (r->resets == NULL && !check_complete(r, request)) ||
	    !check_query(r, jsl_http_query(x->req)) ||
	    !jsl_function_check_domains(x->gateway, r, request->domains) ||
	    !check_network(x->gateway, r, request->network))
		return false;
	d->request = jsl_request_pack(r, request);
	return d->request != NULL;
}

void jsl_api_put_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Request request = STORE__REQUEST__INIT;
	const struct jsl_run_kind *kind;

	if (!read_request(x, r, &request))
		return;
	deployment_of(x)->awaits_successors = request.env != NULL && !request.force &&
					      jsl_plan_is_only_settings(&request);
	kind = first_run(x->gateway, &request);
	if (kind == &opening)
		open_jars(x, r, request);
	else if (kind != NULL)
		jsl_run(x, r, kind, &request, NULL);
	else
		release(x);
}

static bool keep_resets(struct deployment *d, struct jsl_reader *r)
{
	d->resets = jsl_store_copy(&r->resets->base);
	return d->resets != NULL || jsl_reader_refuse(r, 503, "out of memory");
}

void jsl_api_patch_function(struct jsl_exchange *x, struct jsl_reader *r)
{
	Store__Request request = STORE__REQUEST__INIT;

	if (!jsl_reader_expect_resets(r) || !read_request(x, r, &request) ||
	    !keep_resets(deployment_of(x), r))
		return;
	if (request.function != NULL)
		jsl_reader_refuse(r, 400,
				  "function: a PATCH changes the newest version; use PUT "
				  "to copy another one");
	else if (affects_code(&request) || r->resets->n_of > 0)
		jsl_run(x, r, &search, &request, NULL);
	else
		release(x);
}
