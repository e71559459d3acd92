/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET /cluster-info: the live nodes and the leader, as text and as JSON.
 */

#include "config.h"

#include <stdio.h>

#include "app/functions/model/placement.h"
#include "app/gateway/admin/cluster_info.h"
#include "app/gateway/core/gateway_int.h"
#include "app/gateway/render/json.h"
#include "base/cleanup.h"

struct jsl_blob *jsl_render_info_text(const struct jsl_node_info *infos, size_t n)
{
	jsl_autofree char *text = NULL;
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);

	if (out == NULL)
		return NULL;
	for (size_t i = 0; i < n; i++)
		fprintf(out, "Server %llu - %s\n", (unsigned long long)infos[i].id,
			jsl_election_role_str(infos[i].role));
	return fclose(out) == 0 ? jsl_blob_new(text, len) : NULL;
}

struct jsl_blob *jsl_render_info_json(const struct jsl_node_info *infos, size_t n,
				      struct jsl_election_leader leader)
{
	json_t *nodes = json_array();

	for (size_t i = 0; i < n; i++) {
		json_t *o = jsl_json_node(&infos[i]);

		if (jsl_placement_is_broken(&infos[i]))
			jsl_json_set(&o, "unfit", json_true());
		jsl_json_append(&nodes, o);
	}
	return jsl_json_body(json_pack(
		"{s:o,s:o,s:o}", "epoch", jsl_json_integer(leader.epoch), "leader",
		leader.epoch != 0 ? jsl_json_integer(leader.id) : json_null(), "nodes",
		nodes));
}

void jsl_api_cluster_info(void *arg, struct jsl_http_req *req)
{
	struct jsl_gateway *g = arg;
	size_t n;
	jsl_autofree struct jsl_node_info *infos =
		jsl_gateway_cluster_members(&g->cluster, &n);
	jsl_autounref struct jsl_blob *body = NULL;
	bool json = jsl_http_wants_json(req);

	if (infos != NULL)
		body = json ? jsl_render_info_json(infos, n,
						   g->cluster.leader(g->cluster.arg))
			    : jsl_render_info_text(infos, n);
	if (body == NULL)
		jsl_http_reply_text(req, 503, "Out of memory");
	else
		jsl_http_reply_blob(req, 200, json ? JSL_HTTP_JSON : JSL_HTTP_TEXT, body);
}
