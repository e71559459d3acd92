/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLUSTER_OUTBOX_H
#define JSL_CLUSTER_OUTBOX_H

/*
 * Requests of this node to the leader. An outbox sends them in order, repeats them on
 * each new link to a leader, and ends them when they expire. A leader gets its own
 * requests on JSL_CLUSTER_LINK_LOCAL.
 */

#include "protocol/pending.h"

struct jsl_cluster;

struct jsl_cluster_outbox {
	struct jsl_pending_queue queue;
	uint64_t link; /* that the sent requests took; 0: there is no leader */
	/* Sends @p on `link`, or removes it. @repeated: it was sent before. */
	void (*send)(struct jsl_cluster *c, struct jsl_pending *p, bool repeated);
	/* Ends @p, which has left the queue. @arg is the cluster. */
	void (*expire)(void *arg, struct jsl_pending *p);
};

void jsl_cluster__outbox_advance(struct jsl_cluster *c, struct jsl_cluster_outbox *box);

/* Removes and returns the request that an answer on @link is for; NULL: there is none. */
struct jsl_pending *jsl_cluster__outbox_take(struct jsl_cluster_outbox *box,
					     uint64_t link, uint64_t number);

#endif
