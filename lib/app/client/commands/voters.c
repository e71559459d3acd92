/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client voters and lead: the voters of the cluster, and changes of them.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/machines.h"
#include "app/client/api/request.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"

#define LINE_BYTES 300

/* Writes the words to @line, with spaces between them. False: there is no room. */
static bool join(char **words, size_t n_words, char line[LINE_BYTES])
{
	size_t len = 0;

	for (size_t i = 0; i < n_words; i++) {
		int wrote = snprintf(line + len, LINE_BYTES - len, "%s%s",
				     i > 0 ? " " : "", words[i]);

		len += (size_t)wrote;
		if (len >= LINE_BYTES)
			return false;
	}
	return true;
}

/* On standard error, because scripts read the answer on standard output. */
static void print_configuration(const char *id)
{
	client_complain("now remove vote = false from the entry of peer %s in the "
			"configuration of every node, and keep the rest of that entry",
			id);
	client_complain(
		"if a node has no such entry, add one like those of the other voters, "
		"with their token-file; jsl-client status shows the address");
	client_complain("unless the section cluster already has bootstrap = no, add "
			"that, so that no voter founds a second cluster");
}

static void warn_of_volumes(const struct client *c, const char *id)
{
	json_auto_t *body = client_try_get(c, "/machines");
	const json_t *names = json_object_get(client_machine_find(body, id), "volumes");

	for (size_t i = 0; i < json_array_size(names); i++)
		if (json_is_string(json_array_get(names, i)))
			client_complain("warning: worker %s still has the volume %s", id,
					json_string_value(json_array_get(names, i)));
	if (json_array_size(names) > 0)
		client_complain("before you stop it, run: jsl-client machine %s remove",
				id);
}

int client_voters(const struct client *c, char **words, size_t n_words)
{
	client_autoreply struct client_reply reply = {0};
	struct client_request req = {.path = "/voters"};
	struct client_out out;
	char line[LINE_BYTES];

	if (n_words > 0) {
		if (!join(words, n_words, line)) {
			client_complain("%s: this address is too long", words[0]);
			return CLIENT_EXIT_USAGE;
		}
		req.content_type = "text/plain";
		req.body = line;
		req.body_len = strlen(line);
	}
	if (client_fetch(c, &req, &reply) != 0 || reply.status != 200)
		return client_reply_complain(c, &reply);
	client_out_init(&out, stdout, c);
	client_out_write(&out, reply.data, reply.len);
	if (client_out_finish(&out) != 0)
		return CLIENT_EXIT_CLUSTER;
	if (n_words > 1 && strcmp(words[0], "add") == 0)
		print_configuration(words[1] + strspn(words[1], "0"));
	if (n_words > 1 && strcmp(words[0], "remove") == 0)
		warn_of_volumes(c, words[1]);
	return 0;
}
