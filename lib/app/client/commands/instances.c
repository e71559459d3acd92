/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl-client instances, threads, heap-dump and profile: the instances of a function. */

#include "config.h"

#include <string.h>
#include <unistd.h>

#include <jsl/instance.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "app/client/output/table.h"
#include "app/client/output/transfer.h"
#include "base/cleanup.h"

/* The columns from this one on appear only if an instance can hibernate. */
#define HIBERNATION_COLUMN 10

#define PROFILE_SECONDS 30

static const struct client_table instance_table = {
	.columns = {
		{"ID", "id", CLIENT_CELL_PLAIN, 0},
		{"WORKER", "worker", CLIENT_CELL_PLAIN, 0},
		{"VERSION", "version", CLIENT_CELL_PLAIN, 0},
		{"STATE", "state", CLIENT_CELL_PLAIN, 0},
		{"OUTDATED", "outdated", CLIENT_CELL_PLAIN, 0},
		{"AGE", "age_ms", CLIENT_CELL_AGE, 0},
		{"MEMORY_MB", "memory_mb", CLIENT_CELL_PLAIN, 0},
		{"RUNNING", "running", CLIENT_CELL_PLAIN, 0},
		{"CALLS", "calls", CLIENT_CELL_PLAIN, 0},
		{"STREAMS", "streams", CLIENT_CELL_PLAIN, 0},
		[HIBERNATION_COLUMN] = {"ASLEEP", "asleep_ms", CLIENT_CELL_AGE, 0},
		{"IMAGE", "image_bytes", CLIENT_CELL_MB, 0},
		{"WAKES", "wakes", CLIENT_CELL_PLAIN, 0},
		{"WAKE_MS", "last_wake_ms", CLIENT_CELL_PLAIN, 0},
	}};

/* These come last, because scripts may count the columns. */
static const struct client_column heap_columns[] = {
	{"HEAP", "heap_used_bytes", CLIENT_CELL_MB, 0},
	{"HEAP_MAX", "heap_max_bytes", CLIENT_CELL_MB, 0},
	{0},
};

static const struct client_column archive_columns[] = {
	{"CLASS_ARCHIVE", "class_archive", CLIENT_CELL_PLAIN, 0},
	{0},
};

/* The response with the array @field (given), or NULL after an error message. */
static json_t *fetch(const struct client *c, const char *path, const char *name,
		     const char *field)
{
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {0};
	json_t *response;

	client_send(c, (struct client_request){.path = path}, NULL, &retry, &reply);
	if (reply.status == 404) {
		(void)client_problem_since(c, &reply, name, "0.4");
		return NULL;
	}
	response = client_answer(c, &reply, name, field);
	if (json_integer_value(json_object_get(response, "unreachable")) > 0)
		client_complain(
			"instances may be missing: not all workers have responded");
	return response;
}

static bool has_any(const json_t *instances, const char *field)
{
	for (size_t i = 0; i < json_array_size(instances); i++)
		if (json_object_get(json_array_get(instances, i), field) != NULL)
			return true;
	return false;
}

/* Adds @columns to @table if an instance has the field of the first one. */
static void add_columns(struct client_table *table, const struct client_column *columns,
			const json_t *instances)
{
	struct client_column *end = table->columns;

	if (!has_any(instances, columns->field))
		return;
	while (end->title != NULL)
		end++;
	while (columns->title != NULL)
		*end++ = *columns++;
	end->title = NULL;
}

int client_instances(const struct client *c, const struct client_line *line)
{
	jsl_autofree char *path =
		client_path("/functions/", line->words[1], "/instances");
	struct client_table table = instance_table;
	json_auto_t *response = NULL;
	const json_t *instances;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	response = fetch(c, path, line->words[1], "instances");
	if (response == NULL)
		return CLIENT_EXIT_CLUSTER;
	instances = json_object_get(response, "instances");
	if (!has_any(instances, "wakes"))
		table.columns[HIBERNATION_COLUMN].title = NULL;
	add_columns(&table, heap_columns, instances);
	add_columns(&table, archive_columns, instances);
	return client_table_print(c, &table, instances);
}

static void print_dump(const struct client *c, const json_t *dump)
{
	const json_t *text = json_object_get(dump, "text");
	const char *id = client_string(dump, "instance", "?");
	struct client_out out;

	if (!json_is_string(text)) {
		client_complain("instance %s: %s", id, client_string(dump, "error", ""));
		return;
	}
	fputs("==> instance ", stdout);
	client_print_inline(id, " <==\n");
	client_out_init(&out, stdout, c);
	client_out_write(&out, json_string_value(text), json_string_length(text));
	client_out_text(&out, "\n");
	(void)client_out_finish(&out);
}

/* Returns the exit code. */
static int print_dumps(const struct client *c, const json_t *response, const char *name)
{
	const json_t *dumps = json_object_get(response, "dumps");
	bool has_text = false;

	for (size_t i = 0; i < json_array_size(dumps); i++) {
		const json_t *dump = json_array_get(dumps, i);

		has_text |= json_is_string(json_object_get(dump, "text"));
		if (c->json)
			client_print_json(c, dump);
		else
			print_dump(c, dump);
	}
	if (json_array_size(dumps) == 0)
		client_complain(
			"%s has no instance; a call of a handler or server starts one",
			name);
	if (json_integer_value(json_object_get(response, "omitted")) > 0)
		client_complain(
			"there are more instances; select one with: threads %s ID", name);
	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	return has_text ? 0 : EXIT_FAILURE;
}

int client_threads(const struct client *c, const struct client_line *line)
{
	jsl_autofree char *id = line->n_words > 2 ? client_escape(line->words[2]) : NULL;
	jsl_autofree char *route = id != NULL ? client_format("/threads?instance=%s", id)
					      : client_format("/threads");
	jsl_autofree char *path = client_path("/functions/", line->words[1], route);
	json_auto_t *response = NULL;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	response = fetch(c, path, line->words[1], "dumps");
	if (response == NULL)
		return CLIENT_EXIT_CLUSTER;
	return print_dumps(c, response, line->words[1]);
}

/* ---- heap dumps and profiles ---- */

/* The request is never repeated, because each attempt burdens the instance. */
static int capture(const struct client *c, const struct client_line *line,
		   const char *noun, const char *route, const char *activity)
{
	const char *name = line->words[1], *file = line->words[2];
	__attribute__((cleanup(client_download_deinit))) struct client_download d = {
		.kind = noun, .name = file, .fd = -1};
	struct client_transfer t = {
		.verb = "downloading", .subject = name, .noun = noun, .method = "POST"};
	json_auto_t *id = line->n_words > 3 ? json_string_nocheck(line->words[3]) : NULL;
	jsl_autofree char *path = client_path("/functions/", name, route);
	const char *compression = client_compression_of(file);
	int code;

	if (path == NULL || client_transfer_open(&d, "the file") != 0)
		return CLIENT_EXIT_USAGE;
	t.compresses = compression != NULL && strcmp(compression, "gzip") == 0;
	if (!t.compresses && (compression == NULL || strcmp(compression, "none") != 0))
		client_complain("warning: %s will not be compressed; for gzip, end the "
				"name with .gz",
				file);
	client_add_parameter(&path, "instance", id);
	if (isatty(STDERR_FILENO) == 1)
		client_complain("%s: %s", name, activity);
	code = client_transfer_receive(c, &t, path, &d);
	if (code == 0 && d.path != NULL)
		client_complain("saved a %s of %s in %s (%.1f MB)", noun, name, file,
				client_transfer_mb(&t));
	return code;
}

int client_heap_dump(const struct client *c, const struct client_line *line)
{
	return capture(c, line, "heap dump", "/heap-dump", "dumping the heap");
}

int client_profile(const struct client *c, const struct client_line *line)
{
	const json_t *option = client_option(line, "seconds");
	long long seconds = option != NULL ? json_integer_value(option) : PROFILE_SECONDS;
	jsl_autofree char *route = client_format("/profile?seconds=%lld", seconds);
	jsl_autofree char *activity = client_format("recording for %lld s", seconds);

	if (seconds < 1 || seconds > JSL_CAPTURE_SECONDS_MAX) {
		client_complain("--seconds must be from 1 to %d, not %lld",
				JSL_CAPTURE_SECONDS_MAX, seconds);
		return CLIENT_EXIT_USAGE;
	}
	return capture(c, line, "profile", route, activity);
}
