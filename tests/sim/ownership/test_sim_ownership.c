/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Cuts, freezes and kills the owners, leaders and drivers of a disk (O1 to O6). Each seed
 * has a storm, and then checks in calm weather what must happen, and how soon.
 *
 *	test_sim_ownership [--seeds N | --seed N] [--trace]
 */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../options.h"
#include "world.h"

enum { SEEDS = 100, FAULTS = 150 };

static struct worker *any_worker(void)
{
	return &w.workers[between(0, WORKERS - 1)];
}

static struct worker *owner(void)
{
	return &w.workers[jsl_max(w.record.owner.id, 1) - 1];
}

static void request_move(const struct worker *to)
{
	struct jsl_disk_record next = w.record;

	next.successor = to->holder.self.id;
	(void)leader_append(next);
}

static void expect_service_after(uint64_t us, const char *failure)
{
	uint64_t rows;

	pass(us);
	rows = w.acknowledged_rows;
	pass(MS(200));
	expect(w.acknowledged_rows > rows, failure);
}

/* ---- the storm ---- */

static void strike(void)
{
	struct worker *k = chance(70) ? owner() : any_worker();
	uint64_t until_us = w.now_us + between(0, SECONDS(40)), fault = between(0, 8);

	trace("has the fault", k->holder.self.id, fault);
	switch (fault) {
	case 0: k->cut_until_us = until_us; break;
	case 1: k->frozen_until_us = until_us; break;
	case 2: k->driver.step_us = until_us; break;
	case 3: worker_start(k, chance(50)); break;
	case 4: leader_elect(delay_us()); break;
	case 5: request_move(any_worker()); break;
	case 6: worker_set_leaving(k, chance(40)); break;
	case 7:
		w.lease_ms = chance(60) ? LEASE_MS : between(LEASE_MS, 30000);
		leader_wake();
		break;
	default: jsl_holder_fail(&k->holder); k->has_news = true;
	}
}

static void storm(int n_faults)
{
	w.is_stormy = true;
	for (int i = 0; i < n_faults; i++) {
		strike();
		pass(between(0, chance(50) ? SECONDS(1) : SECONDS(15)));
	}
	w.is_stormy = false;
	w.lease_ms = LEASE_MS;
	for (struct worker *k = w.workers; k < w.workers + WORKERS; k++)
		worker_set_leaving(k, false);
}

static void the_disk_returns_after_a_storm(void)
{
	storm(FAULTS);
	expect_service_after(SECONDS(240), "O4: the disk stays down after the storm");
	for (struct worker *k = w.workers; k < w.workers + WORKERS; k++) {
		expect(k == owner() || !k->runs,
		       "O3: a former owner keeps its instances");
		expect(k == owner() || !k->driver.is_mounted,
		       "O3: a former owner keeps its mount");
	}
}

/* ---- calm weather ---- */

static void elections_and_new_timings_restart_nothing(void)
{
	unsigned n_starts = w.n_starts;

	for (int i = 0; i < 10; i++) {
		w.lease_ms = i % 3 == 1 ? 30000 : LEASE_MS;
		leader_elect(between(0, SECONDS(8)));
		pass(between(0, SECONDS(10)));
	}
	expect_service_after(SECONDS(45), "O2: the lease does not return");
	expect(w.n_starts == n_starts, "O3: an election restarts an instance");
}

static void a_handover_waits_for_no_lease(void)
{
	struct worker *to = &w.workers[w.record.owner.id % WORKERS];

	request_move(to);
	expect_service_after(SECONDS(3), "O4: a move waits for the lease");
	expect(owner() == to, "O4: a move misses its target");
	worker_set_leaving(to, true);
	expect_service_after(SECONDS(3), "O4: a drain waits for the lease");
	worker_set_leaving(to, false);
	pass(SECONDS(10));
	expect(owner() != to, "O4: the disk is on the drained worker again");
}

static void a_takeover_follows_the_lease(void)
{
	uint64_t most_memory = WORKERS - (w.record.owner.id == WORKERS);

	owner()->frozen_until_us = w.now_us + SECONDS(10);
	expect_service_after(MS(LEASE_MS) + SECONDS(2), "O4: a takeover is late");
	expect(w.record.owner.id == most_memory,
	       "O4: the new owner has less memory than another");
}

static void failing_attempts_slow_down_and_reach_each_worker(void)
{
	unsigned n_attempts = w.n_attempts;

	for (struct worker *k = w.workers; k < w.workers + WORKERS; k++)
		k->driver.is_broken = true;
	worker_start(owner(), false);
	pass(SECONDS(60));
	expect(w.n_attempts - n_attempts <= 8,
	       "O4: failing attempts have no growing pauses");
	w.workers[0].driver.is_broken = false;
	expect_service_after(SECONDS(110), "O4: the only working driver gets no turn");
	for (struct worker *k = w.workers; k < w.workers + WORKERS; k++)
		k->driver.is_broken = false;
}

static void a_minute_of_serving_ends_the_pauses(void)
{
	pass(SECONDS(61));
	jsl_holder_fail(&owner()->holder);
	owner()->has_news = true;
	expect_service_after(SECONDS(3), "O4: old failures delay a takeover");
}

static void a_restored_store_waits_for_the_adoption(struct jsl_disk_record backup)
{
	backup.owner.id = 0;
	backup.awaits_adoption = true;
	leader_elect(0);
	w.record = backup;
	pass(SECONDS(40));
	backup.awaits_adoption = false;
	(void)leader_append(backup);
	expect_service_after(SECONDS(3), "O1: the epoch after a restore is too low");
}

static void a_deletion_ends_the_service_and_outlasts_faults(void)
{
	struct jsl_disk_record next = w.record;

	next.is_deleting = true;
	expect(leader_append(next), "the leader is busy without a reason");
	for (struct worker *k = w.workers; k < w.workers + WORKERS; k++)
		k->driver.is_broken = true;
	pass(SECONDS(3));
	for (struct worker *k = w.workers; k < w.workers + WORKERS; k++) {
		expect(!k->runs, "O6: the owner keeps a disk that is being deleted");
		k->driver.is_broken = false;
	}
	storm(FAULTS / 10);
	pass(SECONDS(240));
	expect(w.image.is_deleted && w.leader->assigner.status == JSL_DISK_DELETED,
	       "O6: the deletion does not finish");
}

/* ---- runs ---- */

static bool run_seed(uint64_t seed, enum flaw flaw, bool is_tracing)
{
	struct jsl_disk_record backup;

	memset(&w, 0, sizeof(w));
	jsl_rng_init(&w.rng, seed);
	w.flaw = flaw;
	w.is_tracing = is_tracing;
	w.lease_ms = LEASE_MS;
	w.leader = w.leaders;
	leader_elect(0);
	for (struct worker *k = w.workers; k < w.workers + WORKERS; k++)
		worker_start(k, true);
	expect_service_after(SECONDS(3), "O4: a new disk waits for a lease");
	backup = w.record;
	the_disk_returns_after_a_storm();
	elections_and_new_timings_restart_nothing();
	a_handover_waits_for_no_lease();
	a_takeover_follows_the_lease();
	failing_attempts_slow_down_and_reach_each_worker();
	a_minute_of_serving_ends_the_pauses();
	a_restored_store_waits_for_the_adoption(backup);
	a_deletion_ends_the_service_and_outlasts_faults();
	free(w.messages);
	if (w.failure != NULL && flaw == NO_FLAW)
		printf("seed %" PRIu64 ": %s\n", seed, w.failure);
	return w.failure == NULL;
}

static bool run_seeds(uint64_t n, enum flaw flaw)
{
	for (uint64_t seed = 1; seed <= n; seed++)
		if (!run_seed(seed, flaw, false))
			return false;
	return true;
}

static bool notices_each_flaw(void)
{
	for (enum flaw flaw = NO_FLAW + 1; flaw < FLAWS; flaw++) {
		bool survives = run_seeds(SEEDS, flaw);

		printf("flaw %d of the driver: %s\n", (int)flaw,
		       survives ? "not noticed" : w.failure);
		if (survives)
			return false;
	}
	return true;
}

int main(int argc, char **argv)
{
	struct options o;
	bool ok;

	if (!options_parse(&o, argc, argv))
		return 2;
	if (o.seed != 0)
		ok = run_seed(o.seed, NO_FLAW, o.trace);
	else if (o.seeds != 0)
		ok = run_seeds(o.seeds, NO_FLAW);
	else
		ok = run_seeds(SEEDS, NO_FLAW) && notices_each_flaw();
	return ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
