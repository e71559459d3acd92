/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CACHE_HASH_H
#define JSL_GATEWAY_CACHE_HASH_H

/*
 * The hashes by which the gateway recognises a request and an Idempotency-Key. Both
 * include the key @client, or NULL for an administrator. So clients share nothing, and a
 * client with new limits starts afresh. Each function returns false without memory.
 */

#include <openssl/evp.h>

#include "app/gateway/cache/cache.h"
#include "app/store/model/codec.h"

/** Hash every field of @request, and the @kind of its run. */
bool jsl_hash_request(EVP_MD_CTX *ctx, const Store__ApiKey *client, const char *kind,
		      const Store__Request *request, struct jsl_cache_key *ret_hash);

bool jsl_hash_idempotency_key(EVP_MD_CTX *ctx, const Store__ApiKey *client,
			      const char *value, struct jsl_cache_key *ret_hash);

/** The hash of a call of @function, which the @texts up to a NULL identify. */
bool jsl_hash_call(EVP_MD_CTX *ctx, uint64_t client, struct jsl_key function,
		   const char *const *texts, struct jsl_cache_key *ret_hash);

#endif
