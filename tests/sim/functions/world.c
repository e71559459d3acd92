/* SPDX-License-Identifier: BSD-2-Clause */
/* The clock, the events and the memory of a world; see world.h. */

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "world.h"

typedef struct event heap_event;

static bool is_before(const struct event *a, const struct event *b)
{
	return a->at_us != b->at_us ? a->at_us < b->at_us : a->seq < b->seq;
}

#include "../event_heap.h"

uint64_t between(struct world *w, uint64_t low, uint64_t high)
{
	return low + jsl_rng_below(&w->rng, high - low + 1);
}

bool chance(struct world *w, unsigned percent)
{
	return jsl_rng_below(&w->rng, 100) < percent;
}

void trace(struct world *w, const char *fmt, ...)
{
	va_list ap;

	if (!w->trace)
		return;
	printf("%10.4f ", (double)w->now_us / SECONDS);
	va_start(ap, fmt);
	vprintf(fmt, ap);
	va_end(ap);
	putchar('\n');
}

bool expect(struct world *w, bool ok, const char *fmt, ...)
{
	va_list ap;

	if (ok || w->failure[0] != '\0')
		return ok;
	va_start(ap, fmt);
	vsnprintf(w->failure, sizeof(w->failure), fmt, ap);
	va_end(ap);
	trace(w, "FAILED: %s", w->failure);
	return false;
}

void *world_alloc(struct world *w, size_t size)
{
	void *block = calloc(1, size);

	if (w->n_blocks == w->blocks_cap) {
		w->blocks_cap = 2 * w->blocks_cap + 1024;
		w->blocks = realloc(w->blocks, w->blocks_cap * sizeof(void *));
	}
	assert(block != NULL && w->blocks != NULL);
	w->blocks[w->n_blocks++] = block;
	return block;
}

void after(struct world *w, uint64_t us, struct node *n, event_fn fn, void *arg)
{
	struct event e = {w->now_us + us, w->seq++, n, n != NULL ? n->boot : 0, fn, arg};

	heap_push(&w->heap, &w->n_heap, &w->heap_cap, e);
}

static void on_timer(struct world *w, struct node *n, void *arg)
{
	(void)arg;
	if (n->timer_us > w->now_us)
		return;
	n->timer_us = NEVER;
	if (!n->is_worker)
		jsl_router_timer(n->router, w->now_us);
}

void node_act(struct world *w, struct node *n)
{
	uint64_t at_us;

	if (n->up && !n->stopped)
		(n->is_worker ? worker_act : gateway_act)(w, n);
	if (!n->up || n->stopped)
		return;
	at_us = n->is_worker ? jsl_pool_deadline(n->pool)
			     : jsl_router_deadline(n->router);
	if (at_us >= n->timer_us)
		return;
	expect(w, at_us > w->now_us, "the timer of node %" PRIu64 " spins", n->id);
	n->timer_us = at_us;
	after(w, at_us > w->now_us ? at_us - w->now_us : 0, n, on_timer, NULL);
}

/* The timer comes before the replies that wait, which is the worst order. */
void node_resume(struct world *w, struct node *n)
{
	n->stopped = false;
	n->resumed_us = w->now_us;
	after(w, 0, n, on_timer, NULL);
	while (n->n_held > 0) {
		struct event e = heap_pop(n->held, &n->n_held);

		if (e.boot == n->boot)
			after(w, 0, n, e.fn, e.arg);
	}
}

static void dispatch(struct world *w, const struct event *e)
{
	struct node *n = e->node;

	if (n != NULL && (!n->up || n->boot != e->boot))
		return;
	if (n != NULL && n->stopped) {
		heap_push(&n->held, &n->n_held, &n->held_cap, *e);
		return;
	}
	w->n_events++;
	w->hash = (w->hash ^ e->at_us) * UINT64_C(0x100000001b3);
	e->fn(w, n, e->arg);
	if (n != NULL)
		node_act(w, n);
}

bool world_run(struct world *w, uint64_t for_us)
{
	uint64_t end_us = w->now_us + for_us;

	while (w->failure[0] == '\0' && w->n_heap > 0 && w->heap[0].at_us <= end_us) {
		struct event e = heap_pop(w->heap, &w->n_heap);

		w->now_us = e.at_us;
		dispatch(w, &e);
	}
	w->now_us = end_us;
	return w->failure[0] == '\0';
}

struct world *world_new(uint64_t seed, unsigned n_workers, unsigned n_gateways)
{
	struct world *w = calloc(1, sizeof(*w));

	assert(w != NULL && n_workers <= WORKERS_MAX && n_gateways <= GATEWAYS_MAX);
	jsl_rng_init(&w->rng, seed);
	w->now_us = 1000 * SECONDS;
	w->n_workers = n_workers;
	w->n_gateways = n_gateways;
	w->calling = true;
	w->pool_opts = (struct jsl_pool_opts){.memory_bytes = 8192 * MB,
					      .cores = 2,
					      .waiting_calls = 128,
					      .waiting_bytes = 128 * MB,
					      .ahead = 4,
					      .drain_us = DRAIN_US,
					      .replaced_drain_us = REPLACED_DRAIN_US,
					      .hibernation_bytes = 8192 * MB,
					      .max_sleeping = 256,
					      .max_sleep_us = 60 * SECONDS,
					      .seed = seed};
	each_node (n, w) {
		n->index = (unsigned)(n - w->nodes);
		n->id = n->index + 1;
		n->is_worker = n->index < n_workers;
		n->has_jdk = true;
	}
	return w;
}

void world_free(struct world *w)
{
	each_node (n, w) {
		if (n->up)
			(n->is_worker ? worker_end : gateway_end)(w, n);
		free(n->held);
	}
	for (size_t i = 0; i < w->n_blocks; i++)
		free(w->blocks[i]);
	free(w->blocks);
	free(w->heap);
	free(w);
}
