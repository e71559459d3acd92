/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The table of routes; see routes.h. The server searches it from the top, so the fast
 * path comes first.
 */

#include "config.h"

#include <assert.h>
#include <string.h>

#include "app/gateway/admin/about.h"
#include "app/gateway/admin/backup.h"
#include "app/gateway/admin/cluster_info.h"
#include "app/gateway/admin/disks.h"
#include "app/gateway/admin/health.h"
#include "app/gateway/admin/history.h"
#include "app/gateway/admin/keys.h"
#include "app/gateway/admin/machines.h"
#include "app/gateway/admin/voters.h"
#include "app/gateway/aws/functions.h"
#include "app/gateway/aws/invoke.h"
#include "app/gateway/aws/service.h"
#include "app/gateway/files/files.h"
#include "app/gateway/functions/aliases.h"
#include "app/gateway/functions/captures.h"
#include "app/gateway/functions/challenges.h"
#include "app/gateway/functions/command.h"
#include "app/gateway/functions/deploy.h"
#include "app/gateway/functions/domains.h"
#include "app/gateway/functions/function_counts.h"
#include "app/gateway/functions/function_logs.h"
#include "app/gateway/functions/functions.h"
#include "app/gateway/functions/instances.h"
#include "app/gateway/functions/password.h"
#include "app/gateway/functions/project.h"
#include "app/gateway/functions/release.h"
#include "app/gateway/functions/results.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/http_call.h"
#include "app/gateway/jobs/compileandrun.h"
#include "app/gateway/jobs/jobs.h"
#include "app/gateway/piston/piston.h"
#include "app/gateway/routes.h"
#include "app/gateway/volumes/archives.h"
#include "app/gateway/volumes/clone.h"
#include "app/gateway/volumes/entries.h"
#include "app/gateway/volumes/snapshots.h"
#include "app/gateway/volumes/volumes.h"
#include "app/gateway/web/page.h"
#include "app/gateway/web/sheet.h"
#include "base/util.h"

#define PUBLIC_BODY_MAX 1024 /* bytes, so that strangers cannot fill the memory */
#define LAMBDA		"/2015-03-31/functions"
#define ALIASES		"/functions/{name}/aliases"

const struct jsl_route jsl_routes[] = {
	{JSL_HTTP_ANY, "/fn/{name}*", JSL_HTTP_KEYS, .api = jsl_api_fn,
	 .gate = jsl_access_gate, .has_hosts = true},
	{JSL_HTTP_POST, LAMBDA "/{name}/invocations", JSL_HTTP_KEYS,
	 .api = jsl_api_aws_invoke, .dialect = &jsl_dialect_aws,
	 .gate = jsl_aws_gate_invoke},
	{JSL_HTTP_POST, "/compileandrun", JSL_HTTP_KEYS, .api = jsl_api_compile_and_run,
	 .dialect = &jsl_dialect_text, .lowers_limits = true, .takes_archive = true},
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
	{JSL_HTTP_PATCH, "/functions/{name}", JSL_HTTP_KEYS,
	 .api = jsl_api_patch_function, .takes_archive = true},
	{JSL_HTTP_POST, "/functions/{name}/rollback", JSL_HTTP_KEYS,
	 .api = jsl_api_rollback},
	{JSL_HTTP_POST, "/functions/{name}/clone", JSL_HTTP_KEYS, .api = jsl_api_clone},
	{JSL_HTTP_POST, "/functions/{name}/restart", JSL_HTTP_KEYS,
	 .api = jsl_api_restart},
	{JSL_HTTP_GET, "/functions/{name}/rollout", JSL_HTTP_KEYS,
	 .api = jsl_api_rollout},
	{JSL_HTTP_POST, "/functions/{name}/exec", JSL_HTTP_KEYS, .api = jsl_api_exec},
	{JSL_HTTP_POST, "/functions/{name}/stdin/{input}", JSL_HTTP_KEYS,
	 .api = jsl_api_exec_input, .pipes_body = true},
	{JSL_HTTP_POST, "/functions/{name}", JSL_HTTP_KEYS, .api = jsl_api_post_function,
	 .gate = jsl_access_gate_post},
	{JSL_HTTP_GET, "/functions/{name}", JSL_HTTP_KEYS, .api = jsl_api_function},
	{JSL_HTTP_GET, "/functions/{name}/logs", JSL_HTTP_KEYS,
	 .api = jsl_api_function_logs},
	{JSL_HTTP_GET, "/functions/{name}/instances", JSL_HTTP_KEYS,
	 .api = jsl_api_function_instances},
	{JSL_HTTP_GET, "/functions/{name}/threads", JSL_HTTP_KEYS,
	 .api = jsl_api_function_threads},
	{JSL_HTTP_POST, "/functions/{name}/heap-dump", JSL_HTTP_KEYS,
	 .api = jsl_api_heap_dump},
	{JSL_HTTP_POST, "/functions/{name}/profile", JSL_HTTP_KEYS,
	 .api = jsl_api_profile},
	{JSL_HTTP_GET, "/functions/{name}/history", JSL_HTTP_KEYS,
	 .api = jsl_api_function_history},
	{JSL_HTTP_GET, "/functions/{name}/results", JSL_HTTP_KEYS,
	 .api = jsl_api_results},
	{JSL_HTTP_POST, "/functions/{name}/regrade", JSL_HTTP_KEYS,
	 .api = jsl_api_regrade, .needs_deployer = true},
	{JSL_HTTP_DELETE, "/functions/{name}", JSL_HTTP_KEYS,
	 .api = jsl_api_delete_function},
	{JSL_HTTP_PUT, "/functions/{name}/password", JSL_HTTP_KEYS,
	 .api = jsl_api_put_password},
	{JSL_HTTP_DELETE, "/functions/{name}/password", JSL_HTTP_KEYS,
	 .api = jsl_api_delete_password},
	{JSL_HTTP_GET, ALIASES, JSL_HTTP_KEYS, .api = jsl_api_aliases},
	{JSL_HTTP_PUT, ALIASES "/{alias}", JSL_HTTP_KEYS, .api = jsl_api_put_alias},
	{JSL_HTTP_GET, ALIASES "/{alias}", JSL_HTTP_KEYS, .api = jsl_api_alias},
	{JSL_HTTP_DELETE, ALIASES "/{alias}", JSL_HTTP_KEYS, .api = jsl_api_delete_alias},
	{JSL_HTTP_GET, "/instances", JSL_HTTP_KEYS, .api = jsl_api_instance_counts},
	{JSL_HTTP_POST, "/project", JSL_HTTP_KEYS, .api = jsl_api_project,
	 .needs_deployer = true},
	{JSL_HTTP_GET, "/volumes", JSL_HTTP_KEYS, .api = jsl_api_volumes},
	{JSL_HTTP_GET, "/volumes/{name}", JSL_HTTP_KEYS, .api = jsl_api_volume},
	{JSL_HTTP_PATCH, "/volumes/{name}", JSL_HTTP_KEYS, .api = jsl_api_resize_volume},
	{JSL_HTTP_DELETE, "/volumes/{name}", JSL_HTTP_KEYS, .api = jsl_api_delete_volume},
	{JSL_HTTP_POST, "/volumes/{name}/adopt", JSL_HTTP_ADMINS,
	 .api = jsl_api_adopt_volume},
	{JSL_HTTP_GET, "/volumes/{name}/export", JSL_HTTP_KEYS,
	 .api = jsl_api_export_volume},
	{JSL_HTTP_PUT, "/volumes/{name}/import", JSL_HTTP_KEYS,
	 .api = jsl_api_import_volume, .pipes_body = true, .needs_deployer = true},
	{JSL_HTTP_GET, "/volumes/{name}/files", JSL_HTTP_KEYS, .api = jsl_api_list_entry},
	{JSL_HTTP_GET, "/volumes/{name}/file", JSL_HTTP_KEYS, .api = jsl_api_get_entry},
	{JSL_HTTP_PUT, "/volumes/{name}/file", JSL_HTTP_KEYS, .api = jsl_api_put_entry,
	 .pipes_body = true, .needs_deployer = true},
	{JSL_HTTP_DELETE, "/volumes/{name}/file", JSL_HTTP_KEYS,
	 .api = jsl_api_remove_entry, .needs_deployer = true},
	{JSL_HTTP_GET, "/volumes/{name}/snapshots", JSL_HTTP_KEYS,
	 .api = jsl_api_snapshots},
	{JSL_HTTP_POST, "/volumes/{name}/snapshots", JSL_HTTP_KEYS,
	 .api = jsl_api_take_snapshot, .needs_deployer = true},
	{JSL_HTTP_DELETE, "/volumes/{name}/snapshots/{snapshot}", JSL_HTTP_KEYS,
	 .api = jsl_api_forget_snapshot, .needs_deployer = true},
	{JSL_HTTP_POST, "/volumes/{name}/restore", JSL_HTTP_KEYS,
	 .api = jsl_api_restore_volume, .needs_deployer = true},
	{JSL_HTTP_POST, "/volumes/{name}/move", JSL_HTTP_KEYS,
	 .api = jsl_api_move_volume},
	{JSL_HTTP_GET, "/disks", JSL_HTTP_ADMINS, .api = jsl_api_disks},
	{JSL_HTTP_GET, "/disks/{name}", JSL_HTTP_ADMINS, .api = jsl_api_disk},
	{JSL_HTTP_PUT, "/disks/{name}", JSL_HTTP_ADMINS, .api = jsl_api_create_disk},
	{JSL_HTTP_PATCH, "/disks/{name}", JSL_HTTP_ADMINS, .api = jsl_api_resize_disk},
	{JSL_HTTP_DELETE, "/disks/{name}", JSL_HTTP_ADMINS, .api = jsl_api_delete_disk},
	{JSL_HTTP_POST, "/disks/{name}/adopt", JSL_HTTP_ADMINS,
	 .api = jsl_api_adopt_disk},
	{JSL_HTTP_POST, "/disks/{name}/move", JSL_HTTP_ADMINS, .api = jsl_api_move_disk},
	{JSL_HTTP_POST, "/grade-sheet", JSL_HTTP_KEYS, .api = jsl_api_grade_sheet},
	{JSL_HTTP_GET, "/known-host", JSL_HTTP_PUBLIC, .api = jsl_api_known_host,
	 .looks_up = true},
	{JSL_HTTP_GET, "/acme-challenge/{token}", JSL_HTTP_PUBLIC,
	 .api = jsl_api_challenge},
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
	{JSL_HTTP_GET, "/jsl.schema.json", JSL_HTTP_PUBLIC,
	 .api = jsl_api_project_schema},
	{JSL_HTTP_GET, "/cluster-info", JSL_HTTP_KEYS, .fn = jsl_api_cluster_info},
	{JSL_HTTP_GET, "/voters", JSL_HTTP_KEYS, .fn = jsl_api_voters},
	{JSL_HTTP_POST, "/voters", JSL_HTTP_ADMINS, .fn = jsl_api_voters},
	{JSL_HTTP_GET, "/machines", JSL_HTTP_ADMINS, .api = jsl_api_machines},
	{JSL_HTTP_POST, "/machines/{id}/drain", JSL_HTTP_ADMINS,
	 .api = jsl_api_drain_machine},
	{JSL_HTTP_POST, "/machines/{id}/resume", JSL_HTTP_ADMINS,
	 .api = jsl_api_resume_machine},
	{JSL_HTTP_DELETE, "/machines/{id}", JSL_HTTP_ADMINS,
	 .api = jsl_api_remove_machine},
	{JSL_HTTP_GET, "/invitations", JSL_HTTP_ADMINS, .api = jsl_api_invitations},
	{JSL_HTTP_POST, "/invitations", JSL_HTTP_ADMINS, .api = jsl_api_invite},
	{JSL_HTTP_DELETE, "/invitations/{id}", JSL_HTTP_ADMINS,
	 .api = jsl_api_revoke_invitation},
	{JSL_HTTP_GET, "/logs/summary", JSL_HTTP_ADMINS, .fn = NULL},
	{JSL_HTTP_GET, "/logs/verbose", JSL_HTTP_ADMINS, .fn = NULL},
	{JSL_HTTP_GET, "/metrics", JSL_HTTP_ADMINS, .fn = jsl_api_metrics},
	{JSL_HTTP_GET, "/health", JSL_HTTP_ADMINS, .api = jsl_api_health},
	{JSL_HTTP_GET, "/healthz", JSL_HTTP_KEYS, .fn = NULL, .is_probe = true},
	{JSL_HTTP_GET, "/readyz", JSL_HTTP_KEYS, .fn = NULL, .is_probe = true},
	{JSL_HTTP_GET, "/ready", JSL_HTTP_PUBLIC, .fn = jsl_api_ready, .is_probe = true},
	/* Piston's own server and its public service have different paths. */
	{JSL_HTTP_POST, "/api/v2/execute", JSL_HTTP_KEYS, .api = jsl_api_execute,
	 .dialect = &jsl_dialect_piston, .lowers_limits = true},
	{JSL_HTTP_POST, "/api/v2/piston/execute", JSL_HTTP_KEYS, .api = jsl_api_execute,
	 .dialect = &jsl_dialect_piston, .lowers_limits = true},
	{JSL_HTTP_GET, "/api/v2/runtimes", JSL_HTTP_PUBLIC, .api = jsl_api_runtimes,
	 .dialect = &jsl_dialect_piston},
	{JSL_HTTP_GET, "/api/v2/piston/runtimes", JSL_HTTP_PUBLIC,
	 .api = jsl_api_runtimes, .dialect = &jsl_dialect_piston},
	{JSL_HTTP_GET, LAMBDA, JSL_HTTP_KEYS, .api = jsl_api_aws_functions,
	 .dialect = &jsl_dialect_aws},
	{JSL_HTTP_GET, LAMBDA "/{name}", JSL_HTTP_KEYS, .api = jsl_api_aws_function,
	 .dialect = &jsl_dialect_aws},
	{JSL_HTTP_GET, LAMBDA "/{name}/configuration", JSL_HTTP_KEYS,
	 .api = jsl_api_aws_configuration, .dialect = &jsl_dialect_aws},
	{JSL_HTTP_GET, LAMBDA "/{name}/versions", JSL_HTTP_KEYS,
	 .api = jsl_api_aws_versions, .dialect = &jsl_dialect_aws},
	/* Each path of Lambda's API begins with a date. */
	{JSL_HTTP_ANY, "/####-##-##*", JSL_HTTP_KEYS, .dialect = &jsl_dialect_aws,
	 .gate = jsl_aws_gate_others},
	{JSL_HTTP_GET, "/maven*", JSL_HTTP_PUBLIC, .fn = jsl_page_serve_plugin},
	{JSL_HTTP_GET, "/", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui.css", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui.js", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui/{name}", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui/{folder}/{name}", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
};

#define COUNT JSL_COUNT(jsl_routes)

static_assert(COUNT <= JSL_HTTP_ROUTES_MAX, "the HTTP server takes so many routes");

const size_t jsl_routes_count = COUNT;

static void bind_dialect(const struct jsl_dialect *dialect, struct jsl_http_route *to)
{
	to->refuse = dialect->refuse;
	to->optional_slash = dialect->optional_slash;
	to->optional_bearer = dialect->optional_bearer;
	to->bearer_header = dialect->bearer_header;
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

static void bind_api(struct jsl_route_binding *binding, struct jsl_http_route *to)
{
	if (binding->route->takes_file || binding->route->takes_archive)
		to->streams = (struct jsl_http_streams){
			.body_max = binding->gateway->file_max,
			.types = binding->route->takes_archive ? jsl_request_archive_types
							       : NULL,
			.setting = "file-mb in jobs",
		};
	if (binding->route->pipes_body)
		to->streams = (struct jsl_http_streams){.body_max = INT64_MAX,
							.is_piped = true};
	to->fn = jsl_exchange_begin;
	to->arg = binding;
	to->problems = !jsl_route_is_plain(binding->route);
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
			.looks_up = route->looks_up,
			.has_hosts = route->has_hosts,
			.gate = route->gate,
		};
		if (route->dialect != NULL)
			bind_dialect(route->dialect, to);
		if (route->api != NULL || route->gate != NULL) {
			g->bindings[i] = (struct jsl_route_binding){g, route};
			bind_api(&g->bindings[i], to);
		} else if (route->fn == NULL) {
			bind_common(g, to);
		}
		if (route->access == JSL_HTTP_PUBLIC)
			to->body_max = PUBLIC_BODY_MAX;
	}
	return n;
}
