/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_FILES_FILES_H
#define JSL_PEER_FILES_FILES_H

/*
 * The files that a voter keeps in DATADIR/peer-N/files. This connects the store's keeper
 * (lib/app/files) to the disk, to fetches from other nodes, and to a timer. Every peer
 * has it, because every peer may become a voter.
 */

#include "app/daemon/daemon.h"
#include "app/disk/disk.h"
#include "app/files/keeper.h"

struct evbuffer;
struct peer_files;

/** The pointers are borrowed. */
struct peer_files_opts {
	struct daemon_node *owner;
	struct jsl_keeper *keeper;
	void (*on_error)(void *arg, int err); /* out of memory: the peer must stop */
	void *arg;
};

/**
 * Call this when the owner has its node, which has locked @data_dir. It returns at once,
 * and lists the files in the background. Returns 0 with *@ret_f (given), or -errno.
 */
int peer_files_new(struct peer_files **ret_f, const struct peer_files_opts *opts,
		   const char *data_dir);
/** Call this before the node and the keeper are freed. NULL is fine. */
void peer_files_free(struct peer_files *f);

/** Call this after each call of the store, which may have given the keeper work. */
void peer_files_poll(struct peer_files *f);

/* ---- for the receiver and the server of parts; see keeper.h ---- */

/** The directory (borrowed). */
struct jsl_disk *peer_files_disk(const struct peer_files *f);
void peer_files_suspect(struct peer_files *f, const uint8_t *sha256);

enum jsl_files_verdict peer_files_admit(struct peer_files *f, struct jsl_keeper_upload *u,
					uint64_t size, uint64_t written,
					struct jsl_files_refusal *ret_refusal);
/** Call this in the callback of each seal that has succeeded. */
void peer_files_sealed(struct peer_files *f, struct jsl_keeper_upload *u,
		       const struct jsl_disk_file *file);
/** @failure is the result of a write or seal that has failed, for the log; or NULL. */
void peer_files_abort(struct peer_files *f, struct jsl_keeper_upload *u,
		      const struct jsl_disk_result *failure);

void peer_files_metrics(const struct peer_files *f, struct evbuffer *out);

#endif
