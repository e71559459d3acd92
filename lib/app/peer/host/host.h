/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_HOST_HOST_H
#define JSL_PEER_HOST_HOST_H

/*
 * The host keeps the instances of handlers on a peer, and answers the requests of
 * gateways. It connects the pool (lib/app/functions) to the node, the runner and the
 * catalog. It needs the leader only for the code of a version (W1), and it works on the
 * leader too.
 */

#include <jsl/peer.h>
#include <jsl/request.h>

#include "app/daemon/daemon.h"
#include "app/store/store.h"

struct evbuffer;
struct host;

/** The memory for an instance that runs alone on this machine (W8). */
uint64_t host_instance_bytes_max(const struct jsl_conf *conf);

/** Returns a host (given), or NULL without memory. @owner and @store are borrowed. */
struct host *host_new(struct daemon_node *owner, struct jsl_store *store);
/** Call this before host_start(), when the node has locked @data_dir. Returns 0 or
 * -errno. */
int host_open_logs(struct host *h, const char *data_dir);
/** Likewise for the versions that the worker had before its restart (W28). */
int host_open_memos(struct host *h, const char *data_dir);
/** Likewise for the volumes. A worker that cannot have any continues without them. */
void host_open_volumes(struct host *h, const char *data_dir);
/** Call this with the new peer (borrowed), before the loop runs. Returns 0 or -ENOMEM. */
int host_start(struct host *h, struct jsl_peer *peer);
/** Kills the instances. Call it before the peer and the store are freed. NULL is fine.
 */
void host_free(struct host *h);

/** Take a request. One of an unknown kind gets an empty reply. */
void host_take(struct host *h, const struct jsl_node_request *request);
/** The request @id was cancelled. It may be one that the host never got. */
void host_cancel(struct host *h, uint64_t id);

/** The log_run of the store. */
void host_log_run(struct host *h, const struct jsl_store_logged_run *run);

/** The members or their fitness have changed, and with them this worker's parts (W2). */
void host_members_changed(struct host *h);

/** The runner has become able or unable to start JVMs. */
void host_set_fit(struct host *h, bool is_fit);

/**
 * Wait for successors on other workers (W16), let the running calls and the instances end
 * (W9), and then call jsl_node_leave().
 */
void host_leave(struct host *h);

void host_metrics(const struct host *h, struct evbuffer *out);

#endif
