/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The rules about states (V4, V9 to V12): what must exist, by when, and what must not
 * wait. The ledger follows what users see. It reads the inventory only to check its
 * claims.
 */

#include "world.h"

#define SLACK_MS    (90 * SECOND) /* for the steps that come before a snapshot */
#define PATIENCE_MS (30 * SECOND) /* of a release, while the repository is silent */

/* True if @state has all data of @earlier. */
static bool contains(unsigned state, unsigned earlier)
{
	while (state > earlier && !w.states[state].is_ruined)
		state = w.states[state].parent;
	return state == earlier;
}

bool rules_is_before_command(unsigned state)
{
	const struct ledger *l = &w.ledger;

	return contains(state, l->good) &&
	       !contains(dir_with(JSL_ARBITER_LIVE)->state, l->good) &&
	       !contains(l->is_halted ? l->before_halt
				      : dir_with(JSL_ARBITER_LIVE)->state,
			 l->good);
}

static bool is_unsaved(unsigned state)
{
	for (enum jsl_arbiter_role role = 0; role < JSL_ARBITER_ROLES; role++)
		if (jsl_arbiter_is_unsaved(&w.file.state, role) &&
		    dir_with(role)->state == state)
			return true;
	return false;
}

static bool is_broken(void)
{
	return w.repository.health > IS_SLOW || w.repository.is_unmounted ||
	       w.worker.planner.inventory.is_lost;
}

/* The worker learns of a repair at its next attempt. */
static bool was_faulty_lately(void)
{
	return w.now_ms <= w.ledger.faulty_ms + w.interval_ms + SLACK_MS;
}

void rules_fault(void)
{
	w.ledger.faulty_ms = w.now_ms;
}

/* ---- promises ---- */

static void promise(unsigned state, uint32_t id)
{
	struct ledger *l = &w.ledger;

	if (l->n_promises < PROMISES)
		l->promises[l->n_promises++] = (struct promise){state, id, w.now_ms};
}

static void promise_last_periodic(void)
{
	const struct snapshot *last = NULL;

	each_snapshot(s) if (s->entry.kind == JSL_KIND_PERIODIC && !s->is_stranger &&
			     !s->is_misplaced &&
			     (last == NULL || s->entry.time_ms > last->entry.time_ms))
		last = s;
	if (last != NULL)
		promise(0, last->entry.id);
}

static void drop_promise(size_t i)
{
	w.ledger.promises[i] = w.ledger.promises[--w.ledger.n_promises];
}

void rules_try(void)
{
	expect(w.ledger.n_tries < STATES, "too many tries");
	w.ledger.tries_ms[w.ledger.n_tries++ % STATES] = w.now_ms;
}

/* Of more than 200 tries in a week, only the first and the last ones are covered. */
static bool is_binding(const struct promise *p)
{
	size_t n_earlier = 0, n_later = 0;

	for (size_t i = 0; i < w.ledger.n_tries; i++) {
		uint64_t ms = w.ledger.tries_ms[i];

		n_earlier += ms <= p->made_ms && ms + WEEK + MINUTE > p->made_ms;
		n_later += ms + MINUTE > p->made_ms;
	}
	return n_earlier < 100 || n_later < 100;
}

void rules_forgive(const struct snapshot *s)
{
	for (size_t i = w.ledger.n_promises; i-- > 0;) {
		const struct promise *p = &w.ledger.promises[i];

		if (p->id != 0 ? p->id == s->entry.id : p->state == s->state)
			drop_promise(i);
	}
}

bool rules_has_promised(const struct snapshot *s)
{
	for (size_t i = 0; i < w.ledger.n_promises; i++)
		if (w.ledger.promises[i].id == s->entry.id &&
		    is_binding(&w.ledger.promises[i]))
			return true;
	return false;
}

static void check_promises(void)
{
	for (size_t i = w.ledger.n_promises; i-- > 0;) {
		const struct promise *p = &w.ledger.promises[i];

		if (w.now_ms + MINUTE >= p->made_ms + WEEK) {
			drop_promise(i);
		} else if (p->id == 0 && w.states[p->state].n_snapshots == 0 &&
			   !is_unsaved(p->state)) {
			expect(!is_binding(p), "V11: the data from before an import, a "
					       "restore or a command is gone");
			drop_promise(i);
		}
	}
}

/* ---- after each event ---- */

static bool has_good_state(void)
{
	for (enum jsl_arbiter_role role = 0; role < JSL_ARBITER_ROLES; role++)
		if (contains(dir_with(role)->state, w.ledger.good) &&
		    (role != JSL_ARBITER_SPARE || w.file.state.has_undo ||
		     jsl_arbiter_is_unsaved(&w.file.state, role)))
			return true;
	each_snapshot(s) if (!s->is_misplaced &&
			     contains(s->state, w.ledger.good)) return true;
	return false;
}

void rules_give_up_lost_state(void)
{
	if (!has_good_state())
		w.ledger.good = dir_with(JSL_ARBITER_LIVE)->synced;
}

static void check_names(void)
{
	const struct jsl_inventory *inv = &w.worker.planner.inventory;
	const uint32_t named[] = {inv->last_id, inv->undo.id, inv->previous_id};
	const struct snapshot *previous = repository_find(inv->previous_id);

	if (w.ledger.is_surprised || inv->is_lost)
		return;
	for (size_t i = 0; i < JSL_COUNT(named); i++)
		expect(named[i] == 0 || repository_find(named[i]) != NULL,
		       "V9: a message would name a snapshot that does not exist");
	expect(previous == NULL || !w.ledger.is_halted ||
		       previous->state == w.ledger.before_halt,
	       "V9: a message would name a snapshot that lacks the last good data");
}

static void check_waits(void)
{
	const struct repository *r = &w.repository;

	for (const struct instance *i = w.worker.instances; i < w.worker.instances + 2;
	     i++) {
		if (!i->is_claimed || i->is_admitted)
			continue;
		expect(w.now_ms < i->claimed_ms + HOUR, "V2: a claim waits for ever");
		if (i->claim.is_candidate && r->health > IS_SLOW &&
		    jsl_arbiter_awaits_upload(&w.worker.planner.arbiter))
			expect(w.now_ms < jsl_max(i->claimed_ms, r->changed_ms) +
						  PATIENCE_MS,
			       "V9: a failing repository blocks a release");
	}
}

/* Manual snapshots must not delay the schedule, but the other acts of users may. */
static bool is_interrupted(void)
{
	const struct jsl_planner *p = &w.worker.planner;

	return worker_is_busy() &&
	       (p->request.makes != JSL_KIND_MANUAL || p->agenda.extra_ms != 0);
}

void rules_check(void)
{
	struct ledger *l = &w.ledger;

	l->has_warned = w.worker.planner.inventory.is_lost;
	if (is_broken())
		rules_fault();
	if (l->periodic_by_ms != 0 &&
	    (was_faulty_lately() || is_interrupted() || w.file.state.unsaved != 0))
		l->periodic_by_ms = jsl_max(l->periodic_by_ms, w.now_ms + SLACK_MS);
	expect(!w.takes_snapshots || l->periodic_by_ms == 0 ||
		       w.now_ms <= l->periodic_by_ms,
	       "V10: the live data gets no periodic snapshot in time");
	expect(has_good_state(), "V9: the last good state is gone");
	expect(w.file.state.has_undo || w.file.state.is_halted || w.is_background ||
		       contains(dir_with(JSL_ARBITER_LIVE)->state, l->good),
	       "V4: the live data lacks an acknowledged change");
	check_promises();
	check_names();
	check_waits();
}

/* ---- instances ---- */

static void demand_periodic(uint64_t within_ms)
{
	uint64_t *by_ms = &w.ledger.periodic_by_ms,
		 at_ms = w.now_ms + within_ms + SLACK_MS;

	*by_ms = *by_ms != 0 ? jsl_min(*by_ms, at_ms) : at_ms;
}

void rules_acknowledge(void)
{
	unsigned live = dir_with(JSL_ARBITER_LIVE)->state;

	if (live != w.ledger.good)
		demand_periodic(w.repository.last_id == 0 ? 5 * MINUTE - SLACK_MS
							  : w.interval_ms);
	w.ledger.good = live;
}

void rules_grant(const struct instance *i)
{
	w.ledger.before_trial = dir_with(JSL_ARBITER_LIVE)->state;
	if ((i->claim.flags & JSL_ARBITER_COMMAND) != 0 && w.takes_snapshots)
		promise_last_periodic();
}

void rules_admit(const struct instance *i)
{
	if ((i->claim.flags & JSL_ARBITER_COMMAND) != 0 && w.takes_snapshots)
		promise(w.ledger.before_trial, 0);
	if (!w.file.state.is_halted)
		rules_acknowledge();
}

void rules_refuse(const struct jsl_arbiter_action *a)
{
	expect(!a->lacks_room || w.ledger.is_in_doubt,
	       "V9: a trial is refused although the live data is good");
}

/* ---- the state file ---- */

/* A local copy may go if the repository has failed, or if the user has exported it. */
static void give_up(unsigned state)
{
	if (w.states[state].n_snapshots == 0 &&
	    (was_faulty_lately() || state == w.ledger.exported))
		rules_forgive(&(struct snapshot){.state = state});
}

static void check_marks(const struct jsl_arbiter_state *next)
{
	const struct jsl_arbiter_state *old = &w.file.state;

	for (enum jsl_arbiter_role role = 0; role < JSL_ARBITER_ROLES; role++) {
		uint32_t dir = old->dirs[role];
		unsigned state = w.dirs[dir].state;

		if ((old->unsaved >> dir & 1) == 0 || (next->unsaved >> dir & 1) != 0)
			continue;
		if (role == JSL_ARBITER_REPLACED ||
		    w.worker.change != JSL_ARBITER_GIVEN_UP)
			expect(w.states[state].n_snapshots > 0 ||
				       state == w.ledger.exported,
			       "V12: a local copy goes although the repository lacks it");
		give_up(state);
	}
}

/* Without snapshots, an import or a command sets the earlier data aside. */
static void note_replaced(const struct jsl_arbiter_state *next)
{
	uint32_t dir = next->dirs[JSL_ARBITER_REPLACED];

	if (dir != w.file.state.dirs[JSL_ARBITER_REPLACED])
		w.ledger.replaced_ms =
			next->causes[dir] != JSL_STEP_RELEASE ? w.now_ms : 0;
}

void rules_save(const struct jsl_arbiter_state *next)
{
	struct ledger *l = &w.ledger;
	unsigned live = dir_with(JSL_ARBITER_LIVE)->state;
	bool is_switch =
		next->dirs[JSL_ARBITER_LIVE] != w.file.state.dirs[JSL_ARBITER_LIVE] &&
		!w.file.state.has_undo;

	check_marks(next);
	if (w.file.state.history != 0 && next->history != w.file.state.history)
		rules_inherit();
	l->before_halt = l->is_halted ? l->before_halt : live;
	l->is_halted = next->is_halted;
	l->is_in_doubt |= w.is_background && w.worker.is_answer &&
			  w.worker.change == JSL_ARBITER_ARMED;
	l->is_in_doubt &= !is_switch;
	if (w.worker.is_answer && w.worker.is_passing && !next->is_halted) {
		l->is_in_doubt = false;
		rules_acknowledge();
	}
	note_replaced(next);
	if (!is_switch)
		return;
	expect(dir_with(JSL_ARBITER_LIVE)->synced == live,
	       "V11: a power cut could damage the data from before an import");
	if (w.takes_snapshots) {
		promise(live, 0);
		promise_last_periodic();
	} else if (w.file.state.is_halted) {
		expect(contains(w.dirs[next->dirs[JSL_ARBITER_REPLACED]].state, l->good),
		       "V9: an import deletes the last good data of a halted service");
	}
	l->good = w.dirs[next->dirs[JSL_ARBITER_LIVE]].state;
	demand_periodic(0);
}

/* ---- the repository ---- */

void rules_backup(const struct snapshot *s, const struct dir *d)
{
	enum jsl_retention_kind kind = s->entry.kind;

	expect((kind != JSL_KIND_REPLACED && kind != JSL_KIND_COMMAND) ||
		       repository_find(d->saved_as) == NULL,
	       "V11: data that a snapshot has gets another one");
}

/* A command may interrupt an upload only if that costs no copy. */
void rules_cancel(const struct task *k)
{
	const struct jsl_planner *p = &w.worker.planner;

	if (k->has_progress && w.repository.health <= IS_SLOW && !p->inventory.is_lost &&
	    !p->view.arbiter.is_stalled && p->arbiter.open.has_yielded &&
	    jsl_arbiter_wanted_trial(&p->arbiter) == JSL_STEP_COMMAND)
		expect(!jsl_arbiter_is_unsaved(&w.file.state, JSL_ARBITER_SPARE) ||
			       !jsl_arbiter_is_unsaved(&w.file.state, JSL_ARBITER_KEPT),
		       "V11: a command gives up a copy while the repository takes data");
}

void rules_periodic(unsigned state)
{
	w.ledger.periodic_by_ms = 0;
	if (state != w.ledger.good && !w.ledger.is_halted &&
	    dir_with(JSL_ARBITER_LIVE)->state != state)
		demand_periodic(w.interval_ms);
}

void rules_listed(void)
{
	const struct jsl_planner *p = &w.worker.planner;

	w.ledger.is_surprised = false;
	if (!p->step.ends_request)
		expect(p->inventory.is_lost == w.repository.is_unmounted ||
			       (p->inventory.is_lost &&
				p->inventory.witness_id <= w.repository.last_lost_id),
		       "V12: the warning about lost snapshots is wrong");
}

void rules_inherit(void)
{
	each_snapshot(s)
	{
		s->is_inherited = true;
		s->is_stranger = false;
	}
}

/* A halt does not move, so the last good data then stays only as an undo does. */
void rules_move(void)
{
	rules_inherit();
	if (w.ledger.is_halted)
		promise(w.ledger.good, 0);
	w.ledger.is_halted = false;
	w.ledger.good = dir_with(JSL_ARBITER_LIVE)->state;
}

void rules_send(unsigned state, bool shares_repository,
		const struct jsl_arbiter_state *next)
{
	struct ledger *l = &w.ledger;

	expect(w.worker.planner.view.arbiter.is_sealed &&
		       state == dir_with(JSL_ARBITER_LIVE)->state,
	       "V7: a stream ends while its source can still write");
	expect(w.file.state.unsaved == 0,
	       "V12: a move deletes a copy that has no snapshot");
	expect(next->is_halted == l->is_halted, "V7: a move ends a halt");
	expect(shares_repository || !l->is_halted,
	       "V9: a move leaves the last good data behind");
	expect(w.takes_snapshots || w.now_ms + HOUR >= l->replaced_ms + WEEK ||
		       l->exported == dir_with(JSL_ARBITER_REPLACED)->state,
	       "V11: a move deletes the data from before an import or a command");
	l->replaced_ms = 0;
}
