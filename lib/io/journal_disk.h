/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_JOURNAL_DISK_H
#define JSL_IO_JOURNAL_DISK_H

/*
 * The journal of a node on its disk, in the directory of its record (record.h):
 *
 *	journal-N     the entries, in files of 16 MiB (journal_files.h)
 *	snapshot      the state before them
 *
 * The record itself goes the same way, so that a slow disk does not stop the node (L10).
 * The journal has no files before its first entry. At the start the entries are read, and
 * written again to one new file: what was read may be in memory only, after a write that
 * failed.
 */

#include "journal/journal_files.h"

struct event_base;
struct jsl_io_journal;

struct jsl_io_journal_opts {
	struct event_base *base; /* borrowed */
	const char *dir;	 /* DIR/peer-N; copied */
	const char *writer;	 /* the program jsl-writer; copied */
	bool used;		 /* the record says that there must be files */
	/* WRITTEN, STORED, RECORDED or FAILED */
	void (*done)(void *arg, enum jsl_journal_event_type type, int err);
	/* The disk is full. The writer waits for room. */
	void (*full)(void *arg);
	void *arg;
};

/** What was on the disk. */
struct jsl_io_journal_found {
	struct jsl_journal_snapshot snapshot; /* owned */
	struct jsl_journal_recovery recovery;
};

/**
 * Open the journal and read it. @ret_found must be freed in any case.
 *
 * Returns 0; JSL_E_BUSY: the writer of an earlier process still waits for the disk after
 * 10 s; JSL_E_VERSION; -ENOMEM; -errno. If something is damaged, recovery.damage says
 * what, and jsl_io_journal_begin() must wait until the record knows of it.
 */
int jsl_io_journal_open(struct jsl_io_journal **ret_j,
			const struct jsl_io_journal_opts *opts,
			struct jsl_io_journal_found *ret_found);
void jsl_io_journal_found_deinit(struct jsl_io_journal_found *f);

/** Write what was found to a new file, and remove the old ones. Returns 0 or -errno. */
int jsl_io_journal_begin(struct jsl_io_journal *j, const struct jsl_io_journal_found *f);
void jsl_io_journal_close(struct jsl_io_journal *j);

/**
 * Write @s and an empty journal after it into the directory @dir, and wait until they are
 * durable.
 *
 * Returns 0; -ENOTEMPTY: a snapshot or a journal file is there; -errno. After an error
 * the directory is as it was.
 */
int jsl_io_journal_create(const char *dir, const struct jsl_journal_snapshot *s);

/** Store entries; @before: the entry before the first one. DONE tells the rest. */
void jsl_io_journal_write(struct jsl_io_journal *j, struct jsl_journal_position before,
			  const struct jsl_journal_entry *entries, size_t n);
/** Write a slot of the record (record.h). */
void jsl_io_journal_record(struct jsl_io_journal *j, const uint8_t *slot, size_t len,
			   uint64_t offset);
/** True if the disk has not answered for longer than @us. */
bool jsl_io_journal_is_slow(const struct jsl_io_journal *j, uint64_t us);
void jsl_io_journal_store(struct jsl_io_journal *j, const struct jsl_journal_snapshot *s,
			  bool restart);

#endif
