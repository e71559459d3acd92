/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_DOMAINS_H
#define JSL_GATEWAY_FUNCTIONS_DOMAINS_H

/*
 * Custom domains in the API: the checks that only a gateway can make, and the route with
 * which a reverse proxy decides whether to obtain a certificate.
 */

#include "app/gateway/core/exchange.h"

/** Checks the @domains of a deployment, which may be NULL. False: @r has a refusal. */
bool jsl_function_check_domains(const struct jsl_gateway *g, struct jsl_reader *r,
				const Store__Texts *domains);

/** Appends a warning for each domain of @view that does not reach the function. */
void jsl_function_warn_of_domains(const struct jsl_gateway *g,
				  const Store__FunctionView *view, json_t **warnings);

/** GET /known-host?domain=HOST */
void jsl_api_known_host(struct jsl_exchange *x, struct jsl_reader *r);

#endif
