/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_READ_H
#define JSL_TRANSFER_READ_H

/*
 * Reads a range of a file from the nodes that have it, in the order of core/sources.h. It
 * stays a few parts ahead of its caller, and goes on at another node when one fails (F6).
 * It checks no rights.
 *
 * F5. Each source hashes its whole copy before it delivers a byte. A read of the whole
 * file also hashes what arrives, and withholds the last piece if that hash is wrong.
 *
 * Callbacks come from the loop, never from inside these functions. They may free the
 * read.
 */

#include "app/transfer/net.h"

#define JSL_READ_PARTS_AHEAD 3

struct jsl_read;

enum jsl_read_checks {
	JSL_READ_ALL_CHECKS,
	JSL_READ_RECENT_CHECKS, /* all, but a source may rely on a recent one */
	/* For a caller that hashes the bytes itself: */
	JSL_READ_SOURCES_CHECK,
	JSL_READ_NO_CHECK
};

struct jsl_read_opts {
	const struct jsl_net *net; /* borrowed; a gateway has g->net */
	const uint8_t *sha256;	   /* copied */
	uint64_t size;		   /* of the file */
	uint64_t first, len;	   /* the range; len is not 0 */
	enum jsl_read_checks checks;
	uint64_t seed; /* chooses the first source; 0: at random */
	/* The next bytes. They lie in @holder: take a reference to keep them. */
	void (*on_piece)(void *arg, struct jsl_bytes piece, struct jsl_blob *holder);
	/*
	 * The end, in place of a piece: -ENOENT if no node delivers the file, -EBADMSG if
	 * earlier pieces were damaged, or -ENOMEM. @why is a sentence for a client.
	 */
	void (*on_error)(void *arg, int err, const char *why);
	void *arg;
};

/** Returns a read (given) that has asked for its first piece, or NULL without memory. */
struct jsl_read *jsl_read_new(const struct jsl_read_opts *opts);

/** Ask for one more piece, after on_piece. The caller counts them up to opts->len. */
void jsl_read_next(struct jsl_read *r);

/** No callback follows. NULL is fine. */
void jsl_read_free(struct jsl_read *r);

#endif
