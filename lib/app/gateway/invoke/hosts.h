/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_HOSTS_H
#define JSL_GATEWAY_INVOKE_HOSTS_H

/*
 * Decides whether a host name belongs to the gateway or to a function. The configuration
 * takes precedence over the catalog, so a custom domain can take neither a name of the
 * gateway nor a name below functions-domain (S45).
 *
 * A host is given in any letter case, without a port or a final dot. The catalog counts
 * here even if it is outdated, because the web console must not appear on the host of a
 * function. Nothing here allocates memory.
 */

#include "app/gateway/core/gateway_int.h"
#include "app/gateway/parse/rules.h"

/** The key of jsl.conf that keeps @host from being a custom domain (static), or NULL. */
const char *jsl_hosts_reserved_by(const struct jsl_gateway *g, struct jsl_bytes host);

/** The jsl_http_host_fn of the gateway @arg. */
bool jsl_hosts_is_for_functions(void *arg, struct jsl_bytes host,
				enum jsl_http_host_hint hint);

/** Reads the function and the alias that @host names. Neither of them has to exist. */
bool jsl_hosts_resolve(const struct jsl_gateway *g, struct jsl_bytes host,
		       char ret_name[JSL_FIELDS_NAME_MAX + 1],
		       struct jsl_qualifier *ret_qualifier);

#endif
