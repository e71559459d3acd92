/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_JOBS_H
#define JSL_GATEWAY_JOBS_JOBS_H

/* The routes that submit, read, cancel and delete stored jobs. */

#include "app/gateway/core/exchange.h"

/** POST /jobs */
void jsl_api_submit(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /jobs/{id} */
void jsl_api_job(struct jsl_exchange *x, struct jsl_reader *r);

/** POST /jobs/{id}/cancel */
void jsl_api_cancel(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /jobs/{id}/request */
void jsl_api_request(struct jsl_exchange *x, struct jsl_reader *r);

/** DELETE /jobs/{id} */
void jsl_api_delete_job(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /jobs */
void jsl_api_list(struct jsl_exchange *x, struct jsl_reader *r);

/** POST /jobs/cancel */
void jsl_api_cancel_many(struct jsl_exchange *x, struct jsl_reader *r);

/**
 * Store @request as a job, or leave a refusal in @r. @idempotency_key may be NULL.
 * @default_retries count if neither the request nor its function has `retries`.
 */
void jsl_jobs_submit(struct jsl_exchange *x, struct jsl_reader *r,
		     const Store__Request *request, const char *idempotency_key,
		     uint32_t default_retries, jsl_exchange_fn fn);

/** The reply has the job @view: count it, and set x->id and the header Location. */
void jsl_jobs_note_stored(struct jsl_exchange *x, const Store__JobView *view);

#endif
