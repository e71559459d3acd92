/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_SANDBOX_CGROUP_H
#define JSL_RUNNER_SANDBOX_CGROUP_H

/*
 * A control group for each box, if the system allows it. The kernel enforces its limits
 * at every moment, while jsl-box checks the memory 20 times a second.
 *
 * Version 2 works if this process has a group of its own (systemd: Delegate=yes;
 * cgroups(7)), version 1 if it may create groups below its own. No other layer of the
 * sandbox needs a control group.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define JSL_RUNNER__CGROUP_DIR_MAX    512
#define JSL_RUNNER__CGROUP_PARENTS    2 /* version 1: one for memory, one for pids */
#define JSL_RUNNER__CGROUP_LEFT_MAX   64
#define JSL_RUNNER__CGROUP_WEIGHT     1024 /* of a new group, and of the peer */
#define JSL_RUNNER__CGROUP_SUPERVISOR "jsl-supervisor"

/** Our own group, below which the groups of boxes are made. */
struct jsl_runner__cgroup_parent {
	char dir[JSL_RUNNER__CGROUP_DIR_MAX];
	bool memory, pids, cpu; /* the limits that it can set */
};

struct jsl_runner__cgroups {
	struct jsl_runner__cgroup_parent parents[JSL_RUNNER__CGROUP_PARENTS];
	size_t n_parents; /* 0: no groups; every call below does nothing */
	bool v2;
	uint32_t last;				    /* number of the latest group */
	uint32_t left[JSL_RUNNER__CGROUP_LEFT_MAX]; /* groups to be removed, which still
						       had processes */
	size_t n_left;
	bool required; /* refuse a box without a group */
	bool lost;     /* they vanished; no more groups are made */
	char why[JSL_RUNNER__CGROUP_DIR_MAX + 80]; /* why there are no groups */
};

/** The group of one box. */
struct jsl_runner__cgroup {
	uint32_t number;		       /* 0: none */
	int locks[JSL_RUNNER__CGROUP_PARENTS]; /* directories, locked for our life */
	size_t n_locks;
	int procs[JSL_RUNNER__CGROUP_PARENTS]; /* a process that writes "0" here joins the
						  group */
	size_t n_procs;
};

/**
 * Find the directory of our own group in the hierarchy of @controller ("": version 2).
 * @groups and @mounts are the texts of /proc/self/cgroup and /proc/self/mountinfo.
 * Returns false if the group is not visible.
 */
bool jsl_runner__cgroup_dir(const char *groups, const char *mounts,
			    const char *controller, char *dir, size_t size);

/**
 * True if this process may make groups in @dir (version 2), where it can write. systemd
 * keeps the groups of its units for itself, and removes or resets what others make there,
 * unless the unit has Delegate=.
 */
bool jsl_runner__cgroup_is_delegated(const char *dir);

/**
 * Find out where groups can be made, and remove groups that an earlier process left.
 * Version 2 limits the children of a group only if the group itself has no processes. So
 * this process moves into a child group, JSL_RUNNER__CGROUP_SUPERVISOR.
 *
 * Returns 0, or -errno with the reason in g->why and no parents.
 */
int jsl_runner__cgroups_claim(struct jsl_runner__cgroups *g);

/**
 * Let groups have a weight for the CPU, if the system allows it. Either the groups of @g
 * get one, or @ret_apart gets the parent in a hierarchy of version 1 that only shares the
 * CPU. Otherwise @ret_apart has no parents.
 */
void jsl_runner__cgroups_claim_cpu(struct jsl_runner__cgroups *g,
				   struct jsl_runner__cgroups *ret_apart);

/** Remove the groups that are left. Waits up to ten seconds for their last processes. */
void jsl_runner__cgroups_deinit(struct jsl_runner__cgroups *g);

/**
 * Make a group with these limits. Returns 0 with *@c (given), or -errno. If our own group
 * has vanished, which sets g->lost, and groups are not required, it succeeds without one.
 */
int jsl_runner__cgroup_init(struct jsl_runner__cgroup *c, struct jsl_runner__cgroups *g,
			    uint64_t memory_bytes, uint64_t pids);

/** Change the limit of processes. Returns 0 or -errno. */
int jsl_runner__cgroup_set_pids(const struct jsl_runner__cgroup *c,
				const struct jsl_runner__cgroups *g, uint64_t pids);

/** True if @c exists and has a weight for the CPU. */
bool jsl_runner__cgroup_has_weight(const struct jsl_runner__cgroup *c,
				   const struct jsl_runner__cgroups *g);

/** Set the weight for the CPU, if groups have one. */
void jsl_runner__cgroup_set_weight(const struct jsl_runner__cgroup *c,
				   const struct jsl_runner__cgroups *g, uint32_t weight);

/** Close the descriptors of @c: no further process joins the group. */
void jsl_runner__cgroup_close(struct jsl_runner__cgroup *c);

/**
 * True if the kernel killed a process of @c because the group reached its memory limit.
 */
bool jsl_runner__cgroup_overran(const struct jsl_runner__cgroup *c,
				const struct jsl_runner__cgroups *g);

/** Remove the group at once, or as soon as its last process has ended. */
void jsl_runner__cgroup_deinit(struct jsl_runner__cgroup *c,
			       struct jsl_runner__cgroups *g);

#endif
