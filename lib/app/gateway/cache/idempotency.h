/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CACHE_IDEMPOTENCY_H
#define JSL_GATEWAY_CACHE_IDEMPOTENCY_H

/*
 * The Idempotency-Keys of recent requests, with their responses. A client that repeats a
 * request with the same key gets the same response, even after a failure or a change of
 * the leader.
 *
 * Answered keys are bounded by bytes, and give way as in the cache. A key without an
 * response belongs to a job in flight, and counts as a waiting request of its client.
 */

#include <stdint.h>

#include "app/gateway/cache/cache.h"
#include "base/list.h"
#include "base/map.h"

struct jsl_idempotency_key {
	struct jsl_map_node map;
	struct jsl_list list;	       /* the owner's until the response is set */
	struct jsl_cache_key hash;     /* of the header */
	struct jsl_cache_key request;  /* hash of the request that it came with */
	struct jsl_response *response; /* owned; NULL while the job runs */
	struct jsl_charge charge;
};

struct jsl_idempotency {
	struct jsl_map map;
	struct jsl_list answered;
};

void jsl_idempotency_init(struct jsl_idempotency *i);

/** Every key must have its response. */
void jsl_idempotency_deinit(struct jsl_idempotency *i);

/** The key with @hash (borrowed), which becomes the most recently used; or NULL. */
struct jsl_idempotency_key *jsl_idempotency_get(struct jsl_idempotency *i,
						const struct jsl_cache_key *hash);

/**
 * Add a key that is not in @i yet. It is on the list @owner until its response is set.
 *
 * Returns it (borrowed), or NULL without memory.
 */
struct jsl_idempotency_key *jsl_idempotency_add(struct jsl_idempotency *i,
						const struct jsl_cache_key *hash,
						const struct jsl_cache_key *request,
						struct jsl_list *owner,
						struct jsl_account *account);

/**
 * Set the response of @key; takes a reference. NULL, or a response for which its client
 * gets no room, removes the key.
 */
void jsl_idempotency_settle(struct jsl_idempotency *i, struct jsl_idempotency_key *key,
			    struct jsl_response *response);

/**
 * Add a marker: a key that counts as answered, but has no response. This does nothing if
 * @hash is known, or if there is no room.
 */
void jsl_idempotency_mark(struct jsl_idempotency *i, const struct jsl_cache_key *hash,
			  struct jsl_account *account);

/** Remove the marker @hash, unless it has been evicted. */
void jsl_idempotency_unmark(struct jsl_idempotency *i, const struct jsl_cache_key *hash);

/** Remove the answered keys of @account, which another charge must keep meanwhile. */
void jsl_idempotency_forget(struct jsl_idempotency *i, const struct jsl_account *account);

#endif
