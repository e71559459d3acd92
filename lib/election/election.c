/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The interface of the election: construction, the step, the checks of messages, and the
 * invariants that hold after each step.
 *
 * A step first ends what time has ended, so that a late ack cannot revive a lease (R8).
 * Then it handles its event, and at last it does what follows from the new state.
 *
 * A message is checked against named limits, the voter list and its sender's boot before
 * a phase sees it. A refused message changes nothing, but it may raise an alarm.
 */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "base/sized.h"
#include "base/util.h"
#include "election/election_int.h"

const char *jsl_election_role_str(enum jsl_election_role role)
{
	static const char *const names[] = {"LOOKING", "FOLLOWING", "LEADING",
					    "OBSERVING"};

	return (size_t)role < JSL_COUNT(names) ? names[role] : "UNKNOWN";
}

/* The hash of an observer without a voter list. */
static const uint8_t no_hash[32];

static int check_opts(const struct jsl_election_opts *o)
{
	const uint64_t times[] = {o->heartbeat_us, o->lease_us,	 o->finalize_us,
				  o->prepare_us,   o->settle_us, o->granularity_us,
				  o->lease_max_us};

	if (o->id == 0 || o->id == JSL_ELECTION_TO_OBSERVERS || o->boot == 0 ||
	    o->boot > JSL_ELECTION_NUMBER_MAX || o->n_voters > JSL_ELECTION_VOTERS_MAX ||
	    o->rate_error_ppm > 100000)
		return -EINVAL;
	if (o->n_voters == 0 && memcmp(o->config_hash, no_hash, sizeof(no_hash)) != 0)
		return -EINVAL;
	for (size_t i = 0; i < JSL_COUNT(times); i++)
		if (times[i] > JSL_ELECTION_LEASE_MAX_US)
			return -EINVAL;
	if (o->heartbeat_us == 0 || o->prepare_us == 0)
		return -EINVAL;
	for (size_t i = 0; i < o->n_voters; i++)
		if (o->voters[i] <= (i == 0 ? 0 : o->voters[i - 1]) ||
		    o->voters[i] == JSL_ELECTION_TO_OBSERVERS)
			return -EINVAL;
	if (o->lease_max_us != 0 && o->lease_max_us < o->lease_us)
		return JSL_E_CONFIG;
	return o->lease_us < 3 * o->heartbeat_us ? JSL_E_CONFIG : 0;
}

static int check_opts_record(const struct jsl_election_opts *o)
{
	const struct jsl_election_record *r = o->record;

	if (r == NULL)
		return 0;
	if (memcmp(r->cluster_id, o->cluster_id, sizeof(r->cluster_id)) != 0)
		return JSL_E_CLUSTER;
	if (memcmp(r->config_hash, o->config_hash, sizeof(r->config_hash)) != 0)
		return JSL_E_CONFIG;
	if (o->boot <= r->boot_count || r->n_known > JSL_ELECTION_VOTERS_MAX ||
	    r->promised_epoch > JSL_ELECTION_NUMBER_MAX ||
	    (r->promised_epoch == 0 && r->promised_to != 0) ||
	    (r->promised_epoch != 0 && r->lease_max_us == 0) ||
	    r->lease_max_us > JSL_ELECTION_LEASE_MAX_US)
		return -EINVAL;
	return 0;
}

/* A record id starts with the boot that made it, so that the ids of one voter are in
 * order. The rest is random. */
void jsl_election__date_record(struct jsl_election_record *r, uint64_t boot)
{
	for (size_t i = 0; i < 8; i++)
		r->record_id[i] = (uint8_t)(boot >> (8 * (7 - i)));
}

static void init_record(struct jsl_election *e, const struct jsl_election_opts *o)
{
	struct jsl_election_record *r = &e->record;

	if (o->record != NULL) {
		*r = *o->record;
	} else {
		memcpy(r->record_id, o->record_id, sizeof(r->record_id));
		jsl_election__date_record(r, o->boot);
		memcpy(r->cluster_id, o->cluster_id, sizeof(r->cluster_id));
		memcpy(r->config_hash, o->config_hash, sizeof(r->config_hash));
	}
	r->boot_count = o->boot;
	e->max_epoch = r->promised_epoch;
	e->floor.epoch = r->promised_epoch;
	e->floor.id = r->promised_to;
	/* R5: relative to the start until START. It is 0 if no lease was ever granted. */
	e->silent_until_us = JSL_RULE(R5) ? r->lease_max_us : 0;
}

static void init(struct jsl_election *e, const struct jsl_election_opts *o)
{
	e->id = o->id;
	e->boot = o->boot;
	e->heartbeat_us = o->heartbeat_us;
	e->lease_us = o->lease_us;
	e->rate_error_ppm = o->rate_error_ppm;
	e->granularity_us = o->granularity_us;
	e->pace.lease_max_us = o->lease_max_us != 0 ? o->lease_max_us : o->lease_us;
	e->pace.stretch = 1;
	e->finalize_us = o->finalize_us;
	e->prepare_us = o->prepare_us;
	e->settle_us = o->settle_us;
	memcpy(e->config_hash, o->config_hash, sizeof(e->config_hash));
	e->n_voters = o->n_voters;
	for (size_t i = 0; i < o->n_voters; i++)
		e->voters[i].id = o->voters[i];
	e->self = jsl_election__index(e, o->id);
	e->had_vote =
		jsl_election__is_voter(e) || jsl_voter_list_number(o->config_hash) != 0;
	e->agreed_us = JSL_ELECTION__NEVER;
	e->backoff_us = o->prepare_us / 4 + 1;
	jsl_rng_init(&e->rng, o->seed ^ (o->id * UINT64_C(0x9e3779b97f4a7c15)) ^ o->boot);
	init_record(e, o);
}

int jsl_election_new(struct jsl_election **ret_e, const struct jsl_election_opts *given)
{
	struct jsl_election_opts own, *opts = &own;
	struct jsl_election *e;
	int err = jsl_opts_in(opts, given);

	if (err == 0)
		err = check_opts(opts);
	if (err == 0)
		err = check_opts_record(opts);
	if (err < 0)
		return err;
	e = calloc(1, sizeof(*e));
	if (e == NULL)
		return -ENOMEM;
	init(e, opts);
	if (jsl_election__lead_lease(e, e->lease_us) <= e->heartbeat_us) {
		free(e);
		return JSL_E_CONFIG;
	}
	*ret_e = e;
	return 0;
}

void jsl_election_free(struct jsl_election *e)
{
	free(e);
}

static bool is_epoch(const struct jsl_election *e, uint64_t epoch)
{
	return epoch <= JSL_ELECTION_NUMBER_MAX &&
	       epoch <= e->max_epoch + JSL_ELECTION_JUMP;
}

/* The newest sequence number that was accepted of the messages of @m's kind. */
static uint64_t last_seq(const struct jsl_election *e,
			 const struct jsl_election_message *m)
{
	size_t from = jsl_election__index(e, m->from);

	if (m->kind != JSL_ELECTION_LOOK)
		return e->phase == JSL_ELECTION__WATCH ? e->watched_seq : e->lease_seq;
	return from < e->n_voters ? e->voters[from].look_seq : 0;
}

static bool are_numbers(const struct jsl_election *e,
			const struct jsl_election_message *m)
{
	return m->boot <= JSL_ELECTION_NUMBER_MAX &&
	       m->round <= JSL_ELECTION_NUMBER_MAX &&
	       m->round <= e->round + JSL_ELECTION_JUMP &&
	       m->seq <= JSL_ELECTION_NUMBER_MAX &&
	       m->seq <= last_seq(e, m) + JSL_ELECTION_JUMP && is_epoch(e, m->epoch) &&
	       is_epoch(e, m->leader.epoch);
}

/* Returns 0; JSL_E_MALFORMED, JSL_E_LIMIT, JSL_E_UNBOUND. */
static int check_content(const struct jsl_election *e,
			 const struct jsl_election_message *m)
{
	bool to_me = m->to == JSL_ELECTION_TO_OBSERVERS ? e->phase == JSL_ELECTION__WATCH
							: m->to == e->id;

	if (!are_numbers(e, m))
		return JSL_E_LIMIT;
	if (m->lease_us > JSL_ELECTION_LEASE_MAX_US)
		return JSL_E_MALFORMED;
	if (m->kind == JSL_ELECTION_HEARTBEAT &&
	    (m->seq == 0 || m->lease_us == 0 || m->since == 0 || m->since > m->epoch))
		return JSL_E_MALFORMED;
	if (e->n_voters != 0 && m->vote.id != 0 &&
	    jsl_election__index(e, m->vote.id) == e->n_voters)
		return JSL_E_MALFORMED;
	return to_me ? 0 : JSL_E_UNBOUND;
}

/* Raises an alarm about the voter list of node @id, once for each node. */
static void refuse_config(struct jsl_election *e, uint64_t id)
{
	size_t i = jsl_election__index(e, id);

	if (i < e->n_voters ? e->voters[i].alarmed : e->stranger == id)
		return;
	if (i < e->n_voters)
		e->voters[i].alarmed = true;
	else
		e->stranger = id;
	jsl_election__alarm(e, JSL_ELECTION_ALARM_CONFIG, id);
}

/* A node without a vote names no voter list in its messages. A node that joined by gossip
 * has no list, and accepts that of any voter. */
static bool has_list(const uint8_t *config_hash)
{
	return memcmp(config_hash, no_hash, sizeof(no_hash)) != 0;
}

/* Returns 0, JSL_E_STALE or JSL_E_CONFIG. */
static int check_list(struct jsl_election *e, const struct jsl_election_message *m)
{
	enum jsl_election__list list = jsl_election__compare_list(e, m);

	if (list == JSL_ELECTION__SAME)
		return e->n_voters != 0 && jsl_election__index(e, m->from) == e->n_voters
			       ? JSL_E_CONFIG
			       : 0;
	if (list == JSL_ELECTION__FOREIGN)
		refuse_config(e, m->from);
	jsl_election__other_voters(e, m, list);
	return list == JSL_ELECTION__FOREIGN ? JSL_E_CONFIG : JSL_E_STALE;
}

/* Comes before the check of the content, because numbers and votes from another voter
 * list mean nothing here. Returns 0, JSL_E_MALFORMED, JSL_E_STALE or JSL_E_CONFIG. */
static int check_sender(struct jsl_election *e, const struct jsl_election_message *m)
{
	if (m->kind < JSL_ELECTION_LOOK || m->kind > JSL_ELECTION_OTHER_VOTERS ||
	    m->role > JSL_ELECTION_OBSERVING || m->from == 0 || m->from == e->id ||
	    m->from == JSL_ELECTION_TO_OBSERVERS || m->boot == 0)
		return JSL_E_MALFORMED;
	return has_list(m->config_hash) ? check_list(e, m) : 0;
}

/* A higher boot replaces all that was heard from the lower one. Returns false if @boot is
 * lower, and the message therefore stale. */
static bool note_boot(struct jsl_election *e, struct jsl_election__voter *v,
		      uint64_t boot)
{
	if (boot < v->boot)
		return false;
	if (boot > v->boot) {
		v->boot = boot;
		v->boot_heard_us = e->now_us;
		v->look_seq = 0;
		v->looking = false;
		memset(v->record_id, 0, sizeof(v->record_id));
		v->excluded_until_us = 0;
		jsl_election__forget_acks(v);
	}
	v->alarmed = false;
	return true;
}

static void learn_epoch(struct jsl_election *e, uint64_t epoch)
{
	if (epoch > e->max_epoch)
		e->max_epoch = epoch;
}

/* What the sender of @m has promised at least. Epoch 0: @m does not say. */
static struct jsl_election_leader stated_promise(const struct jsl_election_message *m)
{
	struct jsl_election_leader promised = {.epoch = m->epoch};

	switch (m->kind) {
	case JSL_ELECTION_LOOK: promised.id = m->promised_to; break;
	case JSL_ELECTION_HEARTBEAT: promised.id = m->from; break;
	case JSL_ELECTION_PROMISE: promised.id = m->to; break;
	case JSL_ELECTION_ADMIT: promised = m->leader; break;
	default: promised.epoch = 0; break;
	}
	return promised;
}

/* R17: true if a later life of the voter states a lower promise than an earlier one, with
 * the same record. Its record is then an old copy. A heartbeat may lag behind the promise
 * (R10). */
static bool is_restored(const struct jsl_election__voter *v,
			const struct jsl_election_message *m)
{
	if (memcmp(m->record_id, v->promised_by, sizeof(m->record_id)) != 0 ||
	    !JSL_RULE(R17))
		return false;
	return v->restored ||
	       (m->boot > v->promised_boot &&
		(m->kind == JSL_ELECTION_LOOK || m->kind == JSL_ELECTION_PROMISE ||
		 m->kind == JSL_ELECTION_ADMIT) &&
		stated_promise(m).epoch < v->promised.epoch);
}

/* Notes what a voter says about its own promise. Returns false if its record is an old
 * copy. */
static bool learn_promise(struct jsl_election *e, struct jsl_election__voter *v,
			  const struct jsl_election_message *m)
{
	struct jsl_election_leader promised = stated_promise(m);

	if (is_restored(v, m)) {
		if (!v->restored)
			jsl_election__alarm(e, JSL_ELECTION_ALARM_RESTORED, v->id);
		v->restored = true;
		return false;
	}
	v->restored = false;
	if (promised.epoch <= v->promised.epoch)
		return true;
	v->promised = promised;
	v->promised_boot = m->boot;
	memcpy(v->promised_by, m->record_id, sizeof(v->promised_by));
	return true;
}

/* A leader answers at once with its heartbeat, so that the sender can follow it. */
static void receive_look(struct jsl_election *e, const struct jsl_election_message *m,
			 size_t from)
{
	jsl_election__pace_receive(e, m);
	if (!jsl_election__look_receive(e, m, from))
		return;
	jsl_election__admit(e, m);
	if (e->phase == JSL_ELECTION__LEAD)
		jsl_election__heartbeat_to(e, m->from);
}

/* A question from a node without a vote: answered, never counted. */
static void answer(struct jsl_election *e, const struct jsl_election_message *m)
{
	if (m->kind != JSL_ELECTION_LOOK)
		return;
	jsl_election__look_answer(e, m->from);
	if (e->phase == JSL_ELECTION__LEAD)
		jsl_election__heartbeat_to(e, m->from);
}

static void deliver(struct jsl_election *e, const struct jsl_election_message *m,
		    size_t from)
{
	jsl_election__recover_note(e, m);
	switch (m->kind) {
	case JSL_ELECTION_LOOK: receive_look(e, m, from); break;
	case JSL_ELECTION_PREPARE: jsl_election__prepare_receive(e, m); break;
	case JSL_ELECTION_PROMISE: jsl_election__promise_receive(e, m, from); break;
	case JSL_ELECTION_NACK: jsl_election__nack_receive(e, m, from); break;
	case JSL_ELECTION_HEARTBEAT: jsl_election__heartbeat_receive(e, m); break;
	case JSL_ELECTION_ACK: jsl_election__ack_receive(e, m, from); break;
	case JSL_ELECTION_RELEASE: jsl_election__release_receive(e, m); break;
	case JSL_ELECTION_ADMIT: jsl_election__admit_receive(e, m, from); break;
	case JSL_ELECTION_OTHER_VOTERS:
		break; /* the sender has this node's list by now */
	}
}

/* No vote until the next start: after a clean stop (R9), or because the record cannot be
 * stored or was replaced. */
static void give_up_vote(struct jsl_election *e)
{
	e->retired = true;
	if (e->phase == JSL_ELECTION__LEAD)
		jsl_election__step_down(e);
	if (e->phase == JSL_ELECTION__WATCH)
		return;
	e->watched_done = e->done_epoch;
	jsl_election__watch_start(e);
}

/* R12, R17: returns false if the record of the sender or of this voter is outdated. */
static bool check_records(struct jsl_election *e, const struct jsl_election_message *m,
			  struct jsl_election__voter *v)
{
	if (jsl_election__is_replaced(e, m)) {
		jsl_election__alarm(e, JSL_ELECTION_ALARM_REPLACED, m->from);
		give_up_vote(e);
		return false;
	}
	return !jsl_election__refuse_replaced(e, m) && note_boot(e, v, m->boot) &&
	       learn_promise(e, v, m);
}

static void receive(struct jsl_election *e, const struct jsl_election_message *m)
{
	size_t from = jsl_election__index(e, m->from);

	e->refused = check_sender(e, m);
	if (e->refused == 0)
		e->refused = check_content(e, m);
	if (e->refused != 0)
		return;
	if (!has_list(m->config_hash)) {
		answer(e, m);
		return;
	}
	if (e->n_voters == 0) {
		learn_epoch(e, m->epoch);
		if (!jsl_election__without_list(e, m))
			jsl_election__watch_receive(e, m);
		return;
	}
	if (!check_records(e, m, &e->voters[from])) {
		e->refused = JSL_E_STALE;
		return;
	}
	learn_epoch(e, m->epoch);
	learn_epoch(e, m->leader.epoch);
	if (e->phase == JSL_ELECTION__WATCH)
		jsl_election__watch_receive(e, m);
	else
		deliver(e, m, from);
}

static void start(struct jsl_election *e)
{
	e->started = true;
	e->start_us = e->now_us;
	e->silent_until_us += e->now_us;
	if (!jsl_election__is_voter(e)) {
		jsl_election__watch_start(e);
		return;
	}
	jsl_election__save(e);
	jsl_election__new_round(e);
}

/* R16. The others may know a newer record id of this voter. It begins with the boot that
 * made it, so an empty record gets a new one (R12b). */
static void take_boot(struct jsl_election *e, uint64_t boot)
{
	struct jsl_election_record *r = &e->record;

	e->boot = r->boot_count = boot;
	if (!jsl_election__is_voter(e) || e->no_storage)
		return;
	if (jsl_election__is_fresh(e))
		jsl_election__date_record(r, boot);
	jsl_election__save(e);
}

static void set_down(struct jsl_election *e, uint64_t id, bool down)
{
	size_t i = jsl_election__index(e, id);

	if (i < e->n_voters)
		e->voters[i].down = down;
}

/* Ends the leases and waits that are over. */
static void expire(struct jsl_election *e)
{
	switch (e->phase) {
	case JSL_ELECTION__LEAD:
		if (e->now_us < jsl_election__lead_end(e))
			return;
		jsl_election__ran_out(e);
		jsl_election__step_down(e);
		break;
	case JSL_ELECTION__FOLLOW:
		if (jsl_election__lease_lives(e))
			return;
		jsl_election__set_gone(e, e->lease_to.id);
		break;
	case JSL_ELECTION__PROMISE:
		if (e->now_us < e->promise_until_us)
			return;
		jsl_election__timed_out(e);
		jsl_election__exclude(e, e->record.promised_to);
		break;
	case JSL_ELECTION__LOOK:
	case JSL_ELECTION__PREPARE:
	case JSL_ELECTION__WATCH: return;
	}
	jsl_election__new_round(e);
}

static void dispatch(struct jsl_election *e, const struct jsl_election_event *ev)
{
	switch (ev->type) {
	case JSL_ELECTION_EV_START: start(e); break;
	case JSL_ELECTION_EV_TIMER: break;
	case JSL_ELECTION_EV_RECEIVE: receive(e, ev->message); break;
	case JSL_ELECTION_EV_PERSIST_FAILED:
		e->no_storage = true;
		jsl_election__alarm(e, JSL_ELECTION_ALARM_STORAGE, e->id);
		give_up_vote(e);
		break;
	case JSL_ELECTION_EV_VOTER_DOWN: set_down(e, ev->id, true); break;
	case JSL_ELECTION_EV_VOTER_UP: set_down(e, ev->id, false); break;
	case JSL_ELECTION_EV_RELEASE: give_up_vote(e); break;
	case JSL_ELECTION_EV_TRANSFER: jsl_election__transfer(e, ev->id); break;
	case JSL_ELECTION_EV_REFUSED: jsl_election__refused(e, ev); break;
	case JSL_ELECTION_EV_LEADER_NAMED: jsl_election__named(e, ev->id); break;
	case JSL_ELECTION_EV_BOOT: take_boot(e, ev->id); break;
	}
}

static void advance(struct jsl_election *e)
{
	if (e->phase == JSL_ELECTION__PREPARE && jsl_election__attempt_advance(e))
		jsl_election__establish(e, e->attempt.epoch);
	if (e->phase == JSL_ELECTION__LOOK)
		jsl_election__recover_advance(e);
	if (e->phase == JSL_ELECTION__LOOK && jsl_election__look_advance(e))
		jsl_election__attempt_start(e);
	if (e->phase == JSL_ELECTION__LEAD)
		jsl_election__lead_advance(e);
	if (e->phase == JSL_ELECTION__WATCH)
		jsl_election__watch_advance(e);
	jsl_election__evidence_advance(e);
	jsl_election__look_flush(e);
	jsl_election__pace_advance(e);
}

static bool check_record(const struct jsl_election *e)
{
	const struct jsl_election_record *r = &e->record;

	if (r->promised_epoch == 0 && r->promised_to != 0)
		return false;
	/* R5: the record has the longest lease that was granted. */
	if (r->promised_epoch != 0 && r->lease_max_us == 0)
		return false;
	/* R11: a voter's floor is at least its promise. */
	return e->floor.epoch >= r->promised_epoch && e->floor.epoch >= e->seen.epoch &&
	       e->max_epoch >= r->promised_epoch;
}

static bool check_lease(const struct jsl_election *e)
{
	const struct jsl_election_record *r = &e->record;

	if (!jsl_election__lease_lives(e))
		return e->phase != JSL_ELECTION__FOLLOW;
	/* R1: while a lease lives, only its holder gets promises. */
	if (e->lease_to.epoch > r->promised_epoch || e->lease_to.id != r->promised_to)
		return false;
	return e->lease_until_us - e->now_us <= r->lease_max_us;
}

static bool check_lead(const struct jsl_election *e)
{
	const struct jsl_election__lead *l = &e->lead;

	/* R2, R8: it leads by its own promise, and only until the end of its lease. */
	if ((l->raising ? e->attempt.epoch : l->epoch) != e->record.promised_epoch ||
	    e->id != e->record.promised_to || l->since > l->epoch ||
	    l->epoch <= e->done_epoch || e->now_us >= jsl_election__lead_end(e))
		return false;
	return l->seq > 0 && l->lease_end_us <= e->lease_until_us;
}

static bool check_candidate(const struct jsl_election *e)
{
	const struct jsl_election__attempt *a = &e->attempt;

	return a->epoch == e->record.promised_epoch && e->record.promised_to == e->id &&
	       !jsl_election__is_quorum(e, jsl_election__credible(e));
}

bool jsl_election__check(const struct jsl_election *e)
{
	if (e->persist && !e->started)
		return false;
	if (e->phase == JSL_ELECTION__WATCH)
		return jsl_election_lease_end(e) == 0;
	if (!jsl_election__is_voter(e) || e->no_storage)
		return false;
	if (!check_record(e) || !check_lease(e))
		return false;
	if (e->phase == JSL_ELECTION__LEAD)
		return check_lead(e);
	if (e->phase == JSL_ELECTION__PREPARE)
		return check_candidate(e);
	return true;
}

static void finish(struct jsl_election *e, struct jsl_election_update *up)
{
	enum jsl_election_role role = jsl_election__role(e);
	struct jsl_election_leader leader = jsl_election_leader(e, e->now_us);

	*up = (struct jsl_election_update){
		.persist = e->persist,
		.role_changed = role != e->told_role,
		.leader_changed = leader.epoch != e->told_leader.epoch ||
				  leader.id != e->told_leader.id,
		.overdue = e->overdue,
		.record = &e->record,
		.messages = e->messages,
		.n_messages = e->n_messages,
		.role = role,
		.leader = leader,
		.alarm = e->alarm,
		.alarm_id = e->alarm_id,
		.refused = e->refused,
	};
	e->told_role = role;
	e->told_leader = leader;
}

static int check_event(const struct jsl_election *e, const struct jsl_election_event *ev)
{
	if ((ev->type == JSL_ELECTION_EV_START) == e->started || ev->now_us < e->now_us ||
	    ev->type < JSL_ELECTION_EV_START || ev->type > JSL_ELECTION_EV_BOOT ||
	    (ev->type == JSL_ELECTION_EV_BOOT &&
	     (ev->id <= e->boot || ev->id > JSL_ELECTION_NUMBER_MAX)))
		return -EINVAL;
	return ev->type == JSL_ELECTION_EV_TRANSFER
		       ? jsl_election__transfer_check(e, ev->id, ev->now_us)
		       : 0;
}

static void clear_update(struct jsl_election *e)
{
	e->persist = false;
	e->alarm = JSL_ELECTION_ALARM_NONE;
	e->alarm_id = 0;
	e->refused = 0;
	e->overdue = false;
}

static void begin(struct jsl_election *e, uint64_t now_us)
{
	e->now_us = now_us;
	/* a step means that the record was stored, or is PERSIST_FAILED */
	if (e->unsaved)
		jsl_election__saved(e);
	e->unsaved = false;
	clear_update(e);
	e->n_messages = 0;
	e->tell = 0;
	e->newer.n = 0;
	expire(e);
}

static void end(struct jsl_election *e, struct jsl_election_update *ret_up)
{
	advance(e);
	finish(e, ret_up);
	e->unsaved = e->persist;
	e->unsaved_us = e->now_us;
	assert(jsl_election__check(e));
}

static int step(struct jsl_election *e, const struct jsl_election_event *ev,
		struct jsl_election_update *ret_up)
{
	int err = check_event(e, ev);

	if (err < 0)
		return err;
	begin(e, ev->now_us);
	dispatch(e, ev);
	end(e, ret_up);
	return 0;
}

void jsl_election__adopt(struct jsl_election *e, uint64_t now_us,
			 const struct jsl_voter_list *l, bool own,
			 struct jsl_election_update *ret_up)
{
	assert(e->started && now_us >= e->now_us);
	begin(e, now_us);
	jsl_election__take_list(e, l, own);
	end(e, ret_up);
}

void jsl_election__send_list(struct jsl_election *e, uint64_t now_us, uint64_t id,
			     struct jsl_election_update *ret_up)
{
	assert(e->started && now_us >= e->now_us);
	begin(e, now_us);
	if (jsl_voter_list_number(e->config_hash) != 0) /* list 0 is configured */
		jsl_election__tell_voters(e, id);
	end(e, ret_up);
}

void jsl_election__resign(struct jsl_election *e, uint64_t now_us,
			  struct jsl_election_update *ret_up)
{
	assert(e->started && now_us >= e->now_us);
	begin(e, now_us);
	jsl_election__transfer(e, 0);
	end(e, ret_up);
}

void jsl_election__start_over(struct jsl_election *e, uint64_t now_us,
			      const struct jsl_voter_list *l,
			      struct jsl_election_update *ret_up)
{
	assert(e->started && now_us >= e->now_us);
	begin(e, now_us);
	jsl_election__forget(e);
	jsl_election__take_list(e, l, false);
	end(e, ret_up);
}

/* True if @m passes all checks as it is, and changes nothing about its sender. */
static bool is_routine(const struct jsl_election *e, const struct jsl_election_message *m)
{
	size_t from = jsl_election__index(e, m->from);

	return from < e->n_voters && from != e->self && has_list(m->config_hash) &&
	       m->boot == e->voters[from].boot && !e->voters[from].restored &&
	       jsl_election__compare_list(e, m) == JSL_ELECTION__SAME &&
	       check_content(e, m) == 0 && jsl_election__needs_no_save(e, m);
}

bool jsl_election__step_unsaved(struct jsl_election *e, uint64_t now_us,
				const struct jsl_election_message *m,
				struct jsl_election_update *ret_up)
{
	size_t waiting = e->n_messages;

	assert(e->unsaved && now_us >= e->now_us);
	if (e->phase == JSL_ELECTION__LEAD && now_us >= jsl_election__lead_end(e))
		return false;
	if (m != NULL ? !is_routine(e, m)
		      : jsl_election__deadline_unsaved(e, now_us) > now_us)
		return false;
	e->now_us = now_us;
	clear_update(e);
	if (m == NULL)
		jsl_election__beat_advance(e);
	else if (m->kind == JSL_ELECTION_ACK)
		jsl_election__ack_receive(e, m, jsl_election__index(e, m->from));
	else
		jsl_election__heartbeat_receive(e, m);
	assert(!e->persist);
	finish(e, ret_up);
	ret_up->messages += waiting;
	ret_up->n_messages -= waiting;
	e->n_messages = waiting;
	return true;
}

uint64_t jsl_election__deadline_unsaved(const struct jsl_election *e, uint64_t now_us)
{
	uint64_t end_us = jsl_election__lead_end(e);

	return e->phase == JSL_ELECTION__LEAD && now_us < end_us &&
			       e->lead.next_us < end_us
		       ? e->lead.next_us
		       : JSL_ELECTION__NEVER;
}

void jsl_election__forbid_bootstrap(struct jsl_election *e)
{
	e->no_bootstrap = JSL_RULE(L29);
}

void jsl_election__set_slow_disk(struct jsl_election *e, bool slow)
{
	e->slow_disk = slow;
}

const struct jsl_voter_list *jsl_election__newer(const struct jsl_election *e)
{
	return e->newer.n > 0 ? &e->newer : NULL;
}

JSL_DEFINE_STEP(jsl_election, jsl_election)

static uint64_t phase_deadline(const struct jsl_election *e)
{
	uint64_t at;

	switch (e->phase) {
	case JSL_ELECTION__LOOK: return jsl_election__look_deadline(e);
	case JSL_ELECTION__PREPARE: return jsl_election__attempt_deadline(e);
	case JSL_ELECTION__PROMISE: return e->promise_until_us;
	case JSL_ELECTION__LEAD: return jsl_election__lead_deadline(e);
	case JSL_ELECTION__FOLLOW:
		at = jsl_election__evidence_deadline(e);
		return at < e->lease_until_us ? at : e->lease_until_us;
	case JSL_ELECTION__WATCH: return jsl_election__watch_deadline(e);
	}
	return JSL_ELECTION__NEVER;
}

uint64_t jsl_election_deadline(const struct jsl_election *e)
{
	uint64_t phase, pace;

	if (!e->started)
		return JSL_ELECTION__NEVER;
	if (e->unsaved)
		return e->now_us; /* the own promise counts once it is durable */
	phase = phase_deadline(e);
	pace = jsl_election__pace_deadline(e);
	return phase < pace ? phase : pace;
}
