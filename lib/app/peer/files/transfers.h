/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_FILES_TRANSFERS_H
#define JSL_PEER_FILES_TRANSFERS_H

/*
 * The transfers of a peer: uploads to its files as a voter, reads of other nodes, and the
 * cache in DATADIR/cache-N, from which its runner gets files. It also sends the files
 * that its runner collects.
 */

#include <jsl/request.h>
#include <jsl/runner.h>

#include "app/peer/files/files.h"
#include "app/transfer/cache.h"
#include "app/transfer/put.h"
#include "app/transfer/receive.h"

struct peer_transfers {
	struct jsl_net net;
	struct jsl_receiver *receiver;
	struct jsl_server *server;
	struct jsl_file_cache *cache;
	struct jsl_puts puts;
};

/** Let @t get and put the files of @runner. It serves from peer_transfers_init() on. */
void peer_transfers_offer(struct peer_transfers *t, struct jsl_runner_opts *runner);

/** Call this with the new node of @owner, before the loop runs. Returns 0 or -errno. */
int peer_transfers_init(struct peer_transfers *t, struct daemon_node *owner,
			const char *data_dir, struct peer_files *files);

/** Call this before the node and @files are freed. A @t that is all zero is fine. */
void peer_transfers_deinit(struct peer_transfers *t);

/** Returns false if @request is no valid request of a transfer. */
bool peer_transfers_take(struct peer_transfers *t,
			 const struct jsl_node_request *request);

#endif
