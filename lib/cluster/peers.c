/* SPDX-License-Identifier: BSD-2-Clause */
/* The address of another node, and whether it has a vote. */

#include "base/list.h"
#include "cluster/cluster_int.h"

static const struct jsl_node_peer *find_peer(const struct jsl_cluster *c, uint64_t id)
{
	for (size_t i = 0; i < c->n_peers; i++)
		if (c->peers[i].id == id)
			return &c->peers[i];
	return NULL;
}

bool jsl_cluster__is_configured(const struct jsl_cluster *c, uint64_t id)
{
	return find_peer(c, id) != NULL;
}

bool jsl_cluster__is_voter(const struct jsl_cluster *c, uint64_t id)
{
	return jsl_voter_list_has(&c->voters, id);
}

/* The address of node @id: as configured, otherwise as gossip has it, otherwise as it was
 * when the node became a voter. */
bool jsl_cluster__find_addr(const struct jsl_cluster *c, uint64_t id,
			    struct jsl_addr *ret_addr)
{
	const struct jsl_node_peer *peer = find_peer(c, id);
	const struct jsl_gossip_entry *entry;
	size_t voter = jsl_voter_list_find(&c->voters, id);

	if (peer != NULL) {
		*ret_addr = peer->addr;
		return true;
	}
	entry = jsl_gossip_member(c->gossip, id);
	/* A list that came from another voter has no addresses (L20). */
	if (entry == NULL && (voter == c->voters.n || c->voters.of[voter].addr.port == 0))
		return false;
	*ret_addr = entry != NULL ? entry->addr : c->voters.of[voter].addr;
	return true;
}

struct jsl_cluster_link *jsl_cluster__find_link(const struct jsl_cluster *c,
						uint64_t link)
{
	struct jsl_map_node *n = jsl_map_get(&c->links, jsl_key_u64(link));

	return n != NULL ? jsl_container_of(n, struct jsl_cluster_link, node) : NULL;
}

struct jsl_cluster_link *jsl_cluster__find_link_of(const struct jsl_cluster *c,
						   uint64_t id, bool journal)
{
	jsl_map_foreach (it, &c->links) {
		struct jsl_cluster_link *l =
			jsl_container_of(it, struct jsl_cluster_link, node);

		if (l->peer.id == id && l->journal == journal)
			return l;
	}
	return NULL;
}
