/* SPDX-License-Identifier: BSD-2-Clause */
/* Which copies of a volume may go; see retention.h. */

#include <string.h>

#include "app/volumes/retention.h"
#include "base/rule.h"
#include "base/util.h"

#define MS_PER_HOUR UINT64_C(3600000)

/* ---- directories ---- */

enum worth { NOTHING, BEFORE_RELEASE, UNDO, LAST_GOOD };

static enum worth worth_of(const struct jsl_arbiter_state *state,
			   enum jsl_arbiter_role role)
{
	if (jsl_arbiter_is_precious(state, role) && JSL_RULE(V9_LAST_GOOD))
		return LAST_GOOD;
	if (!jsl_arbiter_is_unsaved(state, role))
		return NOTHING;
	return state->causes[state->dirs[role]] == JSL_STEP_RELEASE ? BEFORE_RELEASE
								    : UNDO;
}

/* A release or an export may be a repair, so a silent repository must not delay it. */
static bool waits_for_upload(const struct jsl_arbiter_view *view, enum jsl_step_kind step,
			     enum worth at_stake)
{
	if (!view->takes_snapshots || view->is_failing)
		return false;
	if (step == JSL_STEP_RELEASE && at_stake == BEFORE_RELEASE)
		return false;
	if ((step == JSL_STEP_RELEASE || step == JSL_STEP_EXPORT) && view->is_stalled &&
	    JSL_RULE(V9_STALLED))
		return false;
	return JSL_RULE(V11_WAIT);
}

/* Of two equal copies the earlier one stays, because the later release may be its
 * rollback. */
enum jsl_room jsl_retention_room(const struct jsl_arbiter_state *state,
				 const struct jsl_arbiter_view *view,
				 enum jsl_step_kind step)
{
	enum worth spare = worth_of(state, JSL_ARBITER_SPARE);
	enum worth kept = worth_of(state, JSL_ARBITER_KEPT);
	enum worth at_stake = kept != NOTHING && kept < spare ? kept : spare;

	if (spare == NOTHING || !JSL_RULE(V6_VACATE))
		return JSL_ROOM_FREE;
	if (kept == NOTHING && view->has_room &&
	    (view->takes_snapshots || spare == LAST_GOOD))
		return JSL_ROOM_SET_ASIDE;
	if (waits_for_upload(view, step, at_stake))
		return JSL_ROOM_WAIT;
	if (at_stake == LAST_GOOD || step == JSL_STEP_SNAPSHOT)
		return JSL_ROOM_NONE;
	return at_stake == spare ? JSL_ROOM_GIVE_UP_SPARE : JSL_ROOM_GIVE_UP_KEPT;
}

/* ---- holds ---- */

/* This also holds for a time in the future, after the clock has been set back. */
static bool is_recent(uint64_t now_ms, uint64_t time_ms)
{
	return now_ms < time_ms + JSL_RETENTION_UNDO_MS;
}

static void drop_hold(struct jsl_retention_holds *h, size_t i)
{
	h->n--;
	memmove(&h->of[i], &h->of[i + 1], (h->n - i) * sizeof(*h->of));
}

void jsl_retention_hold(struct jsl_retention_holds *h, uint64_t time_ms, uint32_t id)
{
	for (size_t i = h->n; i-- > 0;) {
		if (h->of[i].time_ms == time_ms) {
			h->of[i].id = id;
			return;
		}
		if (!is_recent(time_ms, h->of[i].time_ms))
			drop_hold(h, i);
	}
	if (h->n == JSL_COUNT(h->of))
		drop_hold(h, h->n / 2);
	h->of[h->n++] = (struct jsl_retention_hold){time_ms, id};
}

/* @next_ms is the time of the next snapshot of the same kind. */
static bool is_held(const struct jsl_retention *r, const struct jsl_retention_entry *e,
		    uint64_t next_ms)
{
	for (const struct jsl_retention_hold *h = r->holds->of;
	     h < r->holds->of + r->holds->n; h++) {
		bool is_last_before = e->kind == JSL_KIND_PERIODIC &&
				      e->time_ms <= h->time_ms && h->time_ms <= next_ms &&
				      JSL_RULE(V11_PERIODIC);

		if (is_recent(r->now_ms, h->time_ms) &&
		    (h->id == e->id || is_last_before))
			return true;
	}
	return false;
}

/* ---- the retention of each kind ---- */

enum period { EACH, HOUR, DAY, WEEK, PERIODS };

/* The last snapshot of a kind stays in this many of the periods that have one. */
static const unsigned counts[JSL_KINDS][PERIODS] = {
	[JSL_KIND_PERIODIC] = {[HOUR] = 24, [DAY] = 7, [WEEK] = 4},
	[JSL_KIND_MANUAL] = {[EACH] = 20, [DAY] = 30},
	[JSL_KIND_RELEASE] = {[EACH] = 5},
	[JSL_KIND_MOVE] = {[EACH] = 5},
};

/* What the newer snapshots of a kind have used of its counts. */
struct tally {
	unsigned n[PERIODS];
	uint64_t last[PERIODS];
	uint64_t next_ms; /* of the oldest one among them; 0: none */
};

/* Periods are in UTC, and weeks begin on Monday. 1970 began on a Thursday. */
static bool takes_place(struct tally *t, const struct jsl_retention_entry *e)
{
	uint64_t hour = e->time_ms / MS_PER_HOUR;
	const uint64_t periods[PERIODS] = {e->time_ms, hour, hour / 24,
					   (hour / 24 + 3) / 7};
	/* After an interruption a copy may be stored twice, and takes one place. */
	bool has_place = t->n[EACH] > 0 && t->last[EACH] == e->time_ms;

	for (enum period p = 0; p < PERIODS; p++) {
		if (t->n[p] >= counts[e->kind][p] ||
		    (t->n[p] > 0 && t->last[p] == periods[p]))
			continue;
		t->n[p]++;
		t->last[p] = periods[p];
		has_place = true;
	}
	return has_place;
}

/* A recent extra snapshot can be displaced, but displaces no other one. */
static enum jsl_fate fate_by_kind(const struct jsl_retention *r, struct tally *t,
				  const struct jsl_retention_entry *e)
{
	bool is_for_undo = is_recent(r->now_ms, e->time_ms);
	struct tally unchanged = *t;

	if (e->kind == JSL_KIND_REPLACED || e->kind == JSL_KIND_COMMAND)
		return is_for_undo && JSL_RULE(V11_UNDO) ? JSL_FATE_SPARE
							 : JSL_FATE_FORGET;
	if (e->is_extra && is_for_undo && JSL_RULE(V11_EXTRA))
		return takes_place(&unchanged, e) ? JSL_FATE_SPARE : JSL_FATE_FORGET;
	return takes_place(t, e) ? JSL_FATE_KEEP : JSL_FATE_FORGET;
}

/* The holds of an earlier directory are unknown, so all its snapshots are held. */
static enum jsl_fate fate_of(const struct jsl_retention *r, struct tally *t,
			     const struct jsl_retention_entry *e)
{
	uint64_t next_ms = t->next_ms != 0 ? t->next_ms : UINT64_MAX;
	enum jsl_fate fate = fate_by_kind(r, t, e);
	bool is_inherited = e->lineage_ms != r->lineage_ms;

	t->next_ms = e->time_ms;
	for (size_t i = 0; i < JSL_COUNT(r->needed); i++)
		if (r->needed[i] == e->id)
			return JSL_FATE_KEEP;
	if (is_inherited && !r->is_in_use && JSL_RULE(V12_INHERITED))
		return JSL_FATE_KEEP;
	if (fate != JSL_FATE_FORGET)
		return fate;
	if (is_inherited && is_recent(r->now_ms, r->lineage_ms) && JSL_RULE(V11_MOVED))
		return JSL_FATE_SPARE;
	return is_held(r, e, next_ms) ? JSL_FATE_SPARE : JSL_FATE_FORGET;
}

/* Takes the spared snapshots from both ends in turn, so that those in the middle go. */
static void apply_bounds(const struct jsl_retention *r, struct jsl_retention_entry *list,
			 size_t n)
{
	uint64_t size_bytes = r->size_bytes, bytes = 0;
	size_t spared = 0;

	for (size_t i = 0; i < n; i++)
		size_bytes = jsl_max(size_bytes, list[i].bytes);
	for (size_t newest = 0, end = n; newest < end;) {
		struct jsl_retention_entry *e = spared % 2 == 0 || !JSL_RULE(V11_OLDEST)
							? &list[newest++]
							: &list[--end];

		if (e->fate != JSL_FATE_SPARE)
			continue;
		bytes += e->bytes;
		if (++spared > JSL_RETENTION_UNDOS ||
		    bytes / JSL_RETENTION_UNDO_SIZES > size_bytes)
			e->fate = JSL_FATE_FORGET;
	}
}

bool jsl_retention_covers(const struct jsl_retention *r,
			  const struct jsl_retention_entry *e)
{
	if (e->kind == JSL_KIND_FOREIGN || e->time_ms > r->now_ms)
		return false;
	return e->lineage_ms == r->lineage_ms || e->time_ms < r->lineage_ms ||
	       !JSL_RULE(V12_LINEAGE);
}

void jsl_retention_judge(const struct jsl_retention *r, struct jsl_retention_entry *list,
			 size_t n)
{
	struct tally tallies[JSL_KINDS] = {0};

	for (struct jsl_retention_entry *e = list; e < list + n; e++) {
		struct tally *t = &tallies[JSL_RULE(V10_KINDS) ? e->kind : 0];

		e->fate = jsl_retention_covers(r, e) ? fate_of(r, t, e) : JSL_FATE_KEEP;
	}
	if (JSL_RULE(V11_BOUND))
		apply_bounds(r, list, n);
}
