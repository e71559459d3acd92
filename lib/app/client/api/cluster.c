/* SPDX-License-Identifier: BSD-2-Clause */
/* GET /cluster-info; see cluster.h. */

#include "config.h"

#include "app/client/api/cluster.h"
#include "app/client/api/request.h"
#include "app/client/base/print.h"

json_t *client_cluster_info(const struct client *c)
{
	client_autoreply struct client_reply reply = {0};
	const struct client_request req = {
		.path = "/cluster-info",
		.accept = "application/json",
	};
	json_t *info;

	if (client_fetch(c, &req, &reply) != 0 || reply.status != 200) {
		(void)client_reply_complain(c, &reply);
		return NULL;
	}
	info = json_loadb(reply.data, reply.len, 0, NULL);
	if (json_is_array(json_object_get(info, "nodes")))
		return info;
	client_complain("%s: this is not a jsl gateway", c->gateway);
	json_decref(info);
	return NULL;
}
