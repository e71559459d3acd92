/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses the next step of each volume, for its job or by its agenda (V6). A volume has
 * one step at a time, so one command of restic changes its repository at a time. restic
 * needs memory and a processor, so the steps of all volumes take turns for it.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"
#include "base/util.h"

static const size_t lane_widths[VOLUME_LANES] = {
	[VOLUME_BACKGROUND] = 1, [VOLUME_FOREGROUND] = 3};

/* ---- the step that a volume wants ---- */

/* Returns the oldest unsaved data, or JSL_ARBITER_LIVE. During a save, v->state is ahead
 * of the arbiter, which would refuse a role that it does not know as unsaved. */
static enum jsl_arbiter_role oldest_unsaved(const struct peer_volume *v)
{
	const struct jsl_arbiter_state *state = &v->arbiter.state;
	enum jsl_arbiter_role oldest = JSL_ARBITER_LIVE;
	uint64_t oldest_ms = UINT64_MAX;

	for (enum jsl_arbiter_role role = 0; role < JSL_ARBITER_ROLES; role++) {
		uint64_t ms = v->snapshots.origins[state->dirs[role]].time_ms;

		if (!jsl_arbiter_is_unsaved(state, role) || ms >= oldest_ms)
			continue;
		oldest = role;
		oldest_ms = ms;
	}
	return oldest;
}

/* Without a leader, this worker may be one whose volume has been restored elsewhere. */
static bool may_expire(const struct peer_volume *v)
{
	return jsl_catalog_age_us(v->all->catalog, jsl_now_us()) == 0;
}

static bool is_due(const struct peer_volume *v, enum jsl_chore chore)
{
	if (chore == JSL_CHORE_STORE_UNSAVED ? v->arbiter.state.unsaved == 0
					     : chore <= JSL_CHORE_PRUNE && !may_expire(v))
		return false;
	return jsl_agenda_is_due(&v->snapshots.agenda, volume_now_ms(), chore);
}

static struct volume_step step_for_chore(const struct peer_volume *v,
					 enum jsl_chore chore)
{
	if (chore == JSL_CHORE_STORE_UNSAVED || chore == JSL_CHORE_SNAPSHOT)
		return (struct volume_step){.kind = VOLUME_STEP_SNAPSHOT,
					    .source = oldest_unsaved(v),
					    .is_periodic = true};
	return (struct volume_step){.kind = VOLUME_STEP_UPKEEP, .chore = chore};
}

static struct volume_step step_by_agenda(const struct peer_volume *v)
{
	if (!v->exists || !v->arbiter.view.takes_snapshots ||
	    v->arbiter.operation != JSL_ARBITER_NOTHING ||
	    volume__obstacle_to_job(v, &v->job) != NULL)
		return (struct volume_step){0};
	for (enum jsl_chore chore = 0; chore < JSL_CHORES; chore++)
		if (is_due(v, chore))
			return step_for_chore(v, chore);
	return (struct volume_step){0};
}

/* Requests in quick succession must not keep their snapshots from expiring. */
static struct volume_step step_for_snapshot(const struct peer_volume *v)
{
	enum jsl_chore expiry =
		v->job.is_periodic ? JSL_CHORE_EXPIRE_PERIODIC : JSL_CHORE_EXPIRE_OTHERS;
	struct volume_step step = step_for_chore(v, JSL_CHORE_SNAPSHOT);

	if (v->job.kind == VOLUME_JOB_SNAPSHOT && is_due(v, expiry))
		return step_for_chore(v, expiry);
	step.is_periodic = v->job.is_periodic;
	step.ends_job = step.source == JSL_ARBITER_LIVE;
	return step;
}

/* The switch deletes the data that the previous one has replaced. */
static struct volume_step step_for_import(const struct peer_volume *v)
{
	if (jsl_arbiter_is_unsaved(&v->arbiter.state, JSL_ARBITER_REPLACED) &&
	    v->arbiter.view.takes_snapshots && !v->snapshots.has_exported_replaced)
		return (struct volume_step){.kind = VOLUME_STEP_SNAPSHOT,
					    .source = JSL_ARBITER_REPLACED};
	return (struct volume_step){.kind = v->job.kind == VOLUME_JOB_IMPORT
						    ? VOLUME_STEP_IMPORT
						    : VOLUME_STEP_RESTORE,
				    .ends_job = true};
}

static struct volume_step wanted_step(const struct peer_volume *v)
{
	struct volume_step step = {.kind = VOLUME_STEP_EXPORT, .ends_job = true};

	switch (v->job.kind) {
	case VOLUME_NO_JOB: return step_by_agenda(v);
	case VOLUME_JOB_EXPORT: break;
	case VOLUME_JOB_SNAPSHOT:
	case VOLUME_JOB_DEPART: step = step_for_snapshot(v); break;
	case VOLUME_JOB_IMPORT:
	case VOLUME_JOB_RESTORE:
	case VOLUME_JOB_ARRIVE: step = step_for_import(v); break;
	}
	step.is_for_job = true;
	return step;
}

/* ---- the end of a step ---- */

static void end_step(struct peer_volume *v, bool has_succeeded, bool may_continue)
{
	const struct volume_step *step = &v->step;

	if (step->is_for_job && has_succeeded && step->ends_job)
		volume__end_job(v, true, NULL);
	else if (step->is_for_job && (v->job.is_cancelled || !may_continue))
		volume__end_job(v, false, volume__obstacle_to_job(v, &v->job));
	v->step = (struct volume_step){0};
	volumes__wake(v->all);
}

static void on_upkeep_end(void *arg, const struct jsl_volume_result *result)
{
	struct peer_volume *v = arg;

	if (!v->step.is_cancelled)
		volume__end_upkeep(v, result);
	jsl_volume_task_free(jsl_steal(&v->step.upkeep));
	end_step(v, false, true);
}

static void end_switch(struct peer_volume *v)
{
	if (v->step.kind == VOLUME_STEP_IMPORT)
		volume__note(v, "an import has replaced the data of the volume");
	else
		volume__note(v, "the volume has the data of the snapshot %.*s",
			     JSL_SNAPSHOT_ID_MIN, v->job.snapshot);
	v->all->callbacks->on_reopen(v->all->arg, v->arbiter.view.newest.number);
}

/* The user's mistakes and the volume's limits say nothing about the repository. */
static bool blames_repository(int err)
{
	return err != -ENOENT && err != -EDQUOT && err != -ENOSPC && err != -ECANCELED;
}

void volume__finish_step(struct peer_volume *v, const struct jsl_arbiter_action *a)
{
	const struct volume_step *step = &v->step;
	bool has_failed = !a->has_succeeded && !a->has_yielded && !step->is_cancelled &&
			  v->arbiter.view.access != JSL_ARBITER_DELETED;

	if (step->kind == VOLUME_STEP_SNAPSHOT && (a->has_succeeded || has_failed))
		volume__end_snapshot(v, a->has_succeeded);
	else if (a->has_succeeded && a->operation == JSL_ARBITER_IMPORT)
		end_switch(v);
	else if (a->has_succeeded && v->job.source == JSL_ARBITER_REPLACED)
		v->snapshots.has_exported_replaced = true;
	else if (has_failed && step->kind == VOLUME_STEP_RESTORE &&
		 blames_repository(v->task.err))
		jsl_agenda_suspect(&v->snapshots.agenda, volume_now_ms());
	end_step(v, a->has_succeeded, a->has_succeeded || a->has_yielded);
}

/* ---- its beginning ---- */

static void begin_upkeep(struct peer_volume *v)
{
	struct jsl_volume_task_opts opts = volume__upkeep_opts(v, v->step.chore);
	int r;

	opts.arg = v;
	opts.on_end = on_upkeep_end;
	r = volumes__start_restic(v->all, v->id, &opts, &v->step.upkeep);
	if (r < 0)
		on_upkeep_end(
			v, &(struct jsl_volume_result){
				   .err = r, .message = volume_repositories_strerror(r)});
}

static void begin(struct peer_volume *v, struct volume_step step)
{
	v->step = step;
	v->step.had_writer = v->arbiter.holder != NULL;
	if (step.kind == VOLUME_STEP_UPKEEP)
		begin_upkeep(v);
	else if (step.kind == VOLUME_STEP_SNAPSHOT)
		(void)jsl_arbiter_snapshot(&v->arbiter, step.source);
	else if (step.kind == VOLUME_STEP_EXPORT)
		(void)jsl_arbiter_export(&v->arbiter, v->job.source);
	else
		(void)jsl_arbiter_import(&v->arbiter);
	volumes__wake(v->all);
}

static void cancel_step(struct peer_volume *v)
{
	if (v->step.is_cancelled)
		return;
	v->step.is_cancelled = true;
	if (v->step.upkeep != NULL)
		jsl_volume_task_cancel(v->step.upkeep);
	else
		jsl_arbiter_abandon_transfer(&v->arbiter);
	volumes__wake(v->all);
}

void volume__cancel_job(struct peer_volume *v)
{
	v->job.is_cancelled = true;
	if (v->step.is_for_job)
		cancel_step(v);
	else
		volume__end_job(v, false, v->obstacle);
}

/* A job takes over the running step of the agenda if it needs that one too. */
static void make_way(struct peer_volume *v)
{
	struct volume_step *step = &v->step, wanted = wanted_step(v);

	if (!step->is_cancelled && !wanted.ends_job && wanted.kind == step->kind &&
	    wanted.source == step->source && wanted.chore == step->chore)
		step->is_for_job = true;
	else
		cancel_step(v);
}

void volume__review_steps(struct peer_volume *v)
{
	const char *obstacle = volume__obstacle_to_job(v, &v->job);
	struct volume_step wanted;

	jsl_agenda_review(&v->snapshots.agenda, volume_now_ms(),
			  v->arbiter.holder != NULL);
	if (v->step.is_for_job && (obstacle == NULL || v->step.ends_job))
		return;
	if (obstacle != NULL && v->step.kind != VOLUME_NO_STEP)
		cancel_step(v);
	if (v->job.kind == VOLUME_NO_JOB || v->step.is_for_job)
		return;
	wanted = wanted_step(v);
	if (obstacle != NULL)
		volume__end_job(v, false, obstacle);
	else if (v->step.kind != VOLUME_NO_STEP)
		make_way(v);
	else if (wanted.kind < VOLUME_STEP_RESTORE)
		begin(v, wanted);
}

/* ---- turns ---- */

static enum volume_lane lane_of(const struct peer_volume *v)
{
	return v->job.kind != VOLUME_NO_JOB ? VOLUME_FOREGROUND : VOLUME_BACKGROUND;
}

/* Returns false if @lane is full, or if @owner already has a step there. */
static bool has_room(const struct peer_volumes *all, enum volume_lane lane,
		     uint64_t owner)
{
	size_t n = 0;

	for (size_t i = 0; i < all->by_id.n; i++) {
		const struct peer_volume *v = jsl_order_at(&all->by_id, i);

		if (v->step.kind < VOLUME_STEP_RESTORE || v->step.lane != lane)
			continue;
		if (++n == lane_widths[lane] || v->record->owner == owner)
			return false;
	}
	return true;
}

/* The owners follow each other in the order of their numbers, and wrap around. */
static bool goes_before(const struct peer_volume *a, const struct peer_volume *b,
			uint64_t last_owner)
{
	uint64_t x = a->record->owner - last_owner - 1,
		 y = b->record->owner - last_owner - 1;

	return x != y ? x < y : a->turn < b->turn;
}

static void fill_lane(struct peer_volumes *all, enum volume_lane lane)
{
	struct peer_volume *next = NULL;
	struct volume_step step;

	for (size_t i = 0; i < all->by_id.n; i++) {
		struct peer_volume *v = jsl_order_at(&all->by_id, i);

		if (v->step.kind == VOLUME_NO_STEP && lane_of(v) == lane &&
		    wanted_step(v).kind >= VOLUME_STEP_RESTORE &&
		    (next == NULL || goes_before(v, next, all->last_owner[lane])) &&
		    has_room(all, lane, v->record->owner))
			next = v;
	}
	if (next == NULL)
		return;
	all->last_owner[lane] = next->record->owner;
	next->turn = ++all->n_turns;
	step = wanted_step(next);
	step.lane = lane;
	if (step.kind != VOLUME_NO_STEP)
		begin(next, step);
}

uint64_t volumes__take_turns(struct peer_volumes *all, uint64_t now_us)
{
	uint64_t now_ms = volume_now_ms(), at_ms = UINT64_MAX;

	for (enum volume_lane lane = 0; lane < VOLUME_LANES; lane++)
		fill_lane(all, lane);
	for (size_t i = 0; i < all->by_id.n; i++) {
		const struct peer_volume *v = jsl_order_at(&all->by_id, i);

		at_ms = jsl_min(at_ms, jsl_agenda_deadline(&v->snapshots.agenda, now_ms));
	}
	return at_ms == UINT64_MAX ? at_ms : now_us + (at_ms - now_ms) * 1000;
}
