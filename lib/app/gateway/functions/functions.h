/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_FUNCTIONS_H
#define JSL_GATEWAY_FUNCTIONS_FUNCTIONS_H

/* The routes that deploy, call, list and delete functions. */

#include "app/gateway/core/exchange.h"

/** PUT /functions/{name} */
void jsl_api_put_function(struct jsl_exchange *x, struct jsl_reader *r);

/** POST /functions/{name} */
void jsl_api_post_function(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /functions */
void jsl_api_functions(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /functions/{name} */
void jsl_api_function(struct jsl_exchange *x, struct jsl_reader *r);

/** DELETE /functions/{name} */
void jsl_api_delete_function(struct jsl_exchange *x, struct jsl_reader *r);

#endif
