/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The models of the directories, the repository and the tasks of jsl/volume.h. A task has
 * its effect when it ends. A cancelled task may still have that effect.
 */

#include <errno.h>
#include <stdlib.h>

#include "world.h"

#define TIMEOUT_MS (120 * SECOND)

/* ---- directories ---- */

unsigned new_state(unsigned parent, bool is_ruined)
{
	expect(w.n_states < STATES - 1, "too many states");
	w.n_states += w.n_states < STATES - 1;
	w.states[w.n_states] = (struct state){parent, is_ruined, 0};
	return w.n_states;
}

void set_state(struct dir *d, unsigned state)
{
	d->state = state;
	d->digest = state != 0 ? ++w.last_digest : JSL_VOLUME_EMPTY_DIGEST;
	d->saved_as = 0;
}

static void fill(struct dir *d, unsigned state)
{
	set_state(d, state);
	d->synced = state;
}

/* ---- the repository ---- */

struct snapshot *repository_find(uint32_t id)
{
	each_snapshot(s) if (s->entry.id == id &&
			     s->is_misplaced == w.repository.is_unmounted) return s;
	return NULL;
}

struct snapshot *repository_add(struct jsl_retention_entry entry, unsigned state)
{
	struct repository *r = &w.repository;

	expect(r->n < SNAPSHOTS - 1, "V11: the snapshots have no bound");
	r->n += r->n < SNAPSHOTS - 1;
	entry.id = ++r->last_id;
	entry.bytes = w.snapshot_bytes;
	r->of[r->n - 1] = (struct snapshot){
		.entry = entry, .state = state, .is_misplaced = r->is_unmounted};
	w.states[state].n_snapshots += !r->is_unmounted;
	trace("repository: snapshot %u of kind %d has state %u", entry.id, entry.kind,
	      state);
	return &r->of[r->n - 1];
}

void repository_remove(struct snapshot *s)
{
	trace("repository: snapshot %u is gone", s->entry.id);
	w.states[s->state].n_snapshots -= !s->is_misplaced;
	for (struct dir *d = w.dirs; d < w.dirs + JSL_ARBITER_ROLES; d++)
		if (d->state == s->state) /* the worker remembers only one twin */
			d->saved_as = 0;
	*s = w.repository.of[--w.repository.n];
}

static int compare_ages(const void *a, const void *b)
{
	const struct jsl_retention_entry *x = a, *y = b;

	return (x->time_ms < y->time_ms) - (x->time_ms > y->time_ms);
}

/* The administrator says that the missing mount is gone for good. */
static void accept_loss(void)
{
	struct repository *r = &w.repository;

	expect(w.worker.planner.request.is_admin && w.ledger.has_warned,
	       "V12: a loss is accepted by an API key, or before its warning");
	if (!r->is_unmounted)
		return;
	for (size_t i = r->n; i-- > 0;) {
		if (r->of[i].is_misplaced)
			continue;
		rules_forgive(&r->of[i]);
		repository_remove(&r->of[i]);
	}
	each_snapshot(s)
	{
		s->is_misplaced = false;
		w.states[s->state].n_snapshots++;
	}
	r->is_unmounted = false;
	r->last_lost_id = r->last_id;
	rules_give_up_lost_state();
}

static void list(void)
{
	const struct jsl_planner *p = &w.worker.planner;
	static struct jsl_retention_entry entries[SNAPSHOTS];
	size_t n = 0;

	each_snapshot(s) if (s->is_misplaced == w.repository.is_unmounted) entries[n++] =
		s->entry;
	qsort(entries, n, sizeof(*entries), compare_ages);
	w.worker.judged_history = w.history;
	w.worker.was_judged_in_use =
		w.file.state.history == 0 || w.file.state.history == w.history;
	jsl_planner_listed(&w.worker.planner, w.now_ms, entries, n);
	if (p->step.ends_request && p->step.outcome == JSL_PLANNER_DONE &&
	    p->n_doomed == 0)
		accept_loss();
	rules_listed();
}

static void forget(void)
{
	const struct jsl_planner *p = &w.worker.planner;

	for (size_t i = 0; i < p->n_doomed; i++)
		if (repository_find(p->doomed[i]) != NULL)
			rules_forget(repository_find(p->doomed[i]));
	for (size_t i = 0; i < p->n_doomed; i++)
		if (repository_find(p->doomed[i]) != NULL)
			repository_remove(repository_find(p->doomed[i]));
}

static bool has_periodic(unsigned state)
{
	each_snapshot(s) if (s->entry.kind == JSL_KIND_PERIODIC &&
			     s->state == state) return true;
	return state == 0;
}

static struct jsl_planner_result back_up(struct dir *d)
{
	const struct jsl_planner *p = &w.worker.planner;
	const struct jsl_step *step = &p->step;
	const struct snapshot *s;

	if (step->witness != 0 && repository_find(step->witness) == NULL)
		return (struct jsl_planner_result){.err = -ESTALE};
	if (step->makes == JSL_KIND_PERIODIC && !p->arbiter.is_cancelled &&
	    (step->twin.digest != d->digest || has_periodic(d->state)))
		rules_periodic(d->state);
	if (step->twin.digest == d->digest &&
	    (step->twin.id == 0 || repository_find(step->twin.id) != NULL))
		return (struct jsl_planner_result){.digest = d->digest};
	s = repository_add(
		(struct jsl_retention_entry){.kind = step->makes,
					     .is_extra = step->is_extra,
					     .time_ms = step->time_ms,
					     .lineage_ms = p->inventory.lineage_ms},
		d->state);
	rules_backup(s, d);
	d->saved_as = p->arbiter.is_cancelled ? 0 : s->entry.id;
	return (struct jsl_planner_result){.id = s->entry.id, .digest = d->digest};
}

/* ---- tasks ---- */

static bool runs_restic(enum timer t)
{
	const struct jsl_planner_action *a = &w.worker.tasks[t].action;
	const struct jsl_step *step = &w.worker.planner.step;

	if (a->kind != JSL_PLANNER_ORDER)
		return true;
	if (a->order.kind == JSL_ARBITER_READ && step->twin.id == 0 &&
	    step->twin.digest == w.dirs[a->order.dir].digest)
		return false;
	return (a->order.kind == JSL_ARBITER_READ || a->order.kind == JSL_ARBITER_FILL) &&
	       jsl_step_runs_restic(step->kind);
}

static int error_of_repository(enum timer t)
{
	const struct jsl_planner_action *a = &w.worker.tasks[t].action;
	bool is_backup = a->order.kind == JSL_ARBITER_READ;

	if (!runs_restic(t))
		return 0;
	switch (w.repository.health) {
	case FAILS: return -EKEYREJECTED;
	case HANGS: return -ETIMEDOUT;
	case IS_FULL: return is_backup ? -ENOSPC : 0;
	case IS_LOCKED: return is_backup || a->kind > JSL_PLANNER_LIST ? -EBUSY : 0;
	default: return 0;
	}
}

static struct jsl_planner_result carry_out(const struct jsl_arbiter_action *order)
{
	const struct jsl_planner *p = &w.worker.planner;
	struct dir *d = &w.dirs[order->dir];
	const struct snapshot *s = repository_find(p->request.snapshot);

	if (order->kind == JSL_ARBITER_MIRROR)
		return (struct jsl_planner_result){0};
	if (order->kind == JSL_ARBITER_READ)
		return p->step.kind == JSL_STEP_SNAPSHOT ? back_up(d)
							 : (struct jsl_planner_result){0};
	if (order->kind == JSL_ARBITER_CLEAR)
		fill(d, 0);
	else if (p->step.kind == JSL_STEP_IMPORT)
		fill(d, new_state(0, false));
	else if (s != NULL)
		fill(d, s->state);
	else
		return (struct jsl_planner_result){.err = -ENOENT};
	if (order->kind == JSL_ARBITER_FILL && p->step.kind == JSL_STEP_RESTORE &&
	    !p->arbiter.is_cancelled)
		d->saved_as = s->entry.id;
	return (struct jsl_planner_result){.digest = d->digest};
}

static void end(enum timer t, int err)
{
	struct jsl_planner_action *a = &w.worker.tasks[t].action;
	struct jsl_planner_result result = {.err = err};
	struct jsl_planner *p = &w.worker.planner;

	w.at_ms[t] = 0;
	if (a->kind == JSL_PLANNER_ORDER) {
		result = err == 0 ? carry_out(&a->order) : result;
		result.digest = a->order.kind == JSL_ARBITER_MIRROR ? w.worker.live_digest
								    : result.digest;
		jsl_planner_task_ended(p, w.now_ms, &result);
	} else if (a->kind == JSL_PLANNER_LIST && err == 0) {
		list();
	} else {
		if (a->kind == JSL_PLANNER_FORGET && err == 0)
			forget();
		jsl_planner_upkeep_ended(p, err);
	}
}

void task_begin(const struct jsl_planner_action *a)
{
	enum timer t = a->kind == JSL_PLANNER_ORDER ? TASK : UPKEEP;
	bool is_slow =
		w.repository.health == IS_SLOW && a->order.kind == JSL_ARBITER_READ;

	expect(w.at_ms[t] == 0, "V6: two tasks run at once");
	w.worker.tasks[t] = (struct task){*a, w.now_ms, is_slow ? 20 : 0};
	expect(w.at_ms[TASK + UPKEEP - t] == 0 || !runs_restic(TASK),
	       "V6: two restics run at once");
	w.at_ms[t] = w.now_ms + between(1, 2 * SECOND);
}

void task_continue(void)
{
	struct jsl_arbiter_action *order = &w.worker.tasks[TASK].action.order;
	const struct dir *live = &w.dirs[order->dir];

	if (w.dirs[order->mirror].state != live->state)
		fill(&w.dirs[order->mirror], live->state);
	w.dirs[order->mirror].synced = live->state;
	w.worker.live_digest = chance(70) ? live->digest : 0;
	jsl_planner_reached(&w.worker.planner, w.now_ms, JSL_VOLUME_COPIED);
	w.at_ms[TASK] = w.now_ms + between(1, 200);
}

void task_cancel(enum timer t)
{
	bool is_mirror = w.worker.tasks[t].action.order.kind == JSL_ARBITER_MIRROR;

	rules_cancel(&w.worker.tasks[t]);
	end(t, chance(20) && !is_mirror ? error_of_repository(t) : -ECANCELED);
}

void task_on_timer(enum timer t)
{
	struct jsl_planner *p = &w.worker.planner;
	struct task *k = &w.worker.tasks[t];

	if (k->action.order.kind == JSL_ARBITER_MIRROR &&
	    p->arbiter.phase == JSL_ARBITER_PREPARING) {
		if (!w.has_room && w.dirs[k->action.order.mirror].state == 0 &&
		    chance(30)) {
			rules_fault();
			end(t, -ENOSPC);
			return;
		}
		jsl_planner_reached(p, w.now_ms, JSL_VOLUME_QUIET);
		w.at_ms[t] = p->arbiter.running == JSL_STEP_SEND
				     ? w.now_ms + between(1, 5 * SECOND)
				     : UINT64_MAX;
	} else if (p->arbiter.phase == JSL_ARBITER_QUIETING && t == TASK) {
		trace("leader: seals the volume");
		w.worker.is_moving = true;
		w.at_ms[t] = UINT64_MAX;
	} else if (error_of_repository(t) == -ETIMEDOUT &&
		   w.now_ms < k->began_ms + TIMEOUT_MS) {
		w.at_ms[t] = w.now_ms + 2 * SECOND;
	} else if (k->progress_left > 0 && runs_restic(t)) {
		k->progress_left--;
		k->has_progress = true;
		jsl_planner_progress(p, w.now_ms);
		w.at_ms[t] = w.now_ms + SECOND;
	} else {
		end(t, error_of_repository(t));
	}
}
