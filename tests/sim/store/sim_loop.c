/* SPDX-License-Identifier: BSD-2-Clause */
/* Events and time of the simulator; see sim.h. */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/util.h"
#include "sim.h"

struct sim sim;

typedef struct sim_event heap_event;

static bool is_before(const heap_event *a, const heap_event *b)
{
	return a->at != b->at ? a->at < b->at : a->number < b->number;
}

#include "../event_heap.h"

uint64_t sim_between(uint64_t low, uint64_t high)
{
	return low + jsl_rng_below(&sim.rng, high - low + 1);
}

uint64_t sim_hash(ProtobufCBinaryData bytes)
{
	uint64_t hash = bytes.len;

	for (size_t i = 0; i < bytes.len; i += sizeof(hash)) {
		uint64_t word = 0;

		if (bytes.len - i >= sizeof(word))
			memcpy(&word, bytes.data + i, sizeof(word));
		else
			memcpy(&word, bytes.data + i, bytes.len - i);
		hash = (hash ^ word) * UINT64_C(0x9e3779b97f4a7c15);
		hash ^= hash >> 32;
	}
	return hash | 1;
}

void sim_fail(const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	if (sim.failure[0] == '\0')
		vsnprintf(sim.failure, sizeof(sim.failure), fmt, args);
	va_end(args);
}

void sim_note(const char *fmt, ...)
{
	va_list args;

	if (!sim.trace)
		return;
	va_start(args, fmt);
	printf("%10" PRIu64 " ", sim.now);
	vprintf(fmt, args);
	putchar('\n');
	va_end(args);
}

void sim_later(struct sim_node *n, struct sim_event ev)
{
	ev.at += sim.now;
	ev.number = sim.next_number++;
	ev.node = n;
	ev.life = n != NULL ? n->life : 0;
	heap_push(&sim.heap, &sim.n_heap, &sim.cap_heap, ev);
}

struct jsl_store_time sim_time(const struct sim_node *n)
{
	return (struct jsl_store_time){n->clock_us + sim.now,
				       n->wall_ms + sim.now / 1000};
}

int sim_step(struct sim_node *n, struct jsl_cluster_event ev)
{
	ev.now_us = sim_time(n).now_us;
	return jsl_cluster_step(n->cluster, &ev);
}

static uint64_t owner_deadline(const struct sim_node *n)
{
	if (n->store == NULL)
		return jsl_store_client_deadline(n->store_client);
	return jsl_min(jsl_store_deadline(n->store),
		       jsl_keeper_deadline(jsl_store_keeper(n->store)));
}

static void poll_files(struct sim_node *n)
{
	if (sim.files != NULL && n->store != NULL)
		sim.files->poll(n);
}

static void wake(struct sim_node *n, const struct sim_event *ev)
{
	struct jsl_store_time t = sim_time(n);

	if (ev->a != n->wake_at)
		return;
	n->wake_at = UINT64_MAX;
	if (jsl_cluster_deadline(n->cluster) <= t.now_us)
		(void)sim_step(n,
			       (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_TIMER});
	if (owner_deadline(n) > t.now_us)
		return;
	if (n->store != NULL)
		jsl_store_timer(n->store, t);
	else
		jsl_store_client_timer(n->store_client, t.now_us);
	poll_files(n);
	if (owner_deadline(n) <= t.now_us)
		sim_fail("the timer of node %" PRIu64 " spins", n->id);
}

void sim_arm(struct sim_node *n)
{
	uint64_t at = jsl_cluster_deadline(n->cluster), now = sim_time(n).now_us;

	if (owner_deadline(n) < at)
		at = owner_deadline(n);
	if (at >= n->wake_at)
		return;
	n->wake_at = at;
	sim_later(n,
		  (struct sim_event){.at = at > now ? at - now : 1, .fn = wake, .a = at});
}

static void release(struct sim_event ev)
{
	jsl_blob_unref(ev.copy);
	jsl_blob_unref(ev.blob);
}

bool sim_run_for(uint64_t us)
{
	uint64_t until = sim.now + us;

	while (sim.failure[0] == '\0' && sim.n_heap > 0 && sim.heap[0].at <= until) {
		struct sim_event ev = heap_pop(sim.heap, &sim.n_heap);
		struct sim_node *n = ev.node;
		bool lives = n != NULL && n->cluster != NULL && n->life == ev.life;

		sim.now = ev.at;
		if (lives && n->paused_until > sim.now) {
			ev.at = n->paused_until;
			heap_push(&sim.heap, &sim.n_heap, &sim.cap_heap, ev);
			continue;
		}
		sim.events++;
		if (n == NULL || lives)
			ev.fn(n, &ev);
		if (lives) {
			poll_files(n);
			sim_arm(n);
		}
		release(ev);
	}
	if (sim.failure[0] == '\0')
		sim.now = until;
	return sim.failure[0] == '\0';
}

void sim_drop_events(void)
{
	while (sim.n_heap > 0)
		release(sim.heap[--sim.n_heap]);
	free(sim.heap);
}
