/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client voters and lead: the voters of the cluster, and changes of them.
 */

#include "config.h"

#include <string.h>

#include "app/client/api/cluster.h"
#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "base/cleanup.h"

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

/* The address under which the gateway knows the node @id (given), or a placeholder. */
static char *address_of(const struct client *c, const char *id)
{
	json_auto_t *info = client_cluster_info(c);
	const json_t *nodes = json_object_get(info, "nodes"), *found = NULL;
	char text[CLIENT_ID_MAX];

	for (size_t i = 0; i < json_array_size(nodes); i++) {
		const json_t *node = json_array_get(nodes, i);

		if (strcmp(client_id_text(json_object_get(node, "id"), text), id) == 0)
			found = node;
	}
	return client_format("%s", client_string(found, "address", "HOST:PORT"));
}

/* On standard error, because scripts read the answer on standard output. */
static void print_configuration(const struct client *c, char **words, size_t n_words)
{
	const char *id = words[1] + strspn(words[1], "0");
	jsl_autofree char *address =
		n_words > 2 ? client_format("%s", words[2]) : address_of(c, id);
	jsl_autofree char *lines =
		client_format("Give the new voter this entry, without vote = false:\n"
			      "    peer %s { address = \"%s\" }\n"
			      "Add this to the section cluster, so that no voter founds "
			      "a second cluster:\n"
			      "    bootstrap = no\n",
			      id, address);
	struct client_out out;

	client_complain("now change the configuration of every node");
	client_out_init(&out, stderr, c);
	client_out_text(&out, lines);
	(void)client_out_finish(&out);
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
		print_configuration(c, words, n_words);
	return 0;
}
