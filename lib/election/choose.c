/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Phase 1, choose: ZooKeeper's Fast Leader Election. It settles which voter asks for
 * promises, and shows that a quorum has no live lease (R6). Nothing in this phase is
 * binding. A notification (LOOK) carries the whole state of its sender, so the next one
 * makes up for a lost one.
 *
 * A voter *stands* (its own bit in `heard` is set) if it hears a quorum and may promise.
 * Each voter votes for the highest id that stands, is heard in this round and hears the
 * voter. Let c be the highest id that stands and is heard by a quorum. All of that quorum
 * vote for c, so a connected quorum agrees.
 */

#include <string.h>

#include "base/rule.h"
#include "base/util.h"
#include "election/election_int.h"

static uint32_t others(const struct jsl_election *e)
{
	return (jsl_election__bit(e->n_voters) - 1) & ~jsl_election__bit(e->self);
}

static bool in_round(const struct jsl_election *e, size_t i)
{
	const struct jsl_election__voter *v = &e->voters[i];

	return i == e->self || (v->looking && v->look_round == e->round);
}

static uint32_t heard(const struct jsl_election *e)
{
	uint32_t mask = 0;

	for (size_t i = 0; i < e->n_voters; i++)
		if (in_round(e, i))
			mask |= jsl_election__bit(i);
	return mask;
}

size_t jsl_election__n_heard(const struct jsl_election *e)
{
	return e->phase == JSL_ELECTION__LOOK ? (size_t)__builtin_popcount(heard(e))
					      : e->n_voters;
}

/* A first start is one of the configured voters. L29 and L30 restrict it further. */
static bool may_found(const struct jsl_election *e)
{
	return jsl_voter_list_number(e->config_hash) == 0 && !e->no_bootstrap &&
	       (!e->recovers || e->all_were_fresh);
}

bool jsl_election__fresh_quorum(const struct jsl_election *e)
{
	uint32_t mask = 0;

	if (!jsl_election__is_fresh(e) || !may_found(e))
		return false;
	for (size_t i = 0; i < e->n_voters; i++)
		if (i == e->self ||
		    (in_round(e, i) && e->voters[i].fresh && e->voters[i].knows_us))
			mask |= jsl_election__bit(i);
	return jsl_election__is_quorum(e, mask);
}

/* When a lease ends that a fresh voter may have granted before it lost its record. */
static uint64_t lost_lease_end(const struct jsl_election *e)
{
	uint64_t longest = e->record.lease_max_us; /* the longest that an ADMIT told of */

	return e->start_us + (longest > e->lease_us ? longest : e->lease_us);
}

/*
 * R12a: whether a fresh voter may promise @epoch to @to at a first start. If it has heard
 * of a promise to another candidate, it promises only a higher epoch, and only after the
 * end of a lease that it may have granted before it lost its record. A stricter rule
 * would leave some first starts without a leader. jsl/election.h states the assumption
 * that remains.
 */
bool jsl_election__may_begin(const struct jsl_election *e, uint64_t epoch, uint64_t to)
{
	if (!may_found(e) || epoch < e->least_epoch)
		return false;
	for (size_t i = 0; i < e->n_voters; i++) {
		struct jsl_election_leader p = e->voters[i].promised;

		if (p.epoch == 0 || i == e->self || (p.epoch == epoch && p.id == to))
			continue;
		if (p.epoch >= epoch || e->now_us < lost_lease_end(e))
			return false;
	}
	return true;
}

/* R1 without a certain PREPARE: whether this node could promise anything now. */
static bool may_vote(const struct jsl_election *e)
{
	return jsl_election__is_voter(e) && !e->no_storage &&
	       e->phase != JSL_ELECTION__WATCH && e->now_us >= e->silent_until_us &&
	       !jsl_election__lease_lives(e) && !jsl_election__gives_way(e) &&
	       (!jsl_election__is_fresh(e) ||
		(jsl_election__fresh_quorum(e) &&
		 jsl_election__may_begin(e, e->max_epoch + 1, e->id)));
}

/* The voters whose promise this node could get (R12a). After a round without agreement,
 * they must also hear this node. */
static uint32_t supporters(const struct jsl_election *e)
{
	uint32_t mask = jsl_election__bit(e->self);

	for (size_t i = 0; i < e->n_voters; i++) {
		const struct jsl_election__voter *v = &e->voters[i];

		if (i != e->self && in_round(e, i) &&
		    (!v->fresh || jsl_election__is_fresh(e)) &&
		    (e->stalls == 0 || (v->heard & jsl_election__bit(e->self)) != 0))
			mask |= jsl_election__bit(i);
	}
	return mask;
}

/* L42: a voter that lags stands only after a round without agreement, or if the last
 * leader has named it (R9). */
static bool holds_back(const struct jsl_election *e)
{
	bool is_named =
		e->transfer_target == e->id && e->now_us < e->transfer_target_until_us;

	return e->lags && JSL_RULE(L42_STAND) && !is_named &&
	       (e->stalls == 0 || !JSL_RULE(L42_LAST));
}

static bool stands(const struct jsl_election *e)
{
	switch (e->phase) {
	case JSL_ELECTION__LOOK:
		return may_vote(e) && e->now_us >= e->voters[e->self].excluded_until_us &&
		       !holds_back(e) && jsl_election__is_quorum(e, supporters(e));
	case JSL_ELECTION__PREPARE:
	case JSL_ELECTION__LEAD: return true;
	case JSL_ELECTION__PROMISE:
	case JSL_ELECTION__FOLLOW:
	case JSL_ELECTION__WATCH: break;
	}
	return false;
}

static bool is_eligible(const struct jsl_election *e, size_t i)
{
	const struct jsl_election__voter *v = &e->voters[i];
	uint32_t must = jsl_election__bit(i) | jsl_election__bit(e->self);

	if (i == e->self)
		return stands(e);
	return in_round(e, i) && (v->heard & must) == must &&
	       e->now_us >= v->excluded_until_us &&
	       (v->fresh || !jsl_election__is_fresh(e));
}

/* The order of ZooKeeper: progress counts before the id (R7). */
static bool is_better(const struct jsl_election_vote *a,
		      const struct jsl_election_vote *b)
{
	if (a->log_epoch != b->log_epoch)
		return a->log_epoch > b->log_epoch;
	if (a->log_index != b->log_index)
		return a->log_index > b->log_index;
	return a->id > b->id;
}

static struct jsl_election_vote choose(const struct jsl_election *e)
{
	struct jsl_election_vote best = {0};

	size_t transfer_target = jsl_election__index(e, e->transfer_target);

	if (!may_vote(e))
		return best;
	if (e->now_us < e->transfer_target_until_us && transfer_target < e->n_voters &&
	    is_eligible(e, transfer_target))
		return (struct jsl_election_vote){.id = e->transfer_target}; /* R9 */
	for (size_t i = 0; i < e->n_voters; i++) {
		struct jsl_election_vote vote = {.id = e->voters[i].id};

		if (is_eligible(e, i) && is_better(&vote, &best))
			best = vote;
	}
	return best;
}

/* The voters that vote for the same id as this node. */
static uint32_t agreeing(const struct jsl_election *e)
{
	uint32_t mask = 0;

	if (e->vote.id == 0)
		return 0;
	for (size_t i = 0; i < e->n_voters; i++)
		if (i == e->self ||
		    (in_round(e, i) && e->voters[i].vote.id == e->vote.id))
			mask |= jsl_election__bit(i);
	return mask;
}

/* R7: a higher voter that has not heard a quorum yet will vote for itself once it has. */
static bool may_still_stand(const struct jsl_election *e, size_t i)
{
	const struct jsl_election__voter *v = &e->voters[i];

	return v->id > e->id && in_round(e, i) &&
	       !jsl_election__is_quorum(e, v->heard | jsl_election__bit(i));
}

/* True if no voter that may be alive disagrees, or is about to disagree. */
static bool is_unanimous(const struct jsl_election *e)
{
	uint32_t mask = agreeing(e);

	for (size_t i = 0; i < e->n_voters; i++) {
		const struct jsl_election__voter *v = &e->voters[i];

		if (may_still_stand(e, i))
			return false;
		if ((mask & jsl_election__bit(i)) == 0 &&
		    ((!v->down && !v->gone) || in_round(e, i)))
			return false;
	}
	return true;
}

static void begin_round(struct jsl_election *e, uint64_t round)
{
	e->round = round;
	e->vote_us = e->now_us;
	e->agreed_us = JSL_ELECTION__NEVER;
	e->resend_us = JSL_ELECTION_RESEND_US;
	e->resend_at_us = e->now_us + e->resend_us;
}

/* Look for a leader again. Recent notifications that came while this node still followed
 * count, because leases end at nearly the same time everywhere. */
void jsl_election__new_round(struct jsl_election *e)
{
	uint64_t round = e->round + 1;

	if (e->phase == JSL_ELECTION__PROMISE && e->round > e->promise_round)
		round = e->round; /* another voter gave up first: join its round */
	for (size_t i = 0; i < e->n_voters; i++) {
		struct jsl_election__voter *v = &e->voters[i];

		if (v->looking && v->look_us + e->heartbeat_us < e->now_us)
			v->looking = false;
		if (v->looking)
			round = jsl_max(round, v->look_round);
	}
	e->phase = JSL_ELECTION__LOOK;
	e->vote = (struct jsl_election_vote){0};
	begin_round(e, round);
}

void jsl_election__exclude(struct jsl_election *e, uint64_t id)
{
	e->voters[jsl_election__index(e, id)].excluded_until_us =
		e->now_us + jsl_election__lease(e);
}

static void remember(struct jsl_election *e, struct jsl_election__voter *v,
		     const struct jsl_election_message *m)
{
	v->looking = true;
	v->gone = false;
	v->look_round = m->round;
	v->look_us = e->now_us;
	v->vote = m->vote;
	v->heard = m->heard;
	v->fresh = m->fresh;
	v->knows_us = jsl_election__knows_us(e, m);
	memcpy(v->record_id, m->record_id, sizeof(v->record_id));
}

/* Wait for a voter that was not heard before, whatever the others have agreed. */
static void ask_newcomer(struct jsl_election *e)
{
	e->agreed_us = JSL_ELECTION__NEVER;
	e->vote_us = e->now_us;
}

bool jsl_election__look_receive(struct jsl_election *e,
				const struct jsl_election_message *m, size_t from)
{
	struct jsl_election__voter *v = &e->voters[from];
	bool known = in_round(e, from), looked = v->looking;

	if (m->seq <= v->look_seq)
		return false; /* overtaken by a newer one, or a copy */
	v->look_seq = m->seq;
	if (m->role != JSL_ELECTION_LOOKING) {
		/* it has a leader; this node must hear the leader itself */
		v->looking = false;
		return false;
	}
	remember(e, v, m);
	switch (e->phase) {
	case JSL_ELECTION__LEAD:
	case JSL_ELECTION__FOLLOW:
	case JSL_ELECTION__WATCH: break; /* R6: the answer is the leader */
	case JSL_ELECTION__LOOK:
	case JSL_ELECTION__PREPARE:
	case JSL_ELECTION__PROMISE:
		if (m->round > e->round)
			begin_round(e, m->round);
		else if (!looked || (m->round == e->round && !known))
			ask_newcomer(e);
		else if (m->round == e->round && known &&
			 (m->heard & jsl_election__bit(e->self)) != 0)
			return true; /* the sender knows all that the answer would say */
		break;
	}
	e->tell |= jsl_election__bit(from);
	return true;
}

static bool met_everybody(const struct jsl_election *e)
{
	for (size_t i = 0; i < e->n_voters; i++)
		if (i != e->self && e->voters[i].boot == 0 && !e->voters[i].down)
			return false;
	return true;
}

/* When this node, which is chosen, may go on to phase 2. */
static uint64_t ready_at(const struct jsl_election *e)
{
	uint64_t at = e->agreed_us + (is_unanimous(e) ? 0 : e->finalize_us);

	return met_everybody(e) ? at : jsl_max(at, e->start_us + e->settle_us);
}

/* How long to wait for the PREPARE of the chosen voter. That voter may still wait for
 * others: after its start, or because it does not know yet what this node knows. */
static uint64_t wait_until(const struct jsl_election *e)
{
	const struct jsl_election__voter *v =
		&e->voters[jsl_election__index(e, e->vote.id)];
	uint64_t at = e->now_us + e->finalize_us;

	if (heard(e) != (others(e) | jsl_election__bit(e->self)))
		at = jsl_max(at, v->boot_heard_us + e->settle_us);
	return at + jsl_election__patience(e);
}

static uint64_t give_up_at(const struct jsl_election *e)
{
	if (e->agreed_us != JSL_ELECTION__NEVER)
		return e->vote.id == e->id ? JSL_ELECTION__NEVER : e->wait_until_us;
	if (!jsl_election__is_quorum(e, heard(e)))
		return JSL_ELECTION__NEVER;
	return e->vote_us +
	       jsl_max(e->prepare_us << e->stalls, jsl_election__patience(e));
}

static void look_again(struct jsl_election *e)
{
	if (may_vote(e))
		jsl_election__timed_out(e);
	if (e->agreed_us != JSL_ELECTION__NEVER)
		jsl_election__exclude(e, e->vote.id);
	else if (e->stalls < JSL_ELECTION_STALLS_MAX)
		e->stalls++;
	jsl_election__new_round(e);
}

static void cast(struct jsl_election *e)
{
	struct jsl_election_vote vote = choose(e);

	if (vote.id != e->vote.id) {
		e->vote = vote;
		e->vote_us = e->now_us;
		e->agreed_us = JSL_ELECTION__NEVER;
	}
	if (!jsl_election__is_quorum(e, agreeing(e))) {
		e->agreed_us = JSL_ELECTION__NEVER;
	} else if (e->agreed_us == JSL_ELECTION__NEVER) {
		e->agreed_us = e->now_us;
		e->wait_until_us = wait_until(e);
	} else {
		/* Once all voters are heard, only the PREPARE remains to wait for. */
		e->wait_until_us = jsl_min(e->wait_until_us, wait_until(e));
	}
}

bool jsl_election__look_advance(struct jsl_election *e)
{
	cast(e);
	if (e->now_us >= give_up_at(e)) {
		look_again(e);
		cast(e);
	}
	if (e->agreed_us != JSL_ELECTION__NEVER && e->vote.id == e->id && !e->persist &&
	    e->now_us >= ready_at(e))
		return true;
	if (e->now_us >= e->resend_at_us) {
		e->resend_us = jsl_min(2 * e->resend_us, JSL_ELECTION_RESEND_MAX_US);
		e->resend_at_us = e->now_us + e->resend_us +
				  jsl_rng_below(&e->rng, e->resend_us / 4);
		e->tell = others(e);
	}
	return false;
}

/* The next time at which the vote may change without a message. */
static uint64_t vote_changes_at(const struct jsl_election *e)
{
	uint64_t at = jsl_election__way_deadline(e);

	if (e->silent_until_us > e->now_us)
		at = jsl_min(at, e->silent_until_us);
	if (e->transfer_target != 0 && e->transfer_target_until_us > e->now_us)
		at = jsl_min(at, e->transfer_target_until_us);
	if (lost_lease_end(e) > e->now_us && jsl_election__is_fresh(e) &&
	    !jsl_election__may_begin(e, e->max_epoch + 1, e->id))
		at = jsl_min(at, lost_lease_end(e)); /* R12a */
	for (size_t i = 0; i < e->n_voters; i++)
		if (e->voters[i].excluded_until_us > e->now_us)
			at = jsl_min(at, e->voters[i].excluded_until_us);
	return at;
}

uint64_t jsl_election__look_deadline(const struct jsl_election *e)
{
	uint64_t at = jsl_min(e->resend_at_us, vote_changes_at(e));

	at = jsl_min(at, give_up_at(e));
	if (e->agreed_us != JSL_ELECTION__NEVER && e->vote.id == e->id)
		at = jsl_min(at, ready_at(e));
	return at;
}

/* R12a: names in @m the record id that its receiver had when it was last heard. The
 * receiver then knows that @m is not from before it lost its record. */
static void name_record(const struct jsl_election *e, struct jsl_election_message *m)
{
	size_t i = jsl_election__index(e, m->to);

	if (i < e->n_voters)
		memcpy(m->known[i], e->voters[i].record_id, sizeof(m->known[i]));
}

static void look_to(struct jsl_election *e, uint64_t to)
{
	struct jsl_election_message *m = jsl_election__message(e, JSL_ELECTION_LOOK, to);

	m->round = e->round;
	m->vote = e->vote;
	m->heard = (heard(e) & others(e)) | (stands(e) ? jsl_election__bit(e->self) : 0);
	m->role = jsl_election__role(e);
	m->leader = jsl_election_leader(e, e->now_us);
	m->epoch = e->record.promised_epoch;
	m->promised_to = e->record.promised_to;
	m->all_fresh = e->recovers;
	m->seq = ++e->look_seq;
	name_record(e, m);
	jsl_election__pace_fill(e, m);
}

/* Answers a node without a vote. */
void jsl_election__look_answer(struct jsl_election *e, uint64_t to)
{
	if (e->phase != JSL_ELECTION__WATCH)
		look_to(e, to);
}

/* The other voters, without a leader that is gone and takes no part in this round. */
static uint32_t present(const struct jsl_election *e)
{
	uint32_t mask = others(e);

	for (size_t i = 0; i < e->n_voters; i++)
		if (e->voters[i].gone && !in_round(e, i))
			mask &= ~jsl_election__bit(i);
	return mask;
}

/* Sends notifications: to the voters that asked, to all in a new round, and to those
 * present if this node's vote or standing has changed. */
void jsl_election__look_flush(struct jsl_election *e)
{
	if (e->phase == JSL_ELECTION__LOOK || e->phase == JSL_ELECTION__PREPARE ||
	    e->phase == JSL_ELECTION__PROMISE) {
		bool now_stands = stands(e);

		if (e->told.round != e->round)
			e->tell = others(e);
		else if (e->told.vote != e->vote.id || e->told.stands != now_stands)
			e->tell |= present(e);
		e->told.round = e->round;
		e->told.vote = e->vote.id;
		e->told.stands = now_stands;
	}
	for (size_t i = 0; i < e->n_voters && e->tell != 0; i++)
		if ((e->tell & jsl_election__bit(i)) != 0)
			look_to(e, e->voters[i].id);
}
