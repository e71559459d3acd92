/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Phase 2, promise: at most one candidate of an epoch can get a quorum of promises,
 * because a voter promises an epoch once and durably (R1, I1). A candidate first promises
 * to itself, by the same rule. Its own promise counts from the next step on, when it is
 * durable.
 *
 * Stuck higher epoch (R10): a voter has promised a higher epoch to a candidate that
 * failed, or has freed its lease by false evidence (R13). It would for ever refuse the
 * leader that a quorum follows. So the leader asks for promises of a still higher epoch,
 * its own first, while its heartbeats go on. With a quorum of promises it continues in
 * the new epoch. Its lease has no gap: a lease of the old epoch binds the voter to the
 * same id (R1), whatever the epoch. A voter that has promised the new epoch does not
 * acknowledge the old one any more (R3, I2), and neither does the leader itself.
 */

#include <assert.h>
#include <string.h>

#include "base/rule.h"
#include "election/election_int.h"

/* R1: an epoch is promised once. */
static bool is_free(const struct jsl_election_record *r, uint64_t epoch, uint64_t to)
{
	return epoch > r->promised_epoch ||
	       (epoch == r->promised_epoch && (to == r->promised_to || !JSL_RULE(R1)));
}

bool jsl_election__may_promise(const struct jsl_election *e, uint64_t epoch, uint64_t to,
			       bool all_fresh)
{
	if (!jsl_election__is_voter(e) || e->no_storage ||
	    e->phase == JSL_ELECTION__WATCH)
		return false;
	if (e->now_us < e->silent_until_us) /* R5 */
		return false;
	if (jsl_election__lease_lives(e) && e->lease_to.id != to && JSL_RULE(R6))
		return false;
	if (jsl_election__is_fresh(e) && JSL_RULE(R12) &&
	    !(all_fresh && jsl_election__may_begin(e, epoch, to)))
		return false;
	return jsl_election__index(e, to) < e->n_voters && is_free(&e->record, epoch, to);
}

void jsl_election__promise(struct jsl_election *e, uint64_t epoch, uint64_t to)
{
	struct jsl_election_record *r = &e->record;

	assert(epoch > 0 && is_free(r, epoch, to));
	if (epoch == r->promised_epoch && to == r->promised_to)
		return;
	r->promised_epoch = epoch;
	r->promised_to = to;
	/* R5: a lease follows the promise. Its length is stored now, so the first ack
	 * need not wait. */
	if (r->lease_max_us < jsl_election__lease(e))
		r->lease_max_us = jsl_election__lease(e);
	jsl_election__save(e);
	e->lease_seq = 0;
	if (epoch > e->floor.epoch)
		e->floor = (struct jsl_election_leader){.epoch = epoch, .id = to};
}

void jsl_election__nack(struct jsl_election *e, uint64_t to)
{
	struct jsl_election_message *m = jsl_election__message(e, JSL_ELECTION_NACK, to);

	/* This voter can only follow epochs above both. */
	m->epoch = e->record.promised_epoch > e->done_epoch ? e->record.promised_epoch
							    : e->done_epoch;
	m->leader = jsl_election_leader(e, e->now_us);
}

/* Asks the voters that have not promised yet. Those that refused may do it now. */
static void attempt_ask(struct jsl_election *e)
{
	for (size_t i = 0; i < e->n_voters; i++) {
		struct jsl_election_message *m;

		if (i == e->self || (e->attempt.promises & jsl_election__bit(i)) != 0)
			continue;
		m = jsl_election__message(e, JSL_ELECTION_PREPARE, e->voters[i].id);
		m->epoch = e->attempt.epoch;
		m->all_fresh = e->attempt.all_fresh;
		memcpy(m->known[i], e->attempt.asked_id[i], sizeof(m->known[i]));
		jsl_election__pace_fill(e, m);
	}
	e->attempt.again_us = e->now_us + JSL_ELECTION_PREPARE_AGAIN_US *
						  jsl_election__patience(e) /
						  e->prepare_us;
}

static void attempt_fill(struct jsl_election *e)
{
	for (size_t i = 0; i < e->n_voters; i++)
		memcpy(e->attempt.asked_id[i], e->voters[i].record_id, 16);
	memcpy(e->attempt.record_id[e->self], e->record.record_id, 16);
	jsl_election__known_fill(e, e->attempt.known[e->self]);
	attempt_ask(e);
}

void jsl_election__attempt_again(struct jsl_election *e)
{
	e->attempt = (struct jsl_election__attempt){.epoch = e->attempt.epoch,
						    .until_us = e->attempt.until_us};
	attempt_fill(e);
}

void jsl_election__attempt_start(struct jsl_election *e)
{
	bool all_fresh = jsl_election__fresh_quorum(e);
	uint64_t epoch = e->max_epoch + 1;

	assert(jsl_election__may_promise(e, epoch, e->id, all_fresh));
	e->max_epoch = epoch;
	jsl_election__promise(e, epoch, e->id);
	if (e->phase == JSL_ELECTION__LOOK)
		e->phase = JSL_ELECTION__PREPARE;
	e->attempt = (struct jsl_election__attempt){
		.epoch = epoch,
		.all_fresh = all_fresh,
		.began_us = e->now_us,
		.until_us = e->now_us + jsl_election__patience(e),
	};
	attempt_fill(e);
}

void jsl_election__prepare_receive(struct jsl_election *e,
				   const struct jsl_election_message *m)
{
	struct jsl_election__voter *v = &e->voters[jsl_election__index(e, m->from)];
	bool repeated = m->epoch == e->record.promised_epoch;
	bool all_fresh = m->all_fresh && jsl_election__knows_us(e, m);
	struct jsl_election_message *promise;

	if (m->epoch == 0)
		return;
	if (jsl_election__gives_way(e) ||
	    !jsl_election__may_promise(e, m->epoch, m->from, all_fresh)) {
		jsl_election__nack(e, m->from);
		return;
	}
	jsl_election__pace_receive(e, m);
	jsl_election__promise(e, m->epoch, m->from);
	promise = jsl_election__message(e, JSL_ELECTION_PROMISE, m->from);
	promise->epoch = m->epoch;
	jsl_election__known_fill(e, promise->known);
	v->gone = false;
	/* A candidate that repeats its PREPARE may hear nothing. Wait for its heartbeat
	 * only once. */
	if (e->phase == JSL_ELECTION__FOLLOW || m->epoch <= e->done_epoch || repeated)
		return;
	v->excluded_until_us = 0;
	e->phase = JSL_ELECTION__PROMISE;
	e->vote = (struct jsl_election_vote){.id = m->from};
	e->promise_round = e->round;
	e->promise_until_us = e->now_us + jsl_election__patience(e);
}

void jsl_election__promise_receive(struct jsl_election *e,
				   const struct jsl_election_message *m, size_t from)
{
	struct jsl_election__attempt *a = &e->attempt;

	bool asks = e->phase == JSL_ELECTION__PREPARE ||
		    (e->phase == JSL_ELECTION__LEAD && e->lead.raising);

	if (!asks || m->epoch != a->epoch)
		return;
	a->promises |= jsl_election__bit(from);
	memcpy(a->record_id[from], m->record_id, sizeof(a->record_id[from]));
	memcpy(a->known[from], m->known, sizeof(a->known[from]));
}

/* True if a quorum has acknowledged a heartbeat within half of the lease. */
static bool is_followed(const struct jsl_election *e)
{
	uint64_t half = jsl_election__lead_lease(e, e->lead.beat_lease_us) / 2;

	/* With round trips above half of the lease, less than that is ever left. */
	return e->lead.lease_end_us > e->now_us + half ||
	       (jsl_election__adapts(e) && e->lead.lease_end_us > e->now_us &&
		e->lead.renewed_us + half > e->now_us);
}

static void raise_wanted(struct jsl_election *e, const struct jsl_election_message *nack)
{
	struct jsl_election__lead *l = &e->lead;

	if (!JSL_RULE(R10) || l->raising || e->slow_disk || nack->leader.epoch != 0 ||
	    nack->epoch < l->epoch || e->now_us < l->raise_after_us || !is_followed(e))
		return;
	l->raising = true;
	l->raise_after_us = e->now_us + jsl_election__lease(e);
	jsl_election__attempt_start(e);
}

/* A voter that has promised this epoch or a higher one, or follows a live leader, will
 * not promise soon. */
void jsl_election__nack_receive(struct jsl_election *e,
				const struct jsl_election_message *m, size_t from)
{
	struct jsl_election__attempt *a = &e->attempt;

	if (e->phase == JSL_ELECTION__PREPARE &&
	    (m->epoch >= a->epoch || m->leader.epoch != 0))
		a->refusals |= jsl_election__bit(from);
	/* R12a: the PREPARE named its record id, so it refuses because it has heard of
	 * another promise. */
	if (m->fresh &&
	    memcmp(m->record_id, a->asked_id[from], sizeof(m->record_id)) == 0)
		a->doubted = true;
	if (e->phase == JSL_ELECTION__LEAD)
		raise_wanted(e, m);
}

uint32_t jsl_election__credible(const struct jsl_election *e)
{
	const struct jsl_election__attempt *a = &e->attempt;
	uint32_t credible = a->promises;

	for (size_t i = 0; i < e->n_voters; i++)
		for (size_t j = 0; j < e->n_voters; j++)
			if ((a->promises & jsl_election__bit(j)) != 0 &&
			    jsl_election__is_newer_id(a->known[j][i], a->record_id[i]) &&
			    JSL_RULE(R12_CONTRADICTED))
				credible &= ~jsl_election__bit(i);
	return credible;
}

/* R2: true if a quorum has promised, this node included and durably. */
static bool attempt_is_won(struct jsl_election *e)
{
	if (!e->persist) /* durable since the last step */
		e->attempt.promises |= jsl_election__bit(e->self);
	return jsl_election__is_quorum(e, jsl_election__credible(e)) ||
	       (!JSL_RULE(R2) && e->attempt.promises != 0);
}

/* Waits for a random time, so that two candidates disturb each other only once. */
static void fail(struct jsl_election *e)
{
	e->voters[e->self].excluded_until_us =
		e->now_us + 1 + jsl_rng_below(&e->rng, e->backoff_us);
	e->backoff_us *= 2;
	if (e->backoff_us > jsl_election__lease(e))
		e->backoff_us = jsl_election__lease(e);
	jsl_election__new_round(e);
}

/* R12a: a candidate of a first start is no longer fresh. The voters that still are fresh
 * promise only to it, unless they are a quorum without it. So if its PREPARE was lost, it
 * must repeat it. A copy binds no voter to anything new. */
static bool is_only_chance(const struct jsl_election *e)
{
	const struct jsl_election__attempt *a = &e->attempt;

	return a->all_fresh && a->refusals == 0 && !a->doubted &&
	       e->max_epoch == a->epoch;
}

bool jsl_election__attempt_advance(struct jsl_election *e)
{
	struct jsl_election__attempt *a = &e->attempt;
	uint32_t all = jsl_election__bit(e->n_voters) - 1;

	if (attempt_is_won(e))
		return true;
	if (e->now_us >= a->until_us)
		jsl_election__timed_out(e);
	if (e->now_us >= a->until_us && is_only_chance(e))
		a->until_us = e->now_us + jsl_election__patience(e);
	if (e->now_us >= a->until_us ||
	    !jsl_election__is_quorum(e, all & ~(a->refusals & ~a->promises)))
		fail(e);
	else if (e->now_us >= a->again_us)
		attempt_ask(e);
	return false;
}

uint64_t jsl_election__attempt_deadline(const struct jsl_election *e)
{
	const struct jsl_election__attempt *a = &e->attempt;

	return a->again_us < a->until_us ? a->again_us : a->until_us;
}

void jsl_election__raise_advance(struct jsl_election *e)
{
	struct jsl_election__lead *l = &e->lead;

	if (!l->raising)
		return;
	if (attempt_is_won(e)) {
		l->raising = false;
		l->epoch = e->attempt.epoch;
		l->next_us = e->now_us;
		(void)jsl_election__see(e, l->epoch, e->id);
	} else if (e->now_us >= e->attempt.again_us) {
		attempt_ask(e);
	}
}
