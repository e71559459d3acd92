/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client status: the leader, and the nodes that are alive, as a table. The problems
 * go to standard error, so that scripts which read the table are not disturbed.
 */

#include "config.h"

#include <jansson.h>

#include "app/client/api/cluster.h"
#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/health.h"

static void print_node(struct client_out *out, const json_t *node)
{
	char line[256], id[CLIENT_ID_MAX];

	snprintf(line, sizeof(line), "%20s  %-9s  %s%s\n",
		 client_id_text(json_object_get(node, "id"), id),
		 client_string(node, "role", "?"), client_string(node, "address", "?"),
		 json_is_true(json_object_get(node, "unfit")) ? "  unfit" : "");
	client_out_text(out, line);
}

static int print_table(const struct client *c, const json_t *info)
{
	const json_t *leader = json_object_get(info, "leader");
	const json_t *nodes = json_object_get(info, "nodes");
	struct client_out out;
	char line[128], id[CLIENT_ID_MAX];

	client_out_init(&out, stdout, c);
	if (json_is_integer(leader) || json_is_string(leader))
		snprintf(line, sizeof(line), "leader %s, epoch %lld\n",
			 client_id_text(leader, id),
			 (long long)json_integer_value(json_object_get(info, "epoch")));
	else
		snprintf(line, sizeof(line), "no leader\n");
	client_out_text(&out, line);
	snprintf(line, sizeof(line), "%20s  %-9s  %s\n", "ID", "ROLE", "ADDRESS");
	client_out_text(&out, line);
	for (size_t i = 0; i < json_array_size(nodes); i++)
		print_node(&out, json_array_get(nodes, i));
	return client_out_finish(&out) == 0 ? 0 : CLIENT_EXIT_CLUSTER;
}

static void print_problems(const json_t *health)
{
	const json_t *problems = json_object_get(health, "problems");

	for (size_t i = 0; i < json_array_size(problems); i++) {
		const json_t *problem = json_array_get(problems, i);

		client_complain("%s: %s", client_string(problem, "code", "?"),
				client_string(problem, "detail", ""));
	}
}

/* A client with a key gets no health, and an older gateway has none. Both are fine. */
int client_status(const struct client *c, const struct client_line *line)
{
	client_autoreply struct client_reply reply = {0};
	json_auto_t *health = client_health_fetch(c, "/health", &reply);
	json_auto_t *info = NULL;
	int code;

	(void)line;
	if (reply.status == 0 && !reply.sent)
		return client_reply_complain(c, &reply);
	info = client_cluster_info(c);
	if (info == NULL)
		return CLIENT_EXIT_CLUSTER;
	if (c->json) {
		json_object_set(info, "health", health != NULL ? health : json_null());
		client_print_json(c, info);
		return client_flush();
	}
	code = print_table(c, info);
	print_problems(health);
	return code;
}
