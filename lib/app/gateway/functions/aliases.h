/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_ALIASES_H
#define JSL_GATEWAY_FUNCTIONS_ALIASES_H

/* The routes that manage the aliases of a function. */

#include "app/gateway/core/exchange.h"

/** GET /functions/{name}/aliases */
void jsl_api_aliases(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /functions/{name}/aliases/{alias} */
void jsl_api_alias(struct jsl_exchange *x, struct jsl_reader *r);

/** PUT /functions/{name}/aliases/{alias} */
void jsl_api_put_alias(struct jsl_exchange *x, struct jsl_reader *r);

/** DELETE /functions/{name}/aliases/{alias} */
void jsl_api_delete_alias(struct jsl_exchange *x, struct jsl_reader *r);

#endif
