/* SPDX-License-Identifier: BSD-2-Clause */
/* Time, chance and the network; see world.h. */

#include <inttypes.h>
#include <stdio.h>

#include "world.h"

typedef struct message heap_event;

static bool is_before(const heap_event *a, const heap_event *b)
{
	return a->at_us != b->at_us ? a->at_us < b->at_us : a->order < b->order;
}

#include "../event_heap.h"

struct world w;

uint64_t between(uint64_t least, uint64_t most)
{
	return least + jsl_rng_below(&w.rng, most - least + 1);
}

bool chance(unsigned percent)
{
	return jsl_rng_below(&w.rng, 100) < percent;
}

uint64_t delay_us(void)
{
	if (w.is_stormy && chance(10))
		return between(0, chance(50) ? SECONDS(3) : SECONDS(30));
	return chance(50) ? 0 : between(0, MS(50));
}

struct clock clock_new(void)
{
	struct clock c = {.offset_us = between(0, SECONDS(1000))};

	c.ppm = chance(50) ? 0 : 1000;
	return c;
}

uint64_t clock_read(struct clock c)
{
	return c.offset_us + w.now_us + w.now_us * c.ppm / 1000000;
}

void expect(bool holds, const char *failure)
{
	if (!holds && w.failure == NULL)
		w.failure = failure;
}

void trace(const char *event, uint64_t id, uint64_t value)
{
	if (w.is_tracing)
		printf("%9.3f worker %" PRIu64 ": %s %" PRIu64 "\n",
		       (double)w.now_us / 1e6, id, event, value);
}

/* A record waits for the end of a partition, as the catalog would. */
void post(struct message m)
{
	bool is_cut = w.now_us < m.worker->cut_until_us && m.leader == w.leader;

	if (m.kind != RECORD && (is_cut || (w.is_stormy && chance(10))))
		return;
	m.at_us = (is_cut ? m.worker->cut_until_us : w.now_us) + delay_us();
	if (m.kind != REPORT)
		m.at_us = jsl_max(m.at_us, m.worker->frozen_until_us);
	m.order = w.n_sent++;
	heap_push(&w.messages, &w.n_messages, &w.max_messages, m);
}

static void deliver(void)
{
	while (w.n_messages > 0 && w.messages[0].at_us <= w.now_us) {
		struct message m = heap_pop(w.messages, &w.n_messages);

		if (m.kind == REPORT)
			leader_receive(&m);
		else
			worker_receive(&m);
	}
}

void pass(uint64_t us)
{
	for (uint64_t end_us = w.now_us + us; w.now_us < end_us && w.failure == NULL;) {
		w.now_us += between(1, MS(100));
		leader_step();
		for (struct worker *k = w.workers; k < w.workers + WORKERS; k++)
			worker_step(k);
		deliver();
	}
}
