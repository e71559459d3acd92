/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_FUNCTIONS_NAMED_FUNCTION_H
#define JSL_GATEWAY_FUNCTIONS_NAMED_FUNCTION_H

/*
 * Parses and looks up the function, and its version or alias, that the path of a request
 * names.
 */

#include "app/gateway/core/exchange.h"

/** Cuts the qualifier off x->name, which must name a function. */
bool jsl_named_function_parse(struct jsl_exchange *x, struct jsl_reader *r,
			      bool with_version);

/** Ask the store for all versions of that function, as jsl_exchange_rpc() does. */
void jsl_named_function_fetch(struct jsl_exchange *x, jsl_exchange_fn fn);

/** The version in its @reply that x->qualifier selects (borrowed). */
const Store__FunctionView *jsl_named_function_view(const struct jsl_exchange *x,
						   const Store__RpcReply *reply);

/** Whether the client of @x is the owner of @e or an administrator. */
bool jsl_named_function_is_own(const struct jsl_exchange *x, const Store__Endpoint *e);

/**
 * That version in the catalog (borrowed), if the client is its owner or an administrator.
 * Otherwise this refuses to @verb the function's @what, may end @x, and returns NULL.
 */
const Store__Endpoint *jsl_named_function_for_owner(struct jsl_exchange *x,
						    struct jsl_reader *r,
						    const char *verb, const char *what);

/** Likewise, for a client that wants to read @what. */
static inline const Store__Endpoint *jsl_named_function_if_owner(struct jsl_exchange *x,
								 struct jsl_reader *r,
								 const char *what)
{
	return jsl_named_function_for_owner(x, r, "read", what);
}

#endif
