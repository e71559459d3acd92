/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_CHALLENGES_H
#define JSL_GATEWAY_FUNCTIONS_CHALLENGES_H

/*
 * Several entries share one DNS name, so a certificate authority may send an HTTP-01
 * challenge to a reverse proxy that has not started it. That proxy asks its gateway,
 * which asks the gateways of all other entries at once (see challenge_fetch.h).
 */

#include "app/gateway/core/exchange.h"

/** GET /acme-challenge/TOKEN, with the headers JSL-Domain and JSL-Client. */
void jsl_api_challenge(struct jsl_exchange *x, struct jsl_reader *r);

#endif
