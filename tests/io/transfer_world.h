/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_TRANSFER_WORLD_H
#define JSL_TESTS_TRANSFER_WORLD_H

/*
 * Three voters and a worker in one process, with real disks. Their network delivers the
 * newest message first, so requests and replies overtake each other all the time.
 */

#include "app/transfer/cache.h"
#include "app/transfer/receive.h"

#define VOTERS 3
#define WORKER 4 /* its id */

struct world_peer {
	struct jsl_disk *disk;
	struct jsl_receiver *receiver;
	struct jsl_server *server;
	struct jsl_file_cache *cache;
	bool is_down;
	bool garbles;  /* the parts that it gets */
	uint64_t room; /* for an upload */
	unsigned int n_reads, n_suspects, n_admitted;
};

extern struct world_peer peers[WORKER + 1]; /* by their ids */
extern struct jsl_net net;

void world_begin(void);
void world_end(void);

/** Run one pass of the loop, after waiting for an event. */
void world_step(void);

/** Advance the clock while the network stands still. Open requests may time out. */
void world_skip(int seconds);

/** Break the connections to the peer @id, and refuse new ones. */
void world_kill(uint64_t id);

/** The next world has disks without room. */
extern bool world_is_full;

/** Give the peer @id a new cache in the directory of its old one. */
void world_restart_cache(uint64_t id, uint64_t capacity_bytes);

/** The number of unfinished files of the voter @id. */
size_t world_count_parts(uint64_t id);

#endif
