/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_RESULTS_H
#define JSL_GATEWAY_FUNCTIONS_RESULTS_H

/* The routes that return and regrade the students' results for a task. */

#include "app/gateway/core/exchange.h"

/** GET /functions/{name}/results */
void jsl_api_results(struct jsl_exchange *x, struct jsl_reader *r);
/** POST /functions/{name}/regrade */
void jsl_api_regrade(struct jsl_exchange *x, struct jsl_reader *r);

#endif
