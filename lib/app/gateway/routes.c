/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The table of routes; see routes.h. The server searches it from the top, so the fast
 * path comes first.
 */

#include "config.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "app/gateway/aws/service.h"
#include "app/gateway/core/exchange.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/web/page.h"
#include "base/util.h"

#define PUBLIC_BODY_MAX 1024 /* bytes, so that strangers cannot fill the memory */
#define LAMBDA		"/2015-03-31/functions"
#define ALIASES		"/functions/{name}/aliases"

const struct jsl_route jsl_routes[] = {
	{JSL_HTTP_ANY, "/fn/{name}*", JSL_HTTP_KEYS, .api = jsl_api_fn,
	 .gate = jsl_access_gate, .has_hosts = true},
	{JSL_HTTP_POST, LAMBDA "/{name}/invocations", JSL_HTTP_KEYS,
	 .api = jsl_api_aws_invoke, .errors = JSL_ERRORS_AWS,
	 .gate = jsl_aws_gate_invoke},
	{JSL_HTTP_POST, "/compileandrun", JSL_HTTP_KEYS, .api = jsl_api_compile_and_run,
	 .errors = JSL_ERRORS_TEXT, .lowers_limits = true, .takes_archive = true},
	{JSL_HTTP_POST, "/jobs", JSL_HTTP_KEYS, .api = jsl_api_submit,
	 .takes_archive = true},
	{JSL_HTTP_GET, "/jobs", JSL_HTTP_KEYS, .api = jsl_api_list},
	{JSL_HTTP_POST, "/jobs/cancel", JSL_HTTP_KEYS, .api = jsl_api_cancel_many},
	{JSL_HTTP_GET, "/jobs/{id}", JSL_HTTP_KEYS, .api = jsl_api_job},
	{JSL_HTTP_GET, "/jobs/{id}/request", JSL_HTTP_KEYS, .api = jsl_api_request},
	{JSL_HTTP_POST, "/jobs/{id}/cancel", JSL_HTTP_KEYS, .api = jsl_api_cancel},
	{JSL_HTTP_DELETE, "/jobs/{id}", JSL_HTTP_KEYS, .api = jsl_api_delete_job},
	{JSL_HTTP_GET, "/functions", JSL_HTTP_KEYS, .api = jsl_api_functions},
	{JSL_HTTP_PUT, "/functions/{name}", JSL_HTTP_KEYS, .api = jsl_api_put_function,
	 .takes_archive = true},
	{JSL_HTTP_POST, "/functions/{name}", JSL_HTTP_KEYS, .api = jsl_api_post_function,
	 .gate = jsl_access_gate_post},
	{JSL_HTTP_GET, "/functions/{name}", JSL_HTTP_KEYS, .api = jsl_api_function},
	{JSL_HTTP_GET, "/functions/{name}/logs", JSL_HTTP_KEYS,
	 .api = jsl_api_function_logs},
	{JSL_HTTP_GET, "/functions/{name}/history", JSL_HTTP_KEYS,
	 .api = jsl_api_function_history},
	{JSL_HTTP_GET, "/functions/{name}/results", JSL_HTTP_KEYS,
	 .api = jsl_api_results},
	{JSL_HTTP_DELETE, "/functions/{name}", JSL_HTTP_KEYS,
	 .api = jsl_api_delete_function},
	{JSL_HTTP_GET, ALIASES, JSL_HTTP_KEYS, .api = jsl_api_aliases},
	{JSL_HTTP_PUT, ALIASES "/{alias}", JSL_HTTP_KEYS, .api = jsl_api_put_alias},
	{JSL_HTTP_GET, ALIASES "/{alias}", JSL_HTTP_KEYS, .api = jsl_api_alias},
	{JSL_HTTP_DELETE, ALIASES "/{alias}", JSL_HTTP_KEYS, .api = jsl_api_delete_alias},
	{JSL_HTTP_POST, "/files", JSL_HTTP_KEYS, .api = jsl_api_upload,
	 .takes_file = true},
	{JSL_HTTP_GET, "/files/{sha256}", JSL_HTTP_KEYS, .api = jsl_api_download},
	{JSL_HTTP_GET, "/keys", JSL_HTTP_ADMINS, .api = jsl_api_keys},
	{JSL_HTTP_PUT, "/keys/{name}", JSL_HTTP_ADMINS, .api = jsl_api_put_key},
	{JSL_HTTP_GET, "/keys/{name}", JSL_HTTP_ADMINS, .api = jsl_api_key},
	{JSL_HTTP_DELETE, "/keys/{name}", JSL_HTTP_ADMINS, .api = jsl_api_delete_key},
	{JSL_HTTP_POST, "/keys/{name}/secret", JSL_HTTP_ADMINS,
	 .api = jsl_api_new_secret},
	{JSL_HTTP_GET, "/backup", JSL_HTTP_ADMINS, .api = jsl_api_backup},
	{JSL_HTTP_GET, "/about", JSL_HTTP_KEYS, .api = jsl_api_about},
	{JSL_HTTP_GET, "/history", JSL_HTTP_KEYS, .api = jsl_api_history},
	{JSL_HTTP_GET, "/openapi.json", JSL_HTTP_PUBLIC, .api = jsl_api_openapi},
	{JSL_HTTP_GET, "/cluster-info", JSL_HTTP_KEYS, .fn = jsl_gateway__on_info},
	{JSL_HTTP_GET, "/voters", JSL_HTTP_KEYS, .fn = jsl_gateway__on_voters},
	{JSL_HTTP_POST, "/voters", JSL_HTTP_ADMINS, .fn = jsl_gateway__on_voters},
	{JSL_HTTP_GET, "/logs/summary", JSL_HTTP_ADMINS, .fn = NULL},
	{JSL_HTTP_GET, "/logs/verbose", JSL_HTTP_ADMINS, .fn = NULL},
	{JSL_HTTP_GET, "/metrics", JSL_HTTP_ADMINS, .fn = jsl_gateway__on_metrics},
	{JSL_HTTP_GET, "/health", JSL_HTTP_ADMINS, .api = jsl_api_health},
	{JSL_HTTP_GET, "/healthz", JSL_HTTP_KEYS, .fn = NULL, .is_probe = true},
	{JSL_HTTP_GET, "/readyz", JSL_HTTP_KEYS, .fn = NULL, .is_probe = true},
	/* Piston's own server and its public service have different paths. */
	{JSL_HTTP_POST, "/api/v2/execute", JSL_HTTP_KEYS, .api = jsl_api_execute,
	 .errors = JSL_ERRORS_PISTON, .lowers_limits = true},
	{JSL_HTTP_POST, "/api/v2/piston/execute", JSL_HTTP_KEYS, .api = jsl_api_execute,
	 .errors = JSL_ERRORS_PISTON, .lowers_limits = true},
	{JSL_HTTP_GET, "/api/v2/runtimes", JSL_HTTP_PUBLIC, .api = jsl_api_runtimes,
	 .errors = JSL_ERRORS_PISTON},
	{JSL_HTTP_GET, "/api/v2/piston/runtimes", JSL_HTTP_PUBLIC,
	 .api = jsl_api_runtimes, .errors = JSL_ERRORS_PISTON},
	{JSL_HTTP_GET, LAMBDA, JSL_HTTP_KEYS, .api = jsl_api_aws_functions,
	 .errors = JSL_ERRORS_AWS},
	{JSL_HTTP_GET, LAMBDA "/{name}", JSL_HTTP_KEYS, .api = jsl_api_aws_function,
	 .errors = JSL_ERRORS_AWS},
	{JSL_HTTP_GET, LAMBDA "/{name}/configuration", JSL_HTTP_KEYS,
	 .api = jsl_api_aws_configuration, .errors = JSL_ERRORS_AWS},
	{JSL_HTTP_GET, LAMBDA "/{name}/versions", JSL_HTTP_KEYS,
	 .api = jsl_api_aws_versions, .errors = JSL_ERRORS_AWS},
	/* Each path of Lambda's API begins with a date. */
	{JSL_HTTP_ANY, "/####-##-##*", JSL_HTTP_KEYS, .errors = JSL_ERRORS_AWS,
	 .gate = jsl_aws_gate_others},
	{JSL_HTTP_GET, "/", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui.css", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui.js", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui/{name}", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui/{folder}/{name}", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
};

#define COUNT JSL_COUNT(jsl_routes)

static_assert(COUNT <= JSL_HTTP_ROUTES_MAX, "the HTTP server takes so many routes");

const size_t jsl_routes_count = COUNT;

static void refuse_as_piston(struct jsl_http_req *req, int status, const char *detail)
{
	char body[JSL_HTTP_DETAIL_MAX + 16];

	snprintf(body, sizeof(body), "{\"message\":\"%s\"}\n", detail);
	jsl_http_reply(req, status, JSL_HTTP_JSON, body, strlen(body));
}

/* The routes for the clients of another service have its habits. */
static void bind_dialect(enum jsl_route_errors errors, struct jsl_http_route *to)
{
	if (errors == JSL_ERRORS_PISTON) {
		to->refuse = refuse_as_piston;
		to->optional_slash = to->optional_bearer = true;
	} else if (errors == JSL_ERRORS_AWS) {
		to->refuse = jsl_aws_refuse;
		to->optional_slash = true;
		to->bearer_header = JSL_AWS_TOKEN_HEADER;
	}
}

static void bind_common(struct jsl_gateway *g, struct jsl_http_route *to)
{
	struct jsl_http_route monitoring[JSL_MONITORING_ROUTES];

	jsl_monitoring_routes(&g->monitoring, monitoring);
	to->arg = &g->monitoring;
	for (size_t i = 0; i < JSL_MONITORING_ROUTES; i++)
		if (strcmp(monitoring[i].path, to->path) == 0)
			to->fn = monitoring[i].fn;
	assert(to->fn != NULL);
}

static void bind_api(struct jsl_gateway__binding *binding, struct jsl_http_route *to)
{
	if (binding->route->takes_file || binding->route->takes_archive)
		to->streams = (struct jsl_http_streams){
			.body_max = binding->gateway->file_max,
			.types = binding->route->takes_archive ? jsl_request_archive_types
							       : NULL,
			.setting = "file-mb in jobs",
		};
	to->fn = jsl_exchange_begin;
	to->arg = binding;
	to->problems = binding->route->errors != JSL_ERRORS_TEXT;
	if (to->problems)
		to->body_max = JSL_EXCHANGE_BODY_MAX;
	else
		to->refused = "Cached-Response: false\r\n";
}

size_t jsl_routes_bind(struct jsl_gateway *g, struct jsl_http_route *ret_routes)
{
	size_t n = 0;

	for (size_t i = 0; i < COUNT; i++) {
		const struct jsl_route *route = &jsl_routes[i];
		struct jsl_http_route *to = &ret_routes[n];

		if (route->fn == jsl_page_serve && g->page == NULL)
			continue;
		n++;
		*to = (struct jsl_http_route){
			.method = route->method,
			.path = route->path,
			.fn = route->fn,
			.arg = g,
			.access = route->access,
			.is_probe = route->is_probe,
			.has_hosts = route->has_hosts,
			.gate = route->gate,
		};
		bind_dialect(route->errors, to);
		if (route->api != NULL || route->gate != NULL) {
			g->bindings[i] = (struct jsl_gateway__binding){g, route};
			bind_api(&g->bindings[i], to);
		} else if (route->fn == NULL) {
			bind_common(g, to);
		}
		if (route->access == JSL_HTTP_PUBLIC)
			to->body_max = PUBLIC_BODY_MAX;
	}
	return n;
}
