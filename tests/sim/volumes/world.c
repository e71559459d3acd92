/* SPDX-License-Identifier: BSD-2-Clause */
/* The clock, the events and the chances of the world; see world.h. */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "world.h"

typedef struct {
	uint64_t at_us, order;
	const uint64_t *life;
	uint64_t born;
	void (*fn)(void *arg);
	const void *arg;
} heap_event;

static bool is_before(const heap_event *a, const heap_event *b)
{
	return a->at_us != b->at_us ? a->at_us < b->at_us : a->order < b->order;
}

#include "../event_heap.h"

struct world w;

static struct {
	heap_event *heap;
	size_t n, cap;
	uint64_t order;
} future;

void after(uint64_t us, const uint64_t *life, void (*fn)(void *arg), const void *arg)
{
	heap_push(&future.heap, &future.n, &future.cap,
		  (heap_event){w.now_us + us, future.order++, life,
			       life != NULL ? *life : 0, fn, arg});
}

uint64_t between(uint64_t low, uint64_t high)
{
	return low + jsl_rng_below(&w.rng, high - low + 1);
}

bool chance(unsigned percent)
{
	return between(1, 100) <= percent;
}

bool mishap(unsigned percent)
{
	return w.is_stormy && chance(percent);
}

void step(const char *fmt, ...)
{
	va_list args;

	w.n_steps++;
	if (!w.is_tracing || w.failure[0] != '\0')
		return;
	printf("%9.3f ", (double)w.now_us / SECONDS);
	va_start(args, fmt);
	vprintf(fmt, args);
	va_end(args);
	putchar('\n');
}

void expect(bool ok, const char *rule)
{
	if (!ok && w.failure[0] == '\0')
		snprintf(w.failure, sizeof(w.failure), "%s", rule);
}

static void draw_settings(void)
{
	w.cores = (uint32_t)between(1, 2);
	w.settings = (struct jsl_version_settings){.volume = 1,
						   .owner = 1,
						   .placement = 1,
						   .concurrency = 1,
						   .max_instances = 1,
						   .start_ms = 3000,
						   .memory_bytes = 100 << 20};
	w.settings.server = chance(30);
	w.settings.hibernate = chance(40);
	w.settings.min_instances = chance(20);
	w.settings.idle_ms = chance(50) ? 600000 : (uint32_t)between(1, 1500);
	w.takes_snapshots = chance(80);
	w.has_room = chance(80);
}

/* The volume has the files of a first archive, and a first version is deployed. */
void world_begin(uint64_t seed, bool is_tracing)
{
	memset(&w, 0, sizeof(w));
	jsl_rng_init(&w.rng, seed);
	w.is_tracing = is_tracing;
	w.now_us = SECONDS;
	w.access = JSL_ARBITER_OPEN;
	draw_settings();
	w.ledger.n_origins = 1;
	for (unsigned f = 0; f < FILES; f++) {
		w.ledger.seen.files[f].origin = 1;
		w.disk.dirs[0].stamps[f] = ++w.disk.stamp;
	}
	w.disk.dirs[0].data = w.disk.dirs[0].synced = w.ledger.seen;
	w.disk.state = w.disk.synced_state = JSL_ARBITER_STATE_INIT;
	w.leader = (struct leader){.is_up = true, .history = 1};
	leader_release(NEW_VERSION | FORCED, GOOD);
	host_start(NULL);
	gateway_start();
}

void world_end(void)
{
	jsl_pool_free(w.worker.pool);
	jsl_rollout_deinit(&w.leader.rollout);
	free(future.heap);
	memset(&future, 0, sizeof(future));
}

bool world_advance(uint64_t until_us)
{
	const char *broken = NULL;
	heap_event e;

	if (w.failure[0] != '\0' || future.n == 0 || future.heap[0].at_us > until_us)
		return false;
	e = heap_pop(future.heap, &future.n);
	w.now_us = e.at_us;
	if (e.life != NULL && *e.life != e.born)
		return true;
	w.n_events++;
	e.fn((void *)e.arg);
	if (w.worker.pool != NULL)
		broken = jsl_pool_check(w.worker.pool);
	expect(broken == NULL, broken);
	return true;
}
