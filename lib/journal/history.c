/* SPDX-License-Identifier: BSD-2-Clause */
/* The id of the log, and the log that a start finds on the disk; see history.h. */

#include <jsl/err.h>

#include "base/rule.h"
#include "journal/journal_int.h"

bool jsl_journal__history_join(struct jsl_journal *j, uint64_t id)
{
	if (id == j->history.id)
		return true;
	if (j->flags.bound)
		return !JSL_RULE(L26);
	j->history.id = id;
	if (JSL_RULE(L26_EMPTY)) {
		jsl_journal__storage_truncate(j, 0);
		j->agreed_index = 0;
	}
	return true;
}

void jsl_journal__history_bind(struct jsl_journal *j)
{
	j->flags.bound = true;
	j->flags.history = j->history.id;
}

void jsl_journal__start_at(struct jsl_journal *j, const struct jsl_journal_snapshot *s)
{
	jsl_journal__log_reset(&j->log, s->at);
	j->commit_index = s->at.index;
	j->open_epoch = s->at.epoch;
	j->applied_voters = s->voters;
	j->last_applied = s->last_applied;
	j->has_results = s->has_results;
}

/* ---- the start ---- */

/* The files show that an entry of their history is committed. */
static int bind_to_files(struct jsl_journal *j)
{
	if (j->flags.bound && j->flags.history != j->history.found_id)
		return JSL_E_HISTORY;
	j->history.id = j->history.found_id;
	jsl_journal__history_bind(j);
	return 0;
}

int jsl_journal_restore_snapshot(struct jsl_journal *j,
				 const struct jsl_journal_snapshot *s)
{
	jsl_journal__start_at(j, s);
	j->agreed_index = s->at.index;
	j->storage.durable_index = j->storage.submitted_index = s->at.index;
	j->snapshots.last_size = jsl_blob_len(s->data);
	j->history.found_id = s->history;
	return bind_to_files(j);
}

int jsl_journal_restore_entry(struct jsl_journal *j, const struct jsl_journal_entry *e)
{
	struct jsl_journal__storage *s = &j->storage;
	int r = 0;

	if (e->kind == JSL_JOURNAL_OPEN)
		j->history.found_id = e->number;
	if (e->kind != JSL_JOURNAL_OPEN || j->commit_index > 0)
		r = bind_to_files(j);
	else if (!j->flags.bound)
		j->history.id = e->number;
	/* Skip an OPEN of another history. The voter had dropped it, and crashed before
	 * it was replaced on the disk. */
	if (r < 0 || j->history.found_id != j->history.id)
		return r;
	r = jsl_journal__log_append(&j->log, e);
	if (r == 0)
		s->durable_index = s->submitted_index = jsl_journal__last_index(&j->log);
	return r;
}
