/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The operations of a volume (V3, V4, V6). They pass through these phases:
 *
 *	mirror   PREPARING, AT_BARRIER, PREPARING, QUIETING, FINISHING, SYNCING
 *	release  mirror, SAVING, ON_TRIAL, SAVING
 *	export   mirror, READING
 *	snapshot likewise; of unsaved data: READING, SAVING, and CLEANING if it was kept
 *	import   EMPTYING, FILLING, FILLED, SAVING, CLEANING
 *
 * Only a SAVE changes the role of a directory, and tasks fill only the spare one. So a
 * crash in any phase leaves a whole live directory, or a whole mirror for the undo.
 */

#include <assert.h>

#include "app/volumes/arbiter_int.h"
#include "base/rule.h"

void jsl_arbiter_init(struct jsl_arbiter *a, const struct jsl_arbiter_state *state)
{
	*a = (struct jsl_arbiter){.state = *state, .is_locked = JSL_RULE(V2_RESTART)};
	jsl_list_init(&a->claims);
	jsl_list_init(&a->refusals);
	if (!state->has_undo)
		return;
	a->operation = JSL_ARBITER_RELEASE;
	a->phase = JSL_ARBITER_ON_TRIAL;
	a->is_touched = JSL_RULE(V4_RECOVER);
}

void jsl_arbiter_set_view(struct jsl_arbiter *a, const struct jsl_arbiter_view *view)
{
	a->view = *view;
	if (view->access == JSL_ARBITER_DELETED)
		jsl_arbiter_abandon_transfer(a);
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

static void order_save(struct jsl_arbiter *a, enum jsl_arbiter_change change,
		       struct jsl_arbiter_state state)
{
	state.has_undo = change == JSL_ARBITER_ARMED && !is_irreversible(a);
	a->saving = (struct jsl_arbiter_action){
		.kind = JSL_ARBITER_SAVE, .state = state, .change = change};
	order(a, JSL_ARBITER_SAVING, a->saving);
}

static void mark(struct jsl_arbiter_state *state, enum jsl_arbiter_role role,
		 bool is_unsaved)
{
	state->unsaved &= ~(1u << state->dirs[role]);
	state->unsaved |= (uint32_t)is_unsaved << state->dirs[role];
}

/* The spare directory becomes live, and the live one gets the role @aside. */
static void order_swap(struct jsl_arbiter *a, enum jsl_arbiter_change change,
		       enum jsl_arbiter_role aside)
{
	struct jsl_arbiter_state next = a->state;

	next.dirs[JSL_ARBITER_LIVE] = a->state.dirs[JSL_ARBITER_SPARE];
	next.dirs[JSL_ARBITER_SPARE] = a->state.dirs[aside];
	next.dirs[aside] = a->state.dirs[JSL_ARBITER_LIVE];
	mark(&next, JSL_ARBITER_SPARE, false);
	mark(&next, aside, aside == JSL_ARBITER_REPLACED && a->view.takes_snapshots);
	next.is_halted &= change != JSL_ARBITER_SWITCHED;
	order_save(a, change, next);
}

/*
 * The mirror has the data from before a trial that is not undone. While the volume is
 * halted, an earlier copy has the last good data, and no later one may displace it.
 */
static void keep_mirror(const struct jsl_arbiter *a, struct jsl_arbiter_state *next)
{
	bool is_command = (a->trial & JSL_ARBITER_COMMAND) != 0;

	if (!is_command && (a->was_halted || next->served.number == 0))
		return;
	if (a->view.takes_snapshots) {
		mark(next, JSL_ARBITER_SPARE, true);
	} else if (a->trial != 0 && !a->was_halted) {
		next->dirs[JSL_ARBITER_SPARE] = a->state.dirs[JSL_ARBITER_REPLACED];
		next->dirs[JSL_ARBITER_REPLACED] = a->state.dirs[JSL_ARBITER_SPARE];
		mark(next, JSL_ARBITER_SPARE, false);
	}
}

static void arm(struct jsl_arbiter *a)
{
	const struct jsl_arbiter_claim *c = jsl_arbiter__next_trial(a);
	struct jsl_arbiter_state next = a->state;

	a->trial = c != NULL ? c->flags : 0;
	a->was_halted = next.is_halted;
	if (is_irreversible(a))
		keep_mirror(a, &next);
	next.is_halted |= a->trial == JSL_ARBITER_BACKGROUND && next.served.number != 0 &&
			  JSL_RULE(V8_HALT);
	order_save(a, JSL_ARBITER_ARMED, next);
}

/* A second release may be the rollback of the first, whose snapshot is then needed. */
static void vacate_spare(struct jsl_arbiter *a)
{
	struct jsl_arbiter_state next = a->state;

	if (!a->view.takes_snapshots || !a->view.has_room ||
	    jsl_arbiter_is_unsaved(&next, JSL_ARBITER_KEPT)) {
		mark(&next, JSL_ARBITER_SPARE, false);
		order_save(a, JSL_ARBITER_GIVEN_UP, next);
		return;
	}
	next.dirs[JSL_ARBITER_SPARE] = a->state.dirs[JSL_ARBITER_KEPT];
	next.dirs[JSL_ARBITER_KEPT] = a->state.dirs[JSL_ARBITER_SPARE];
	order_save(a, JSL_ARBITER_SET_ASIDE, next);
}

static void become_idle(struct jsl_arbiter *a)
{
	a->phase = JSL_ARBITER_IDLE;
	a->operation = JSL_ARBITER_NOTHING;
}

static void end_transfer(struct jsl_arbiter *a, bool has_succeeded)
{
	a->transfer.has_ended = true;
	a->transfer.has_succeeded = has_succeeded;
}

/* The spare directory has a part of an archive, or data that is no longer kept. */
static void end_import(struct jsl_arbiter *a, bool has_succeeded)
{
	end_transfer(a, has_succeeded);
	order_task(a, JSL_ARBITER_CLEANING, JSL_ARBITER_CLEAR, JSL_ARBITER_SPARE);
}

/* ---- transfers ---- */

static bool open_transfer(struct jsl_arbiter *a, struct jsl_arbiter_transfer transfer)
{
	if (a->transfer.kind != JSL_ARBITER_NOTHING)
		return false;
	a->transfer = transfer;
	a->transfer.is_abandoned = a->view.access == JSL_ARBITER_DELETED;
	return true;
}

bool jsl_arbiter_export(struct jsl_arbiter *a, enum jsl_arbiter_role source)
{
	return open_transfer(a, (struct jsl_arbiter_transfer){.kind = JSL_ARBITER_EXPORT,
							      .source = source});
}

bool jsl_arbiter_snapshot(struct jsl_arbiter *a, enum jsl_arbiter_role source)
{
	return open_transfer(a, (struct jsl_arbiter_transfer){
					.kind = JSL_ARBITER_SNAPSHOT, .source = source});
}

bool jsl_arbiter_import(struct jsl_arbiter *a)
{
	return open_transfer(a,
			     (struct jsl_arbiter_transfer){.kind = JSL_ARBITER_IMPORT});
}

void jsl_arbiter_abandon_transfer(struct jsl_arbiter *a)
{
	a->transfer.is_abandoned = true;
}

/* CLEANING belongs to a transfer that has ended. */
static bool is_transferring(const struct jsl_arbiter *a)
{
	return a->operation >= JSL_ARBITER_EXPORT && a->phase != JSL_ARBITER_CLEANING;
}

static bool next_finish(struct jsl_arbiter *a, struct jsl_arbiter_action *ret)
{
	const struct jsl_arbiter_transfer *t = &a->transfer;

	if (t->kind == JSL_ARBITER_NOTHING ||
	    !(t->has_ended || (t->is_abandoned && !is_transferring(a))))
		return false;
	*ret = (struct jsl_arbiter_action){.kind = JSL_ARBITER_FINISH,
					   .operation = t->kind,
					   .has_succeeded = t->has_succeeded,
					   .has_yielded = t->has_yielded};
	a->transfer = (struct jsl_arbiter_transfer){0};
	return true;
}

/* ---- the ends of steps ---- */

void jsl_arbiter_saved(struct jsl_arbiter *a)
{
	bool was_kept = jsl_arbiter_is_unsaved(&a->state, JSL_ARBITER_KEPT);

	assert(a->phase == JSL_ARBITER_SAVING);
	a->state = a->saving.state;
	a->is_touched = false;
	if (a->saving.change == JSL_ARBITER_ARMED)
		a->phase = JSL_ARBITER_ON_TRIAL;
	else if (a->saving.change == JSL_ARBITER_SWITCHED)
		end_import(a, true);
	else if (was_kept && !jsl_arbiter_is_unsaved(&a->state, JSL_ARBITER_KEPT))
		order_task(a, JSL_ARBITER_CLEANING, JSL_ARBITER_CLEAR, JSL_ARBITER_KEPT);
	else
		become_idle(a);
}

void jsl_arbiter_step(struct jsl_arbiter *a, enum jsl_volume_step step)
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
	bool is_retried = a->is_retried && !a->transfer.is_abandoned;

	has_succeeded &= !a->is_retried;
	a->is_retried = false;
	if (has_succeeded && a->operation == JSL_ARBITER_RELEASE) {
		arm(a);
	} else if (has_succeeded) {
		order_task(a, JSL_ARBITER_READING, JSL_ARBITER_READ, JSL_ARBITER_SPARE);
	} else {
		if (a->operation == JSL_ARBITER_RELEASE && !was_cancelled)
			jsl_arbiter__refuse_trials(a);
		if (arbiter_reads(a) && !is_retried)
			end_transfer(a, false);
		become_idle(a);
	}
}

static void end_reading(struct jsl_arbiter *a, bool has_succeeded)
{
	struct jsl_arbiter_state next = a->state;

	end_transfer(a, has_succeeded);
	if (a->operation == JSL_ARBITER_SNAPSHOT &&
	    (has_succeeded || !JSL_RULE(V6_STORED)))
		mark(&next, a->transfer.source, false);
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
	case JSL_ARBITER_CLEANING: become_idle(a); break;
	default: end_mirror(a, has_succeeded, was_cancelled); break;
	}
}

/* ---- decisions ---- */

static void yield(struct jsl_arbiter *a)
{
	a->transfer.has_yielded = !a->transfer.is_abandoned || a->transfer.has_yielded;
	a->transfer.is_abandoned = true;
}

static void begin_transfer(struct jsl_arbiter *a)
{
	a->operation = a->transfer.kind;
	if (a->operation == JSL_ARBITER_IMPORT) {
		order_task(a, JSL_ARBITER_EMPTYING, JSL_ARBITER_CLEAR, JSL_ARBITER_SPARE);
	} else if (a->transfer.source == JSL_ARBITER_LIVE) {
		order_mirror(a);
	} else {
		order_task(a, JSL_ARBITER_READING, JSL_ARBITER_READ, a->transfer.source);
	}
}

static bool needs_spare(const struct jsl_arbiter *a)
{
	return jsl_arbiter__next_trial(a) != NULL ||
	       (a->transfer.kind != JSL_ARBITER_NOTHING &&
		a->transfer.source == JSL_ARBITER_LIVE);
}

/* True if a release has taken the unsaved data away for which a snapshot has waited. */
static bool lacks_source(const struct jsl_arbiter *a)
{
	return a->transfer.kind == JSL_ARBITER_SNAPSHOT &&
	       a->transfer.source != JSL_ARBITER_LIVE &&
	       !jsl_arbiter_is_unsaved(&a->state, a->transfer.source);
}

/* A killed worker may have left a task, so nothing begins before the lock is free. */
static void begin_operation(struct jsl_arbiter *a)
{
	if (a->is_locked)
		return;
	if (a->view.access == JSL_ARBITER_DELETED) {
		if (a->holder == NULL)
			order(a, JSL_ARBITER_DESTROYED,
			      (struct jsl_arbiter_action){.kind = JSL_ARBITER_DESTROY});
	} else if (needs_spare(a) &&
		   jsl_arbiter_is_unsaved(&a->state, JSL_ARBITER_SPARE) &&
		   JSL_RULE(V6_VACATE)) {
		vacate_spare(a);
	} else if (jsl_arbiter__next_trial(a) != NULL) {
		a->operation = JSL_ARBITER_RELEASE;
		order_mirror(a);
	} else if (a->transfer.kind != JSL_ARBITER_NOTHING) {
		begin_transfer(a);
	}
}

static bool is_needed(const struct jsl_arbiter *a)
{
	if (a->is_retried)
		return false;
	if (a->operation == JSL_ARBITER_RELEASE)
		return jsl_arbiter__next_trial(a) != NULL;
	return !a->transfer.is_abandoned;
}

/* True if nothing writes to the live directory, so the mirror task may continue. */
static bool is_quiet(const struct jsl_arbiter *a)
{
	if (a->phase == JSL_ARBITER_AT_BARRIER && !JSL_RULE(V3_BARRIER))
		return true;
	if (a->phase == JSL_ARBITER_QUIETING && !JSL_RULE(V3_QUIET))
		return true;
	return a->is_paused || !arbiter_has_writer(a);
}

static void review_task(struct jsl_arbiter *a)
{
	const struct jsl_arbiter_action proceed = {.kind = JSL_ARBITER_CONTINUE};

	if (a->is_cancelled)
		return;
	if (a->operation == JSL_ARBITER_SNAPSHOT && jsl_arbiter__next_trial(a) != NULL &&
	    JSL_RULE(V6_YIELD))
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
	if ((a->trial & JSL_ARBITER_COMMAND) == 0) {
		next.history = a->view.history;
		next.served = a->holder->revision;
		next.is_halted = false;
	}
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
		order_swap(a, JSL_ARBITER_UNDONE, JSL_ARBITER_DISCARDED);
	} else if (a->is_touched || jsl_arbiter__armed_trial(a) == NULL) {
		next.is_halted &= a->is_touched || a->was_halted;
		order_save(a, JSL_ARBITER_SETTLED, next);
	}
}

static void review_switch(struct jsl_arbiter *a)
{
	if (a->transfer.is_abandoned)
		end_import(a, false);
	else if (!arbiter_has_writer(a) || !JSL_RULE(V4_SWITCH))
		order_swap(a, JSL_ARBITER_SWITCHED, JSL_ARBITER_REPLACED);
}

static void review(struct jsl_arbiter *a)
{
	switch (a->phase) {
	case JSL_ARBITER_IDLE: begin_operation(a); break;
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
	if (!a->transfer.has_ended && lacks_source(a) && JSL_RULE(V6_SOURCE))
		yield(a);
	if (take_due(a, ret) || next_finish(a, ret) || jsl_arbiter__next_order(a, ret))
		return true;
	review(a);
	return take_due(a, ret) || jsl_arbiter__next_grant(a, ret);
}
