/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_INSTANCES_H
#define JSL_GATEWAY_FUNCTIONS_INSTANCES_H

/* The routes that list the instances of a function, and dump their threads. */

#include "app/gateway/functions/worker_query.h"
#include "app/gateway/parse/fields.h"

#define JSL_INSTANCES_ID_RULE "an ID that jsl-client instances lists, such as 2-17"

bool jsl_instances_is_id(const char *text);

/**
 * Completes @opts with the function of @x and with @instance, which may be NULL, and
 * sends the query if the client is the owner or an administrator.
 */
void jsl_instances_ask(struct jsl_exchange *x, struct jsl_reader *r,
		       struct jsl_worker_query_opts opts, const char *instance);

/** Responds with 404, and ends @x. */
void jsl_instances_refuse_unknown(struct jsl_exchange *x, const char *id);

/** The query parameters, for a Functions__ThreadsParameters. */
extern const struct jsl_field jsl_fields_threads[];

/** GET /functions/{name}/instances */
void jsl_api_function_instances(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /functions/{name}/threads */
void jsl_api_function_threads(struct jsl_exchange *x, struct jsl_reader *r);

#endif
