/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_RETRIES_H
#define JSL_STORE_MODEL_RETRIES_H

/*
 * S31. The retries of a stored job: their causes, their pauses, and the failures that the
 * job keeps.
 *
 * The leader appends RETRY in place of END. Applying it adds a failure to the job, which
 * then waits again. The number of failures is part of the id of the next run (id.h). So
 * neither a worker nor a later leader can take an earlier result for that of this run.
 */

#include "app/store/model/codec.h"

#define JSL_RETRIES_MESSAGE_MAX 500 /* bytes of the message of a failure */

/* A failure with its message. It points into itself. */
struct jsl_failure {
	Store__Failure failure;
	char message[JSL_RETRIES_MESSAGE_MAX + 1];
};

/** True if @job shall run again after a run with @status and the result @r. */
bool jsl_retries_wanted(const Store__Job *job, uint32_t status,
			const struct jsl_result *r);

/** The time from the next failure of @job to its further run. */
uint32_t jsl_retries_pause_ms(const Store__Job *job);

/** Fills @draft with the status and the cause of that run, and returns its failure. */
Store__Failure *jsl_failure_init(struct jsl_failure *draft, uint32_t status,
				 const struct jsl_result *r);

/** The bytes of the failures of @job that count against the capacity (S15). */
uint64_t jsl_retries_cost(const Store__Job *job);

/** True if the retries and the failures of @job keep their bounds. */
bool jsl_retries_are_sound(const Store__Job *job);

#endif
