/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_HOST_MEMO_FILE_H
#define JSL_PEER_HOST_MEMO_FILE_H

/*
 * The file in which a worker remembers its versions (W28). It is only a cache, so it is
 * replaced without a sync, and has a checksum. Both functions wait for the disk.
 */

#include "app/functions/pool/pool.h"

#define MEMO_LIST_MAX 4096

struct memo_list {
	uint64_t history; /* of the cluster, in which the numbers of the versions hold */
	struct jsl_pool_memo *memos;
	size_t n;
};

/** Writes the first MEMO_LIST_MAX memos, without their used_us. Returns 0 or -errno. */
int memo_file_write(const char *path, const struct memo_list *list);

/** Returns 0 with ret->memos (given); -EBADMSG for a damaged file; another -errno. */
int memo_file_read(const char *path, struct memo_list *ret);

#endif
