/* SPDX-License-Identifier: BSD-2-Clause */
/* The requests that change API keys; see keys.h. */

#include "config.h"

#include <string.h>

#include "app/client/api/keys.h"
#include "app/client/api/request.h"
#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "base/cleanup.h"

/*
 * The gateway replaces the limits of a key as a whole, so add the stored ones to @limits.
 * A limit of 0 is removed. Returns 0, or an exit code after an error message.
 */
static int merge_limits(const struct client *c, const char *path, const char *name,
			json_t *limits)
{
	client_autoreply struct client_reply reply = {0};
	json_auto_t *key = NULL;
	const char *limit;
	json_t *value;
	void *next;

	client_send(c, (struct client_request){.path = path}, NULL, NULL, &reply);
	if (reply.status != 200 && reply.status != 404)
		return client_problem(c, &reply, name);
	key = client_reply_json(&reply);
	json_object_update_missing(limits, json_object_get(key, "limits"));
	json_object_foreach_safe(limits, next, limit, value)
	{
		if (json_integer_value(value) == 0)
			json_object_del(limits, limit);
	}
	return 0;
}

/* The grant none stands for the empty list. No host or disk can have that name. */
static void expand_none(json_t *grants)
{
	if (json_array_size(grants) == 1 &&
	    strcmp(json_string_value(json_array_get(grants, 0)), "none") == 0)
		json_array_clear(grants);
}

/* A grant is a host, or "*.DOMAIN" for all hosts below that domain (S45). */
static bool is_granted(const char *host, const json_t *grants)
{
	for (size_t i = 0; i < json_array_size(grants); i++) {
		const char *grant = json_string_value(json_array_get(grants, i));

		if (grant[0] == '*' ? client_ends_with(host, grant + 1)
				    : strcmp(host, grant) == 0)
			return true;
	}
	return false;
}

/* Returns whether @function has a domain that @grants do not allow. */
static bool warn_of_lost_domains(const json_t *function, const json_t *grants)
{
	const json_t *domains = json_object_get(function, "domains");
	bool has_warned = false;

	for (size_t i = 0; json_is_string(json_array_get(domains, i)); i++) {
		const char *domain = json_string_value(json_array_get(domains, i));
		jsl_autofree char *host =
			client_format("%.*s", (int)strcspn(domain, "="), domain);

		if (is_granted(host, grants))
			continue;
		client_complain("warning: the function %s loses its domain %s",
				client_string(function, "name", ""), domain);
		has_warned = true;
	}
	return has_warned;
}

/* Returns 0 if the key @name may get @grants, or an exit code after a message. */
static int confirm_domains(const struct client *c, const char *name, const json_t *grants)
{
	json_auto_t *response = client_get(c, "/functions", name, "functions");
	const json_t *functions = json_object_get(response, "functions");
	bool has_warned = false;

	if (response == NULL)
		return CLIENT_EXIT_CLUSTER;
	for (size_t i = 0; i < json_array_size(functions); i++) {
		const json_t *function = json_array_get(functions, i);

		if (strcmp(client_string(function, "key", ""), name) == 0)
			has_warned |= warn_of_lost_domains(function, grants);
	}
	if (!has_warned)
		return 0;
	client_complain(
		"--allow-domain replaces the key's list, so repeat it for each domain to "
		"keep; to restore a lost domain, allow it and use update --domain");
	if (client_may_continue("Change the key anyway?"))
		return 0;
	client_complain("the key %s is unchanged", name);
	return EXIT_FAILURE;
}

int client_key_put(const struct client *c, const char *name, const json_t *fields,
		   json_t **ret_key)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/keys/", name, "");
	struct client_request req = {.method = "PUT", .path = path};
	json_auto_t *body = json_deep_copy(fields);
	json_t *limits = json_object_get(body, "limits");
	json_t *domains = json_object_get(body, "domains");
	int r;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	if (limits != NULL && merge_limits(c, path, name, limits) != 0)
		return CLIENT_EXIT_CLUSTER;
	expand_none(domains);
	expand_none(json_object_get(body, "disks"));
	r = domains != NULL ? confirm_domains(c, name, domains) : 0;
	if (r != 0)
		return r;
	client_send(c, req, body, NULL, &reply);
	*ret_key = client_answer(c, &reply, name, "name");
	if (*ret_key != NULL)
		return 0;
	if (client_in_doubt(&reply))
		client_complain(
			"the key %s may be stored; if it is new, get its secret with "
			"key %s --new-secret",
			name, name);
	return CLIENT_EXIT_CLUSTER;
}

int client_key_renew(const struct client *c, const char *name, json_t **ret_key)
{
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *path = client_path("/keys/", name, "/secret");
	struct client_request req = {
		.path = path, .content_type = "text/plain", .body = ""};

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	client_send(c, req, NULL, NULL, &reply);
	if (reply.status == 404)
		return client_problem_since(c, &reply, name, "0.3");
	*ret_key = client_answer(c, &reply, name, "secret");
	if (*ret_key != NULL)
		return 0;
	if (client_in_doubt(&reply))
		client_complain(
			"the old secret of %s may no longer work; repeat the command",
			name);
	return CLIENT_EXIT_CLUSTER;
}
