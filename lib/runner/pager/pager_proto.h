/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_PAGER_PROTO_H
#define JSL_RUNNER_PAGER_PROTO_H

/*
 * What the runner and jsl-pager exchange over a SOCK_SEQPACKET socket: one request and
 * one reply. If the runner closes the socket without a request, the pager only exits.
 * That closes an image that it has inherited, which can take as long as a deletion.
 */

#include <limits.h>
#include <stdint.h>

/* The descriptors that the pager inherits. Those that it does not need are /dev/null. */
enum {
	JSL_PAGER_FD_CONTROL = 3,
	JSL_PAGER_FD_MEM,
	JSL_PAGER_FD_PAGEMAP,
	JSL_PAGER_FD_MAPS,
	JSL_PAGER_FD_IMAGE,
	JSL_PAGER_FDS
};

enum { JSL_PAGER_KEY_BYTES = 32, JSL_PAGER_TAG_BYTES = 16, JSL_PAGER_WHY_BYTES = 160 };
enum { JSL_PAGER_RANGES_MAX = 1 << 16 };

enum jsl_pager_action {
	JSL_PAGER_SAVE = 1,
	JSL_PAGER_RESTORE,
	JSL_PAGER_UPDATE /* like SAVE, but it may reuse the file of the last save */
};

/** A mapping whose pages can be dropped, because the image has all that were written. */
struct jsl_pager_range {
	uint64_t start, length;
};

/** Locates and authenticates one record of an image. */
struct jsl_pager_extent {
	uint64_t offset;
	uint32_t length;     /* compressed, without padding */
	uint32_t generation; /* the number of earlier saves to this file */
	uint8_t tag[JSL_PAGER_TAG_BYTES];
};

/** What is needed to read an image. It is never written to a file. */
struct jsl_pager_secret {
	uint8_t key[JSL_PAGER_KEY_BYTES];
	struct jsl_pager_extent index;
};

struct jsl_pager_request {
	uint64_t action;		/* enum jsl_pager_action */
	uint64_t max_bytes;		/* SAVE: of the file */
	uint64_t reserve_bytes;		/* SAVE: to leave free on the disk */
	char dir[PATH_MAX];		/* SAVE */
	struct jsl_pager_secret secret; /* RESTORE and UPDATE */
};

struct jsl_pager_reply {
	int64_t err; /* 0 or -errno */
	char why[JSL_PAGER_WHY_BYTES];
	uint64_t bytes, memory_bytes;	/* SAVE */
	struct jsl_pager_secret secret; /* SAVE */
};

/** The descriptors that come with the reply to a successful save. */
struct jsl_pager_files {
	int image, ranges;
};

#endif
