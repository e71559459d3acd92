/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_DEPLOY_H
#define JSL_GATEWAY_FUNCTIONS_DEPLOY_H

/*
 * The routes that deploy and update a function. Both take two steps:
 *
 *  1. A run opens the archive and the jars, compiles the sources, and finds the handler.
 *     Of support without a solution, it checks only the syntax. It compiles a checker.
 *  2. The leader stores the function, after a rollout for a handler or a server (S40).
 *
 * If no rollout is possible, as with older nodes, the gateway instead has the function
 * started once in a job slot, and then stored.
 */

#include "app/gateway/core/exchange.h"

/** PUT /functions/{name} */
void jsl_api_put_function(struct jsl_exchange *x, struct jsl_reader *r);

/** PATCH /functions/{name} */
void jsl_api_patch_function(struct jsl_exchange *x, struct jsl_reader *r);

#endif
