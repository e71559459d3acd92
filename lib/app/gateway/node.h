/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_NODE_H
#define JSL_GATEWAY_NODE_H

/*
 * A gateway in a process: a node without a vote, and the HTTP server that submits jobs
 * through it.
 */

#include "app/daemon/daemon.h"
#include "app/gateway/gateway.h"

struct gateway_node {
	struct daemon_node *owner;
	uint64_t drain_ms;
	struct event *overdue;
	struct jsl_node *node;
	struct jsl_gateway *gateway;
};

/**
 * Join the cluster of @peers and listen. @data_dir: NULL for none.
 *
 * Returns 0, or 1 after a line on stderr; gateway_node_deinit() in either case.
 */
int gateway_node_init(struct gateway_node *n, struct daemon_node *owner,
		      const struct jsl_conf *conf, const struct jsl_conf_node *self,
		      const struct jsl_node_peer *peers, size_t n_peers,
		      const char *data_dir);
void gateway_node_deinit(struct gateway_node *n);

/** Finish the requests in progress, for drain-ms at most; then the node leaves. */
void gateway_node_leave(struct gateway_node *n);

#endif
