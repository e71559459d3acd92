/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Creates a journal, passes events to its parts, and builds the update. See journal.h.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/rule.h"
#include "journal/journal_int.h"

/* The most messages of one step: entries and a LOST for each voter, a STATE or an ACK, an
 * APPEND, and a FETCH. */
#define MESSAGES (2 * JSL_JOURNAL_PEERS_MAX + 4)

int jsl_journal_new(struct jsl_journal **ret_j, const struct jsl_journal_opts *opts)
{
	struct jsl_journal *j = calloc(1, sizeof(*j) + MESSAGES * sizeof(j->messages[0]));

	if (j == NULL)
		return -ENOMEM;
	j->id = opts->id;
	j->boot = opts->boot;
	j->limits = opts->limits;
	j->new_history = opts->new_history;
	j->format = opts->format;
	j->accepts = opts->record.accepted;
	j->history = j->found_history = opts->record.history;
	j->record = j->recorded = opts->record;
	j->promise = opts->promise;
	j->promised = opts->promise.epoch;
	j->voters = *opts->voters;
	jsl_journal__arrange(j);
	j->appends_end = &j->appends;
	j->cap_messages = MESSAGES;
	*ret_j = j;
	return 0;
}

void jsl_journal_free(struct jsl_journal *j)
{
	if (j == NULL)
		return;
	jsl_journal__messages_clear(j);
	for (size_t i = 0; i < j->n_peers; i++)
		jsl_journal__send_stop(&j->peers[i]);
	jsl_journal__appends_deinit(j);
	jsl_blob_unref(j->store.data);
	jsl_blob_unref(j->receiving.snapshot.data);
	jsl_journal__entries_deinit(&j->log);
	free(j);
}

/* ---- events ---- */

static int receive_append(struct jsl_journal *j, const struct jsl_journal_message *m)
{
	if (m->leader.epoch != j->epoch || m->history != j->history)
		return 0;
	for (size_t i = 0; i < m->n_entries; i++) {
		const struct jsl_journal_entry *e = &m->entries[i];
		int r = e->kind == JSL_JOURNAL_DATA && e->origin == m->from
				? jsl_journal__lead_append(j, e)
				: -EINVAL;

		if (r < 0)
			return r;
	}
	return 0;
}

/* Of a voter that this node leads. */
static int receive_as_leader(struct jsl_journal *j, struct jsl_journal__peer *p,
			     const struct jsl_journal_message *m)
{
	bool fetches = j->phase == JSL_JOURNAL__FETCH && p == &j->peers[j->source] &&
		       m->leader.epoch == j->epoch;

	switch (m->kind) {
	case JSL_JOURNAL_STATE: jsl_journal__state_receive(j, p, m); break;
	case JSL_JOURNAL_ACK: jsl_journal__ack_receive(j, p, m); break;
	case JSL_JOURNAL_APPEND: return receive_append(j, m);
	case JSL_JOURNAL_ENTRIES: return fetches ? jsl_journal__entries_receive(j, m) : 0;
	case JSL_JOURNAL_SNAPSHOT:
		return fetches ? jsl_journal__snapshot_receive(j, m) : 0;
	default: return -EINVAL;
	}
	return 0;
}

/* L1: of the leader that this voter has promised to obey. */
static int receive_as_voter(struct jsl_journal *j, struct jsl_journal__peer *p,
			    const struct jsl_journal_message *m)
{
	switch (m->kind) {
	case JSL_JOURNAL_ENTRIES:
		jsl_journal__send_stop(p); /* the leader has fetched enough */
		return jsl_journal__entries_receive(j, m);
	case JSL_JOURNAL_SNAPSHOT:
		jsl_journal__send_stop(p);
		return jsl_journal__snapshot_receive(j, m);
	case JSL_JOURNAL_FETCH:
		if (m->before.index > jsl_journal__last(&j->log).index)
			return -EINVAL;
		jsl_journal__send_from(p, m->before.index);
		break;
	case JSL_JOURNAL_ACK: jsl_journal__send_heard(p, m); break;
	case JSL_JOURNAL_LOST:
		j->record.lacking = true;
		j->whole_at = 0;
		j->stated = false;
		break;
	case JSL_JOURNAL_UNUSED:
		if (!j->record.used)
			j->record.lacking = false;
		break;
	default: return -EINVAL;
	}
	return 0;
}

/* The log takes epoch 0 for an entry that it lacks. */
static bool has_positions(const struct jsl_journal_message *m)
{
	for (size_t i = 0; m->kind == JSL_JOURNAL_ENTRIES && i < m->n_entries; i++)
		if (m->entries[i].epoch == 0)
			return false;
	return jsl_journal_is_position(m->snapshot.at);
}

static int receive(struct jsl_journal *j, const struct jsl_journal_message *m)
{
	size_t from = jsl_journal__index(j, m->from);

	if (from == j->n_peers)
		return 0; /* a node without a vote, which gets no entries */
	if (from == j->self || !j->peers[from].up || !has_positions(m))
		return -EINVAL;
	if (m->leader.id == j->id)
		return receive_as_leader(j, &j->peers[from], m);
	if (m->leader.id != m->from || m->leader.epoch != j->promise.epoch ||
	    m->leader.id != j->promise.id)
		return 0;
	return receive_as_voter(j, &j->peers[from], m);
}

static void set_link(struct jsl_journal *j, uint64_t id, bool up)
{
	size_t i = jsl_journal__index(j, id);
	struct jsl_journal__peer *p = &j->peers[i];

	if (i == j->n_peers || i == j->self)
		return;
	p->up = up;
	p->stated = 0;
	jsl_journal__send_stop(p);
	if (id == j->promise.id)
		j->stated = j->caught_up = false;
	if (id == j->promise.id || (j->phase == JSL_JOURNAL__FETCH && i == j->source))
		jsl_journal__link_lost(j);
}

static int dispatch(struct jsl_journal *j, const struct jsl_journal_event *ev)
{
	switch (ev->type) {
	case JSL_JOURNAL_EV_TIMER: break;
	case JSL_JOURNAL_EV_PROMISE: jsl_journal__promised(j, ev->leader); break;
	case JSL_JOURNAL_EV_WATCH: jsl_journal__watched(j, ev->leader); break;
	case JSL_JOURNAL_EV_LEAD: jsl_journal__lead(j, ev->leader.epoch); break;
	case JSL_JOURNAL_EV_RESIGN: jsl_journal__resign(j); break;
	case JSL_JOURNAL_EV_LINK_UP: set_link(j, ev->id, true); break;
	case JSL_JOURNAL_EV_LINK_DOWN: set_link(j, ev->id, false); break;
	case JSL_JOURNAL_EV_MESSAGE: return receive(j, ev->message);
	case JSL_JOURNAL_EV_APPEND: return jsl_journal__append(j, ev);
	case JSL_JOURNAL_EV_RECORDED:
		j->recording = false;
		j->recorded = j->to_record;
		break;
	case JSL_JOURNAL_EV_WRITTEN: jsl_journal__written(j); break;
	case JSL_JOURNAL_EV_STORED: jsl_journal__stored(j); break;
	case JSL_JOURNAL_EV_SAVED: jsl_journal__saved(j, ev->number, ev->data); break;
	case JSL_JOURNAL_EV_FAILED: j->failed = JSL_RULE(L11); break;
	case JSL_JOURNAL_EV_VOTERS: jsl_journal__set_voters(j, ev->voters); break;
	case JSL_JOURNAL_EV_LEARN: jsl_journal__set_learner(j, ev->id); break;
	case JSL_JOURNAL_EV_CHANGE: return jsl_journal__change(j, ev->voters);
	case JSL_JOURNAL_EV_START_OVER: jsl_journal__start_over(j); break;
	}
	return 0;
}

/* Acts on the new state. Only the first three calls add entries to the log, and
 * messages point into it. */
static void advance(struct jsl_journal *j)
{
	jsl_journal__peers_advance(j);
	jsl_journal__doubt_list(j);
	jsl_journal__install_advance(j);
	jsl_journal__lead_advance(j);
	jsl_journal__submit_here(j);
	jsl_journal__disk_advance(j);
	jsl_journal__state_advance(j);
	jsl_journal__submit_there(j);
	jsl_journal__send_advance(j);
}

int jsl_journal_step(struct jsl_journal *j, const struct jsl_journal_event *ev,
		     struct jsl_journal_update *ret_up)
{
	int r;

	assert(ev->now_us >= j->now_us);
	jsl_journal__messages_clear(j);
	j->up = (struct jsl_journal_update){0};
	j->more = j->starved = false;
	j->now_us = ev->now_us;
	j->act_until_us = ev->act_until_us;
	r = dispatch(j, ev);
	advance(j);
	if (jsl_voter_list_number(j->logged.config_hash) >
	    jsl_voter_list_number(j->voters.config_hash))
		j->up.voters = &j->logged;
	j->up.messages = j->messages;
	j->up.n_messages = j->n_messages;
	*ret_up = j->up;
#if defined(JSL_DEBUG) || defined(JSL_SANITIZED)
	assert(jsl_journal__check(j));
#endif
	return r;
}

uint64_t jsl_journal_deadline(const struct jsl_journal *j)
{
	if (j->more)
		return j->now_us;
	if (j->starved)
		return j->now_us + JSL_JOURNAL_RETRY_US;
	return jsl_journal__leads(j) && j->heir_us > j->now_us ? j->heir_us : UINT64_MAX;
}

/* ---- queries ---- */

const struct jsl_journal_entry *jsl_journal_entry(const struct jsl_journal *j,
						  uint64_t index)
{
	return jsl_journal__at(&j->log, index);
}

struct jsl_journal_position jsl_journal_position(const struct jsl_journal *j,
						 uint64_t index)
{
	return (struct jsl_journal_position){jsl_journal__epoch_at(&j->log, index),
					     index};
}

struct jsl_journal_position jsl_journal_last(const struct jsl_journal *j)
{
	return jsl_journal__last(&j->log);
}

uint64_t jsl_journal_applied(const struct jsl_journal *j)
{
	return j->applied;
}

uint64_t jsl_journal_durable(const struct jsl_journal *j)
{
	return j->durable;
}

struct jsl_journal_record jsl_journal_record(const struct jsl_journal *j)
{
	return j->record;
}

uint64_t jsl_journal_behind(const struct jsl_journal *j, uint64_t id)
{
	const struct jsl_journal__peer *p = &j->peers[jsl_journal__index(j, id)];
	uint64_t last = jsl_journal__last(&j->log).index;

	if (p == &j->peers[j->n_peers] || !p->up || !p->sending ||
	    !jsl_journal__leads(j) || p->transfer.snapshot.data != NULL ||
	    p->heard < j->log.base.index)
		return UINT64_MAX;
	return jsl_journal__end(&j->log, last) - jsl_journal__end(&j->log, p->heard);
}

bool jsl_journal_may_read(const struct jsl_journal *j, uint64_t now_us,
			  uint64_t lease_end_us)
{
	return jsl_journal_current_epoch(j) != 0 &&
	       (now_us < lease_end_us || !JSL_RULE(L18_LEASE));
}

/* The invariants of one node. */
bool jsl_journal__check(const struct jsl_journal *j)
{
	uint64_t last = jsl_journal__last(&j->log).index, base = j->log.base.index;

	return base <= j->applied && j->applied <= j->committed && j->committed <= last &&
	       j->durable <= last && j->durable <= j->written && j->written <= last &&
	       (jsl_journal__leads(j) || j->committed <= j->matched) &&
	       (j->phase != JSL_JOURNAL__FETCH || j->matched == j->committed) &&
	       j->matched <= last && j->applied == j->committed;
}
