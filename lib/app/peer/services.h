/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_SERVICES_H
#define JSL_PEER_SERVICES_H

/*
 * Finds a gateway for each connection of a sandbox to a service (W22). The connection is
 * a direct request with a stream in each direction, so this module is done with it once a
 * gateway has replied.
 *
 * Gateways take turns. If a gateway refuses or does not reply, the connection goes to the
 * next one. That is safe for any request, because the runner sends no byte before the
 * reply.
 */

#include <jsl/runner.h>

#include "app/daemon/daemon.h"
#include "base/list.h"

struct peer_services {
	struct daemon_node *owner; /* NULL: no connection is opened */
	struct jsl_list openings;
	uint64_t *gateways; /* the ids of those that serve such connections (owned) */
	size_t n_gateways;
	uint64_t view; /* of the members from which that list was made */
	size_t turn;
};

/** Let the runner with the options @runner open its services through @owner's node. */
void peer_services_init(struct peer_services *s, struct daemon_node *owner,
			struct jsl_runner_opts *runner);

/** Fail all connections that wait for a gateway. Call this before the node is freed. */
void peer_services_deinit(struct peer_services *s);

#endif
