/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_AWS_INVOKE_H
#define JSL_GATEWAY_AWS_INVOKE_H

/* The operation Invoke of Lambda's API. */

#include "app/gateway/core/exchange.h"

/** POST /2015-03-31/functions/{name}/invocations */
void jsl_api_aws_invoke(struct jsl_exchange *x, struct jsl_reader *r);

/** The gate of Invoke. @arg: a struct jsl_route_binding. */
bool jsl_aws_gate_invoke(void *arg, const struct jsl_http_req *req,
			 struct jsl_http_pass *ret_pass);

#endif
