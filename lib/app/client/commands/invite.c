/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl-client invite: creates, lists and revokes invitations. */

#include "config.h"

#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/output/table.h"

static const struct client_table invitation_table = {{
	{"ID", "id"},
	{"EXPIRES", "expires", CLIENT_CELL_DATE},
	{"USED BY", "machine"},
}};

/* Returns like client_answer(). */
static json_t *ask(const struct client *c, const char *method, const char *field)
{
	client_autoreply struct client_reply reply = {0};

	client_send(c, (struct client_request){.method = method, .path = "/invitations"},
		    NULL, NULL, &reply);
	if (reply.status != 404)
		return client_answer(c, &reply, "invite", field);
	(void)client_problem_since(c, &reply, "invite", "0.6");
	return NULL;
}

static int create(const struct client *c)
{
	json_auto_t *invitation = ask(c, "POST", "token");
	const char *address = client_string(invitation, "address", "");

	if (invitation == NULL)
		return CLIENT_EXIT_CLUSTER;
	if (strncmp(address, "127.0.0.1:", strlen("127.0.0.1:")) == 0)
		client_complain("warning: other machines cannot reach the peer at %s; "
				"jsl-setup --invite gives it an address",
				address);
	if (c->json)
		client_print_json(c, invitation);
	else
		client_print_inline(client_string(invitation, "token", ""), "\n");
	return client_flush();
}

static int list(const struct client *c)
{
	json_auto_t *response = ask(c, "GET", "invitations");
	struct client_table table = invitation_table;

	if (response == NULL)
		return CLIENT_EXIT_CLUSTER;
	return client_table_print(c, &table, json_object_get(response, "invitations"));
}

int client_invite(const struct client *c, const struct client_line *line)
{
	if (line->n_words == 1)
		return create(c);
	if (line->n_words == 2 && strcmp(line->words[1], "list") == 0)
		return list(c);
	if (line->n_words == 3 && strcmp(line->words[1], "revoke") == 0)
		return client_delete(c, "/invitations/", line->words[2]);
	return client_usage("must be invite, invite list, or invite revoke ID");
}
