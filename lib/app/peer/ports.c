/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The ports of the configured nodes; see ports.h. The file may give a node by name. Then
 * that name counts as its address, and so does the address that gossip has for it.
 */

#include <string.h>
#include <strings.h>

#include "app/daemon/daemon.h"
#include "app/peer/ports.h"
#include "base/util.h"
#include "spec/reach.h"

static bool has_name(const struct jsl_conf_node *node, const char *host)
{
	size_t len = strlen(host);

	return node->name != NULL && strncasecmp(node->name, host, len) == 0 &&
	       (node->name[len] == ':' || strncmp(node->name + len, ".:", 2) == 0);
}

static bool is_node(const struct daemon_node *peer, const struct jsl_conf_node *node,
		    const char *host, const struct jsl_addr *addr, bool own)
{
	const struct jsl_gossip_entry *member = jsl_node_member(peer->node, node->id);
	const struct jsl_addr addrs[] = {node->addr, node->listen, node->http,
					 member != NULL ? member->addr : node->addr};

	return jsl_reach_is_node(addr, own || has_name(node, host), addrs,
				 JSL_COUNT(addrs));
}

bool peer_ports_reserved(void *arg, const char *host, const struct jsl_addr *addr,
			 bool own)
{
	const struct daemon_node *peer = arg;
	const struct jsl_conf *conf = peer->daemon->conf;

	for (size_t i = 0; i < conf->n_peers + conf->n_gateways; i++)
		if (is_node(peer, jsl_conf_node_at(conf, i), host, addr, own))
			return true;
	for (size_t i = 0; i < conf->n_aside; i++)
		if (is_node(peer, &conf->aside[i], host, addr, own))
			return true;
	return false;
}
