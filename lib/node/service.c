/* SPDX-License-Identifier: BSD-2-Clause */
/* The calls of jsl/service.h. lib/cluster keeps the sessions. */

#include <errno.h>

#include "base/util.h"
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

uint32_t jsl_service_claim_for(struct jsl_node *n, uint64_t session, uint32_t share,
			       const uint64_t *needs, size_t n_kinds)
{
	struct jsl_cluster_claim claim = {
		.needs = needs, .n_kinds = jsl_min(n_kinds, JSL_SERVICE_KINDS_MAX)};

	(void)step(n, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_SERVICE_CLAIM,
						 .link = session,
						 .share = n_kinds > 0 ? share : 0,
						 .claim = &claim});
	return claim.held;
}

bool jsl_service_claim(struct jsl_node *n, uint64_t session, uint32_t share)
{
	return jsl_service_claim_for(n, session, share, &(uint64_t){0}, 1) != 0;
}

int jsl_service_queue(struct jsl_node *n, uint64_t session,
		      const struct jsl_queue_message *message)
{
	return step(n, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_SERVICE_QUEUE,
						  .link = session,
						  .queue = message,
						  .payload = message->payload});
}

int jsl_service_approve_change(struct jsl_node *n, uint64_t session, uint64_t change)
{
	return step(n, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_SERVICE_APPROVE,
						  .link = session,
						  .id = change});
}
