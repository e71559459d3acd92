/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The steps in the directories of a volume (V3, V4, V6). They pass through these phases:
 *
 *	mirror   PREPARING, AT_BARRIER, PREPARING, QUIETING, FINISHING, SYNCING
 *	trial    mirror, SAVING, ON_TRIAL, SAVING
 *	export   mirror, READING
 *	snapshot likewise; of unsaved data: READING, SAVING, and CLEANING if it was kept
 *	send     mirror, with any number of barriers
 *	import   EMPTYING, FILLING, FILLED, SAVING, CLEANING
 *	edit     STAGING, PLACING, CLEANING
 *	fetch    STAGING, CLEANING
 *
 * Only a SAVE changes the role of a directory, and tasks fill only the spare one. An edit
 * changes the live one with one rename. So a crash in any phase leaves a whole live
 * directory, or a whole mirror for the undo.
 */

#include <assert.h>

#include "app/volumes/arbiter_int.h"
#include "app/volumes/retention.h"
#include "base/rule.h"

void jsl_arbiter_init(struct jsl_arbiter *a, const struct jsl_arbiter_state *state)
{
	*a = (struct jsl_arbiter){.state = *state, .is_locked = JSL_RULE(V2_RESTART)};
	jsl_list_init(&a->claims);
	jsl_list_init(&a->refusals);
	if (!state->has_undo)
		return;
	a->running = state->causes[state->dirs[JSL_ARBITER_LIVE]] == JSL_STEP_COMMAND
			     ? JSL_STEP_COMMAND
			     : JSL_STEP_RELEASE;
	a->phase = JSL_ARBITER_ON_TRIAL;
	a->is_touched = JSL_RULE(V4_RECOVER);
	a->was_precious = state->precious;
}

void jsl_arbiter_set_view(struct jsl_arbiter *a, const struct jsl_arbiter_view *view)
{
	a->view = *view;
	if (view->access == JSL_ARBITER_DELETED)
		jsl_arbiter_abandon(a);
}

enum jsl_arbiter_role jsl_arbiter_previous(const struct jsl_arbiter_state *state)
{
	enum jsl_arbiter_role role = JSL_ARBITER_LIVE;

	while (role < JSL_ARBITER_ROLES &&
	       !(jsl_arbiter_is_precious(state, role) &&
		 state->causes[state->dirs[role]] == JSL_STEP_RELEASE))
		role++;
	return role;
}

/* ---- entering a phase ---- */

static void order(struct jsl_arbiter *a, enum jsl_arbiter_phase phase,
		  struct jsl_arbiter_action action)
{
	assert(a->due.kind == 0);
	a->phase = phase;
	a->due = action;
}

static void order_task(struct jsl_arbiter *a, enum jsl_arbiter_phase phase,
		       enum jsl_arbiter_action_kind kind, enum jsl_arbiter_role role)
{
	order(a, phase,
	      (struct jsl_arbiter_action){.kind = kind,
					  .dir = a->state.dirs[role],
					  .mirror = a->state.dirs[JSL_ARBITER_SPARE]});
}

static void order_mirror(struct jsl_arbiter *a)
{
	order_task(a, JSL_ARBITER_PREPARING, JSL_ARBITER_MIRROR, JSL_ARBITER_LIVE);
}

static bool is_irreversible(const struct jsl_arbiter *a)
{
	return (a->trial & JSL_ARBITER_BACKGROUND) != 0 && JSL_RULE(V8_FINAL);
}

/* The live directory then serves, or is the copy from before an import. */
static bool needs_sync(const struct jsl_arbiter *a, enum jsl_arbiter_change change)
{
	if (change == JSL_ARBITER_SWITCHED)
		return !a->view.is_arriving && JSL_RULE(V11_SYNC);
	return change == JSL_ARBITER_SETTLED && a->is_touched && JSL_RULE(V4_SYNC);
}

static void order_save(struct jsl_arbiter *a, enum jsl_arbiter_change change,
		       struct jsl_arbiter_state state)
{
	state.has_undo = change == JSL_ARBITER_ARMED && !is_irreversible(a);
	a->saving = (struct jsl_arbiter_action){.kind = JSL_ARBITER_SAVE,
						.step = a->running,
						.state = state,
						.change = change,
						.needs_sync = needs_sync(a, change)};
	order(a, JSL_ARBITER_SAVING, a->saving);
}

static void mark(struct jsl_arbiter_state *state, enum jsl_arbiter_role role,
		 bool is_unsaved)
{
	state->unsaved &= ~(1u << state->dirs[role]);
	state->precious &= ~(1u << state->dirs[role]);
	state->unsaved |= (uint32_t)is_unsaved << state->dirs[role];
}

static void swap(struct jsl_arbiter_state *state, enum jsl_arbiter_role x,
		 enum jsl_arbiter_role y)
{
	uint32_t dir = state->dirs[x];

	state->dirs[x] = state->dirs[y];
	state->dirs[y] = dir;
}

/* The spare directory becomes live, and the live one gets the role @aside. */
static struct jsl_arbiter_state switched(const struct jsl_arbiter *a,
					 enum jsl_arbiter_role aside)
{
	struct jsl_arbiter_state next = a->state;

	swap(&next, JSL_ARBITER_LIVE, JSL_ARBITER_SPARE);
	swap(&next, JSL_ARBITER_SPARE, aside);
	next.causes[next.dirs[aside]] = a->running;
	mark(&next, JSL_ARBITER_SPARE, false);
	mark(&next, aside, aside == JSL_ARBITER_REPLACED && a->view.takes_snapshots);
	return next;
}

/*
 * The mirror has the data from before a trial that is not undone. While the volume is
 * halted, an earlier copy has the last good data, and no later one may displace it.
 */
static void keep_mirror(const struct jsl_arbiter *a, struct jsl_arbiter_state *next)
{
	bool is_taken = jsl_arbiter_is_precious(next, JSL_ARBITER_REPLACED);
	uint32_t dir = next->dirs[JSL_ARBITER_SPARE];

	if (a->running == JSL_STEP_RELEASE && (a->was_halted || !next->is_used))
		return;
	next->causes[dir] = a->running;
	if (a->view.takes_snapshots) {
		mark(next, JSL_ARBITER_SPARE, true);
	} else if (a->trial == 0 || a->was_halted ||
		   (is_taken && a->running == JSL_STEP_COMMAND)) {
		return;
	} else {
		swap(next, JSL_ARBITER_SPARE,
		     is_taken ? JSL_ARBITER_KEPT : JSL_ARBITER_REPLACED);
		mark(next, JSL_ARBITER_SPARE, false);
	}
	if (is_irreversible(a) && !a->was_halted)
		next->precious |= 1u << dir;
}

static void arm(struct jsl_arbiter *a)
{
	const struct jsl_arbiter_claim *c = jsl_arbiter__next_trial(a);
	struct jsl_arbiter_state next = a->state;

	a->trial = c != NULL ? c->flags : 0;
	a->running = (a->trial & JSL_ARBITER_COMMAND) != 0 ? JSL_STEP_COMMAND
							   : JSL_STEP_RELEASE;
	a->was_halted = next.is_halted;
	a->was_precious = next.precious;
	next.causes[next.dirs[JSL_ARBITER_LIVE]] =
		a->running; /* for an undo after a crash */
	next.is_used |= a->running == JSL_STEP_COMMAND;
	if (is_irreversible(a))
		keep_mirror(a, &next);
	next.is_halted |=
		a->trial == JSL_ARBITER_BACKGROUND && next.is_used && JSL_RULE(V8_HALT);
	order_save(a, JSL_ARBITER_ARMED, next);
}

static void vacate_spare(struct jsl_arbiter *a, enum jsl_room room)
{
	struct jsl_arbiter_state next = a->state;

	if (room != JSL_ROOM_GIVE_UP_SPARE)
		swap(&next, JSL_ARBITER_SPARE, JSL_ARBITER_KEPT);
	mark(&next, JSL_ARBITER_SPARE, false);
	order_save(a,
		   room == JSL_ROOM_SET_ASIDE ? JSL_ARBITER_SET_ASIDE
					      : JSL_ARBITER_GIVEN_UP,
		   next);
}

static void become_idle(struct jsl_arbiter *a)
{
	a->phase = JSL_ARBITER_IDLE;
	a->running = JSL_STEP_NONE;
}

static void end_open_step(struct jsl_arbiter *a, bool has_succeeded)
{
	a->open.has_ended = true;
	a->open.has_succeeded = has_succeeded;
}

/* The spare directory has a part of an archive, or data that is no longer kept. */
static void end_import(struct jsl_arbiter *a, bool has_succeeded)
{
	end_open_step(a, has_succeeded);
	order_task(a, JSL_ARBITER_CLEANING, JSL_ARBITER_CLEAR, JSL_ARBITER_SPARE);
}

static void end_staging(struct jsl_arbiter *a, bool has_succeeded)
{
	end_open_step(a, has_succeeded);
	order_task(a, JSL_ARBITER_CLEANING, JSL_ARBITER_UNSTAGE, JSL_ARBITER_LIVE);
}

/* ---- opened steps ---- */

void jsl_arbiter_open(struct jsl_arbiter *a, enum jsl_step_kind kind,
		      enum jsl_arbiter_role source)
{
	assert(a->open.kind == JSL_STEP_NONE);
	a->open = (struct jsl_arbiter_step){.kind = kind,
					    .source = source,
					    .is_abandoned = a->view.access ==
							    JSL_ARBITER_DELETED};
}

void jsl_arbiter_abandon(struct jsl_arbiter *a)
{
	a->open.is_abandoned = true;
}

/* CLEANING belongs to a step that has ended. */
static bool runs_open_step(const struct jsl_arbiter *a)
{
	return a->running == a->open.kind && a->phase != JSL_ARBITER_CLEANING;
}

static bool next_finish(struct jsl_arbiter *a, struct jsl_arbiter_action *ret)
{
	const struct jsl_arbiter_step *t = &a->open;

	if (t->kind == JSL_STEP_NONE ||
	    !(t->has_ended || (t->is_abandoned && !runs_open_step(a))))
		return false;
	*ret = (struct jsl_arbiter_action){.kind = JSL_ARBITER_FINISH,
					   .step = t->kind,
					   .has_succeeded = t->has_succeeded,
					   .has_yielded = t->has_yielded,
					   .lacks_room = t->lacks_room};
	a->open = (struct jsl_arbiter_step){0};
	return true;
}

/* ---- the ends of phases ---- */

static bool keeps_data(const struct jsl_arbiter_state *state)
{
	return jsl_arbiter_is_unsaved(state, JSL_ARBITER_KEPT) ||
	       jsl_arbiter_is_precious(state, JSL_ARBITER_KEPT);
}

void jsl_arbiter_saved(struct jsl_arbiter *a)
{
	bool was_kept = keeps_data(&a->state);

	assert(a->phase == JSL_ARBITER_SAVING);
	a->state = a->saving.state;
	a->is_touched = false;
	if (a->saving.change == JSL_ARBITER_ARMED)
		a->phase = JSL_ARBITER_ON_TRIAL;
	else if (a->saving.change == JSL_ARBITER_SWITCHED)
		end_import(a, true);
	else if (was_kept && !keeps_data(&a->state))
		order_task(a, JSL_ARBITER_CLEANING, JSL_ARBITER_CLEAR, JSL_ARBITER_KEPT);
	else
		become_idle(a);
}

void jsl_arbiter_reached(struct jsl_arbiter *a, enum jsl_volume_step step)
{
	if (a->is_cancelled)
		return;
	if (step == JSL_VOLUME_BARRIER && a->phase == JSL_ARBITER_PREPARING)
		a->phase = JSL_ARBITER_AT_BARRIER;
	else if (step == JSL_VOLUME_QUIET && a->phase == JSL_ARBITER_PREPARING)
		a->phase = JSL_ARBITER_QUIETING;
	else if (step == JSL_VOLUME_COPIED && a->phase == JSL_ARBITER_FINISHING)
		a->phase = JSL_ARBITER_SYNCING;
}

static void cancel_task(struct jsl_arbiter *a)
{
	a->is_cancelled = true;
	order(a, a->phase, (struct jsl_arbiter_action){.kind = JSL_ARBITER_CANCEL});
}

void jsl_arbiter_abandon_pause(struct jsl_arbiter *a)
{
	a->is_retried |= arbiter_needs_pause(a);
}

static void end_mirror(struct jsl_arbiter *a, bool has_succeeded, bool was_cancelled)
{
	bool is_retried = a->is_retried && !a->open.is_abandoned;

	has_succeeded &= !a->is_retried;
	a->is_retried = false;
	if (has_succeeded && jsl_step_is_trial(a->running)) {
		arm(a);
	} else if (a->running == JSL_STEP_SEND) { /* only its target can repeat it */
		end_open_step(a, has_succeeded);
		become_idle(a);
	} else if (has_succeeded) {
		order_task(a, JSL_ARBITER_READING, JSL_ARBITER_READ, JSL_ARBITER_SPARE);
	} else {
		if (jsl_step_is_trial(a->running) && !was_cancelled)
			jsl_arbiter__refuse_trials(a, false);
		if (jsl_step_reads(a->running) && !is_retried)
			end_open_step(a, false);
		become_idle(a);
	}
}

static void end_reading(struct jsl_arbiter *a, bool has_succeeded)
{
	struct jsl_arbiter_state next = a->state;

	end_open_step(a, has_succeeded);
	if (a->running == JSL_STEP_SNAPSHOT && (has_succeeded || !JSL_RULE(V6_STORED)))
		mark(&next, a->open.source, false);
	if (next.unsaved != a->state.unsaved)
		order_save(a, JSL_ARBITER_STORED, next);
	else
		become_idle(a);
}

/* A cancelled task may still succeed, but its writer has not waited for it. */
void jsl_arbiter_task_ended(struct jsl_arbiter *a, bool has_succeeded)
{
	bool was_cancelled = a->is_cancelled;

	has_succeeded &= !was_cancelled || !JSL_RULE(V3_CANCELLED);
	a->is_cancelled = false;
	switch (a->phase) {
	case JSL_ARBITER_READING: end_reading(a, has_succeeded); break;
	case JSL_ARBITER_EMPTYING:
		if (has_succeeded)
			order_task(a, JSL_ARBITER_FILLING, JSL_ARBITER_FILL,
				   JSL_ARBITER_SPARE);
		else
			end_import(a, false);
		break;
	case JSL_ARBITER_FILLING:
		if (has_succeeded || !JSL_RULE(V4_WHOLE))
			a->phase = JSL_ARBITER_FILLED;
		else
			end_import(a, false);
		break;
	case JSL_ARBITER_STAGING:
		if (a->running == JSL_STEP_EDIT &&
		    (has_succeeded || !JSL_RULE(V13_WHOLE)))
			order_task(a, JSL_ARBITER_PLACING, JSL_ARBITER_PLACE,
				   JSL_ARBITER_LIVE);
		else
			end_staging(a, has_succeeded);
		break;
	case JSL_ARBITER_PLACING: end_staging(a, has_succeeded); break;
	case JSL_ARBITER_CLEANING: become_idle(a); break;
	default: end_mirror(a, has_succeeded, was_cancelled); break;
	}
}

/* ---- decisions ---- */

static void yield(struct jsl_arbiter *a)
{
	a->open.has_yielded = !a->open.is_abandoned || a->open.has_yielded;
	a->open.is_abandoned = true;
}

/* A background service that is halted keeps no further copy, and has no undo. */
static bool needs_mirror(const struct jsl_arbiter *a)
{
	return !a->state.is_halted ||
	       jsl_arbiter__next_trial(a)->flags != JSL_ARBITER_BACKGROUND;
}

static enum jsl_room room_for_trial(const struct jsl_arbiter *a)
{
	return needs_mirror(a) ? jsl_retention_room(&a->state, &a->view,
						    jsl_arbiter_wanted_trial(a))
			       : JSL_ROOM_FREE;
}

bool jsl_arbiter_awaits_upload(const struct jsl_arbiter *a)
{
	return jsl_arbiter__next_trial(a) != NULL && !jsl_step_is_trial(a->running) &&
	       room_for_trial(a) == JSL_ROOM_WAIT;
}

static bool may_begin_trial(const struct jsl_arbiter *a)
{
	return jsl_arbiter__next_trial(a) != NULL && !jsl_arbiter_awaits_upload(a);
}

static void begin_trial(struct jsl_arbiter *a)
{
	enum jsl_room room = room_for_trial(a);

	if (room == JSL_ROOM_NONE) {
		jsl_arbiter__refuse_trials(a, true);
	} else if (room != JSL_ROOM_FREE) {
		vacate_spare(a, room);
	} else if (needs_mirror(a)) {
		a->running = jsl_arbiter_wanted_trial(a);
		order_mirror(a);
	} else if (a->holder == NULL) {
		arm(a);
	}
}

static void run_open_step(struct jsl_arbiter *a)
{
	a->running = a->open.kind;
	if (jsl_step_replaces(a->running))
		order_task(a, JSL_ARBITER_EMPTYING, JSL_ARBITER_CLEAR, JSL_ARBITER_SPARE);
	else if (a->open.source == JSL_ARBITER_LIVE)
		order_mirror(a);
	else
		order_task(a, JSL_ARBITER_READING, JSL_ARBITER_READ, a->open.source);
}

/* V13. After an edit, a release must keep a copy even of a volume that was empty. */
static void begin_staging(struct jsl_arbiter *a)
{
	struct jsl_arbiter_state next = a->state;

	if (a->open.kind == JSL_STEP_EDIT && !next.is_used) {
		next.is_used = true;
		order_save(a, JSL_ARBITER_SETTLED, next);
		return;
	}
	a->running = a->open.kind;
	order_task(a, JSL_ARBITER_STAGING, JSL_ARBITER_STAGE, JSL_ARBITER_LIVE);
}

static void begin_open_step(struct jsl_arbiter *a)
{
	enum jsl_room room =
		a->open.source == JSL_ARBITER_LIVE
			? jsl_retention_room(&a->state, &a->view, a->open.kind)
			: JSL_ROOM_FREE;

	a->open.lacks_room = room == JSL_ROOM_NONE;
	if (room == JSL_ROOM_FREE)
		run_open_step(a);
	else if (room == JSL_ROOM_WAIT)
		yield(a);
	else if (room == JSL_ROOM_NONE)
		end_open_step(a, false);
	else
		vacate_spare(a, room);
}

/* True if a trial has moved or dropped the copy for which a step has waited. */
static bool lacks_source(const struct jsl_arbiter *a)
{
	enum jsl_arbiter_role source = a->open.source;

	if (a->open.kind == JSL_STEP_SNAPSHOT)
		return source != JSL_ARBITER_LIVE &&
		       !jsl_arbiter_is_unsaved(&a->state, source);
	return (source == JSL_ARBITER_SPARE || source == JSL_ARBITER_KEPT) &&
	       source != jsl_arbiter_previous(&a->state);
}

static void accept_data(struct jsl_arbiter *a)
{
	struct jsl_arbiter_state next = a->state;

	next.precious &= next.unsaved;
	order_save(a, JSL_ARBITER_SETTLED, next);
}

/* A killed worker may have left a task, so nothing begins before the lock is free. */
static void begin_step(struct jsl_arbiter *a)
{
	if (a->is_locked)
		return;
	if (a->view.access == JSL_ARBITER_DELETED) {
		if (a->holder == NULL)
			order(a, JSL_ARBITER_DESTROYED,
			      (struct jsl_arbiter_action){.kind = JSL_ARBITER_DESTROY});
	} else if (may_begin_trial(a)) {
		begin_trial(a);
	} else if (arbiter_must_accept_data(a) && jsl_arbiter__next_start(a) != NULL) {
		accept_data(a);
	} else if (jsl_step_stages(a->open.kind)) {
		begin_staging(a);
	} else if (a->open.kind != JSL_STEP_NONE) {
		begin_open_step(a);
	} else if (a->view.is_mirror_oversized &&
		   !jsl_arbiter_is_unsaved(&a->state, JSL_ARBITER_SPARE)) {
		a->view.is_mirror_oversized = false;
		order_task(a, JSL_ARBITER_CLEANING, JSL_ARBITER_CLEAR, JSL_ARBITER_SPARE);
	}
}

static bool is_needed(const struct jsl_arbiter *a)
{
	if (a->is_retried)
		return false;
	if (jsl_step_is_trial(a->running))
		return jsl_arbiter__next_trial(a) != NULL;
	return !a->open.is_abandoned;
}

/* True if nothing writes to the live directory, so the mirror task may continue. */
static bool is_quiet(const struct jsl_arbiter *a)
{
	if (a->phase == JSL_ARBITER_AT_BARRIER && !JSL_RULE(V3_BARRIER))
		return true;
	if (a->phase == JSL_ARBITER_QUIETING && !JSL_RULE(V3_QUIET))
		return true;
	if (a->phase == JSL_ARBITER_QUIETING && a->running == JSL_STEP_SEND)
		return (a->view.is_sealed || !JSL_RULE(V7_SEALED)) &&
		       !arbiter_has_writer(a);
	return a->is_paused || !arbiter_has_writer(a);
}

static void review_task(struct jsl_arbiter *a)
{
	const struct jsl_arbiter_action proceed = {.kind = JSL_ARBITER_CONTINUE};

	if (a->is_cancelled || (a->phase == JSL_ARBITER_PLACING && JSL_RULE(V13_FINAL)))
		return;
	if (a->running == JSL_STEP_SNAPSHOT && may_begin_trial(a) && JSL_RULE(V6_YIELD))
		yield(a);
	if (a->running == JSL_STEP_SEND && may_begin_trial(a))
		yield(a);
	if (!is_needed(a))
		cancel_task(a);
	else if (a->phase == JSL_ARBITER_AT_BARRIER && is_quiet(a))
		order(a, JSL_ARBITER_PREPARING, proceed);
	else if (a->phase == JSL_ARBITER_QUIETING && is_quiet(a))
		order(a, JSL_ARBITER_FINISHING, proceed);
}

static void pass_trial(struct jsl_arbiter *a)
{
	struct jsl_arbiter_state next = a->state;

	if (!is_irreversible(a))
		keep_mirror(a, &next);
	if (a->running == JSL_STEP_RELEASE) {
		next.history = a->view.history;
		next.served = a->holder->revision;
		next.is_halted = false;
		next.is_used = true;
	}
	next.precious = next.is_halted ? next.precious : 0;
	order_save(a, JSL_ARBITER_SETTLED, next);
}

static void review_trial(struct jsl_arbiter *a)
{
	struct jsl_arbiter_state next = a->state;

	if (jsl_arbiter__has_passed(a)) {
		pass_trial(a);
	} else if (arbiter_has_writer(a)) {
		return;
	} else if (a->is_touched && next.has_undo && JSL_RULE(V4_UNDO)) {
		order_save(a, JSL_ARBITER_UNDONE, switched(a, JSL_ARBITER_DISCARDED));
	} else if (a->is_touched || jsl_arbiter__armed_trial(a) == NULL) {
		next.is_halted &= a->is_touched || a->was_halted;
		next.precious &= a->is_touched ? UINT32_MAX : a->was_precious;
		order_save(a, JSL_ARBITER_SETTLED, next);
	}
}

/* V9: the data of a failed release does not take the place of the last good data. */
static void order_switch(struct jsl_arbiter *a)
{
	bool is_taken = jsl_arbiter_is_precious(&a->state, JSL_ARBITER_REPLACED) &&
			JSL_RULE(V9_REPLACED);
	struct jsl_arbiter_state next =
		switched(a, is_taken ? JSL_ARBITER_DISCARDED : JSL_ARBITER_REPLACED);

	if (a->view.is_arriving) { /* it replaces nothing that was in use */
		next.causes[next.dirs[JSL_ARBITER_REPLACED]] = JSL_STEP_NONE;
	} else {
		next.is_halted = false;
		next.precious = 0;
		next.is_used |= a->running == JSL_STEP_IMPORT || a->view.takes_snapshots;
	}
	order_save(a, JSL_ARBITER_SWITCHED, next);
}

static void review_switch(struct jsl_arbiter *a)
{
	if (a->open.is_abandoned)
		end_import(a, false);
	else if (!arbiter_has_writer(a) || !JSL_RULE(V4_SWITCH))
		order_switch(a);
}

static void review(struct jsl_arbiter *a)
{
	switch (a->phase) {
	case JSL_ARBITER_IDLE: begin_step(a); break;
	case JSL_ARBITER_ON_TRIAL: review_trial(a); break;
	case JSL_ARBITER_FILLED: review_switch(a); break;
	case JSL_ARBITER_SAVING:
	case JSL_ARBITER_CLEANING:
	case JSL_ARBITER_DESTROYED: break;
	default: review_task(a); break;
	}
}

static bool take_due(struct jsl_arbiter *a, struct jsl_arbiter_action *ret)
{
	*ret = a->due;
	a->due = (struct jsl_arbiter_action){0};
	return ret->kind != 0;
}

bool jsl_arbiter_next(struct jsl_arbiter *a, struct jsl_arbiter_action *ret)
{
	if (!a->open.has_ended && lacks_source(a) && JSL_RULE(V6_SOURCE))
		yield(a);
	if (take_due(a, ret) || next_finish(a, ret) || jsl_arbiter__next_order(a, ret))
		return true;
	review(a);
	return take_due(a, ret) || next_finish(a, ret) ||
	       jsl_arbiter__next_order(a, ret) || jsl_arbiter__next_grant(a, ret);
}
