/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Routers and pools under random faults, and in stories; see world.h.
 *
 *	test_sim_functions [--seeds N | --seed N | --stories | --story NAME] [--trace]
 */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "../options.h"
#include "world.h"

#define SEEDS	 30
#define CALLS_US (90 * SECONDS)

struct totals {
	uint64_t events, faults, starts, adoptions, repeats, streams, cuts, hash;
	uint64_t hibernations, wakes, suspensions;
	uint64_t ends[JSL_ANSWER_LOST + 1];
};

static void sum_up(struct totals *t, const struct world *w)
{
	t->events += w->n_events;
	t->faults += w->n_faults;
	t->adoptions += w->adoptions;
	t->repeats += w->repeats;
	t->streams += w->streams;
	t->cuts += w->cuts;
	t->hibernations += w->hibernations;
	t->wakes += w->wakes;
	t->suspensions += w->suspensions;
	t->hash = t->hash * 31 + w->hash;
	for (unsigned i = 0; i < w->n_versions; i++)
		t->starts += w->versions[i].starts;
	for (unsigned i = 0; i < w->n_functions; i++)
		for (unsigned kind = 0; kind <= JSL_ANSWER_LOST; kind++)
			t->ends[kind] += w->functions[i].ends[kind];
}

static void describe(struct world *w)
{
	trace(w,
	      "%u workers with %u cores and %" PRIu64
	      " MB; keys have %u, %u, %u instances",
	      w->n_workers, w->pool_opts.cores, w->pool_opts.memory_bytes / MB,
	      w->key_instances[0], w->key_instances[1], w->key_instances[2]);
	for (const struct function *f = w->functions; f < w->functions + w->n_functions;
	     f++)
		trace(w,
		      "function %td: key %u, handler %d, concurrency %u, %u to %u "
		      "instances, "
		      "start %" PRIu64 " us, run %" PRIu64 " us, gap %" PRIu64 " us",
		      f - w->functions, f->key, f->handler, f->settings.concurrency,
		      f->settings.min_instances, f->settings.max_instances, f->start_us,
		      f->run_us, f->gap_us);
}

static bool run_seed(uint64_t seed, bool trace, struct totals *t)
{
	struct world *w = world_draw(seed);
	bool ok;

	w->trace = trace;
	describe(w);
	ok = world_run(w, CALLS_US) && rules_settle(w);
	if (!ok)
		printf("seed %" PRIu64 ": %s\n", seed, w->failure);
	sum_up(t, w);
	world_free(w);
	return ok;
}

static bool run_seeds(uint64_t n)
{
	struct totals t = {0};
	double from = options_seconds();

	for (uint64_t seed = 1; seed <= n; seed++)
		if (!run_seed(seed, false, &t))
			return false;
	printf("%" PRIu64 " seeds in %.1f s: %" PRIu64 " events, %" PRIu64
	       " faults, %" PRIu64 " starts, %" PRIu64 " calls sent again after a loss\n",
	       n, options_seconds() - from, t.events, t.faults, t.starts, t.repeats);
	printf("calls: %" PRIu64 " answered, %" PRIu64 " failed, %" PRIu64
	       " timeouts, %" PRIu64 " full, %" PRIu64 " gone, %" PRIu64 " lost, %" PRIu64
	       " cancelled\n",
	       t.ends[JSL_ANSWER_ANSWERED], t.ends[JSL_ANSWER_FAILED],
	       t.ends[JSL_ANSWER_TIMEOUT], t.ends[JSL_ANSWER_FULL],
	       t.ends[JSL_ANSWER_GONE], t.ends[JSL_ANSWER_LOST], t.ends[0]);
	printf("%" PRIu64 " candidates adopted\n", t.adoptions);
	printf("%" PRIu64 " streams; %" PRIu64 " instances had to close theirs\n",
	       t.streams, t.cuts);
	printf("%" PRIu64 " hibernations, %" PRIu64 " wakes\n", t.hibernations, t.wakes);
	printf("%" PRIu64 " starts suspended\n", t.suspensions);
	printf("hash %016" PRIx64 "\n", t.hash);
	return true;
}

int main(int argc, char **argv)
{
	struct totals t = {0};
	struct options o;
	bool ok;

	if (!options_parse(&o, argc, argv))
		return 2;
	if (o.seed != 0)
		ok = run_seed(o.seed, o.trace, &t);
	else if (o.story != NULL || o.stories)
		ok = stories(o.story, o.trace);
	else if (o.seeds != 0)
		ok = run_seeds(o.seeds);
	else
		ok = stories(NULL, false) && run_seeds(SEEDS);
	return ok ? EXIT_SUCCESS : EXIT_FAILURE;
}
