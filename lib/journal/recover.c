/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What the files of a journal have after a crash (L12, L31). The log ends before the
 * first batch that is torn or damaged. It is damage if anything later is there, if the
 * note names that batch, or if something before is missing. Then this voter may lack what
 * it had acknowledged.
 */

#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "journal/files.h"

/* A damaged journal file ends the log. A damaged snapshot does not: the files may have
 * all entries from the first one on. */
static bool has_ended(const struct jsl_journal_recovery *r)
{
	return r->damaged != 0;
}

/* The first damage is the one to tell. */
static void damage(struct jsl_journal_recovery *r, uint64_t file, const char *what)
{
	if (r->damage == NULL)
		r->damage = what;
	if (r->damaged == 0)
		r->damaged = file;
}

void jsl_journal_recovery_init(struct jsl_journal_recovery *r,
			       struct jsl_journal_position at)
{
	*r = (struct jsl_journal_recovery){.snapshot = at};
}

void jsl_journal_recovery_deinit(struct jsl_journal_recovery *r)
{
	jsl_journal__entries_deinit(&r->log);
}

void jsl_journal_recovery_bad_snapshot(struct jsl_journal_recovery *r, const char *what)
{
	r->damage = what;
	r->bad_snapshot = true;
}

void jsl_journal_recovery_note(struct jsl_journal_recovery *r, const uint8_t *data,
			       size_t len)
{
	if (JSL_RULE(L31))
		(void)jsl_journal_note_decode(data, len, &r->note);
}

/* ---- batches ---- */

static bool is_sound(const struct jsl_journal_entry *e)
{
	if (e->kind == JSL_JOURNAL_VOTERS)
		return jsl_blob_len(e->data) == JSL_VOTER_LIST_BYTES;
	return e->kind == JSL_JOURNAL_OPEN || e->kind == JSL_JOURNAL_DATA;
}

static int take_batch(struct jsl_journal_recovery *r, struct jsl_journal_batch *b)
{
	struct jsl_journal_entry e;
	int n;

	jsl_journal__truncate(&r->log, b->first - 1);
	while ((n = jsl_journal_batch_next(b, &e)) > 0) {
		int err = 0;

		if (!is_sound(&e))
			damage(r, r->file, "an entry is malformed");
		if (!has_ended(r))
			err = jsl_journal__push(&r->log, &e);
		jsl_blob_unref(e.data);
		if (err < 0)
			return err;
	}
	return n;
}

/* A batch replaces the entries from its first one on. */
static bool is_next(const struct jsl_journal_recovery *r, uint64_t number,
		    const struct jsl_journal_batch *b)
{
	return b->number == number && b->first > r->log.base.index &&
	       b->first <= jsl_journal__last(&r->log).index + 1;
}

/* True if a later batch is there: then the one before it was durable. */
static bool has_later(const struct jsl_journal_file *f, const uint8_t *data, size_t len)
{
	static const uint8_t zeros[8];
	struct jsl_journal_batch b;

	for (size_t at = 0; at + 8 <= len; at += 8)
		if (memcmp(data + at, zeros, 8) != 0 &&
		    jsl_journal_batch_decode(f, data + at, len - at, &b))
			return true;
	return false;
}

/* The length of @data without the zeros at its end: a file has room for more batches. */
static size_t written(const uint8_t *data, size_t len)
{
	static const uint8_t zeros[4096];

	while (len >= sizeof(zeros) &&
	       memcmp(data + len - sizeof(zeros), zeros, sizeof(zeros)) == 0)
		len -= sizeof(zeros);
	while (len > 0 && data[len - 1] == 0)
		len--;
	return len;
}

/* The file has no next batch at @at. */
static void end_batches(struct jsl_journal_recovery *r, const struct jsl_journal_file *f,
			const uint8_t *data, size_t len, size_t at)
{
	size_t rest = written(data + at, len - at);

	if (rest == 0)
		return;
	if (has_later(f, data + at, len - at) && JSL_RULE(L12_DAMAGE))
		damage(r, r->file, "a batch is damaged");
	else
		r->torn = (struct jsl_journal_torn){r->file, at, rest};
}

static int take_batches(struct jsl_journal_recovery *r, const struct jsl_journal_file *f,
			const uint8_t *data, size_t len)
{
	size_t at = JSL_JOURNAL_FILE_HEAD;
	struct jsl_journal_batch b;

	while (!has_ended(r) && jsl_journal_batch_decode(f, data + at, len - at, &b) &&
	       is_next(r, r->batch + 1, &b)) {
		int err = take_batch(r, &b);

		if (err < 0)
			return err;
		r->batch++;
		at += b.size;
	}
	end_batches(r, f, data, len, at);
	return 0;
}

/* ---- files ---- */

static bool follows_log(const struct jsl_journal_recovery *r,
			const struct jsl_journal_file *f)
{
	return !has_ended(r) && r->n_files > 0 && f->batch == r->batch &&
	       f->at.index >= r->log.base.index &&
	       f->at.index <= jsl_journal__last(&r->log).index &&
	       jsl_journal__epoch_at(&r->log, f->at.index) == f->at.epoch;
}

static bool follows_snapshot(const struct jsl_journal_recovery *r,
			     const struct jsl_journal_file *f)
{
	return f->at.index < r->snapshot.index ||
	       (f->at.index == r->snapshot.index && f->at.epoch == r->snapshot.epoch);
}

/*
 * The snapshot has all entries before @f, so the files before @f are needless. They were
 * about to be deleted, and a crash may have left any of them.
 */
static void begin_again(struct jsl_journal_recovery *r, const struct jsl_journal_file *f)
{
	jsl_journal__reset(&r->log, f->at);
	r->batch = f->batch;
	r->torn = (struct jsl_journal_torn){0};
	r->damaged = 0;
	if (!r->bad_snapshot)
		r->damage = NULL;
}

static bool is_noted(const struct jsl_journal_recovery *r,
		     const struct jsl_journal_file *f)
{
	return r->file == r->note.file &&
	       memcmp(f->key, r->note.key, sizeof(f->key)) == 0;
}

/*
 * The log does not go on in @f. That is no damage if @f was made for a snapshot that
 * never became durable. Such a file is empty, and its head names the last batch before
 * it.
 */
static void skip_file(struct jsl_journal_recovery *r, const struct jsl_journal_file *f,
		      const uint8_t *data, size_t len)
{
	if (has_later(f, data + JSL_JOURNAL_FILE_HEAD, len - JSL_JOURNAL_FILE_HEAD) ||
	    is_noted(r, f) || (f->batch > r->batch && JSL_RULE(L31)))
		damage(r, r->file, "what comes before it is missing");
}

/* Batches come only when the head is durable. */
static void take_headless(struct jsl_journal_recovery *r, uint64_t number,
			  const uint8_t *data, size_t len)
{
	size_t used = written(data, len);

	r->half = number;
	if (used > JSL_JOURNAL_FILE_HEAD)
		damage(r, number, "its head is damaged");
	else if (used > 0)
		r->torn = (struct jsl_journal_torn){number, 0, used};
}

int jsl_journal_recovery_file(struct jsl_journal_recovery *r, uint64_t number,
			      const uint8_t *data, size_t len)
{
	struct jsl_journal_file f;
	int err = jsl_journal_file_decode(data, len, &f);

	if (err == JSL_E_VERSION)
		return err;
	if (r->half != 0)
		damage(r, r->half, "its head is damaged");
	if (err < 0) {
		take_headless(r, number, data, len);
		return 0;
	}
	r->half = 0;
	r->file = number;
	if (!follows_log(r, &f)) {
		if (!follows_snapshot(r, &f)) {
			skip_file(r, &f, data, len);
			return 0;
		}
		begin_again(r, &f);
	}
	r->n_files++;
	err = take_batches(r, &f, data, len);
	if (is_noted(r, &f) && r->batch < r->note.batch)
		damage(r, number, "its end is cut off or damaged");
	return err;
}

void jsl_journal_recovery_unreadable(struct jsl_journal_recovery *r, uint64_t number,
				     const char *what)
{
	if (r->damaged == number && !r->bad_snapshot)
		r->damage = what; /* the read error explains the missing bytes */
	damage(r, number, what);
}

void jsl_journal_recovery_end(struct jsl_journal_recovery *r, bool used)
{
	struct jsl_journal_position at = r->snapshot;

	if (used && r->file < r->note.file)
		damage(r, r->note.file,
		       r->half == r->note.file ? "its head is cut off or damaged"
					       : "the file is missing");
	if (r->n_files == 0 && (used || at.index > 0) && JSL_RULE(L13_GONE))
		damage(r, r->half, "the journal is missing");
	if (at.index == 0)
		return;
	if (jsl_journal__epoch_at(&r->log, at.index) == at.epoch)
		jsl_journal__trim(&r->log, at.index);
	else
		jsl_journal__reset(&r->log, at);
}
