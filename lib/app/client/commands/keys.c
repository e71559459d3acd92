/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl-client key, keys and revoke. */

#include "config.h"

#include <string.h>

#include "app/client/api/keys.h"
#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/grading/class_keys.h"
#include "app/client/output/table.h"
#include "base/util.h"

static const struct client_table key_table = {
	.columns = {
		{"NAME", "name", CLIENT_CELL_PLAIN, 0},
		{"SHARE", "share", CLIENT_CELL_PLAIN, 0},
		{"RUNNING", "running", CLIENT_CELL_PLAIN, 0},
		{"WAITING", "waiting", CLIENT_CELL_PLAIN, 0},
		{"PER-MINUTE", "per_minute", CLIENT_CELL_PLAIN, 0},
		{"CREATED", "created", CLIENT_CELL_DATE, 0},
		{"LIMITS", "limits", CLIENT_CELL_NUMBERS, 0},
		{"JOBS-MB", "jobs_mb", CLIENT_CELL_PLAIN, 0},
		{"FUNCTIONS-MB", "functions_mb", CLIENT_CELL_PLAIN, 0},
		{"FUNCTIONS", "functions", CLIENT_CELL_PLAIN, 0},
		{"INSTANCES", "instances", CLIENT_CELL_PLAIN, 0},
		{"CALLS", "calls", CLIENT_CELL_PLAIN, 0},
		{"HOSTING", "hosting", CLIENT_CELL_PLAIN, 0},
		{"SUBMIT-ONLY", "submit_only", CLIENT_CELL_PLAIN, 0},
		{"FILES-MB", "files_mb", CLIENT_CELL_PLAIN, 0},
		{"DOMAINS", "domains", CLIENT_CELL_TEXTS, 0},
		{"STREAMS", "streams", CLIENT_CELL_PLAIN, 0},
		{"SLEEPING", "sleeping", CLIENT_CELL_PLAIN, 0},
		{"DISKS", "disks", CLIENT_CELL_TEXTS, 0},
	}};

/* Standard output gets only the secret, so it can become a file for --token-file. */
static int print_secret(const struct client *c, const json_t *key, const char *name,
			const char *done)
{
	const char *secret = client_string(key, "secret", NULL);

	if (c->json) {
		client_print_json(c, key);
	} else if (secret == NULL) {
		client_complain("updated the key %s; its secret stays the same", name);
	} else {
		client_complain("%s the key %s; its secret is shown only once", done,
				name);
		client_print_inline(secret, "\n");
	}
	return client_flush();
}

static int one_key(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1];
	bool renews = client_option(line, "new-secret") != NULL;
	json_auto_t *fields = client_option_fields(line);
	json_auto_t *key = NULL;
	int code;

	if (renews && json_object_size(fields) > 0) {
		client_complain(
			"--new-secret keeps all quotas and limits; change them with a "
			"command of their own");
		return CLIENT_EXIT_USAGE;
	}
	code = renews ? client_key_renew(c, name, &key)
		      : client_key_put(c, name, fields, &key);
	return code != 0 ? code
			 : print_secret(c, key, name, renews ? "renewed" : "created");
}

int client_key(const struct client *c, const struct client_line *line)
{
	const char *option =
		client_option_outside(line, ~(CLIENT_CLASS | CLIENT_RESULTS));
	bool has_list = client_option(line, "from") != NULL;

	if (has_list == (line->n_words == 2))
		return client_usage(
			"key takes either one name or --from FILE, as in: key "
			"class-3b --share 20");
	if (has_list)
		return client_class_keys(c, line);
	if (option == NULL)
		return one_key(c, line);
	client_complain("--%s is only for a class list: use it with --from FILE", option);
	return CLIENT_EXIT_USAGE;
}

/* The cells that become "used/allowed". */
static const struct quota {
	const char *field, *usage;
	double unit;	  /* of the quota, in those of the usage */
	const char *zero; /* the meaning of a quota of 0 */
} quotas[] = {
	{"running", "running", 1, "all"},
	{"waiting", "waiting", 1, "all"},
	{"per_minute", "this_minute", 1, "all"},
	{"jobs_mb", "unfinished_bytes", 1 << 20, "default"},
	{"functions_mb", "function_bytes", 1 << 20, "default"},
};

static void add_usage(json_t *key)
{
	const json_t *usage = json_object_get(key, "usage");
	const json_t *file_bytes = json_object_get(usage, "file_bytes");

	for (const struct quota *q = quotas; q < quotas + JSL_COUNT(quotas); q++) {
		const json_t *allowed = json_object_get(key, q->field);
		double used = json_number_value(json_object_get(usage, q->usage));
		char number[CLIENT_ID_MAX];

		if (allowed == NULL) /* the gateway is older than the quota */
			continue;
		json_object_set_new(key, q->field,
				    json_sprintf("%.*f/%s", q->unit > 1, used / q->unit,
						 json_integer_value(allowed) > 0
							 ? client_id_text(allowed, number)
							 : q->zero));
	}
	json_object_set(key, "functions", json_object_get(usage, "functions"));
	if (file_bytes != NULL)
		json_object_set_new(
			key, "files_mb",
			json_sprintf("%.1f", json_number_value(file_bytes) / (1 << 20)));
}

int client_keys(const struct client *c, const struct client_line *line)
{
	json_auto_t *answer = client_get(c, "/keys", line->words[0], "keys");
	const json_t *keys = json_object_get(answer, "keys");
	struct client_table table = key_table;

	if (answer == NULL)
		return CLIENT_EXIT_CLUSTER;
	for (size_t i = 0; !c->json && i < json_array_size(keys); i++)
		add_usage(json_array_get(keys, i));
	return client_table_print(c, &table, keys);
}

int client_revoke(const struct client *c, const struct client_line *line)
{
	return client_delete(c, "/keys/", line->words[1]);
}
