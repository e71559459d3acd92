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

/*
 * These hold the outputs of the result of run @index. _add() lists them first, and
 * _load() finds them listed. They return 0, -ENOMEM or JSL_E_CORRUPT.
 */
int jsl_collected_add(struct jsl_state *st, struct jsl_state_job *stored, size_t index);
int jsl_collected_load(struct jsl_state *st, struct jsl_state_job *stored, size_t index);

/** Call this before the job leaves its owner. */
void jsl_collected_release(struct jsl_state *st, struct jsl_state_job *stored);

#endif
