/* SPDX-License-Identifier: BSD-2-Clause */
/* Chooses, begins and ends the steps of a volume; see planner.h. */

#include <assert.h>
#include <string.h>

#include "app/volumes/planner_int.h"
#include "base/rule.h"
#include "base/util.h"

#define STALL_MS   UINT64_C(10000)
#define ARRIVAL_MS UINT64_C(10000) /* for the start after a move, before its snapshot */
#define ADDED_MAX  10 /* snapshots, after which an expiry comes before the next one */

void jsl_planner_init(struct jsl_planner *p, uint64_t now_ms, uint64_t interval_ms,
		      const struct jsl_arbiter_state *state)
{
	*p = (struct jsl_planner){0};
	jsl_arbiter_init(&p->arbiter, state);
	jsl_agenda_init(&p->agenda, now_ms, interval_ms);
}

/* The previous worker may have been killed with its restic, or before an expiry. */
void jsl_planner_loaded(struct jsl_planner *p, uint64_t now_ms, bool has_same_repository)
{
	p->agenda.is_untidy = true;
	if (!has_same_repository) {
		jsl_inventory_reset(&p->inventory);
		jsl_agenda_invalidate(&p->agenda, now_ms);
	} else if (p->inventory.last_id != 0 || p->inventory.witness_id != 0) {
		p->agenda.upkeep_ms[JSL_STEP_EXPIRE] =
			now_ms + (p->inventory.is_lost || p->inventory.witness_id == 0
					  ? 0
					  : p->agenda.interval_ms);
	}
}

void jsl_planner_inherit(struct jsl_planner *p, uint64_t now_ms, uint32_t snapshot)
{
	p->inventory.lineage_ms = now_ms;
	p->inventory.witness_id = snapshot;
	p->inventory.is_lost = false;
	p->is_dirty = true;
	jsl_agenda_invalidate(&p->agenda, now_ms);
}

/*
 * V7. The end of the move raises the revision by one. If the source has admitted the
 * revision before it, the first start here is therefore an ordinary one.
 */
void jsl_planner_take_over(struct jsl_planner *p, uint64_t now_ms,
			   const struct jsl_arbiter_state *source,
			   const struct jsl_inventory *inventory)
{
	struct jsl_arbiter_state *state = &p->arbiter.state;

	state->history = source->history;
	state->served = source->served;
	state->served.revision += source->served.number != 0;
	state->is_used = source->is_used;
	state->is_halted = source->is_halted && JSL_RULE(V7_HALT);
	if (inventory != NULL)
		p->inventory = *inventory;
	memset(p->inventory.dirs, 0, sizeof(p->inventory.dirs));
	p->inventory.lineage_ms = now_ms;
	p->is_dirty = true;
}

/* ---- the step that a volume wants ---- */

static struct jsl_step store_oldest(const struct jsl_planner *p)
{
	const struct jsl_arbiter_state *state = &p->arbiter.state;
	struct jsl_step step = {.kind = JSL_STEP_SNAPSHOT};
	uint64_t oldest_ms = UINT64_MAX;

	for (enum jsl_arbiter_role role = 0; role < JSL_ARBITER_ROLES; role++) {
		uint64_t ms = p->inventory.dirs[state->dirs[role]].time_ms;

		if (!jsl_arbiter_is_unsaved(state, role) || ms >= oldest_ms)
			continue;
		step.source = role;
		oldest_ms = ms;
	}
	return step;
}

static bool has_data_to_store(const struct jsl_planner *p)
{
	return p->arbiter.state.unsaved != 0 && !p->inventory.is_lost;
}

static bool is_due(const struct jsl_planner *p, uint64_t now_ms, enum jsl_step_kind kind)
{
	return (p->view.has_leader ||
		(kind != JSL_STEP_EXPIRE && kind != JSL_STEP_PRUNE)) &&
	       jsl_agenda_is_due(&p->agenda, now_ms, kind);
}

/* Snapshots in quick succession must not keep the expiry from enforcing its bounds. */
static bool lags_behind(const struct jsl_planner *p)
{
	return p->n_added >= ADDED_MAX && p->view.has_leader &&
	       jsl_arbiter_wanted_trial(&p->arbiter) != JSL_STEP_RELEASE;
}

static struct jsl_step step_by_agenda(const struct jsl_planner *p, uint64_t now_ms)
{
	static const enum jsl_step_kind order[] = {JSL_STEP_SNAPSHOT, JSL_STEP_EXPIRE,
						   JSL_STEP_PRUNE, JSL_STEP_SNAPSHOT,
						   JSL_STEP_VERIFY};

	if (!p->view.arbiter.takes_snapshots || p->view.is_barred)
		return (struct jsl_step){0};
	if (lags_behind(p))
		return (struct jsl_step){.kind = JSL_STEP_EXPIRE};
	if (has_data_to_store(p) && p->agenda.retry_ms <= now_ms)
		return store_oldest(p);
	/* V10: until the extra snapshot, the newest one has the data that was replaced.
	 */
	for (size_t i = p->agenda.extra_ms != 0 ? 0 : 1; i < JSL_COUNT(order); i++)
		if (is_due(p, now_ms, order[i]))
			return (struct jsl_step){.kind = order[i],
						 .makes = JSL_KIND_PERIODIC,
						 .is_extra = p->agenda.due_ms > now_ms};
	return (struct jsl_step){0};
}

/* Returns ROLES if the request names a copy that no longer exists. */
static enum jsl_arbiter_role source_of(const struct jsl_planner *p)
{
	return p->request.source == JSL_ARBITER_KEPT
		       ? jsl_arbiter_previous(&p->arbiter.state)
		       : p->request.source;
}

/* The switch deletes the data that the previous one has replaced. */
static bool would_cost_replaced(const struct jsl_planner *p)
{
	return jsl_step_replaces(p->request.step) && p->view.arbiter.takes_snapshots &&
	       jsl_arbiter_is_unsaved(&p->arbiter.state, JSL_ARBITER_REPLACED) &&
	       !p->has_exported_replaced && JSL_RULE(V11_REPLACED);
}

/* The end of a move deletes all directories here. */
static bool must_store_first(const struct jsl_planner *p)
{
	return p->request.makes == JSL_KIND_MOVE && JSL_RULE(V12_MOVE)
		       ? p->arbiter.state.unsaved != 0
		       : has_data_to_store(p);
}

/* Returns DONE, or what a streamed move would cost. A trial may still change that. */
static enum jsl_planner_outcome cost_of_move(const struct jsl_planner *p, uint64_t now_ms)
{
	const struct jsl_arbiter_state *state = &p->arbiter.state;
	uint32_t replaced = state->dirs[JSL_ARBITER_REPLACED];
	enum jsl_step_kind cause = state->causes[replaced];

	if (p->request.step != JSL_STEP_SEND || jsl_step_is_trial(p->arbiter.running))
		return JSL_PLANNER_DONE;
	if (((state->is_halted && !p->request.shares_repository) ||
	     (state->precious & ~state->unsaved) != 0) &&
	    JSL_RULE(V9_MOVE))
		return JSL_PLANNER_KEEPS_LAST_GOOD;
	if (!p->view.arbiter.takes_snapshots && !p->has_exported_replaced &&
	    cause != JSL_STEP_NONE && cause != JSL_STEP_RELEASE &&
	    now_ms < p->inventory.dirs[replaced].time_ms + JSL_RETENTION_UNDO_MS &&
	    JSL_RULE(V11_MOVE))
		return JSL_PLANNER_KEEPS_REPLACED;
	return JSL_PLANNER_DONE;
}

/* Manual snapshots in quick succession must not keep the scheduled one from its turn. */
static bool yields_to_schedule(const struct jsl_planner *p, uint64_t now_ms)
{
	return p->request.step == JSL_STEP_SNAPSHOT &&
	       p->request.makes == JSL_KIND_MANUAL && !has_data_to_store(p) &&
	       p->agenda.due_ms <= now_ms && is_due(p, now_ms, JSL_STEP_SNAPSHOT) &&
	       JSL_RULE(V10_TURN);
}

static struct jsl_step step_for_request(const struct jsl_planner *p, uint64_t now_ms)
{
	const struct jsl_planner_request *r = &p->request;
	struct jsl_step step = {
		.kind = r->step, .source = source_of(p), .makes = r->makes};
	bool adds = r->step == JSL_STEP_SNAPSHOT || jsl_step_replaces(r->step);

	if (adds && lags_behind(p))
		return (struct jsl_step){.kind = JSL_STEP_EXPIRE};
	if (yields_to_schedule(p, now_ms))
		return (struct jsl_step){.kind = JSL_STEP_SNAPSHOT,
					 .makes = JSL_KIND_PERIODIC};
	if (would_cost_replaced(p))
		step = (struct jsl_step){.kind = JSL_STEP_SNAPSHOT,
					 .source = JSL_ARBITER_REPLACED};
	else if ((r->step == JSL_STEP_SNAPSHOT || r->step == JSL_STEP_SEND) &&
		 must_store_first(p))
		step = store_oldest(p);
	else if (r->step != JSL_STEP_EXPIRE && !jsl_step_stages(r->step) &&
		 step.source == JSL_ARBITER_LIVE &&
		 jsl_retention_room(&p->arbiter.state, &p->arbiter.view, r->step) ==
			 JSL_ROOM_WAIT)
		return store_oldest(p);
	else
		step.ends_request = true;
	step.is_for_request = true;
	return step;
}

static struct jsl_step wanted_step(const struct jsl_planner *p, uint64_t now_ms)
{
	return p->request.step != JSL_STEP_NONE ? step_for_request(p, now_ms)
						: step_by_agenda(p, now_ms);
}

/* ---- beginning and cancelling ---- */

static void begin(struct jsl_planner *p, struct jsl_step step)
{
	p->step = step;
	p->step.had_writer = p->arbiter.holder != NULL;
	if (jsl_step_is_upkeep(step.kind))
		return;
	p->step.phase = JSL_STEP_RUNS;
	jsl_arbiter_open(&p->arbiter, step.kind, step.source);
}

bool jsl_planner_is_awaited(const struct jsl_planner *p)
{
	return p->request.step != JSL_STEP_NONE || jsl_arbiter_awaits_upload(&p->arbiter);
}

bool jsl_planner_wants_turn(const struct jsl_planner *p, uint64_t now_ms)
{
	if (p->step.kind != JSL_STEP_NONE || p->request.is_cancelled || p->view.is_barred)
		return false;
	return (p->request.step != JSL_STEP_NONE ||
		p->arbiter.running == JSL_STEP_NONE) &&
	       jsl_step_runs_restic(wanted_step(p, now_ms).kind);
}

void jsl_planner_take_turn(struct jsl_planner *p, uint64_t now_ms)
{
	if (jsl_planner_wants_turn(p, now_ms))
		begin(p, wanted_step(p, now_ms));
}

static void cancel_step(struct jsl_planner *p)
{
	if (p->step.is_cancelled || p->step.phase == JSL_STEP_HAS_ENDED)
		return;
	p->step.is_cancelled = true;
	if (!jsl_step_is_upkeep(p->step.kind))
		jsl_arbiter_abandon(&p->arbiter);
	else if (p->step.phase == JSL_STEP_RUNS)
		p->owes_cancel = true;
	else
		jsl_planner_upkeep_ended(p, 0);
}

void jsl_planner_request(struct jsl_planner *p, struct jsl_planner_request request)
{
	assert(p->request.step == JSL_STEP_NONE);
	p->request = request;
}

void jsl_planner_cancel(struct jsl_planner *p)
{
	p->request.is_cancelled = p->request.step != JSL_STEP_NONE;
	if (p->step.is_for_request)
		cancel_step(p);
}

/* A running step continues if it is the one that somebody waits for. */
static void make_way(struct jsl_planner *p, struct jsl_step wanted)
{
	struct jsl_step *step = &p->step;

	if (!step->is_cancelled && !wanted.ends_request && wanted.kind == step->kind &&
	    wanted.source == step->source)
		step->is_for_request = wanted.is_for_request;
	else
		cancel_step(p);
}

static void review_step(struct jsl_planner *p, uint64_t now_ms)
{
	bool is_overtaken = /* by a trial, for which it has waited */
		p->step.kind == JSL_STEP_SEND && JSL_RULE(V12_OVERTAKEN) &&
		(must_store_first(p) || cost_of_move(p, now_ms) != JSL_PLANNER_DONE);

	if (is_overtaken || (p->view.is_barred && !p->step.ends_request))
		cancel_step(p);
	else if (!p->step.is_for_request && !p->request.is_cancelled &&
		 jsl_planner_is_awaited(p))
		make_way(p, wanted_step(p, now_ms));
}

/* ---- the view ---- */

/*
 * V11. Each trial cancels the upload to a failing repository, so frequent commands would
 * keep a repaired one from ever showing that it works.
 */
static bool is_failing(const struct jsl_planner *p)
{
	bool is_recovering = p->step.kind == JSL_STEP_SNAPSHOT && p->step.has_progress &&
			     !p->view.arbiter.is_stalled && JSL_RULE(V11_RECOVERING);

	return (p->agenda.backoff_ms != 0 && !is_recovering) || p->inventory.is_lost;
}

static void review_repository(struct jsl_planner *p, uint64_t now_ms)
{
	struct jsl_arbiter_view *view = &p->view.arbiter;

	if (p->arbiter.state.unsaved == 0 ||
	    (jsl_arbiter_wanted_trial(&p->arbiter) == JSL_STEP_NONE &&
	     p->request.step != JSL_STEP_EXPORT))
		p->stall_ms = 0;
	else if (p->stall_ms == 0 || p->stall_ms > now_ms + STALL_MS)
		p->stall_ms = now_ms + STALL_MS;
	view->is_stalled = p->stall_ms != 0 && p->stall_ms <= now_ms;
	view->is_failing = is_failing(p);
	jsl_arbiter_set_view(&p->arbiter, view);
}

void jsl_planner_progress(struct jsl_planner *p, uint64_t now_ms)
{
	p->step.has_progress = true;
	if (p->stall_ms != 0)
		p->stall_ms = now_ms + STALL_MS;
}

void jsl_planner_set_view(struct jsl_planner *p, uint64_t now_ms,
			  const struct jsl_planner_view *view)
{
	if (p->view.arbiter.is_arriving && !view->arbiter.is_arriving &&
	    p->arbiter.state.is_used)
		p->agenda.retry_ms = now_ms + ARRIVAL_MS;
	p->view = *view;
	jsl_agenda_review(&p->agenda, now_ms, p->arbiter.holder != NULL);
	review_repository(p, now_ms);
}

uint64_t jsl_planner_deadline(const struct jsl_planner *p, uint64_t now_ms)
{
	uint64_t at_ms = jsl_agenda_deadline(&p->agenda, now_ms);

	return p->stall_ms > now_ms ? jsl_min(at_ms, p->stall_ms) : at_ms;
}

/* ---- actions ---- */

static bool end_request(struct jsl_planner *p, enum jsl_planner_outcome outcome,
			struct jsl_planner_action *ret)
{
	ret->kind = JSL_PLANNER_END;
	ret->step.outcome = outcome;
	ret->request = p->request;
	p->request = (struct jsl_planner_request){0};
	return true;
}

/* A step that has made way for another one is tried again. */
static bool end_step(struct jsl_planner *p, uint64_t now_ms,
		     struct jsl_planner_action *ret)
{
	const struct jsl_step *step = &ret->step;

	jsl_planner__conclude(p, now_ms);
	ret->kind = JSL_PLANNER_END;
	ret->step = p->step;
	p->step = (struct jsl_step){0};
	p->owes_cancel = false;
	review_repository(p, now_ms);
	if (!step->is_for_request || step->outcome == JSL_PLANNER_CANCELLED ||
	    (step->outcome == JSL_PLANNER_DONE && !step->ends_request))
		return true;
	return end_request(p, step->outcome, ret);
}

static bool next_for_request(struct jsl_planner *p, uint64_t now_ms,
			     struct jsl_planner_action *ret)
{
	struct jsl_step wanted;

	if (p->request.step == JSL_STEP_NONE || p->step.is_for_request)
		return false;
	if (p->request.is_cancelled)
		return end_request(p, JSL_PLANNER_CANCELLED, ret);
	if (p->view.is_barred)
		return end_request(p, JSL_PLANNER_BARRED, ret);
	if (cost_of_move(p, now_ms) != JSL_PLANNER_DONE)
		return end_request(p, cost_of_move(p, now_ms), ret);
	wanted = step_for_request(p, now_ms);
	if (wanted.source == JSL_ARBITER_ROLES)
		return end_request(p, JSL_PLANNER_NOT_FOUND, ret);
	if (p->step.kind == JSL_STEP_NONE && !jsl_step_runs_restic(wanted.kind))
		begin(p, wanted);
	return false;
}

/* After a crash, the inventory must not name a snapshot that has been forgotten. */
static bool next_task(struct jsl_planner *p, struct jsl_planner_action *ret)
{
	static const enum jsl_planner_action_kind first[JSL_STEP_KINDS] = {
		[JSL_STEP_EXPIRE] = JSL_PLANNER_LIST,
		[JSL_STEP_PRUNE] = JSL_PLANNER_PRUNE,
		[JSL_STEP_VERIFY] = JSL_PLANNER_VERIFY};

	if (p->owes_cancel)
		ret->kind = JSL_PLANNER_CANCEL;
	else if (p->step.phase == JSL_STEP_BEGINS)
		ret->kind = first[p->step.kind];
	else if (p->step.phase == JSL_STEP_IS_JUDGED &&
		 ((p->view.is_stored && !p->is_dirty) || !JSL_RULE(V9_NOTED)))
		ret->kind = JSL_PLANNER_FORGET;
	if (ret->kind == 0)
		return false;
	p->owes_cancel = false;
	p->step.phase = JSL_STEP_RUNS;
	return true;
}

bool jsl_planner_next(struct jsl_planner *p, uint64_t now_ms,
		      struct jsl_planner_action *ret)
{
	*ret = (struct jsl_planner_action){0};
	if (p->step.kind != JSL_STEP_NONE)
		review_step(p, now_ms);
	if (p->step.phase == JSL_STEP_HAS_ENDED)
		return end_step(p, now_ms, ret);
	if (next_for_request(p, now_ms, ret) || next_task(p, ret))
		return true;
	if (!jsl_arbiter_next(&p->arbiter, &ret->order))
		return false;
	jsl_planner__observe(p, now_ms, &ret->order);
	if (ret->order.kind == JSL_ARBITER_FINISH)
		return end_step(p, now_ms, ret);
	ret->kind = JSL_PLANNER_ORDER;
	return true;
}
