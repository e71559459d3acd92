/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The model of hibernation (W25). An instance releases its memory in the middle of its
 * hibernation, and takes it back when its wake begins. Saves and wakes may fail.
 */

#include <inttypes.h>

#include "world.h"

#define RESIDUE_BYTES (3 * MB)

bool instance_is_sleeper(const struct instance *i)
{
	return i->phase != AWAKE && i->phase != WAKING;
}

uint64_t instance_memory(const struct instance *i)
{
	return i->is_dropped ? RESIDUE_BYTES : i->bytes;
}

static bool fails(struct world *w)
{
	return chance(w, w->sleep_fault_percent);
}

/* @fn takes the place of any earlier step of @i. */
static void schedule(struct world *w, struct instance *i, uint64_t us, event_fn fn)
{
	i->step_us = w->now_us + us;
	after(w, us, i->worker, fn, i);
}

static bool is_due(const struct world *w, const struct instance *i, enum phase phase)
{
	return i->pooled != NULL && !i->stopping && i->phase == phase &&
	       w->now_us >= i->step_us;
}

static void on_asleep(struct world *w, struct node *n, void *arg)
{
	struct instance *i = arg;
	struct jsl_pool_sleep sleep = {.bytes = instance_memory(i)};

	if (!is_due(w, i, HIBERNATING))
		return;
	if (fails(w)) {
		instance_end(w, i, false);
		return;
	}
	i->phase = ASLEEP;
	i->measured_bytes = sleep.bytes;
	i->image_bytes = sleep.image_bytes = i->is_dropped ? i->image_bytes : 0;
	sleep.may_retry = !fails(w);
	jsl_pool_asleep(n->pool, w->now_us, i->pooled, &sleep);
}

static void on_saved(struct world *w, struct node *n, void *arg)
{
	struct instance *i = arg;
	uint64_t bytes = between(w, i->bytes / 4, i->bytes);

	if (!is_due(w, i, HIBERNATING))
		return;
	if (fails(w)) {
		jsl_pool_cannot_hibernate(n->pool, i->pooled);
		return;
	}
	i->is_dropped = bytes <= i->image_bytes && !fails(w);
	if (i->is_dropped)
		i->image_bytes = bytes;
	schedule(w, i, between(w, MS, 100 * MS), on_asleep);
}

void instance_hibernate(struct world *w, struct instance *i, uint64_t image_bytes)
{
	bool hangs = !i->version->function->modest && fails(w);

	trace(w,
	      "worker %" PRIu64 " hibernates an instance of %" PRIu64 " in %" PRIu64
	      " MB",
	      i->worker->id, i->version->number, image_bytes / MB);
	rules_hibernate(w, i);
	i->phase = HIBERNATING;
	i->image_bytes = image_bytes;
	w->hibernations++;
	schedule(w, i, hangs ? 30 * SECONDS : between(w, 50 * MS, SECONDS), on_saved);
}

static void on_awake(struct world *w, struct node *n, void *arg)
{
	struct instance *i = arg;

	if (!is_due(w, i, WAKING))
		return;
	if (fails(w)) {
		instance_end(w, i, false);
		return;
	}
	i->phase = AWAKE;
	i->image_bytes = 0;
	i->ready_us = w->now_us;
	w->wakes++;
	jsl_pool_awake(n->pool, w->now_us, i->pooled);
}

void instance_wake(struct world *w, struct instance *i)
{
	trace(w, "worker %" PRIu64 " wakes an instance of %" PRIu64, i->worker->id,
	      i->version->number);
	expect(w, instance_is_sleeper(i) && !i->stopping, "W25: a wake has no sleeper");
	schedule(w, i, i->is_dropped ? between(w, WAKE_US / 2, WAKE_US) : MS, on_awake);
	if (i->phase == ASLEEP && i->is_dropped)
		i->measured_bytes = BASE_BYTES;
	i->phase = WAKING;
	i->is_dropped = false;
	i->replaces = false;
	rules_wake(w, i);
}
