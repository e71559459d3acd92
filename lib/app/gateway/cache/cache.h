/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CACHE_CACHE_H
#define JSL_GATEWAY_CACHE_CACHE_H

/*
 * Responses of programs, by a hash of everything that can change them. Their bytes are
 * bounded. The ledger chooses the client that gives way, and its least recently used
 * response goes first.
 */

#include <stdint.h>

#include "app/gateway/cache/response.h"
#include "base/list.h"
#include "base/map.h"

/** SHA-256. */
struct jsl_cache_key {
	uint8_t bytes[32];
};

/** The part of @key that hash maps use. */
struct jsl_key jsl_cache_map_key(const struct jsl_cache_key *key);

struct jsl_cache {
	struct jsl_map map;
	struct jsl_list entries;
	uint64_t hits, misses;
	uint64_t generation; /* grows each time the cache is emptied */
};

void jsl_cache_init(struct jsl_cache *c);
void jsl_cache_deinit(struct jsl_cache *c);

/** The response for @key (borrowed), which becomes the most recently used; or NULL. */
struct jsl_response *jsl_cache_get(struct jsl_cache *c, const struct jsl_cache_key *key);

/**
 * Store @resp for @key, in place of an older response; takes a reference. Without memory,
 * or if @account gets no room for @resp, nothing is stored. Another charge must keep
 * @account.
 */
void jsl_cache_put(struct jsl_cache *c, const struct jsl_cache_key *key,
		   struct jsl_response *resp, struct jsl_account *account);

/** Remove the responses of @account, which another charge must keep meanwhile. */
void jsl_cache_forget(struct jsl_cache *c, const struct jsl_account *account);

/** Remove all responses. */
void jsl_cache_clear(struct jsl_cache *c);

#endif
