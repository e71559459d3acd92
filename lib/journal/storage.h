/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_STORAGE_H
#define JSL_JOURNAL_STORAGE_H

/*
 * Tracks the writes of the entries and of the flags. The program does the writing.
 *
 * L12: One write of entries is under way at a time, so a crash can tear only the last
 * one. The entries that arrive meanwhile form the next write.
 *
 * L7: A voter acknowledges only entries that are durable and equal the leader's. If
 * entries are replaced during a write, the end of that write says nothing about them.
 *
 * L14: A voter acknowledges nothing until its record says that the journal is used. So it
 * never claims an unused journal after it has acknowledged an entry.
 *
 * L11: After a failed write, the content of the disk is unknown. The voter writes and
 * acknowledges nothing more until it is restarted.
 */

#include "journal/journal.h"

/* durable_index <= submitted_index <= the last index of the log */
struct jsl_journal__storage {
	bool failed;
	uint64_t durable_index;	  /* the entries up to here are on the disk */
	uint64_t submitted_index; /* the entries up to here were given to the program */
	bool writing;		  /* a write of entries is under way */
	uint64_t writing_index;	  /* its last entry that has not been replaced since */

	bool saving;	 /* a save of the flags is under way */
	bool save_again; /* the record may differ from saved_flags */
	struct jsl_journal_flags saving_flags; /* the flags of that save */
	struct jsl_journal_flags saved_flags;  /* the flags in the record on the disk */
};

/* L7: the last entry that this voter may acknowledge. */
uint64_t jsl_journal__ackable_index(const struct jsl_journal *j);

/* Removes the entries after @last from the log. The next write replaces them on disk. */
void jsl_journal__storage_truncate(struct jsl_journal *j, uint64_t last);

void jsl_journal__entries_written(struct jsl_journal *j);
void jsl_journal__flags_saved(struct jsl_journal *j);

/* Begins the next save of the flags and the next write of entries, if they are due. */
void jsl_journal__storage_advance(struct jsl_journal *j);

#endif
