/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_MACHINES_PORT_H
#define JSL_PEER_MACHINES_PORT_H

/*
 * The enrollment port of a peer (M2), and the peer's report on its machine. The port
 * opens when the cluster has made its first invitation.
 */

#include "app/daemon/daemon.h"
#include "app/store/store.h"

struct enroll_port;

/** Returns the port (given), or NULL without memory. The arguments are borrowed. */
struct enroll_port *enroll_port_new(struct daemon_node *owner, struct jsl_store *store);

/** Reads the secrets and the shared settings again. */
void enroll_port_reload(struct enroll_port *p);

/** Call this before the store is freed. NULL is fine. */
void enroll_port_free(struct enroll_port *p);

#endif
