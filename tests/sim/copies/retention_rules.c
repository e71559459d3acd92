/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The rules about forgetting (V10 to V12). Each forgotten snapshot needs a reason, which
 * is derived here from the table in the manual, by another method than that of the core.
 */

#include "world.h"

static bool is_young(const struct snapshot *s)
{
	return w.now_ms < s->entry.time_ms + WEEK;
}

static bool is_undo(const struct snapshot *s)
{
	return s->entry.kind == JSL_KIND_REPLACED || s->entry.kind == JSL_KIND_COMMAND;
}

static bool displaces(const struct snapshot *later, const struct snapshot *s)
{
	return later->entry.kind == s->entry.kind &&
	       later->entry.time_ms > s->entry.time_ms && !later->is_stranger &&
	       later->is_misplaced == s->is_misplaced &&
	       !(later->entry.is_extra && is_young(later));
}

/* A week begins on Monday, and 1970 began on a Thursday. */
static uint64_t period_of(const struct snapshot *s, uint64_t length_ms)
{
	return (s->entry.time_ms + 3 * DAY) / length_ms;
}

/* True if @s is the last one of its period, and fewer than @n later periods have one. */
static bool is_among_last(const struct snapshot *s, size_t n, uint64_t length_ms)
{
	uint64_t periods[32];
	size_t n_periods = 0;

	each_snapshot(later)
	{
		size_t i = 0;

		if (!displaces(later, s))
			continue;
		periods[n_periods] = period_of(later, length_ms);
		while (periods[i] != periods[n_periods])
			i++;
		n_periods += i == n_periods;
		if (n_periods == n || periods[i] == period_of(s, length_ms))
			return false;
	}
	return true;
}

static bool is_kept_by_kind(const struct snapshot *s)
{
	switch (s->entry.kind) {
	case JSL_KIND_PERIODIC:
		return is_among_last(s, 24, HOUR) || is_among_last(s, 7, DAY) ||
		       is_among_last(s, 4, WEEK);
	case JSL_KIND_MANUAL: return is_among_last(s, 20, 1) || is_among_last(s, 30, DAY);
	case JSL_KIND_RELEASE:
	case JSL_KIND_MOVE: return is_among_last(s, 5, 1);
	default: return is_young(s);
	}
}

static size_t count_beside(const struct snapshot *s, bool are_older)
{
	size_t n = 0;

	each_snapshot(other) n +=
		other != s && (other->entry.time_ms == s->entry.time_ms ||
			       (other->entry.time_ms < s->entry.time_ms) == are_older);
	return n;
}

/* Beyond a bound, about half of its snapshots remain on each side. */
static bool is_in_the_middle(const struct snapshot *s)
{
	size_t bound = jsl_min(200, 50 * SIZE / w.snapshot_bytes);

	return count_beside(s, true) >= bound / 2 && count_beside(s, false) >= bound / 2;
}

static void check_request(const struct snapshot *s)
{
	const struct jsl_planner_request *r = &w.worker.planner.request;

	expect(s->entry.id == r->snapshot, "V11: a request forgets another snapshot");
	expect(r->is_admin || s->entry.kind == JSL_KIND_MANUAL,
	       "V11: an API key forgets a snapshot that is not manual");
	rules_forgive(s);
}

void rules_forget(const struct snapshot *s)
{
	uint64_t history = w.file.state.history;

	/* The store may be restored while restic is already forgetting. */
	expect(w.worker.was_judged_in_use,
	       "V12: a snapshot is forgotten after a restore of the store");
	/* The data from before an interrupted command stays only as long as any undo. */
	if (w.ledger.is_in_doubt && rules_is_before_command(s->state))
		w.ledger.good = w.ledger.is_halted ? w.ledger.before_halt
						   : dir_with(JSL_ARBITER_LIVE)->state;
	if (w.worker.planner.step.ends_request) {
		check_request(s);
		return;
	}
	trace("repository: forgets %u of kind %d", s->entry.id, s->entry.kind);
	expect(!s->is_stranger && s->entry.kind != JSL_KIND_FOREIGN,
	       "V12: a snapshot of someone else is forgotten");
	expect(!s->is_inherited || history != 0,
	       "V12: an inherited snapshot is forgotten before the volume is in use");
	if (is_in_the_middle(s) &&
	    (s->entry.is_extra || is_undo(s) || !is_kept_by_kind(s))) {
		rules_forgive(s);
		return;
	}
	expect(!is_kept_by_kind(s), "V10: a snapshot goes that its kind keeps");
	expect(!rules_has_promised(s), "V11: trying has cost the last periodic snapshot");
}

void rules_expired(void)
{
	uint64_t n = 0, bytes = 0;

	if (w.file.state.history != w.worker.judged_history ||
	    w.worker.planner.n_doomed == JSL_PLANNER_FORGET_MAX || w.ledger.is_surprised)
		return;
	each_snapshot(s)
	{
		if (!is_undo(s) || s->is_stranger ||
		    s->is_misplaced != w.repository.is_unmounted)
			continue;
		n++;
		bytes += s->entry.bytes;
	}
	expect(n <= 200 && bytes <= 51 * SIZE, "V11: the undos exceed their bounds");
}
