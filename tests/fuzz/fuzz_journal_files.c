/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Recovers a journal from files that the rows of the input describe (rows.h). Heads,
 * batches and snapshots get checks that fit, so that the fuzzer reaches the code behind
 * them. A recovered log must follow its snapshot, have only entries that a voter can
 * apply, and come back unchanged from a new file. One flipped bit in a snapshot must be
 * noticed.
 */

#include "config.h"

#include <endian.h>
#include <string.h>
#include <sys/param.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/siphash.h"
#include "journal/scan.h"
#include "rows.h"

enum {
	WORD = 8,
	VERSION_AT = 15,
	SNAPSHOT_SALT_AT = 16,
	FILE_SALT_AT = 24,
	FILE_MAX = 16384
};

enum operation {
	SNAPSHOT =
		1, /* the start of its head, and also its state; recovery starts again */
	HEAD,	   /* of the next file */
	BATCH,	   /* without its length and its check */
	BYTES,	   /* as they are */
	NOTE	   /* without its check */
};

struct world {
	struct jsl_journal_scan r;
	uint8_t file[FILE_MAX];
	size_t len;
	uint64_t number; /* of the last file */
};

static void put_word(uint8_t *to, uint64_t n)
{
	n = htobe64(n);
	memcpy(to, &n, WORD);
}

/* Writes the check into the last word of @len bytes. */
static void seal(const uint8_t *salt, uint8_t *data, size_t len)
{
	put_word(data + len - WORD, jsl_siphash(salt, data, len - WORD));
}

/* After version 1, the tail has a history before its check. */
static size_t tail_len(struct fuzz_row row)
{
	return row.len > VERSION_AT && row.data[VERSION_AT] > 1 ? 2 * WORD : WORD;
}

static void seal_tail(const uint8_t *salt, uint64_t check, uint8_t *tail, size_t len)
{
	if (len > WORD) {
		put_word(tail, 1);
		check = jsl_journal_snapshot_check(salt, check, tail, WORD);
	}
	put_word(tail + len - WORD, check);
}

static void take_snapshot(struct world *x, struct fuzz_row row)
{
	const size_t head = JSL_JOURNAL_SNAPSHOT_HEAD,
		     len = head + row.len + tail_len(row);
	jsl_autofree uint8_t *file = calloc(1, len);
	struct jsl_journal_snapshot s, again;
	uint8_t salt[JSL_JOURNAL_SALT_LEN];
	uint64_t check;

	MUST(file != NULL);
	memcpy(file, row.data, MIN(row.len, head));
	memcpy(file + head, row.data, row.len);
	memcpy(salt, file + SNAPSHOT_SALT_AT, sizeof(salt));
	check = jsl_journal_snapshot_check(salt, 0, row.data, row.len);
	if (row.len < head)
		put_word(file + head - WORD - WORD, row.len);
	seal(salt, file, head);
	seal_tail(salt, check, file + head + row.len, tail_len(row));
	if (jsl_journal_snapshot_decode(file, len, &s) < 0)
		return;
	MUST(jsl_blob_len(s.data) == row.len &&
	     memcmp(jsl_blob_data(s.data), row.data, row.len) == 0);
	jsl_journal_snapshot_encode(&s, salt, check, file, file + head + row.len);
	MUST(jsl_journal_snapshot_decode(file, len, &again) == 0);
	MUST(s.at.epoch == again.at.epoch && s.at.index == again.at.index &&
	     s.voters.n == again.voters.n && s.on_disk == again.on_disk);
	MUST(memcmp(s.last_applied.of, again.last_applied.of,
		    s.last_applied.n * sizeof(s.last_applied.of[0])) == 0);
	jsl_blob_unref(s.data);
	jsl_blob_unref(again.data);
	file[check / 8 % len] ^= (uint8_t)(1 << check % 8);
	MUST(jsl_journal_snapshot_decode(file, len, &again) == JSL_E_CORRUPT);
	jsl_journal_scan_deinit(&x->r);
	jsl_journal_scan_init(&x->r, s.at);
}

static void take_note(struct world *x, struct fuzz_row row)
{
	uint8_t note[JSL_JOURNAL_NOTE_LEN] = {0};

	memcpy(note, row.data, MIN(row.len, sizeof(note)));
	seal(note + FILE_SALT_AT, note, sizeof(note));
	jsl_journal_scan_note(&x->r, note, sizeof(note));
}

/* The copy has the exact size, so that a sanitizer sees one byte too far. */
static void end_file(struct world *x)
{
	jsl_autofree uint8_t *copy = NULL;
	int r;

	if (x->len == 0)
		return;
	copy = malloc(x->len);
	MUST(copy != NULL);
	r = jsl_journal_scan_file(&x->r, ++x->number, memcpy(copy, x->file, x->len),
				  x->len);
	MUST(r == 0 || r == JSL_E_VERSION);
	memset(x->file, 0, x->len);
	x->len = 0;
}

static void act(void *arg, struct fuzz_row row)
{
	size_t batch = WORD + roundup(row.len, WORD) + WORD;
	struct world *x = arg;
	uint8_t *to = x->file + x->len;

	if (x->len + batch > FILE_MAX)
		return;
	switch (row.operation) {
	case SNAPSHOT: take_snapshot(x, row); break;
	case HEAD:
		end_file(x);
		x->len = JSL_JOURNAL_FILE_HEAD;
		memcpy(x->file, row.data, MIN(row.len, x->len));
		seal(x->file + FILE_SALT_AT, x->file, x->len);
		break;
	case BATCH:
		put_word(to, batch);
		memcpy(to + WORD, row.data, row.len);
		seal(x->file + FILE_SALT_AT, to, batch);
		x->len += batch;
		break;
	case BYTES:
		memcpy(to, row.data, row.len);
		x->len += row.len;
		break;
	case NOTE: take_note(x, row); break;
	default: break;
	}
}

static void check_entry(const struct jsl_journal_entry *a,
			const struct jsl_journal_entry *b)
{
	size_t len = jsl_blob_len(a->data);

	MUST(a->kind >= JSL_JOURNAL_OPEN && a->kind <= JSL_JOURNAL_WRITE);
	MUST(a->kind != JSL_JOURNAL_VOTERS || len == JSL_VOTER_LIST_BYTES);
	MUST(a->epoch == b->epoch && a->kind == b->kind && a->origin == b->origin);
	MUST(a->boot == b->boot && a->number == b->number &&
	     len == jsl_blob_len(b->data));
	MUST(len == 0 ||
	     memcmp(jsl_blob_data(a->data), jsl_blob_data(b->data), len) == 0);
}

static void check_rewritten(const struct jsl_journal__log *log)
{
	const struct jsl_journal_entry *entries = log->slots + log->first;
	size_t len = JSL_JOURNAL_FILE_HEAD + jsl_journal_batch_size(entries, log->n);
	const struct jsl_journal_file f = {.number = 1, .at = log->base};
	jsl_autofree uint8_t *file = malloc(len);
	struct jsl_journal_scan r;

	MUST(file != NULL);
	jsl_journal_file_encode(&f, file);
	jsl_journal_batch_encode(&f, 1, f.at.index + 1, entries, log->n,
				 file + JSL_JOURNAL_FILE_HEAD);
	jsl_journal_scan_init(&r, f.at);
	MUST(jsl_journal_scan_file(&r, 1, file, len) == 0);
	jsl_journal_scan_end(&r, true);
	MUST(r.damage == NULL && r.log.n == log->n);
	for (size_t i = 0; i < log->n; i++)
		check_entry(&entries[i],
			    jsl_journal__log_get(&r.log, f.at.index + 1 + i));
	jsl_journal_scan_deinit(&r);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct world x = {0};

	jsl_journal_scan_init(&x.r, (struct jsl_journal_position){0});
	fuzz_rows(data, size, act, &x);
	end_file(&x);
	jsl_journal_scan_end(&x.r, true);
	MUST(x.r.log.base.index == x.r.snapshot.index);
	if (x.r.log.n > 0)
		check_rewritten(&x.r.log);
	jsl_journal_scan_deinit(&x.r);
	return 0;
}
