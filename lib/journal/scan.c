/* SPDX-License-Identifier: BSD-2-Clause */
/* Rebuilds the log from the files at a start; see scan.h. */

#include <string.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "journal/scan.h"

/* A damaged journal file ends the log. A damaged snapshot does not: the files may have
 * all entries from the first one on. */
static bool has_ended(const struct jsl_journal_scan *s)
{
	return s->damaged != 0;
}

/* Only the first damage is reported. */
static void damage(struct jsl_journal_scan *s, uint64_t file, const char *what)
{
	if (s->damage == NULL)
		s->damage = what;
	if (s->damaged == 0)
		s->damaged = file;
}

void jsl_journal_scan_init(struct jsl_journal_scan *s, struct jsl_journal_position at)
{
	*s = (struct jsl_journal_scan){.snapshot = at};
}

void jsl_journal_scan_deinit(struct jsl_journal_scan *s)
{
	jsl_journal__log_deinit(&s->log);
}

void jsl_journal_scan_bad_snapshot(struct jsl_journal_scan *s, const char *what)
{
	s->damage = what;
	s->bad_snapshot = true;
}

void jsl_journal_scan_note(struct jsl_journal_scan *s, const uint8_t *data, size_t len)
{
	if (JSL_RULE(L31))
		(void)jsl_journal_note_decode(data, len, &s->note);
}

/* ---- batches ---- */

static bool is_sound(const struct jsl_journal_entry *e)
{
	if (e->kind == JSL_JOURNAL_VOTERS)
		return jsl_blob_len(e->data) == JSL_VOTER_LIST_BYTES;
	return e->kind == JSL_JOURNAL_OPEN || e->kind == JSL_JOURNAL_DATA ||
	       e->kind == JSL_JOURNAL_WRITE;
}

static int take_batch(struct jsl_journal_scan *s, struct jsl_journal_batch *b)
{
	struct jsl_journal_entry e;
	int n;

	jsl_journal__log_truncate(&s->log, b->first - 1);
	while ((n = jsl_journal_batch_next(b, &e)) > 0) {
		int err = 0;

		if (!is_sound(&e))
			damage(s, s->file, "an entry is malformed");
		if (!has_ended(s))
			err = jsl_journal__log_append(&s->log, &e);
		jsl_blob_unref(e.data);
		if (err < 0)
			return err;
	}
	return n;
}

/* True if @b continues the log. It may replace entries, but must leave no gap. */
static bool is_next(const struct jsl_journal_scan *s, uint64_t number,
		    const struct jsl_journal_batch *b)
{
	return b->number == number && b->first > s->log.base.index &&
	       b->first <= jsl_journal__last_index(&s->log) + 1;
}

/* True if @data has a valid batch. That proves that all bytes before it were durable. */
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

/* The length of @data without the zeros at its end. Files are allocated in advance. */
static size_t used_len(const uint8_t *data, size_t len)
{
	static const uint8_t zeros[4096];

	while (len >= sizeof(zeros) &&
	       memcmp(data + len - sizeof(zeros), zeros, sizeof(zeros)) == 0)
		len -= sizeof(zeros);
	while (len > 0 && data[len - 1] == 0)
		len--;
	return len;
}

/* The valid batches end at @at. Any further bytes are a torn write, or damage. */
static void end_batches(struct jsl_journal_scan *s, const struct jsl_journal_file *f,
			const uint8_t *data, size_t len, size_t at)
{
	size_t rest = used_len(data + at, len - at);

	if (rest == 0)
		return;
	if (has_later(f, data + at, len - at) && JSL_RULE(L12_DAMAGE))
		damage(s, s->file, "a batch is damaged");
	else
		s->torn = (struct jsl_journal_torn){s->file, at, rest};
}

static int take_batches(struct jsl_journal_scan *s, const struct jsl_journal_file *f,
			const uint8_t *data, size_t len)
{
	size_t at = JSL_JOURNAL_FILE_HEAD;
	struct jsl_journal_batch b;

	while (!has_ended(s) && jsl_journal_batch_decode(f, data + at, len - at, &b) &&
	       is_next(s, s->batch + 1, &b)) {
		int err = take_batch(s, &b);

		if (err < 0)
			return err;
		s->batch++;
		at += b.size;
	}
	end_batches(s, f, data, len, at);
	return 0;
}

/* ---- files ---- */

/* True if @f continues the files that were read so far. */
static bool follows_log(const struct jsl_journal_scan *s,
			const struct jsl_journal_file *f)
{
	return !has_ended(s) && s->n_files > 0 && f->batch == s->batch &&
	       f->at.index >= s->log.base.index &&
	       f->at.index <= jsl_journal__last_index(&s->log) &&
	       jsl_journal__log_epoch(&s->log, f->at.index) == f->at.epoch;
}

/* True if the snapshot has all entries before @f. */
static bool follows_snapshot(const struct jsl_journal_scan *s,
			     const struct jsl_journal_file *f)
{
	return f->at.index < s->snapshot.index ||
	       (f->at.index == s->snapshot.index && f->at.epoch == s->snapshot.epoch);
}

/*
 * The log begins anew with @f, which follows the snapshot. The files before @f were about
 * to be deleted, and a crash may have left any of them. So gaps in them are no damage.
 */
static void begin_again(struct jsl_journal_scan *s, const struct jsl_journal_file *f)
{
	jsl_journal__log_reset(&s->log, f->at);
	s->batch = f->batch;
	s->torn = (struct jsl_journal_torn){0};
	s->damaged = 0;
	if (!s->bad_snapshot)
		s->damage = NULL;
}

/* True if the note names @f, and not an earlier file with the same number. */
static bool is_noted(const struct jsl_journal_scan *s, const struct jsl_journal_file *f)
{
	return s->file == s->note.file &&
	       memcmp(f->salt, s->note.salt, sizeof(f->salt)) == 0;
}

/*
 * @f does not continue the log. That is harmless if @f was made for a snapshot that never
 * became durable. Such a file has no batches, and no batch is missing before it.
 */
static void skip_file(struct jsl_journal_scan *s, const struct jsl_journal_file *f,
		      const uint8_t *data, size_t len)
{
	if (has_later(f, data + JSL_JOURNAL_FILE_HEAD, len - JSL_JOURNAL_FILE_HEAD) ||
	    is_noted(s, f) || (f->batch > s->batch && JSL_RULE(L31)))
		damage(s, s->file, "what comes before it is missing");
}

/* Batches are written only after the head is durable. So more than a head is damage. */
static void take_headless(struct jsl_journal_scan *s, uint64_t number,
			  const uint8_t *data, size_t len)
{
	size_t used = used_len(data, len);

	s->headless = number;
	if (used > JSL_JOURNAL_FILE_HEAD)
		damage(s, number, "its head is damaged");
	else if (used > 0)
		s->torn = (struct jsl_journal_torn){number, 0, used};
}

int jsl_journal_scan_file(struct jsl_journal_scan *s, uint64_t number,
			  const uint8_t *data, size_t len)
{
	struct jsl_journal_file f;
	int err = jsl_journal_file_decode(data, len, &f);

	if (err == JSL_E_VERSION)
		return err;
	if (s->headless != 0)
		damage(s, s->headless, "its head is damaged");
	if (err < 0) {
		take_headless(s, number, data, len);
		return 0;
	}
	s->headless = 0;
	s->file = number;
	if (!follows_log(s, &f)) {
		if (!follows_snapshot(s, &f)) {
			skip_file(s, &f, data, len);
			return 0;
		}
		begin_again(s, &f);
	}
	s->n_files++;
	err = take_batches(s, &f, data, len);
	if (is_noted(s, &f) && s->batch < s->note.batch)
		damage(s, number, "its end is cut off or damaged");
	return err;
}

void jsl_journal_scan_unreadable(struct jsl_journal_scan *s, uint64_t number,
				 const char *what)
{
	if (s->damaged == number && !s->bad_snapshot)
		s->damage = what; /* the read error explains the missing bytes */
	damage(s, number, what);
}

void jsl_journal_scan_end(struct jsl_journal_scan *s, bool used)
{
	struct jsl_journal_position at = s->snapshot;

	if (used && s->file < s->note.file)
		damage(s, s->note.file,
		       s->headless == s->note.file ? "its head is cut off or damaged"
						   : "the file is missing");
	if (s->n_files == 0 && (used || at.index > 0) && JSL_RULE(L13_GONE))
		damage(s, s->headless, "the journal is missing");
	if (at.index == 0)
		return;
	if (jsl_journal__log_epoch(&s->log, at.index) == at.epoch)
		jsl_journal__log_trim(&s->log, at.index);
	else
		jsl_journal__log_reset(&s->log, at);
}
