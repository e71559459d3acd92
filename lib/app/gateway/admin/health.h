/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_HEALTH_H
#define JSL_GATEWAY_ADMIN_HEALTH_H

/* The route that reports the problems of the cluster. */

#include "app/gateway/core/exchange.h"

/** GET /health */
void jsl_api_health(struct jsl_exchange *x, struct jsl_reader *r);

#endif
