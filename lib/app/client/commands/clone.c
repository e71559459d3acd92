/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client clone. The cluster creates the clone completely or not at all, so the
 * request can be repeated. The client explains how the clone differs from its source.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/functions.h"
#include "app/client/api/request.h"
#include "app/client/api/volumes.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "app/client/output/deployment.h"
#include "app/client/output/volume.h"
#include "base/cleanup.h"
#include "base/util.h"

/* ---- the differences ---- */

static bool has(const json_t *function, const char *field)
{
	const json_t *value = json_object_get(function, field);

	return json_is_true(value) || json_is_string(value) || json_array_size(value) > 0;
}

static void print_copied(const char *source, const json_t *request, const json_t *clone)
{
	const char *snapshot = client_string(request, "snapshot", NULL);
	jsl_autofree char *data =
		snapshot != NULL ? client_format(", data of the snapshot %s", snapshot)
				 : client_format(", data");

	client_complain("copied from %s: code, settings%s%s%s", source,
			has(clone, "env") ? ", variables" : "",
			has(clone, "has_password") ? ", password" : "",
			has(clone, "volume") ? data : "");
}

static void print_left_out(const json_t *source, const json_t *clone)
{
	static const struct {
		const char *field, *option; /* with which a clone gets it; or NULL */
	} rows[] = {
		{"env", NULL},
		{"domains", NULL},
		{"schedule", NULL},
		{"network", "--with-network"},
		{"services", "--with-services"},
	};

	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		const char *field = rows[i].field, *option = rows[i].option;
		jsl_autofree char *value =
			json_dumps(json_object_get(source, field), JSON_ENCODE_ANY);

		if (!has(source, field))
			continue;
		if (!has(clone, field) && option != NULL)
			client_complain("left out: %s %s, which needs %s", field, value,
					option);
		else if (!has(clone, field))
			client_complain("left out: %s %s", field, value);
		else if (option != NULL)
			client_complain(
				"warning: the clone can reach what %s reaches: %s %s",
				client_string(source, "name", ""), field, value);
	}
	if (has(source, "schedules"))
		client_complain("left out: all schedules");
}

static void print_differences(const json_t *source, const json_t *clone)
{
	const char *name = client_string(clone, "name", "");
	const char *access = client_string(source, "access", "keys");
	const char *disk = client_string(source, "volume_disk", NULL);
	jsl_autofree char *place =
		client_volume_place(json_object_get(clone, "volume_status"));

	print_left_out(source, clone);
	client_complain("only its owner (%s) can call %s; to change that, use: "
			"jsl-client update %s --access %s",
			client_string(clone, "key", "@admin"), name, name,
			strcmp(access, "owner") != 0 ? access : "keys");
	if (has(json_object_get(source, "request"), "background"))
		client_complain("the background service is paused; to start it, use: "
				"jsl-client update %s --min-instances 1",
				name);
	if (disk != NULL)
		client_complain(
			"the volume of %s is on %s, because a clone does not share "
			"the disk %s with its source",
			name, place, disk);
}

/* ---- the request ---- */

static json_t *request_of(const struct client_line *line)
{
	return json_pack("{s:s,s:b,s:b,s:b,s:O*,s:O*}", "name", line->words[2],
			 "with_env", client_option(line, "no-env") == NULL,
			 "with_network", client_option(line, "with-network") != NULL,
			 "with_services", client_option(line, "with-services") != NULL,
			 "snapshot", client_option(line, "snapshot"), "volume_disk",
			 client_option(line, "volume-disk"));
}

/* Returns false after an error message. */
static bool resolve_snapshot(const struct client *c, const json_t *source, json_t *body)
{
	const json_t *volume = json_object_get(source, "volume_status");
	json_t *id = json_object_get(body, "snapshot");

	if (id != NULL && volume == NULL) {
		client_complain("the function %s has no volume; remove --snapshot",
				client_string(source, "name", ""));
		return false;
	}
	return id == NULL || json_object_set_new(body, "snapshot",
						 client_snapshot_id(c, volume, id)) == 0;
}

/* Returns the description of the clone (given), or NULL after an error message. */
static json_t *create(const struct client *c, const struct client_line *line,
		      const char *path, const json_t *body)
{
	const char *name = line->words[2];
	const struct client_request req = {.path = path,
					   .timeout_s = CLIENT_RUN_TIMEOUT_S};
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {.reached = true};
	jsl_autofree char *doubt =
		client_format("%s is either complete or does not exist; if jsl-client "
			      "functions does not list it, repeat the command",
			      name);

	client_complain_at_interrupt("%s", doubt);
	client_send(c, req, body, &retry, &reply);
	if (reply.status / 100 == 2)
		return client_answer(c, &reply, name, "version");
	(void)client_problem_since(c, &reply, line->words[1], "0.6, which can clone");
	if (client_in_doubt(&reply) || retry.failures > 0)
		client_complain("%s", doubt);
	else
		client_complain("no clone was created");
	return NULL;
}

int client_clone(const struct client *c, const struct client_line *line)
{
	jsl_autofree char *function = client_function_path(line, ""), *path = NULL;
	json_auto_t *body = request_of(line), *source = NULL, *clone = NULL;
	int code;

	if (function == NULL)
		return CLIENT_EXIT_USAGE;
	if (body == NULL)
		return client_usage("the new name must be text in UTF-8");
	source = client_get(c, function, line->words[1], "version");
	path = client_format("%s/clone", function);
	if (source != NULL && resolve_snapshot(c, source, body))
		clone = create(c, line, path, body);
	if (clone == NULL)
		return CLIENT_EXIT_CLUSTER;
	code = client_deployment_print(c, body, clone);
	print_copied(line->words[1], body, clone);
	print_differences(source, clone);
	return code;
}
