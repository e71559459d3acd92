/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_AWS_INVOKE_RESPONSE_H
#define JSL_GATEWAY_AWS_INVOKE_RESPONSE_H

/*
 * An Invoke as a part of an exchange. invoke.c reads the request and starts the call, and
 * invoke_end.c answers it.
 */

#include "app/gateway/invoke/invoker.h"
#include "app/gateway/render/outcome.h"

struct jsl_exchange;

struct jsl_exchange_invoke {
	bool wants_log; /* and may see it */
	/* The end of the call. */
	const char *error; /* X-Amz-Function-Error, a constant; NULL: it has succeeded */
	uint64_t run_us, start_us;
	struct jsl_blob *payload; /* while the worker sends the log; owned */
};

/* These answer and end @x, perhaps later. */

/** @end is not GONE. */
void jsl_aws_respond_handler(struct jsl_exchange *x,
			     const struct jsl_invocation_end *end);
void jsl_aws_respond_program(struct jsl_exchange *x, const struct jsl_outcome *o);
/** The store has refused the call of a program, or has not replied. */
void jsl_aws_respond_refused(struct jsl_exchange *x, const Store__RpcReply *reply);

#endif
