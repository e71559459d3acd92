/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What the files of a journal have after a crash (L12). The log ends before the first
 * batch that is torn or damaged. It is damage if anything later is there, or if something
 * before is missing. Then this voter may lack what it had acknowledged.
 */

#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "journal/journal_files.h"

static void damage(struct jsl_journal_recovery *r, const char *what)
{
	if (r->damage == NULL)
		r->damage = what;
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
			damage(r, "an entry is malformed");
		if (r->damage == NULL)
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

/* Whether the log goes on in the file @f. What a snapshot has need not be in the log. */
static bool continues(struct jsl_journal_recovery *r, const struct jsl_journal_file *f)
{
	if (r->n_files > 0 && f->batch == r->batch && f->at.index >= r->log.base.index &&
	    f->at.index <= jsl_journal__last(&r->log).index &&
	    jsl_journal__epoch_at(&r->log, f->at.index) == f->at.epoch)
		return true;
	if (f->at.index > r->snapshot.index ||
	    (f->at.index == r->snapshot.index && f->at.epoch != r->snapshot.epoch))
		return false;
	jsl_journal__reset(&r->log, f->at);
	r->batch = f->batch;
	r->last_first = 0;
	return true;
}

static int take_batches(struct jsl_journal_recovery *r, const struct jsl_journal_file *f,
			const uint8_t *data, size_t len)
{
	uint64_t number = f->batch;
	struct jsl_journal_batch b;
	size_t at = 0;

	while (r->damage == NULL &&
	       jsl_journal_batch_decode(f, data + at, len - at, &b) &&
	       is_next(r, number + 1, &b)) {
		int err;

		r->batch = ++number;
		r->last_first = b.first;
		at += b.size;
		err = take_batch(r, &b);
		if (err < 0)
			return err;
	}
	if (has_later(f, data + at, len - at) && JSL_RULE(L12_DAMAGE))
		damage(r, "a batch is damaged");
	return 0;
}

/* Batches come only when the head is durable. */
static bool has_more(const uint8_t *data, size_t len)
{
	for (size_t i = JSL_JOURNAL_FILE_HEAD; i < len; i++)
		if (data[i] != 0)
			return true;
	return false;
}

int jsl_journal_recovery_file(struct jsl_journal_recovery *r, const uint8_t *data,
			      size_t len)
{
	struct jsl_journal_file f;
	int err = jsl_journal_file_decode(data, len, &f);

	if (err == JSL_E_VERSION)
		return err;
	if (r->half || (err < 0 && has_more(data, len)))
		damage(r, "its head is damaged");
	r->half = err < 0;
	if (r->half || r->damage != NULL)
		return 0;
	data += JSL_JOURNAL_FILE_HEAD;
	len -= JSL_JOURNAL_FILE_HEAD;
	r->file = f.number;
	if (!continues(r, &f)) {
		/* A file that was made for a snapshot that is not there is empty. */
		if (has_later(&f, data, len))
			damage(r, "what comes before it is missing");
		return 0;
	}
	r->n_files++;
	return take_batches(r, &f, data, len);
}

void jsl_journal_recovery_end(struct jsl_journal_recovery *r, bool used)
{
	struct jsl_journal_position at = r->snapshot;

	if (r->n_files == 0 && (used || at.index > 0) && JSL_RULE(L13_GONE))
		damage(r, "the journal is missing");
	if (at.index == 0)
		return;
	if (jsl_journal__epoch_at(&r->log, at.index) == at.epoch)
		jsl_journal__trim(&r->log, at.index);
	else
		jsl_journal__reset(&r->log, at);
}
