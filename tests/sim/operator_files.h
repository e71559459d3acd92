/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_SIM_OPERATOR_FILES_H
#define JSL_TESTS_SIM_OPERATOR_FILES_H

/*
 * The data directory of a simulated node, as it is on the disk. The files of the journal
 * are bytes in the real formats. The record is a struct, because a save either happens or
 * does not (R19).
 */

#include "base/rng.h"
#include "journal/scan.h"

#define FILES_MAX 64

struct file {
	uint8_t *data; /* NULL: there is no such file */
	size_t len;
	uint64_t number; /* of a journal file */
	size_t noted;	 /* L31: damage before this offset must be noticed */
	bool dropped;	 /* it is removed, but a power cut may bring it back */
};

struct record {
	struct jsl_election_record election; /* boot_count 0: there is no record */
	struct jsl_voter_list voters;
	struct jsl_journal_flags journal;
};

struct directory {
	struct record record;
	struct file snapshot, note;
	struct file journals[FILES_MAX]; /* by ascending numbers */
	size_t n_journals;

	/* For the checks only. The nodes never read these. */
	struct ledger *ledger; /* of the entries that it holds; NULL: none */
	uint64_t held;	       /* it has applied and stored the entries up to here */
	bool harmed;	       /* it was damaged, and has not caught up */
	bool forked;	       /* it holds entries that an accepted loss has given up */
	bool old; /* it is a copy, was replaced, or is of an earlier cluster */
};

/* A note (L31), and where its batch ends in the file. */
struct placed_note {
	struct jsl_journal_note note;
	size_t end;
};

/* The result of reading a directory. */
struct found {
	struct jsl_journal_snapshot snapshot;
	struct jsl_journal_scan scan;
};

void file_put(struct file *f, size_t offset, const void *data, size_t len);
/* A power cut during file_put(): each sector is written or not. */
void file_tear(struct file *f, size_t offset, const uint8_t *data, size_t len,
	       struct jsl_rng *rng);
void file_remove(struct file *f);

struct file *files_find(struct directory *d, uint64_t number);
struct file *files_create(struct directory *d, uint64_t number);
/* The directory is synced: removed files are gone for ever. */
void files_sync(struct directory *d);
/* @rng: a power cut tears the write; NULL: none. */
void files_put_note(struct directory *d, const struct placed_note *placed,
		    struct jsl_rng *rng);
void files_cut_power(struct directory *d, struct jsl_rng *rng);
/* True if a start refuses the directory, unless its loss is accepted. */
bool files_lack_record(const struct directory *d);
void files_clear(struct directory *d);
void files_copy(struct directory *to, const struct directory *from);

void files_read(const struct directory *d, struct found *ret_found);
void found_deinit(struct found *f);

/* Cuts, zeroes, rots or removes a file, where the loss must be noticed (L12, L31).
 * Returns what it did; NULL: there was no such place. */
const char *files_harm(struct directory *d, struct jsl_rng *rng);

#endif
