/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PISTON_PISTON_H
#define JSL_GATEWAY_PISTON_PISTON_H

/* The routes that are compatible with Piston's API. */

#include "app/gateway/core/exchange.h"

/** GET /api/v2/runtimes */
void jsl_api_runtimes(struct jsl_exchange *x, struct jsl_reader *r);

/** POST /api/v2/execute */
void jsl_api_execute(struct jsl_exchange *x, struct jsl_reader *r);

/** Errors as {"message"}. As in Piston, a final "/" and "Bearer" are optional. */
extern const struct jsl_dialect jsl_dialect_piston;

#endif
