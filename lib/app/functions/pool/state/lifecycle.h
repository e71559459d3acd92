/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_POOL_STATE_LIFECYCLE_H
#define JSL_FUNCTIONS_POOL_STATE_LIFECYCLE_H

/*
 * The state machine of an instance. Three properties describe an instance:
 *
 * - Its state says what its JVM is doing, and changes only by an event.
 * - Its role says which limits it counts against. Each role is possible in certain
 * states.
 * - Its condition says whether it needs a successor, and matters only while it serves.
 *
 * The tables are in lifecycle.c. An instance can end in any state.
 */

#include "app/functions/pool/pool.h"

enum pool_state {
	POOL_LAUNCHING = 1,
	POOL_SUSPENDED, /* its start waits for a core (W3) */
	POOL_PROBATION, /* it is ready, but has to survive until ready_us (W14) */
	POOL_SERVING,
	POOL_HIBERNATING,
	POOL_SLEEPING, /* it has an image */
	POOL_FROZEN,   /* it has no image, and keeps its memory */
	POOL_WAKING,
	POOL_DRAINING, /* it takes no calls, and stops after the last one */
	POOL_STOPPING,
	POOL_STATE_END,
};

/** Sets of states, for pool_is() and pool_count(). */
enum {
	POOL_BOOTING =
		1 << POOL_LAUNCHING | 1 << POOL_SUSPENDED, /* the JVM is not ready */
	POOL_STARTING = POOL_BOOTING | 1 << POOL_PROBATION,
	POOL_PENDING = POOL_STARTING | 1 << POOL_WAKING, /* it will take calls */
	POOL_LIVE = POOL_PENDING | 1 << POOL_SERVING,
	POOL_RUNNING = 1 << POOL_SERVING | 1 << POOL_DRAINING, /* it can have calls */
	POOL_ASLEEP = 1 << POOL_HIBERNATING | 1 << POOL_SLEEPING | 1 << POOL_FROZEN,
	POOL_LEAVING = 1 << POOL_DRAINING | 1 << POOL_STOPPING,
};

enum pool_event {
	POOL_ON_SUSPEND,
	POOL_ON_RESUME,
	POOL_ON_READY,
	POOL_ON_SURVIVED,
	POOL_ON_HIBERNATE,
	POOL_ON_SAVED,
	POOL_ON_FROZEN,
	POOL_ON_WAKE,
	POOL_ON_AWAKE,
	POOL_ON_RETIRE,
	POOL_ON_DRAINED,
	POOL_EVENT_END,
};

/** All roles but the first are those of extra instances, which use the reserve. */
enum pool_role {
	POOL_REGULAR,
	POOL_CANDIDATE,	  /* of a revision that is not committed yet */
	POOL_SUCCESSOR,	  /* it will replace an instance whose condition is not good */
	POOL_PREDECESSOR, /* another instance has taken over from it */
	POOL_GUEST,    /* it serves nested calls, and does not fit beside their callers */
	POOL_BORROWER, /* its size is unknown; it counts against its owner's quota */
	POOL_ROLE_END,
};

/** From the best to the worst. An instance that is not good is called impaired. */
enum pool_condition {
	POOL_GOOD,
	POOL_OUTDATED,
	POOL_DEGRADED,
	POOL_UNHEALTHY,
	POOL_CONDITION_END,
};

struct pool_state_row {
	enum jsl_pool_instance_state shown_as;
	enum jsl_pool_action_kind action;     /* for the caller, on entry; or 0 */
	enum pool_state next[POOL_EVENT_END]; /* 0: the state does not accept the event */
};

struct pool_role_row {
	unsigned states; /* the set in which an instance can have the role */
	unsigned next;	 /* a bit for each role that can follow */
};

extern const struct pool_state_row jsl_pool__states[POOL_STATE_END];
extern const struct pool_role_row jsl_pool__roles[POOL_ROLE_END];

#endif
