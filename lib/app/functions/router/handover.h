/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_ROUTER_HANDOVER_H
#define JSL_FUNCTIONS_ROUTER_HANDOVER_H

/*
 * Finds successors for the instances that a draining worker has of one version (W16).
 * This is a core: it has no I/O and no clock.
 *
 * A round deals the instances to the other workers in the order of W2, with one probe at
 * a time. What a worker refuses goes to the next ones. Each round begins anew, so it
 * follows workers that join, fail or begin to drain.
 */

#include <jsl/node.h>

#include "app/functions/model/message.h"
#include "app/functions/model/settings.h"

#define JSL_HANDOVER_PROBE_MS 2000 /* the timeout of a probe */

enum jsl_handover_state {
	JSL_HANDOVER_PENDING,
	JSL_HANDOVER_DONE,   /* the successors are ready */
	JSL_HANDOVER_FAILED, /* no worker can start a successor */
};

struct jsl_handover_round {
	uint64_t last_score; /* of the last worker that was asked */
	uint32_t placed;     /* instances that are ready or will start */
	uint32_t dealt;	     /* of max_instances */
	bool starting;	     /* a worker has accepted, and is not ready yet */
	bool uncertain;	     /* a worker has not replied, or has no leader */
};

struct jsl_handover {
	enum jsl_handover_state state;

	/* Private. */
	uint32_t instances;
	uint64_t next_us;     /* of the next probe; UINT64_MAX: one is under way */
	uint64_t progress_us; /* when a successor was last seen starting */
	struct jsl_message_probe probe;
	struct jsl_handover_round round;
};

/** Begin to hand over @instances, which is at least 1. There is nothing to free. */
void jsl_handover_init(struct jsl_handover *h, uint64_t now_us, uint32_t instances);

/**
 * Call this regularly while the state is PENDING, with the @n live @members. Returns the
 * worker that must get *@ret_probe, or 0. jsl_handover_probed() follows each probe.
 */
uint64_t jsl_handover_next(struct jsl_handover *h, uint64_t now_us,
			   const struct jsl_version_settings *version,
			   const struct jsl_node_info *members, size_t n,
			   struct jsl_message_probe *ret_probe);

/** @answer is NULL after an error or a timeout. */
void jsl_handover_probed(struct jsl_handover *h, const struct jsl_message_answer *answer);

#endif
