/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LOGS_QUOTA_H
#define JSL_LOGS_QUOTA_H

/*
 * Shares a number of bytes among logs, in memory or on the disk. An owner above its limit
 * shrinks its own largest log. Above the total limit, the owner with the most bytes does
 * so. A flood therefore evicts only its owner's lines, or those of a larger owner (W17).
 */

#include "base/list.h"
#include "base/map.h"

struct jsl_logs_account;

/** Set the limits, and leave the rest zero. They may change at any time. */
struct jsl_logs_quota {
	uint64_t owner_limit, total_limit;
	uint64_t bytes;
	struct jsl_map accounts; /* by owner */
};

/** The bytes of one log. */
struct jsl_logs_usage {
	struct jsl_logs_account *account;
	struct jsl_list link;
	uint64_t bytes;
};

/** Returns 0 or -ENOMEM. @q holds no memory once all its usages are deinitialised. */
int jsl_logs_usage_init(struct jsl_logs_usage *u, struct jsl_logs_quota *q,
			uint64_t owner);
/** A usage that is all zero is fine. */
void jsl_logs_usage_deinit(struct jsl_logs_usage *u);
void jsl_logs_usage_set(struct jsl_logs_usage *u, uint64_t bytes);

/** The usage that has to shrink next, after @grown has grown; NULL if the limits hold. */
struct jsl_logs_usage *jsl_logs_usage_victim(const struct jsl_logs_usage *grown);

#endif
