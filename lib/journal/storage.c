/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes the entries and the flags; see storage.h. */

#include "base/rule.h"
#include "base/util.h"
#include "journal/journal_int.h"

uint64_t jsl_journal__ackable_index(const struct jsl_journal *j)
{
	const struct jsl_journal__storage *s = &j->storage;

	if (!s->saved_flags.used || s->failed)
		return 0;
	if (!JSL_RULE(L7_DURABLE))
		return jsl_min(j->agreed_index, jsl_journal__last_index(&j->log));
	return jsl_min(j->agreed_index, s->durable_index);
}

/* ---- entries ---- */

void jsl_journal__storage_truncate(struct jsl_journal *j, uint64_t last)
{
	struct jsl_journal__storage *s = &j->storage;

	jsl_journal__log_truncate(&j->log, last);
	s->submitted_index = jsl_min(s->submitted_index, last);
	if (!JSL_RULE(L7_REPLACED))
		return;
	s->durable_index = jsl_min(s->durable_index, last);
	s->writing_index = jsl_min(s->writing_index, last);
}

/* Entries that follow a received snapshot wait until that snapshot is durable. */
static void write_entries(struct jsl_journal *j)
{
	struct jsl_journal__storage *s = &j->storage;
	uint64_t from = s->submitted_index + 1, last = jsl_journal__last_index(&j->log);

	if (s->failed || s->writing || j->snapshots.resets_log || from > last)
		return;
	s->submitted_index +=
		jsl_journal__log_batch(&j->log, from, last, j->limits.window);
	s->writing = true;
	j->up.write_from = from;
	j->up.write_to = s->writing_index = s->submitted_index;
}

void jsl_journal__entries_written(struct jsl_journal *j)
{
	struct jsl_journal__storage *s = &j->storage;

	if (!s->writing)
		return;
	s->writing = false;
	if (s->writing_index > s->durable_index)
		s->durable_index =
			jsl_min(s->writing_index, jsl_journal__last_index(&j->log));
}

/* ---- flags ---- */

/* The history changes only together with `bound`. */
static bool are_equal(struct jsl_journal_flags a, struct jsl_journal_flags b)
{
	return a.used == b.used && a.recovering == b.recovering &&
	       a.loss_accepted == b.loss_accepted && a.restored == b.restored &&
	       a.bound == b.bound;
}

static void save_flags(struct jsl_journal *j)
{
	struct jsl_journal__storage *s = &j->storage;
	struct jsl_journal_flags *f = &j->flags;
	bool nothing_lost =
		s->saved_flags.recovering && !f->recovering && !f->loss_accepted;

	if (s->saving)
		return;
	f->loss_accepted &= f->recovering; /* L30: it never covers a later loss */
	f->restored &= !f->recovering;	   /* L33: the backup may be damaged now */
	if (are_equal(*f, s->saved_flags) && !s->save_again)
		return;
	s->save_again = false;
	s->saving = j->up.save_flags = true;
	j->up.flags = s->saving_flags = *f;
	j->up.nothing_lost = nothing_lost;
}

void jsl_journal__flags_saved(struct jsl_journal *j)
{
	j->storage.saving = false;
	j->storage.saved_flags = j->storage.saving_flags;
}

void jsl_journal__storage_advance(struct jsl_journal *j)
{
	save_flags(j);
	write_entries(j);
}
