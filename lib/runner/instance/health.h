/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_HEALTH_H
#define JSL_RUNNER_INSTANCE_HEALTH_H

/*
 * Judges a ready instance (W6, W13). It is unhealthy while its health path fails, and may
 * recover from that. It is degraded, for good, once it should be replaced. The status of
 * a response never counts, because any caller can cause it. This module uses no clock.
 */

#include <jsl/instance.h>

#include "runner/result/probe.h"

/* Why an instance is degraded. */
#define JSL_RUNNER__STUCK     "its handler is stuck in a call that has timed out"
#define JSL_RUNNER__TIMEOUTS  "three calls in a row have timed out"
#define JSL_RUNNER__SILENT    "its health path has not responded for a minute"
#define JSL_RUNNER__DISK_FULL "its temporary disk is full"
#define JSL_RUNNER__EXHAUSTED JSL_INSTANCE_OUT_OF_MEMORY

/** All zero for an instance that has just become ready. */
struct jsl_runner__health {
	uint32_t failed_probes; /* in a row */
	uint32_t probe;		/* the last result */
	uint32_t silent_ms;	/* since the last response to a probe */
	uint32_t timeouts;	/* since the last response to a call */
	const char *degraded;	/* the first cause (static); NULL: none */
	bool told_unhealthy, told_degraded;
};

void jsl_runner__health_probed(struct jsl_runner__health *h, uint32_t result,
			       bool has_volume);

static inline void jsl_runner__health_answered(struct jsl_runner__health *h)
{
	h->timeouts = 0;
}

/** A call has timed out. Returns true if that is a reason to replace the instance. */
bool jsl_runner__health_timed_out(struct jsl_runner__health *h, bool is_server);

void jsl_runner__health_degrade(struct jsl_runner__health *h, const char *why);

/** Returns true, with the new state, if it has changed since the last call. */
bool jsl_runner__health_pop_change(struct jsl_runner__health *h, bool *ret_healthy);

/** Returns true once after h->degraded has been set. */
bool jsl_runner__health_pop_degraded(struct jsl_runner__health *h);

#endif
