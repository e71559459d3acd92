/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_INCIDENTS_H
#define JSL_STORE_MODEL_INCIDENTS_H

/*
 * Incidents are events, such as a crash or a refused call, that become a problem of a
 * function only if they recur (W18). Each worker and gateway counts its own. A problem
 * lasts while enough incidents lie within a sliding window. Incidents within one second
 * count once, so a single burst causes no warning. This has no I/O and no clock.
 */

#include "app/store/model/problems.h"

enum jsl_incident {
	/* A gateway has refused a call. */
	JSL_INCIDENT_CALL_LIMIT,
	JSL_INCIDENT_STREAM_LIMIT,
	JSL_INCIDENT_BUFFER_LIMIT,
	JSL_INCIDENT_NO_INSTANCE,
	/* A call has waited at a worker until it timed out or its client left. */
	JSL_INCIDENT_WAITED_FOR_SLOT,
	JSL_INCIDENT_WAITED_FOR_START,
	JSL_INCIDENT_WAITED_FOR_MEMORY,
	JSL_INCIDENT_WAITED_FOR_QUOTA,
	/* Calls that use no CPU hold all slots. */
	JSL_INCIDENT_BLOCKED,
	/* An instance has ended. */
	JSL_INCIDENT_CRASH,
	JSL_INCIDENT_TIME_LIMIT,
	JSL_INCIDENT_OUT_OF_MEMORY,
	JSL_INCIDENT_EVICTED_FOR_MEMORY,
	JSL_INCIDENT_EVICTED_FOR_QUOTA,
	JSL_INCIDENT_EVICTED_FOR_DISK,
	JSL_INCIDENT_EVICTED_FOR_SLEEPERS,
	JSL_INCIDENTS
};

/** All zero: empty. */
struct jsl_incidents {
	struct jsl_order versions; /* that have recent incidents, by their numbers */
};

void jsl_incidents_deinit(struct jsl_incidents *all);

/**
 * Counts an incident of the version @e, unless memory is short. A new revision begins
 * without incidents. Returns true if a problem begins with this incident.
 */
bool jsl_incidents_add(struct jsl_incidents *all, uint64_t now_us,
		       const Store__Endpoint *e, enum jsl_incident incident);

/**
 * Adds the problems of @e to @problems. @place is like "on worker 2".
 * Returns 0 or -ENOMEM.
 */
int jsl_incidents_report(const struct jsl_incidents *all, uint64_t now_us,
			 const Store__Endpoint *e, const char *place,
			 struct jsl_order *problems);

/** Forgets old incidents. Returns when to report and call this again, or UINT64_MAX. */
uint64_t jsl_incidents_expire(struct jsl_incidents *all, uint64_t now_us);

#endif
