/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes and reads are linearizable (J7) in whole clusters, through crashes, power cuts,
 * pauses, cuts of the network, snapshots, lost disks and changes of the voters.
 *
 *	test_sim_linear [--seeds N] [--seed N] [--trace]
 *
 * With both options, N seeds run from that one on. The first failure ends them.
 */

#include <stdio.h>
#include <stdlib.h>

#include "operator_world.h"
#include "options.h"

#ifdef JSL_SANITIZED
#define DEFAULT_SEEDS 10
#else
#define DEFAULT_SEEDS 40
#endif

static struct world world;
static struct operator_counts total;

static bool run_seed(uint64_t seed, bool trace)
{
	bool ok;

	operator_init(&world, seed);
	world.trace = trace;
	weather_begin();
	callers_begin();
	episodes_run_without_loss();
	callers_end();
	ok = !has_failed();
	if (!ok)
		printf("seed %" PRIu64 ": %s\n", seed, world.violation);
	if (!ok && trace)
		operator_dump();
	total.reads += op.counts.reads;
	total.writes += op.counts.writes;
	total.unknown += op.counts.unknown;
	total.failed += op.counts.failed;
	total.repeated += op.counts.repeated;
	total.loads += op.counts.loads;
	total.changes += op.counts.changes;
	operator_deinit();
	return ok;
}

int main(int argc, char **argv)
{
	struct options options;
	uint64_t n, done = 0;
	bool ok = true;

	if (!options_parse(&options, argc, argv)) {
		fprintf(stderr, "usage: %s [--seeds N] [--seed N] [--trace]\n", argv[0]);
		return EXIT_FAILURE;
	}
	setvbuf(stdout, NULL, _IOLBF, 0);
	n = options.seed != 0 ? 1 : DEFAULT_SEEDS;
	if (options.seeds != 0)
		n = options.seeds;
	while (ok && done < n)
		ok = run_seed((options.seed != 0 ? options.seed : 1) + done++,
			      options.trace);
	printf("%" PRIu64 " seeds, %d failed: %" PRIu64 " reads; %" PRIu64
	       " writes done, %" PRIu64 " unknown, %" PRIu64 " failed; %" PRIu64
	       " entries skipped, %" PRIu64 " snapshots loaded, %" PRIu64
	       " changes of the voters\n",
	       done, !ok, total.reads, total.writes, total.unknown, total.failed,
	       total.repeated, total.loads, total.changes);
	return ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
