/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_JOURNAL_FILES_H
#define JSL_JOURNAL_FILES_H

/*
 * The files of a journal, as bytes. There is one snapshot and there are journal files
 * with ascending numbers. A journal file has a head, then batches. A batch is one write:
 * it is begun only when the one before it is durable (L12). So the last batch may be
 * torn, and nobody has been told of it. Any other bad batch is damage. A note names a
 * batch that was durable, so that a file that has lost its end is damage, too (L31).
 *
 *	journal file   magic version number key batch epoch index check
 *	batch          length number first n entries... check
 *	entry          epoch kind:length origin boot number data padding
 *	note           magic version number key batch check
 *	snapshot       magic version key epoch index n marks... size check data tail
 *	tail           check (version 1) | history check (version 2)
 *
 * Numbers have 8 bytes, big endian. A check is a SipHash of all that comes before it,
 * with the random key of the file. So the remains of an older file never look like new
 * ones.
 *
 * A snapshot has version 2 only if its history has an id (L26). Its head has the same
 * size in every version, so an older program can tell a newer file from a damaged one.
 */

#include "journal/journal_int.h"

#define JSL_JOURNAL_KEY_LEN	   16
#define JSL_JOURNAL_FILE_HEAD	   72
#define JSL_JOURNAL_NOTE_LEN	   56
#define JSL_JOURNAL_SNAPSHOT_HEAD  (432 + JSL_VOTER_LIST_BYTES)
#define JSL_JOURNAL_SNAPSHOT_CHECK 8
#define JSL_JOURNAL_SNAPSHOT_TAIL  16 /* at most */

struct jsl_journal_file {
	uint64_t number;
	uint8_t key[JSL_JOURNAL_KEY_LEN];
	uint64_t batch; /* the number of the last batch before this file */
	struct jsl_journal_position at; /* the entry before its first one */
};

struct jsl_journal_batch {
	uint64_t number, first, n;
	const uint8_t *data, *end; /* of the entries that are left */
	size_t size;		   /* of the whole batch */
};

void jsl_journal_file_encode(const struct jsl_journal_file *f,
			     uint8_t ret_head[JSL_JOURNAL_FILE_HEAD]);
/** Returns 0; JSL_E_CORRUPT; JSL_E_VERSION: a newer program has written it. */
int jsl_journal_file_decode(const uint8_t *data, size_t len,
			    struct jsl_journal_file *ret_f);

size_t jsl_journal_batch_size(const struct jsl_journal_entry *entries, size_t n);
/** Writes jsl_journal_batch_size() bytes. */
void jsl_journal_batch_encode(const struct jsl_journal_file *f, uint64_t number,
			      uint64_t first, const struct jsl_journal_entry *entries,
			      size_t n, uint8_t *ret_data);
/** Returns false if there is no whole batch of this file. */
bool jsl_journal_batch_decode(const struct jsl_journal_file *f, const uint8_t *data,
			      size_t len, struct jsl_journal_batch *ret_b);
/** Takes the next entry, with its own data. Returns 1; 0: there is none; -ENOMEM. */
int jsl_journal_batch_next(struct jsl_journal_batch *b, struct jsl_journal_entry *ret_e);

/** This file, and all of it up to this batch, has been durable. */
struct jsl_journal_note {
	uint64_t file; /* its number; 0: there is no note */
	uint8_t key[JSL_JOURNAL_KEY_LEN];
	uint64_t batch;
};

void jsl_journal_note_encode(const struct jsl_journal_note *n,
			     uint8_t ret_data[JSL_JOURNAL_NOTE_LEN]);
/** Returns false if the note is torn, damaged or of a newer program. */
bool jsl_journal_note_decode(const uint8_t *data, size_t len,
			     struct jsl_journal_note *ret_n);

/** All pieces of a state but the last one have so many bytes. */
#define JSL_JOURNAL_PIECE ((size_t)256 << 10)
/** Adds the next piece of the state to its check, which begins with 0. */
uint64_t jsl_journal_snapshot_check(const uint8_t key[JSL_JOURNAL_KEY_LEN],
				    uint64_t check, const void *piece, size_t len);
/** The check of a whole state. */
uint64_t jsl_journal_snapshot_check_all(const uint8_t key[JSL_JOURNAL_KEY_LEN],
					const void *state, size_t len);
/** @check: of the whole state. Returns the length of the tail, which follows the state.
 */
size_t jsl_journal_snapshot_encode(const struct jsl_journal_snapshot *s,
				   const uint8_t key[JSL_JOURNAL_KEY_LEN], uint64_t check,
				   uint8_t ret_head[JSL_JOURNAL_SNAPSHOT_HEAD],
				   uint8_t *ret_tail);
/** Returns 0 with the data (given); JSL_E_CORRUPT; JSL_E_VERSION; -ENOMEM. */
int jsl_journal_snapshot_decode(const uint8_t *data, size_t len,
				struct jsl_journal_snapshot *ret_s);

/** What the files of a journal have, read one after the other. */
struct jsl_journal_recovery {
	struct jsl_journal__entries log;
	struct jsl_journal_position snapshot;
	struct jsl_journal_note note;
	uint64_t file;	/* the number of the last file with a valid head */
	uint64_t batch; /* and of the last batch */
	size_t n_files; /* that the log comes from */
	uint64_t half;	/* the last file, if its creation was interrupted; else 0 */

	const char *damage; /* what is wrong; NULL: nothing */
	uint64_t damaged;   /* the number of that file; 0: no journal file */
	bool bad_snapshot;  /* the damage is in the snapshot */

	/* A write that was interrupted, and is left out. */
	struct jsl_journal_torn {
		uint64_t file; /* 0: none */
		size_t at, len;
	} torn;
};

/** @at: the last entry of the snapshot, or zeros. */
void jsl_journal_recovery_init(struct jsl_journal_recovery *r,
			       struct jsl_journal_position at);
void jsl_journal_recovery_deinit(struct jsl_journal_recovery *r);
/** Before the files: there is a snapshot, but it cannot be used. @what is borrowed. */
void jsl_journal_recovery_bad_snapshot(struct jsl_journal_recovery *r, const char *what);
/** Before the files: the note, if there is one. */
void jsl_journal_recovery_note(struct jsl_journal_recovery *r, const uint8_t *data,
			       size_t len);
/** The files in the order of their numbers. Returns 0; JSL_E_VERSION; -ENOMEM. */
int jsl_journal_recovery_file(struct jsl_journal_recovery *r, uint64_t number,
			      const uint8_t *data, size_t len);
/** The rest of the file that was just passed cannot be read. @what is borrowed. */
void jsl_journal_recovery_unreadable(struct jsl_journal_recovery *r, uint64_t number,
				     const char *what);
/** After the last file: r->log follows the snapshot. @used: there should be files. */
void jsl_journal_recovery_end(struct jsl_journal_recovery *r, bool used);

#endif
