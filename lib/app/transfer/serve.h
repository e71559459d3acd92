/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_SERVE_H
#define JSL_TRANSFER_SERVE_H

/*
 * Serves the files of a peer to readers (read.h). A peer has two places for files: its
 * directory as a voter, and its cache. Readers that ask for a check of the same file at
 * the same time share one, and a reader may accept a recent check (core/trust.h).
 */

#include "app/disk/disk.h"
#include "app/transfer/net.h"

#define JSL_SERVER_PLACES 2

struct jsl_server;

struct jsl_server_place {
	struct jsl_disk *disk; /* borrowed */
	/* A reader has found the file damaged or missing here. */
	void (*suspect)(void *arg, const uint8_t *sha256);
	void *arg;
};

struct jsl_server_opts {
	const struct jsl_net *net; /* borrowed */
	struct jsl_server_place
		places[JSL_SERVER_PLACES]; /* in the order of the search */
};

/** Returns a server (given), or NULL without memory. */
struct jsl_server *jsl_server_new(const struct jsl_server_opts *opts);

/** Leaves the open requests without a reply. NULL is fine. */
void jsl_server_free(struct jsl_server *s);

/** Take the READ or CHECK @m, whose request has @id. */
void jsl_server_take(struct jsl_server *s, uint64_t id,
		     const struct jsl_transfer_message *m);

#endif
