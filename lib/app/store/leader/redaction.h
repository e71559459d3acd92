/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_LEADER_REDACTION_H
#define JSL_STORE_LEADER_REDACTION_H

/*
 * The view that a student gets of its job for an assignment (S32, T18).
 *
 * The student's program knows the input of a hidden case. It could pass that on in any
 * output, number or time, and in the order in which the cases end. So a view is built
 * anew from the parts that are permitted, and a new field is only for the teacher.
 */

#include "app/store/state/state.h"

/** True if the owner with the number @reader may read @job, but only redacted. */
static inline bool jsl_redaction_applies(const Store__Job *job, uint64_t reader)
{
	return job->has_teacher && reader != job->teacher && reader != JSL_STATE_ADMIN;
}

/**
 * The number of cases of @job whose ends a student sees: the first ones. Before the job
 * ends, these are only the samples that precede all hidden cases.
 */
uint32_t jsl_redaction_count_ended(const Store__Job *job);

/**
 * Reduces @view of @job in place. The job and the runs of @view must be copies. It then
 * points into *@ret_result (given, perhaps NULL). Returns 0 or -ENOMEM.
 */
int jsl_redact(Store__JobView *view, const Store__Job *job, struct jsl_blob **ret_result);

#endif
