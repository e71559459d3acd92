/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client env, schedule and alias: they show or change a function without a new
 * version. A repeated change has the same effect, so they may repeat their requests.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/input/env.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"

#define VERSION_DIGITS 18 /* fit into a json_int_t */

static bool deletes(const struct client_line *line)
{
	return client_option(line, "delete") != NULL;
}

/* The path of the function, and then @rest (given). NULL after an error message. */
static char *function_path(const struct client_line *line, const char *rest)
{
	if (strchr(line->words[1], '@') == NULL)
		return client_path("/functions/", line->words[1], rest);
	client_complain("%s: %s is for the whole function, so name it without a version",
			line->words[1], line->words[0]);
	return NULL;
}

/* GETs @path, or PUTs @body there. Returns the answer (given), which has @field; or NULL
 * after an error message. */
static json_t *ask(const struct client *c, const char *name, const char *path,
		   const json_t *body, const char *field)
{
	client_autoreply struct client_reply reply = {0};
	struct client_request req = {.method = body != NULL ? "PUT" : NULL, .path = path};
	struct client_retry retry = {0};

	client_send(c, req, body, &retry, &reply);
	if (reply.status != 404)
		return client_answer(c, &reply, name, field);
	(void)client_problem_since(c, &reply, name, "0.3");
	return NULL;
}

/* Sets @field of the function to @value, unless that is NULL. Then prints the function
 * with @print. */
static int change_and_print(const struct client *c, const struct client_line *line,
			    const char *field, json_t *value,
			    void (*print)(const json_t *function))
{
	jsl_autofree char *path = function_path(line, "");
	json_auto_t *body = value != NULL ? json_pack("{s:O}", field, value) : NULL;
	json_auto_t *function = NULL;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	function = ask(c, line->words[1], path, body, "version");
	if (function == NULL)
		return CLIENT_EXIT_CLUSTER;
	if (json_object_get(function, field) == NULL) {
		client_complain(
			"%s: only its owner and administrators see its %s, with a "
			"cluster of 0.3 or later",
			line->words[1], field);
		return CLIENT_EXIT_CLUSTER;
	}
	if (c->json)
		client_print_json(c, function);
	else
		print(function);
	return client_flush();
}

/* ---- env ---- */

static void print_names(const json_t *function)
{
	const json_t *names = json_object_get(function, "env");

	for (size_t i = 0; i < json_array_size(names); i++)
		if (json_is_string(json_array_get(names, i)))
			client_print_inline(json_string_value(json_array_get(names, i)),
					    "\n");
}

static int add_removal(json_t *env, const char *name)
{
	if (strchr(name, '=') == NULL && json_object_set_new(env, name, json_null()) == 0)
		return 0;
	client_complain("--delete takes the names of variables, without values");
	return CLIENT_EXIT_USAGE;
}

int client_env(const struct client *c, const struct client_line *line)
{
	int (*add)(json_t *, const char *) =
		deletes(line) ? add_removal : client_env_add_word;
	json_auto_t *env = json_object();

	if (deletes(line) && line->n_words == 2)
		return client_usage("env --delete needs the names of variables");
	if (client_env_add_options(env, line) != 0)
		return CLIENT_EXIT_USAGE;
	for (size_t i = 2; i < line->n_words; i++)
		if (add(env, line->words[i]) != 0)
			return CLIENT_EXIT_USAGE;
	return change_and_print(c, line, "env", json_object_size(env) > 0 ? env : NULL,
				print_names);
}

/* ---- schedule ---- */

static void print_schedule(const json_t *function)
{
	const char *schedule = client_string(function, "schedule", NULL);
	const char *next = client_string(function, "next_run", NULL);

	if (schedule == NULL) {
		client_complain("%s has no schedule",
				client_string(function, "name", ""));
		return;
	}
	client_print_inline(schedule, "\n");
	(void)fflush(stdout);
	if (next != NULL)
		client_complain("the next run is at %.*sZ", CLIENT_DATE_LEN, next);
	else if (json_is_true(json_object_get(function, "key_deleted")))
		client_complain("no run is planned: the owner's key is deleted; transfer "
				"the function with deploy --owner");
	else
		client_complain("no run is planned: the owner's key needs --hosting");
}

int client_schedule(const struct client *c, const struct client_line *line)
{
	json_auto_t *value = deletes(line) ? json_null() : NULL;

	if (line->n_words == 3 && deletes(line))
		return client_usage("schedule takes either a time or --delete");
	if (line->n_words == 3) {
		value = json_string(line->words[2]);
		if (value == NULL)
			return client_usage("a schedule must be text in UTF-8");
	}
	return change_and_print(c, line, "schedule", value, print_schedule);
}

/* ---- alias ---- */

static int print_aliases(const struct client *c, json_t *aliases, const char *name)
{
	struct client_table table = {.columns = {
					     {"ALIAS", "alias", CLIENT_CELL_PLAIN, 0},
					     {"VERSION", "version", CLIENT_CELL_PLAIN, 0},
				     }};
	json_auto_t *rows = json_array();
	const char *alias;
	json_t *version;

	json_object_foreach(aliases, alias, version)
	{
		json_array_append_new(rows,
				      json_pack("{s:s,s:s,s:O}", "name", name, "alias",
						alias, "version", version));
	}
	return client_table_print(c, &table, rows);
}

static int list_aliases(const struct client *c, const char *name, const char *path)
{
	json_auto_t *answer = ask(c, name, path, NULL, "aliases");

	if (answer == NULL)
		return CLIENT_EXIT_CLUSTER;
	return print_aliases(c, json_object_get(answer, "aliases"), name);
}

/* Points the alias at @path to @version, unless that is NULL. Prints NAME@VERSION. */
static int move_alias(const struct client *c, const char *name, const char *path,
		      const char *version)
{
	json_auto_t *body = NULL, *answer = NULL;
	char number[CLIENT_ID_MAX];

	if (version != NULL)
		body = json_pack("{s:I}", "version",
				 (json_int_t)strtoll(version, NULL, 10));
	answer = ask(c, name, path, body, "version");
	if (answer == NULL)
		return CLIENT_EXIT_CLUSTER;
	if (c->json) {
		client_print_json(c, answer);
	} else {
		client_print_inline(name, "@");
		client_print_inline(
			client_id_text(json_object_get(answer, "version"), number), "\n");
	}
	return client_flush();
}

/* The digits of @word, which is VERSION or, as deploy prints it, NAME@VERSION; or NULL.
 */
static const char *version_in(const char *word, const char *name)
{
	size_t len = strlen(name);

	if (strncmp(word, name, len) == 0 && word[len] == '@')
		word += len + 1;
	len = strspn(word, "0123456789");
	return len > 0 && len <= VERSION_DIGITS && word[len] == '\0' ? word : NULL;
}

int client_alias(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1];
	const char *version =
		line->n_words == 4 ? version_in(line->words[3], name) : NULL;
	jsl_autofree char *list =
		function_path(line, line->n_words > 2 ? "/aliases/" : "/aliases");
	jsl_autofree char *path = NULL;

	if (list == NULL)
		return CLIENT_EXIT_USAGE;
	if (deletes(line) && line->n_words != 3)
		return client_usage(
			"alias --delete takes a function and one of its aliases");
	if (deletes(line))
		return client_delete(c, list, line->words[2]);
	if (line->n_words == 2)
		return list_aliases(c, name, list);
	if (line->n_words == 4 && version == NULL)
		return client_usage("a version is a number, as in: alias tax prod 3");
	path = client_path(list, line->words[2], "");
	return path != NULL ? move_alias(c, name, path, version) : CLIENT_EXIT_USAGE;
}
