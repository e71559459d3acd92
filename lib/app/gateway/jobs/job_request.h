/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_JOB_REQUEST_H
#define JSL_GATEWAY_JOBS_JOB_REQUEST_H

/*
 * Reads the request of a job, a run or a deployment, and checks it against the client's
 * limits and the workers' JDKs. On failure, these functions return false with a refusal
 * in @r.
 */

#include "app/gateway/core/exchange.h"

/**
 * Fills @request from the body and the headers, and bounds its limits. For a body with
 * jars it first returns false without a refusal: see files/attachments.h.
 */
bool jsl_job_request_read(struct jsl_exchange *x, struct jsl_reader *r,
			  Store__Request *request);

#endif
