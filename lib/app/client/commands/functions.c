/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl-client functions. */

#include "config.h"

#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/health.h"
#include "app/client/output/deployment.h"
#include "app/client/output/description.h"
#include "app/client/output/saved_sources.h"
#include "app/client/output/table.h"
#include "app/client/output/task.h"
#include "base/cleanup.h"

static const struct client_table function_table = {
	.columns = {
		{"NAME", "name", CLIENT_CELL_PLAIN, 0},
		{"VERSION", "version", CLIENT_CELL_PLAIN, 0},
		{"CREATED", "created", CLIENT_CELL_DATE, 0},
		{"KEY", "key", CLIENT_CELL_PLAIN, 0},
		{"KIND", "kind", CLIENT_CELL_PLAIN, 0},
		{"ACCESS", "access", CLIENT_CELL_PLAIN, 0},
	}};

/* The list has these further columns if it contains a task. */
static const struct client_column task_columns[] = {
	{"TASK", "task", CLIENT_CELL_PLAIN, 0},
	{"DEADLINE", "deadline", CLIENT_CELL_DATE, 0},
};

static void print_counts(const json_t *counts)
{
	const json_t *latency = json_object_get(counts, "latency_ms");
	double sleeping = json_number_value(json_object_get(counts, "sleeping"));
	double refused = json_number_value(json_object_get(counts, "refused"));
	double abandoned = json_number_value(json_object_get(counts, "abandoned"));

	if (sleeping > 0)
		client_complain("sleeping instances: %.0f", sleeping);
	if (refused + abandoned > 0)
		client_complain("calls refused at this gateway: %.0f, abandoned by their "
				"clients: %.0f",
				refused, abandoned);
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

/* A caller who cannot see the request does not know which limits are defaults. */
static void print_description(const struct client *c, json_t *function)
{
	json_auto_t *about = NULL;

	if (json_is_true(json_object_get(function, "application")) &&
	    json_object_get(function, "request") != NULL)
		about = client_try_get(c, "/about");
	client_description_print(
		c, function,
		json_object_get(json_object_get(about, "applications"), "defaults"));
}

/* Otherwise stdout has only the table of versions, which scripts of 0.3 expect there. */
static bool has_task_on_stdout(const struct client *c, const json_t *function)
{
	json_auto_t *about = NULL;

	if (client_is_task(function) && json_object_get(function, "statement") != NULL)
		return true;
	if (client_task_is_student(function))
		about = client_try_get(c, "/about");
	return json_is_true(
		json_object_get(json_object_get(about, "key"), "submit_only"));
}

/* A student can use neither the older versions nor the URL of a task. */
static int print_function(const struct client *c, json_t *function)
{
	FILE *task_file = has_task_on_stdout(c, function) ? stdout : stderr;
	bool is_student = client_task_is_student(function);
	bool has_table = !is_student || task_file != stdout;
	struct client_table table = function_table;

	if (has_table &&
	    client_table_print(c, &table, json_object_get(function, "versions")) != 0)
		return CLIENT_EXIT_CLUSTER;
	if (!is_student)
		print_description(c, function);
	print_counts(json_object_get(function, "counts"));
	if (client_is_task(function)) {
		fputs(has_table ? "\n" : "", task_file);
		client_task_print(c, function, task_file);
	}
	client_health_warn(function);
	client_print_deleted_owner(function);
	return client_flush();
}

/* @save_dir is the directory for the starter files, or NULL. */
static int describe(const struct client *c, const char *name, const char *save_dir)
{
	jsl_autofree char *path = client_path("/functions/", name, "");
	json_auto_t *function = NULL;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	function = client_get(c, path, name, "versions");
	if (function == NULL)
		return CLIENT_EXIT_CLUSTER;
	if (save_dir != NULL)
		return client_save_starter(save_dir, function);
	if (c->json) {
		client_print_json(c, function);
		return client_flush();
	}
	return print_function(c, function);
}

/* Also replaces the field "task" of @functions with the text of its cell. */
static void add_task_columns(struct client_table *table, const json_t *functions)
{
	struct client_column *end = table->columns;
	bool has_task = false;

	for (size_t i = 0; i < json_array_size(functions); i++) {
		json_t *function = json_array_get(functions, i);
		const char *state = client_task_is_open(function) ? "open" : "closed";

		if (!client_is_task(function))
			continue;
		json_object_set_new(function, "task", json_string(state));
		has_task = true;
	}
	while (end->title != NULL)
		end++;
	if (has_task)
		memcpy(end, task_columns, sizeof(task_columns));
}

int client_functions(const struct client *c, const struct client_line *line)
{
	const char *save_dir = client_string(line->options, "save", NULL);
	struct client_table table = function_table;
	json_auto_t *answer = NULL;
	const json_t *functions;
	int code;

	if (save_dir != NULL && (line->n_words != 2 || *save_dir == '\0' || c->json))
		return client_usage("--save takes a task and a directory, without "
				    "--json: functions sum --save .");
	if (line->n_words == 2)
		return describe(c, line->words[1], save_dir);
	answer = client_get(c, "/functions", "functions", "functions");
	if (answer == NULL)
		return CLIENT_EXIT_CLUSTER;
	functions = json_object_get(answer, "functions");
	if (!c->json)
		add_task_columns(&table, functions);
	code = client_table_print(c, &table, functions);
	for (size_t i = 0; !c->json && i < json_array_size(functions); i++) {
		client_health_warn(json_array_get(functions, i));
		client_print_deleted_owner(json_array_get(functions, i));
	}
	return code;
}
