/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * From a validated change to its commit; see releases.h. Begin with jsl_store__propose()
 * and roll_out() at the end of this file, which show a release from top to bottom.
 */

#include <inttypes.h>
#include <string.h>

#include "app/store/api/clones.h"
#include "app/store/api/commands.h"
#include "app/store/api/releases.h"
#include "app/store/api/replies.h"
#include "app/store/api/rollout_views.h"
#include "app/store/leader/named_files.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/limits.h"
#include "app/store/objects/aliases.h"
#include "app/store/objects/changes.h"
#include "app/store/objects/versions.h"
#include "app/store/objects/volumes.h"
#include "app/store/state/endpoint.h"
#include "base/cleanup.h"

/* ---- aborts (S42) ---- */

/* A repeated RPC may have been pending at an earlier leader. */
static bool is_superseded(const struct jsl_state *st, const struct jsl_store_waiter *w)
{
	uint64_t superseded_in = jsl_changes_of(st, w->rpc->name)->superseded_in;

	if (w->rollout != NULL)
		return superseded_in > w->rollout->edition;
	return w->rpc->repeated && w->rpc->edition != 0 &&
	       superseded_in > w->rpc->edition && JSL_RULE(S42_REPEAT);
}

static bool has_lost_right(const struct jsl_state *st, const struct jsl_store_waiter *w)
{
	const struct jsl_store_rollout *r = w->rollout;
	const struct jsl_state_owner *owner = jsl_order_get(&st->owners, r->owner);

	return w->caller->key->submit_only || owner == NULL ||
	       (r->owner_has_hosting && !jsl_endpoint_has_hosting(owner)) ||
	       jsl_limits_are_tighter(owner->key->limits, &r->owner_limits);
}

bool jsl_store__change_is_open(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const char *name = w->rpc->name;
	struct jsl_state_effect effect;

	if (w->rollout != NULL && w->rollout->ticket != 0)
		return false;
	if (jsl_changes_is_repeat(&s->state, name, w->owner, w->rpc->id, &effect))
		jsl_store__reply_effect(s, w, &effect);
	else if (is_superseded(&s->state, w))
		jsl_store__refuse(s, w, STORE__CODE__SUPERSEDED,
				  "this change was not stored, because a later request "
				  "has changed or deleted the function %s; check the "
				  "function, and repeat the change if you still need it",
				  name);
	else if (w->rollout != NULL && has_lost_right(&s->state, w) &&
		 JSL_RULE(S42_RIGHTS))
		jsl_store__refuse(s, w, STORE__CODE__SUPERSEDED,
				  "this change was not stored, because an administrator "
				  "has restricted the API key that owns the function %s; "
				  "repeat the change",
				  name);
	else
		return true;
	return false;
}

/* True if the @pending change would overwrite what the command @later sets. */
static bool would_undo(const struct jsl_state *st, const Store__Command *pending,
		       const Store__Command *later)
{
	struct jsl_settings first, second, again;

	if (pending->alias != NULL && later->alias != NULL)
		return strcmp(pending->alias->name, later->alias->name) == 0;
	if (pending->settings != NULL && pending->settings->has_volume_mb &&
	    later->settings != NULL && later->settings->has_volume_mb &&
	    pending->settings->volume_mb != later->settings->volume_mb)
		return true;
	jsl_settings_merge(jsl_state_settings(st, later->name), later->settings, &first);
	jsl_settings_merge(&first.settings, pending->settings, &second);
	jsl_settings_merge(&second.settings, later->settings, &again);
	return again.changed;
}

/* For a command that skips the queue. A version without a rollout has had a trial, which
 * may have begun before the pending changes, so it is not later than they are. */
static bool overtakes_conflict(const struct jsl_store *s, const Store__Command *c)
{
	const struct jsl_store_rollout *r;

	if (c->has_request || !JSL_RULE(S42_UNDO))
		return false;
	for (size_t cursor = 0;
	     (r = jsl_store__next_rollout(s, c->name, &cursor)) != NULL;)
		if (would_undo(&s->state, r->change, c))
			return true;
	return false;
}

/* ---- the revisions that must start (S40) ---- */

struct revisions {
	struct jsl_store_revision of[JSL_STORE_CANDIDATES_MAX];
	size_t n;
	struct jsl_settings settings;
};

static void add_revision(struct revisions *to, const struct jsl_store_proposal *p,
			 struct jsl_store_revision revision)
{
	revision.owner = p->owner;
	revision.settings = &to->settings.settings;
	revision.volume = p->command.volume;
	if (jsl_store__has_instances(&revision))
		to->of[to->n++] = revision;
}

static struct jsl_store_revision revision_of(const struct jsl_state_version *v)
{
	return (struct jsl_store_revision){
		.meta = *v->meta, .request = v->request, .replaces = v->meta->number};
}

/* A new alias has no callers yet. */
static void list_for_alias(const struct jsl_state *st, const struct jsl_store_proposal *p,
			   struct revisions *to)
{
	const Store__Command *c = &p->command;
	const struct jsl_state_version *from =
		jsl_aliases_version(st, c->name, c->alias->name);
	struct jsl_store_revision revision =
		revision_of(jsl_state_function(st, c->name, c->alias->version));

	if (from == NULL || from->meta->version == c->alias->version)
		return;
	jsl_settings_merge(jsl_state_settings(st, c->name), NULL, &to->settings);
	revision.meta.aliases = (Store__Alias **)&c->alias;
	revision.meta.n_aliases = 1;
	revision.replaces = from->meta->number;
	revision.only_if_serving = true;
	add_revision(to, p, revision);
}

/* The newest version comes first. It is checked even if nothing changes, so that the
 * reply to a deployment always tells whether the function starts. */
static void list_for_deployment(const struct jsl_state *st,
				const struct jsl_store_proposal *p, struct revisions *to)
{
	const Store__Command *c = &p->command;
	const struct jsl_state_version *v = jsl_state_function(st, c->name, 0);
	const Store__Settings *now = jsl_state_settings(st, c->name);

	jsl_state_next_settings(st, c, &to->settings);
	if (v == NULL || jsl_state_adds_version(st, c)) {
		struct jsl_store_revision revision = {
			.meta = jsl_state_next_version(st, c, JSL_STORE_FORMAT_0_4),
			.request = p->request,
			.replaces = v != NULL ? v->meta->number : 0,
		};

		add_revision(to, p, revision);
	} else {
		add_revision(to, p, revision_of(v));
		v = jsl_state_older(st, v);
	}
	if (to->settings.settings.soft_revisions == now->soft_revisions)
		return; /* the variables stay as they are */
	for (; v != NULL; v = jsl_state_older(st, v))
		if (v->meta->n_aliases > 0 && JSL_RULE(S40_ALIASES))
			add_revision(to, p, revision_of(v));
}

/* W29. True if @p only pauses a background service, whose candidate would take work. */
static bool only_pauses(struct jsl_store *s, const struct jsl_store_proposal *p,
			const Store__Settings *next)
{
	const Store__Command *c = &p->command;
	const struct jsl_state_version *v = jsl_state_function(&s->state, c->name, 0);
	jsl_autounref struct jsl_blob *paused = NULL;
	Store__Request request;

	if (v == NULL || !v->request->background || !c->has_request ||
	    next->revision != jsl_state_settings(&s->state, c->name)->revision)
		return false;
	request = *v->request;
	JSL_STORE_SET(&request, min_instances, 0);
	paused = jsl_store__need(s, jsl_store_pack(&request.base));
	return paused != NULL && jsl_store_same(jsl_store_bytes(paused), c->request);
}

/* ---- the commit ---- */

static bool is_forced(const struct jsl_store_waiter *w, const Store__Command *c)
{
	return c->force || w->rpc->force;
}

/* True if @c is refused, or would change neither a version, a setting nor an alias. */
static bool is_settled(const struct jsl_state *st, const Store__Command *c,
		       struct jsl_state_effect *ret_effect)
{
	if (c->alias != NULL)
		return jsl_aliases_is_settled(st, c, ret_effect);
	return jsl_state_is_settled(st, c, ret_effect);
}

/* A change without any effect needs no room, and gets its reply at once. */
static void append(struct jsl_store *s, struct jsl_store_waiter *w, Store__Command *c,
		   uint64_t cost)
{
	struct jsl_state_effect effect;

	if (!c->supersedes && c->n_adoptions == 0 && is_settled(&s->state, c, &effect)) {
		effect.restored = c->restored;
		jsl_store__reply_effect(s, w, &effect);
		return;
	}
	jsl_store__append_for(s, w, c, cost);
	if (w->rollout != NULL && !w->replied)
		w->rollout->ticket = s->outbox.last_ticket;
}

static void commit(struct jsl_store *s, struct jsl_store_waiter *w,
		   const struct jsl_store_proposal *p)
{
	Store__Adoption each[JSL_STORE_CANDIDATES_MAX], *list[JSL_STORE_CANDIDATES_MAX];
	const struct jsl_store_rollout *r = w->rollout;
	Store__Command c = p->command;
	Store__Basis basis;

	if (r != NULL || jsl_store_is_clone(w->rpc) ||
	    (jsl_store_is_merge(w->rpc) && c.has_request)) {
		basis = jsl_changes_basis(&s->state, c.name, p->owner);
		c.basis = &basis;
	}
	if (is_forced(w, &c) || jsl_state_is_transfer(&s->state, &c) ||
	    (r == NULL && overtakes_conflict(s, &c)))
		JSL_STORE_SET(&c, supersedes, true);
	c.adoptions = list;
	for (size_t i = 0; r != NULL && i < r->n_candidates; i++) {
		store__adoption__init(&each[i]);
		each[i].number = r->candidates[i]->endpoint->number;
		each[i].rollout = r->candidates[i]->id;
		list[c.n_adoptions++] = &each[i];
	}
	append(s, w, &c, p->cost);
}

/* ---- the rollout ---- */

/* The trial that follows is charged in place of the rollout. */
static void refuse_unplaced(struct jsl_store *s, struct jsl_store_waiter *w,
			    const struct jsl_store_candidate *c)
{
	struct jsl_store_account *a = w->rollout->account;

	a->this_minute -= jsl_min(a->this_minute, 1);
	jsl_store__refuse(s, w, STORE__CODE__NO_ROLLOUT,
			  "the function could not be started: %s",
			  jsl_store__obstacle(c));
}

/* V2: a trial in a slot cannot stand in for a start with the volume. */
static void refuse_without_worker(struct jsl_store *s, struct jsl_store_waiter *w,
				  const struct jsl_store_candidate *c)
{
	jsl_store__refuse(
		s, w, STORE__CODE__VOLUME_UNAVAILABLE,
		"the function could not be started on worker %" PRIu64
		", which has its volume, so nothing was changed: %s",
		c->endpoint->volume->worker,
		c->core.n_workers > 0
			? jsl_store__obstacle(c)
			: "that worker is stopping, or lacks the JDK, the memory "
			  "or a setting that this version needs");
}

/*
 * Returns false after a refusal. An older version has started before, so only a
 * deployment insists on a candidate.
 */
static bool check_candidates(struct jsl_store *s, struct jsl_store_waiter *w,
			     const struct jsl_store_proposal *p)
{
	const struct jsl_store_candidate *failed =
		jsl_store__rollout_find(w->rollout, JSL_ROLLOUT_FAILED);
	const struct jsl_store_candidate *unplaced =
		jsl_store__rollout_find(w->rollout, JSL_ROLLOUT_UNPLACED);
	bool adds_version =
		p->command.has_request && jsl_state_adds_version(&s->state, &p->command);

	if (failed != NULL)
		jsl_store__refuse_start(s, w, failed);
	else if (unplaced != NULL && p->command.volume != NULL)
		refuse_without_worker(s, w, unplaced);
	else if (unplaced != NULL && unplaced->endpoint->background)
		jsl_store__refuse(
			s, w, STORE__CODE__NO_WORKER,
			"the service could not be started, so nothing was changed: %s",
			unplaced->core.n_workers > 0
				? jsl_store__obstacle(unplaced)
				: "no running worker has the JDK, the memory and the "
				  "settings that it needs");
	else if (unplaced != NULL && w->rpc->kind == JSL_STORE_RPC(RELEASE) &&
		 (adds_version ? unplaced->endpoint->number == 0
			       : unplaced->endpoint->newest))
		refuse_unplaced(s, w, unplaced);
	else
		return true;
	return false;
}

/* Notes the state of the function and its owner, whose change serves the RPC again. */
static bool join_queue(struct jsl_store *s, struct jsl_store_waiter *w,
		       const struct jsl_store_proposal *p,
		       const struct revisions *revisions)
{
	bool is_charged = revisions->n > 0 && !w->rpc->has_filled && p->request != NULL;
	struct jsl_store_rollout *r;

	if (w->rollout == NULL) {
		if (!jsl_store__rollout_open(s, w, &p->command, is_charged))
			return false;
		if (p->request != NULL && JSL_RULE(S40_FILES))
			jsl_store__pin_files(s, &w->rollout->pins, w->owner, p->request,
					     p->base);
	}
	r = w->rollout;
	r->changed_in = jsl_changes_of(&s->state, p->command.name)->changed_in;
	r->owner = p->owner->key->number;
	r->owner_limits = jsl_limits_merge(p->owner->key->limits, NULL);
	r->owner_has_hosting = jsl_endpoint_has_hosting(p->owner);
	return true;
}

/* Returns false if @w waits or is refused. A clone also waits for its data (S53). */
static bool prepare_volume(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_store_proposal *p,
			   const struct revisions *revisions)
{
	return p->command.volume == NULL ||
	       (jsl_store__volume_is_ready(s, w, &revisions->of[0]) &&
		!jsl_store__awaits_data(s, w, p->command.volume));
}

/* A forced change has a rollout only to wait for its new volume. */
static bool needs_candidates(struct jsl_store *s, const struct jsl_store_waiter *w,
			     const struct jsl_store_proposal *p,
			     const struct revisions *revisions)
{
	return !is_forced(w, &p->command) && !jsl_store_is_clone(w->rpc) &&
	       !only_pauses(s, p, &revisions->settings.settings);
}

/* A gateway of 0.3 would neither wait for an alias move nor know the codes of its
 * rollout. */
static bool skips_rollout(const struct jsl_state *st, const struct jsl_store_waiter *w,
			  const Store__Command *c)
{
	if (jsl_volumes_remounts(st, c->settings))
		return is_forced(w, c) && jsl_state_volume_of(st, c->name) != NULL;
	if (!jsl_rpc_type(w->rpc)->rolls_out || is_forced(w, c))
		return true;
	if (c->alias != NULL)
		return w->from->format < JSL_STORE_FORMAT_0_4;
	return !c->has_request && !c->restarts &&
	       !(w->rpc->merge && c->settings != NULL && c->settings->n_env > 0);
}

/* ---- a release, from top to bottom ---- */

/*
 * Before this, the gateway has had the code compiled (gateway/functions/deploy.h), and
 * api/functions.c has validated the request. Each step that has to wait parks the RPC.
 * When it is woken, it runs from the top again, and passes the steps that are done.
 */
static void roll_out(struct jsl_store *s, struct jsl_store_waiter *w,
		     const struct jsl_store_proposal *p,
		     const struct revisions *revisions)
{
	bool has_turn = is_forced(w, &p->command) ||
			jsl_store__has_turn(s, w->rollout, &p->command);
	bool starts = has_turn && needs_candidates(s, w, p, revisions);

	if (w->rollout == NULL && has_turn && revisions->n == 0) {
		commit(s, w, p); /* a program has no instances */
		return;
	}
	/* 1. Wait behind the earlier changes of the function (S42). */
	if (!join_queue(s, w, p, revisions))
		return;
	/* 2. Have its volume created on a worker, or wait until that is available. */
	if (has_turn && !prepare_volume(s, w, p, revisions))
		return;
	/* 3. Workers start candidates, which get no calls (pool/release/candidates.c).
	 * With a volume, the data is copied and the old instance stops first
	 * (volumes/arbiter.h). */
	jsl_store__rollout_start(s, w->rollout, revisions->of, starts ? revisions->n : 0);
	if (!has_turn || !jsl_store__rollout_is_decided(w->rollout)) {
		jsl_store__await_news(s, w, &s->session.rollouts.waiters);
		return;
	}
	/* 4. If a candidate has failed, refuse the change. The workers then stop the
	 * others, and a volume gets its earlier data back. */
	if (!check_candidates(s, w, p))
		return;
	/* 5. Commit. The workers adopt the candidates when they learn of the version, and
	 * the reply waits until the gateways know it too (leader/propagation.h). The old
	 * instances finish their calls and stop (W9). */
	commit(s, w, p);
}

void jsl_store__propose(struct jsl_store *s, struct jsl_store_waiter *w,
			const struct jsl_store_proposal *p)
{
	const Store__Command *c = &p->command;
	struct revisions revisions = {.n = 0};
	struct jsl_state_effect effect;

	if (is_settled(&s->state, c, &effect) &&
	    (effect.code != STORE__CODE__OK || effect.created)) {
		jsl_store__reply_effect(s, w, &effect); /* a refusal or a repetition */
		return;
	}
	if (skips_rollout(&s->state, w, c)) {
		commit(s, w, p);
		return;
	}
	if (c->alias != NULL)
		list_for_alias(&s->state, p, &revisions);
	else
		list_for_deployment(&s->state, p, &revisions);
	if (jsl_store__raise_format(s, JSL_STORE_FORMAT_0_4))
		roll_out(s, w, p, &revisions);
	else if (c->alias != NULL || revisions.n == 0)
		commit(s, w, p);
	else
		jsl_store__refuse(s, w, STORE__CODE__NO_ROLLOUT,
				  "a rollout needs version 0.4 on all voters; upgrade "
				  "and start them");
}
