/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client key, keys and revoke. Only the first answer has the secret of a key. A retry
 * would hide its loss, so changes of keys are sent once.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/request.h"
#include "app/client/table.h"
#include "base/cleanup.h"

static const struct client_table key_table = {
	.columns = {
		{"NAME", "name", CLIENT_CELL_PLAIN, 0},
		{"SHARE", "share", CLIENT_CELL_PLAIN, 0},
		{"RUNNING", "running", CLIENT_CELL_PLAIN, 0},
		{"WAITING", "waiting", CLIENT_CELL_PLAIN, 0},
		{"PER-MINUTE", "per_minute", CLIENT_CELL_PLAIN, 0},
		{"CREATED", "created", CLIENT_CELL_DATE, 0},
		{"LIMITS", "limits", CLIENT_CELL_NUMBERS, 0},
	}};

/* Standard output gets only the secret, so it can become a file for --token-file. */
static int print_secret(const struct client *c, const json_t *key, const char *name)
{
	const char *secret = client_string(key, "secret", NULL);

	if (c->json) {
		client_print_json(c, key);
	} else if (secret == NULL) {
		client_complain("updated the key %s; its secret stays the same", name);
	} else {
		client_complain("created the key %s; its secret is shown only once",
				name);
		client_print_inline(secret, "\n");
	}
	return client_flush();
}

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

int client_key(const struct client *c, const struct client_line *line)
{
	client_autoreply struct client_reply reply = {0};
	const char *name = line->words[1];
	jsl_autofree char *path = client_path("/keys/", name, "");
	struct client_request req = {.method = "PUT", .path = path};
	json_auto_t *body = client_option_fields(line);
	json_t *limits = json_object_get(body, "limits");
	json_auto_t *key = NULL;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	if (limits != NULL && merge_limits(c, path, name, limits) != 0)
		return CLIENT_EXIT_CLUSTER;
	client_send(c, req, body, NULL, &reply);
	key = client_answer(c, &reply, name, "name");
	if (key != NULL)
		return print_secret(c, key, name);
	if (client_in_doubt(&reply))
		client_complain("the key %s may be stored; if it is new, revoke it and "
				"create it again to get a secret",
				name);
	return CLIENT_EXIT_CLUSTER;
}

/* Turn the cell of a quota into "used/allowed". A quota of 0 allows all slots. */
static void add_usage(json_t *key, const char *quota, const char *usage)
{
	long long used =
		json_integer_value(json_object_get(json_object_get(key, "usage"), usage));
	long long allowed = json_integer_value(json_object_get(key, quota));

	json_object_set_new(key, quota,
			    allowed > 0 ? json_sprintf("%lld/%lld", used, allowed)
					: json_sprintf("%lld/all", used));
}

int client_keys(const struct client *c, const struct client_line *line)
{
	json_auto_t *answer = client_get(c, "/keys", line->words[0], "keys");
	const json_t *keys = json_object_get(answer, "keys");
	struct client_table table = key_table;

	if (answer == NULL)
		return CLIENT_EXIT_CLUSTER;
	for (size_t i = 0; !c->json && i < json_array_size(keys); i++) {
		add_usage(json_array_get(keys, i), "running", "running");
		add_usage(json_array_get(keys, i), "waiting", "waiting");
		add_usage(json_array_get(keys, i), "per_minute", "this_minute");
	}
	return client_table_print(c, &table, keys);
}

int client_revoke(const struct client *c, const struct client_line *line)
{
	return client_delete(c, "/keys/", line->words[1]);
}
