/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A command line that jsl.json completes; see resolve.h. Parent directories are not
 * searched, because a file in a shared directory such as /tmp would then decide which
 * function a command changes.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/project/paths.h"
#include "app/client/project/resolve.h"
#include "base/cleanup.h"
#include "base/util.h"

#define FILE_MAX (1u << 20)

bool client_in_project(void)
{
	return access(JSL_PROJECT_FILE, F_OK) == 0;
}

static void print_message(void *arg, const char *text)
{
	(void)arg;
	client_complain("%s", text);
}

int client_project_parse(struct jsl_project_file *f, struct jsl_bytes text)
{
	f->on_message = print_message;
	if (jsl_project_file_parse(f, text) != 0 || jsl_project_fields_check(f) != 0)
		return CLIENT_EXIT_USAGE;
	return 0;
}

static int read_file(struct jsl_project_file *f)
{
	jsl_autofree char *data = NULL;
	size_t len = 0;

	if (!client_path_is_inside(JSL_PROJECT_FILE)) {
		client_complain(JSL_PROJECT_FILE
				" must be a regular file inside the project");
		return CLIENT_EXIT_USAGE;
	}
	if (client_input_read(JSL_PROJECT_FILE, "a project file", FILE_MAX, &data,
			      &len) != 0)
		return CLIENT_EXIT_USAGE;
	return client_project_parse(f, (struct jsl_bytes){data, len});
}

static void init(struct client_resolved *r, const struct client_line *typed)
{
	r->typed = typed;
	r->line = *typed;
	r->line.options = json_copy(typed->options);
}

/* Reads the file, and begins the words with the command and the NAME. */
static int begin_words(struct client_resolved *r)
{
	json_t *typed = client_option(r->typed, "name"), *own;

	if (read_file(&r->file) != 0)
		return CLIENT_EXIT_USAGE;
	own = json_object_get(r->file.json, "name");
	r->has_other_name = typed != NULL && !json_equal(typed, own);
	r->words = json_pack("[s,O]", r->typed->words[0], typed != NULL ? typed : own);
	return 0;
}

/* Lets the line refer to the words, and to @args unless that is NULL. */
static void end_words(struct client_resolved *r, json_t *args)
{
	size_t n;

	r->line.n_words = json_array_size(r->words);
	(void)json_array_extend(r->words, args);
	n = json_array_size(r->words);
	r->argv = client_alloc((n + 1) * sizeof(*r->argv));
	for (size_t i = 0; i < n; i++)
		r->argv[i] = client_format(
			"%s", json_string_value(json_array_get(r->words, i)));
	r->argv[n] = NULL;
	r->line.words = r->argv;
	if (args != NULL) {
		r->line.args = r->argv + r->line.n_words;
		r->line.n_args = json_array_size(args);
	}
}

void client_resolved_deinit(struct client_resolved *r)
{
	for (size_t i = 0; r->argv != NULL && r->argv[i] != NULL; i++)
		free(r->argv[i]);
	free(r->argv);
	json_decref(r->words);
	jsl_project_file_deinit(&r->file);
	client_line_deinit(&r->line);
}

/* ---- deploy ---- */

/* The value of @field in the file; NULL if there is none, or the command line has one. */
static json_t *value_in_use(const struct client_resolved *r,
			    const struct jsl_project_field *field)
{
	if (field->option != NULL && client_option(r->typed, field->option) != NULL)
		return NULL;
	return jsl_project_field_value(field, r->file.json);
}

static int add_field(struct client_resolved *r, const struct jsl_project_field *field)
{
	json_t *value = value_in_use(r, field);
	json_auto_t *paths = NULL;

	if (value == NULL || jsl_project_field_is_off(field, value))
		return 0;
	if (jsl_project_field_has_paths(field)) {
		paths = client_paths_find(&r->file, field);
		if (paths == NULL)
			return CLIENT_EXIT_USAGE;
		value = field->type == JSL_PROJECT_PATH ? json_array_get(paths, 0)
							: paths;
	}
	if (field->option != NULL)
		json_object_set(r->line.options, field->option, value);
	else if (strcmp(field->name, "artifact") == 0)
		json_array_extend(r->words, value);
	return 0;
}

int client_resolve_deploy(struct client_resolved *r, const struct client_line *typed)
{
	init(r, typed);
	if (client_option(typed, "name") != NULL &&
	    (typed->n_words > 1 || !client_in_project()))
		return client_usage(
			"--name is for a project with a jsl.json, and takes no further "
			"arguments; otherwise deploy as in: deploy tax Tax.java");
	if (typed->n_words > 1)
		return 0;
	if (!client_in_project())
		return client_usage(
			"deploy needs a name and a file, as in: deploy tax Tax.java, "
			"or a jsl.json in this directory, which jsl-client init "
			"creates");
	if (begin_words(r) != 0)
		return CLIENT_EXIT_USAGE;
	for (const struct jsl_project_field *field = jsl_project_fields;
	     field->name != NULL; field++)
		if (add_field(r, field) != 0)
			return CLIENT_EXIT_USAGE;
	end_words(r, typed->n_args == 0 ? json_object_get(r->file.json, "args") : NULL);
	return 0;
}

struct jsl_project_deployment client_resolved_deployment(const struct client_resolved *r,
							 const json_t *function)
{
	return (struct jsl_project_deployment){&r->file, r->line.words[1], function,
					       r->typed->options};
}

void client_resolved_explain(const struct client_resolved *r, const char *detail)
{
	const struct jsl_project_deployment d = client_resolved_deployment(r, NULL);

	jsl_project_explain(&d, detail);
}

/* ---- other commands ---- */

/* undeploy is missing here on purpose. logs and functions mean something else without a
 * NAME. */
static bool lacks_name(const struct client_line *line)
{
	static const char *const commands[] = {
		"alias",    "call",    "env",	  "exec",    "instances",
		"password", "regrade", "restart", "results", "rollback",
		"schedule", "threads", "update",  "volume"};

	/* These arguments cannot be mistaken for a name. */
	if (line->n_words > 1)
		return (client_command_is(line, "call") &&
			strspn(line->words[1], "/?") > 0) ||
		       (client_command_is(line, "env") &&
			strchr(line->words[1], '=') != NULL) ||
		       (client_command_is(line, "schedule") &&
			(strchr(line->words[1], ' ') != NULL ||
			 line->words[1][0] == '@'));
	for (size_t i = 0; i < JSL_COUNT(commands); i++)
		if (client_command_is(line, commands[i]))
			return true;
	return false;
}

int client_resolve_name(struct client_resolved *r, const struct client_line *typed)
{
	init(r, typed);
	if (!lacks_name(typed) || !client_in_project())
		return 0;
	if (begin_words(r) != 0)
		return CLIENT_EXIT_USAGE;
	for (size_t i = 1; i < typed->n_words; i++)
		json_array_append_new(r->words, json_string_nocheck(typed->words[i]));
	end_words(r, NULL);
	return 0;
}
