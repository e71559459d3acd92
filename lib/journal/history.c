/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The history that a log belongs to (L26). Two clusters that were founded apart may have
 * entries of the same epoch at the same index, so only the id tells them apart (J6).
 *
 * A leader appends other entries only after its OPEN is committed. So a voter that is not
 * bound has only OPEN entries, and loses nothing when it drops them. The files alone say
 * whether a voter is bound; the record keeps the id in case they are damaged.
 */

#include <assert.h>
#include <string.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "base/util.h"
#include "journal/journal_int.h"

void jsl_journal__forget_after(struct jsl_journal *j, uint64_t last)
{
	jsl_journal__truncate(&j->log, last);
	j->written = jsl_min(j->written, last);
	if (!JSL_RULE(L7_REPLACED))
		return;
	j->durable = jsl_min(j->durable, last);
	j->valid = jsl_min(j->valid, last);
}

bool jsl_journal__take_history(struct jsl_journal *j, uint64_t history)
{
	if (history == j->history)
		return true;
	if (j->record.bound)
		return !JSL_RULE(L26);
	j->history = history;
	if (JSL_RULE(L26_EMPTY)) {
		jsl_journal__forget_after(j, 0);
		j->matched = 0;
	}
	return true;
}

void jsl_journal__bind(struct jsl_journal *j)
{
	j->record.bound = true;
	j->record.history = j->history;
}

/* A changed list is a committed entry. A voter that has none of them may have lost them,
 * and then founded a second cluster, which called it whole (L14). */
void jsl_journal__doubt_list(struct jsl_journal *j)
{
	bool caught_up = j->whole_at != 0 && jsl_journal__safe(j) >= j->whole_at;

	if (!j->record.bound && jsl_journal__is_voter(j) && !caught_up &&
	    jsl_voter_list_number(j->voters.config_hash) != 0 && JSL_RULE(L29_OVER))
		j->record.lacking = true;
}

void jsl_journal__start_over(struct jsl_journal *j)
{
	assert(!j->record.bound);
	j->promise = (struct jsl_election_leader){0};
	j->promised = j->matched = j->whole_at = 0;
	j->stated = false;
	j->record.lacking = true;
	j->record.accepted = j->accepts;
	jsl_journal__arrange(j);
}

/* ---- the start ---- */

/* The files have an entry of @history that is committed. */
static int restore_bound(struct jsl_journal *j, uint64_t history)
{
	if (j->record.bound && j->record.history != history)
		return JSL_E_HISTORY;
	j->history = history;
	jsl_journal__bind(j);
	return 0;
}

int jsl_journal_restore_snapshot(struct jsl_journal *j,
				 const struct jsl_journal_snapshot *s)
{
	jsl_journal__reset(&j->log, s->at);
	j->matched = j->committed = j->applied = j->durable = j->written = s->at.index;
	j->opened = s->at.epoch;
	j->marks.n = s->n_marks;
	memcpy(j->marks.of, s->marks, sizeof(s->marks));
	j->logged = s->voters;
	j->saved_size = jsl_blob_len(s->data);
	return restore_bound(j, j->found_history = s->history);
}

int jsl_journal_restore_entry(struct jsl_journal *j, const struct jsl_journal_entry *e)
{
	int r = 0;

	if (e->kind == JSL_JOURNAL_OPEN)
		j->found_history = e->number;
	if (e->kind != JSL_JOURNAL_OPEN || j->applied > 0)
		r = restore_bound(j, j->found_history);
	else if (!j->record.bound)
		j->history = e->number;
	/* The voter may have dropped this OPEN, and not replaced it on the disk yet. */
	if (r < 0 || j->found_history != j->history)
		return r;
	r = jsl_journal__push(&j->log, e);
	if (r == 0)
		j->durable = j->written = jsl_journal__last(&j->log).index;
	return r;
}
