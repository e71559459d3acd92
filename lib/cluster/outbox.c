/* SPDX-License-Identifier: BSD-2-Clause */
/* Requests of this node to the leader; see outbox.h. */

#include "cluster/cluster_int.h"

static uint64_t leader_link(const struct jsl_cluster *c)
{
	if (c->leading)
		return JSL_CLUSTER_LINK_LOCAL;
	return c->uplink.up ? c->uplink.id : 0;
}

void jsl_cluster__outbox_advance(struct jsl_cluster *c, struct jsl_cluster_outbox *box)
{
	jsl_pending_expire(&box->queue, c->now_us, box->expire, c);
	for (;;) {
		struct jsl_pending *p;
		bool repeated;

		/* A request to this node itself may end its leadership. */
		if (box->link != leader_link(c))
			jsl_pending_rewind(&box->queue);
		box->link = leader_link(c);
		p = box->queue.unsent;
		if (box->link == 0 || p == NULL)
			return;
		repeated = p->was_sent;
		jsl_pending_mark_sent(&box->queue);
		box->send(c, p, repeated);
	}
}

struct jsl_pending *jsl_cluster__outbox_take(struct jsl_cluster_outbox *box,
					     uint64_t link, uint64_t number)
{
	struct jsl_pending *p = jsl_pending_find(&box->queue, number);

	if (p == NULL || link != box->link)
		return NULL;
	jsl_pending_remove(&box->queue, p);
	return p;
}
