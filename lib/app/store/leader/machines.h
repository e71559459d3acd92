/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_MACHINES_H
#define JSL_STORE_LEADER_MACHINES_H

/*
 * Keeps the records of machines in step with the peers (M1), gives out the ids of new
 * ones (M2), and changes the voters (M4). Each step follows from the records and the
 * reports, so any leader can continue. All nodes get the records after each change.
 */

#include "app/store/leader/nodes.h"
#include "app/store/model/machines.h"
#include "app/store/state/state.h"

struct jsl_store_machines {
	uint64_t voters[JSL_ELECTION_VOTERS_MAX];
	size_t n_voters;
	uint64_t ticket;	 /* of the last PUT_MACHINES */
	struct jsl_list waiters; /* RPCs */
	bool has_news;
	bool is_stale;	  /* the nodes lack a change */
	uint64_t look_at; /* while a change is under way; otherwise 0 */
};

/** The lowest id above @id of a record, a voter, a peer or a volume's worker; or 0. */
uint64_t jsl_store__next_machine(const struct jsl_store *s, uint64_t id);
struct jsl_machine_facts jsl_store__machine_facts(const struct jsl_store *s, uint64_t id);
/** The record of @id, or a new one. It borrows its texts. */
Store__Machine jsl_store__machine_record(const struct jsl_store *s, uint64_t id);
struct jsl_machine_step jsl_store__machine_step(struct jsl_store *s);
/** True while the last step is unfinished, even if its list of voters is in effect. */
bool jsl_store__is_changing_voters(const struct jsl_store *s);

/** False while the last change of the records is not applied. */
bool jsl_store__may_put_machines(const struct jsl_store *s);
void jsl_store__put_machines(struct jsl_store *s, struct jsl_machines_draft *d);

/** Sends @m to @n, with the machines as that node may see them. */
void jsl_store__send_with_machines(struct jsl_store *s, const struct jsl_store_node *n,
				   Store__Message m);

/** Takes the reports out of @m. NULL stands for the loss of the link to @n. */
void jsl_store__take_machine(struct jsl_store *s, struct jsl_store_node *n,
			     Store__Message *m);
void jsl_store__take_claim(struct jsl_store *s, const struct jsl_store_node *n,
			   const Store__Claim *claim);
void jsl_store__machines_set_voters(struct jsl_store *s,
				    const struct jsl_service_voters *voters);
void jsl_store__machines_applied(struct jsl_store *s, const struct jsl_state_effect *e);
void jsl_store__machines_advance(struct jsl_store *s);
uint64_t jsl_store__machines_due(const struct jsl_store *s);

#endif
