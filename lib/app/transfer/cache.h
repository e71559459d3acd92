/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_CACHE_H
#define JSL_TRANSFER_CACHE_H

/*
 * F5. The files of a worker, within the bound of core/stock.h. Runs that need the same
 * file share one fetch. A peer that has the file as a voter links it instead.
 *
 * The cache never syncs, so it checks a file from an earlier process before its first
 * use. It also checks a file whose last check is ten minutes old, or whose modification
 * time has changed since then. The change time would not do: each hard link changes it.
 */

#include <sys/time.h>

#include <jsl/runner.h>

#include "app/transfer/serve.h"

struct jsl_file_cache;

struct jsl_file_cache_opts {
	const struct jsl_net *net; /* borrowed */
	struct jsl_log log;
	const char *dir; /* copied; an absolute path */
	uint64_t capacity_bytes;
	uint64_t reserve_bytes; /* of the disk; see struct jsl_disk_opts */
	struct timeval pause;	/* before it repeats a fetch that no node has served */
	struct jsl_server_place voter; /* this peer's own files */
};

/** Returns 0 with *@ret_c (given), or an error of jsl_disk_new(). */
int jsl_file_cache_new(struct jsl_file_cache **ret_c,
		       const struct jsl_file_cache_opts *opts);

/** Read the directory. Call this once the node has its lock. Returns 0 or -ENOMEM. */
int jsl_file_cache_start(struct jsl_file_cache *c);

/** Handles may still be released afterwards. NULL is fine. */
void jsl_file_cache_free(struct jsl_file_cache *c);

/** The cache as a place from which the peer serves files. */
struct jsl_server_place jsl_file_cache_place(struct jsl_file_cache *c);

/* As get_file and release_file of struct jsl_runner_opts. */
int jsl_file_cache_get(struct jsl_file_cache *c, const struct jsl_stored_file *file,
		       jsl_runner_file_fn done, void *tag, void **ret_handle);
void jsl_file_cache_release(void *handle);

#endif
