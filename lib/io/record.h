/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_RECORD_H
#define JSL_IO_RECORD_H

/*
 * The durable record of a node in DIR/peer-N/record. An exclusive lock on DIR/peer-N/lock
 * protects it. A voter keeps the promises there that must survive a restart (R1, R5,
 * R12); other nodes keep only their boot_count.
 *
 * The file has two slots that are written in turn. If a crash interrupts a write, the
 * slot with the record before it is still valid. Each save also writes a copy of its
 * slot, so one damaged slot loses no promise (R19). The valid slot with the highest
 *number counts. Programs up to 0.2 read and write only the first two.
 *
 *	slot 0 | slot 1 | copy of 0 | copy of 1
 *
 * The first record is written to a temporary file, which is then renamed. Later saves
 * need no room on the disk. Saving waits for the disk.
 */

#include <jsl/election.h>

#include "io/record_slot.h"
#include "protocol/voter_list.h"

/* Bytes from a slot to its copy. */
#define JSL_IO_RECORD_COPY (2 * JSL_IO_RECORD_SLOT)

struct jsl_io_record;

/**
 * Create missing directories (mode 0700), take the lock and load the record, if there is
 * one. *@ret_r is given.
 *
 * Returns 0; JSL_E_BUSY: another process, or another node in this process, has the lock;
 * JSL_E_CORRUPT: the file is cut, or no slot is valid; JSL_E_VERSION: a newer program has
 * written it; -errno. After an error @errmsg (@errmsg_size bytes; may be NULL) has one
 * line, "path: cause".
 */
int jsl_io_record_open(struct jsl_io_record **ret_r, const char *dir, uint64_t id,
		       char *errmsg, size_t errmsg_size);

/** Release the lock and free @r. NULL is fine. */
void jsl_io_record_close(struct jsl_io_record *r);

/** The record on disk, or NULL if there is none yet. Borrowed until the next save. */
const struct jsl_election_record *jsl_io_record_get(const struct jsl_io_record *r);

/**
 * Save @rec. When this returns 0, it is on stable storage.
 *
 * Returns 0; -errno. After a failure the content of the disk is unknown, so every later
 * call fails with the same error.
 */
int jsl_io_record_save(struct jsl_io_record *r, const struct jsl_election_record *rec);

/**
 * The same for another process, which writes @ret_slot at *@ret_offset of the file
 * "record", and its copy. There must be a record. Then commit it: @err is 0 when it is
 * durable.
 */
int jsl_io_record_prepare(struct jsl_io_record *r, const struct jsl_election_record *rec,
			  uint8_t ret_slot[JSL_IO_RECORD_SLOT], uint64_t *ret_offset);
void jsl_io_record_commit(struct jsl_io_record *r, int err);

/**
 * The list of voters to which the record on disk belongs. It has no voters if there is no
 * record, or if a program of 0.1 wrote it. Borrowed until the next save.
 */
const struct jsl_voter_list *jsl_io_record_voters(const struct jsl_io_record *r);

/** Set the list of voters (copied) that later records are saved with. */
void jsl_io_record_set_voters(struct jsl_io_record *r, const struct jsl_voter_list *l);

/** The journal's flags that later records are saved with. */
void jsl_io_record_set_flags(struct jsl_io_record *r, struct jsl_journal_flags flags);
struct jsl_journal_flags jsl_io_record_flags(const struct jsl_io_record *r);

/** 0, or why a slot was skipped when the record was loaded: JSL_E_CORRUPT, -errno. */
int jsl_io_record_flaw(const struct jsl_io_record *r);

/** DIR/peer-N; borrowed. */
const char *jsl_io_record_dir(const struct jsl_io_record *r);

#endif
