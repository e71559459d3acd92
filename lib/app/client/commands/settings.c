/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client env, schedule and alias: they show or change a function without a new
 * version. A repeated change has the same effect, so they may repeat their requests.
 */

#include "config.h"

#include "app/client/api/functions.h"
#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/schedules.h"
#include "app/client/input/env.h"
#include "app/client/output/deployment.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"

static bool deletes(const struct client_line *line)
{
	return client_option(line, "delete") != NULL;
}

static bool forces(const struct client_line *line)
{
	return client_option(line, "force") != NULL;
}

/* The body (given) that sets @field to @value, with the options that are fields. NULL:
 * there is nothing to change. */
static json_t *change_of(const struct client_line *line, const char *field, json_t *value)
{
	json_t *zone = client_option(line, "time-zone");

	if (value == NULL && zone == NULL)
		return NULL;
	return json_pack("{s:O*,s:O*,s:O*}", field, value, "time_zone", zone, "force",
			 client_option(line, "force"));
}

static json_t *answer_of(const struct client *c, const struct client_reply *reply,
			 const char *name, const char *field)
{
	if (reply->status != 404)
		return client_answer(c, reply, name, field);
	(void)client_problem_since(c, reply, name, "0.3");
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
	return answer_of(c, &reply, name, field);
}

/* Prints @field of @function with @print. @function is NULL after an error message. */
static int print_setting(const struct client *c, const struct client_line *line,
			 const json_t *function, const char *field,
			 void (*print)(const struct client *c, const json_t *function))
{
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
		print(c, function);
	return client_flush();
}

/* Sets @field of the function to @value, unless that is NULL, and prints it. */
static int change_and_print(const struct client *c, const struct client_line *line,
			    const char *field, json_t *value,
			    void (*print)(const struct client *c, const json_t *function))
{
	jsl_autofree char *path = client_function_path(line, "");
	json_auto_t *body = change_of(line, field, value);
	json_auto_t *function = NULL;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	function = ask(c, line->words[1], path, body, "version");
	return print_setting(c, line, function, field, print);
}

/* ---- env ---- */

static void print_names(const struct client *c, const json_t *function)
{
	const json_t *names = json_object_get(function, "env");

	(void)c;
	for (size_t i = 0; i < json_array_size(names); i++)
		if (json_is_string(json_array_get(names, i)))
			client_print_inline(json_string_value(json_array_get(names, i)),
					    "\n");
}

/* The start has failed, or the cluster cannot try it: it is old, busy or has no worker.
 */
static bool has_failed_check(const struct client_reply *reply)
{
	return reply->status == 422 || reply->status == 405 || reply->status == 429 ||
	       reply->status >= 500;
}

static void warn_of_failed_check(const struct client_rollout *rollout,
				 const struct client_reply *reply)
{
	json_auto_t *problem = client_reply_json(reply);
	const json_t *job = json_object_get(problem, "job");

	if (reply->status != 422 || job == NULL) {
		client_complain(
			"warning: cannot check that %s starts with these variables: %s",
			rollout->name,
			client_string(problem, "detail",
				      "the gateway has refused the check"));
		return;
	}
	client_rollout_print_failure(rollout, job, NULL);
	client_complain("warning: %s does not start with these variables; once they are "
			"stored, calls fail unless an old instance is still running",
			rollout->name);
}

/*
 * A rollout checks the values, and replaces even a sleeping instance. Values that fail
 * can still be stored, because a script may set a user name and its password one by one.
 */
static int roll_out_env(const struct client *c, const struct client_line *line,
			json_t *env)
{
	const char *name = line->words[1];
	client_autorollout struct client_rollout rollout = {.client = c, .name = name};
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_function_path(line, "");
	json_auto_t *body = change_of(line, "env", env);
	struct client_retry retry = {0};

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	client_send(c, client_rollout_request(&rollout, "PATCH", path), body, &retry,
		    &reply);
	if (!has_failed_check(&reply)) {
		json_auto_t *function = answer_of(c, &reply, name, "version");

		return print_setting(c, line, function, "env", print_names);
	}
	warn_of_failed_check(&rollout, &reply);
	if (client_may_continue("Store them anyway?"))
		return change_and_print(c, line, "env", env, print_names);
	client_complain("%s is unchanged", name);
	return EXIT_FAILURE;
}

int client_env(const struct client *c, const struct client_line *line)
{
	int (*add)(json_t *, const char *) =
		deletes(line) ? client_env_add_removal : client_env_add_word;
	json_auto_t *env = json_object();

	if (deletes(line) && line->n_words == 2)
		return client_usage("env --delete needs the names of variables");
	if (client_env_add_options(env, line) != 0)
		return CLIENT_EXIT_USAGE;
	for (size_t i = 2; i < line->n_words; i++)
		if (add(env, line->words[i]) != 0)
			return CLIENT_EXIT_USAGE;
	if (forces(line) && json_object_size(env) == 0)
		return client_usage("env --force needs variables to set or delete");
	if (!forces(line) && json_object_size(env) > 0)
		return roll_out_env(c, line, env);
	return change_and_print(c, line, "env", json_object_size(env) > 0 ? env : NULL,
				print_names);
}

/* ---- schedule ---- */

static void print_schedule(const struct client *c, const json_t *function)
{
	const char *schedule = client_string(function, "schedule", NULL);
	const char *next = client_string(function, "next_run", NULL);
	const char *zone = client_string(function, "time_zone", NULL);
	const json_t *first =
		json_array_get(json_object_get(function, "schedule_status"), 0);

	if (schedule == NULL && first == NULL) {
		client_complain("%s has no schedule",
				client_string(function, "name", ""));
		return;
	}
	if (schedule != NULL)
		client_print_inline(schedule, "\n");
	client_schedules_print(c, function);
	(void)fflush(stdout);
	if (zone != NULL)
		client_complain("the time zone is %s", zone);
	if (next != NULL)
		client_complain("the next run is at %.*sZ", CLIENT_DATE_LEN, next);
	if (next != NULL || client_string(first, "next_run", NULL) != NULL)
		return;
	if (json_is_true(json_object_get(function, "key_deleted")))
		client_complain("no run is planned: the owner's key is deleted; transfer "
				"the function with deploy --owner");
	else
		client_complain("no run is planned: the owner's key needs --hosting");
}

/* Like ask(), but it leaves the warnings to the change that follows. */
static json_t *get_quietly(const struct client *c, const char *name, const char *path)
{
	json_t *function = client_try_get(c, path);

	return function != NULL ? function : ask(c, name, path, NULL, "version");
}

static int change_schedules(const struct client *c, const struct client_line *line,
			    json_t *item)
{
	jsl_autofree char *path = client_function_path(line, "");
	json_auto_t *before = NULL, *list = NULL, *body = NULL, *after = NULL;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	before = get_quietly(c, line->words[1], path);
	list = before != NULL ? client_schedules_change(before, item) : NULL;
	if (list == NULL)
		return CLIENT_EXIT_CLUSTER;
	body = change_of(line, "schedules", list);
	after = ask(c, line->words[1], path, body, "version");
	return print_setting(c, line, after, "schedule", print_schedule);
}

int client_schedule(const struct client *c, const struct client_line *line)
{
	json_auto_t *value = deletes(line) ? json_null() : NULL;
	json_auto_t *item = NULL;

	if (line->n_words == 3 && deletes(line))
		return client_usage("schedule takes either a time or --delete");
	if (client_option(line, "time-zone") != NULL && deletes(line))
		return client_usage("schedule takes either --time-zone or --delete");
	if (line->n_words == 3) {
		value = json_string(line->words[2]);
		if (value == NULL)
			return client_usage("a schedule must be text in UTF-8");
	}
	if (client_schedule_item(line, &item) != 0)
		return CLIENT_EXIT_USAGE;
	if (item != NULL)
		return change_schedules(c, line, item);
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

static int print_target(const struct client *c, const char *name, const json_t *alias)
{
	char number[CLIENT_ID_MAX];

	if (c->json) {
		client_print_json(c, alias);
	} else {
		client_print_inline(name, "@");
		client_print_inline(
			client_id_text(json_object_get(alias, "version"), number), "\n");
	}
	return client_flush();
}

static int show_alias(const struct client *c, const char *name, const char *path)
{
	json_auto_t *alias = ask(c, name, path, NULL, "version");

	return alias != NULL ? print_target(c, name, alias) : CLIENT_EXIT_CLUSTER;
}

static int move_alias(const struct client *c, const struct client_line *line,
		      const char *path)
{
	const char *name = line->words[1];
	client_autorollout struct client_rollout rollout = {.client = c, .name = name};
	client_autoreply struct client_reply reply = {0};
	json_auto_t *version = client_function_version(line, line->words[3]);
	json_auto_t *body = change_of(line, "version", version);
	json_auto_t *alias = NULL;
	struct client_retry retry = {0};

	if (version == NULL)
		return client_usage("a version is a number, as in: alias tax prod 3");
	client_send(c, client_rollout_request(&rollout, "PUT", path), body, &retry,
		    &reply);
	if (reply.status == 422)
		return client_deployment_print_refusal(&rollout, &reply, NULL);
	alias = answer_of(c, &reply, name, "version");
	return alias != NULL ? print_target(c, name, alias) : CLIENT_EXIT_CLUSTER;
}

int client_alias(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1];
	jsl_autofree char *list =
		client_function_path(line, line->n_words > 2 ? "/aliases/" : "/aliases");
	jsl_autofree char *path = NULL;

	if (list == NULL)
		return CLIENT_EXIT_USAGE;
	if (forces(line) && line->n_words != 4)
		return client_usage("alias --force needs an alias and a version");
	if (deletes(line) && line->n_words != 3)
		return client_usage(
			"alias --delete takes a function and one of its aliases");
	if (deletes(line))
		return client_delete(c, list, line->words[2]);
	if (line->n_words == 2)
		return list_aliases(c, name, list);
	path = client_path(list, line->words[2], "");
	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	return line->n_words == 4 ? move_alias(c, line, path) : show_alias(c, name, path);
}
