/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client health: the problems of the cluster, and an exit code for monitors.
 * Warnings about functions change that code only with --strict.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/health.h"
#include "base/util.h"

#define PATIENCE_S 30 /* the gateway answers at once, unless its machine is stalled */

/* The exit code for the answer @health; -1 if it is no such answer. */
static int code_of(const json_t *health)
{
	static const char *const statuses[] = {"ok", "degraded", "down"};

	if (!json_is_array(json_object_get(health, "problems")))
		return -1;
	for (size_t i = 0; i < JSL_COUNT(statuses); i++)
		if (strcmp(client_string(health, "status", ""), statuses[i]) == 0)
			return (int)i;
	return -1;
}

json_t *client_health_fetch(const struct client *c, const char *path,
			    struct client_reply *ret_reply)
{
	json_auto_t *health = NULL;

	client_send(c, (struct client_request){.path = path, .timeout_s = PATIENCE_S},
		    NULL, NULL, ret_reply);
	if (ret_reply->status != 200 && ret_reply->status != 503)
		return NULL;
	health = client_reply_json(ret_reply);
	if (code_of(health) < 0 || (ret_reply->status == 503 && code_of(health) == 0))
		return NULL;
	return json_incref(health);
}

void client_health_warn(const json_t *function)
{
	const json_t *problems = json_object_get(function, "problems");

	for (size_t i = 0; i < json_array_size(problems); i++) {
		const json_t *problem = json_array_get(problems, i);

		client_complain("warning: %s: %s", client_string(problem, "code", "?"),
				client_string(problem, "message", ""));
	}
}

static void print_problems(const char *prefix, const json_t *problems)
{
	for (size_t i = 0; i < json_array_size(problems); i++) {
		const json_t *problem = json_array_get(problems, i);

		fputs(prefix, stdout);
		client_print_inline(client_string(problem, "code", "?"), ": ");
		client_print_inline(client_string(problem, "detail", ""), "\n");
	}
}

static void print_health(const json_t *health)
{
	json_int_t omitted =
		json_integer_value(json_object_get(health, "warnings_omitted"));

	client_print_inline(client_string(health, "status", ""), "\n");
	print_problems("", json_object_get(health, "problems"));
	print_problems("warning: ", json_object_get(health, "warnings"));
	if (omitted > 0)
		printf("warning: %lld more; jsl-client functions prints all warnings\n",
		       (long long)omitted);
}

/* An API key may not read the health of the cluster, but that of its own functions. */
static void warn_of_own_functions(const struct client *c)
{
	const struct client_request req = {.path = "/functions", .timeout_s = PATIENCE_S};
	client_autoreply struct client_reply reply = {0};
	json_auto_t *list = NULL;
	const json_t *functions;

	client_send(c, req, NULL, NULL, &reply);
	list = client_reply_json(&reply);
	functions = json_object_get(list, "functions");
	for (size_t i = 0; i < json_array_size(functions); i++)
		client_health_warn(json_array_get(functions, i));
}

int client_health_complain(const struct client *c, const struct client_reply *reply)
{
	if (reply->status != 200)
		return client_problem_since(c, reply, "health", "0.3");
	client_complain("%s: this is not a jsl gateway", c->gateway);
	return CLIENT_EXIT_CLUSTER;
}

static int check_once(const struct client *c, bool is_strict)
{
	client_autoreply struct client_reply reply = {0};
	json_auto_t *health = client_health_fetch(c, "/health", &reply);
	bool has_warnings = json_array_size(json_object_get(health, "warnings")) > 0;

	if (reply.status == 403)
		warn_of_own_functions(c);
	if (health == NULL)
		return client_health_complain(c, &reply);
	if (c->json)
		client_print_json(c, health);
	else
		print_health(health);
	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	return code_of(health) == 0 && is_strict && has_warnings ? 1 : code_of(health);
}

int client_health(const struct client *c, const struct client_line *line)
{
	bool is_watching = client_option(line, "watch") != NULL;
	const char *option = client_option_outside(
		line, CLIENT_COMMON | (is_watching ? CLIENT_WATCH | CLIENT_ALERTS
						   : CLIENT_JSON | CLIENT_STRICT));

	if (option != NULL) {
		client_complain("--%s %s --watch (see health --help)", option,
				is_watching ? "cannot be combined with" : "needs");
		return CLIENT_EXIT_USAGE;
	}
	if (line->n_args > 0 && client_option(line, "run") == NULL)
		return client_usage("the words behind -- are only for --run PROGRAM");
	if (is_watching)
		return client_health_watch(c, line);
	return check_once(c, client_option(line, "strict") != NULL);
}
