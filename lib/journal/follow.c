/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What every voter does: it takes the entries of its leader, stores them, acknowledges
 * what is durable, and applies what is committed.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/rule.h"
#include "base/util.h"
#include "journal/journal_int.h"

/* ---- the disk ---- */

void jsl_journal__written(struct jsl_journal *j)
{
	if (j->writing == 0)
		return;
	j->writing = 0;
	if (j->valid > j->durable)
		j->durable = jsl_min(j->valid, jsl_journal__last(&j->log).index);
}

/*
 * L15: the bytes of the log that stay for voters that are behind. @since are those
 * between the last two snapshots. For a voter that was away for longer, the state is less
 * to send.
 */
static uint64_t bytes_to_keep(const struct jsl_journal *j, uint64_t since)
{
	uint64_t last = jsl_journal__last(&j->log).index;
	uint64_t keep = since > j->saved_size ? since : j->saved_size;

	for (size_t i = 0; i < j->n_peers; i++) {
		const struct jsl_journal__peer *p = &j->peers[i];
		uint64_t behind = jsl_journal__end(&j->log, last) -
				  jsl_journal__end(&j->log, jsl_min(p->heard, last));

		if (p->up && p->sending && behind > keep)
			keep = behind;
	}
	return jsl_min(keep, j->limits.kept);
}

/* Removes entries up to @to, as long as @keep bytes stay. */
static void trim(struct jsl_journal *j, uint64_t to, uint64_t keep)
{
	uint64_t last = jsl_journal__last(&j->log).index;
	uint64_t end = jsl_journal__end(&j->log, last), low = j->log.base.index;

	while (low < to) {
		uint64_t middle = to - (to - low) / 2;

		if (end - jsl_journal__end(&j->log, middle) >= keep)
			low = middle;
		else
			to = middle - 1;
	}
	jsl_journal__trim(&j->log, low);
}

void jsl_journal__stored(struct jsl_journal *j)
{
	uint64_t index = j->store.at.index, before = j->saved_end;

	if (!j->store_begun)
		return;
	j->saved_size = jsl_blob_len(j->store.data);
	j->saved_end = jsl_journal__end(&j->log, index);
	j->saved_us = j->now_us;
	jsl_blob_unref(j->store.data);
	j->store = (struct jsl_journal_snapshot){0};
	j->store_begun = false;
	/* The snapshot has what the log would have lost without it. */
	if (index > j->durable)
		j->durable = index;
	if (index > j->written)
		j->written = index;
	if (!j->restart)
		trim(j, index, bytes_to_keep(j, j->saved_end - before));
	j->restart = false;
}

static void store(struct jsl_journal *j, const struct jsl_journal_snapshot *s,
		  bool restart)
{
	assert(j->store.data == NULL);
	j->store = *s;
	jsl_blob_ref(s->data);
	j->restart = restart;
}

/* L15. A short log also shortens a failover: Linux frees the memory of a killed process
 * before it closes its sockets. */
static bool is_snapshot_due(const struct jsl_journal *j)
{
	uint64_t since = jsl_journal__end(&j->log, j->applied) - j->saved_end;
	bool recent = j->now_us - j->saved_us < JSL_JOURNAL_SNAPSHOT_US;
	uint64_t enough =
		recent ? j->limits.kept : jsl_min(j->limits.kept, j->limits.window / 4);

	return since > enough && since > j->saved_size && j->store.data == NULL &&
	       !j->failed;
}

/* Asks the program for a snapshot, one at a time. */
static void ask_for_snapshot(struct jsl_journal *j)
{
	if (j->save.at.index != 0 || j->applied == 0 ||
	    (!is_snapshot_due(j) && !jsl_journal__send_wants(j)))
		return;
	j->save = (struct jsl_journal_snapshot){
		.at = {jsl_journal__epoch_at(&j->log, j->applied), j->applied},
		.history = j->history,
		.n_marks = j->marks.n,
		.voters = j->logged,
	};
	memcpy(j->save.marks, j->marks.of, sizeof(j->save.marks));
	j->up.save = j->applied;
}

void jsl_journal__saved(struct jsl_journal *j, uint64_t index, struct jsl_blob *data)
{
	struct jsl_journal_snapshot s = j->save;

	if (index != s.at.index)
		return; /* a snapshot of another voter came meanwhile */
	j->save = (struct jsl_journal_snapshot){0};
	s.data = data;
	if (data == NULL) {
		j->starved = true;
		return;
	}
	if (is_snapshot_due(j))
		store(j, &s, false);
	jsl_journal__send_snapshot(j, &s);
}

/* L13: a node counts that has all that it ever acknowledged, and whose promise to this
 * leader is durable. */
bool jsl_journal__counts(const struct jsl_journal *j)
{
	return !j->record.lacking && !j->recorded.lacking && jsl_journal__is_voter(j) &&
	       j->promised >= j->promise.epoch;
}

static bool is_lacking(const struct jsl_journal *j)
{
	return !jsl_journal__counts(j);
}

uint64_t jsl_journal__safe(const struct jsl_journal *j)
{
	uint64_t durable =
		JSL_RULE(L7_DURABLE) ? j->durable : jsl_journal__last(&j->log).index;

	/* L14: a voter that has acknowledged anything remembers that. */
	return j->recorded.used && !j->failed ? jsl_min(j->matched, durable) : 0;
}

/* L13: a voter has all that it may have acknowledged once it has what the leader had when
 * it heard of the loss. */
static void become_whole(struct jsl_journal *j)
{
	if (j->record.lacking && jsl_journal__is_voter(j) &&
	    j->promised >= j->promise.epoch && j->whole_at != 0 &&
	    jsl_journal__safe(j) >= j->whole_at)
		j->record.lacking = false;
}

static bool is_same_record(struct jsl_journal_record a, struct jsl_journal_record b)
{
	return a.used == b.used && a.lacking == b.lacking && a.accepted == b.accepted &&
	       a.restored == b.restored && a.bound == b.bound;
}

static void record_advance(struct jsl_journal *j)
{
	bool healed = j->recorded.lacking && !j->record.lacking && !j->record.accepted;

	if (j->recording)
		return;
	j->record.accepted &= j->record.lacking;
	j->record.restored &= !j->record.lacking;
	if (is_same_record(j->record, j->recorded) && !j->record_again)
		return;
	j->record_again = false;
	j->recording = j->up.record = true;
	j->up.to_record = j->to_record = j->record;
	j->up.healed = healed;
}

void jsl_journal__disk_advance(struct jsl_journal *j)
{
	uint64_t last = jsl_journal__last(&j->log).index;

	ask_for_snapshot(j);
	become_whole(j);
	record_advance(j);
	if (j->failed) { /* no snapshot will take the place of old entries */
		trim(j, j->up.apply_from != 0 ? j->up.apply_from - 1 : j->applied,
		     j->limits.kept);
		return;
	}
	if (j->store.data != NULL && !j->store_begun) {
		j->store_begun = true;
		j->up.store = &j->store;
		j->up.restart = j->restart;
	}
	if (j->writing != 0 || j->restart || last <= j->written)
		return;
	j->up.write_from = j->written + 1;
	j->written += jsl_journal__batch(&j->log, j->written + 1, last, j->limits.window);
	j->up.write_to = j->writing = j->valid = j->written;
}

/* ---- the leader ---- */

static void drop_received(struct jsl_journal *j)
{
	jsl_blob_unref(j->receiving.snapshot.data);
	j->receiving = (struct jsl_journal__transfer){0};
	j->acked_offset = 0;
}

static void obey(struct jsl_journal *j, struct jsl_election_leader promise)
{
	/* A promise may get its holder later (R12b, L30). */
	if (promise.epoch < j->promise.epoch || (promise.epoch == j->promise.epoch &&
						 (j->promise.id != 0 || promise.id == 0)))
		return;
	j->promise = promise;
	jsl_journal__arrange(j);
	if (JSL_RULE(L1))
		j->matched = j->committed = j->applied;
	j->stated = j->caught_up = false;
	j->whole_at = 0;
	drop_received(j);
	if (jsl_journal__leads(j))
		return;
	for (size_t i = 0; i < j->n_peers; i++)
		jsl_journal__send_stop(&j->peers[i]);
}

void jsl_journal__promised(struct jsl_journal *j, struct jsl_election_leader promise)
{
	if (j->promised == 0) { /* L13: an older record may be lost */
		j->record.lacking = j->recorded.lacking = JSL_RULE(L13_NEW);
		/* The save of the promise and one of ours may have crossed. */
		j->to_record.lacking = j->record.lacking;
		j->record_again = j->recording;
		j->whole_at = 0;
		j->stated = false;
	}
	j->promised = promise.epoch;
	obey(j, promise);
}

void jsl_journal__watched(struct jsl_journal *j, struct jsl_election_leader leader)
{
	obey(j, leader);
}

/* The link to the leader, or NULL. */
static struct jsl_journal__peer *leader(struct jsl_journal *j)
{
	size_t i = jsl_journal__index(j, j->promise.id);

	return i != j->n_peers && j->peers[i].up ? &j->peers[i] : NULL;
}

static void send_state(struct jsl_journal *j, uint64_t to)
{
	uint64_t last = JSL_RULE(L2) ? j->durable : jsl_journal__last(&j->log).index;
	struct jsl_journal_message *m = jsl_journal__message(j, JSL_JOURNAL_STATE, to);

	m->n_runs = jsl_journal__runs(&j->log, last, m->runs);
	m->lacking = j->acked_lacking = is_lacking(j);
	m->list = j->acked_list = jsl_voter_list_number(j->voters.config_hash);
	m->used = j->record.used;
	m->wants = j->appends != NULL;
	m->accepted = j->record.accepted;
	m->restored = j->record.restored;
	m->knows_ids = true;
	m->bound = j->record.bound;
	m->format = j->format;
	j->stated = true;
	j->acked = j->acked_received = 0;
	j->more |= jsl_journal__safe(j) > 0; /* to be acknowledged at once */
	jsl_journal__appends_restart(j);
}

/* L17: the entries up to here may leave the window of the leader. While the disk is slow,
 * the next ones come all the same, but no more than this voter may have in memory. */
static uint64_t received(const struct jsl_journal *j)
{
	uint64_t end = jsl_journal__end(&j->log, j->matched);
	uint64_t durable = jsl_journal__end(&j->log, jsl_min(j->durable, j->matched));

	return end - durable < j->limits.uncommitted ? j->matched : j->acked_received;
}

/* Half of the window has come since the last ACK. */
static bool is_window_due(const struct jsl_journal *j)
{
	uint64_t since = j->acked > j->acked_received ? j->acked : j->acked_received;

	if (since < j->log.base.index)
		since = j->log.base.index;
	return j->writing != 0 && received(j) > since &&
	       jsl_journal__end(&j->log, j->matched) - jsl_journal__end(&j->log, since) >=
		       j->limits.window / 2;
}

static void send_ack(struct jsl_journal *j, uint64_t to)
{
	struct jsl_journal_message *m = jsl_journal__message(j, JSL_JOURNAL_ACK, to);

	m->last = j->acked = jsl_journal__safe(j);
	m->received = j->acked_received = received(j);
	m->lacking = j->acked_lacking = is_lacking(j);
	m->list = j->acked_list = jsl_voter_list_number(j->voters.config_hash);
	m->offset = j->acked_offset = j->receiving.done;
}

void jsl_journal__state_advance(struct jsl_journal *j)
{
	const struct jsl_journal__peer *to = leader(j);

	if (to == NULL || j->failed)
		return;
	/* L16: until the snapshot is durable, a state would name no entry at all. */
	if (j->restart && JSL_RULE(L16_SILENT))
		return;
	if (!j->stated || (j->acked == 0 && is_lacking(j) != j->acked_lacking))
		send_state(j, to->id);
	else if (jsl_journal__safe(j) > j->acked || is_window_due(j) ||
		 j->receiving.done != j->acked_offset ||
		 is_lacking(j) != j->acked_lacking ||
		 jsl_voter_list_number(j->voters.config_hash) != j->acked_list)
		send_ack(j, to->id);
}

/* ---- entries ---- */

/* L6: the log has the entry before the new ones, with the same epoch. Entries before the
 * log's start are committed, so all voters have the same ones. */
static bool fits(const struct jsl_journal *j, struct jsl_journal_position before)
{
	if (before.index < j->log.base.index || before.index == 0)
		return true;
	if (before.index > jsl_journal__last(&j->log).index)
		return false;
	return jsl_journal__epoch_at(&j->log, before.index) == before.epoch ||
	       !JSL_RULE(L6_BEFORE);
}

static int take(struct jsl_journal *j, uint64_t index, const struct jsl_journal_entry *e)
{
	uint64_t epoch = jsl_journal__epoch_at(&j->log, index);

	/* Of the entries in a snapshot, only the last one can be compared. */
	if (index < j->log.base.index || epoch == e->epoch)
		return 0;
	if (epoch != 0 && index <= j->applied) {
		j->up.diverged = true;
		return -EINVAL;
	}
	if (index <= j->matched && JSL_RULE(L1))
		return -EINVAL; /* L6: the leader contradicts itself */
	if (e->kind == JSL_JOURNAL_VOTERS &&
	    jsl_blob_len(e->data) != JSL_VOTER_LIST_BYTES)
		return -EINVAL;
	if (epoch != 0)
		jsl_journal__forget_after(j, index - 1);
	j->record.used = true;
	if (e->kind != JSL_JOURNAL_OPEN)
		jsl_journal__bind(j);
	return jsl_journal__push(&j->log, e);
}

int jsl_journal__entries_receive(struct jsl_journal *j,
				 const struct jsl_journal_message *m)
{
	uint64_t index = m->before.index;

	if (!jsl_journal__take_history(j, m->history) || !fits(j, m->before))
		return -EINVAL;
	if (!JSL_RULE(L6_LATE) && index > j->applied)
		jsl_journal__forget_after(
			j, jsl_min(index, jsl_journal__last(&j->log).index));
	for (size_t i = 0; i < m->n_entries; i++) {
		int r = take(j, ++index, &m->entries[i]);

		if (r < 0)
			return r;
	}
	if (jsl_journal__leads(j)) { /* L3: it fetches */
		j->got = index;
		return 0;
	}
	if (index > j->matched)
		j->matched = index;
	if (j->whole_at == 0)
		j->whole_at = JSL_RULE(L13_WHOLE) ? m->last : 1;
	j->record.accepted |= m->accepted && j->record.lacking;
	jsl_journal__commit(j, m->committed);
	j->caught_up |= j->applied >= m->committed && j->opened == j->promise.epoch;
	return 0;
}

static void apply(struct jsl_journal *j, uint64_t index)
{
	const struct jsl_journal_entry *e = jsl_journal__at(&j->log, index);

	if (e->kind == JSL_JOURNAL_OPEN)
		j->opened = e->epoch;
	else if (e->kind == JSL_JOURNAL_VOTERS)
		(void)jsl_voter_list_decode(&j->logged, jsl_blob_data(e->data));
	else if (!jsl_journal__mark(j, e))
		jsl_journal__set_again(&j->log, index);
}

/* L8: applies only what is known to equal the leader's log. */
void jsl_journal__commit(struct jsl_journal *j, uint64_t committed)
{
	uint64_t known = JSL_RULE(L8) ? j->matched : jsl_journal__last(&j->log).index;

	committed = jsl_min(committed, known);
	if (committed > j->committed)
		j->committed = committed;
	if (j->committed <= j->applied)
		return;
	if (j->up.apply_from == 0)
		j->up.apply_from = j->applied + 1;
	j->up.apply_to = j->committed;
	jsl_journal__bind(j);
	j->record.restored = false;
	while (j->applied < j->committed)
		apply(j, ++j->applied);
	jsl_journal__appends_settle(j);
}

/* ---- snapshots ---- */

/* L16: a log that has the last entry of the snapshot stays as it is. */
static void install(struct jsl_journal *j, const struct jsl_journal_snapshot *s)
{
	bool has = s->at.index <= j->matched ||
		   jsl_journal__epoch_at(&j->log, s->at.index) == s->at.epoch;

	if (!has || !JSL_RULE(L16_KEPT)) {
		jsl_journal__reset(&j->log, s->at);
		j->written = j->durable = j->valid = 0;
		j->applied = j->committed = s->at.index;
		j->opened = s->at.epoch;
		j->marks.n = s->n_marks;
		memcpy(j->marks.of, s->marks, sizeof(s->marks));
		j->logged = s->voters;
		j->record.used = true;
		j->record.restored = false;
		jsl_journal__bind(j);
		j->save = (struct jsl_journal_snapshot){0};
		store(j, s, true);
		j->up.apply_from = j->up.apply_to = 0; /* the snapshot has them */
		j->up.load = j->store.data;
		jsl_journal__appends_settle(j);
	}
	j->got = s->at.index;
	j->acked =
		0; /* the leader waits for an ACK, also of a snapshot that came twice */
	if (s->at.index > j->matched)
		j->matched = s->at.index;
	jsl_journal__commit(j, s->at.index);
}

/* The log begins anew, so the disk must be idle. */
void jsl_journal__install_advance(struct jsl_journal *j)
{
	struct jsl_journal_snapshot *s = &j->receiving.snapshot;

	if (s->data == NULL || j->receiving.done < jsl_blob_len(s->data) ||
	    j->store.data != NULL || j->writing != 0)
		return;
	if (s->history == j->history) /* a leader may have turned to another source */
		install(j, s);
	drop_received(j);
}

static int begin_snapshot(struct jsl_journal *j, const struct jsl_journal_message *m)
{
	struct jsl_blob *data;

	if (m->size > j->limits.state || m->snapshot.at.index == 0 ||
	    !jsl_journal__take_history(j, m->history))
		return -EINVAL;
	data = jsl_blob_new(NULL, (size_t)m->size);
	if (data == NULL)
		return -ENOMEM;
	drop_received(j);
	j->receiving.snapshot = m->snapshot;
	j->receiving.snapshot.history = j->history;
	j->receiving.snapshot.data = data;
	return 0;
}

int jsl_journal__snapshot_receive(struct jsl_journal *j,
				  const struct jsl_journal_message *m)
{
	struct jsl_journal__transfer *t = &j->receiving;
	size_t len = jsl_blob_len(m->part);
	int r = m->offset == 0 ? begin_snapshot(j, m) : 0;

	if (r < 0)
		return r;
	if (t->snapshot.data == NULL || m->offset != t->done ||
	    len > jsl_blob_len(t->snapshot.data) - t->done)
		return -EINVAL;
	if (len > 0)
		memcpy((char *)jsl_blob_fill(t->snapshot.data) + t->done,
		       jsl_blob_data(m->part), len);
	t->done += len;
	return 0;
}

void jsl_journal__link_lost(struct jsl_journal *j)
{
	if (j->receiving.done < jsl_blob_len(j->receiving.snapshot.data))
		drop_received(j);
}
