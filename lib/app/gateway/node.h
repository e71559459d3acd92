/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_NODE_H
#define JSL_GATEWAY_NODE_H

/*
 * A gateway in a process: a node without a vote, and the HTTP server that submits jobs
 * through it.
 */

#include "app/daemon/daemon.h"
#include "app/gateway/core/gateway_int.h"

struct gateway_node {
	struct daemon_node *owner;
	struct jsl_node *node;
	struct jsl_gateway *gateway;
};

/**
 * Make the node of @owner from @opts, which gets the service, and listen.
 *
 * Returns 0, or the exit status after a message; gateway_node_deinit() in either case.
 */
int gateway_node_init(struct gateway_node *n, struct daemon_node *owner,
		      struct jsl_node_opts *opts);
void gateway_node_deinit(struct gateway_node *n);

/** Finish the requests in progress, for drain-ms at most; then the node leaves. */
void gateway_node_leave(struct gateway_node *n);

#endif
