/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_HISTORY_H
#define JSL_GATEWAY_ADMIN_HISTORY_H

/* The routes that return the recent load of the cluster or of one function. */

#include "app/gateway/core/exchange.h"

/** GET /history */
void jsl_api_history(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /functions/{name}/history */
void jsl_api_function_history(struct jsl_exchange *x, struct jsl_reader *r);

#endif
