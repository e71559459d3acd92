/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_JOB_EVENTS_H
#define JSL_GATEWAY_JOBS_JOB_EVENTS_H

/* Streams a stored job as Server-Sent Events. Call jsl_events_attach() first. */

#include "app/gateway/jobs/events.h"

/** Read a Last-Event-ID into @e. Returns false if no event has such an id. */
bool jsl_job_events_resume(struct jsl_events *e, const char *id);

/** Answer with the events of the job x->id: after an RPC, or from @reply on. */
void jsl_job_events_watch(struct jsl_exchange *x);
void jsl_job_events_send(struct jsl_exchange *x, const Store__RpcReply *reply);

#endif
