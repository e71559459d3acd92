/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_RESTORE_RESTORE_FILES_H
#define JSL_PEER_RESTORE_RESTORE_FILES_H

/*
 * Puts the stored files of a backup on the disk of a voter that does not run (S20). The
 * functions wait for the disk when it is behind, so the memory is bounded.
 *
 * They return 0 or the first error: -EBADMSG if a file does not have its hash. After an
 * error, only restore_files_why() and restore_files_free() may follow.
 */

#include "app/store/backup/reader.h"

struct jsl_blob;
struct restore_files;

/**
 * Makes the directory of the files in @voter_dir, and that one too if it is missing.
 * Returns -ENOTEMPTY if @voter_dir has a record or files. *@ret_f is given.
 */
int restore_files_new(struct restore_files **ret_f, const char *voter_dir,
		      uint64_t reserve_bytes);

/** Acts on an @event of @reader about a file. Its bytes lie in @holder. */
int restore_files_take(struct restore_files *f, enum jsl_backup_event event,
		       const struct jsl_backup_reader *reader, struct jsl_blob *holder);

/** Waits until all files are checked and synced. */
int restore_files_finish(struct restore_files *f);

/** The cause of the first error, for a message. */
const char *restore_files_why(const struct restore_files *f);

/** Unless @keep, this removes all that was made. NULL is fine. */
void restore_files_free(struct restore_files *f, bool keep);

#endif
