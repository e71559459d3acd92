/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INSTANCE_CPU_SHARE_H
#define JSL_RUNNER_INSTANCE_CPU_SHARE_H

/*
 * Divides the CPU among instances (W8). With control groups, all active instances
 * together weigh less than one job. Tenants divide that weight by their shares, and the
 * instances of one tenant get equal parts. Weights achieve this without a tree of groups,
 * which a JVM that was started in advance could not enter with its memory. Idle instances
 * that are not frozen can still compute, so they divide a smaller weight in the same way.
 */

#include "runner/jvm/vm.h"

enum jsl_runner__activity { JSL_CPU_ACTIVE, JSL_CPU_IDLE, JSL_CPU_FROZEN };

struct jsl_runner__cpu_shares {
	struct jsl_runner__host *host;
	struct jsl_list members;
	struct event reweigh;
};

/** The share of one instance. It is all zero while the instance has no JVM. */
struct jsl_runner__cpu_share {
	struct jsl_list link; /* in all->members */
	struct jsl_runner__cpu_shares *all;
	struct jsl_runner__vm *vm;
	enum jsl_runner__activity activity;
	uint64_t tenant, share; /* owner and share of struct jsl_instance_opts */
	double part;		/* of its tenant's share */
	uint32_t weight;	/* as its control group has it */
};

void jsl_runner__cpu_shares_init(struct jsl_runner__cpu_shares *all,
				 struct jsl_runner__host *host);

/** All members must have left. */
void jsl_runner__cpu_shares_deinit(struct jsl_runner__cpu_shares *all);

/** Add the serving @vm as an active member. */
void jsl_runner__cpu_share_join(struct jsl_runner__cpu_share *s,
				struct jsl_runner__cpu_shares *all,
				struct jsl_runner__vm *vm, uint64_t tenant,
				uint64_t share);

/** Does nothing if @s is not a member. */
void jsl_runner__cpu_share_leave(struct jsl_runner__cpu_share *s);

void jsl_runner__cpu_share_set(struct jsl_runner__cpu_share *s,
			       enum jsl_runner__activity activity);

#endif
