/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_HOST_DIAGNOSIS_H
#define JSL_PEER_HOST_DIAGNOSIS_H

/*
 * Turns the state of a worker's versions into problems for their owners (W18). This has
 * no I/O and no clock. In each round the caller examines the versions, and then takes the
 * list. Messages reach the logs of gateways, so they contain no text from a function.
 */

#include "app/functions/pool/pool.h"
#include "app/peer/volumes/volumes.h"
#include "app/store/model/incidents.h"

/** The state of one version on this worker. */
struct diagnosis_facts {
	const Store__Endpoint *endpoint;
	struct jsl_pool_version_info pool;
	enum jsl_status status; /* of its last instance that has failed */
	bool health_path_fails; /* in an instance that is not stopping */
	bool lacks_worker;	/* it has a minimum, and no member can host it */
	const struct peer_volume_problem *volume, *snapshots; /* NULL: it has none */
};

/** Set `worker`, and leave the rest zero. */
struct diagnosis {
	uint64_t worker;
	struct jsl_incidents incidents; /* the caller adds and expires them */
	struct jsl_order shortfalls; /* unmet minimums, by the number of their version */
	struct jsl_order problems;   /* of this round */
	bool lacks_memory;	     /* in this round */
};

void diagnosis_deinit(struct diagnosis *d);

/** A version that a round does not examine has no problems. */
void diagnosis_examine(struct diagnosis *d, uint64_t now_us,
		       const struct diagnosis_facts *facts);

/** Ends the round. Returns its problems (given), or NULL without memory. */
Store__FunctionProblems *diagnosis_conclude(struct diagnosis *d);

/** True if a later round may give another list for the same facts. */
bool diagnosis_is_provisional(const struct diagnosis *d);

#endif
