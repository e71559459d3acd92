/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl-client undeploy, call and functions. A call is sent once. */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/health.h"
#include "app/client/input/body.h"
#include "app/client/output/deployment.h"
#include "app/client/output/result.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"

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

static int print_piece(void *arg, const char *data, size_t len)
{
	struct client_out *out = arg;

	client_out_write(out, data, len);
	return fflush(out->file) != 0 || ferror(out->file);
}

int client_call(const struct client *c, const struct client_line *line)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/functions/", line->words[1], "");
	jsl_autofree char *input = NULL;
	struct client_out out;
	struct client_request req = {.path = path,
				     .content_type = "application/octet-stream",
				     .sink = print_piece,
				     .is_call = true,
				     .arg = &out,
				     .timeout_s = CLIENT_RUN_TIMEOUT_S};

	if (path == NULL || client_read_stdin(&input, &req.body_len) != 0)
		return CLIENT_EXIT_USAGE;
	req.body = input;
	client_out_init(&out, stdout, c);
	(void)client_fetch(c, &req, &reply);
	(void)client_out_finish(&out);
	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	if (reply.is_cut) {
		client_complain("%s: the response is incomplete (%s); jsl-client logs "
				"may show the cause",
				line->words[1], reply.error);
		return CLIENT_EXIT_CLUSTER;
	}
	if (reply.status != 200 && !reply.is_own)
		return print_failed_call(c, &reply, line->words[1]);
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
	double sleeping = json_number_value(json_object_get(counts, "sleeping"));

	if (sleeping > 0)
		client_complain("sleeping instances: %.0f", sleeping);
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

/* An option replaces such a list as a whole, so the user needs to see its items. */
static void print_items(const char *label, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *item = json_string_value(json_array_get(list, i));

		if (item != NULL)
			client_complain("%s: %s", label, item);
	}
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
	print_items("domain", json_object_get(function, "domains"));
	print_items("service", json_object_get(function, "services"));
	print_counts(json_object_get(function, "counts"));
	client_health_warn(function);
	client_print_deleted_owner(function);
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
	for (size_t i = 0; !c->json && i < json_array_size(functions); i++) {
		client_health_warn(json_array_get(functions, i));
		client_print_deleted_owner(json_array_get(functions, i));
	}
	return code;
}
