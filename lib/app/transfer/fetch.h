/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_FETCH_H
#define JSL_TRANSFER_FETCH_H

/*
 * Copies a file from other nodes to a local directory, for repair (F2) and for the cache
 * of a worker (F5). It asks the voters first and then other peers, and goes on at the
 * next node when one fails. After a wrong hash it begins again, with sources that check
 * their copies first. The caller decides whether there is room, and when to try again.
 */

#include "app/transfer/net.h"

struct jsl_disk;
struct jsl_fetch;

struct jsl_fetch_opts {
	const struct jsl_net *net; /* borrowed */
	struct jsl_disk *disk;	   /* borrowed */
	const uint8_t *sha256;	   /* copied */
	uint64_t size;
	/*
	 * Called once, from the loop, after the fetch was freed. @err is 0 if the file is
	 * sealed on the disk; -ENOENT if no node delivers a good copy; an error of the
	 * disk; or -ENOMEM. @why is a sentence about an error.
	 */
	void (*done)(void *arg, int err, const char *why);
	void *arg;
	uint64_t *ret_mtime_ns; /* of the sealed file, set before done; may be NULL */
};

/** Returns the fetch, which is valid until opts->done is called, or NULL without memory.
 */
struct jsl_fetch *jsl_fetch_start(const struct jsl_fetch_opts *opts);

/** Drop the unfinished file. No callback follows. NULL is fine. */
void jsl_fetch_cancel(struct jsl_fetch *f);

#endif
