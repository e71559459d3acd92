/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_SCAN_H
#define JSL_JOURNAL_SCAN_H

/*
 * Rebuilds the log from the files at a start, and tells a torn write from damage. The
 * caller reads the files; nothing here does I/O. The log ends before the first bad batch.
 *
 * L12: A batch is begun only when the one before it is durable. So a crash can tear only
 * the last batch, which was never acknowledged. A bad batch before a good one is damage,
 * and so is a missing file. After damage the voter is recovering (recovery.h).
 *
 * L31: The note names a batch that was durable. A bad or missing batch up to that one is
 * damage, even at the end of the last file.
 */

#include "journal/files.h"
#include "journal/log.h"

struct jsl_journal_scan {
	struct jsl_journal__log log;
	struct jsl_journal_position snapshot; /* its last entry; zero: none */
	struct jsl_journal_note note;
	uint64_t file;	   /* the number of the last file with a valid head */
	uint64_t batch;	   /* the number of the last valid batch */
	size_t n_files;	   /* how many files the log comes from */
	uint64_t headless; /* the last file, if it has no valid head; else 0 */

	const char *damage; /* what is wrong; NULL: nothing */
	uint64_t damaged;   /* the number of the damaged journal file; 0: none */
	bool bad_snapshot;  /* the damage is in the snapshot */

	/* An interrupted write, which is left out. */
	struct jsl_journal_torn {
		uint64_t file; /* 0: none */
		size_t at, len;
	} torn;
};

/** @at: the last entry of the snapshot, or zeros. */
void jsl_journal_scan_init(struct jsl_journal_scan *s, struct jsl_journal_position at);
void jsl_journal_scan_deinit(struct jsl_journal_scan *s);

/** Before the files: there is a snapshot, but it cannot be used. @what is borrowed. */
void jsl_journal_scan_bad_snapshot(struct jsl_journal_scan *s, const char *what);

/** Before the files: pass the note, if there is one. */
void jsl_journal_scan_note(struct jsl_journal_scan *s, const uint8_t *data, size_t len);

/** Pass the files in the order of their numbers. Returns 0; JSL_E_VERSION; -ENOMEM. */
int jsl_journal_scan_file(struct jsl_journal_scan *s, uint64_t number,
			  const uint8_t *data, size_t len);

/** The rest of the file that was just passed cannot be read. @what is borrowed. */
void jsl_journal_scan_unreadable(struct jsl_journal_scan *s, uint64_t number,
				 const char *what);

/** After the last file: makes s->log begin after the snapshot. @used: the record says
 * that there must be files. */
void jsl_journal_scan_end(struct jsl_journal_scan *s, bool used);

#endif
