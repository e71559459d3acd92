/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CORE_AUTH_H
#define JSL_GATEWAY_CORE_AUTH_H

/*
 * Authenticates clients by their API keys, using the gateway's copy of the key list. A
 * secret has 258 random bits, so a plain SHA-256 protects it. Only that hash is sent to
 * other nodes.
 */

#include "app/gateway/core/gateway_int.h"

#define JSL_AUTH_SECRET_LEN 47 /* "jsl_" and 43 characters */

/** Generate a @secret, without a final null byte, and its @hash. False on failure. */
bool jsl_auth_generate_secret(char secret[JSL_AUTH_SECRET_LEN],
			      uint8_t hash[JSL_STORE_HASH_LEN]);

/** The highest limits for the client of @req. 0: no bound but that of the field. */
Store__Limits jsl_auth_limits(const struct jsl_gateway *g,
			      const struct jsl_http_req *req);

/** The client's key (borrowed). NULL: an administrator, or the key was just deleted. */
const Store__ApiKey *jsl_auth_key(const struct jsl_gateway *g,
				  const struct jsl_http_req *req);

/** A jsl_http_key_fn; @arg: the gateway. */
int jsl_auth_check_secret(void *arg, struct jsl_bytes bearer,
			  uint8_t ret_hash[JSL_HTTP_KEY_LEN]);

/** A jsl_http_has_key_fn; @arg: the gateway. */
bool jsl_auth_has_key(void *arg, const uint8_t hash[JSL_HTTP_KEY_LEN]);

/** True if a part of @text has the form of a key's secret. */
bool jsl_auth_contains_secret(struct jsl_bytes text);

/** A jsl_http_bound_fn that logs the name of the key; @arg: the gateway. */
void jsl_auth_log_limit(void *arg, const uint8_t hash[JSL_HTTP_KEY_LEN],
			enum jsl_resource resource);

#endif
