/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADAPTERS_JOB_BODY_H
#define JSL_GATEWAY_ADAPTERS_JOB_BODY_H

/*
 * The body of POST /jobs and PUT /functions/NAME as a request for the store. The body is
 * Java source, a form or JSON. Results and refusals are those of field_reader.h.
 */

#include "app/gateway/parse/field_reader.h"
#include "app/gateway/request.h"

/** Read @body, which came with the headers @head, into the empty @request. */
bool jsl_job_body_read(struct jsl_reader *r, const struct jsl_request *head,
		       struct jsl_bytes body, Store__Request *request);

/** Convert *@body to UTF-8 without a byte-order mark. */
bool jsl_job_body_text(struct jsl_reader *r, const struct jsl_request *head,
		       struct jsl_bytes *body);

/** Returns the packed @request (given), or NULL: it is too large for the store. */
struct jsl_blob *jsl_job_body_pack(struct jsl_reader *r, const Store__Request *request);

#endif
