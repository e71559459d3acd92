/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_HTTP_CALL_H
#define JSL_GATEWAY_INVOKE_HTTP_CALL_H

/* The route that calls a function with a plain HTTP request. */

#include "app/gateway/core/exchange.h"

/** Any method on /fn/{name} */
void jsl_api_fn(struct jsl_exchange *x, struct jsl_reader *r);

#endif
