/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A leader. The election may choose a voter that lacks entries, so it first fetches them
 * (L3). Then it appends OPEN, sends its log to all voters, and commits what a majority
 * has.
 *
 *	COLLECT --majority of STATE--> OPENING --OPEN is committed--> OPENED
 *	   ^  `-> FETCH ---has it all----^
 */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include "base/rule.h"
#include "journal/journal_int.h"

static uint64_t last_index(const struct jsl_journal *j)
{
	return jsl_journal__last(&j->log).index;
}

void jsl_journal__lead(struct jsl_journal *j, uint64_t epoch)
{
	assert(j->phase == JSL_JOURNAL__FOLLOW || epoch >= j->epoch);
	if (j->phase != JSL_JOURNAL__FOLLOW && epoch == j->epoch)
		return;
	j->epoch = epoch;
	j->phase = JSL_JOURNAL__COLLECT;
	j->matched = j->committed; /* L3 may replace the rest of its earlier epoch */
	j->open_index = 0;
	j->wants_change = false;
	j->change = 0;
	for (size_t i = 0; i < j->n_peers; i++) {
		j->peers[i].acked = j->peers[i].list = 0;
		j->peers[i].cleared = j->peers[i].lost = false;
		jsl_journal__send_stop(&j->peers[i]);
	}
	jsl_journal__appends_restart(j);
}

void jsl_journal__resign(struct jsl_journal *j)
{
	if (!jsl_journal__leads(j))
		return;
	j->phase = JSL_JOURNAL__FOLLOW;
	j->matched = j->committed;
	for (size_t i = 0; i < j->n_peers; i++)
		jsl_journal__send_stop(&j->peers[i]);
}

/* ---- L3: synchronise ---- */

/*
 * L14: all voters say that they have never stored an entry. A committed entry would be
 * at a majority, and only a minority loses its disks at a time. So nobody lacks anything.
 */
static void clear_lacking(struct jsl_journal *j)
{
	for (size_t i = 0; i < j->n_voters; i++)
		if (!jsl_journal__has_stated(j, &j->peers[i]) && JSL_RULE(L14))
			return;
	if (!jsl_journal__is_first_use(j))
		return;
	j->record.lacking = false;
	for (size_t i = 0; i < j->n_voters; i++) {
		struct jsl_journal__peer *p = &j->peers[i];

		if (i != j->self && p->lacking && !p->cleared)
			(void)jsl_journal__message(j, JSL_JOURNAL_UNUSED, p->id);
		p->cleared = true;
	}
}

/* The last index at which the log of @p equals this one. */
static uint64_t match_of(const struct jsl_journal *j, const struct jsl_journal__peer *p)
{
	if (p->history != j->history && JSL_RULE(L26_EMPTY) && JSL_RULE(L26))
		return 0;
	return jsl_journal__match(&j->log, p->runs, p->n_runs);
}

static void fetch(struct jsl_journal *j, size_t from)
{
	const struct jsl_journal__peer *p = &j->peers[from];
	struct jsl_journal_message *m = jsl_journal__message(j, JSL_JOURNAL_FETCH, p->id);

	m->before.index = j->got = j->fetched = match_of(j, p);
	j->fetched_offset = 0;
	j->phase = JSL_JOURNAL__FETCH;
	j->source = from;
	j->target = p->runs[0];
}

static void send_log(struct jsl_journal *j, struct jsl_journal__peer *p)
{
	uint64_t last = p->n_runs > 0 ? p->runs[0].index : 0;

	if (p->acked > last && !p->lacking && JSL_RULE(L13_LOST)) {
		(void)jsl_journal__message(j, JSL_JOURNAL_LOST, p->id);
		p->stated = 0;
		jsl_journal__send_stop(p);
		return;
	}
	jsl_journal__send_from(p, match_of(j, p));
}

static void open_journal(struct jsl_journal *j)
{
	struct jsl_journal_entry open = {
		.epoch = j->epoch, .kind = JSL_JOURNAL_OPEN, .number = j->history};

	j->record.used = true;
	if (jsl_journal__push(&j->log, &open) < 0) {
		j->starved = true;
		return;
	}
	j->phase = JSL_JOURNAL__OPENING;
	j->open_index = j->whole_at = last_index(j);
	for (size_t i = 0; i < j->n_peers; i++)
		if (i != j->self && jsl_journal__has_stated(j, &j->peers[i]))
			send_log(j, &j->peers[i]);
}

/* L30: from now on the loss of each lacking voter counts as accepted. */
static void accept_losses(struct jsl_journal *j)
{
	j->record.accepted = j->record.lacking;
	for (size_t i = 0; i < j->n_voters; i++)
		j->peers[i].lost = j->peers[i].lacking;
}

static void collect(struct jsl_journal *j)
{
	enum jsl_journal__basis basis;
	uint64_t history;
	size_t best;

	clear_lacking(j);
	basis = jsl_journal__basis(j);
	if (basis == JSL_JOURNAL__TOO_FEW ||
	    (jsl_journal__is_first_use(j) && !jsl_journal__is_wanted(j)))
		return;
	if (basis == JSL_JOURNAL__BY_LOSS)
		accept_losses(j);
	best = jsl_journal__find_best(j, &history);
	(void)jsl_journal__take_history(j, history);
	if (best == j->self)
		open_journal(j);
	else
		fetch(j, best);
}

/* Tells the source how much has arrived, so that it goes on. */
static void confirm(struct jsl_journal *j)
{
	struct jsl_journal_message *m;

	if (j->got <= j->fetched && j->receiving.done == j->fetched_offset)
		return;
	m = jsl_journal__message(j, JSL_JOURNAL_ACK, j->peers[j->source].id);
	m->last = j->fetched = j->got;
	m->offset = j->fetched_offset = j->receiving.done;
}

static void fetch_advance(struct jsl_journal *j)
{
	if (!jsl_journal__has_stated(j, &j->peers[j->source])) {
		j->phase = JSL_JOURNAL__COLLECT;
		collect(j);
	} else if (last_index(j) >= j->target.index &&
		   jsl_journal__epoch_at(&j->log, j->target.index) == j->target.epoch) {
		open_journal(j);
	} else {
		confirm(j);
	}
}

/* ---- L4, L5 ---- */

uint64_t jsl_journal__waiting(const struct jsl_journal *j)
{
	uint64_t done = j->committed;

	if (j->durable < done && !j->failed)
		done = j->durable;
	return jsl_journal__end(&j->log, last_index(j)) - jsl_journal__end(&j->log, done);
}

bool jsl_journal__may_append(const struct jsl_journal *j)
{
	return j->phase == JSL_JOURNAL__OPENED &&
	       jsl_journal__waiting(j) < 2 * j->limits.uncommitted &&
	       (j->now_us < j->act_until_us || !JSL_RULE(L4));
}

int jsl_journal__lead_append(struct jsl_journal *j, const struct jsl_journal_entry *e)
{
	struct jsl_journal_entry own = *e;
	int r;

	if (!jsl_journal__may_append(j))
		return -EAGAIN;
	own.epoch = j->epoch;
	r = jsl_journal__push(&j->log, &own);
	j->starved |= r < 0;
	return r;
}

/* The last index that a majority has on its disks. */
static uint64_t of_majority(const struct jsl_journal *j)
{
	uint64_t best = 0;

	for (size_t i = 0; i < j->n_voters; i++) {
		uint64_t index = j->peers[i].acked;
		size_t n = 0;

		for (size_t k = 0; k < j->n_voters; k++)
			n += j->peers[k].acked >= index &&
			     (!j->peers[k].lacking || !JSL_RULE(L13));
		if (n > j->n_voters / 2 && index > best)
			best = index;
	}
	return best;
}

static void commit(struct jsl_journal *j)
{
	struct jsl_journal__peer *self = &j->peers[j->self];
	uint64_t index;

	/* L1: the disk of this leader may be bound to a higher epoch already (R10). */
	self->acked = j->promise.epoch == j->epoch ? jsl_journal__safe(j) : 0;
	self->lacking = !jsl_journal__counts(j);
	index = of_majority(j);
	if (index > j->committed &&
	    (jsl_journal__epoch_at(&j->log, index) == j->epoch || !JSL_RULE(L5)))
		jsl_journal__commit(j, index);
	if (j->phase == JSL_JOURNAL__OPENING && j->committed >= j->open_index)
		j->phase = JSL_JOURNAL__OPENED;
}

/* ---- L19 to L21: changes of the voters ---- */

/* L21: so many voters of the list before this one have told this leader that they have
 * adopted this one, that the others cannot elect anybody. */
static bool is_adopted(const struct jsl_journal *j)
{
	uint64_t number = jsl_voter_list_number(j->voters.config_hash);
	uint64_t ids[JSL_JOURNAL_PEERS_MAX];
	size_t n = 0;

	for (size_t i = 0; i < j->n_peers; i++)
		if (i == j->self || j->peers[i].list >= number)
			ids[n++] = j->peers[i].id;
	return number == 0 || jsl_voter_list_is_over(&j->logged, ids, n) ||
	       !JSL_RULE(L21_ADOPTED);
}

static int append_list(struct jsl_journal *j, const struct jsl_voter_list *l)
{
	struct jsl_journal_entry e = {.kind = JSL_JOURNAL_VOTERS};
	uint8_t bytes[JSL_VOTER_LIST_BYTES];
	int r;

	if (j->change > j->committed || !jsl_journal__may_append(j))
		return -EAGAIN;
	jsl_voter_list_encode(l, bytes);
	e.data = jsl_blob_new(bytes, sizeof(bytes));
	if (e.data == NULL)
		return -ENOMEM;
	r = jsl_journal__lead_append(j, &e);
	jsl_blob_unref(e.data);
	if (r == 0)
		j->change = jsl_journal__last(&j->log).index;
	return r;
}

int jsl_journal__change(struct jsl_journal *j, const struct jsl_voter_list *l)
{
	uint64_t number = jsl_voter_list_number(j->voters.config_hash);

	j->wants_change = true;
	if (jsl_voter_list_number(l->config_hash) != number + 1 ||
	    jsl_voter_list_number(j->logged.config_hash) != number || !is_adopted(j))
		return -EAGAIN;
	return append_list(j, l);
}

/* L30: an accepted loss may have taken the entry of the list that the voters have. */
static void log_list_again(struct jsl_journal *j)
{
	if (jsl_voter_list_number(j->logged.config_hash) <
	    jsl_voter_list_number(j->voters.config_hash))
		(void)append_list(j, &j->voters);
}

/* ---- L11: a leader with a bad disk ---- */

static bool is_behind(const struct jsl_journal *j)
{
	return j->failed || jsl_journal__end(&j->log, last_index(j)) -
					    jsl_journal__end(&j->log, j->durable) >
				    j->limits.uncommitted / 2;
}

static void find_heir(struct jsl_journal *j)
{
	const struct jsl_journal__peer *best = NULL;

	if (!is_behind(j) || j->now_us < j->heir_us)
		return;
	for (size_t i = 0; i < j->n_voters; i++) {
		const struct jsl_journal__peer *p = &j->peers[i];

		if (i != j->self && p->up && !p->lacking &&
		    (best == NULL || p->acked > best->acked))
			best = p;
	}
	if (best == NULL)
		return;
	j->up.heir = best->id;
	j->heir_us = j->now_us + JSL_JOURNAL_HEIR_US;
}

void jsl_journal__lead_advance(struct jsl_journal *j)
{
	if (!jsl_journal__leads(j))
		return;
	if (j->phase == JSL_JOURNAL__COLLECT)
		collect(j);
	else if (j->phase == JSL_JOURNAL__FETCH)
		fetch_advance(j);
	if (j->phase >= JSL_JOURNAL__OPENING) {
		log_list_again(j);
		j->matched = last_index(j);
		commit(j);
	}
	find_heir(j);
}

/* ---- messages of voters ---- */

/* A voter promises before this node knows that it leads, so its STATE may come early. */
void jsl_journal__state_receive(struct jsl_journal *j, struct jsl_journal__peer *p,
				const struct jsl_journal_message *m)
{
	if (m->leader.epoch < p->stated)
		return;
	p->stated = m->leader.epoch;
	p->list = m->list;
	p->lacking = m->lacking;
	p->used = m->used;
	p->wants = m->wants;
	p->accepted = m->accepted;
	p->restored = m->restored;
	p->knows_ids = m->knows_ids;
	p->bound = m->bound || !m->knows_ids;
	p->history = m->history;
	p->format = m->format;
	p->n_runs = m->n_runs;
	memcpy(p->runs, m->runs, m->n_runs * sizeof(*m->runs));
	if (j->phase >= JSL_JOURNAL__OPENING && jsl_journal__has_stated(j, p))
		send_log(j, p);
}

void jsl_journal__ack_receive(struct jsl_journal *j, struct jsl_journal__peer *p,
			      const struct jsl_journal_message *m)
{
	if (m->leader.epoch != j->epoch)
		return;
	p->lacking = m->lacking;
	p->lost &= m->lacking;
	p->list = m->list;
	if (j->phase < JSL_JOURNAL__OPENING ||
	    (m->history != j->history && JSL_RULE(L26)))
		return;
	if (m->last > p->acked && m->last <= last_index(j))
		p->acked = m->last;
	jsl_journal__send_heard(p, m);
}
