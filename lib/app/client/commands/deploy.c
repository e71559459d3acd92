/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client deploy, update and rollback, which make a new version of a function. deploy
 * replaces the settings of the version (PUT), and update changes only what it names
 * (PATCH). Both may retry, because storing the same version again changes nothing. A
 * rollback is sent once, because a second one would undo the first.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/client/api/functions.h"
#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/settings.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/consent.h"
#include "app/client/commands/deploy.h"
#include "app/client/input/body.h"
#include "app/client/input/dependencies.h"
#include "app/client/input/env.h"
#include "app/client/input/statement.h"
#include "app/client/output/changes.h"
#include "app/client/output/deployment.h"
#include "app/client/output/snapshot.h"
#include "app/client/project/stale.h"
#include "base/cleanup.h"

#define SLOW_START_S 3 /* from this startup time on, deploy suggests hibernation */

/* A deployment that replaces the whole version. All members are borrowed. */
struct replacement {
	const struct client_resolved *resolved;
	const char *path;     /* of the function */
	const json_t *before; /* its description; NULL if it is new or unknown */
};

static bool uses_project_file(const struct replacement *replacement)
{
	return replacement->resolved->file.json != NULL;
}

static bool has(const json_t *request, const char *field)
{
	return json_object_get(request, field) != NULL;
}

/* The archive enters the request only with its upload. */
static bool has_code(const struct client_body *body)
{
	return has(body->json, "sources") || body->project.has_archive;
}

/* ---- reading the command line ---- */

static int check_name(const struct client_line *line)
{
	const char *command = line->words[0], *name = line->words[1];

	if (client_ends_with(name, ".java") ||
	    (line->n_words == 2 && client_is_archive(name))) {
		client_complain("%s needs a name before the files, as in: %s tax %s",
				command, command, name);
		return CLIENT_EXIT_USAGE;
	}
	return 0;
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
	if (client_body_init(body, line, 2) != 0 ||
	    client_body_add_args(body, line) != 0 ||
	    client_statement_add(body->json, line) != 0)
		return CLIENT_EXIT_USAGE;
	return add_env(body, line);
}

/* The fields (given) of the request, including the JDK, which travels in a header. */
static json_t *all_fields(const struct client_body *body, const struct client_line *line)
{
	json_t *fields = json_copy(body->json);

	if (client_option(line, "jdk") != NULL)
		json_object_set(fields, "jdk", client_option(line, "jdk"));
	return fields;
}

/* A version that lacks its JDBC driver would compile, and replace a working version. */
static int check_dependencies(const struct client_body *body, const json_t *stored)
{
	if (!body->has_unresolved_deps || !client_dependencies_are_in(stored))
		return 0;
	client_complain("nothing was stored, because the current version uses //DEPS; "
			"fix the error above, or add --no-deps");
	return CLIENT_EXIT_USAGE;
}

static int check_volume(const struct client *c, const struct client_line *line)
{
	jsl_autofree char *path = client_path("/volumes/", line->words[1], "");
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {0};
	json_auto_t *volume = NULL;

	if (client_option(line, "volume") == NULL)
		return 0;
	client_send(c, (struct client_request){.path = path}, NULL, &retry, &reply);
	if (reply.status != 200 && reply.status != 404)
		return client_problem(c, &reply, line->words[1]);
	volume = client_reply_json(&reply);
	return client_settings_check_volume(line, client_string(volume, "path", NULL));
}

/* ---- sending ---- */

/* What probably keeps a silent server from becoming ready, or NULL. */
static const char *hint_for(const json_t *request)
{
	if (*client_string(request, "health_path", "") == '/')
		return "still waiting for a 2xx response from the server; check "
		       "--health-path, and --port if the server ignores $PORT";
	if (json_is_true(json_object_get(request, "server")) && !has(request, "port"))
		return "still waiting for the server to respond on $PORT; if it has a "
		       "fixed port other than 8080, add --port";
	return NULL;
}

static int refuse_old_gateway(const struct client *c, const char *action,
			      const char *remedy)
{
	client_complain("%s: only a gateway of 0.4 or later can %s; upgrade it, or %s",
			c->gateway, action, remedy);
	return CLIENT_EXIT_CLUSTER;
}

/* Returns false if the changes are unknown, or another deployment has followed. */
static bool print_changes(const struct client *c, const struct replacement *replacement,
			  const json_t *request, const json_t *function)
{
	json_auto_t *after = NULL;

	if (replacement == NULL || !uses_project_file(replacement))
		return false;
	after = client_try_get(c, replacement->path);
	if (!has(after, "request") || !json_equal(json_object_get(after, "version"),
						  json_object_get(function, "version")))
		return false;
	client_changes_print(replacement->before, after, request,
			     !replacement->resolved->has_other_name);
	return true;
}

static int print_outcome(const struct client_rollout *rollout, const json_t *request,
			 const struct client_reply *reply,
			 const struct client_project *project,
			 const struct replacement *replacement)
{
	json_auto_t *function = NULL;

	if (reply->status >= 400)
		return client_deployment_print_refusal(rollout, reply, project);
	function = client_answer(rollout->client, reply, rollout->name, "version");
	if (function == NULL)
		return CLIENT_EXIT_CLUSTER;
	if (!rollout->client->json &&
	    !print_changes(rollout->client, replacement, request, function))
		client_deployment_print_effect(request, function, reply->status == 201);
	return client_deployment_print(rollout->client, request, function);
}

/* Only the response shows whether the code needs --handler. */
static void print_lost_handler(const json_t *replaced, const json_t *function)
{
	const char *handler = client_string(replaced, "handler", NULL);

	if (handler != NULL &&
	    strcmp(client_string(function, "kind", ""), "program") == 0)
		client_complain(
			"%s is now a program; the previous version had --handler %s",
			client_string(function, "name", ""), handler);
}

static void explain_replacement(const struct replacement *replacement,
				const struct client_reply *reply)
{
	json_auto_t *response = client_reply_json(reply);

	print_lost_handler(json_object_get(replacement->before, "request"), response);
	client_resolved_explain(replacement->resolved,
				client_string(response, "detail", ""));
}

/* The startup time of a new version is the age of its instance. 0: it is unknown. */
static long long get_start_s(const struct client *c, const char *name, json_int_t version)
{
	jsl_autofree char *rest = client_format("@%lld/instances", (long long)version);
	jsl_autofree char *path = client_path("/functions/", name, rest);
	json_auto_t *response = client_try_get(c, path);
	const json_t *first = json_array_get(json_object_get(response, "instances"), 0);

	return json_integer_value(json_object_get(first, "age_ms")) / 1000;
}

/* For a version that scales to zero. A gateway without hibernation omits the field. */
static void suggest_hibernation(const struct client *c, const char *name,
				const json_t *request, const struct client_reply *reply,
				bool uses_file)
{
	json_auto_t *function = client_reply_json(reply);
	jsl_autofree char *command =
		client_format("use: jsl-client update %s --hibernate", name);
	long long start_s;

	if (c->json || reply->status != 201 || has(request, "hibernate") ||
	    !json_is_false(json_object_get(function, "hibernate")) ||
	    json_integer_value(json_object_get(function, "min_instances")) > 0)
		return;
	start_s = get_start_s(c, name,
			      json_integer_value(json_object_get(function, "version")));
	if (start_s >= SLOW_START_S)
		client_complain("%s took %lld s to start; to avoid that wait after idle "
				"periods, %s",
				name, start_s,
				uses_file ? "add \"hibernate\": true to jsl.json"
					  : command);
}

/* A function that is no application could not have the field. */
static void suggest_extraction(const struct client *c, const struct client_body *body,
			       const struct client_reply *reply, bool uses_file)
{
	json_auto_t *function = client_reply_json(reply);

	if (c->json || reply->status != 201 || has(body->json, "extract") ||
	    !json_is_true(json_object_get(function, "application")) ||
	    strcmp(client_string(function, "kind", "program"), "program") == 0 ||
	    !client_archive_is_extractable(&body->archive))
		return;
	client_complain("a Spring Boot jar starts faster in its extracted layout; to use "
			"it, add %s",
			uses_file ? "\"extract\": true to jsl.json" : "--extract");
}

/* @replacement is NULL if the request changes only what it names. */
static int store(const struct client *c, const char *method, const char *name,
		 struct client_body *body, const struct replacement *replacement)
{
	client_autorollout struct client_rollout rollout = {
		.client = c, .name = name, .hint = hint_for(body->json)};
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/functions/", name, "");
	struct client_retry retry = {0};
	int r = client_body_upload(body, c);
	time_t sent_s = client_now_s();

	if (r != 0)
		return r;
	client_body_send(body, c, client_rollout_request(&rollout, method, path), &retry,
			 &reply);
	if (reply.status == 405 && strcmp(method, "PATCH") == 0)
		return refuse_old_gateway(c, "change single settings",
					  "use deploy with the code and all options");
	r = print_outcome(&rollout, body->json, &reply, &body->project, replacement);
	if (replacement != NULL) {
		explain_replacement(replacement, &reply);
		suggest_extraction(c, body, &reply, uses_project_file(replacement));
	}
	if (strcmp(method, "PUT") == 0 && client_now_s() - sent_s >= SLOW_START_S)
		suggest_hibernation(c, name, body->json, &reply,
				    replacement != NULL &&
					    uses_project_file(replacement));
	if (reply.status == 422)
		client_archive_explain(&body->archive, reply.data);
	return r;
}

/* ---- update ---- */

/* The fields (given) of the newest version without @resets; NULL after an error message.
 */
static json_t *get_kept_fields(const struct client *c, const char *name, const char *path,
			       json_t *resets)
{
	json_auto_t *function = client_get(c, path, name, "version");
	json_t *kept = json_object_get(function, "request"), *value;
	const char *field;

	if (function != NULL && kept == NULL)
		client_complain("%s: only its owner and administrators can update it",
				name);
	json_object_foreach(resets, field, value)
	{
		json_object_del(kept, field);
	}
	return json_incref(kept);
}

/* How local files are read and packed depends on the settings that stay. */
static int read_update(const struct client *c, struct client_line line, const char *path,
		       struct client_body *body)
{
	json_auto_t *options = json_copy(line.options);
	json_auto_t *resets = json_object();
	json_auto_t *kept = NULL;

	if (client_settings_add_resets(resets, &line) != 0)
		return CLIENT_EXIT_USAGE;
	if (line.n_words > 2 || client_option(&line, "cases") != NULL) {
		kept = get_kept_fields(c, line.words[1], path, resets);
		if (kept == NULL)
			return CLIENT_EXIT_CLUSTER;
	}
	line.options = options;
	line.kept = kept;
	if (line.n_words > 2)
		client_archive_keep_layout(&line, line.words[2]);
	if (read_function(body, &line) != 0 || check_dependencies(body, kept) != 0)
		return CLIENT_EXIT_USAGE;
	/* The cluster cannot tell a self-contained jar from a zip with the main jar. */
	if (has_code(body) && has(kept, "main_jar") && !has(body->json, "main_jar"))
		json_object_set_new(body->json, "main_jar", json_null());
	return client_settings_add_resets(body->json, &line);
}

int client_update(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1];
	client_autobody struct client_body body = {0};
	jsl_autofree char *path = client_function_path(line, "");
	json_auto_t *fields = NULL;
	int r;

	if (path == NULL || check_name(line) != 0)
		return CLIENT_EXIT_USAGE;
	r = check_volume(c, line);
	if (r == 0)
		r = read_update(c, *line, path, &body);
	if (r != 0)
		return r;
	fields = all_fields(&body, line);
	if (has_code(&body) || client_has_version_settings(fields) ||
	    client_has_shared_settings(fields) || has(fields, "force"))
		return store(c, "PATCH", name, &body, NULL);
	client_complain(
		"update needs new code or a setting, as in: update %s --memory-mb 512",
		name);
	return CLIENT_EXIT_USAGE;
}

/* ---- deploy ---- */

/* A script is never asked. */
static bool confirm_end_of(const char *field, const char *kind, const char *name)
{
	if (!client_is_interactive())
		return true;
	client_complain("without --%s, %s will no longer run as a %s", field, name, kind);
	return client_confirm("Deploy anyway?");
}

/*
 * Gets the function (given; NULL if it is new or unknown) that a deployment replaces.
 * Returns 0, or an exit code after an error message: a passing failure must not skip the
 * questions about a project, or drop the settings that --name keeps.
 */
static int get_replaced(const struct client *c, const struct client_resolved *resolved,
			const char *path, json_t **ret_function)
{
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {0};

	if (!resolved->has_other_name &&
	    (resolved->file.json == NULL || !client_is_interactive())) {
		*ret_function = client_try_get(c, path);
		return 0;
	}
	client_send(c, (struct client_request){.path = path}, NULL, &retry, &reply);
	if (reply.status != 200 && reply.status != 404)
		return client_problem(c, &reply, resolved->line.words[1]);
	*ret_function = reply.status == 200 ? client_reply_json(&reply) : NULL;
	return 0;
}

static bool is_confirmed(const struct client *c, const struct replacement *replacement,
			 const json_t *fields)
{
	const struct client_resolved *resolved = replacement->resolved;
	const json_t *replaced = json_object_get(replacement->before, "request");
	bool ends_server = json_is_true(json_object_get(replaced, "server")) &&
			   !has(fields, "server") && !has(fields, "handler") &&
			   !has(resolved->file.json, "server");
	bool ends_service = json_is_true(json_object_get(replaced, "background")) &&
			    !has(fields, "background") && !has(fields, "handler") &&
			    !has(resolved->file.json, "background");

	if (uses_project_file(replacement) &&
	    !client_consent_to_project(c, resolved, replacement->before, fields))
		return false;
	if (ends_server)
		return confirm_end_of("server", "server", resolved->line.words[1]);
	return !ends_service || confirm_end_of("background", "background service",
					       resolved->line.words[1]);
}

static int replace_version(const struct client *c, const struct client_resolved *resolved,
			   const char *path, struct client_body *body)
{
	json_auto_t *function = NULL, *fields = NULL;
	int r = get_replaced(c, resolved, path, &function);
	const struct replacement replacement = {resolved, path, function};
	const struct jsl_project_deployment deployment =
		client_resolved_deployment(resolved, function);
	const char *name = resolved->line.words[1];
	const json_t *replaced = json_object_get(function, "request");

	if (r != 0)
		return r;
	if (resolved->has_other_name)
		jsl_project_adapt(&deployment, body->json);
	fields = all_fields(body, &resolved->line);
	if (check_dependencies(body, replaced) != 0)
		return CLIENT_EXIT_USAGE;
	if (!uses_project_file(&replacement) &&
	    client_settings_print_resets(replaced, fields) > 0)
		client_complain(
			"to keep the settings of %s, use update instead of deploy", name);
	if (!is_confirmed(c, &replacement, fields)) {
		client_complain("%s is unchanged", name);
		return EXIT_FAILURE;
	}
	return store(c, "PUT", name, body, &replacement);
}

static int deploy(const struct client *c, const struct client_resolved *resolved)
{
	const struct client_line *line = &resolved->line;
	const char *name = line->words[1];
	client_autobody struct client_body body = {0};
	jsl_autofree char *path = client_path("/functions/", name, "");
	json_auto_t *fields = NULL;
	int r;

	if (path == NULL || check_name(line) != 0)
		return CLIENT_EXIT_USAGE;
	r = read_function(&body, line) != 0 ? CLIENT_EXIT_USAGE : check_volume(c, line);
	if (r != 0) {
		client_resolved_explain(resolved, client_last_complaint());
		return r;
	}
	fields = all_fields(&body, line);
	/* The tests of a task make a complete version, even without a solution. */
	if (has_code(&body) || has(fields, "cases") || has(fields, "support"))
		return replace_version(c, resolved, path, &body);
	if (client_has_version_settings(fields))
		return store(c, "PATCH", name, &body, NULL);
	if (client_has_shared_settings(fields))
		return store(c, "PUT", name, &body, NULL);
	client_complain("deploy needs a file behind the name, as in: deploy %s Tax.java",
			name);
	if (client_in_project())
		client_complain("to deploy the project in jsl.json, leave out the name");
	return CLIENT_EXIT_USAGE;
}

int client_deploy_once(const struct client *c, const struct client_resolved *resolved)
{
	struct client with_jdk = *c;

	with_jdk.jdk = client_string(resolved->line.options, "jdk", NULL);
	client_warn_of_stale_artifact(&resolved->line, resolved->file.json != NULL);
	return deploy(&with_jdk, resolved);
}

int client_deploy(const struct client *c, const struct client_line *line)
{
	client_autoresolved struct client_resolved resolved = {0};

	if (client_resolve_deploy(&resolved, line) != 0)
		return CLIENT_EXIT_USAGE;
	return client_deploy_once(c, &resolved);
}

/* ---- rollback ---- */

static void mention_snapshot(const struct client *c, const char *name,
			     const struct client_reply *reply)
{
	json_auto_t *function = client_reply_json(reply);

	if (json_object_get(function, "volume") != NULL)
		client_snapshot_print_for_rollback(
			c, name,
			json_integer_value(json_object_get(function, "restored")));
}

int client_rollback(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1];
	client_autorollout struct client_rollout rollout = {.client = c, .name = name};
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_function_path(line, "/rollback");
	json_auto_t *body = client_option_fields(line);
	int r;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	if (line->n_words == 3 &&
	    json_object_set_new(body, "version",
				client_function_version(line, line->words[2])) != 0)
		return client_usage("a version is a number, as in: rollback tax 3");
	client_send(c, client_rollout_request(&rollout, "POST", path), body, NULL,
		    &reply);
	if (client_lacks_route(&reply))
		return refuse_old_gateway(c, "roll back", "deploy the older code again");
	r = print_outcome(&rollout, body, &reply, NULL, NULL);
	if (r == 0)
		mention_snapshot(c, name, &reply);
	if (reply.status == 404 && line->n_words == 2 &&
	    name[strspn(name, "0123456789")] == '\0')
		client_complain("to choose a version, name the function too: jsl-client "
				"rollback NAME %s",
				name);
	if (client_in_doubt(&reply))
		client_complain(
			"before you try again, check whether the rollback has added "
			"a version: jsl-client functions %s",
			name);
	return r;
}
