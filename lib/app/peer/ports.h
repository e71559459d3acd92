/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_PORTS_H
#define JSL_PEER_PORTS_H

/*
 * The ports of the nodes in the configuration file, which no function may reach (W12).
 * The library adds those of the members. Only the file tells of a node that is cut off,
 * and of the HTTP port of a node of 0.2.
 */

#include <stdbool.h>

#include <jsl/addr.h>

/** A jsl_runner_reserved_fn, whose @arg is the struct daemon_node of the peer. */
bool peer_ports_reserved(void *arg, const char *host, const struct jsl_addr *addr,
			 bool own);

#endif
