/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LOGS_FILES_H
#define JSL_LOGS_FILES_H

/*
 * The directory with the log files of a worker, and its quotas. These calls wait for the
 * disk, and only one thread at a time may make them. Lines are not synced, so that a log
 * never competes with the journal for the disk.
 */

#include "app/logs/tail.h"

struct jsl_logs_files;

struct jsl_logs_files_opts {
	const char *dir; /* copied. The first write makes it; its parent must exist */
	uint64_t owner_bytes, total_bytes; /* each at least JSL_LOGS_FILE_BYTES_MAX */
	uint64_t reserve_bytes;		   /* no write leaves less than this free */
};

/** This does not touch the disk. Returns the files (given), or NULL without memory. */
struct jsl_logs_files *jsl_logs_files_new(const struct jsl_logs_files_opts *opts);
/** NULL is fine. */
void jsl_logs_files_free(struct jsl_logs_files *f);

/**
 * Find the logs of earlier processes, and apply the quotas to them. This raises last_seq
 * of @numbers above all earlier numbers, and sets crash_seq.
 */
void jsl_logs_files_load(struct jsl_logs_files *f, struct jsl_logs_numbers *numbers);

/** Record that all lines are written. Only with @create does this make the directory. */
void jsl_logs_files_mark_stop(const struct jsl_logs_files *f,
			      const struct jsl_logs_numbers *numbers, bool create);

/** Call @each for every log. This does not touch the disk. */
void jsl_logs_files_list(const struct jsl_logs_files *f,
			 void (*each)(void *arg, const struct jsl_logs_key *key,
				      uint64_t last_seq),
			 void *arg);

/** The bytes of all files. This does not touch the disk. */
uint64_t jsl_logs_files_bytes(const struct jsl_logs_files *f);

/**
 * Write @batch, set its n_written, and delete the files that exceed the quotas. Returns
 * 0, -ENOSPC if the disk is down to its reserve, or another -errno.
 */
int jsl_logs_files_append(struct jsl_logs_files *f, const struct jsl_logs_key *key,
			  struct jsl_logs_batch *batch);

/** Offer @p the lines of one file. Returns 0 or -errno. */
int jsl_logs_files_read(struct jsl_logs_files *f, const struct jsl_logs_key *key,
			struct jsl_logs_page *p);

/** Delete a log, which need not exist. Returns 0 or -errno. */
int jsl_logs_files_remove(struct jsl_logs_files *f, const struct jsl_logs_key *key);

#endif
