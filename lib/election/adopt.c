/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Another list of voters while the cluster runs (L20 to L22). The promise and the lease
 * of this voter stay. Phase 1 and phase 2 begin anew, because their answers belong to the
 * old list.
 *
 * Between nodes with different lists, only a promise that was given before counts:
 * heartbeats of its epoch, and their acks. A node that hears of a newer list asks for it.
 * A node that hears of an older one sends its own.
 */

#include <assert.h>
#include <string.h>

#include "base/rule.h"
#include "election/election_int.h"

/* ---- adopting a list ---- */

/* The voters in the order of @l, each with what is known of it. */
static void reorder(struct jsl_election *e, const struct jsl_voter_list *l)
{
	struct jsl_election__voter old[JSL_ELECTION_VOTERS_MAX];
	size_t n_old = e->n_voters;

	memcpy(old, e->voters, n_old * sizeof(*old));
	e->n_voters = l->n;
	for (size_t i = 0; i < l->n; i++) {
		e->voters[i] = (struct jsl_election__voter){.id = l->of[i].id};
		for (size_t k = 0; k < n_old; k++)
			if (old[k].id == l->of[i].id)
				e->voters[i] = old[k];
		e->voters[i].looking = false;
	}
	e->self = jsl_election__index(e, e->id);
}

static void keep_known(struct jsl_election *e)
{
	struct jsl_election_record *r = &e->record;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < r->n_known; i++)
		if (jsl_election__index(e, r->known[i].id) < e->n_voters)
			r->known[kept++] = r->known[i];
	r->n_known = kept;
}

void jsl_election__set_former(struct jsl_election *e, const struct jsl_election_record *r)
{
	e->former = *r;
}

/* L41: a node that gets its vote back continues with its record, as if it had started
 * with its former list. A new record id would hide that its directory was replaced. */
static void resume_record(struct jsl_election *e, const struct jsl_voter_list *l)
{
	const struct jsl_election_record *r = &e->former;

	if (r->promised_epoch == 0 || !JSL_RULE(L41_RECORD) ||
	    !jsl_voter_list_is_related(r->config_hash, l->config_hash))
		return;
	e->record = *r;
	e->record.boot_count = e->boot;
	jsl_election__take_promise(
		e, (struct jsl_election_leader){.epoch = r->promised_epoch,
						.id = r->promised_to});
}

/* What the phase does with the new list. */
static void go_on(struct jsl_election *e, bool had_vote)
{
	if (!jsl_election__is_voter(e)) {
		if (e->phase != JSL_ELECTION__WATCH)
			jsl_election__watch_start(e);
		return;
	}
	if (e->phase == JSL_ELECTION__LEAD)
		jsl_election__lead_again(e);
	else if (e->phase == JSL_ELECTION__WATCH ? !had_vote && !e->retired
						 : e->phase != JSL_ELECTION__FOLLOW)
		jsl_election__new_round(e);
}

void jsl_election__take_list(struct jsl_election *e, const struct jsl_voter_list *l,
			     bool own)
{
	bool had_vote = jsl_election__is_voter(e);
	bool has_vote = jsl_voter_list_has(l, e->id);

	if (e->phase == JSL_ELECTION__LEAD && (!own || !has_vote)) {
		jsl_election__step_down(e);
		jsl_election__new_round(e);
	}
	/* A voter that has gone keeps the list, too: it must not vote after a restart. */
	e->persist |= (had_vote || has_vote) && !e->no_storage;
	reorder(e, l);
	if (has_vote && !e->had_vote && !e->no_storage)
		resume_record(e, l);
	e->had_vote |= has_vote;
	memcpy(e->config_hash, l->config_hash, sizeof(e->config_hash));
	memcpy(e->record.config_hash, l->config_hash, sizeof(e->record.config_hash));
	keep_known(e);
	e->way_until_us = 0;
	go_on(e, had_vote);
}

void jsl_election__forget(struct jsl_election *e)
{
	const struct jsl_election_leader none = {0};

	if (e->phase == JSL_ELECTION__LEAD)
		jsl_election__step_down(e);
	e->record.promised_epoch = e->record.promised_to = 0;
	e->former.promised_epoch = 0;
	e->seen = e->floor = e->lease_to = e->watched = none;
	e->max_epoch = e->done_epoch = e->watched_done = 0;
	e->lease_until_us = e->watched_until_us = 0;
	e->lease_seq = e->watched_seq = 0;
	e->all_were_fresh = false;
	e->pace.ran_out_epoch = 0;
	for (size_t i = 0; i < e->n_voters; i++)
		e->voters[i] = (struct jsl_election__voter){.id = e->voters[i].id};
	if (e->phase != JSL_ELECTION__WATCH)
		jsl_election__new_round(e);
}

/* ---- nodes with other lists ---- */

/* True if @m rests on a promise alone (L22). Its sender is in this list, too. */
static bool rests_on_promise(const struct jsl_election *e,
			     const struct jsl_election_message *m)
{
	const struct jsl_election_record *r = &e->record;

	if (jsl_election__index(e, m->from) == e->n_voters ||
	    !jsl_voter_list_is_related(e->config_hash, m->config_hash))
		return false;
	if (m->kind == JSL_ELECTION_ACK)
		return e->phase == JSL_ELECTION__LEAD && m->epoch == e->lead.epoch;
	return m->kind == JSL_ELECTION_HEARTBEAT && m->epoch == r->promised_epoch &&
	       m->from == r->promised_to;
}

/* A node whose promises nobody counts on may join another cluster's list. */
static bool is_newer(const struct jsl_election *e, const struct jsl_election_message *m)
{
	return jsl_voter_list_number(m->config_hash) >
		       jsl_voter_list_number(e->config_hash) &&
	       (jsl_voter_list_is_related(e->config_hash, m->config_hash) ||
		!jsl_election__is_voter(e) || jsl_election__is_fresh(e));
}

enum jsl_election__list jsl_election__compare_list(const struct jsl_election *e,
						   const struct jsl_election_message *m)
{
	static const uint8_t none[sizeof(e->config_hash)];

	if (memcmp(m->config_hash, e->config_hash, sizeof(none)) == 0 ||
	    memcmp(e->config_hash, none, sizeof(none)) == 0 || /* it believes any voter */
	    rests_on_promise(e, m) ||
	    (jsl_voter_list_is_related(e->config_hash, m->config_hash) && !JSL_RULE(L22)))
		return JSL_ELECTION__SAME;
	if (is_newer(e, m))
		return JSL_ELECTION__NEWER;
	return jsl_voter_list_is_related(e->config_hash, m->config_hash)
		       ? JSL_ELECTION__OLDER
		       : JSL_ELECTION__FOREIGN;
}
