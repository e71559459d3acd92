/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_BACKUP_WRITER_H
#define JSL_STORE_BACKUP_WRITER_H

/*
 * Makes the file of a backup. It first collects the pieces that a leader sends: the
 * state, and the entries of the stored files. Then it gives out the file in pieces, and
 * asks its caller for the bytes of each stored file. No call takes long.
 */

#include "app/store/backup/file.h"
#include "app/store/model/codec.h"

#define JSL_BACKUP_PIECE_MAX (256u << 10)

enum jsl_backup_step {
	JSL_BACKUP_GIVES,      /* the next bytes */
	JSL_BACKUP_NEEDS_FILE, /* more of `entry` */
	JSL_BACKUP_DONE,
	JSL_BACKUP_FAILED /* memory was short */
};

/* All zero: it has no piece yet. */
struct jsl_backup_writer {
	struct jsl_backup head;
	struct jsl_backup_entry entry; /* the present stored file */
	uint64_t file_left;	       /* of its bytes */
	/* The rest is private. */
	uint8_t *pieces; /* NULL: not begun, or memory was short */
	size_t len, size, given;
	uint8_t field[JSL_BACKUP_HEAD_MAX];
	bool begun, in_file, missing, ended, failed;
	struct evp_md_ctx_st *sum;
};

/** A jsl_store_piece_fn; @writer is a struct jsl_backup_writer. */
void jsl_backup_writer_add(void *writer, const Store__Piece *piece);

/** Call this after the reply OK. It completes `head`. Returns false without memory. */
bool jsl_backup_writer_start(struct jsl_backup_writer *w);

/** *@ret_bytes, at most JSL_BACKUP_PIECE_MAX, are borrowed until the next call. */
enum jsl_backup_step jsl_backup_write(struct jsl_backup_writer *w,
				      struct jsl_bytes *ret_bytes);

/** After JSL_BACKUP_NEEDS_FILE: the caller has written @bytes, at most `file_left`. */
void jsl_backup_writer_note(struct jsl_backup_writer *w, struct jsl_bytes bytes);

/** After JSL_BACKUP_NEEDS_FILE: the rest of that file cannot be had. */
void jsl_backup_writer_skip(struct jsl_backup_writer *w);

/** Afterwards @w is all zero. */
void jsl_backup_writer_deinit(struct jsl_backup_writer *w);

#endif
