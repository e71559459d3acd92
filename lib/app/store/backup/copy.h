/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_BACKUP_COPY_H
#define JSL_STORE_BACKUP_COPY_H

/*
 * Makes the file of a backup in memory, from the pieces that a leader sends. The checksum
 * grows with each piece, so no call takes long.
 */

#include "app/store/backup/file.h"
#include "app/store/codec.h"

/* All zero: it has no piece yet. */
struct jsl_backup_copy {
	uint8_t *file; /* NULL: not begun, or memory was short */
	size_t len, size;
	struct evp_md_ctx_st *sum;
};

/** A jsl_store_piece_fn; @copy is a struct jsl_backup_copy. */
void jsl_backup_copy_add(void *copy, const Store__Piece *piece);

/**
 * Call this after the reply OK. Returns the file (given: free() it) and its length, or
 * NULL if memory was short.
 */
uint8_t *jsl_backup_copy_finish(struct jsl_backup_copy *c, size_t *ret_len);

/** Afterwards @c is all zero. */
void jsl_backup_copy_deinit(struct jsl_backup_copy *c);

#endif
