/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client deploy, undeploy, call and functions. Storing the same program again changes
 * nothing, so deploy may repeat its request. A call is sent once.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/request.h"
#include "app/client/input/body.h"
#include "app/client/table.h"
#include "base/cleanup.h"

static int print_version(const struct client *c, const json_t *function, bool is_new)
{
	char number[CLIENT_ID_MAX];
	jsl_autofree char *name = client_format(
		"%s@%s", client_string(function, "name", ""),
		client_id_text(json_object_get(function, "version"), number));

	if (c->json) {
		client_print_json(c, function);
		return client_flush();
	}
	if (!is_new)
		client_complain("%s is up to date", name);
	client_print_inline(name, "\n");
	return client_flush();
}

/* Print the problem does_not_compile like the result of `run`. */
static int print_compile_error(const struct client *c, const json_t *problem,
			       const struct client_project *project)
{
	json_auto_t *result = json_pack(
		"{s:s,s:O*,s:O*}", "status", jsl_status_str(JSL_STATUS_COMPILE_ERROR),
		"message", json_object_get(problem, "detail"), "diagnostics",
		json_object_get(problem, "diagnostics"));

	return client_result_print(c, result, project, 0, 0);
}

int client_deploy(const struct client *c, const struct client_line *line)
{
	client_autoreply struct client_reply reply = {0};
	client_autobody struct client_body body = {0};
	jsl_autofree char *path = client_path("/functions/", line->words[1], "");
	struct client_request req = {.method = "PUT", .path = path};
	struct client_retry retry = {0};
	json_auto_t *problem = NULL;
	json_auto_t *function = NULL;

	if (client_ends_with(line->words[1], ".java")) {
		client_complain(
			"deploy needs a name before the files, as in: deploy tax %s",
			line->words[1]);
		return CLIENT_EXIT_USAGE;
	}
	if (path == NULL || client_body_init(&body, line, 2) != 0 ||
	    client_body_add_args(&body, line) != 0)
		return CLIENT_EXIT_USAGE;
	client_send(c, req, body.json, &retry, &reply);
	problem = client_reply_json(&reply);
	if (strcmp(client_string(problem, "code", ""), "does_not_compile") == 0)
		return print_compile_error(c, problem, &body.project);
	function = client_answer(c, &reply, line->words[1], "version");
	if (function == NULL)
		return CLIENT_EXIT_CLUSTER;
	return print_version(c, function, reply.status == 201);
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

static int print_failed_call(const struct client *c, const struct client_reply *reply,
			     const char *name)
{
	json_auto_t *problem = client_reply_json(reply);
	const json_t *job = json_object_get(problem, "job");
	int code;

	if (client_string(job, "status", NULL) == NULL)
		return client_problem(c, reply, name);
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
				     .content_type = "application/octet-stream"};
	struct client_body body = {0};
	struct client_out out;

	if (path == NULL || client_body_read(&body, NULL, &input, &req.body_len) != 0)
		return CLIENT_EXIT_USAGE;
	req.body = input;
	if (client_fetch(c, &req, &reply) != 0 || reply.status != 200)
		return print_failed_call(c, &reply, line->words[1]);
	client_out_init(&out, stdout, c);
	client_out_write(&out, reply.data, reply.len);
	(void)client_out_finish(&out);
	return client_flush();
}

static const struct client_table function_table = {
	.columns = {
		{"NAME", "name", CLIENT_CELL_PLAIN, 0},
		{"VERSION", "version", CLIENT_CELL_PLAIN, 0},
		{"CREATED", "created", CLIENT_CELL_DATE, 0},
		{"KEY", "key", CLIENT_CELL_PLAIN, 0},
	}};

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
	return client_table_print(c, &table, json_object_get(function, "versions"));
}

int client_functions(const struct client *c, const struct client_line *line)
{
	struct client_table table = function_table;
	json_auto_t *answer = NULL;

	if (line->n_words == 2)
		return list_versions(c, line->words[1]);
	answer = client_get(c, "/functions", "functions", "functions");
	if (answer == NULL)
		return CLIENT_EXIT_CLUSTER;
	return client_table_print(c, &table, json_object_get(answer, "functions"));
}
