/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_PROBLEMS_H
#define JSL_STORE_LEADER_PROBLEMS_H

/*
 * W18. The leader merges the problems that the nodes report with those of schedules and
 * of missing disks, and sends a bounded list to the gateways whenever it changes. Nothing
 * is stored, and no timer runs unless something may have changed.
 */

#include "app/store/leader/nodes.h"
#include "app/store/model/problems.h"
#include "app/store/state/state.h"

/* The part of a session. It owns all these problems. */
struct jsl_store_problems {
	struct jsl_order of_schedules; /* by the number of their version */
	struct jsl_order merged;       /* by name; one for each function and code */
	Store__FunctionProblems *told; /* to the gateways; may be NULL */
	uint64_t merge_at;	       /* 0: nothing has changed */
};

/** Replaces the last report of the node @n with @report (taken), which may be NULL. */
void jsl_store__take_problems(struct jsl_store *s, struct jsl_store_node *n,
			      Store__FunctionProblems *report);

/** The job of a due tick of @v has been refused for @reason (copied). */
void jsl_store__schedule_refused(struct jsl_store *s, const struct jsl_state_version *v,
				 const char *reason);

/** Call this when a volume has changed, or a disk has come or gone. */
void jsl_store__problems_of_volumes_changed(struct jsl_store *s);

/** Call this after each command, which may end a scheduled job or remove a problem. */
void jsl_store__problems_applied(struct jsl_store *s, const struct jsl_state_effect *e);

/** Lists the problems of the function of @v (borrowed), and returns their number. */
size_t jsl_store__problems_of(const struct jsl_store *s,
			      const struct jsl_state_version *v,
			      Store__FunctionProblem *ret[JSL_FUNCTION_PROBLEM_CODES]);

void jsl_store__problems_open(struct jsl_store *s);
void jsl_store__problems_advance(struct jsl_store *s);
uint64_t jsl_store__problems_due(const struct jsl_store *s);
void jsl_store__problems_close(struct jsl_store *s);

#endif
