/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl-client gateways, use and logout. They send no request, so they work offline. */

#include "config.h"

#include <string.h>

#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "app/client/login/target.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"
#include "text/credential.h"

int client_gateways(const struct client *c, const struct client_line *line)
{
	struct client_table table = {
		.columns = {
			{"NAME", "name", CLIENT_CELL_PLAIN, 0},
			{"URL", "url", CLIENT_CELL_PLAIN, 0},
			{"CREDENTIAL", "credential", CLIENT_CELL_PLAIN, 0},
			{"DEFAULT", "default", CLIENT_CELL_PLAIN, 0},
		}};
	client_autosaved struct client_saved saved = {0};
	json_auto_t *rows = json_array();
	const char *name;
	json_t *gateway;

	(void)line;
	if (client_saved_read(&saved) != 0)
		return CLIENT_EXIT_USAGE;
	json_object_foreach(saved.gateways, name, gateway)
	{
		json_t *row =
			json_pack("{s:s,s:O,s:b,s:b}", "name", name, "url",
				  json_object_get(gateway, "url"), "credential",
				  json_object_get(gateway, "token") != NULL, "default",
				  strcmp(name, client_saved_default(&saved)) == 0);

		json_array_append_new(rows, row);
	}
	client_target_warn_of_overrides();
	return client_table_print(c, &table, rows);
}

/* Lock @saved, and return the name (given) that @line selects; NULL after a message. */
static char *lock_and_find(struct client_saved *saved, const struct client_line *line)
{
	jsl_autofree char *word = NULL;
	const char *name;

	if (client_saved_lock(saved) != 0)
		return NULL;
	word = client_format("%s", line->n_words > 1
					   ? line->words[1]
					   : client_target_gateway(saved, line));
	name = client_saved_find(saved, word);
	if (name != NULL)
		return client_format("%s", name);
	jsl_credential_strip_url(word);
	client_complain(
		"'%s' is not a saved gateway; list them with: jsl-client gateways", word);
	return NULL;
}

int client_use(const struct client *c, const struct client_line *line)
{
	client_autosaved struct client_saved saved = {0};
	jsl_autofree char *name = lock_and_find(&saved, line);

	(void)c;
	if (name == NULL)
		return CLIENT_EXIT_USAGE;
	json_object_set_new(saved.root, "default", json_string(name));
	if (client_saved_write(&saved) != 0)
		return CLIENT_EXIT_USAGE;
	client_complain("%s (%s) is now the default gateway", name,
			client_saved_field(&saved, name, "url"));
	client_target_warn_of_overrides();
	return 0;
}

/* No other login becomes the default, because a deployment could go there unnoticed. */
int client_logout(const struct client *c, const struct client_line *line)
{
	client_autosaved struct client_saved saved = {0};
	jsl_autofree char *name = lock_and_find(&saved, line);

	(void)c;
	if (name == NULL)
		return CLIENT_EXIT_USAGE;
	if (strcmp(name, CLIENT_LOCAL_NAME) == 0 &&
	    client_saved_field(&saved, name, "token") == NULL) {
		client_complain("you are not logged in to the gateway %s; list the "
				"others with: jsl-client gateways",
				name);
		return 0;
	}
	if (strcmp(name, client_saved_default(&saved)) == 0)
		json_object_del(saved.root, "default");
	json_object_del(saved.gateways, name);
	if (client_saved_write(&saved) != 0)
		return CLIENT_EXIT_USAGE;
	client_complain("logged out of %s; the default gateway is %s", name,
			client_saved_default(&saved));
	return 0;
}
