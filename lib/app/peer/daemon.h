/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_DAEMON_H
#define JSL_PEER_DAEMON_H

/*
 * The daemon of jsl-peer: a peer with its logs and its HTTP server.
 */

#include "app/daemon/conf.h"
#include "app/daemon/options.h"
#include "app/peer/join.h"

/** Run the peer @o->id of @conf, which may join at the addresses of @join. Returns the
 * exit status. */
int peer_run(const char *program, const struct options *o, const struct jsl_conf *conf,
	     const struct join *join);

#endif
