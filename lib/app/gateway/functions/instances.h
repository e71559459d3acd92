/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_INSTANCES_H
#define JSL_GATEWAY_FUNCTIONS_INSTANCES_H

/* The routes that list the instances of a function, and dump their threads. */

#include "app/gateway/core/exchange.h"
#include "app/gateway/parse/fields.h"

/** The query parameters, for a Functions__ThreadsParameters. */
extern const struct jsl_field jsl_fields_threads[];

/** GET /functions/{name}/instances */
void jsl_api_function_instances(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /functions/{name}/threads */
void jsl_api_function_threads(struct jsl_exchange *x, struct jsl_reader *r);

#endif
