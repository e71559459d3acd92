/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_JOIN_H
#define JSL_PEER_JOIN_H

/*
 * A peer that is not in the configuration. --join gives addresses of other nodes,
 * --listen its own address. It learns the rest by gossip.
 */

#include <jsl/node.h>

#include "app/daemon/conf.h"
#include "app/daemon/options.h"

/**
 * The addresses of --join. Names are looked up with a time limit, so that a wrong one is
 * told at once. With a secret, the node looks them up again while it is alone: without
 * one, all addresses have to be those of loopback.
 */
struct join {
	struct jsl_addr addrs[JSL_NODE_JOIN_MAX];
	const char *names[JSL_NODE_JOIN_MAX]; /* NULL: the address holds */
	size_t n_addrs;
};

/**
 * Look up the addresses of --join, and turn @conf into the configuration of this node. It
 * keeps its settings. Its only peer is then the one that joins, without a vote.
 *
 * Returns 0, or the exit status after a message.
 */
int join_conf(struct join *ret_j, struct jsl_conf *conf, const char *program,
	      const struct options *o);

#endif
