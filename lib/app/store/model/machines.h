/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_MACHINES_H
#define JSL_STORE_MODEL_MACHINES_H

/*
 * The records of machines and invitations (M1), and the next change of the voters that
 * they call for (M4). A pointer to the records may be NULL, because most clusters have
 * none.
 */

#include <jsl/election.h>

#include "app/store/model/codec.h"

#define JSL_MACHINE_STATE(state) STORE__MACHINE__STATE__##state

#define JSL_MACHINES_MAX       1000 /* records, including those of removed machines */
#define JSL_MACHINES_VOTERS    3    /* of a cluster that grows by invitations */
#define JSL_INVITATIONS_MAX    24
#define JSL_INVITATION_KEY_LEN 16
#define JSL_INVITATION_MS      3600000

/* The lookups return NULL if there is no such record. */
Store__Machine *jsl_machine_find(const Store__Machines *all, uint64_t id);
/** The machine that has enrolled as @claimant, unless it is being or has been removed. */
Store__Machine *jsl_machine_of_claimant(const Store__Machines *all,
					ProtobufCBinaryData claimant);
Store__Invitation *jsl_invitation_find(const Store__Machines *all, uint32_t id);

/** True if @m, which may be NULL, gives its work to other machines. */
static inline bool jsl_machine_is_leaving(const Store__Machine *m)
{
	return m != NULL && m->state >= JSL_MACHINE_STATE(DRAINED);
}

/** True if @m, which may be NULL, must serve nothing. */
static inline bool jsl_machine_is_removed(const Store__Machine *m)
{
	return m != NULL && m->state >= JSL_MACHINE_STATE(LOST);
}

/** The voters, as the leader has sent them with @all. Returns their number. */
size_t jsl_machines_voters(const Store__Machines *all,
			   uint64_t ret_ids[JSL_ELECTION_VOTERS_MAX]);

/** True if a state may keep @all. */
bool jsl_machines_are_sound(const Store__Machines *all);

/* ---- changes ---- */

/** The next revision. It borrows its records. */
struct jsl_machines_draft {
	Store__Machines all;
	Store__Machine *machines[JSL_MACHINES_MAX];
	Store__Invitation *invitations[JSL_INVITATIONS_MAX];
};

/** Begins with @now, but without the invitations that have expired at @wall_ms. */
void jsl_machines_draft(struct jsl_machines_draft *d, const Store__Machines *now,
			uint64_t wall_ms);

/* These add a record or replace the one with its id. They return false without space. */
bool jsl_machines_put(struct jsl_machines_draft *d, Store__Machine *m);
bool jsl_machines_put_invitation(struct jsl_machines_draft *d, Store__Invitation *i);

void jsl_machines_drop(struct jsl_machines_draft *d, uint64_t id);
void jsl_machines_drop_invitation(struct jsl_machines_draft *d, uint32_t id);

/* ---- the voters ---- */

/** What the leader knows about a voter, or about a machine with a record. */
struct jsl_machine_facts {
	uint64_t id;
	Store__Machine__State state;
	bool is_managed, is_up, votes, leads;
	bool has_work; /* volumes, or instances that are awake */
};

struct jsl_machine_step {
	enum jsl_machine_action {
		JSL_MACHINE_WAIT,
		JSL_MACHINE_ADD_VOTER,
		JSL_MACHINE_REMOVE_VOTER,
		JSL_MACHINE_LEAD,
		JSL_MACHINE_FINISH, /* its removal */
		JSL_MACHINE_SETTLE, /* the cluster has the wanted voters */
	} action;
	uint64_t id;
};

/** The next step for the @n machines, which are sorted by their ids. */
struct jsl_machine_step jsl_machines_next_step(const struct jsl_machine_facts *facts,
					       size_t n, uint32_t wanted_voters);

#endif
