/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Whole clusters with journals and an operator, in virtual time: first the stories, then
 * random histories by seed. Every fourth seed has slow machines in place of the operator.
 *
 *	test_sim_operator [--seeds N] [--seed N] [--stories] [--story NAME] [--trace]
 *
 * With --seed and --seeds, N seeds run from that one on. The first failure ends them.
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "operator_world.h"
#include "options.h"

#ifdef JSL_SANITIZED
#define DEFAULT_SEEDS 40
#else
#define DEFAULT_SEEDS 400
#endif

/* Each story runs with so many seeds, for other delays. */
#define STORY_SEEDS 3

static struct world world;
static struct options options;

static struct {
	uint64_t events, virtual_us, hash;
	struct operator_counts counts;
} total;

static void begin(uint64_t seed)
{
	operator_init(&world, seed);
	world.trace = options.trace;
	weather_begin();
}

/* Returns 1 if the run has failed. */
static int end(void)
{
	int failed = has_failed();

	if (failed && options.trace)
		operator_dump();
	total.events += world.events;
	total.virtual_us += world.now;
	total.hash = total.hash * 31 + world.hash;
	total.counts.answered += op.counts.answered;
	total.counts.given_up += op.counts.given_up;
	total.counts.stops += op.counts.stops;
	total.counts.damages += op.counts.damages;
	total.counts.accepted += op.counts.accepted;
	total.counts.restores += op.counts.restores;
	total.counts.changes += op.counts.changes;
	operator_deinit();
	return failed;
}

static int run_seed(uint64_t seed)
{
	begin(seed);
	if (seed % 4 == 0)
		slow_run(seed);
	else
		episodes_run();
	if (has_failed())
		printf("seed %" PRIu64 ": %s\n", seed, world.violation);
	return end();
}

static int run_seeds(uint64_t first, uint64_t n)
{
	const struct operator_counts *c = &total.counts;
	uint64_t done = 0;
	int failed = 0;

	memset(&total, 0, sizeof(total));
	while (done < n && failed == 0)
		failed += run_seed(first + done++);
	printf("%" PRIu64 " seeds, %d failed: %" PRIu64 " events in %" PRIu64
	       " s, %" PRIu64 " appends answered, %" PRIu64
	       " changes of the voters, %" PRIu64 " damaged disks, %" PRIu64
	       " losses accepted with %" PRIu64 " appends, %" PRIu64 " restores, %" PRIu64
	       " stops, hash %016" PRIx64 "\n",
	       done, failed, total.events, total.virtual_us / 1000000, c->answered,
	       c->changes, c->damages, c->accepted, c->given_up, c->restores, c->stops,
	       total.hash);
	if (failed > 0 && !options.trace)
		printf("replay with --seed %" PRIu64 " --trace\n", first + done - 1);
	return failed;
}

/* Seeds that have found a fault. */
static int run_regressions(void)
{
	return run_seeds(6098, 1) + /* L14: the leader's UNUSED is lost */
	       run_seeds(7377, 1);  /* L28: a leader has lost its disk */
}

static int run_story(size_t i)
{
	int failed = 0;

	for (uint64_t seed = 1; seed <= STORY_SEEDS && failed == 0; seed++) {
		begin(seed);
		story_run(i);
		if (has_failed())
			printf("story %s: %s\n", story_name(i), world.violation);
		failed = end();
	}
	return failed;
}

/* @name: NULL for all. */
static int run_stories(const char *name)
{
	int failed = 0, found = 0;

	for (size_t i = 0; story_name(i) != NULL; i++) {
		if (name != NULL && strcmp(name, story_name(i)) != 0)
			continue;
		found++;
		failed += run_story(i);
	}
	printf("%d stories, %d failed\n", found, failed);
	return found == 0 ? 1 : failed;
}

int main(int argc, char **argv)
{
	int failed;

	if (!options_parse(&options, argc, argv)) {
		fprintf(stderr,
			"usage: %s [--seeds N] [--seed N] [--stories] [--story NAME] "
			"[--trace]\n",
			argv[0]);
		return EXIT_FAILURE;
	}
	setvbuf(stdout, NULL, _IOLBF, 0); /* an assertion must not swallow the trace */
	if (options.stories || options.story != NULL)
		failed = run_stories(options.story);
	else if (options.seed != 0 || options.seeds != 0)
		failed = run_seeds(options.seed != 0 ? options.seed : 1,
				   options.seeds != 0 ? options.seeds : 1);
	else
		failed = run_stories(NULL) + run_regressions() +
			 run_seeds(1, DEFAULT_SEEDS);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
