/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_BACKUP_FILE_H
#define JSL_STORE_BACKUP_FILE_H

/*
 * The file of a backup (S18). It is a stored format: every later release restores it.
 * Numbers are unsigned and little endian.
 *
 *	offset  bytes
 *	     0     12  "jsl backup\n" and a zero
 *	    12      4  the version of this layout: 1
 *	    16      8  the length of the whole file
 *	    24      8  the epoch of the leader that made it
 *	    32      8  the time of the state, in ms since 1970
 *	    40      8  the number of jobs
 *	    48      8  the number of functions
 *	    56      8  the number of keys
 *	    64      n  the state: a Snapshot of proto/store.proto
 *	64 + n     32  the SHA-256 of all bytes before it
 *
 * Every version keeps the first three fields and the last one. So a reader can tell a
 * file of a later release from a damaged one.
 */

#include <stddef.h>
#include <stdint.h>

#define JSL_BACKUP_HEAD_LEN 64
#define JSL_BACKUP_SUM_LEN  32
#define JSL_BACKUP_WHY_MAX  200

struct jsl_backup {
	uint64_t epoch, created_ms;
	uint64_t jobs, functions, keys;
	const uint8_t *state; /* points into the file */
	size_t state_len;
};

/** Writes the head of a file for @b. It does not use b->state. */
void jsl_backup_head(const struct jsl_backup *b, uint8_t ret_head[JSL_BACKUP_HEAD_LEN]);

/** The length of the file that begins with these @len bytes; 0: it is no backup. */
uint64_t jsl_backup_length(const uint8_t *head, size_t len);

/**
 * Checks that @file is a whole and undamaged backup. It does not read the state.
 *
 * Returns 0; JSL_E_CORRUPT for a foreign, cut or damaged file; JSL_E_VERSION for an
 * intact one of a later release; or -ENOMEM. After an error, @ret_why continues a
 * sentence that begins with the file's name: "is cut: it has 10 of 20 bytes".
 */
int jsl_backup_check(const uint8_t *file, size_t len, struct jsl_backup *ret_backup,
		     char ret_why[JSL_BACKUP_WHY_MAX]);

#endif
