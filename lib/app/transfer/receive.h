/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_RECEIVE_H
#define JSL_TRANSFER_RECEIVE_H

/*
 * Takes the uploads of gateways to the disk of a voter (F6). An upload lives as long as
 * its requests: when one is cancelled, its unfinished file is dropped. So this needs no
 * timer, however slow the client is.
 */

#include "app/disk/disk.h"
#include "app/files/keeper.h"
#include "app/transfer/net.h"

struct jsl_receiver;

struct jsl_receiver_opts {
	const struct jsl_net *net; /* borrowed */
	struct jsl_disk *disk;	   /* borrowed */
	/* As the functions of the keeper with these names. */
	enum jsl_files_verdict (*admit)(void *arg, struct jsl_keeper_upload *u,
					uint64_t size, uint64_t written,
					struct jsl_files_refusal *ret_refusal);
	void (*sealed)(void *arg, struct jsl_keeper_upload *u,
		       const struct jsl_disk_file *file);
	/* @failure is the result of a write or seal that has failed, or NULL. */
	void (*abort)(void *arg, struct jsl_keeper_upload *u,
		      const struct jsl_disk_result *failure);
	void *arg;
};

/** Returns a receiver (given), or NULL without memory. */
struct jsl_receiver *jsl_receiver_new(const struct jsl_receiver_opts *opts);

/** Drops the unfinished uploads. NULL is fine. */
void jsl_receiver_free(struct jsl_receiver *r);

/** Take an UPLOAD or a PART. @m is the decoded @request. */
void jsl_receiver_take(struct jsl_receiver *r, const struct jsl_node_request *request,
		       const struct jsl_transfer_message *m);

/** The request @id was cancelled. It may be one of another kind. */
void jsl_receiver_cancel(struct jsl_receiver *r, uint64_t id);

/** Refuse the unfinished uploads and all later ones, because the peer is stopping. */
void jsl_receiver_stop(struct jsl_receiver *r);

#endif
