/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_COLLECTED_H
#define JSL_STORE_OBJECTS_COLLECTED_H

/*
 * The collected files of jobs, in the state.
 *
 * S34. Applying an END lists the stored outputs of its result, and the job holds them
 * until it is deleted. The holds follow from the results, so a snapshot need not store
 * them. The files of a student's job belong to the teacher, and count against the
 * student.
 */

#include "app/store/state/state.h"

/** The number of the owner that lists the outputs of @job. */
static inline uint64_t jsl_collected_owner(const Store__Job *job)
{
	return job->has_teacher ? job->teacher : job->owner;
}

/**
 * The account at the voters for the outputs of @job until they are listed (F1). That of a
 * student is apart from its uploads, whose refusals would tell the sizes of hidden files.
 */
static inline uint64_t jsl_collected_account(const Store__Job *job)
{
	return job->has_teacher ? job->owner | JSL_FILES_HANDED_IN : job->owner;
}

/*
 * These hold the outputs of the result of run @index. _add() lists them first, and
 * _load() finds them listed. They return 0, -ENOMEM or JSL_E_CORRUPT.
 */
int jsl_collected_add(struct jsl_state *st, struct jsl_state_job *stored, size_t index);
int jsl_collected_load(struct jsl_state *st, struct jsl_state_job *stored, size_t index);

/** Call this before the job leaves its owner. */
void jsl_collected_release(struct jsl_state *st, struct jsl_state_job *stored);

#endif
