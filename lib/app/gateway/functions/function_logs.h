/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_FUNCTION_LOGS_H
#define JSL_GATEWAY_FUNCTIONS_FUNCTION_LOGS_H

/* The route that returns the recent output of a function. */

#include "app/gateway/core/exchange.h"
#include "app/gateway/parse/fields.h"

/** The query parameters, for a Functions__LogsParameters. */
extern const struct jsl_field jsl_fields_logs[];

/** GET /functions/{name}/logs */
void jsl_api_function_logs(struct jsl_exchange *x, struct jsl_reader *r);

#endif
