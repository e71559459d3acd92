/* SPDX-License-Identifier: BSD-2-Clause */
/* What a worker knows about the copies of a volume; see inventory.h. */

#include "app/volumes/inventory.h"
#include "base/rule.h"

/* ---- directories ---- */

static void note_marks(struct jsl_inventory *inv, uint32_t dir,
		       const struct jsl_arbiter_state *old,
		       const struct jsl_arbiter_state *next)
{
	bool was_unsaved = (old->unsaved >> dir & 1) != 0;
	bool is_unsaved = (next->unsaved >> dir & 1) != 0;
	uint64_t time_ms = inv->dirs[dir].time_ms;

	if (is_unsaved && !was_unsaved && next->causes[dir] != JSL_STEP_RELEASE)
		inv->undo = (struct jsl_undo){next->causes[dir], time_ms, 0};
	else if (was_unsaved && !is_unsaved && inv->undo.time_ms == time_ms &&
		 inv->undo.id == 0)
		inv->undo = (struct jsl_undo){0};
}

/*
 * V11. A failing repository may never get the copy of the live data, and the snapshot
 * that has last matched that data is then all that is left of it.
 */
static void hold_twin(struct jsl_inventory *inv, uint64_t now_ms, uint32_t live)
{
	jsl_retention_hold(&inv->holds, now_ms,
			   JSL_RULE(V11_UNSAVED) ? inv->dirs[live].twin.id : 0);
}

void jsl_inventory_save(struct jsl_inventory *inv, uint64_t now_ms, uint64_t version,
			const struct jsl_arbiter_state *old,
			const struct jsl_arbiter_action *save)
{
	const struct jsl_arbiter_state *next = &save->state;
	bool is_switch = save->change == JSL_ARBITER_SWITCHED;
	uint32_t aside = old->dirs[is_switch ? JSL_ARBITER_LIVE : JSL_ARBITER_SPARE];

	/* A trial without a mirror leaves an unsaved spare directory alone. */
	if ((is_switch || save->change == JSL_ARBITER_ARMED) &&
	    (old->unsaved >> aside & 1) == 0) {
		inv->dirs[aside].time_ms = now_ms;
		inv->dirs[aside].version = version;
		if (save->step != JSL_STEP_RELEASE)
			hold_twin(inv, now_ms, old->dirs[JSL_ARBITER_LIVE]);
	}
	/* The digest of a backup does not notice all writes of an instance. */
	if (save->change == JSL_ARBITER_UNDONE)
		inv->dirs[next->dirs[JSL_ARBITER_LIVE]].twin = (struct jsl_twin){0};
	for (uint32_t dir = 0; dir < JSL_ARBITER_ROLES; dir++)
		note_marks(inv, dir, old, next);
	if (!next->is_halted)
		inv->previous_id = 0;
	if (old->history != 0 && old->history != next->history)
		inv->lineage_ms = now_ms;
}

/* ---- snapshots ---- */

void jsl_inventory_store(struct jsl_inventory *inv, const struct jsl_arbiter_state *state,
			 uint32_t dir, uint32_t id, bool is_new)
{
	if (state->causes[dir] != JSL_STEP_RELEASE)
		jsl_retention_hold(&inv->holds, inv->dirs[dir].time_ms,
				   !is_new && JSL_RULE(V11_HOLD) ? id : 0);
	if (inv->undo.time_ms == inv->dirs[dir].time_ms &&
	    inv->undo.cause == state->causes[dir])
		inv->undo.id = id;
	if ((state->precious >> dir & 1) != 0 && state->causes[dir] == JSL_STEP_RELEASE)
		inv->previous_id = id;
}

void jsl_inventory_reset(struct jsl_inventory *inv)
{
	if (inv->undo.id != 0)
		inv->undo = (struct jsl_undo){0};
	for (size_t dir = 0; dir < JSL_ARBITER_ROLES; dir++)
		inv->dirs[dir].twin = (struct jsl_twin){0};
	inv->last_id = inv->periodic_id = inv->previous_id = inv->witness_id = 0;
	inv->is_lost = false;
}

struct jsl_retention_entry *jsl_inventory_find(struct jsl_retention_entry *list, size_t n,
					       uint32_t id)
{
	for (size_t i = 0; i < n; i++)
		if (list[i].id == id)
			return &list[i];
	return NULL;
}

static bool is_gone(struct jsl_retention_entry *list, size_t n, uint32_t id)
{
	const struct jsl_retention_entry *e = jsl_inventory_find(list, n, id);

	return id != 0 && (e == NULL || e->fate == JSL_FATE_FORGET);
}

static bool is_of_live_data(enum jsl_retention_kind kind)
{
	return kind == JSL_KIND_PERIODIC || kind == JSL_KIND_MANUAL ||
	       kind == JSL_KIND_MOVE;
}

static void name_newest(struct jsl_inventory *inv, const struct jsl_retention *r,
			const struct jsl_retention_entry *list, size_t n, bool lacks_last)
{
	if (lacks_last)
		inv->last_id = 0;
	if (!inv->is_lost)
		inv->witness_id = 0;
	for (const struct jsl_retention_entry *e = list; e < list + n; e++) {
		if (e->fate == JSL_FATE_FORGET || !jsl_retention_covers(r, e))
			continue;
		if (inv->witness_id == 0)
			inv->witness_id = e->id;
		if (lacks_last && inv->last_id == 0 && is_of_live_data(e->kind)) {
			inv->last_id = e->id;
			inv->last_ms = e->time_ms;
		}
	}
}

/* The snapshots that a lost repository lacks may return, so their names are kept. */
bool jsl_inventory_correct(struct jsl_inventory *inv, const struct jsl_retention *r,
			   struct jsl_retention_entry *list, size_t n)
{
	bool lacks_periodic = is_gone(list, n, inv->periodic_id);

	name_newest(inv, r, list, n,
		    is_gone(list, n, inv->last_id) && JSL_RULE(V9_NAMED));
	if (lacks_periodic)
		inv->periodic_id = 0;
	if (!inv->is_lost && is_gone(list, n, inv->previous_id))
		inv->previous_id = 0;
	if (!inv->is_lost && is_gone(list, n, inv->undo.id))
		inv->undo = (struct jsl_undo){0};
	return lacks_periodic;
}
