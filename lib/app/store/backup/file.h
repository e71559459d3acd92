/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_BACKUP_FILE_H
#define JSL_STORE_BACKUP_FILE_H

/*
 * The file of a backup (S18). It is a stored format: every later release restores it.
 * Numbers are unsigned and little endian. A state without stored files has layout 1:
 *
 *	offset  bytes
 *	     0     12  "jsl backup\n" and a zero
 *	    12      4  the version of the layout
 *	    16      8  the length of the whole file
 *	    24      8  the epoch of the leader that made it
 *	    32      8  the time of the state, in ms since 1970
 *	    40      8  the number of jobs
 *	    48      8  the number of functions
 *	    56      8  the number of keys
 *	    64      n  the state: a Snapshot of proto/store.proto
 *	64 + n     32  the SHA-256 of all bytes before it
 *
 * Layout 2 has the same first 64 bytes, and goes on:
 *
 *	    64      8  n
 *	    72      8  the number of stored files
 *	    80      n  the state
 *	               each stored file that the state lists, once, in any order:
 *	           32    its SHA-256
 *	            8    its size
 *	         size    its bytes
 *	            1    its mark: 1 if it is whole, 0 if it is missing
 *	           32  the SHA-256 of all bytes before it
 *
 * The bytes of a missing file only fill its place. The mark follows them, because the
 * gateway may lose a file after it has sent the length and a part of the bytes.
 *
 * Every version keeps the first three fields and the last one. So a reader can tell a
 * file of a later release from a damaged one.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define JSL_BACKUP_MAGIC   "jsl backup\n"
#define JSL_BACKUP_SUM_LEN 32

enum jsl_backup_layout { JSL_BACKUP_PLAIN = 1, JSL_BACKUP_WITH_FILES };
enum jsl_backup_mark { JSL_BACKUP_MARK_MISSING, JSL_BACKUP_MARK_WHOLE };

/* Offsets in the head, and in the entry that precedes the bytes of a stored file. */
enum {
	JSL_BACKUP_AT_LAYOUT = 12,
	JSL_BACKUP_AT_LENGTH = 16,
	JSL_BACKUP_AT_EPOCH = 24,
	JSL_BACKUP_AT_CREATED = 32,
	JSL_BACKUP_AT_JOBS = 40,
	JSL_BACKUP_AT_FUNCTIONS = 48,
	JSL_BACKUP_AT_KEYS = 56,
	JSL_BACKUP_PLAIN_HEAD_LEN = 64,
	JSL_BACKUP_AT_STATE_LEN = 64,
	JSL_BACKUP_AT_FILES = 72,
	JSL_BACKUP_HEAD_MAX = 80,
	JSL_BACKUP_AT_SIZE = 32,
	JSL_BACKUP_ENTRY_LEN = 40
};

/** The head of a backup. */
struct jsl_backup {
	uint32_t layout;
	uint64_t length, state_len;
	uint64_t epoch, created_ms;
	uint64_t jobs, functions, keys, files;
};

/** The entry of a stored file. */
struct jsl_backup_entry {
	uint8_t sha256[JSL_BACKUP_SUM_LEN];
	uint64_t size;
};

static inline void jsl_backup_put(uint8_t *to, size_t len, uint64_t value)
{
	for (size_t i = 0; i < len; i++)
		to[i] = (uint8_t)(value >> 8 * i);
}

static inline uint64_t jsl_backup_get(const uint8_t *from, size_t len)
{
	uint64_t value = 0;

	for (size_t i = 0; i < len; i++)
		value |= (uint64_t)from[i] << 8 * i;
	return value;
}

/** Writes the head of @b. Returns its length. */
size_t jsl_backup_head_put(const struct jsl_backup *b,
			   uint8_t ret_head[JSL_BACKUP_HEAD_MAX]);

/** The length of a head, which its first JSL_BACKUP_AT_LENGTH bytes tell. */
size_t jsl_backup_head_len(const uint8_t *head);

/** Reads a head, and checks nothing. */
struct jsl_backup jsl_backup_head_get(const uint8_t *head);

struct jsl_backup_entry jsl_backup_entry_get(const uint8_t *entry);

#endif
