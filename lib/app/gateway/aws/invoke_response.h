/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_AWS_INVOKE_RESPONSE_H
#define JSL_GATEWAY_AWS_INVOKE_RESPONSE_H

/*
 * Builds the response to a synchronous Invoke from the result of a handler or a program.
 */

#include "app/gateway/core/exchange.h"
#include "app/gateway/invoke/invoker.h"

/**
 * Attach the contexts of the call and of its response. Returns false with a refusal in
 * @r.
 */
bool jsl_aws_response_attach(struct jsl_exchange *x, struct jsl_reader *r,
			     bool wants_log);

/** Call this before each attempt. Only the owner of a function sees traces and logs. */
void jsl_aws_response_set_caller(struct jsl_exchange *x, bool is_owner);

/* These respond and end @x, perhaps later. */

/** @end is not GONE. */
void jsl_aws_respond_handler(struct jsl_exchange *x,
			     const struct jsl_invocation_end *end);
void jsl_aws_respond_program(struct jsl_exchange *x, const struct jsl_outcome *o);
/** The store has refused the call of a program, or has not replied. */
void jsl_aws_respond_refused(struct jsl_exchange *x, const Store__RpcReply *reply);

#endif
