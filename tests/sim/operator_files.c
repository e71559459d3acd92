/* SPDX-License-Identifier: BSD-2-Clause */
/* A data directory in memory, and the effects of power cuts and bad disks. */

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "operator_files.h"

/* Smaller than on a real disk, so that short batches tear too. */
#define SECTOR 32

/* ---- one file ---- */

static void grow(struct file *f, size_t len)
{
	if (f->data != NULL && len <= f->len)
		return;
	f->data = realloc(f->data, len + 1);
	assert(f->data != NULL);
	memset(f->data + f->len, 0, len - f->len);
	f->len = len;
}

void file_put(struct file *f, size_t offset, const void *data, size_t len)
{
	grow(f, offset + len);
	if (len > 0)
		memcpy(f->data + offset, data, len);
}

void file_tear(struct file *f, size_t offset, const uint8_t *data, size_t len,
	       struct jsl_rng *rng)
{
	uint64_t quarters = jsl_rng_below(rng, 5);

	for (size_t at = 0, n; at < len; at += n) {
		n = SECTOR - (offset + at) % SECTOR;
		if (n > len - at)
			n = len - at;
		if (jsl_rng_below(rng, 4) < quarters)
			file_put(f, offset + at, data + at, n);
	}
}

void file_remove(struct file *f)
{
	free(f->data);
	*f = (struct file){0};
}

static void file_copy(struct file *to, const struct file *from)
{
	*to = *from;
	to->data = NULL;
	to->len = 0;
	if (from->data != NULL)
		file_put(to, 0, from->data, from->len);
}

/* ---- the directory ---- */

struct file *files_find(struct directory *d, uint64_t number)
{
	for (size_t i = 0; i < d->n_journals; i++)
		if (d->journals[i].number == number)
			return &d->journals[i];
	return NULL;
}

struct file *files_create(struct directory *d, uint64_t number)
{
	struct file *f;

	files_sync(d);
	assert(d->n_journals < FILES_MAX && files_find(d, number) == NULL);
	f = &d->journals[d->n_journals++];
	*f = (struct file){.number = number};
	grow(f, 0);
	return f;
}

void files_sync(struct directory *d)
{
	size_t kept = 0;

	for (size_t i = 0; i < d->n_journals; i++)
		if (d->journals[i].dropped)
			file_remove(&d->journals[i]);
		else
			d->journals[kept++] = d->journals[i];
	d->n_journals = kept;
}

void files_put_note(struct directory *d, const struct placed_note *placed,
		    struct jsl_rng *rng)
{
	uint8_t data[JSL_JOURNAL_NOTE_LEN];

	jsl_journal_note_encode(&placed->note, data);
	if (rng != NULL)
		file_tear(&d->note, 0, data, sizeof(data), rng);
	else
		file_put(&d->note, 0, data, sizeof(data));
	for (struct file *f = d->journals; f < d->journals + d->n_journals; f++)
		if (rng != NULL || f->number > placed->note.file)
			f->noted = 0;
		else
			f->noted = f->number < placed->note.file ? f->len : placed->end;
}

void files_cut_power(struct directory *d, struct jsl_rng *rng)
{
	for (size_t i = 0; i < d->n_journals; i++)
		d->journals[i].dropped &= jsl_rng_below(rng, 2) == 0;
	files_sync(d);
}

bool files_lack_record(const struct directory *d)
{
	return d->record.election.boot_count == 0 && d->n_journals > 0;
}

void files_clear(struct directory *d)
{
	file_remove(&d->snapshot);
	file_remove(&d->note);
	for (size_t i = 0; i < d->n_journals; i++)
		file_remove(&d->journals[i]);
	*d = (struct directory){0};
}

void files_copy(struct directory *to, const struct directory *from)
{
	files_clear(to);
	*to = *from;
	file_copy(&to->snapshot, &from->snapshot);
	file_copy(&to->note, &from->note);
	for (size_t i = 0; i < from->n_journals; i++)
		file_copy(&to->journals[i], &from->journals[i]);
}

/* ---- reading, as lib/io/journal_start.c does ---- */

void files_read(const struct directory *d, struct found *ret_found)
{
	struct jsl_journal_scan *r = &ret_found->scan;
	bool bad;

	*ret_found = (struct found){0};
	bad = d->snapshot.data != NULL &&
	      jsl_journal_snapshot_decode(d->snapshot.data, d->snapshot.len,
					  &ret_found->snapshot) < 0;
	jsl_journal_scan_init(r, ret_found->snapshot.at);
	if (bad)
		jsl_journal_scan_bad_snapshot(r, "the snapshot is damaged");
	if (d->note.data != NULL)
		jsl_journal_scan_note(r, d->note.data, d->note.len);
	for (size_t i = 0; i < d->n_journals; i++) {
		const struct file *f = &d->journals[i];

		if (!f->dropped &&
		    jsl_journal_scan_file(r, f->number, f->data, f->len) < 0)
			abort();
	}
	jsl_journal_scan_end(r, d->record.journal.used);
}

void found_deinit(struct found *f)
{
	jsl_blob_unref(f->snapshot.data);
	jsl_journal_scan_deinit(&f->scan);
}

/* ---- harm ---- */

/* The damage begins before @limit. */
static const char *harm_bytes(struct file *f, size_t limit, struct jsl_rng *rng)
{
	size_t at = jsl_rng_below(rng, 8) == 0 ? 0 : jsl_rng_below(rng, limit);

	switch (jsl_rng_below(rng, 4)) {
	case 0: f->len = at; return "cut";
	case 1: memset(f->data + at, 0, f->len - at); return "zeroed to its end";
	case 2:
		memset(f->data + at, 0, 1 + jsl_rng_below(rng, f->len - at));
		return "zeroed in part";
	default: f->data[at] ^= (uint8_t)(1 << jsl_rng_below(rng, 8)); return "rotten";
	}
}

static const char *harm_journal(struct directory *d, struct jsl_rng *rng)
{
	struct file *f = &d->journals[jsl_rng_below(rng, d->n_journals)];
	size_t limit = f->noted < f->len ? f->noted : f->len;

	if (d->n_journals == 0 || limit == 0)
		return NULL;
	if (jsl_rng_below(rng, 5) != 0)
		return harm_bytes(f, limit, rng);
	f->dropped = true;
	files_sync(d);
	return "removed";
}

const char *files_harm(struct directory *d, struct jsl_rng *rng)
{
	files_sync(d);
	if (d->snapshot.len == 0 || jsl_rng_below(rng, 4) != 0)
		return harm_journal(d, rng);
	if (jsl_rng_below(rng, 5) != 0)
		return harm_bytes(&d->snapshot, d->snapshot.len, rng);
	file_remove(&d->snapshot);
	return "without its snapshot";
}
