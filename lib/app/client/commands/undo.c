/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Says how to undo a change of a volume's data; see undo.h. The worker reports the undo a
 * moment after the response, and its snapshot after the upload. Both waits are short,
 * because a worker of 0.5 reports no undo, and an upload may take hours.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/volumes.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/undo.h"
#include "app/client/output/volume.h"
#include "base/cleanup.h"

#define UPLOAD_S 10

static bool is_new(const json_t *now, const json_t *before, const char *field)
{
	const json_t *time = json_object_get(now, field);

	return time != NULL && !json_equal(time, json_object_get(before, field));
}

/* NULL if @now has none, or still that of an earlier operation. */
static const json_t *new_undo(const json_t *now, const json_t *before)
{
	const json_t *undo = json_object_get(now, "undo");

	return is_new(undo, json_object_get(before, "undo"), "time") ? undo : NULL;
}

static bool awaits_report(const json_t *now, const json_t *before)
{
	return new_undo(now, before) == NULL && !is_new(now, before, "replaced") &&
	       !is_new(now, before, "discarded");
}

static bool awaits_upload(const json_t *now, const json_t *before)
{
	return json_is_null(json_object_get(new_undo(now, before), "snapshot")) &&
	       json_object_get(now, "snapshot_problem") == NULL;
}

static void print_pending(const json_t *volume)
{
	const char *name = client_string(volume, "name", "");
	const char *problem = client_string(volume, "snapshot_problem", NULL);

	if (problem != NULL)
		client_complain("warning: %s: %s", name, problem);
	client_complain("the earlier data is only on the worker's disk until its "
			"snapshot is stored; after that, this shows the command that "
			"restores it: jsl-client volume %s",
			name);
}

bool client_print_undo(const struct client *c, const json_t *before)
{
	const char *name = client_string(before, "name", "");
	json_auto_t *now = client_volume_try_get(c, client_string(before, "id", ""));
	const json_t *undo;

	client_volume_await(c, before, awaits_report, CLIENT_REPORT_S, &now);
	client_volume_await(c, before, awaits_upload, UPLOAD_S, &now);
	undo = new_undo(now, before);
	if (client_string(undo, "snapshot", NULL) != NULL) {
		client_complain("to undo this %s, run: jsl-client volume %s restore %s",
				client_string(undo, "cause", "change"), name,
				client_string(undo, "snapshot", ""));
		return true;
	}
	if (undo != NULL)
		print_pending(now);
	if (!is_new(now, before, "replaced"))
		return undo != NULL;
	client_complain("until the next %s, you can save the earlier data with: "
			"jsl-client volume %s export FILE --data replaced",
			strcmp(client_string(now, "repository", "none"), "none") == 0
				? "import, command, or release of a background service"
				: "import or restore",
			name);
	return true;
}

int client_print_replacement(const struct client *c, const json_t *before,
			     const json_t *result, const char *participle)
{
	const char *name = client_string(before, "name", "");
	jsl_autofree char *amount = client_volume_amount(
		json_object_get(result, "bytes"), json_object_get(result, "files"));
	int code;

	if (c->json)
		client_print_json(c, result);
	else
		client_complain("%s %s into %s", participle, amount, name);
	code = client_flush();
	if (client_string(result, "warning", NULL) != NULL)
		client_complain("warning: %s: %s", name,
				client_string(result, "warning", ""));
	if (!client_print_undo(c, before))
		client_complain("to find the earlier data, see: jsl-client volume %s",
				name);
	return code;
}
