/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_FEED_H
#define JSL_RUNNER_FILES_FEED_H

/*
 * Reads a file in pieces, as fast as its caller takes them. The library has no threads,
 * and the loop must not wait for a disk (F6). So a process, `jsl-box feed`, copies the
 * file into a pipe. That process is in no sandbox, and no program can reach it.
 */

#include <jsl/job.h>

#include "base/list.h"
#include "runner/host/host.h"

/* A disk that is silent for so long counts as broken. */
#define JSL_RUNNER__SILENCE_MS 60000

struct jsl_runner__feed;

struct jsl_runner__feeds {
	struct jsl_runner__host *host;
	struct jsl_list all; /* the feeds whose processes have not been reaped */
};

/**
 * The next @piece, borrowed until jsl_runner__feed_next() or the feed's end. An empty
 * piece follows the last one; NULL: the file cannot be read. This may free the feed.
 */
typedef void (*jsl_runner__feed_fn)(void *arg, const struct jsl_bytes *piece);

/** Returns 0 with *@ret_feed (given), or -errno. It logs the cause of each failure. */
int jsl_runner__feed_new(struct jsl_runner__feed **ret_feed,
			 struct jsl_runner__feeds *feeds, const char *path, uint64_t size,
			 jsl_runner__feed_fn fn, void *arg);

/** The same for @size bytes that @helper prints. It reads from @in (borrowed). */
int jsl_runner__feed_of(struct jsl_runner__feed **ret_feed,
			struct jsl_runner__feeds *feeds,
			const struct jsl_runner__helper *helper, int in, uint64_t size,
			jsl_runner__feed_fn fn, void *arg);

/** The helper prints @size further bytes. */
void jsl_runner__feed_extend(struct jsl_runner__feed *f, uint64_t size);

/** Ask for one piece. It comes from the loop. Asking again before that does nothing. */
void jsl_runner__feed_next(struct jsl_runner__feed *f);

/** Free *@feed, which may be NULL, and set it to NULL. No callback follows. */
void jsl_runner__feed_end(struct jsl_runner__feed **feed);

void jsl_runner__feeds_init(struct jsl_runner__feeds *feeds,
			    struct jsl_runner__host *host);

/** All feeds have ended: wait for their processes. */
void jsl_runner__feeds_deinit(struct jsl_runner__feeds *feeds);

#endif
