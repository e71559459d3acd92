/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * restic needs memory and a processor, so the steps of all volumes take turns for it
 * (V6). A step that someone waits for does not queue behind the others.
 */

#include "config.h"

#include "app/peer/volumes/volumes_int.h"
#include "base/util.h"

static const size_t lane_widths[VOLUME_LANES] = {
	[VOLUME_BACKGROUND] = 1, [VOLUME_FOREGROUND] = 3};

static enum volume_lane lane_of(const struct peer_volume *v)
{
	return jsl_planner_is_awaited(&v->planner) ? VOLUME_FOREGROUND
						   : VOLUME_BACKGROUND;
}

/* Returns false if @lane is full, or if @owner already has a step there. */
static bool has_room(const struct peer_volumes *all, enum volume_lane lane,
		     uint64_t owner)
{
	size_t n = 0;

	for (size_t i = 0; i < all->by_id.n; i++) {
		const struct peer_volume *v = jsl_order_at(&all->by_id, i);

		if (!jsl_step_runs_restic(v->planner.step.kind) || v->step.lane != lane)
			continue;
		if (++n == lane_widths[lane] || v->record->owner == owner)
			return false;
	}
	return true;
}

/* The owners follow each other in the order of their numbers, and wrap around. */
static bool goes_before(const struct peer_volume *a, const struct peer_volume *b,
			uint64_t last_owner)
{
	uint64_t x = a->record->owner - last_owner - 1,
		 y = b->record->owner - last_owner - 1;

	return x != y ? x < y : a->turn < b->turn;
}

static void fill_lane(struct peer_volumes *all, enum volume_lane lane, uint64_t now_ms)
{
	struct peer_volume *next = NULL;

	for (size_t i = 0; i < all->by_id.n; i++) {
		struct peer_volume *v = jsl_order_at(&all->by_id, i);

		if (v->exists && lane_of(v) == lane &&
		    jsl_planner_wants_turn(&v->planner, now_ms) &&
		    (next == NULL || goes_before(v, next, all->last_owner[lane])) &&
		    has_room(all, lane, v->record->owner))
			next = v;
	}
	if (next == NULL)
		return;
	all->last_owner[lane] = next->record->owner;
	next->turn = ++all->n_turns;
	next->step.lane = lane;
	jsl_planner_take_turn(&next->planner, now_ms);
	volumes__wake(all);
}

uint64_t volumes__take_turns(struct peer_volumes *all, uint64_t now_us)
{
	uint64_t now_ms = volume_now_ms(), at_ms = UINT64_MAX;

	for (enum volume_lane lane = 0; lane < VOLUME_LANES; lane++)
		fill_lane(all, lane, now_ms);
	for (size_t i = 0; i < all->by_id.n; i++) {
		const struct peer_volume *v = jsl_order_at(&all->by_id, i);

		at_ms = jsl_min(at_ms, jsl_planner_deadline(&v->planner, now_ms));
	}
	return at_ms == UINT64_MAX ? at_ms : now_us + (at_ms - now_ms) * 1000;
}
