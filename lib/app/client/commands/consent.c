/* SPDX-License-Identifier: BSD-2-Clause */
/* Confirms surprising effects; see consent.h. */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/consent.h"
#include "app/client/output/volume.h"
#include "base/cleanup.h"

/* The function and owner that were accepted last, so that --watch asks only once. */
static char *accepted_target;

static char *target_of(const json_t *function)
{
	return client_format("%s %s %d", client_string(function, "name", ""),
			     client_string(function, "key", ""),
			     json_is_true(json_object_get(function, "key_deleted")));
}

/* Only an administrator can replace the function of another owner. */
static bool is_of_another_owner(const struct client *c, const json_t *function)
{
	jsl_autofree char *target = target_of(function);
	json_auto_t *about = NULL;

	if (client_string(function, "key", NULL) == NULL ||
	    (accepted_target != NULL && strcmp(accepted_target, target) == 0))
		return false;
	about = client_try_get(c, "/about");
	return client_string(json_object_get(about, "key"), "name", NULL) == NULL;
}

bool client_consent_to_project(const struct client *c,
			       const struct client_resolved *project,
			       const json_t *function, const json_t *request)
{
	const struct jsl_project_deployment d =
		client_resolved_deployment(project, function);
	bool has_warned;

	if (function == NULL)
		return true;
	has_warned = client_option(project->typed, "owner") == NULL &&
		     is_of_another_owner(c, function);
	if (has_warned)
		jsl_project_warn_of_owner(&d);
	has_warned |= jsl_project_warn_of_access(&d, request);
	if (has_warned && !client_may_continue("Deploy anyway?"))
		return false;
	free(accepted_target);
	accepted_target = target_of(function);
	return true;
}

int client_consent_to(const struct client_line *line, const char *name,
		      const char *effect)
{
	if (client_option(line, "yes") != NULL)
		return 0;
	if (!client_is_interactive()) {
		client_complain("%s; add --yes to confirm that", effect);
		return CLIENT_EXIT_USAGE;
	}
	client_complain("%s", effect);
	if (client_confirm("Continue?"))
		return 0;
	client_complain("%s is unchanged", name);
	return EXIT_FAILURE;
}

static bool is_unclaimed(const json_t *volume)
{
	return strcmp(client_string(volume, "state", ""), "unclaimed") == 0;
}

/* What the command would discard (given). */
static char *loss_of(const json_t *volume)
{
	const char *name = client_string(volume, "name", "");

	if (json_is_true(json_object_get(volume, "old_copy")))
		return client_format(
			"an old copy of the volume %s, but not its current data", name);
	return client_format("all data of the %svolume %s",
			     is_unclaimed(volume) ? "unclaimed copy of the " : "", name);
}

int client_consent_to_loss(const struct client_line *line, const json_t *volume,
			   const char *effect)
{
	const char *name = client_string(volume, "name", "");
	jsl_autofree char *summary = client_volume_summary(volume);
	jsl_autofree char *loss = loss_of(volume);
	jsl_autofree char *text = NULL;

	if (client_option(line, "yes") != NULL)
		return 0;
	if (is_unclaimed(volume))
		client_complain(
			"this unclaimed copy may have changes that exist nowhere else; "
			"to save it first, run: jsl-client volume %s export FILE",
			client_string(volume, "id", ""));
	if (client_is_interactive())
		text = client_format("%s %s (%s)", effect, loss, summary);
	else
		text = client_format("%s %s", effect, loss);
	return client_consent_to(line, name, text);
}
