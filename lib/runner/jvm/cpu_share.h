/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JVM_CPU_SHARE_H
#define JSL_RUNNER_JVM_CPU_SHARE_H

/*
 * Divides the CPU among instances and jobs, if there are control groups (W8). Jobs,
 * starts and active instances pool their weights. Tenants divide the sum by their shares,
 * and the JVMs of one tenant by their own weights. Weights achieve this without a tree of
 * groups, which a JVM that was started in advance could not enter with its memory. Idle
 * instances that are not frozen can still compute, so they divide a smaller weight in the
 * same way.
 */

#include "runner/jvm/vm.h"

enum jsl_runner__activity {
	JSL_CPU_ACTIVE,
	JSL_CPU_STARTING,
	JSL_CPU_JOB,
	JSL_CPU_IDLE,
	JSL_CPU_FROZEN,
	JSL_CPU_ACTIVITIES
};

struct jsl_runner__cpu_shares {
	struct jsl_runner__host *host;
	struct jsl_list members;
	struct event reweigh;
};

/** The share of one instance or job. It is all zero while that has no JVM. */
struct jsl_runner__cpu_share {
	struct jsl_list link; /* in all->members */
	struct jsl_runner__cpu_shares *all;
	struct jsl_runner__vm *vm;
	enum jsl_runner__activity activity;
	bool is_background; /* it is always active, so nothing waits for it to be idle */
	uint64_t tenant, share; /* owner and share of the options or the spec */
	double part;		/* of its tenant's share */
	uint32_t weight;	/* as its control group has it */
};

void jsl_runner__cpu_shares_init(struct jsl_runner__cpu_shares *all,
				 struct jsl_runner__host *host);

/** All members must have left. */
void jsl_runner__cpu_shares_deinit(struct jsl_runner__cpu_shares *all);

/** True if an instance is starting, or has had a call in the last second. */
bool jsl_runner__cpu_shares_have_busy_instance(const struct jsl_runner__cpu_shares *all);

/** Add @vm as a member. Set its activity next. */
void jsl_runner__cpu_share_join(struct jsl_runner__cpu_share *s,
				struct jsl_runner__cpu_shares *all,
				struct jsl_runner__vm *vm, uint64_t tenant,
				uint64_t share);

/** Does nothing if @s is not a member. */
void jsl_runner__cpu_share_leave(struct jsl_runner__cpu_share *s);

void jsl_runner__cpu_share_set(struct jsl_runner__cpu_share *s,
			       enum jsl_runner__activity activity);

#endif
