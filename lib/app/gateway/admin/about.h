/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_ABOUT_H
#define JSL_GATEWAY_ADMIN_ABOUT_H

/* The route that describes the cluster and the client's limits. */

#include "app/gateway/core/exchange.h"

/** GET /about */
void jsl_api_about(struct jsl_exchange *x, struct jsl_reader *r);

#endif
