/* SPDX-License-Identifier: BSD-2-Clause */
/* The calls of jsl/service.h. lib/cluster keeps the sessions. */

#include <errno.h>

#include "node/node_int.h"

static int step(struct jsl_node *n, struct jsl_cluster_event ev)
{
	if (jsl_blob_len(ev.payload) > JSL_NODE_PAYLOAD_MAX)
		return -EMSGSIZE;
	return jsl_node__step(n, &ev);
}

int jsl_service_ask(struct jsl_node *n, struct jsl_blob *data)
{
	return step(n, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_SERVICE_ASK,
						  .payload = data});
}

int jsl_service_tell(struct jsl_node *n, uint64_t session, uint64_t to,
		     struct jsl_blob *data)
{
	return step(n, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_SERVICE_TELL,
						  .link = session,
						  .id = to,
						  .payload = data});
}

bool jsl_service_claim(struct jsl_node *n, uint64_t session, uint32_t share)
{
	return step(n, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_SERVICE_CLAIM,
						  .link = session,
						  .share = share}) > 0;
}

int jsl_service_queue(struct jsl_node *n, uint64_t session,
		      const struct jsl_queue_message *message)
{
	return step(n, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_SERVICE_QUEUE,
						  .link = session,
						  .queue = message,
						  .payload = message->payload});
}
