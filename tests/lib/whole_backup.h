/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_WHOLE_BACKUP_H
#define JSL_TESTS_WHOLE_BACKUP_H

/* Backups that are small enough to be in memory. */

#include <stdlib.h>
#include <string.h>

#include "app/store/backup/reader.h"
#include "app/store/backup/writer.h"
#include "base/util.h"

struct whole_backup {
	struct jsl_backup head;
	ProtobufCBinaryData state; /* points into the file */
	uint64_t n_missing, file_bytes;
};

/* A stored file repeats the first byte of its hash. If that is 0, it is lost halfway. */
static inline size_t write_stored_byte(struct jsl_backup_writer *w, uint8_t *to)
{
	if (w->entry.sha256[0] == 0 && w->file_left <= w->entry.size / 2 + 1) {
		jsl_backup_writer_skip(w);
		return 0;
	}
	*to = w->entry.sha256[0];
	jsl_backup_writer_note(w, (struct jsl_bytes){to, 1});
	return 1;
}

/** Returns the file (given), or NULL if @w lacks pieces. It deinitialises @w. */
static inline uint8_t *write_whole_backup(struct jsl_backup_writer *w, size_t *ret_len)
{
	uint8_t *file = jsl_backup_writer_start(w) ? malloc(w->head.length) : NULL;
	enum jsl_backup_step step;
	struct jsl_bytes bytes;
	size_t len = 0;

	while (file != NULL && (step = jsl_backup_write(w, &bytes)) != JSL_BACKUP_DONE) {
		if (step == JSL_BACKUP_NEEDS_FILE) {
			len += write_stored_byte(w, file + len);
			continue;
		}
		if (step == JSL_BACKUP_FAILED || bytes.len > w->head.length - len)
			abort();
		memcpy(file + len, bytes.data, bytes.len);
		len += bytes.len;
	}
	jsl_backup_writer_deinit(w);
	*ret_len = len;
	return file;
}

/** Reads @file in pieces of @piece_max bytes. Returns the reader's verdict. */
static inline int read_backup_in_pieces(const uint8_t *file, size_t len, size_t piece_max,
					struct whole_backup *ret_b, char *ret_why)
{
	enum jsl_backup_event event = JSL_BACKUP_NEEDS_MORE;
	struct jsl_backup_reader r = {0};
	struct jsl_bytes piece = {NULL, 0};
	int err;

	*ret_b = (struct whole_backup){0};
	while (event != JSL_BACKUP_HOPELESS &&
	       (event != JSL_BACKUP_NEEDS_MORE || r.offset < len)) {
		if (event == JSL_BACKUP_NEEDS_MORE)
			piece = (struct jsl_bytes){file + r.offset,
						   jsl_min(len - r.offset, piece_max)};
		event = jsl_backup_read(&r, &piece);
		if (event == JSL_BACKUP_HEAD)
			ret_b->state.data = (uint8_t *)file + r.offset;
		ret_b->state.len += event == JSL_BACKUP_STATE ? r.bytes.len : 0;
		ret_b->file_bytes += event == JSL_BACKUP_FILE_BYTES ? r.bytes.len : 0;
		ret_b->n_missing += event == JSL_BACKUP_FILE_MISSING;
	}
	ret_b->head = r.head;
	err = jsl_backup_reader_verdict(&r, ret_why);
	jsl_backup_reader_deinit(&r);
	return err;
}

static inline int read_whole_backup(const uint8_t *file, size_t len,
				    struct whole_backup *ret_b, char *ret_why)
{
	return read_backup_in_pieces(file, len, SIZE_MAX, ret_b, ret_why);
}

#endif
