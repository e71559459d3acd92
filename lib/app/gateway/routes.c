/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The table of routes; see routes.h. The server searches it from the top, so the fast
 * path comes first.
 */

#include "config.h"

#include <assert.h>
#include <string.h>

#include "app/gateway/exchange.h"
#include "app/gateway/handlers/page.h"
#include "base/util.h"

#define PUBLIC_BODY_MAX 1024 /* bytes, so that strangers cannot fill the memory */

#define JOB_ID	 "5f0c8e21b7a94d3c86e1f2a07b4d0000"
#define FUNCTION "{\"source\":\"" JSL_ROUTES_SOURCE "\"}"
#define EXECUTION                                                       \
	"{\"language\":\"java\",\"version\":\"*\",\"stdin\":\"hello\"," \
	"\"files\":[{\"content\":\"" JSL_ROUTES_SOURCE "\"}]}"
#define JOB                                                           \
	"{\"source\":\"" JSL_ROUTES_SOURCE "\",\"label\":\"week 3\"," \
	"\"cases\":[{\"name\":\"one\",\"stdin\":\"1\",\"expected\":\"1\"}]}"

/* Piston's own server and its public service have different paths. */
#define EXECUTE(path, id_)                                                       \
	{                                                                        \
		JSL_HTTP_POST, path, JSL_HTTP_KEYS, .api = jsl_api_execute,      \
			.piston = true, .id = id_,                               \
			.summary = "Run a program for a client of Piston",       \
			.body = EXECUTION, .gives = "PistonResult", .answers = { \
				{200, "The result, whatever the program did"}    \
			}                                                        \
	}
#define RUNTIMES(path, id_)                                                   \
	{                                                                     \
		JSL_HTTP_GET, path, JSL_HTTP_PUBLIC, .api = jsl_api_runtimes, \
			.piston = true, .id = id_,                            \
			.summary = "List the JDKs for a client of Piston",    \
			.gives = "[]PistonRuntime", .answers = {              \
				{200, "The default JDK comes first"}          \
			}                                                     \
	}

const struct jsl_route jsl_routes[] = {
	{JSL_HTTP_POST, "/compileandrun", JSL_HTTP_KEYS, .fn = jsl_gateway__on_compile,
	 .id = "compileAndRun",
	 .summary = "Run a program; the answer is cached and not stored",
	 .takes = JSL_TAKES_PROGRAM | JSL_TAKES_IDEMPOTENCY,
	 .refused = "Cached-Response: false\r\n", .gives_text = true, .gives = "Result",
	 .answers = {{200, "The program succeeded"}}},
	{JSL_HTTP_POST, "/jobs", JSL_HTTP_KEYS, .api = jsl_api_submit, .id = "createJob",
	 .summary = "Create a job",
	 .takes = JSL_TAKES_JOB | JSL_TAKES_WAIT | JSL_TAKES_EVENTS |
		  JSL_TAKES_IDEMPOTENCY,
	 .body = JOB, .gives = "Job",
	 .answers = {{200, "The job ended while the client waited"},
		     {202, "The job is stored; Location has its path"}}},
	{JSL_HTTP_GET, "/jobs", JSL_HTTP_KEYS, .api = jsl_api_list, .id = "listJobs",
	 .summary = "List jobs: the newest first, or with since by their ends",
	 .takes = JSL_TAKES_QUERY | JSL_TAKES_WAIT, .gives = "Jobs",
	 .answers = {{200, "A page of jobs"}}},
	{JSL_HTTP_GET, "/jobs/{id}", JSL_HTTP_KEYS, .api = jsl_api_job, .id = "getJob",
	 .summary = "Read a job", .takes = JSL_TAKES_WAIT | JSL_TAKES_EVENTS,
	 .segment = JOB_ID, .gives = "Job",
	 .answers = {{200, "The job, whatever its status"}}},
	{JSL_HTTP_GET, "/jobs/{id}/request", JSL_HTTP_KEYS, .api = jsl_api_request,
	 .id = "getJobRequest", .summary = "Read the request of a job", .segment = JOB_ID,
	 .gives = "Request", .answers = {{200, "The request"}}},
	{JSL_HTTP_POST, "/jobs/{id}/cancel", JSL_HTTP_KEYS, .api = jsl_api_cancel,
	 .id = "cancelJob", .summary = "Cancel a job",
	 .takes = JSL_TAKES_WAIT | JSL_TAKES_EVENTS, .segment = JOB_ID, .gives = "Job",
	 .answers = {{200, "The job, which has ended"}}},
	{JSL_HTTP_DELETE, "/jobs/{id}", JSL_HTTP_KEYS, .api = jsl_api_delete_job,
	 .id = "deleteJob", .summary = "Delete a job that has ended", .segment = JOB_ID,
	 .answers = {{204, "The job is deleted"}}},
	{JSL_HTTP_GET, "/functions", JSL_HTTP_KEYS, .api = jsl_api_functions,
	 .id = "listFunctions", .summary = "List the functions", .gives = "Functions",
	 .answers = {{200, "The newest version of each"}}},
	{JSL_HTTP_PUT, "/functions/{name}", JSL_HTTP_KEYS, .api = jsl_api_put_function,
	 .id = "putFunction", .summary = "Compile and store a function",
	 .takes = JSL_TAKES_JOB, .segment = "echo", .body = FUNCTION, .gives = "Version",
	 .answers = {{200, "The newest version is identical"}, {201, "A new version"}}},
	{JSL_HTTP_POST, "/functions/{name}", JSL_HTTP_KEYS, .api = jsl_api_call,
	 .id = "callFunction",
	 .summary = "Call NAME or NAME@3 with the body, of any type, as its input",
	 .takes = JSL_TAKES_TEXT, .segment = "echo", .body = "hello", .gives_text = true,
	 .answers = {{200, "The output, or the returned String"}}},
	{JSL_HTTP_GET, "/functions/{name}", JSL_HTTP_KEYS, .api = jsl_api_function,
	 .id = "getFunction", .summary = "Read NAME or NAME@3", .segment = "echo",
	 .gives = "Function", .answers = {{200, "The function"}}},
	{JSL_HTTP_DELETE, "/functions/{name}", JSL_HTTP_KEYS,
	 .api = jsl_api_delete_function, .id = "deleteFunction",
	 .summary = "Delete a function", .segment = "echo",
	 .answers = {{204, "All its versions are deleted"}}},
	{JSL_HTTP_GET, "/keys", JSL_HTTP_ADMINS, .api = jsl_api_keys, .id = "listKeys",
	 .summary = "List the keys", .gives = "Keys",
	 .answers = {{200, "All keys, by name"}}},
	{JSL_HTTP_PUT, "/keys/{name}", JSL_HTTP_ADMINS, .api = jsl_api_put_key,
	 .id = "putKey", .summary = "Create or change a key", .takes = JSL_TAKES_KEY,
	 .segment = "class-3b", .body = "{\"share\":20,\"per_minute\":120}",
	 .gives = "Key",
	 .answers = {{200, "The changed key"}, {201, "The new key, with its secret"}}},
	{JSL_HTTP_GET, "/keys/{name}", JSL_HTTP_ADMINS, .api = jsl_api_key,
	 .id = "getKey", .summary = "Read a key", .segment = "class-3b", .gives = "Key",
	 .answers = {{200, "The key"}}},
	{JSL_HTTP_DELETE, "/keys/{name}", JSL_HTTP_ADMINS, .api = jsl_api_delete_key,
	 .id = "deleteKey", .summary = "Delete a key and cancel its jobs",
	 .segment = "class-3b", .answers = {{204, "The key is deleted"}}},
	{JSL_HTTP_GET, "/backup", JSL_HTTP_ADMINS, .api = jsl_api_backup,
	 .id = "getBackup", .summary = "Read a backup of all jobs, functions and keys",
	 .gives_bytes = true, .answers = {{200, "A file for jsl-peer --restore"}}},
	{JSL_HTTP_GET, "/about", JSL_HTTP_KEYS, .api = jsl_api_about, .id = "getAbout",
	 .summary = "Describe the service and the client's key", .gives = "About",
	 .answers = {{200, "The description"}}},
	{JSL_HTTP_GET, "/openapi.json", JSL_HTTP_PUBLIC, .api = jsl_api_openapi,
	 .id = "getOpenApi", .summary = "Read this document", .gives = "object",
	 .answers = {{200, "OpenAPI 3.1"}}},
	{JSL_HTTP_GET, "/cluster-info", JSL_HTTP_KEYS, .fn = jsl_gateway__on_info,
	 .id = "getClusterInfo", .summary = "List the nodes", .gives_text = true,
	 .gives = "Cluster", .answers = {{200, "The nodes and their roles"}}},
	{JSL_HTTP_GET, "/voters", JSL_HTTP_KEYS, .fn = jsl_gateway__on_voters,
	 .id = "listVoters", .summary = "List the voters", .gives_text = true,
	 .gives = "Voters", .answers = {{200, "Their ids"}}},
	{JSL_HTTP_POST, "/voters", JSL_HTTP_ADMINS, .fn = jsl_gateway__on_voters,
	 .id = "changeVoters",
	 .summary = "Change the voters: add ID [HOST:PORT], remove ID, or lead ID",
	 .takes = JSL_TAKES_TEXT, .body = "lead 1", .gives_text = true,
	 .answers = {{200, "The change is made"}}},
	{JSL_HTTP_GET, "/logs/summary", JSL_HTTP_ADMINS, .id = "getSummaryLog",
	 .summary = "Read the summary log", .gives_text = true,
	 .answers = {{200, "The log"}}},
	{JSL_HTTP_GET, "/logs/verbose", JSL_HTTP_ADMINS, .id = "getVerboseLog",
	 .summary = "Read the verbose log", .gives_text = true,
	 .answers = {{200, "The log"}}},
	{JSL_HTTP_GET, "/metrics", JSL_HTTP_ADMINS, .id = "getMetrics",
	 .summary = "Read the metrics", .gives_text = true,
	 .answers = {{200, "The text format of Prometheus"}}},
	{JSL_HTTP_GET, "/health", JSL_HTTP_ADMINS, .api = jsl_api_health,
	 .id = "getClusterHealth", .summary = "List the problems of the cluster",
	 .gives = "Health",
	 .answers = {{200, "The cluster is ok or degraded"},
		     {503, "The cluster is down, or the gateway refuses the request"}}},
	{JSL_HTTP_GET, "/healthz", JSL_HTTP_KEYS, .id = "getHealth",
	 .summary = "Check the gateway", .gives_text = true,
	 .answers = {{200, "The gateway runs"}}},
	{JSL_HTTP_GET, "/readyz", JSL_HTTP_KEYS, .id = "getReadiness",
	 .summary = "Check the cluster", .gives_text = true,
	 .answers = {{200, "There is a leader with a worker"}}},
	EXECUTE("/api/v2/execute", "pistonExecute"),
	EXECUTE("/api/v2/piston/execute", "pistonPublicExecute"),
	RUNTIMES("/api/v2/runtimes", "pistonRuntimes"),
	RUNTIMES("/api/v2/piston/runtimes", "pistonPublicRuntimes"),
	{JSL_HTTP_GET, "/", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui.css", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui.js", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
	{JSL_HTTP_GET, "/ui/{name}", JSL_HTTP_PUBLIC, .fn = jsl_page_serve},
};

#define COUNT JSL_COUNT(jsl_routes)

static_assert(COUNT <= JSL_HTTP_ROUTES_MAX, "the HTTP server takes so many routes");

const size_t jsl_routes_count = COUNT;

static void bind_common(struct jsl_gateway *g, struct jsl_http_route *to)
{
	struct jsl_http_route common[JSL_COMMON_ROUTES];

	jsl_common_routes(&g->common, common);
	to->arg = &g->common;
	for (size_t i = 0; i < JSL_COMMON_ROUTES; i++)
		if (strcmp(common[i].path, to->path) == 0)
			to->fn = common[i].fn;
	assert(to->fn != NULL);
}

size_t jsl_routes_bind(struct jsl_gateway *g, struct jsl_http_route *ret_routes)
{
	size_t n = 0;

	for (size_t i = 0; i < COUNT; i++) {
		const struct jsl_route *route = &jsl_routes[i];
		struct jsl_http_route *to = &ret_routes[n];

		if (route->fn == jsl_page_serve && !g->page)
			continue;
		n++;
		*to = (struct jsl_http_route){
			.method = route->method,
			.path = route->path,
			.fn = route->fn,
			.arg = g,
			.refused = route->refused,
			.access = route->access,
			.piston = route->piston,
		};
		if (route->api != NULL) {
			g->bindings[i] = (struct jsl_gateway__binding){g, route};
			to->fn = jsl_exchange_begin;
			to->arg = &g->bindings[i];
			to->problems = true;
			to->body_max = JSL_EXCHANGE_BODY_MAX;
		} else if (route->fn == NULL) {
			bind_common(g, to);
		}
		if (route->access == JSL_HTTP_PUBLIC)
			to->body_max = PUBLIC_BODY_MAX;
	}
	return n;
}
