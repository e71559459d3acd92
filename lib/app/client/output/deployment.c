/* SPDX-License-Identifier: BSD-2-Clause */
/* The outcome of a change to a function; see deployment.h. */

#include "config.h"

#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/api/volumes.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/settings.h"
#include "app/client/output/deployment.h"
#include "app/client/output/result.h"
#include "app/client/output/task.h"
#include "app/client/output/volume.h"
#include "base/cleanup.h"

/* @host may be followed by "=ALIAS". It shares the scheme and the port of the gateway. */
static json_t *url_of_host(const struct client *c, const char *host)
{
	CURLU *url = curl_url();
	char *scheme = NULL, *port = NULL;
	json_t *text = NULL;

	if (host != NULL &&
	    curl_url_set(url, CURLUPART_URL, c->gateway, CURLU_GUESS_SCHEME) ==
		    CURLUE_OK &&
	    curl_url_get(url, CURLUPART_SCHEME, &scheme, 0) == CURLUE_OK) {
		(void)curl_url_get(url, CURLUPART_PORT, &port, 0);
		text = json_sprintf("%s://%.*s%s%s/", scheme, (int)strcspn(host, "="),
				    host, port != NULL ? ":" : "",
				    port != NULL ? port : "");
	}
	curl_free(port);
	curl_free(scheme);
	curl_url_cleanup(url);
	return text;
}

json_t *client_function_urls(const struct client *c, const json_t *function)
{
	const char *path = client_string(function, "path", NULL);
	const char *kind = client_string(function, "kind", "program");
	const json_t *domains = json_object_get(function, "domains");
	size_t len = strlen(c->gateway);
	json_t *urls = json_array();

	if (path == NULL || strcmp(kind, "program") == 0 ||
	    strcmp(kind, "background") == 0)
		return urls;
	while (len > 0 && c->gateway[len - 1] == '/')
		len--;
	json_array_append_new(urls, json_sprintf("%.*s%s", (int)len, c->gateway, path));
	json_array_append_new(urls,
			      url_of_host(c, client_string(function, "host", NULL)));
	for (size_t i = 0; i < json_array_size(domains); i++) {
		const char *domain = json_string_value(json_array_get(domains, i));

		if (domain != NULL && strchr(domain, '=') == NULL)
			json_array_append_new(urls, url_of_host(c, domain));
	}
	return urls;
}

static void print_alias_url(const struct client *c, const char *domain)
{
	const char *alias = domain != NULL ? strchr(domain, '=') : NULL;
	json_auto_t *url = url_of_host(c, domain);

	if (alias != NULL && url != NULL)
		client_complain("and its alias %s at %s", alias + 1,
				json_string_value(url));
}

/* Browsers need a host name: cookies and absolute links do not work below /fn/. */
static void print_urls(const struct client *c, const json_t *request,
		       const json_t *function)
{
	const json_t *domains = json_object_get(function, "domains");
	json_auto_t *urls = client_function_urls(c, function);

	if (json_array_size(urls) == 0)
		return;
	for (size_t i = 0; i < json_array_size(urls); i++)
		client_complain("%s at %s", i == 0 ? "it answers" : "and for browsers",
				json_string_value(json_array_get(urls, i)));
	for (size_t i = 0; i < json_array_size(domains); i++)
		print_alias_url(c, json_string_value(json_array_get(domains, i)));
	/* A gateway that accepts a deployment without a token also accepts such calls. */
	if (c->token != NULL && json_object_get(request, "access") == NULL &&
	    strcmp(client_string(function, "access", ""), "keys") == 0)
		client_complain("callers need an API key; to let anyone call it, use: "
				"jsl-client update %s --access public",
				client_string(function, "name", ""));
}

/* Says whether students can read the cases. A gateway of 0.2 does not tell. */
static void print_use_of_cases(const struct client *c, const json_t *request,
			       const json_t *function)
{
	if (json_is_true(json_object_get(function, "task")))
		client_task_print_deployed(c, function);
	else if (json_object_get(request, "cases") != NULL &&
		 json_is_false(json_object_get(function, "private")) &&
		 strcmp(client_string(function, "access", ""), "owner") != 0)
		client_complain("every key can read these cases; --private hides them");
}

/* The restored code may never have been public before. */
static void print_access_after_rollback(const json_t *function)
{
	const char *name = client_string(function, "name", "");

	if (json_object_get(function, "restored") != NULL &&
	    strcmp(client_string(function, "access", ""), "public") == 0)
		client_complain(
			"%s stays public, because a rollback does not change --access",
			name);
}

/* A new key may have the same name, so the name alone would mislead. */
void client_print_deleted_owner(const json_t *function)
{
	const char *name = client_string(function, "name", "");

	if (json_is_true(json_object_get(function, "key_deleted")))
		client_complain("%s belongs to the deleted key %s; an administrator can "
				"transfer it with: deploy %s --owner KEY",
				name, client_string(function, "key", ""), name);
}

/* NAME@VERSION (given). */
static char *version_name(const json_t *function)
{
	char number[CLIENT_ID_MAX];

	return client_format(
		"%s@%s", client_string(function, "name", ""),
		client_id_text(json_object_get(function, "version"), number));
}

void client_deployment_print_effect(const json_t *request, const json_t *function,
				    bool is_new)
{
	jsl_autofree char *name = version_name(function);
	const json_t *restored = json_object_get(function, "restored");
	char number[CLIENT_ID_MAX];

	if (restored != NULL)
		client_complain("%s %s version %s", name,
				is_new ? "is a copy of" : "already equals",
				client_id_text(restored, number));
	else if (!is_new && client_has_shared_settings(request))
		client_complain("stored the settings; %s stays the newest version", name);
	else if (!is_new && json_is_true(json_object_get(request, "force")))
		client_complain("%s stays the newest version, and all instances restart",
				name);
	else if (!is_new)
		client_complain("%s is up to date", name);
}

int client_deployment_print(const struct client *c, const json_t *request,
			    const json_t *function)
{
	jsl_autofree char *name = version_name(function);

	if (c->json) {
		client_print_json(c, function);
		return client_flush();
	}
	client_print_inline(name, "\n");
	if (client_flush() != 0)
		return CLIENT_EXIT_CLUSTER;
	print_urls(c, request, function);
	print_use_of_cases(c, request, function);
	print_access_after_rollback(function);
	client_print_deleted_owner(function);
	return 0;
}

static int print_compile_error(const struct client *c, const json_t *problem,
			       const char *name, const struct client_project *project)
{
	struct client_project checker = {0};
	json_auto_t *result = json_pack(
		"{s:s,s:O*,s:O*}", "status", jsl_status_str(JSL_STATUS_COMPILE_ERROR),
		"message", json_object_get(problem, "detail"), "diagnostics",
		json_object_get(problem, "diagnostics"));
	int code;

	if (!json_is_true(json_object_get(problem, "checker")))
		return client_result_print(c, result, project, 0, 0);
	if (project != NULL)
		checker.sources = project->checker;
	code = client_result_print(c, result, &checker, 0, 0);
	client_complain("%s: the checker does not compile or has no main(), so nothing "
			"was stored",
			name);
	return code;
}

static void print_fate_of_volume(const struct client *c, const char *name)
{
	json_auto_t *volume = client_volume_try_get(c, name);

	if (volume == NULL)
		return;
	if (json_is_true(json_object_get(volume, "deployed")))
		client_complain("%s: its volume keeps the data from before this release",
				name);
	else
		client_volume_print_kept(name);
}

static int print_failed_start(const struct client_rollout *rollout, const json_t *problem,
			      const struct client_project *project)
{
	const char *name = rollout->name;
	const char *detail = client_string(problem, "detail", "");
	/* V8. The output of the start then names the copy from before. */
	bool keeps_writes = strstr(detail, "volume keeps") != NULL;
	/* The volume of a first deployment is deleted, but may still be listed. */
	bool had_volume = strstr(detail, "its volume") != NULL;
	const json_t *job = json_object_get(problem, "job");

	client_rollout_print_failure(rollout, job, project);
	/* A run reports this status only by its exit code, which is not passed on here.
	 */
	if (client_result_is_plain_exit(job))
		client_complain("%s: %s", name, client_string(job, "message", "exited"));
	/* If a stored version has failed, the detail names it and offers a remedy. */
	if (strstr(detail, "--force") == NULL)
		detail = "the function does not start, so nothing was stored";
	client_complain("%s: %s", name, detail);
	if (had_volume && !keeps_writes)
		print_fate_of_volume(rollout->client, name);
	return EXIT_FAILURE;
}

int client_deployment_print_refusal(const struct client_rollout *rollout,
				    const struct client_reply *reply,
				    const struct client_project *project)
{
	const struct client *c = rollout->client;
	const char *name = rollout->name;
	json_auto_t *problem = client_reply_json(reply);
	const json_t *job = json_object_get(problem, "job");
	const char *code = client_string(problem, "code", "");
	const char *cause = client_string(job, "message", NULL);

	if (strcmp(code, "does_not_compile") == 0)
		return print_compile_error(c, problem, name, project);
	if (reply->status == 422 && job != NULL)
		return print_failed_start(rollout, problem, project);
	if (cause != NULL)
		client_complain("%s: %s", name, cause);
	(void)client_problem(c, reply, name);
	if (strcmp(code, "owner_conflict") == 0)
		client_complain("nothing was stored; add --owner @admin or --owner KEY");
	return CLIENT_EXIT_CLUSTER;
}
