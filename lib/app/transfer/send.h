/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_SEND_H
#define JSL_TRANSFER_SEND_H

/*
 * Sends a new file to the voters, at the pace of core/fanout.h (F6). It takes no bytes
 * before a majority has admitted the file. It copies each byte once, into a part that all
 * voters share. The voters compute the hash.
 *
 * Callbacks come from the loop, never from inside these functions. They may free the
 * send.
 */

#include "app/transfer/core/fanout.h"
#include "app/transfer/net.h"

/* The most memory of a send: its window, and the part that it fills. */
#define JSL_SEND_BYTES_MAX ((JSL_FANOUT_WINDOW_MAX + 1) * JSL_TRANSFER_PART_BYTES)

struct jsl_send;

struct jsl_send_end {
	enum jsl_transfer_kind kind; /* OK, or why no majority has the file */
	const char *why;	     /* without OK: a sentence for the client */
	/* With OK and WRONG_HASH: those of the bytes that were sent. */
	uint8_t sha256[JSL_SHA256_LEN];
	uint64_t size;
};

struct jsl_send_opts {
	const struct jsl_net *net; /* borrowed */
	size_t *n_sends; /* borrowed; the sends that share @net count themselves here */
	uint64_t owner;
	uint64_t size;		     /* or JSL_TRANSFER_SIZE_UNKNOWN */
	const uint8_t *sha256;	     /* that the file must have (copied), or NULL */
	void (*on_ready)(void *arg); /* write or finish now */
	void (*on_end)(void *arg, const struct jsl_send_end *end); /* the last callback */
	void *arg;
};

/** Returns a send (given) that waits for on_ready, or NULL without memory. */
struct jsl_send *jsl_send_new(const struct jsl_send_opts *opts);

/**
 * Append @bytes (copied), of which there are JSL_TRANSFER_PART_BYTES at most. Returns
 * true if the send is still ready, or false if the caller has to wait for a callback.
 */
bool jsl_send_write(struct jsl_send *s, struct jsl_bytes bytes);

/** There are no more bytes. on_end follows. */
void jsl_send_finish(struct jsl_send *s);

/** The voters drop an unfinished file. No callback follows. NULL is fine. */
void jsl_send_free(struct jsl_send *s);

#endif
