/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_FUNCTION_COUNTS_H
#define JSL_GATEWAY_FUNCTIONS_FUNCTION_COUNTS_H

/* The responses that include instance counts, which only the workers know. */

#include "app/gateway/core/exchange.h"

/** Respond with @function (taken) and the counts of x->name. This ends @x. */
void jsl_function_counts_respond(struct jsl_exchange *x, json_t *function);

/** The handler of GET /metrics; @arg: the gateway. */
void jsl_api_metrics(void *arg, struct jsl_http_req *req);

/** GET /instances */
void jsl_api_instance_counts(struct jsl_exchange *x, struct jsl_reader *r);

#endif
