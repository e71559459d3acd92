/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The addresses at which the members listen. Each member announces those beside its own
 * in its metadata (G6), so that a peer can keep programs away from all of them (W12).
 */

#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "cluster/meta.h"
#include "cluster/setters.h"
#include "node/node_int.h"
#include "spec/reach.h"

int jsl_node_announce(struct jsl_node *n, const struct jsl_addr *addr)
{
	struct jsl_cluster_event timer = {.type = JSL_CLUSTER_EV_TIMER};

	if (addr->port == 0)
		return -EINVAL;
	if (!jsl_cluster_announce(n->cluster, jsl_now_us(), addr))
		return JSL_E_LIMIT;
	(void)jsl_node__step(n, &timer);
	return 0;
}

static bool is_member(const struct jsl_gossip_entry *member, const struct jsl_addr *addr,
		      bool own)
{
	struct jsl_addr addrs[1 + JSL_NODE_ANNOUNCED_MAX] = {member->addr};
	struct jsl_cluster_meta meta;

	if (jsl_cluster_meta_decode(&meta, member->meta, member->meta_len) < 0)
		return jsl_reach_is_node(addr, own, addrs, 1);
	memcpy(addrs + 1, meta.announced, sizeof(meta.announced));
	return jsl_reach_is_node(addr, own, addrs, 1 + (size_t)meta.n_announced);
}

bool jsl_node__is_port(const struct jsl_node *n, const struct jsl_addr *addr, bool own)
{
	const struct jsl_voter_list *voters = jsl_cluster_voters(n->cluster);

	for (const struct jsl_gossip_entry *it = jsl_node_next_member(n, 0); it != NULL;
	     it = jsl_node_next_member(n, it->id))
		if (is_member(it, addr, own))
			return true;
	/* Gossip forgets a voter that is cut off. */
	for (size_t i = 0; i < voters->n; i++)
		if (jsl_reach_is_node(addr, own, &voters->of[i].addr, 1))
			return true;
	return false;
}
