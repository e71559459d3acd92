/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_FUNCTIONS_H
#define JSL_GATEWAY_FUNCTIONS_FUNCTIONS_H

/* The routes that call, list and delete functions. */

#include "app/gateway/core/exchange.h"

/** The function x->name with the places where it answers, and with its grants (given). */
json_t *jsl_function_describe(const struct jsl_exchange *x,
			      const Store__FunctionView *view);

/** The 502 or 504 for a run of a function that has failed (given), or NULL. */
struct jsl_response *jsl_function_render_failure(const struct jsl_outcome *o);

/** POST /functions/{name} */
void jsl_api_post_function(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /functions */
void jsl_api_functions(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /functions/{name} */
void jsl_api_function(struct jsl_exchange *x, struct jsl_reader *r);

/** DELETE /functions/{name} */
void jsl_api_delete_function(struct jsl_exchange *x, struct jsl_reader *r);

#endif
