/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_NODE_H
#define JSL_GATEWAY_NODE_H

/*
 * A gateway in a process: a node without a vote, and the HTTP server that submits jobs
 * through it.
 */

#include "app/daemon/daemon.h"
#include "app/gateway/core/gateway_int.h"
#include "app/gateway/functions/challenge_fetch.h"

/* The stages of a stop (W27). */
enum gateway_stage {
	GATEWAY_SERVING,
	GATEWAY_DRAINING, /* it finishes the open requests, and still accepts new ones */
	GATEWAY_CLOSED,	  /* it finishes those new requests */
	GATEWAY_FLUSHING, /* the last bytes of a connection may still be in a stream */
};

struct gateway_node {
	struct daemon_node *owner;
	struct jsl_node *node;
	struct jsl_gateway *gateway;
	struct jsl_challenge_fetcher fetcher;
	bool is_managed; /* a service manager has got the listener */

	/* While the gateway stops. */
	enum gateway_stage stage;
	struct event *stop_timer;
	uint64_t deadline_us; /* of the stage */
	uint64_t
		starts_until_us; /* until then, calls that wait for a start postpone it */
};

/**
 * Make the node of @owner from @opts, which gets the service, and listen.
 *
 * Returns 0, or the exit status after a message; gateway_node_deinit() in either case.
 */
int gateway_node_init(struct gateway_node *n, struct daemon_node *owner,
		      struct jsl_node_opts *opts);
void gateway_node_deinit(struct gateway_node *n);

/** Go through the stages of a stop, after which the node leaves. */
void gateway_node_leave(struct gateway_node *n);

#endif
