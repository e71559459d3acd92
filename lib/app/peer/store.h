/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_STORE_H
#define JSL_PEER_STORE_H

/* Connects the store (lib/app/store) to a peer, its journal, the clocks and a timer. */

#include <jsl/peer.h>

#include "app/daemon/daemon.h"
#include "app/peer/files/files.h"
#include "app/peer/files/transfers.h"
#include "app/peer/host/host.h"
#include "app/peer/services.h"
#include "app/store/store.h"

struct peer_store {
	struct daemon_node *owner;
	struct jsl_store *store;
	struct jsl_peer *peer;
	struct host *host;
	struct peer_files *files;
	struct peer_transfers transfers;
	struct peer_services services;
	struct disk_watch *disk_watch;
	struct jsl_node_journal journal;
	struct event *timer;
	uint64_t timer_us; /* when it fires; UINT64_MAX: never */
	uint64_t changing; /* the subject of its open change of the voters, or 0 */
	enum jsl_node_change_end change_end; /* of the last one */
	bool failed;
	char writer[DAEMON_PATH_MAX];
};

/**
 * Make a store, a host, and a peer with them from @node, which gets the journal, the
 * service and the requests. peer_store_leave() stops the peer.
 *
 * Returns 0, or the exit status after a message.
 */
int peer_store_init(struct peer_store *p, struct daemon_node *owner,
		    struct jsl_node_opts *node);
/** End the uploads, and go on as host_leave(). */
void peer_store_leave(struct peer_store *p);
/** Also after a failure, and for one that is all zero. */
void peer_store_deinit(struct peer_store *p);

#endif
