/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Phase 3, lease. With its ack a voter grants the leader a lease for the D in the
 * heartbeat. Until that lease ends, the voter promises nothing to another node. The
 * leader's own lease is shorter, D_L < D, and counts from the time at which it *sent* the
 * heartbeat that a quorum has acknowledged. So the leader always stops before a voter of
 * that quorum may turn to another (R3, I4). See Gray & Cheriton, "Leases", SOSP 1989.
 *
 * A node without a vote (an observer, or a voter that gave up its vote) watches. It
 * believes a heartbeat for the time of its lease, and ignores everything else. It
 * promises and grants nothing. Voters answer its questions and never count it.
 *
 * Evidence of death (R13): if a connect is refused, no process holds the leader's port.
 * If the connect also began after the leader's newest heartbeat, the leader has died,
 * because it opens its port before its first promise and closes it after its last act.
 * Its lease then protects nothing, and this voter frees its own part of it at once.
 * A middlebox may refuse connects to a live leader. Where that is possible, evidence only
 * tells a voter whom not to wait for.
 */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include "base/rule.h"
#include "election/election_int.h"

/* A heartbeat is overdue after one and a half intervals. Observers may get heartbeats
 * more rarely, with a longer lease, so their interval grows with the lease. */
static uint64_t overdue_at(const struct jsl_election *e)
{
	uint64_t interval = jsl_election__interval(
		e, e->phase == JSL_ELECTION__WATCH ? e->watched_until_us - e->heard_us
						   : jsl_election__lease(e));

	return e->heard_us + interval + interval / 2;
}

static bool is_led(const struct jsl_election *e)
{
	return e->phase == JSL_ELECTION__FOLLOW ||
	       (e->phase == JSL_ELECTION__WATCH && e->now_us < e->watched_until_us);
}

static void heard_leader(struct jsl_election *e)
{
	e->heard_us = e->now_us;
	e->overdue_told = false;
}

void jsl_election__evidence_advance(struct jsl_election *e)
{
	if (!is_led(e) || e->overdue_told || e->now_us < overdue_at(e))
		return;
	e->overdue = e->overdue_told = true;
}

uint64_t jsl_election__evidence_deadline(const struct jsl_election *e)
{
	return is_led(e) && !e->overdue_told ? overdue_at(e) : JSL_ELECTION__NEVER;
}

static void grant(struct jsl_election *e, struct jsl_election_leader to,
		  uint64_t lease_us)
{
	uint64_t until = e->now_us + lease_us;

	assert(to.epoch <= e->record.promised_epoch && to.id == e->record.promised_to);
	assert(!jsl_election__lease_lives(e) || e->lease_to.id == to.id);
	if (until > e->lease_until_us)
		e->lease_until_us = until;
	e->lease_to = to;
	e->granted_us = lease_us;
}

/* Ends the lease that this voter has granted. Its epoch may be below the promised one
 * (R10), so no lease is granted again up to the promised epoch. */
static void lease_free(struct jsl_election *e)
{
	if (e->record.promised_epoch > e->done_epoch)
		e->done_epoch = e->record.promised_epoch;
	e->lease_until_us = e->now_us;
}

/* R18: the D of the next heartbeat, which is durable at this leader. */
static uint64_t beat_lease(const struct jsl_election *e)
{
	uint64_t lease_us = jsl_election__lease(e);

	return lease_us > e->stored_lease_us && JSL_RULE(R18_STORE) ? e->stored_lease_us
								    : lease_us;
}

void jsl_election__establish(struct jsl_election *e, uint64_t epoch)
{
	assert(epoch == e->record.promised_epoch && e->record.promised_to == e->id);
	for (size_t i = 0; i < e->n_voters; i++)
		jsl_election__forget_acks(&e->voters[i]);
	e->phase = JSL_ELECTION__LEAD;
	e->vote = (struct jsl_election_vote){.id = e->id};
	e->lead = (struct jsl_election__lead){
		.epoch = epoch,
		.since = epoch,
		.took_us = e->now_us - e->attempt.began_us,
		.first_end_us = e->now_us + jsl_election__lead_lease(e, beat_lease(e)),
		.beat_lease_us = beat_lease(e),
		.next_us = e->now_us,
	};
	(void)jsl_election__see(e, epoch, e->id);
}

/* The receivers of a leader's messages by index: each voter, then all observers at
 * once. */
static uint64_t listener(const struct jsl_election *e, size_t i)
{
	return i == e->n_voters ? JSL_ELECTION_TO_OBSERVERS : e->voters[i].id;
}

/* Sends the newest heartbeat, or repeats it for a node that just asked, so that it
 * joins at once. The send time stays that of the first copy, which can only shorten
 * the lease. */
void jsl_election__heartbeat_to(struct jsl_election *e, uint64_t to)
{
	struct jsl_election_message *m;

	assert(e->phase == JSL_ELECTION__LEAD);
	m = jsl_election__message(e, JSL_ELECTION_HEARTBEAT, to);
	m->epoch = e->lead.epoch;
	m->seq = e->lead.seq;
	m->lease_us = e->lead.beat_lease_us;
	m->since = e->lead.since;
	jsl_election__pace_fill(e, m);
}

/* The highest of @values, one for each voter, that a quorum has reached. */
static uint64_t of_quorum(const struct jsl_election *e, const uint64_t *values)
{
	uint64_t best = 0;

	for (size_t i = 0; i < e->n_voters; i++) {
		uint32_t reached = 0;

		for (size_t k = 0; k < e->n_voters; k++)
			if (values[k] >= values[i])
				reached |= jsl_election__bit(k);
		if (values[i] > best && jsl_election__is_quorum(e, reached))
			best = values[i];
	}
	return best;
}

/* R3: the lease lasts as long as the acks of a quorum. */
static void renew(struct jsl_election *e)
{
	uint64_t sent[JSL_ELECTION_VOTERS_MAX], until[JSL_ELECTION_VOTERS_MAX];
	struct jsl_election__lead *l = &e->lead;
	uint64_t confirmed, end;

	for (size_t i = 0; i < e->n_voters; i++) {
		sent[i] = e->voters[i].acked_sent_us;
		until[i] = e->voters[i].acked_until_us;
	}
	confirmed = of_quorum(e, sent);
	end = of_quorum(e, until);
	if (confirmed > l->confirmed_us) {
		l->confirmed_us = confirmed;
		jsl_election__delayed(e, e->now_us - confirmed);
	}
	if (end <= e->now_us || end <= l->lease_end_us)
		return; /* the acks are too late, or a voter has restarted since */
	l->lease_end_us = end;
	l->renewed_us = e->now_us;
	jsl_election__settled(e, l->seq);
}

/* R18: an ack counts with the D of its own heartbeat. */
static void count_ack(struct jsl_election *e, struct jsl_election__voter *v, uint64_t seq)
{
	const struct jsl_election__lead *l = &e->lead;
	uint64_t sent = l->sent_us[seq % JSL_ELECTION_SENT_MAX];
	uint64_t until = l->until_us[seq % JSL_ELECTION_SENT_MAX];

	if (!JSL_RULE(R18_OWN))
		until = sent + jsl_election__lead_lease(e, l->beat_lease_us);
	if (!JSL_RULE(R3_SENT))
		until += e->now_us - sent;
	v->acked_seq = seq;
	v->acked_sent_us = sent;
	if (until > v->acked_until_us)
		v->acked_until_us = until;
	renew(e);
}

void jsl_election__beat_advance(struct jsl_election *e)
{
	struct jsl_election__lead *l = &e->lead;

	if (e->now_us < l->next_us)
		return;
	jsl_election__delayed(e, e->now_us - l->next_us);
	l->seq++;
	l->beat_lease_us = beat_lease(e);
	l->sent_us[l->seq % JSL_ELECTION_SENT_MAX] = e->now_us;
	l->until_us[l->seq % JSL_ELECTION_SENT_MAX] =
		e->now_us + jsl_election__lead_lease(e, l->beat_lease_us);
	l->next_us = e->now_us + jsl_election__interval(e, l->beat_lease_us);
	for (size_t i = 0; i <= e->n_voters; i++)
		if (i != e->self)
			jsl_election__heartbeat_to(e, listener(e, i));
	/* R2: by sending it the leader acknowledges its own heartbeat. Once it asks for a
	 * higher epoch, it has promised that one, and its ack does not count. It asks
	 * only after the save. */
	grant(e, jsl_election__reign(e), l->beat_lease_us);
	if (!l->raising || (e->unsaved && e->stored.epoch == l->epoch))
		count_ack(e, &e->voters[e->self], l->seq);
}

void jsl_election__lead_advance(struct jsl_election *e)
{
	jsl_election__raise_advance(e);
	jsl_election__beat_advance(e);
}

void jsl_election__lead_again(struct jsl_election *e)
{
	e->lead.list_seq = e->lead.seq;
	e->lead.next_us = e->now_us;
	if (e->lead.raising)
		jsl_election__attempt_again(e);
}

bool jsl_election__rests_on_list(const struct jsl_election *e)
{
	uint32_t acked = 0;

	for (size_t i = 0; i < e->n_voters; i++)
		if (e->voters[i].acked_seq > e->lead.list_seq)
			acked |= jsl_election__bit(i);
	return e->phase == JSL_ELECTION__LEAD &&
	       (jsl_election__is_quorum(e, acked) || !JSL_RULE(L21_LEASE));
}

static bool is_following(const struct jsl_election *e, size_t i, uint64_t now_us)
{
	return e->voters[i].acked_until_us > now_us;
}

size_t jsl_election__n_following(const struct jsl_election *e,
				 const struct jsl_voter_list *l)
{
	size_t n = 0;

	for (size_t i = 0; i < e->n_voters; i++)
		n += jsl_voter_list_has(l, e->voters[i].id) &&
		     is_following(e, i, e->now_us);
	return e->phase == JSL_ELECTION__LEAD ? n : 0;
}

uint64_t jsl_election__lead_end(const struct jsl_election *e)
{
	const struct jsl_election__lead *l = &e->lead;

	/* before the first quorum of acks: as long as acks could still count */
	return l->lease_end_us != 0 ? l->lease_end_us : l->first_end_us;
}

uint64_t jsl_election__lead_deadline(const struct jsl_election *e)
{
	uint64_t at = jsl_election__lead_end(e);

	if (e->lead.next_us < at)
		at = e->lead.next_us;
	if (e->lead.raising && e->attempt.again_us < at)
		at = e->attempt.again_us;
	return at;
}

static void follow(struct jsl_election *e, const struct jsl_election_message *m)
{
	struct jsl_election_leader to = {m->epoch, m->from, m->since};
	uint64_t lease_us = JSL_RULE(R3_D) ? m->lease_us : e->lease_us;
	struct jsl_election_message *ack;

	e->lease_seq = m->seq;
	if (lease_us > e->record.lease_max_us) {
		e->record.lease_max_us = lease_us;
		jsl_election__save(e);
	}
	grant(e, to, lease_us);
	jsl_election__pace_receive(e, m);
	ack = jsl_election__message(e, JSL_ELECTION_ACK, m->from);
	ack->epoch = m->epoch;
	ack->seq = m->seq;
	if (e->n_voters > 3)
		jsl_election__known_fill(e, ack->known); /* see void_acks() */
	e->phase = JSL_ELECTION__FOLLOW;
	e->vote = (struct jsl_election_vote){.id = m->from};
	e->voters[jsl_election__index(e, m->from)].gone = false;
	e->transfer_target = 0;
	jsl_election__settled(e, m->seq);
}

void jsl_election__heartbeat_receive(struct jsl_election *e,
				     const struct jsl_election_message *m)
{
	const struct jsl_election_record *r = &e->record;

	if (!jsl_election__see(e, m->epoch, m->from))
		return;
	/* R12b: this voter has lost the record of whom it promised this epoch to. The
	 * epoch has a leader now, so that promise cannot elect another one. */
	if (m->epoch == r->promised_epoch && r->promised_to == 0) {
		e->record.promised_to = m->from;
		jsl_election__save(e);
	}
	if (m->epoch > r->promised_epoch &&
	    jsl_election__may_promise(e, m->epoch, m->from, false))
		jsl_election__promise(e, m->epoch, m->from);
	if (m->from == r->promised_to && m->epoch < r->promised_epoch &&
	    jsl_election__lease_lives(e))
		return; /* R10: sent before the leader had its quorum of promises */
	if (m->from != r->promised_to || m->epoch != r->promised_epoch ||
	    m->epoch <= e->done_epoch) {
		jsl_election__nack(e, m->from);
		return;
	}
	heard_leader(e);
	if (m->seq > e->lease_seq)
		follow(e, m);
}

/*
 * R12b, R18: a voter may ack a long lease, lose its disk, and be admitted by others that
 * know only a short one. One of these is in each quorum, and its next ack tells of the
 * new record. With three voters the leader is among them.
 */
static void void_acks(struct jsl_election *e, const struct jsl_election_message *m)
{
	if (memcmp(m->config_hash, e->config_hash, sizeof(e->config_hash)) != 0)
		return; /* the ids are in the order of another list */
	for (size_t i = 0; i < e->n_voters; i++) {
		struct jsl_election__voter *v = &e->voters[i];

		if (i == e->self || !jsl_election__is_newer_id(m->known[i], v->newest_id))
			continue;
		memcpy(v->newest_id, m->known[i], sizeof(v->newest_id));
		if (jsl_election__is_newer_id(v->newest_id, v->acked_by))
			jsl_election__forget_acks(v);
	}
}

void jsl_election__ack_receive(struct jsl_election *e,
			       const struct jsl_election_message *m, size_t from)
{
	struct jsl_election__lead *l = &e->lead;
	struct jsl_election__voter *v = &e->voters[from];

	if (e->phase != JSL_ELECTION__LEAD || m->epoch != l->epoch ||
	    m->seq <= v->acked_seq || m->seq > l->seq ||
	    l->seq - m->seq >= JSL_ELECTION_SENT_MAX)
		return;
	void_acks(e, m);
	if (jsl_election__is_newer_id(v->newest_id, m->record_id))
		return;
	memcpy(v->acked_by, m->record_id, sizeof(v->acked_by));
	count_ack(e, v, m->seq);
}

/* Either record may be the one on the disk after a crash, so both must cover the lease.
 */
bool jsl_election__needs_no_save(const struct jsl_election *e,
				 const struct jsl_election_message *m)
{
	const struct jsl_election_record *r = &e->record;

	if (e->phase == JSL_ELECTION__LEAD)
		return m->kind == JSL_ELECTION_ACK;
	return m->kind == JSL_ELECTION_HEARTBEAT && e->phase != JSL_ELECTION__WATCH &&
	       m->epoch == e->stored.epoch && m->from == e->stored.id &&
	       m->epoch == r->promised_epoch && m->from == r->promised_to &&
	       m->epoch > e->done_epoch && m->seq > e->lease_seq &&
	       m->lease_us <= e->stored_lease_us && m->lease_us <= r->lease_max_us;
}

/* Releases the epoch that the leader leads, and a higher one that it has asked for
 * (R10). */
static void release_to_all(struct jsl_election *e, uint64_t transfer_target)
{
	assert(e->phase == JSL_ELECTION__LEAD);
	for (size_t i = 0; i <= e->n_voters; i++) {
		struct jsl_election_message *m;

		if (i == e->self)
			continue;
		m = jsl_election__message(e, JSL_ELECTION_RELEASE, listener(e, i));
		m->epoch = e->record.promised_epoch;
		m->vote.id = transfer_target;
	}
	lease_free(e);
	if (JSL_RULE(R9))
		e->lead.lease_end_us = 0;
}

void jsl_election__step_down(struct jsl_election *e)
{
	release_to_all(e, 0);
}

int jsl_election__transfer_check(const struct jsl_election *e, uint64_t to,
				 uint64_t now_us)
{
	size_t i = jsl_election__index(e, to);

	if (i == e->n_voters || to == e->id)
		return -EINVAL;
	return now_us < jsl_election_lease_end(e) && is_following(e, i, now_us) ? 0
										: -EAGAIN;
}

static void prefer(struct jsl_election *e, uint64_t transfer_target)
{
	e->transfer_target = transfer_target;
	e->transfer_target_until_us = e->now_us + jsl_election__patience(e);
}

void jsl_election__transfer(struct jsl_election *e, uint64_t to)
{
	if (e->phase != JSL_ELECTION__LEAD)
		return;
	release_to_all(e, to);
	prefer(e, to);
	if (JSL_RULE(R9))
		jsl_election__new_round(e);
}

void jsl_election__release_receive(struct jsl_election *e,
				   const struct jsl_election_message *m)
{
	const struct jsl_election_record *r = &e->record;

	if (m->epoch < r->promised_epoch || m->from != r->promised_to)
		return;
	lease_free(e);
	if (m->epoch > e->done_epoch) /* the leader was asking for that epoch (R10) */
		e->done_epoch = m->epoch;
	if (m->vote.id != 0)
		prefer(e, m->vote.id);
	if (e->phase != JSL_ELECTION__FOLLOW && e->phase != JSL_ELECTION__PROMISE)
		return;
	e->voters[jsl_election__index(e, m->from)].gone = true;
	jsl_election__new_round(e);
}

static bool is_watching(const struct jsl_election *e)
{
	return e->now_us < e->watched_until_us;
}

/* At a random time, because many observers lose the leader at once. */
static void ask_after(struct jsl_election *e, uint64_t at_us)
{
	e->resend_us = JSL_ELECTION_RESEND_US;
	e->resend_at_us = at_us + jsl_rng_below(&e->rng, e->resend_us);
}

void jsl_election__watch_start(struct jsl_election *e)
{
	e->phase = JSL_ELECTION__WATCH;
	e->vote = (struct jsl_election_vote){0};
	e->resend_us = JSL_ELECTION_RESEND_US;
	e->resend_at_us = e->now_us;
}

static void watch_heartbeat(struct jsl_election *e, const struct jsl_election_message *m)
{
	uint64_t until = e->now_us + m->lease_us;

	if (m->epoch < e->seen.epoch || !jsl_election__see(e, m->epoch, m->from) ||
	    m->epoch <= e->watched_done)
		return;
	if (m->epoch == e->watched.epoch && m->seq <= e->watched_seq)
		return;
	e->watched = (struct jsl_election_leader){m->epoch, m->from, m->since};
	e->watched_seq = m->seq;
	jsl_election__pace_receive(e, m);
	heard_leader(e);
	if (until > e->watched_until_us)
		e->watched_until_us = until;
	ask_after(e, e->watched_until_us);
}

/* The leader is gone: ask the voters for another one. */
static void watch_lost(struct jsl_election *e)
{
	e->watched_until_us = e->now_us;
	ask_after(e, e->now_us);
}

static void watch_release(struct jsl_election *e, const struct jsl_election_message *m)
{
	if (m->epoch < e->watched.epoch || m->from != e->watched.id)
		return;
	if (e->watched.epoch > e->watched_done)
		e->watched_done = e->watched.epoch;
	watch_lost(e);
}

void jsl_election__watch_receive(struct jsl_election *e,
				 const struct jsl_election_message *m)
{
	if (m->kind == JSL_ELECTION_HEARTBEAT)
		watch_heartbeat(e, m);
	else if (m->kind == JSL_ELECTION_RELEASE)
		watch_release(e, m);
}

void jsl_election__watch_advance(struct jsl_election *e)
{
	if (is_watching(e) || e->now_us < e->resend_at_us)
		return;
	for (size_t i = 0; i < e->n_voters; i++)
		if (i != e->self)
			jsl_election__message(e, JSL_ELECTION_LOOK, e->voters[i].id);
	e->resend_us *= 2;
	if (e->resend_us > JSL_ELECTION_ASK_MAX_US)
		e->resend_us = JSL_ELECTION_ASK_MAX_US;
	e->resend_at_us =
		e->now_us + e->resend_us + jsl_rng_below(&e->rng, e->resend_us / 4);
}

uint64_t jsl_election__watch_deadline(const struct jsl_election *e)
{
	uint64_t overdue = jsl_election__evidence_deadline(e);

	if (!is_watching(e))
		return e->resend_at_us;
	return overdue < e->watched_until_us ? overdue : e->watched_until_us;
}

/* True if @ev is about the leader that this node follows, and newer than its last
 * heartbeat. */
static bool is_about(const struct jsl_election_event *ev,
		     const struct jsl_election_leader *leader, uint64_t heard_us)
{
	return ev->leader.epoch == leader->epoch && ev->leader.id == leader->id &&
	       ev->begun_us > heard_us;
}

void jsl_election__refused(struct jsl_election *e, const struct jsl_election_event *ev)
{
	bool watches = e->phase == JSL_ELECTION__WATCH;

	if (!is_led(e) ||
	    (JSL_RULE(R13) &&
	     !is_about(ev, watches ? &e->watched : &e->lease_to, e->heard_us)))
		return;
	if (watches) {
		if (ev->trusted)
			watch_lost(e);
		return;
	}
	jsl_election__set_gone(e, e->lease_to.id);
	if (!ev->trusted && JSL_RULE(R13) && JSL_RULE(R13_TRUST))
		return;
	lease_free(e);
	jsl_election__new_round(e);
}
