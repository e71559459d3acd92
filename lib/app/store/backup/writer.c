/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes the file of a backup; see writer.h. */

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include <openssl/evp.h>

#include "app/store/backup/writer.h"
#include "base/rule.h"
#include "base/util.h"

void jsl_backup_writer_deinit(struct jsl_backup_writer *w)
{
	free(w->pieces);
	EVP_MD_CTX_free(w->sum);
	*w = (struct jsl_backup_writer){0};
}

/* ---- the pieces of the leader ---- */

static void begin(struct jsl_backup_writer *w, const Store__Backup *about)
{
	jsl_backup_writer_deinit(w);
	if (about->size > SIZE_MAX / 2 ||
	    about->files > about->size / JSL_BACKUP_ENTRY_LEN)
		return;
	w->head = (struct jsl_backup){
		.layout = about->files > 0 ? JSL_BACKUP_WITH_FILES : JSL_BACKUP_PLAIN,
		.state_len = about->size - about->files * JSL_BACKUP_ENTRY_LEN,
		.epoch = about->epoch,
		.created_ms = about->created,
		.jobs = about->jobs,
		.functions = about->functions,
		.keys = about->keys,
		.files = about->files};
	w->size = (size_t)about->size;
	w->pieces = malloc(w->size + 1);
}

void jsl_backup_writer_add(void *writer, const Store__Piece *piece)
{
	struct jsl_backup_writer *w = writer;

	if (piece->begins != NULL && (w->len == 0 || JSL_RULE(S18_AGAIN)))
		begin(w, piece->begins);
	if (w->pieces == NULL || piece->data.len > w->size - w->len) {
		jsl_backup_writer_deinit(w);
		return;
	}
	memcpy(w->pieces + w->len, piece->data.data, piece->data.len);
	w->len += piece->data.len;
}

bool jsl_backup_writer_start(struct jsl_backup_writer *w)
{
	uint64_t *length = &w->head.length;

	if (w->pieces == NULL || w->len != w->size)
		return false;
	*length = jsl_backup_head_put(&w->head, w->field) + w->len + JSL_BACKUP_SUM_LEN;
	for (size_t at = (size_t)w->head.state_len; at < w->len;
	     at += JSL_BACKUP_ENTRY_LEN)
		*length += jsl_backup_entry_get(w->pieces + at).size + 1;
	w->sum = EVP_MD_CTX_new();
	return w->sum != NULL && EVP_DigestInit_ex(w->sum, EVP_sha256(), NULL) == 1;
}

/* ---- the file ---- */

static void add_to_sum(struct jsl_backup_writer *w, struct jsl_bytes bytes)
{
	w->failed |= EVP_DigestUpdate(w->sum, bytes.data, bytes.len) != 1;
}

void jsl_backup_writer_note(struct jsl_backup_writer *w, struct jsl_bytes bytes)
{
	assert(w->in_file && bytes.len <= w->file_left);
	add_to_sum(w, bytes);
	w->file_left -= bytes.len;
}

void jsl_backup_writer_skip(struct jsl_backup_writer *w)
{
	assert(w->in_file);
	w->missing = true;
}

static struct jsl_bytes next_of_pieces(struct jsl_backup_writer *w, size_t len)
{
	w->given += len;
	return (struct jsl_bytes){w->pieces + w->given - len, len};
}

static struct jsl_bytes begin_file(struct jsl_backup_writer *w)
{
	w->entry = jsl_backup_entry_get(w->pieces + w->given);
	w->file_left = w->entry.size;
	w->in_file = true;
	w->missing = false;
	return next_of_pieces(w, JSL_BACKUP_ENTRY_LEN);
}

/* Zeros for a missing file, and then the mark. */
static struct jsl_bytes end_file(struct jsl_backup_writer *w)
{
	static const uint8_t zeros[4096];
	size_t len = (size_t)jsl_min(w->file_left, sizeof(zeros));

	w->file_left -= len;
	if (len > 0)
		return (struct jsl_bytes){zeros, len};
	w->in_file = false;
	w->field[0] = w->missing ? JSL_BACKUP_MARK_MISSING : JSL_BACKUP_MARK_WHOLE;
	return (struct jsl_bytes){w->field, 1};
}

/* Returns no bytes if only the checksum is left. */
static struct jsl_bytes next_bytes(struct jsl_backup_writer *w)
{
	if (!w->begun) {
		w->begun = true;
		return (struct jsl_bytes){w->field,
					  jsl_backup_head_put(&w->head, w->field)};
	}
	if (w->given < w->head.state_len)
		return next_of_pieces(w, (size_t)jsl_min(w->head.state_len - w->given,
							 JSL_BACKUP_PIECE_MAX));
	if (w->in_file)
		return end_file(w);
	return w->given < w->len ? begin_file(w) : (struct jsl_bytes){NULL, 0};
}

enum jsl_backup_step jsl_backup_write(struct jsl_backup_writer *w,
				      struct jsl_bytes *ret_bytes)
{
	if (w->ended)
		return w->failed ? JSL_BACKUP_FAILED : JSL_BACKUP_DONE;
	if (w->file_left > 0 && !w->missing)
		return JSL_BACKUP_NEEDS_FILE;
	*ret_bytes = next_bytes(w);
	if (ret_bytes->len > 0) {
		add_to_sum(w, *ret_bytes);
	} else {
		w->ended = true;
		w->failed |= EVP_DigestFinal_ex(w->sum, w->field, NULL) != 1;
		*ret_bytes = (struct jsl_bytes){w->field, JSL_BACKUP_SUM_LEN};
	}
	return w->failed ? JSL_BACKUP_FAILED : JSL_BACKUP_GIVES;
}
