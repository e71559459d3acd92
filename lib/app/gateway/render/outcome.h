/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_RENDER_OUTCOME_H
#define JSL_GATEWAY_RENDER_OUTCOME_H

/*
 * How a job ended, whether the queue or the store reports it. An outcome always has a
 * result: if the cluster ended the job and not the program, the message says why.
 */

#include <jsl/job.h>
#include <jsl/queue.h>

#include "app/store/model/codec.h"

#define JSL_OUTCOME_ID_MAX	(2 * JSL_STORE_ID_LEN + 1)
#define JSL_OUTCOME_MESSAGE_MAX 256

/** Where and when a job was started. A zero means unknown. */
struct jsl_execution {
	bool ran; /* the result is that of a worker */
	uint64_t worker, epoch;
	uint32_t attempts;
	uint64_t queued_us;
};

struct jsl_execution jsl_execution_of(const Store__Run *run);

/** It points into itself: do not copy it. */
struct jsl_outcome {
	char id[JSL_OUTCOME_ID_MAX]; /* of the job, in hex */
	uint32_t status;	     /* an enum jsl_status or enum jsl_store_status */
	struct jsl_execution execution;
	struct jsl_result result;
	uint32_t retry_after_s;	    /* of a job that the queue refused; else 0 */
	const Store__JobView *view; /* borrowed; NULL if the queue reports the job */
	struct jsl_result *decoded; /* owned: the memory of the result, or NULL */
	char message[JSL_OUTCOME_MESSAGE_MAX];
};

/** The outcome of @job, whose last message is @end. */
void jsl_outcome_of_queue(struct jsl_outcome *o, struct jsl_queue_id job,
			  const struct jsl_queue_message *end);

/** The outcome of @run, a case or the whole of @view. Before its end it has no result. */
void jsl_outcome_of_store(struct jsl_outcome *o, const Store__JobView *view,
			  const Store__Run *run);

void jsl_outcome_deinit(struct jsl_outcome *o);

/** Whether the job has run and ended, so that the times of its result count. */
bool jsl_outcome_has_times(const struct jsl_outcome *o);

/** The HTTP status that stands for @status. From 500 on, the cluster has failed. */
int jsl_outcome_code(uint32_t status);

/** Whether the program itself causes this outcome, in every run. */
bool jsl_outcome_is_cacheable(const struct jsl_outcome *o);

/** Whether a repeated request gets this outcome, too, and no new run. */
bool jsl_outcome_is_final(const struct jsl_outcome *o);

#endif
