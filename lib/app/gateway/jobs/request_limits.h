/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_JOBS_REQUEST_LIMITS_H
#define JSL_GATEWAY_JOBS_REQUEST_LIMITS_H

/*
 * Checks the limits in a request against the configuration and the client's API key. On
 * failure, these functions return false with a refusal in @r.
 */

#include "app/gateway/core/exchange.h"

/**
 * For a job or a function, with its cases. Lowers or refuses high limits, as the route
 * says. Marks the limits of a function that only an application can have (S39).
 */
bool jsl_request_limits_check(struct jsl_exchange *x, struct jsl_reader *r,
			      Store__Request *request);

/** For the @limits of an API key, which may be NULL. */
bool jsl_request_limits_check_key(struct jsl_exchange *x, struct jsl_reader *r,
				  const Store__Limits *limits);

#endif
