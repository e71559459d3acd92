/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_FILES_SPOOL_H
#define JSL_RUNNER_FILES_SPOOL_H

/*
 * Writes a stream to a temporary file, as a feed reads one: a process, `jsl-box spool`,
 * waits for the disk in place of the loop (F6). The sweeper of temporary directories
 * removes the file, also after the runner was killed. No sandbox sees it.
 */

#include <jsl/job.h>

#include "runner/files/feed.h"
#include "runner/files/tempdir.h"

struct jsl_runner__spool;

enum jsl_runner__spool_state {
	JSL_SPOOL_OPEN,
	JSL_SPOOL_BEHIND, /* the disk is slower than the stream, which should wait */
	JSL_SPOOL_WRITTEN /* it was closed, and the file has all bytes */
};

/** The spool has an enum jsl_runner__spool_state, or has failed with -errno. */
typedef void (*jsl_runner__spool_fn)(void *arg, int state);

/**
 * @fn comes from the loop, and may free the spool. After WRITTEN or an error it comes no
 * more. Returns 0 with *@ret_spool (given), or -errno.
 */
int jsl_runner__spool_new(struct jsl_runner__spool **ret_spool,
			  struct jsl_runner__tempdirs *dirs,
			  struct jsl_runner__feeds *feeds, jsl_runner__spool_fn fn,
			  void *arg);

/** Remove the file. Free *@spool, which may be NULL, and set it to NULL. */
void jsl_runner__spool_free(struct jsl_runner__spool **spool);

/** Append @bytes (copied). Returns OPEN, BEHIND or -ENOMEM. */
int jsl_runner__spool_add(struct jsl_runner__spool *s, struct jsl_bytes bytes);

/** The stream has ended. */
void jsl_runner__spool_close(struct jsl_runner__spool *s);

/** The path of the file, borrowed from @s. */
const char *jsl_runner__spool_path(const struct jsl_runner__spool *s);

#endif
