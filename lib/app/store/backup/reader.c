/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads a backup; see reader.h. The file is a sequence of parts, each of which tells the
 * length of the next. No part reaches into the checksum, whose place the head gives.
 */

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <openssl/evp.h>

#include <jsl/err.h>

#include "app/store/backup/reader.h"
#include "base/util.h"

void jsl_backup_reader_deinit(struct jsl_backup_reader *r)
{
	EVP_MD_CTX_free(r->sum);
	*r = (struct jsl_backup_reader){0};
}

/* ---- from one part to the next ---- */

static void enter(struct jsl_backup_reader *r, enum jsl_backup_part part, uint64_t len)
{
	r->part = part;
	r->part_at = r->offset;
	r->part_end = r->offset + len;
}

static uint64_t left_before_sum(const struct jsl_backup_reader *r)
{
	return r->head.length - JSL_BACKUP_SUM_LEN - r->offset;
}

static void give_up(struct jsl_backup_reader *r)
{
	r->malformed = true;
	enter(r, JSL_BACKUP_IN_UNKNOWN, left_before_sum(r));
}

/* Returns false if the part does not fit. */
static bool expect(struct jsl_backup_reader *r, enum jsl_backup_part part, uint64_t len)
{
	if (len > left_before_sum(r))
		give_up(r);
	else
		enter(r, part, len);
	return !r->malformed;
}

static void expect_entry_or_sum(struct jsl_backup_reader *r)
{
	if (r->n_files < r->head.files)
		(void)expect(r, JSL_BACKUP_IN_ENTRY, JSL_BACKUP_ENTRY_LEN);
	else if (left_before_sum(r) > 0)
		give_up(r);
	else
		enter(r, JSL_BACKUP_IN_SUM, JSL_BACKUP_SUM_LEN);
}

/* The head comes in two steps, because its first fields tell its length. */
static enum jsl_backup_event after_head(struct jsl_backup_reader *r)
{
	size_t len = jsl_backup_head_len(r->field);

	if (r->offset < len) {
		r->head.length = jsl_backup_get(r->field + JSL_BACKUP_AT_LENGTH, 8);
		r->too_long = r->head.length < len + JSL_BACKUP_SUM_LEN;
		r->part_end = len;
		return JSL_BACKUP_NEEDS_MORE;
	}
	r->head = jsl_backup_head_get(r->field);
	if (r->head.layout != JSL_BACKUP_PLAIN && r->head.layout != JSL_BACKUP_WITH_FILES)
		give_up(r);
	else if (expect(r, JSL_BACKUP_IN_STATE, r->head.state_len))
		return JSL_BACKUP_HEAD;
	return JSL_BACKUP_NEEDS_MORE;
}

static enum jsl_backup_event after_mark(struct jsl_backup_reader *r)
{
	if (r->field[0] > JSL_BACKUP_MARK_WHOLE) {
		give_up(r);
		return JSL_BACKUP_NEEDS_MORE;
	}
	r->n_files++;
	expect_entry_or_sum(r);
	if (r->field[0] == JSL_BACKUP_MARK_WHOLE)
		return JSL_BACKUP_FILE_WHOLE;
	if (r->n_missing < JSL_BACKUP_NAMED_MAX)
		r->missing[r->n_missing] = r->entry;
	r->n_missing++;
	return JSL_BACKUP_FILE_MISSING;
}

static void after_sum(struct jsl_backup_reader *r)
{
	uint8_t sum[JSL_BACKUP_SUM_LEN];

	r->no_memory = EVP_DigestFinal_ex(r->sum, sum, NULL) != 1;
	r->sum_fits = !r->no_memory && memcmp(sum, r->field, sizeof(sum)) == 0;
	enter(r, JSL_BACKUP_BEHIND, 1);
}

/* The present part is complete. JSL_BACKUP_NEEDS_MORE stands for "no event". */
static enum jsl_backup_event after_part(struct jsl_backup_reader *r)
{
	switch (r->part) {
	case JSL_BACKUP_IN_HEAD: return after_head(r);
	case JSL_BACKUP_IN_STATE: expect_entry_or_sum(r); break;
	case JSL_BACKUP_IN_ENTRY:
		r->entry = jsl_backup_entry_get(r->field);
		if (expect(r, JSL_BACKUP_IN_FILE, r->entry.size))
			return JSL_BACKUP_FILE_BEGINS;
		break;
	case JSL_BACKUP_IN_FILE: (void)expect(r, JSL_BACKUP_IN_MARK, 1); break;
	case JSL_BACKUP_IN_MARK: return after_mark(r);
	case JSL_BACKUP_IN_UNKNOWN:
		enter(r, JSL_BACKUP_IN_SUM, JSL_BACKUP_SUM_LEN);
		break;
	case JSL_BACKUP_IN_SUM: after_sum(r); break;
	case JSL_BACKUP_BEHIND: r->too_long = true; break;
	}
	return JSL_BACKUP_NEEDS_MORE;
}

/* ---- the bytes of a part ---- */

static enum jsl_backup_event take(struct jsl_backup_reader *r, struct jsl_bytes *piece)
{
	size_t len = (size_t)jsl_min(piece->len, r->part_end - r->offset);
	uint64_t at = r->offset - r->part_at;

	r->bytes = (struct jsl_bytes){piece->data, len};
	*piece = (struct jsl_bytes){(const char *)piece->data + len, piece->len - len};
	r->offset += len;
	if (r->part < JSL_BACKUP_IN_SUM &&
	    EVP_DigestUpdate(r->sum, r->bytes.data, len) != 1)
		r->no_memory = true;
	if (r->part == JSL_BACKUP_IN_STATE)
		return JSL_BACKUP_STATE;
	if (r->part == JSL_BACKUP_IN_FILE)
		return JSL_BACKUP_FILE_BYTES;
	if (r->part != JSL_BACKUP_IN_UNKNOWN)
		memcpy(r->field + at, r->bytes.data, len);
	if (r->part == JSL_BACKUP_IN_HEAD)
		r->foreign = memcmp(r->field, JSL_BACKUP_MAGIC,
				    jsl_min(r->offset, sizeof(JSL_BACKUP_MAGIC))) != 0;
	return JSL_BACKUP_NEEDS_MORE;
}

static void begin(struct jsl_backup_reader *r)
{
	r->sum = EVP_MD_CTX_new();
	r->no_memory =
		r->sum == NULL || EVP_DigestInit_ex(r->sum, EVP_sha256(), NULL) != 1;
	enter(r, JSL_BACKUP_IN_HEAD, JSL_BACKUP_AT_EPOCH);
}

enum jsl_backup_event jsl_backup_read(struct jsl_backup_reader *r,
				      struct jsl_bytes *piece)
{
	enum jsl_backup_event event = JSL_BACKUP_NEEDS_MORE;

	if (r->part_end == 0)
		begin(r);
	while (event == JSL_BACKUP_NEEDS_MORE) {
		if (r->foreign || r->too_long || r->no_memory)
			return JSL_BACKUP_HOPELESS;
		if (r->offset == r->part_end)
			event = after_part(r);
		else if (piece->len > 0)
			event = take(r, piece);
		else
			break;
	}
	return event;
}

/* ---- the verdict ---- */

__attribute__((format(printf, 3, 4))) static int refuse(char *why, int err,
							const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(why, JSL_BACKUP_WHY_MAX, fmt, args);
	va_end(args);
	return err;
}

static int check_length(const struct jsl_backup_reader *r, char *why)
{
	if (r->offset == 0)
		return refuse(why, JSL_E_CORRUPT, "is empty");
	if (r->foreign)
		return refuse(why, JSL_E_CORRUPT, "is not a backup of jsl");
	if (r->offset < JSL_BACKUP_AT_EPOCH)
		return refuse(why, JSL_E_CORRUPT, "is cut: it has only %" PRIu64 " bytes",
			      r->offset);
	if (r->too_long)
		return refuse(why, JSL_E_CORRUPT,
			      "is damaged: it does not end after %" PRIu64
			      " bytes, as its head says",
			      r->head.length);
	if (r->part != JSL_BACKUP_BEHIND)
		return refuse(why, JSL_E_CORRUPT,
			      "is cut: it has %" PRIu64 " of %" PRIu64 " bytes",
			      r->offset, r->head.length);
	return 0;
}

int jsl_backup_reader_verdict(const struct jsl_backup_reader *r,
			      char ret_why[JSL_BACKUP_WHY_MAX])
{
	if (r->no_memory)
		return refuse(ret_why, -ENOMEM, "cannot be checked: out of memory");
	if (check_length(r, ret_why) < 0)
		return JSL_E_CORRUPT;
	if (!r->sum_fits)
		return refuse(ret_why, JSL_E_CORRUPT,
			      "is damaged: its checksum is wrong");
	if (r->head.layout > JSL_BACKUP_WITH_FILES)
		return refuse(ret_why, JSL_E_VERSION,
			      "is a backup of a later release (version %" PRIu32 ")",
			      r->head.layout);
	if (r->malformed)
		return refuse(ret_why, JSL_E_CORRUPT,
			      "is damaged: its parts do not fit its length");
	return 0;
}
