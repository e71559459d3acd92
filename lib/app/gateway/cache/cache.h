/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CACHE_CACHE_H
#define JSL_GATEWAY_CACHE_CACHE_H

/*
 * Answers of programs, by a hash of everything that can change them. Their bytes are
 * bounded. The ledger chooses the client that gives way, and its least recently used
 * answer goes first.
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

/** The answer for @key (borrowed), which becomes the most recently used; or NULL. */
struct jsl_answer *jsl_cache_get(struct jsl_cache *c, const struct jsl_cache_key *key);

/**
 * Store @a for @key, in place of an older answer; takes a reference. Without memory, or
 * if @account gets no room for @a, nothing is stored. Another charge must keep @account.
 */
void jsl_cache_put(struct jsl_cache *c, const struct jsl_cache_key *key,
		   struct jsl_answer *a, struct jsl_account *account);

/** Remove the answers of @account, which another charge must keep meanwhile. */
void jsl_cache_forget(struct jsl_cache *c, const struct jsl_account *account);

/** Remove all answers. */
void jsl_cache_clear(struct jsl_cache *c);

#endif
