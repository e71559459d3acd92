/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client undeploy. The results of a task are deleted with it, so a user at a terminal
 * has to confirm that. A script is only told afterwards.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/request.h"
#include "app/client/api/volumes.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/output/volume.h"
#include "base/cleanup.h"

/* What would be lost (given), or NULL. An older gateway does not report the total. */
static char *describe_results(const struct client_reply *reply)
{
	json_auto_t *page = reply->status == 200 ? client_reply_json(reply) : NULL;
	const json_t *total = json_object_get(page, "total");
	bool has_more = total == NULL && !json_is_null(json_object_get(page, "next"));
	size_t n = total != NULL ? (size_t)json_integer_value(total)
				 : json_array_size(json_object_get(page, "results"));

	if (n == 0)
		return NULL;
	return client_format("the results and submitted sources of %s%zu student%s",
			     has_more ? "more than " : "", n, n == 1 ? "" : "s");
}

static bool confirm_loss(const char *name, const char *loss)
{
	client_complain("deleting %s also deletes %s", name, loss);
	client_complain(
		"to keep a copy, first run: jsl-client results %s --csv --save DIR",
		name);
	if (client_confirm("Delete anyway?"))
		return true;
	client_complain("%s is unchanged", name);
	return false;
}

/* Only a volume can outlive the password that has protected it. */
static bool protects_volume(const struct client *c, const char *name)
{
	json_auto_t *volume = client_volume_try_get(c, name);
	jsl_autofree char *path = client_path("/functions/", name, "");
	json_auto_t *function = volume != NULL ? client_try_get(c, path) : NULL;

	return json_is_true(json_object_get(function, "has_password"));
}

static void print_outcome(const struct client *c, const char *name, const char *loss,
			  bool was_protected)
{
	json_auto_t *volume = loss == NULL ? client_volume_try_get(c, name) : NULL;
	const char *state = client_string(volume, "state", "deleting");

	if (loss != NULL)
		client_complain("deleted %s", loss);
	client_complain("deleted %s with its code, settings, variables and logs", name);
	if (strcmp(state, "deleting") == 0 || strcmp(state, "unclaimed") == 0)
		return;
	client_volume_print_kept(name);
	if (json_is_true(json_object_get(volume, "has_password")))
		client_complain("the function's password stays with the volume");
	else if (was_protected) /* a cluster of 0.5 does not keep it */
		client_complain("the function's password is deleted; set it again before "
				"you publish the data");
}

static int undeploy(const struct client *c, const char *name, bool asks)
{
	jsl_autofree char *path =
		client_path("/functions/", name, "/results?sources=false");
	client_autoreply struct client_reply reply = {0};
	jsl_autofree char *loss = NULL;
	bool was_protected;
	int r;

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	client_send(c, (struct client_request){.path = path}, NULL, NULL, &reply);
	/* A function that is not a task gives 400, and a gateway without tasks 404. */
	if (asks && reply.status != 200 && reply.status != 400 && reply.status != 404)
		return client_problem(c, &reply, name);
	loss = describe_results(&reply);
	if (asks && loss != NULL && !confirm_loss(name, loss))
		return EXIT_FAILURE;
	was_protected = loss == NULL && protects_volume(c, name);
	r = client_delete(c, "/functions/", name);
	if (r == 0)
		print_outcome(c, name, loss, was_protected);
	return r;
}

int client_undeploy(const struct client *c, const struct client_line *line)
{
	bool asks = client_is_interactive() && client_option(line, "force") == NULL;

	if (strchr(line->words[1], '@') == NULL)
		return undeploy(c, line->words[1], asks);
	client_complain(
		"%s: undeploy deletes all versions, so name the function without one",
		line->words[1]);
	return CLIENT_EXIT_USAGE;
}
