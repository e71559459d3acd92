/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Random sequences of releases, commands, restores, imports and snapshots; see world.h.
 * Users repeat themselves, so acts come in bursts. Every third seed has no faults.
 *
 *	test_sim_copies [--seeds N | --seed N] [--trace]
 */

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../options.h"
#include "world.h"

#define SEEDS  100
#define BURSTS 60

struct world w;

uint64_t between(uint64_t low, uint64_t high)
{
	return low + jsl_rng_below(&w.rng, high - low + 1);
}

bool chance(unsigned percent)
{
	return between(1, 100) <= percent;
}

void trace(const char *fmt, ...)
{
	va_list args;

	if (!w.is_tracing || w.failure != NULL)
		return;
	printf("%" PRIu64 " %9.3f ", w.now_ms / DAY, (double)(w.now_ms % DAY) / SECOND);
	va_start(args, fmt);
	vprintf(fmt, args);
	va_end(args);
	putchar('\n');
}

void expect(bool ok, const char *rule)
{
	if (!ok && w.failure == NULL)
		w.failure = rule;
}

/* ---- users ---- */

enum act {
	CALL,
	RELEASE,
	COMMAND,
	IMPORT,
	RESTORE,
	SNAPSHOT,
	EXPORT,
	FORGET,
	MOVE,
	STOP,
	ACTS
};

static uint32_t any_snapshot(void)
{
	const struct repository *r = &w.repository;

	if (chance(5))
		return w.worker.planner.inventory.witness_id;
	if (r->n == 0 || chance(30))
		return r->last_id;
	return r->of[between(0, r->n - 1)].entry.id;
}

static struct jsl_planner_request request_for(enum act act)
{
	static const enum jsl_arbiter_role sources[] = {
		JSL_ARBITER_LIVE, JSL_ARBITER_REPLACED, JSL_ARBITER_KEPT};
	struct jsl_planner_request r = {.step = JSL_STEP_SNAPSHOT};

	if (act == SNAPSHOT) {
		r.makes = chance(85) ? JSL_KIND_MANUAL : JSL_KIND_PERIODIC;
	} else if (act == MOVE) {
		r.makes = JSL_KIND_MOVE;
		r.step = chance(60) ? JSL_STEP_SEND : JSL_STEP_SNAPSHOT;
		r.shares_repository = w.takes_snapshots && chance(80);
	} else if (act == EXPORT) {
		r.step = JSL_STEP_EXPORT;
		r.source = sources[between(0, JSL_COUNT(sources) - 1)];
	} else if (act == IMPORT) {
		r.step = JSL_STEP_IMPORT;
	} else {
		r.step = act == RESTORE ? JSL_STEP_RESTORE : JSL_STEP_EXPIRE;
		r.snapshot = any_snapshot();
		r.is_admin = chance(50);
	}
	return r;
}

static void perform(enum act act)
{
	struct jsl_planner_request r = request_for(act);
	enum effect effect = (enum effect)between(READS, RUINS);

	if (act == CALL)
		worker_call();
	else if (act == STOP)
		worker_stop_instance();
	else if (act == RELEASE)
		(void)worker_claim(0, true, effect);
	else if (act == COMMAND)
		(void)worker_claim(JSL_ARBITER_COMMAND, false, effect);
	else if (w.takes_snapshots || !jsl_step_runs_restic(r.step))
		worker_request(r);
}

/* ---- faults ---- */

/* Nobody can tell a missing mount from a repository that has no snapshot. */
static void toggle_mount(void)
{
	struct repository *r = &w.repository;

	if (!r->is_unmounted && (w.file.inventory.witness_id == 0 ||
				 w.worker.planner.inventory.witness_id == 0))
		return;
	r->is_unmounted = !r->is_unmounted;
	trace("repository: is %s", r->is_unmounted ? "unmounted" : "mounted");
	w.ledger.is_surprised = true;
	for (size_t i = r->n; i-- > 0;)
		if (r->of[i].is_misplaced)
			repository_remove(&r->of[i]);
}

static void add_stranger(void)
{
	struct jsl_retention_entry e = {
		.kind = (enum jsl_retention_kind)between(0, JSL_KINDS - 1),
		.time_ms = w.now_ms,
		.lineage_ms = 1};

	repository_add(e, new_state(0, false))->is_stranger = true;
}

static void inject(void)
{
	unsigned fault = (unsigned)between(1, 100);

	rules_fault();
	if (fault <= 25) {
		worker_crash(chance(50));
	} else if (fault <= 60) {
		w.repository.health =
			chance(50) ? WORKS : (enum health)between(WORKS, IS_LOCKED);
		w.repository.changed_ms = w.now_ms;
		trace("repository: has health %d", w.repository.health);
	} else if (fault <= 68) {
		toggle_mount();
	} else if (fault <= 76) {
		w.has_room = chance(60);
		trace("disk: has room %d", w.has_room);
	} else if (fault <= 82) {
		w.has_leader = chance(80);
	} else if (fault <= 86) {
		trace("leader: the store is restored");
		w.history++;
	} else if (fault <= 92) {
		add_stranger();
	} else if (!w.worker.is_moving) {
		jsl_planner_cancel(&w.worker.planner);
	}
}

/* ---- seeds ---- */

static void pass(uint64_t ms)
{
	worker_run(w.now_ms + ms);
}

static void await_user(void)
{
	for (uint64_t until_ms = w.now_ms + HOUR;
	     worker_is_busy() && w.failure == NULL;) {
		pass(w.worker.planner.request.makes == JSL_KIND_MANUAL ? 50 : SECOND);
		expect(w.now_ms < until_ms, "V6: a request never ends");
	}
}

static void burst(void)
{
	static const uint64_t pauses_ms[] = {100, 3 * SECOND, MINUTE, HOUR, DAY};
	enum act act = (enum act)between(0, ACTS - 1);
	uint64_t n = chance(2) && act < SNAPSHOT ? 250 : between(1, chance(20) ? 30 : 3);
	uint64_t pause_ms = pauses_ms[between(0, n > 30 ? 2 : JSL_COUNT(pauses_ms) - 1)];
	bool is_patient = chance(70), writes = chance(50);

	pause_ms = jsl_min(pause_ms, 100 * w.interval_ms);
	for (; n > 0 && w.failure == NULL; n--) {
		perform(act);
		pass(between(0, jsl_min(pause_ms, 3 * SECOND)));
		if (w.is_stormy && chance(15))
			inject();
		if (is_patient)
			await_user();
		if (writes)
			worker_call();
		pass(between(0, pause_ms));
	}
}

/* A script takes one manual snapshot after the other, for longer than the interval. */
static void take_snapshots_without_pause(void)
{
	uint64_t until_ms = w.now_ms + w.interval_ms + 5 * MINUTE;

	while (w.now_ms < until_ms && w.failure == NULL) {
		worker_call();
		pass(50);
		worker_request((struct jsl_planner_request){.step = JSL_STEP_SNAPSHOT,
							    .makes = JSL_KIND_MANUAL});
		await_user();
	}
}

static void begin(uint64_t seed, bool is_tracing)
{
	memset(&w, 0, sizeof(w));
	jsl_rng_init(&w.rng, seed);
	w.is_tracing = is_tracing;
	w.now_ms = 20000 * DAY + between(0, WEEK);
	w.history = w.last_digest = 1;
	w.is_background = chance(50);
	w.takes_snapshots = chance(85);
	w.has_room = chance(80);
	w.has_leader = true;
	w.interval_ms = chance(70) ? HOUR : 10 * MINUTE;
	w.snapshot_bytes = chance(50) ? 1 : SIZE;
	w.repository.health = chance(70) ? WORKS : IS_SLOW;
	worker_begin();
	(void)worker_claim(0, true, WRITES);
	pass(10 * MINUTE);
	if (w.takes_snapshots && w.interval_ms < HOUR)
		take_snapshots_without_pause();
	w.is_stormy = seed % 3 != 0;
}

static bool run_seed(uint64_t seed, bool is_tracing, uint64_t *n_events)
{
	begin(seed, is_tracing);
	for (unsigned n = 0; n < BURSTS && w.failure == NULL; n++)
		burst();
	*n_events += w.n_events;
	if (w.failure != NULL)
		printf("seed %" PRIu64 ": %s\n", seed, w.failure);
	return w.failure == NULL;
}

int main(int argc, char **argv)
{
	double from = options_seconds();
	uint64_t n_events = 0, n = 0;
	struct options o;
	bool ok = true;

	if (!options_parse(&o, argc, argv))
		return 2;
	if (o.seed != 0)
		return run_seed(o.seed, o.trace, &n_events) ? EXIT_SUCCESS : EXIT_FAILURE;
	while (ok && n < (o.seeds != 0 ? o.seeds : SEEDS))
		ok = run_seed(++n, false, &n_events);
	printf("%" PRIu64 " runs in %.1f s: %" PRIu64 " events\n", n,
	       options_seconds() - from, n_events);
	return ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
