/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_STORE_H
#define JSL_PEER_STORE_H

/* Connects the store (lib/app/store) to a peer, its journal, the clocks and a timer. */

#include <jsl/peer.h>

#include "app/daemon/daemon.h"
#include "app/store/store.h"

struct peer_store {
	struct daemon_node *owner;
	struct jsl_store *store;
	struct jsl_peer *peer;
	struct jsl_node_journal journal;
	struct event *timer;
	uint64_t timer_us; /* when it fires; UINT64_MAX: never */
	bool failed;
	char writer[DAEMON_PATH_MAX];
};

/** Sets the journal and the service in @node. Returns 0 or -ENOMEM. */
int peer_store_init(struct peer_store *p, struct daemon_node *owner,
		    const struct jsl_conf *conf, struct jsl_node_opts *node);
/** Call this before the loop runs, with the peer that was made from those options. */
void peer_store_attach(struct peer_store *p, struct jsl_peer *peer);
/** Also for one that is all zero. */
void peer_store_deinit(struct peer_store *p);

#endif
