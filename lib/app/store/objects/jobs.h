/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_JOBS_H
#define JSL_STORE_OBJECTS_JOBS_H

/*
 * Jobs as stored objects, with their requests and the results of their runs.
 *
 * S13. A job gets the next end sequence number, end_seq, when it ends. The state also has
 * the highest end_seq of a job that has expired or was evicted.
 */

#include "app/store/objects/kind.h"

extern const struct jsl_object_kind jsl_job_kind;

/** The bytes that count against the capacity. @results is NULL for a new job. */
uint64_t jsl_state_job_cost(const Store__Job *job, size_t request_len,
			    struct jsl_blob *const *results);

/** True if the state has a job with the id or the Idempotency-Key of @job (S1). */
bool jsl_state_is_repeat(const struct jsl_state *st, const Store__Job *job,
			 ProtobufCBinaryData request,
			 struct jsl_state_effect *ret_effect);

/** Notes whether the leader's outbox has a DELETE of the ended job @stored. */
void jsl_state_set_pending_delete(struct jsl_state *st, struct jsl_state_job *stored,
				  bool pending);

#endif
