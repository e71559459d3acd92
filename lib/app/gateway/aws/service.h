/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_AWS_SERVICE_H
#define JSL_GATEWAY_AWS_SERVICE_H

/*
 * The parts that all routes of Lambda's API share: the function that a request names, and
 * errors in the form of AWS.
 *
 * A client sends its key or token as its session token. The gateway ignores the
 * signature, because it has only the hashes of secrets.
 */

#include "app/gateway/aws/names.h"
#include "app/gateway/core/exchange.h"
#include "app/http/call.h"

#define JSL_AWS_TOKEN_HEADER "X-Amz-Security-Token"
#define JSL_AWS_ID_HEADER    "x-amzn-RequestId"

/** As jsl_aws_name_parse(), for the path and the query of @req. */
const struct jsl_http_pass *jsl_aws_read_name(const struct jsl_http_req *req,
					      struct jsl_aws_name *ret_name);

/** Give @x a request id, and put it into the answer. */
void jsl_aws_set_id(struct jsl_exchange *x);

/** Replace x->name, which is any spelling of @name, and set x->qualifier. */
void jsl_aws_set_function(struct jsl_exchange *x, const char *name,
			  const struct jsl_qualifier *qualifier);

/** The errors and the credential header of Lambda's API. */
extern const struct jsl_dialect jsl_dialect_aws;

/** Answer with the error @type. */
void jsl_aws_refuse_as(struct jsl_http_req *req, int status, const char *type,
		       const char *detail);

/** Refuses every other operation before its body, which may be a large package. */
bool jsl_aws_gate_others(void *arg, const struct jsl_http_req *req,
			 struct jsl_http_pass *ret_pass);

#endif
