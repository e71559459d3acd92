/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Voters with another list (R14). Somebody has changed the list of voters in the
 * configuration of some nodes, while the cluster runs with the old list. Voters without a
 * record could then make a quorum of the new list, and elect a second leader in epochs
 * that the first one has used.
 *
 * So a voter tells the others what it has promised in its list. A voter that has promised
 * nothing in its own list gives way: it promises nothing for a while, and asks for no
 * promise. Nobody who leads or follows gives way, because one wrong file must not stop a
 * cluster.
 *
 * After a change of the voters, the same messages tell a node the newer list (L22).
 */

#include <string.h>

#include "base/rule.h"
#include "election/election_int.h"

/* How long a voter gives way after each sign of another list. */
#define WAY_US UINT64_C(10000000)

/* True if no quorum of this voter's list can count on a promise of it. A voter whose
 * record was moved to a new list does not know to whom it has promised (R15). */
static bool is_new_to_list(const struct jsl_election *e)
{
	return jsl_election__is_fresh(e) || e->record.promised_to == 0;
}

/* True if voter @id has sent a message with this node's list. */
static bool shares_list(const struct jsl_election *e, uint64_t id)
{
	size_t i = jsl_election__index(e, id);

	return i < e->n_voters && e->voters[i].boot != 0;
}

bool jsl_election__gives_way(const struct jsl_election *e)
{
	return JSL_RULE(R14) && e->now_us < e->way_until_us && is_new_to_list(e) &&
	       !shares_list(e, e->way_to);
}

uint64_t jsl_election__way_deadline(const struct jsl_election *e)
{
	return jsl_election__gives_way(e) ? e->way_until_us : JSL_ELECTION__NEVER;
}

void jsl_election__named(struct jsl_election *e, uint64_t id)
{
	if (!jsl_election__is_voter(e) || id == e->id || shares_list(e, id))
		return;
	e->way_to = id;
	e->way_until_us = e->now_us + WAY_US;
}

static bool is_leading(const struct jsl_election *e)
{
	return jsl_election__role(e) == JSL_ELECTION_LEADING;
}

void jsl_election__tell_voters(struct jsl_election *e, uint64_t to)
{
	struct jsl_election_message *m =
		jsl_election__message(e, JSL_ELECTION_OTHER_VOTERS, to);

	m->role = jsl_election__role(e);
	m->leader = jsl_election_leader(e, e->now_us);
	m->epoch = e->record.promised_epoch;
	m->promised_to = e->record.promised_to;
	memcpy(m->config_hash, e->config_hash, sizeof(m->config_hash));
	/* List 0 is in the configuration of all. */
	for (size_t i = 0; jsl_voter_list_number(e->config_hash) != 0 && i < e->n_voters;
	     i++)
		for (int byte = 0; byte < 8; byte++)
			m->known[i][byte] = (uint8_t)(e->voters[i].id >> (56 - 8 * byte));
}

/* A voter tells its list only once it has adopted it, so the list is committed. */
static void note_newer(struct jsl_election *e, const struct jsl_election_message *m)
{
	struct jsl_voter_list *l = &e->newer;

	*l = (struct jsl_voter_list){0};
	memcpy(l->config_hash, m->config_hash, sizeof(l->config_hash));
	for (; l->n < JSL_ELECTION_VOTERS_MAX; l->n++) {
		uint64_t id = 0;

		for (int byte = 0; byte < 8; byte++)
			id = id << 8 | m->known[l->n][byte];
		if (id <= (l->n > 0 ? l->of[l->n - 1].id : 0))
			break; /* the end: the rest is zero */
		l->of[l->n].id = id;
	}
}

/* After a change of the voters: the older list gives way to the newer one. A voter that
 * has gone tells it, too, because others may still count on its vote. Other nodes
 * only ask: their list may be that of a cluster before a restore (L28). */
static void exchange(struct jsl_election *e, const struct jsl_election_message *m,
		     enum jsl_election__list list)
{
	if (list == JSL_ELECTION__NEWER && m->kind == JSL_ELECTION_OTHER_VOTERS)
		note_newer(e, m);
	else if (list == JSL_ELECTION__NEWER || e->had_vote)
		jsl_election__tell_voters(e, m->from);
}

/* A node whose file has the voters of today asks with a list 0 that never was one. */
static bool may_ask(const struct jsl_election *e, const struct jsl_election_message *m)
{
	return jsl_voter_list_number(e->config_hash) != 0 &&
	       jsl_voter_list_number(m->config_hash) == 0;
}

void jsl_election__other_voters(struct jsl_election *e,
				const struct jsl_election_message *m,
				enum jsl_election__list list)
{
	bool answer = m->kind == JSL_ELECTION_OTHER_VOTERS;
	bool leads = m->kind == JSL_ELECTION_HEARTBEAT ||
		     (answer && m->role == JSL_ELECTION_LEADING);

	if (list != JSL_ELECTION__FOREIGN) {
		exchange(e, m, list);
		return;
	}
	if (m->to != e->id || !jsl_election__is_voter(e) ||
	    e->phase == JSL_ELECTION__WATCH)
		return;
	if (leads && is_leading(e))
		jsl_election__alarm(e, JSL_ELECTION_ALARM_TWO_LISTS, m->from);
	if (answer ? may_ask(e, m) : !jsl_election__is_fresh(e))
		jsl_election__tell_voters(e, m->from);
	if (answer && m->epoch != 0) {
		e->way_to = 0;
		e->way_until_us = e->now_us + WAY_US;
	}
}

/* A voter that joined by gossip and lost its disk does not know that it is one. Without a
 * leader, only the notifications of the others can tell it. */
bool jsl_election__without_list(struct jsl_election *e,
				const struct jsl_election_message *m)
{
	if (m->to != e->id || jsl_voter_list_number(m->config_hash) == 0)
		return false;
	if (m->kind == JSL_ELECTION_LOOK)
		jsl_voter_list_first_hash(
			m->config_hash,
			jsl_election__message(e, JSL_ELECTION_OTHER_VOTERS, m->from)
				->config_hash);
	else if (m->kind == JSL_ELECTION_OTHER_VOTERS)
		note_newer(e, m);
	else
		return false;
	return true;
}
