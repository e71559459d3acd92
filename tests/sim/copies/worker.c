/* SPDX-License-Identifier: BSD-2-Clause */
/* The planner, connected as in lib/app/peer/volumes, and the models of its instances. */

#include <string.h>

#include "world.h"

#define instance_of(c) jsl_container_of(c, struct instance, claim)

#define each_instance(i) \
	for (struct instance *i = w.worker.instances; i < w.worker.instances + 2; i++)

/* ---- instances ---- */

static bool is_command(const struct instance *i)
{
	return (i->claim.flags & JSL_ARBITER_COMMAND) != 0;
}

static void drop(struct instance *i)
{
	if (w.worker.planner.arbiter.holder == &i->claim)
		w.at_ms[TRIAL] = 0;
	jsl_arbiter_drop(&w.worker.planner.arbiter, &i->claim);
	*i = (struct instance){0};
}

bool worker_claim(unsigned flags, bool is_candidate, enum effect effect)
{
	struct instance *unused = NULL;

	each_instance (i) {
		if (!i->is_claimed)
			unused = i;
		else if (!i->is_admitted)
			return false;
	}
	if (unused == NULL)
		return false;
	trace("instance: claims with flags %u, candidate %d, effect %d", flags,
	      is_candidate, effect);
	flags |= w.is_background ? JSL_ARBITER_BACKGROUND : 0;
	*unused = (struct instance){.claim = {.is_candidate = is_candidate,
					      .flags = flags,
					      .revision = w.newest},
				    .effect = effect,
				    .is_claimed = true,
				    .claimed_ms = w.now_ms};
	jsl_arbiter_claim(&w.worker.planner.arbiter, &unused->claim);
	return true;
}

/* A start or a command does not sync its changes. */
static void grant(struct instance *i, struct dir *d)
{
	rules_grant(i);
	i->is_on_trial = w.worker.planner.arbiter.phase == JSL_ARBITER_ON_TRIAL;
	if (i->effect != READS)
		set_state(d, new_state(d->state, i->effect == RUINS));
	w.at_ms[TRIAL] = w.now_ms + between(1, 3 * SECOND);
}

static void end_start(void)
{
	struct instance *i = instance_of(w.worker.planner.arbiter.holder);

	if (i->effect == RUINS) {
		drop(i);
		return;
	}
	if (i->claim.is_candidate) {
		w.newest.number++;
		jsl_arbiter_adopt(&i->claim, w.newest);
	}
	jsl_arbiter_ready(&i->claim);
}

static void admit(struct instance *i)
{
	if (!i->is_on_trial) /* its recovery syncs what an interrupted command has left */
		dir_with(JSL_ARBITER_LIVE)->synced = dir_with(JSL_ARBITER_LIVE)->state;
	rules_admit(i);
	i->is_admitted = true;
	if (is_command(i))
		drop(i);
}

void worker_call(void)
{
	const struct jsl_arbiter *a = &w.worker.planner.arbiter;
	struct dir *live = dir_with(JSL_ARBITER_LIVE);

	if (a->holder == NULL) {
		(void)worker_claim(0, false, READS);
	} else if (instance_of(a->holder)->is_admitted && !a->is_paused) {
		set_state(live, new_state(live->state, false));
		live->synced = live->state;
		trace("instance: writes state %u", live->state);
		rules_acknowledge();
	}
}

void worker_stop_instance(void)
{
	each_instance (i)
		if (i->is_admitted)
			drop(i);
}

bool worker_is_busy(void)
{
	each_instance (i)
		if (i->is_claimed && !i->is_admitted)
			return true;
	return w.worker.planner.request.step != JSL_STEP_NONE || w.worker.is_moving;
}

/* ---- the state file ---- */

static void begin_write(void)
{
	struct worker *k = &w.worker;

	k->is_dirty |= k->planner.is_dirty;
	k->planner.is_dirty = false;
	if (!k->is_dirty || w.at_ms[WRITE] != 0)
		return;
	k->writing = (struct file){k->state, k->planner.agenda, k->planner.inventory};
	k->is_dirty = false;
	k->is_answer = k->is_awaited;
	w.at_ms[WRITE] = w.now_ms + between(1, chance(10) ? 3 * SECOND : 100);
}

static void store_file(void)
{
	struct worker *k = &w.worker;

	if (k->is_answer && k->needs_sync)
		dir_with(JSL_ARBITER_LIVE)->synced = dir_with(JSL_ARBITER_LIVE)->state;
	rules_save(&k->writing.state);
	w.file = k->writing;
}

static void end_write(void)
{
	store_file();
	if (!w.worker.is_answer)
		return;
	w.worker.is_awaited = false;
	jsl_arbiter_saved(&w.worker.planner.arbiter);
}

/* ---- beginnings ---- */

static void reset(const struct jsl_arbiter_state *state)
{
	memset(&w.worker, 0, sizeof(w.worker));
	memset(w.at_ms, 0, sizeof(w.at_ms));
	w.worker.state = *state;
	jsl_planner_init(&w.worker.planner, w.now_ms, w.interval_ms, state);
}

static void create_file(void)
{
	const struct jsl_planner *p = &w.worker.planner;

	w.file = (struct file){w.worker.state, p->agenda, p->inventory};
}

void worker_begin(void)
{
	reset(&JSL_ARBITER_STATE_INIT);
	for (size_t dir = 0; dir < JSL_ARBITER_ROLES; dir++)
		w.dirs[dir] = (struct dir){.digest = JSL_VOLUME_EMPTY_DIGEST};
	create_file();
}

/* The target's restore is left out. */
static void arrive(uint32_t snapshot)
{
	unsigned state = dir_with(JSL_ARBITER_LIVE)->state;

	trace("worker: the volume has moved");
	worker_begin();
	set_state(&w.dirs[0], state);
	w.dirs[0].synced = state;
	jsl_planner_inherit(&w.worker.planner, w.now_ms, snapshot);
	create_file();
	rules_move();
}

/* The target's import is left out. So is a target that has another repository. */
static void take_over(bool shares_repository)
{
	const struct jsl_planner source = w.worker.planner;
	unsigned state = dir_with(JSL_ARBITER_SPARE)->state;
	static struct jsl_planner target;

	jsl_planner_init(&target, w.now_ms, w.interval_ms, &JSL_ARBITER_STATE_INIT);
	jsl_planner_inherit(&target, w.now_ms, 0);
	jsl_planner_take_over(&target, w.now_ms, &source.arbiter.state,
			      shares_repository ? &source.inventory : NULL);
	rules_send(state, shares_repository, &target.arbiter.state);
	if (w.takes_snapshots && !shares_repository)
		return;
	trace("worker: the volume has been sent");
	worker_begin();
	reset(&target.arbiter.state);
	w.worker.planner.agenda = target.agenda;
	w.worker.planner.inventory = target.inventory;
	set_state(&w.dirs[0], state);
	w.dirs[0].synced = state;
	w.newest.revision++;
	create_file();
	rules_inherit();
}

void worker_crash(bool is_power_cut)
{
	struct jsl_planner *p = &w.worker.planner;

	trace("worker: %s", is_power_cut ? "loses its power" : "crashes");
	if (w.at_ms[WRITE] != 0 && chance(50))
		store_file();
	for (struct dir *d = w.dirs; d < w.dirs + JSL_ARBITER_ROLES; d++) {
		if (is_power_cut)
			set_state(d, d->synced);
		d->saved_as = 0;
	}
	w.ledger.is_surprised |= w.repository.is_unmounted ||
				 w.file.inventory.witness_id <= w.repository.last_lost_id;
	reset(&w.file.state);
	p->agenda.due_ms = w.file.agenda.due_ms;
	p->agenda.extra_ms = w.file.agenda.extra_ms;
	p->agenda.verified_ms = w.file.agenda.verified_ms;
	p->agenda.digest = w.file.agenda.digest;
	p->inventory = w.file.inventory;
	jsl_planner_loaded(p, w.now_ms, true);
}

void worker_request(struct jsl_planner_request request)
{
	if (w.worker.planner.request.step != JSL_STEP_NONE || w.worker.is_moving)
		return;
	trace("user: requests step %d, kind %d, snapshot %u", request.step, request.makes,
	      request.snapshot);
	if (request.makes == JSL_KIND_MOVE && request.step != JSL_STEP_SEND)
		w.worker.is_moving = true;
	else
		jsl_planner_request(&w.worker.planner, request);
}

/* ---- actions ---- */

static void save(const struct jsl_arbiter_action *a)
{
	struct dir *live = &w.dirs[a->state.dirs[JSL_ARBITER_LIVE]];
	bool is_start = a->change == JSL_ARBITER_SETTLED && a->step == JSL_STEP_NONE;
	struct worker *k = &w.worker;

	if (a->change == JSL_ARBITER_SWITCHED ||
	    (a->change == JSL_ARBITER_ARMED && a->step == JSL_STEP_COMMAND))
		rules_try();
	if (a->change ==
	    JSL_ARBITER_UNDONE) /* a mirror's digest does not cover mappings */
		live->saved_as = 0;
	if (is_start)
		live->synced = live->state;
	k->is_passing = is_start || (a->change == JSL_ARBITER_SETTLED &&
				     k->planner.arbiter.holder != NULL);
	k->state = a->state;
	k->change = a->change;
	k->needs_sync = a->needs_sync;
	k->is_dirty = k->is_awaited = true;
}

static void obey(const struct jsl_planner_action *action)
{
	const struct jsl_arbiter_action *a = &action->order;
	struct worker *k = &w.worker;

	switch (a->kind) {
	case JSL_ARBITER_GRANT: grant(instance_of(a->claim), &w.dirs[a->dir]); break;
	case JSL_ARBITER_ADMIT: admit(instance_of(a->claim)); break;
	case JSL_ARBITER_REFUSE:
		rules_refuse(a);
		drop(instance_of(a->claim));
		break;
	case JSL_ARBITER_EVICT: drop(instance_of(a->claim)); break;
	case JSL_ARBITER_PAUSE: jsl_arbiter_paused(&k->planner.arbiter); break;
	case JSL_ARBITER_UNPAUSE: break;
	case JSL_ARBITER_AWAIT_LOCK: jsl_arbiter_unlocked(&k->planner.arbiter); break;
	case JSL_ARBITER_SAVE: save(a); break;
	case JSL_ARBITER_CONTINUE: task_continue(); break;
	case JSL_ARBITER_CANCEL: task_cancel(TASK); break;
	default: task_begin(action); break;
	}
}

static void end(const struct jsl_planner_action *a)
{
	bool is_done = a->step.outcome == JSL_PLANNER_DONE;

	if (a->step.kind == JSL_STEP_EXPIRE && is_done && !a->step.ends_request)
		rules_expired();
	if (a->step.kind == JSL_STEP_EXPORT && is_done &&
	    a->step.source == JSL_ARBITER_REPLACED)
		w.ledger.exported = dir_with(JSL_ARBITER_REPLACED)->state;
	if (a->request.makes != JSL_KIND_MOVE)
		return;
	w.worker.is_moving = false;
	if (is_done && a->step.kind == JSL_STEP_SEND)
		take_over(a->request.shares_repository);
	else if (is_done && repository_find(a->step.id) != NULL)
		arrive(a->step.id);
}

static void set_view(void)
{
	struct worker *k = &w.worker;
	const struct jsl_planner_view view = {
		.arbiter = {.access =
				    k->is_moving ? JSL_ARBITER_CLOSED : JSL_ARBITER_OPEN,
			    .is_sealed = k->is_moving,
			    .history = w.history,
			    .newest = w.newest,
			    .takes_snapshots = w.takes_snapshots,
			    .has_room = w.has_room,
			    .is_mirror_oversized = chance(1)},
		.is_barred = k->is_moving && k->planner.request.step == JSL_STEP_NONE,
		.has_leader = w.has_leader,
		.is_stored = !k->is_dirty && w.at_ms[WRITE] == 0,
		.size_bytes = SIZE};

	jsl_planner_set_view(&k->planner, w.now_ms, &view);
}

/* Returns false if there was nothing to do. */
static bool act(void)
{
	struct jsl_planner *p = &w.worker.planner;
	struct jsl_planner_action a;

	if (w.worker.is_moving && p->arbiter.holder == NULL &&
	    p->request.step == JSL_STEP_NONE)
		jsl_planner_request(
			p, (struct jsl_planner_request){.step = JSL_STEP_SNAPSHOT,
							.makes = JSL_KIND_MOVE});
	set_view();
	if (!jsl_planner_next(p, w.now_ms, &a)) {
		if (!jsl_planner_wants_turn(p, w.now_ms))
			return false;
		jsl_planner_take_turn(p, w.now_ms);
		return true;
	}
	trace("planner: action %d, order %d, directory %u, change %d; step %d, outcome "
	      "%d",
	      a.kind, a.order.kind, a.order.dir, a.order.change, a.step.kind,
	      a.step.outcome);
	if (a.kind == JSL_PLANNER_ORDER)
		obey(&a);
	else if (a.kind == JSL_PLANNER_END)
		end(&a);
	else if (a.kind == JSL_PLANNER_CANCEL)
		task_cancel(UPKEEP);
	else
		task_begin(&a);
	return true;
}

static void settle(void)
{
	unsigned n = 0;

	for (; w.failure == NULL && act(); n++)
		expect(n < 100, "the planner does not come to rest");
	begin_write();
	rules_check();
}

/* A crash is most interesting when the repository has changed before the state file. */
static bool is_ahead_of_file(enum timer ended)
{
	return ended == UPKEEP && w.at_ms[WRITE] != 0 &&
	       w.worker.tasks[UPKEEP].action.kind == JSL_PLANNER_FORGET;
}

void worker_run(uint64_t until_ms)
{
	for (settle(); w.failure == NULL && w.now_ms < until_ms; settle()) {
		uint64_t at_ms = jsl_min(
			until_ms, jsl_planner_deadline(&w.worker.planner, w.now_ms));
		enum timer next = TIMERS;

		for (enum timer t = 0; t < TIMERS; t++) {
			if (w.at_ms[t] == 0 || w.at_ms[t] > at_ms)
				continue;
			at_ms = w.at_ms[t];
			next = t;
		}
		w.now_ms = at_ms;
		w.n_events++;
		if (next == TIMERS)
			continue;
		w.at_ms[next] = 0;
		if (next == WRITE)
			end_write();
		else if (next == TRIAL)
			end_start();
		else
			task_on_timer(next);
		if (w.is_stormy && between(1, is_ahead_of_file(next) ? 3 : 300) == 1) {
			rules_fault();
			worker_crash(chance(50));
		}
	}
}
