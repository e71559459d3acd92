/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_BACKUP_READER_H
#define JSL_STORE_BACKUP_READER_H

/*
 * Reads the file of a backup in pieces of any size, in constant memory. The bytes may
 * come from anywhere. The checksum is at the end, so all events are provisional until
 * jsl_backup_reader_verdict() has accepted the file.
 */

#include <jsl/job.h>

#include "app/store/backup/file.h"

#define JSL_BACKUP_WHY_MAX   200
#define JSL_BACKUP_NAMED_MAX 10 /* missing files whose hashes a reader keeps */

enum jsl_backup_event {
	JSL_BACKUP_NEEDS_MORE,	 /* the piece is used up */
	JSL_BACKUP_HOPELESS,	 /* no further byte can change the refusal */
	JSL_BACKUP_HEAD,	 /* `head` is set; its layout is known to this release */
	JSL_BACKUP_STATE,	 /* `bytes` continue the state */
	JSL_BACKUP_FILE_BEGINS,	 /* `entry` is set */
	JSL_BACKUP_FILE_BYTES,	 /* `bytes` continue that file; its hash is not checked */
	JSL_BACKUP_FILE_WHOLE,	 /* that file has ended */
	JSL_BACKUP_FILE_MISSING, /* likewise, but its bytes are void */
};

enum jsl_backup_part {
	JSL_BACKUP_IN_HEAD,
	JSL_BACKUP_IN_STATE,
	JSL_BACKUP_IN_ENTRY,
	JSL_BACKUP_IN_FILE,
	JSL_BACKUP_IN_MARK,
	JSL_BACKUP_IN_UNKNOWN, /* a later layout, or damage: only the checksum tells */
	JSL_BACKUP_IN_SUM,
	JSL_BACKUP_BEHIND
};

/* All zero: it has read nothing. */
struct jsl_backup_reader {
	struct jsl_backup head;
	struct jsl_backup_entry entry;
	struct jsl_bytes bytes; /* inside the caller's piece */
	uint64_t offset;	/* the bytes that were read */
	uint64_t n_files, n_missing;
	struct jsl_backup_entry missing[JSL_BACKUP_NAMED_MAX]; /* the first ones */
	/* The rest is private. */
	enum jsl_backup_part part;
	uint64_t part_at, part_end;
	uint8_t field[JSL_BACKUP_HEAD_MAX]; /* a short part */
	bool foreign, too_long, malformed, sum_fits, no_memory;
	struct evp_md_ctx_st *sum;
};

/** Takes bytes from the front of @piece, up to the next event. */
enum jsl_backup_event jsl_backup_read(struct jsl_backup_reader *r,
				      struct jsl_bytes *piece);

/**
 * Call this at the end of the input, or after JSL_BACKUP_HOPELESS. Returns 0;
 * JSL_E_CORRUPT for a foreign, cut or damaged file; JSL_E_VERSION for an intact one of a
 * later release; or -ENOMEM. After an error, @ret_why continues a sentence that begins
 * with the file's name: "is cut: it has 10 of 20 bytes".
 */
int jsl_backup_reader_verdict(const struct jsl_backup_reader *r,
			      char ret_why[JSL_BACKUP_WHY_MAX]);

/** Afterwards @r is all zero. */
void jsl_backup_reader_deinit(struct jsl_backup_reader *r);

#endif
