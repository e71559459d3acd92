/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_JOURNAL_DISK_H
#define JSL_IO_JOURNAL_DISK_H

/*
 * The journal of a node on its disk, in the directory of its record (record.h):
 *
 *	journal-N     the entries, in files of 16 MiB (files.h)
 *	snapshot      the state before them
 *	note          the last batch that is known to be durable (L31)
 *	damaged-N/    the files as a start found them, if they were damaged (damaged.h)
 *
 * jsl-writer writes these files and the record, so that a slow disk does not stop the
 *node (L10). The journal has no files before its first use. A start reads the entries and
 * writes them to one new file (L12). After a failed sync they may be in the page cache
 *only.
 */

#include "io/writer_proto.h"
#include "journal/scan.h"

struct event_base;
struct jsl_io_journal;

enum jsl_io_journal_news {
	JSL_IO_JOURNAL_FULL = 1,   /* writes wait for room */
	JSL_IO_JOURNAL_ROOM,	   /* they go on */
	JSL_IO_JOURNAL_FIRST_FILE, /* it is durable; see jsl_io_journal_use() */
	JSL_IO_JOURNAL_NO_NOTE	   /* the note cannot be written; the entries go on */
};

struct jsl_io_journal_opts {
	struct event_base *base; /* borrowed */
	const char *dir;	 /* DIR/peer-N; borrowed for the call */
	const char *writer;	 /* the program jsl-writer; copied */
	bool used;		 /* the record says that there must be files */
	/* ENTRIES_WRITTEN, SNAPSHOT_WRITTEN, or FAILED in place of either. RECORD_SAVED
	 * comes after an error too. */
	void (*done)(void *arg, enum jsl_journal_event_type type, int err);
	void (*news)(void *arg, enum jsl_io_journal_news news, int err);
	/* The directory @name has been made for damaged files, or is being deleted. */
	void (*damaged)(void *arg, const char *name, bool made);
	void *arg;
};

/** The result of reading the files. */
struct jsl_io_journal_found {
	struct jsl_journal_snapshot snapshot; /* owned */
	struct jsl_journal_scan scan;
	/* the file that has the error or the damage; "": no single file */
	char name[JSL_WRITER_NAME_MAX];
	int read_err; /* the first read error that means lost data, or 0 */
};

/**
 * Open the journal and read it. Nothing is changed. @ret_found must be freed in any case.
 *
 * Returns 0; JSL_E_BUSY: the writer of an earlier process still waits for the disk after
 * 10 s; JSL_E_VERSION; -ENOMEM; -errno. If something is damaged, scan.damage says
 * what, and jsl_io_journal_begin() must wait until the record knows of it.
 */
int jsl_io_journal_open(struct jsl_io_journal **ret_j,
			const struct jsl_io_journal_opts *opts,
			struct jsl_io_journal_found *ret_found);
void jsl_io_journal_found_deinit(struct jsl_io_journal_found *f);

/**
 * Write what was found to a new file, and remove the old ones. If one is damaged, all are
 * kept in a directory (L32). Returns 0 or -errno.
 */
int jsl_io_journal_begin(struct jsl_io_journal *j, const struct jsl_io_journal_found *f);
/** The same, but put off until the first write. No file changes before that. */
int jsl_io_journal_begin_later(struct jsl_io_journal *j,
			       const struct jsl_io_journal_found *f);
/** Waits up to 5 s until the note is durable. NULL is fine. */
void jsl_io_journal_close(struct jsl_io_journal *j);

/** True if the directory @dir has a snapshot or a journal file. */
bool jsl_io_journal_exists(const char *dir);
/**
 * Write @s and an empty journal after it into the directory @dir, and wait until they are
 * durable.
 *
 * Returns 0; -ENOTEMPTY: a snapshot or a journal file is there; -errno. After an error
 * the directory is as it was.
 */
int jsl_io_journal_create(const char *dir, const struct jsl_journal_snapshot *s);

/**
 * Call this before the record says that the journal is used. Returns true if a journal
 * file is durable. Otherwise one is made, and FIRST_FILE or FAILED follows.
 */
bool jsl_io_journal_use(struct jsl_io_journal *j);
/** Write the @n entries after @before, or a snapshot. opts.done reports the end. */
void jsl_io_journal_write(struct jsl_io_journal *j, struct jsl_journal_position before,
			  const struct jsl_journal_entry *entries, size_t n);
void jsl_io_journal_write_snapshot(struct jsl_io_journal *j,
				   const struct jsl_journal_snapshot *s, bool reset_log);
/** Write a slot of the record, and its copy (record.h). */
void jsl_io_journal_write_record(struct jsl_io_journal *j, const uint8_t *slot,
				 size_t len, uint64_t offset);
/** True if the disk has not answered for longer than @us. */
bool jsl_io_journal_is_slow(const struct jsl_io_journal *j, uint64_t us);
/** True while a write waits for room. */
bool jsl_io_journal_is_full(const struct jsl_io_journal *j);

/** True if damaged files are there. This reads the directory. */
bool jsl_io_journal_has_damaged(const struct jsl_io_journal *j);
/** The damaged files that are kept now stay until a person deletes them. */
void jsl_io_journal_pin_damaged(struct jsl_io_journal *j);
/** Begin to delete those that are not pinned. */
void jsl_io_journal_clear_damaged(struct jsl_io_journal *j);

#endif
