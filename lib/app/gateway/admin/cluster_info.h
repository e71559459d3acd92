/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_CLUSTER_INFO_H
#define JSL_GATEWAY_ADMIN_CLUSTER_INFO_H

/* The route that lists the live nodes and the leader. */

#include <jsl/node.h>

#include "app/http/http.h"

/** The handler of GET /cluster-info; @arg: the gateway. */
void jsl_api_cluster_info(void *arg, struct jsl_http_req *req);

/** The bodies (given) of /cluster-info, or NULL. Text has lines "Server 7 - LEADING". */
struct jsl_blob *jsl_render_info_text(const struct jsl_node_info *infos, size_t n);
struct jsl_blob *jsl_render_info_json(const struct jsl_node_info *infos, size_t n,
				      struct jsl_election_leader leader);

#endif
