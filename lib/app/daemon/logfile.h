/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_LOGFILE_H
#define JSL_DAEMON_LOGFILE_H

/*
 * The two log files of a node, rotated by size: NAME.summary.log (INFO and above) and
 * NAME.verbose.log (everything). Each event is one line:
 *
 *	2026-11-20T12:00:00.123Z INFO election text
 *
 * A full disk never stops the program. Lost lines are counted, and their number is logged
 * as soon as the file can be written again. This module also prints the lines for stdout
 * that jsl-peer(8) promises.
 */

#include <stdbool.h>

#include <jsl/election.h>
#include <jsl/log.h>

struct event_base;
struct jsl_logfile;

enum jsl_logfile_kind { JSL_LOGFILE_SUMMARY, JSL_LOGFILE_VERBOSE };

struct jsl_logfile_opts {
	size_t size;
	struct event_base *base; /* borrowed; outlives the object */
	const char *dir;	 /* copied; created if missing, but not its parents */
	const char *name;	 /* copied: "peer-3" */
	uint64_t id;		 /* of the node, for the lines on stdout */
	uint64_t max_bytes;	 /* of one file; then it is rotated */
	uint32_t keep;		 /* rotated files: .1 (newest) to .keep */
	int out_fd;		 /* borrowed; for the lines on stdout; -1: none */
};

#define JSL_LOGFILE_OPTS_INIT                            \
	{                                                \
		.size = sizeof(struct jsl_logfile_opts), \
		.max_bytes = 16u << 20,                  \
		.keep = 4,                               \
		.out_fd = -1,                            \
	}

/**
 * Open both files for appending (given).
 *
 * Returns 0; -errno, with one line in @errmsg; -ENOMEM.
 */
int jsl_logfile_new(struct jsl_logfile **ret_lf, const struct jsl_logfile_opts *opts,
		    char *errmsg, size_t errmsg_size);

/** Flushes. NULL is fine. */
void jsl_logfile_free(struct jsl_logfile *lf);

/** The sink for the library. Lines above @level are left out. */
struct jsl_log jsl_logfile_sink(struct jsl_logfile *lf, enum jsl_log_level level);

/** Write the buffered lines now. They are written after 200 ms in any case. */
void jsl_logfile_flush(struct jsl_logfile *lf);

/** Reopen the files (SIGHUP). If that fails, the old file stays in use. */
void jsl_logfile_reopen(struct jsl_logfile *lf);

/**
 * Flush the current file and open it for reading. *@ret_size is its size.
 *
 * Returns a file descriptor (given: close it) or -errno.
 */
int jsl_logfile_open(struct jsl_logfile *lf, enum jsl_logfile_kind kind,
		     uint64_t *ret_size);

/** Number of lost lines, of both files. */
uint64_t jsl_logfile_lost(const struct jsl_logfile *lf);

/** "3: switching from LOOKING to FOLLOWING", to the logs and to stdout. */
void jsl_logfile_role(struct jsl_logfile *lf, enum jsl_election_role from,
		      enum jsl_election_role to);

/** "3: no heartbeat from server 7 - SERVER FAILED", to the logs and to stdout. */
void jsl_logfile_failed(struct jsl_logfile *lf, uint64_t server);

#endif
