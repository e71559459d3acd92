/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOLUMES_ARBITER_INT_H
#define JSL_VOLUMES_ARBITER_INT_H

/*
 * The two halves of an arbiter. claims.c decides which instance has the volume, and obeys
 * the phase of the step. arbiter.c moves the steps from phase to phase.
 */

#include "app/volumes/arbiter.h"

/** True if some process may write to the live directory. */
static inline bool arbiter_has_writer(const struct jsl_arbiter *a)
{
	return a->holder != NULL || a->is_locked;
}

/** True if the writer must stand still in this phase, instead of stopping. */
static inline bool arbiter_needs_pause(const struct jsl_arbiter *a)
{
	if (a->is_cancelled)
		return false;
	if (a->phase == JSL_ARBITER_AT_BARRIER)
		return true;
	return jsl_step_reads(a->running) &&
	       (a->phase == JSL_ARBITER_QUIETING || a->phase == JSL_ARBITER_FINISHING);
}

/**
 * Without snapshots, the copy from before an interrupted command is precious only until
 * the service starts again, because later copies then have work that it has acknowledged.
 */
static inline bool arbiter_must_accept_data(const struct jsl_arbiter *a)
{
	return !a->state.is_halted && (a->state.precious & ~a->state.unsaved) != 0;
}

/** The waiting claim of the revision that has last served, or NULL. */
struct jsl_arbiter_claim *jsl_arbiter__next_start(const struct jsl_arbiter *a);
/** The waiting claim that should get the next trial, or NULL. */
struct jsl_arbiter_claim *jsl_arbiter__next_trial(const struct jsl_arbiter *a);
/** The same, if the armed trial suits that claim. */
struct jsl_arbiter_claim *jsl_arbiter__armed_trial(const struct jsl_arbiter *a);

/** True if the holder on trial has earned its admission. */
bool jsl_arbiter__has_passed(const struct jsl_arbiter *a);
/** No trial is possible, because the mirror has failed or has no directory. */
void jsl_arbiter__refuse_trials(struct jsl_arbiter *a, bool lacks_room);
/** Take the next action for the holder or a refused claim. Returns false without one. */
bool jsl_arbiter__next_order(struct jsl_arbiter *a, struct jsl_arbiter_action *ret);
/** Take the next GRANT. Returns false if there is none. */
bool jsl_arbiter__next_grant(struct jsl_arbiter *a, struct jsl_arbiter_action *ret);

#endif
