/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_ROLLOUTS_H
#define JSL_STORE_LEADER_ROLLOUTS_H

/*
 * The pending changes of functions. A rollout belongs to an open RPC, and ends with it,
 * so a session stores nothing: the gateway repeats the RPC to the next leader (S12).
 *
 * S42. The rollouts of a function take turns in the order of their arrival, and so do the
 * moves of each alias. This module only wakes an RPC when its turn has come, when its
 * candidates have an outcome, or when its function or its API key has changed.
 * api/releases.h then decides again from the present state.
 */

#include "app/store/leader/accounts.h"
#include "app/store/leader/candidates.h"

#define JSL_STORE_ROLLOUTS_MAX	 256 /* that wait in one queue */
#define JSL_STORE_CANDIDATES_MAX (1 + JSL_STORE_ALIASES_MAX)

struct jsl_store_rollout {
	struct jsl_store_waiter *waiter;   /* NULL: its RPC has ended during the commit */
	struct jsl_store_account *account; /* of the caller */
	Store__Command *change;		   /* owned; without its request */
	uint64_t edition;		   /* of the state at its arrival */
	uint64_t ticket; /* of its command while that is in the outbox, or 0 */
	/* The state when its RPC was last served: */
	uint64_t changed_in;
	uint64_t owner; /* of the function after the change */
	Store__Limits owner_limits;
	bool owner_has_hosting;
	uint64_t volume;	/* the id of the volume that it would mount, or 0 */
	uint64_t volume_ticket; /* of the command that has added this record, or 0 */
	struct jsl_store_candidate *candidates[JSL_STORE_CANDIDATES_MAX];
	size_t n_candidates;
	struct jsl_holds pins; /* S26 */
	uint64_t bytes;	       /* of its request, which count like a call (S22) */
	bool is_waiting;       /* it counts against that quota (S14) */
};

struct jsl_store_rollouts {
	struct jsl_order by_name; /* and by arrival */
	struct jsl_list waiters;
	uint64_t n_ids; /* of candidates so far */
	uint64_t tick_at;
};

/** True if no rollout precedes the change @c, whose rollout is @own or NULL. */
bool jsl_store__has_turn(const struct jsl_store *s, const struct jsl_store_rollout *own,
			 const Store__Command *c);
/** The next rollout of the function @name, or NULL. *@cursor is 0 at first. */
struct jsl_store_rollout *jsl_store__next_rollout(const struct jsl_store *s,
						  const char *name, size_t *cursor);

/**
 * Queues the change @c as w->rollout. If it @is_charged, it counts against the quotas
 * like a job. Returns false if @w is refused.
 */
bool jsl_store__rollout_open(struct jsl_store *s, struct jsl_store_waiter *w,
			     const Store__Command *c, bool is_charged);
/** Ends the rollout of @w, if it has one. A command in the outbox keeps its candidates.
 */
void jsl_store__rollout_leave(struct jsl_store *s, struct jsl_store_waiter *w);

/** Starts candidates for the @n @revisions. It keeps those that @r has for them already.
 */
void jsl_store__rollout_start(struct jsl_store *s, struct jsl_store_rollout *r,
			      const struct jsl_store_revision *revisions, size_t n);
/** The first candidate of @r with @outcome, or NULL. */
const struct jsl_store_candidate *
jsl_store__rollout_find(const struct jsl_store_rollout *r,
			enum jsl_rollout_outcome outcome);
/** True if a candidate has failed, or if no candidate is still to start. */
bool jsl_store__rollout_is_decided(const struct jsl_store_rollout *r);

/* ---- for the session ---- */

void jsl_store__rollouts_report(struct jsl_store *s, uint64_t worker,
				const Store__CandidateReport *report);
void jsl_store__rollouts_link(struct jsl_store *s, uint64_t worker, bool up);
/** Call this after the workers were sent the endpoints that a command has changed. */
void jsl_store__rollouts_applied(struct jsl_store *s, const struct jsl_state_effect *e);
void jsl_store__rollouts_advance(struct jsl_store *s);
uint64_t jsl_store__rollouts_due(const struct jsl_store *s);
/** Sends nothing, because the next leader may still apply a commit. */
void jsl_store__rollouts_close(struct jsl_store *s);

#endif
