/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_PROJECT_H
#define JSL_GATEWAY_FUNCTIONS_PROJECT_H

/*
 * Turns a jsl.json into the request of a deployment, for the Maven plugin and the web
 * console. They only have to find and upload the files. Nothing is stored here.
 */

#include "app/gateway/core/exchange.h"

/** The query parameters, for a Functions__ProjectParameters. */
extern const struct jsl_field jsl_fields_project[];

/** POST /project */
void jsl_api_project(struct jsl_exchange *x, struct jsl_reader *r);

#endif
