/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client deploy, undeploy, call and functions. Storing the same program again changes
 * nothing, so deploy may repeat its request. A call is sent once.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/input/body.h"
#include "app/client/input/env.h"
#include "app/client/output/result.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"
#include "base/util.h"

/* Says where a handler or a server answers. A program is mostly called through `call`. */
static void print_address(const struct client *c, const json_t *function)
{
	const char *path = client_string(function, "path", NULL);
	size_t len = strlen(c->gateway);

	if (path == NULL ||
	    strcmp(client_string(function, "kind", "program"), "program") == 0)
		return;
	while (len > 0 && c->gateway[len - 1] == '/')
		len--;
	client_complain("it answers at %.*s%s", (int)len, c->gateway, path);
}

/* Says whether students can read the cases. A gateway of 0.2 does not tell. */
static void print_use_of_cases(const json_t *request, const json_t *function)
{
	if (json_is_true(json_object_get(function, "task")))
		client_complain(
			"students submit with: jsl-client test --function %s FILE",
			client_string(function, "name", ""));
	else if (json_object_get(request, "cases") != NULL &&
		 json_is_false(json_object_get(function, "private")) &&
		 strcmp(client_string(function, "access", ""), "owner") != 0)
		client_complain("every key can read these cases; --private hides them");
}

/* A new key may have the same name, so the name alone would mislead. */
static void print_deleted_owner(const json_t *function)
{
	const char *name = client_string(function, "name", "");

	if (json_is_true(json_object_get(function, "key_deleted")))
		client_complain("%s belongs to the deleted key %s; an administrator can "
				"transfer it with: deploy %s --owner KEY",
				name, client_string(function, "key", ""), name);
}

static bool has_settings(const json_t *request)
{
	static const char *const fields[] = {"access", "private", "env", "schedule",
					     "owner"};

	for (size_t i = 0; i < JSL_COUNT(fields); i++)
		if (json_object_get(request, fields[i]) != NULL)
			return true;
	return false;
}

static int print_version(const struct client *c, const json_t *request,
			 const json_t *function, bool is_new)
{
	char number[CLIENT_ID_MAX];
	jsl_autofree char *name = client_format(
		"%s@%s", client_string(function, "name", ""),
		client_id_text(json_object_get(function, "version"), number));

	if (c->json) {
		client_print_json(c, function);
		return client_flush();
	}
	if (!is_new && has_settings(request))
		client_complain("stored the settings; %s stays the newest version", name);
	else if (!is_new)
		client_complain("%s is up to date", name);
	client_print_inline(name, "\n");
	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	print_address(c, function);
	print_use_of_cases(request, function);
	print_deleted_owner(function);
	return 0;
}

/* Print a program that does not compile, or a handler that does not start, as `run`
 * would. */
static int print_refusal(const struct client *c, const struct client_reply *reply,
			 const char *name, const struct client_project *project)
{
	json_auto_t *problem = client_reply_json(reply);
	const json_t *trial = json_object_get(problem, "job");
	json_auto_t *compiled = json_pack(
		"{s:s,s:O*,s:O*}", "status", jsl_status_str(JSL_STATUS_COMPILE_ERROR),
		"message", json_object_get(problem, "detail"), "diagnostics",
		json_object_get(problem, "diagnostics"));

	if (json_is_true(json_object_get(problem, "checker"))) {
		const struct client_project checker = {.sources = project->checker};
		int code = client_result_print(c, compiled, &checker, 0, 0);

		client_complain("%s: the checker does not compile or has no main(), so "
				"nothing was stored",
				name);
		return code;
	}
	if (strcmp(client_string(problem, "code", ""), "does_not_compile") == 0)
		return client_result_print(c, compiled, project, 0, 0);
	if (strcmp(client_string(problem, "code", ""), "owner_conflict") == 0) {
		(void)client_problem(c, reply, name);
		client_complain("nothing was stored; add --owner @admin or --owner KEY");
		return CLIENT_EXIT_CLUSTER;
	}
	if (reply->status != 422 && client_string(trial, "message", NULL) != NULL)
		client_complain("%s: %s", name, client_string(trial, "message", NULL));
	if (reply->status != 422 || trial == NULL)
		return client_problem(c, reply, name);
	(void)client_result_print(c, trial, project, 0, 0);
	/* A run reports this status only by its exit code, which deploy does not pass on.
	 */
	if (client_result_status(trial) == JSL_STATUS_NONZERO_EXIT)
		client_complain("%s: %s", name,
				client_string(trial, "message", "exited"));
	client_complain("%s: the function does not start, so nothing was stored", name);
	return EXIT_FAILURE;
}

static int add_env(struct client_body *body, const struct client_line *line)
{
	json_auto_t *env = json_object();
	int r = client_env_add_options(env, line);

	if (json_object_size(env) > 0)
		json_object_set(body->json, "env", env);
	return r;
}

static int read_function(struct client_body *body, const struct client_line *line)
{
	const char *name = line->words[1];

	if (client_ends_with(name, ".java") ||
	    (line->n_words == 2 && client_is_archive(name))) {
		client_complain(
			"deploy needs a name before the files, as in: deploy tax %s",
			name);
		return CLIENT_EXIT_USAGE;
	}
	if (client_body_init(body, line, 2) != 0 ||
	    client_body_add_args(body, line) != 0 || add_env(body, line) != 0)
		return CLIENT_EXIT_USAGE;
	if (json_object_size(body->json) > 0 || body->project.has_archive)
		return 0;
	client_complain("deploy needs a file behind the name, as in: deploy %s Tax.java",
			name);
	return CLIENT_EXIT_USAGE;
}

int client_deploy(const struct client *c, const struct client_line *line)
{
	client_autoreply struct client_reply reply = {0};
	client_autobody struct client_body body = {0};
	jsl_autofree char *path = client_path("/functions/", line->words[1], "");
	struct client_request req = {
		.method = "PUT", .path = path, .timeout_s = CLIENT_RUN_TIMEOUT_S};
	struct client_retry retry = {0};
	json_auto_t *function = NULL;
	int r;

	if (path == NULL || read_function(&body, line) != 0)
		return CLIENT_EXIT_USAGE;
	r = client_body_upload(&body, c);
	if (r != 0)
		return r;
	if (client_option(line, "server") != NULL && client_option(line, "port") == NULL)
		req.hint = "still waiting for the server to listen on $PORT; if it has a "
			   "fixed port other than 8080, add --port";
	client_body_send(&body, c, req, &retry, &reply);
	if (reply.status >= 400) {
		r = print_refusal(c, &reply, line->words[1], &body.project);
		if (reply.status == 422)
			client_archive_explain(&body.archive);
		return r;
	}
	function = client_answer(c, &reply, line->words[1], "version");
	if (function == NULL)
		return CLIENT_EXIT_CLUSTER;
	return print_version(c, body.json, function, reply.status == 201);
}

int client_undeploy(const struct client *c, const struct client_line *line)
{
	if (strchr(line->words[1], '@') == NULL)
		return client_delete(c, "/functions/", line->words[1]);
	client_complain(
		"%s: undeploy deletes all versions, so name the function without one",
		line->words[1]);
	return CLIENT_EXIT_USAGE;
}

/* The owner of a handler gets the trace of its failure. */
static void print_trace(const struct client *c, const json_t *problem)
{
	const char *trace = client_string(problem, "trace", "");
	struct client_out err;

	client_out_init(&err, stderr, c);
	client_out_text(&err, trace);
	if (*trace != '\0' && !client_ends_with(trace, "\n"))
		client_out_text(&err, "\n");
	(void)client_out_finish(&err);
}

static int print_failed_handler(const struct client *c, const struct client_reply *reply,
				const json_t *problem, const char *name)
{
	const char *code = client_string(problem, "code", "");

	print_trace(c, problem);
	(void)client_problem(c, reply, name);
	if (strcmp(code, "timeout") == 0)
		return CLIENT_EXIT_TIME;
	return strcmp(code, "failed") == 0 ? EXIT_FAILURE : CLIENT_EXIT_CLUSTER;
}

static int print_failed_call(const struct client *c, const struct client_reply *reply,
			     const char *name)
{
	json_auto_t *problem = client_reply_json(reply);
	const json_t *job = json_object_get(problem, "job");
	int code;

	if (client_string(job, "status", NULL) == NULL)
		return print_failed_handler(c, reply, problem, name);
	code = client_result_print(c, job, NULL, 0, 0);
	if (client_result_status(job) == JSL_STATUS_EXCEPTION)
		client_hint_at_input();
	return code;
}

int client_call(const struct client *c, const struct client_line *line)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/functions/", line->words[1], "");
	jsl_autofree char *input = NULL;
	struct client_request req = {.path = path,
				     .content_type = "application/octet-stream",
				     .timeout_s = CLIENT_RUN_TIMEOUT_S};
	struct client_out out;

	if (path == NULL || client_read_stdin(&input, &req.body_len) != 0)
		return CLIENT_EXIT_USAGE;
	req.body = input;
	if (client_fetch(c, &req, &reply) != 0 || (reply.status != 200 && !reply.is_own))
		return print_failed_call(c, &reply, line->words[1]);
	client_out_init(&out, stdout, c);
	client_out_write(&out, reply.data, reply.len);
	(void)client_out_finish(&out);
	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	if (reply.status < 300)
		return 0;
	client_complain("%s has answered with the status %ld", line->words[1],
			reply.status);
	return EXIT_FAILURE;
}

static const struct client_table function_table = {
	.columns = {
		{"NAME", "name", CLIENT_CELL_PLAIN, 0},
		{"VERSION", "version", CLIENT_CELL_PLAIN, 0},
		{"CREATED", "created", CLIENT_CELL_DATE, 0},
		{"KEY", "key", CLIENT_CELL_PLAIN, 0},
		{"KIND", "kind", CLIENT_CELL_PLAIN, 0},
		{"ACCESS", "access", CLIENT_CELL_PLAIN, 0},
	}};

/* Standard output has only the table. */
static void print_counts(const json_t *counts)
{
	const json_t *latency = json_object_get(counts, "latency_ms");

	if (latency == NULL || json_is_null(latency))
		return;
	client_complain(
		"instances: %.0f; at this gateway calls: %.0f, errors: %.0f, cold "
		"starts: %.0f, p99: within %g ms",
		json_number_value(json_object_get(counts, "instances")),
		json_number_value(json_object_get(counts, "calls")),
		json_number_value(json_object_get(counts, "errors")),
		json_number_value(json_object_get(counts, "cold_starts")),
		json_number_value(json_object_get(latency, "p99")));
}

static int list_versions(const struct client *c, const char *name)
{
	jsl_autofree char *path = client_path("/functions/", name, "");
	struct client_table table = function_table;
	json_auto_t *function = NULL;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	function = client_get(c, path, name, "versions");
	if (function == NULL)
		return CLIENT_EXIT_CLUSTER;
	if (c->json) {
		client_print_json(c, function);
		return client_flush();
	}
	if (client_table_print(c, &table, json_object_get(function, "versions")) != 0)
		return CLIENT_EXIT_CLUSTER;
	print_counts(json_object_get(function, "counts"));
	print_deleted_owner(function);
	return 0;
}

int client_functions(const struct client *c, const struct client_line *line)
{
	struct client_table table = function_table;
	json_auto_t *answer = NULL;
	const json_t *functions;
	int code;

	if (line->n_words == 2)
		return list_versions(c, line->words[1]);
	answer = client_get(c, "/functions", "functions", "functions");
	if (answer == NULL)
		return CLIENT_EXIT_CLUSTER;
	functions = json_object_get(answer, "functions");
	code = client_table_print(c, &table, functions);
	for (size_t i = 0; !c->json && i < json_array_size(functions); i++)
		print_deleted_owner(json_array_get(functions, i));
	return code;
}
