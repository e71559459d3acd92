/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The Idempotency-Keys of recent requests; see idempotency.h. i->bytes is the sum of the
 * answered keys and never exceeds i->max_bytes.
 */

#include "config.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/idempotency.h"

static uint64_t cost(const struct jsl_idempotency_key *key)
{
	return sizeof(*key) + jsl_answer_bytes(key->answer);
}

static void drop(struct jsl_idempotency *i, struct jsl_idempotency_key *key)
{
	if (key->answer != NULL) {
		assert(i->bytes >= cost(key));
		i->bytes -= cost(key);
	}
	jsl_map_remove(&i->map, &key->map);
	jsl_list_remove(&key->list);
	jsl_answer_unref(key->answer);
	free(key);
}

void jsl_idempotency_init(struct jsl_idempotency *i, uint64_t max_bytes)
{
	*i = (struct jsl_idempotency){.max_bytes = max_bytes};
	jsl_map_init(&i->map, 0);
	jsl_list_init(&i->lru);
}

void jsl_idempotency_deinit(struct jsl_idempotency *i)
{
	jsl_list_foreach_safe (it, &i->lru)
		drop(i, jsl_container_of(it, struct jsl_idempotency_key, list));
	assert(i->map.count == 0 && i->bytes == 0);
	jsl_map_deinit(&i->map);
}

struct jsl_idempotency_key *jsl_idempotency_get(struct jsl_idempotency *i,
						const struct jsl_cache_key *hash)
{
	struct jsl_map_node *node = jsl_map_get(&i->map, jsl_cache_map_key(hash));
	struct jsl_idempotency_key *key;

	if (node == NULL)
		return NULL;
	key = jsl_container_of(node, struct jsl_idempotency_key, map);
	assert(memcmp(&key->hash, hash, sizeof(*hash)) == 0); /* or SHA-256 is broken */
	if (key->answer != NULL) {
		jsl_list_remove(&key->list);
		jsl_list_push_front(&i->lru, &key->list);
	}
	return key;
}

struct jsl_idempotency_key *jsl_idempotency_add(struct jsl_idempotency *i,
						const struct jsl_cache_key *hash,
						const struct jsl_cache_key *request,
						struct jsl_list *owner)
{
	struct jsl_idempotency_key *key = calloc(1, sizeof(*key));

	if (key == NULL)
		return NULL;
	if (jsl_map_put(&i->map, jsl_cache_map_key(hash), &key->map) < 0) {
		free(key);
		return NULL;
	}
	key->hash = *hash;
	key->request = *request;
	jsl_list_push_back(owner, &key->list);
	return key;
}

void jsl_idempotency_settle(struct jsl_idempotency *i, struct jsl_idempotency_key *key,
			    struct jsl_answer *answer)
{
	uint64_t bytes;

	assert(key->answer == NULL);
	if (answer == NULL || sizeof(*key) + jsl_answer_bytes(answer) > i->max_bytes) {
		drop(i, key);
		return;
	}
	jsl_list_remove(&key->list);
	key->answer = jsl_answer_ref(answer);
	bytes = cost(key);
	while (i->bytes > i->max_bytes - bytes)
		drop(i, jsl_container_of(i->lru.prev, struct jsl_idempotency_key, list));
	i->bytes += bytes;
	jsl_list_push_front(&i->lru, &key->list);
}
