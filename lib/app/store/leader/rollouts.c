/* SPDX-License-Identifier: BSD-2-Clause */
/* The pending changes of functions; see rollouts.h. */

#include <string.h>

#include "app/store/leader/named_files.h"
#include "app/store/leader/store_int.h"
#include "app/store/objects/changes.h"

static void wake(struct jsl_store *s, const struct jsl_store_rollout *r)
{
	if (r->waiter != NULL && r->ticket == 0)
		jsl_store__park(r->waiter, &s->session.rpcs.woken);
}

/* Restarts the gateway's timeout (S12), which so remains in force for the commit. */
static void keep_alive(struct jsl_store *s, const struct jsl_store_rollout *r)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	JSL_STORE_SET(&reply, pending, true);
	if (r->waiter != NULL && r->ticket == 0 &&
	    r->waiter->from->unacked_bytes <= 2 * JSL_STORE_WINDOW &&
	    JSL_RULE(S40_PENDING))
		jsl_store__reply_part(s, r->waiter, &reply);
}

/* ---- the queues ---- */

struct jsl_store_rollout *jsl_store__next_rollout(const struct jsl_store *s,
						  const char *name, size_t *cursor)
{
	const struct jsl_order *all = &s->session.rollouts.by_name;
	uint64_t key = jsl_state_name_key(&s->state, name);

	*cursor = jsl_max(*cursor, jsl_order_rank(all, key));
	while (jsl_order_key(all, *cursor) == key) {
		struct jsl_store_rollout *r = jsl_order_at(all, (*cursor)++);

		if (strcmp(r->change->name, name) == 0)
			return r;
	}
	return NULL;
}

/* Nobody may delay another client by deploying a name that is still free. */
static bool share_queue(const struct jsl_state *st, const Store__Command *a,
			const Store__Command *b)
{
	if (a->alias != NULL && b->alias != NULL)
		return strcmp(a->alias->name, b->alias->name) == 0;
	return a->alias == NULL && b->alias == NULL &&
	       (a->owner == b->owner || jsl_state_function(st, a->name, 0) != NULL);
}

/* Counts up to @max rollouts that precede @own, which may be NULL, in the queue of @c. */
static size_t count_ahead(const struct jsl_store *s, const struct jsl_store_rollout *own,
			  const Store__Command *c, size_t max)
{
	size_t cursor = 0, n = 0;

	while (n < max && JSL_RULE(S42_QUEUE)) {
		const struct jsl_store_rollout *r =
			jsl_store__next_rollout(s, c->name, &cursor);

		if (r == NULL || r == own)
			break;
		n += share_queue(&s->state, r->change, c);
	}
	return n;
}

bool jsl_store__has_turn(const struct jsl_store *s, const struct jsl_store_rollout *own,
			 const Store__Command *c)
{
	return count_ahead(s, own, c, 1) == 0;
}

static void wake_first(struct jsl_store *s, const char *name)
{
	const struct jsl_store_rollout *r;

	for (size_t cursor = 0; (r = jsl_store__next_rollout(s, name, &cursor)) != NULL;)
		if (jsl_store__has_turn(s, r, r->change))
			wake(s, r);
}

/* ---- lifecycle ---- */

/* A short request may copy the code of a large version. */
static uint64_t bytes_of(const struct jsl_store_waiter *w, const Store__Command *c)
{
	return jsl_max(w->rpc->request.len, c->request.len);
}

static bool admit(struct jsl_store *s, struct jsl_store_waiter *w,
		  const Store__Command *c, struct jsl_store_account *a, bool is_charged)
{
	if (count_ahead(s, NULL, c, JSL_STORE_ROLLOUTS_MAX) == JSL_STORE_ROLLOUTS_MAX) {
		jsl_store__refuse(s, w, STORE__CODE__FULL,
				  "%d changes of the function %s are pending; try again "
				  "when one has finished",
				  JSL_STORE_ROLLOUTS_MAX, c->name);
		return false;
	}
	if (is_charged && JSL_RULE(S40_QUOTA) && !jsl_store__check_quota(s, w, a))
		return false;
	return c->alias != NULL || jsl_store__admit_call(s, w, a, bytes_of(w, c), false);
}

static void charge(struct jsl_store *s, struct jsl_store_rollout *r, bool as_job)
{
	r->is_waiting = as_job;
	r->account->n_tasks++;
	r->account->n_waiting += as_job;
	r->account->this_minute += as_job;
	r->account->call_bytes += r->bytes;
	s->session.tasks.call_bytes += r->bytes;
}

static void stop_waiting(struct jsl_store_rollout *r)
{
	r->account->n_waiting -= r->is_waiting;
	r->is_waiting = false;
}

/* Returns a rollout at the end of the queue of @c, or NULL without memory. */
static struct jsl_store_rollout *enqueue(struct jsl_store *s, const Store__Command *c)
{
	struct jsl_store_rollouts *all = &s->session.rollouts;
	struct jsl_store_rollout *r = jsl_store__alloc(s, 1, sizeof(*r));
	Store__Command change = *c;

	if (r == NULL)
		return NULL;
	if (all->by_name.n == 0)
		all->tick_at = jsl_store__now(s) + JSL_ROLLOUT_TICK_MS;
	change.has_request = false;
	change.has_owner = true;
	r->change = jsl_store__need(s, jsl_store_copy(&change.base));
	if (r->change != NULL &&
	    jsl_store__ok(s, jsl_order_add(&all->by_name,
					   jsl_state_name_key(&s->state, c->name), r)))
		return r;
	jsl_store_release(r->change);
	free(r);
	return NULL;
}

bool jsl_store__rollout_open(struct jsl_store *s, struct jsl_store_waiter *w,
			     const Store__Command *c, bool is_charged)
{
	struct jsl_store_account *a = jsl_store__account(s, w->caller->key);
	struct jsl_store_rollout *r;

	if (a == NULL || !admit(s, w, c, a, is_charged) || (r = enqueue(s, c)) == NULL)
		return false;
	w->rollout = r;
	r->waiter = w;
	r->account = a;
	r->edition = s->state.edition;
	r->bytes = bytes_of(w, c);
	charge(s, r, is_charged);
	keep_alive(s, r);
	return true;
}

/* @r has left its queue. */
static void free_rollout(struct jsl_store *s, struct jsl_store_rollout *r)
{
	if (r->waiter != NULL)
		r->waiter->rollout = NULL;
	for (size_t i = 0; i < r->n_candidates; i++)
		jsl_store__candidate_free(r->candidates[i]);
	stop_waiting(r);
	s->session.tasks.call_bytes -= r->bytes;
	r->account->call_bytes -= r->bytes;
	r->account->n_tasks--;
	jsl_store__account_collect(s, r->account);
	jsl_store__unpin_files(s, &r->pins);
	jsl_store_release(r->change);
	free(r);
}

static void drop_candidates(struct jsl_store *s, struct jsl_store_rollout *r)
{
	for (size_t i = 0; i < r->n_candidates; i++) {
		jsl_store__candidate_withdraw(s, r->candidates[i]);
		jsl_store__candidate_free(r->candidates[i]);
	}
	r->n_candidates = 0;
}

static void end(struct jsl_store *s, struct jsl_store_rollout *r)
{
	const char *name = r->change->name;

	drop_candidates(s, r);
	jsl_order_remove(&s->session.rollouts.by_name,
			 jsl_state_name_key(&s->state, name), r);
	wake_first(s, name);
	s->session.volumes.has_news |= r->volume != 0;
	free_rollout(s, r);
}

void jsl_store__rollout_leave(struct jsl_store *s, struct jsl_store_waiter *w)
{
	struct jsl_store_rollout *r = jsl_steal(&w->rollout);

	if (r == NULL)
		return;
	r->waiter = NULL;
	if (r->ticket == 0 || !JSL_RULE(S40_COMMIT))
		end(s, r);
}

void jsl_store__rollouts_close(struct jsl_store *s)
{
	struct jsl_order *all = &s->session.rollouts.by_name;

	for (size_t i = 0; i < all->n; i++)
		free_rollout(s, jsl_order_at(all, i));
	jsl_order_deinit(all);
}

/* ---- candidates ---- */

/* Takes @fresh, and returns it or an equal candidate, which then leaves @r. */
static struct jsl_store_candidate *reuse(struct jsl_store_rollout *r,
					 struct jsl_store_candidate *fresh)
{
	for (size_t i = 0; i < r->n_candidates; i++) {
		struct jsl_store_candidate *started = r->candidates[i];

		if (jsl_store__candidate_equals(started, fresh)) {
			r->candidates[i] = r->candidates[--r->n_candidates];
			jsl_store__candidate_free(fresh);
			return started;
		}
	}
	return fresh;
}

void jsl_store__rollout_start(struct jsl_store *s, struct jsl_store_rollout *r,
			      const struct jsl_store_revision *revisions, size_t n)
{
	struct jsl_store_candidate *wanted[JSL_STORE_CANDIDATES_MAX];
	size_t n_wanted = 0;

	for (size_t i = 0; i < n; i++) {
		struct jsl_store_candidate *c =
			jsl_store__candidate_new(s, &revisions[i]);

		if (c != NULL)
			wanted[n_wanted++] = reuse(r, c);
	}
	drop_candidates(s, r); /* first, so that their successors have room */
	for (size_t i = 0; i < n_wanted; i++) {
		r->candidates[r->n_candidates++] = wanted[i];
		jsl_store__candidate_offer(s, wanted[i]);
	}
}

const struct jsl_store_candidate *
jsl_store__rollout_find(const struct jsl_store_rollout *r,
			enum jsl_rollout_outcome outcome)
{
	for (size_t i = 0; i < r->n_candidates; i++)
		if (jsl_rollout_outcome(&r->candidates[i]->core) == outcome)
			return r->candidates[i];
	return NULL;
}

bool jsl_store__rollout_is_decided(const struct jsl_store_rollout *r)
{
	return jsl_store__rollout_find(r, JSL_ROLLOUT_FAILED) != NULL ||
	       (jsl_store__rollout_find(r, JSL_ROLLOUT_WAITING) == NULL &&
		jsl_store__rollout_find(r, JSL_ROLLOUT_STARTING) == NULL);
}

/* ---- events ---- */

/* Acts on an event of the candidates of @r. */
static void follow_up(struct jsl_store *s, struct jsl_store_rollout *r)
{
	for (size_t i = 0; i < r->n_candidates; i++)
		jsl_store__candidate_offer(s, r->candidates[i]);
	if (jsl_store__rollout_find(r, JSL_ROLLOUT_STARTING) != NULL)
		stop_waiting(r);
	if (r->n_candidates > 0 && jsl_store__rollout_is_decided(r))
		wake(s, r);
}

void jsl_store__rollouts_report(struct jsl_store *s, uint64_t worker,
				const Store__CandidateReport *report)
{
	const struct jsl_order *all = &s->session.rollouts.by_name;

	for (size_t i = 0; i < all->n; i++) {
		struct jsl_store_rollout *r = jsl_order_at(all, i);

		for (size_t k = 0; k < r->n_candidates; k++) {
			if (r->candidates[k]->id != report->id)
				continue;
			jsl_store__candidate_report(s, r->candidates[k], worker, report);
			follow_up(s, r);
			return;
		}
	}
}

void jsl_store__rollouts_link(struct jsl_store *s, uint64_t worker, bool up)
{
	const struct jsl_order *all = &s->session.rollouts.by_name;

	for (size_t i = 0; i < all->n; i++) {
		struct jsl_store_rollout *r = jsl_order_at(all, i);

		for (size_t k = 0; k < r->n_candidates; k++)
			jsl_rollout_link(&r->candidates[k]->core, worker, up);
		follow_up(s, r);
	}
}

/* A rollout that still waits for its turn needs to know only of an abort. */
static bool is_affected(const struct jsl_state *st, const struct jsl_store_rollout *r,
			const struct jsl_state_effect *e)
{
	uint64_t key = e->owner != NULL ? e->owner->key->number : e->revoked;
	const Store__Changes *changes;

	if (key != 0)
		return key == r->owner || key == r->change->owner;
	if (e->n_touched == 0)
		return false;
	changes = jsl_changes_of(st, r->change->name);
	return changes->superseded_in > r->edition ||
	       (changes->changed_in != r->changed_in && r->n_candidates > 0);
}

void jsl_store__rollouts_applied(struct jsl_store *s, const struct jsl_state_effect *e)
{
	const struct jsl_order *all = &s->session.rollouts.by_name;

	for (size_t i = all->n; i-- > 0;) {
		struct jsl_store_rollout *r = jsl_order_at(all, i);

		if (r->ticket <= s->outbox.done_ticket)
			r->ticket = 0;
		if (r->ticket == 0 && r->waiter == NULL)
			end(s, r);
		else if (is_affected(&s->state, r, e))
			wake(s, r);
	}
}

uint64_t jsl_store__rollouts_due(const struct jsl_store *s)
{
	const struct jsl_store_rollouts *all = &s->session.rollouts;

	return all->by_name.n > 0 ? all->tick_at : UINT64_MAX;
}

void jsl_store__rollouts_advance(struct jsl_store *s)
{
	struct jsl_store_rollouts *all = &s->session.rollouts;

	if (jsl_store__now(s) < jsl_store__rollouts_due(s))
		return;
	all->tick_at = jsl_store__now(s) + JSL_ROLLOUT_TICK_MS;
	for (size_t i = 0; i < all->by_name.n; i++) {
		struct jsl_store_rollout *r = jsl_order_at(&all->by_name, i);

		for (size_t k = 0; k < r->n_candidates; k++)
			jsl_rollout_tick(&r->candidates[k]->core);
		follow_up(s, r);
		keep_alive(s, r);
	}
}
