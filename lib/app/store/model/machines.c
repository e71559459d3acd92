/* SPDX-License-Identifier: BSD-2-Clause */
/* The records of machines; see machines.h. */

#include <string.h>

#include <jsl/addr.h>

#include "app/store/model/machines.h"
#include "base/rule.h"
#include "base/util.h"

Store__Machine *jsl_machine_find(const Store__Machines *all, uint64_t id)
{
	for (size_t i = 0; all != NULL && i < all->n_of; i++)
		if (all->of[i]->id == id)
			return all->of[i];
	return NULL;
}

Store__Machine *jsl_machine_of_claimant(const Store__Machines *all,
					ProtobufCBinaryData claimant)
{
	for (size_t i = 0; all != NULL && i < all->n_of; i++)
		if (all->of[i]->has_claimant &&
		    all->of[i]->state <= JSL_MACHINE_STATE(DRAINED) &&
		    jsl_store_same(all->of[i]->claimant, claimant))
			return all->of[i];
	return NULL;
}

Store__Invitation *jsl_invitation_find(const Store__Machines *all, uint32_t id)
{
	for (size_t i = 0; all != NULL && i < all->n_invitations; i++)
		if (all->invitations[i]->id == id)
			return all->invitations[i];
	return NULL;
}

size_t jsl_machines_voters(const Store__Machines *all,
			   uint64_t ret_ids[JSL_ELECTION_VOTERS_MAX])
{
	size_t n = all != NULL ? jsl_min(all->n_voters, JSL_ELECTION_VOTERS_MAX) : 0;

	for (size_t i = 0; i < n; i++)
		ret_ids[i] = all->voters[i];
	return n;
}

static bool is_sound(const Store__Machine *m, uint64_t previous_id)
{
	return m->id > previous_id && m->id < UINT64_MAX &&
	       (unsigned)m->state <= JSL_MACHINE_STATE(REMOVED) &&
	       m->claimant.len <= JSL_STORE_HASH_LEN &&
	       (m->address == NULL || strlen(m->address) < JSL_ADDR_STR_MAX);
}

bool jsl_machines_are_sound(const Store__Machines *all)
{
	if (all->n_of > JSL_MACHINES_MAX || all->n_invitations > JSL_INVITATIONS_MAX ||
	    all->wanted_voters > JSL_ELECTION_VOTERS_MAX || all->revision > INT64_MAX ||
	    jsl_max(all->last_peer, all->last_gateway) > INT64_MAX)
		return false;
	for (size_t i = 0; i < all->n_invitations; i++)
		if (all->invitations[i]->key.len != JSL_INVITATION_KEY_LEN)
			return false;
	for (size_t i = 0; i < all->n_of; i++)
		if (!is_sound(all->of[i], i > 0 ? all->of[i - 1]->id : 0))
			return false;
	return true;
}

/* ---- changes ---- */

void jsl_machines_draft(struct jsl_machines_draft *d, const Store__Machines *now,
			uint64_t wall_ms)
{
	static const Store__Machines none = STORE__MACHINES__INIT;

	if (now == NULL)
		now = &none;
	d->all = *now;
	d->all.revision++;
	d->all.of = d->machines;
	d->all.invitations = d->invitations;
	d->all.n_invitations = 0;
	for (size_t i = 0; i < now->n_of; i++)
		d->machines[i] = now->of[i];
	for (size_t i = 0; i < now->n_invitations; i++)
		if (now->invitations[i]->expires > wall_ms || !JSL_RULE(M2_EXPIRY))
			d->invitations[d->all.n_invitations++] = now->invitations[i];
}

void jsl_machines_drop(struct jsl_machines_draft *d, uint64_t id)
{
	size_t n = 0;

	for (size_t i = 0; i < d->all.n_of; i++)
		if (d->machines[i]->id != id)
			d->machines[n++] = d->machines[i];
	d->all.n_of = n;
}

bool jsl_machines_put(struct jsl_machines_draft *d, Store__Machine *m)
{
	size_t at;

	jsl_machines_drop(d, m->id);
	if (d->all.n_of == JSL_MACHINES_MAX)
		return false;
	for (at = d->all.n_of++; at > 0 && d->machines[at - 1]->id > m->id; at--)
		d->machines[at] = d->machines[at - 1];
	d->machines[at] = m;
	return true;
}

void jsl_machines_drop_invitation(struct jsl_machines_draft *d, uint32_t id)
{
	size_t n = 0;

	for (size_t i = 0; i < d->all.n_invitations; i++)
		if (d->invitations[i]->id != id)
			d->invitations[n++] = d->invitations[i];
	d->all.n_invitations = n;
}

bool jsl_machines_put_invitation(struct jsl_machines_draft *d, Store__Invitation *i)
{
	jsl_machines_drop_invitation(d, i->id);
	if (d->all.n_invitations == JSL_INVITATIONS_MAX)
		return false;
	d->invitations[d->all.n_invitations++] = i;
	return true;
}

/* ---- the voters ---- */

/* Each id is 0 if there is no such machine. */
struct census {
	size_t n_voters, n_candidates;
	uint64_t candidate; /* for a vote */
	uint64_t successor; /* for the leader */
	uint64_t departing; /* ready for the rest of its removal, preferably a voter */
	bool departing_votes, has_removal, leader_leaves;
};

static void count(struct census *c, const struct jsl_machine_facts *m)
{
	bool is_usable = m->is_up && m->state == JSL_MACHINE_STATE(ACTIVE);
	bool is_lost = m->state == JSL_MACHINE_STATE(LOST);
	bool is_removing = m->state == JSL_MACHINE_STATE(REMOVING);

	c->n_voters += m->votes;
	c->has_removal |= is_lost || is_removing;
	c->leader_leaves |= m->leads && m->state >= JSL_MACHINE_STATE(DRAINED);
	if (is_usable && m->votes)
		c->successor = m->id;
	if (is_usable && !m->votes && m->is_managed) {
		c->candidate = m->id;
		c->n_candidates++;
	}
	if ((is_lost || (is_removing && (!m->has_work || !JSL_RULE(M6_EMPTY)))) &&
	    !c->departing_votes) {
		c->departing = m->id;
		c->departing_votes = m->votes;
	}
}

/*
 * A voter is removed before its successor is added, which could otherwise be needed for a
 * majority at once. One voter never becomes two for good, because two stop at any
 * failure.
 */
struct jsl_machine_step jsl_machines_next_step(const struct jsl_machine_facts *facts,
					       size_t n, uint32_t wanted_voters)
{
	struct census c = {0};
	bool lacks_voter;

	for (size_t i = 0; i < n; i++)
		count(&c, &facts[i]);
	lacks_voter = c.n_voters < wanted_voters &&
		      (c.n_voters > 1 || c.n_candidates > 1 || !JSL_RULE(M4_PAIR));
	if (c.departing_votes && c.n_voters > 1)
		return (struct jsl_machine_step){JSL_MACHINE_REMOVE_VOTER, c.departing};
	if ((c.departing_votes || lacks_voter) && c.candidate != 0)
		return (struct jsl_machine_step){JSL_MACHINE_ADD_VOTER, c.candidate};
	if (c.departing != 0 && !c.departing_votes)
		return (struct jsl_machine_step){JSL_MACHINE_FINISH, c.departing};
	if (c.leader_leaves && c.successor != 0)
		return (struct jsl_machine_step){JSL_MACHINE_LEAD, c.successor};
	if (wanted_voters != 0 && c.n_voters >= wanted_voters && !c.has_removal)
		return (struct jsl_machine_step){.action = JSL_MACHINE_SETTLE};
	return (struct jsl_machine_step){.action = JSL_MACHINE_WAIT};
}
