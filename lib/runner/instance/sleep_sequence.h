/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_SLEEP_SEQUENCE_H
#define JSL_RUNNER_INSTANCE_SLEEP_SEQUENCE_H

/*
 * The order of the steps with which an instance hibernates and wakes (W23). This module
 * uses no process and no clock. Whenever the phase changes, its caller abandons the step
 * of the old phase, starts the step of the new one, and later reports DONE or FAILED.
 *
 * The only way from DROPPING to RESUMING is a successful restore, so a JVM never runs
 * with missing pages.
 */

#include <stdbool.h>

enum jsl_sleep_phase {
	JSL_SLEEP_AWAKE,
	JSL_SLEEP_SETTLING,	 /* a handler or a thread dump may still be running */
	JSL_SLEEP_PREPARING,	 /* the agent frees memory and starts the twin */
	JSL_SLEEP_SUSPENDING,	 /* jsl-box stops the JVM */
	JSL_SLEEP_DISCONNECTING, /* the relay delivers the JVM's last bytes */
	JSL_SLEEP_SAVING,
	JSL_SLEEP_DROPPING,
	JSL_SLEEP_SLEEPING,
	JSL_SLEEP_FROZEN,
	JSL_SLEEP_RESTORING,
	JSL_SLEEP_RESUMING,
	JSL_SLEEP_REFUSED, /* the JVM is intact, but cannot hibernate */
	JSL_SLEEP_LOST,	   /* the JVM must never run again */
	JSL_SLEEP_PHASES
};

enum jsl_sleep_event {
	JSL_SLEEP_HIBERNATE,
	JSL_SLEEP_WAKE,
	JSL_SLEEP_DONE,
	JSL_SLEEP_FAILED,
	JSL_SLEEP_EVENTS
};

/** All zero for a new instance. */
struct jsl_runner__sequence {
	enum jsl_sleep_phase phase;
	bool is_waking; /* a wake has been requested, and is not complete */
	bool is_untold; /* on_asleep or on_awake is due; the caller clears this */
};

/**
 * Apply @event. DONE and FAILED are valid only in a phase that has a step.
 *
 * Returns 1 if a new phase begins; 0 if a wake has to wait for the present step; or
 * -EAGAIN or -EALREADY as jsl_instance_hibernate() and jsl_instance_wake() do.
 */
int jsl_runner__sequence_step(struct jsl_runner__sequence *q, enum jsl_sleep_event event);

static inline bool jsl_runner__sequence_is_asleep(const struct jsl_runner__sequence *q)
{
	return q->phase == JSL_SLEEP_SLEEPING || q->phase == JSL_SLEEP_FROZEN;
}

#endif
