/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_STATE_ASSIGNMENT_H
#define JSL_STORE_STATE_ASSIGNMENT_H

/*
 * An assignment is a private version with cases or support. Users call it a private task.
 * Its owner is the teacher, and all other keys are its students.
 *
 * S32. A student may only submit sources and a label to the newest version. The job gets
 * the number of the teacher, and is stored whole. The teacher may read it, and the
 * student gets it through redaction.h. A try is a job that runs only the samples.
 */

#include "app/store/model/plan.h"
#include "app/store/state/state.h"

/* Bytes of the sources of a student's job, with their names. */
#define JSL_ASSIGNMENT_SOURCES_MAX (256u << 10)

bool jsl_assignment_is(const struct jsl_state *st, const struct jsl_state_version *v);

/** Likewise, for a version with @code in a function with @settings. */
bool jsl_assignment_is_with(const Store__Request *code, const Store__Settings *settings);

/** True if a listed version of the function @name is an assignment. */
bool jsl_assignment_is_named(const struct jsl_state *st, const char *name);

/** True if the function @name has a deadline before @wall_ms. */
bool jsl_assignment_is_closed(const struct jsl_state *st, const char *name,
			      uint64_t wall_ms);

/** True if @r has a source that is more than white space. */
bool jsl_assignment_has_solution(const Store__Request *r);

/**
 * Marks the new @job of the function @v, which has the request @own. A student's job gets
 * its teacher, and any other job perhaps stored_solution and own_cases. Every try gets
 * own_cases, so that a client that does not know tries cannot take it for a solution.
 */
void jsl_assignment_mark(Store__Job *job, const struct jsl_state *st,
			 const Store__Request *own, const struct jsl_state_version *v);

/** True if @job counts for the results of a student (S33). */
bool jsl_assignment_is_attempt(const Store__Job *job);

/**
 * True if each case of the unfinished job @stored waits for the end of the one before it.
 * With `stop`, the statuses would otherwise depend on the times of hidden cases.
 */
bool jsl_assignment_runs_in_turn(const struct jsl_state_job *stored);

/**
 * The bytes of output that the case @index of @job may keep. All cases share @limit, and
 * have kept @used. In a student's job, each sample has a fixed part: its length must not
 * tell what hidden cases have printed.
 */
uint64_t jsl_assignment_output_room(const Store__Job *job, uint32_t index, uint64_t limit,
				    uint64_t used);

#endif
