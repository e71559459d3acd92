/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends, receives and applies entries; see replication.h. */

#include <errno.h>

#include "base/rule.h"
#include "base/util.h"
#include "journal/journal_int.h"

void jsl_journal__entries_send(struct jsl_journal *j, struct jsl_journal__peer *p)
{
	struct jsl_journal__progress *pr = &p->progress;
	uint64_t prev = pr->next_index - 1, last = jsl_journal__last_index(&j->log);
	struct jsl_journal_message *m;
	size_t n = 0;

	if (jsl_journal__log_bytes(&j->log, pr->received_index, prev) < j->limits.window)
		n = jsl_journal__log_batch(&j->log, prev + 1, last, j->limits.window);
	if (n == 0 && pr->sent_any && pr->commit_sent >= j->commit_index)
		return;
	m = jsl_journal__send(j, JSL_JOURNAL_ENTRIES, p->id);
	m->prev = (struct jsl_journal_position){jsl_journal__log_epoch(&j->log, prev),
						prev};
	m->entries = jsl_journal__log_get(&j->log, prev + 1);
	m->n_entries = n;
	m->last_index = last;
	m->commit_index = pr->commit_sent = j->commit_index;
	m->loss_accepted = pr->loss_accepted && jsl_journal__leads(j);
	pr->sent_any = true;
	pr->next_index += n;
	j->more |= n > 0 && pr->next_index <= last;
}

/* ---- L6: receiving ---- */

/* Raft's consistency check. The entries before the base are committed, so they match. */
static bool has_prev(const struct jsl_journal *j, struct jsl_journal_position prev)
{
	if (prev.index < j->log.base.index || prev.index == 0)
		return true;
	if (prev.index > jsl_journal__last_index(&j->log))
		return false;
	return jsl_journal__log_epoch(&j->log, prev.index) == prev.epoch ||
	       !JSL_RULE(L6_BEFORE);
}

static int take_entry(struct jsl_journal *j, uint64_t index,
		      const struct jsl_journal_entry *e)
{
	uint64_t own_epoch = jsl_journal__log_epoch(&j->log, index);

	/* Of the entries in a snapshot, only the last one can be compared. */
	if (index < j->log.base.index || own_epoch == e->epoch)
		return 0;
	if (own_epoch != 0 && index <= j->commit_index) {
		j->up.diverged = true; /* J1 is broken */
		return -EINVAL;
	}
	if (index <= j->agreed_index && JSL_RULE(L1))
		return -EINVAL; /* this leader has sent another entry for this index */
	if (e->kind == JSL_JOURNAL_VOTERS &&
	    jsl_blob_len(e->data) != JSL_VOTER_LIST_BYTES)
		return -EINVAL;
	if (own_epoch != 0)
		jsl_journal__storage_truncate(j, index - 1);
	j->flags.used = true;
	if (e->kind != JSL_JOURNAL_OPEN) /* L26: the OPEN before it is committed */
		jsl_journal__history_bind(j);
	return jsl_journal__log_append(&j->log, e);
}

int jsl_journal__entries_receive(struct jsl_journal *j,
				 const struct jsl_journal_message *m)
{
	uint64_t index = m->prev.index;

	if (!jsl_journal__history_join(j, m->history) || !has_prev(j, m->prev))
		return -EINVAL;
	if (!JSL_RULE(L6_LATE) && index > j->commit_index)
		jsl_journal__storage_truncate(
			j, jsl_min(index, jsl_journal__last_index(&j->log)));
	for (size_t i = 0; i < m->n_entries; i++) {
		int r = take_entry(j, ++index, &m->entries[i]);

		if (r < 0)
			return r;
	}
	if (jsl_journal__leads(j)) { /* L3: fetched entries are committed with the OPEN */
		j->takeover.fetch_index = index;
		return 0;
	}
	j->agreed_index = jsl_max(j->agreed_index, index);
	j->lag = (struct jsl_journal__lag){0};
	jsl_journal__recovery_update(j, m);
	jsl_journal__commit(j, m->commit_index);
	if (j->commit_index >= m->commit_index &&
	    j->open_epoch == j->follower.promise.epoch)
		j->follower.up_to_date = true;
	return 0;
}

/* ---- L8: applying ---- */

/* The journal's part of applying an entry. The program applies its data later. */
static void apply(struct jsl_journal *j, uint64_t index)
{
	const struct jsl_journal_entry *e = jsl_journal__log_get(&j->log, index);

	if (e->kind == JSL_JOURNAL_OPEN)
		j->open_epoch = e->epoch;
	else if (e->kind == JSL_JOURNAL_VOTERS)
		(void)jsl_voter_list_decode(&j->applied_voters, jsl_blob_data(e->data));
	else if (e->kind == JSL_JOURNAL_WRITE)
		j->has_results = true;
	else if (!jsl_journal__appends_apply(j, e))
		jsl_journal__log_set_duplicate(&j->log, index);
}

void jsl_journal__commit(struct jsl_journal *j, uint64_t index)
{
	uint64_t agreed =
		JSL_RULE(L8) ? j->agreed_index : jsl_journal__last_index(&j->log);

	index = jsl_min(index, agreed);
	if (index <= j->commit_index)
		return;
	if (j->up.apply_from == 0)
		j->up.apply_from = j->commit_index + 1;
	j->up.apply_to = index;
	jsl_journal__history_bind(j);
	j->flags.restored = false;
	while (j->commit_index < index)
		apply(j, ++j->commit_index);
	jsl_journal__appends_settle(j);
}
