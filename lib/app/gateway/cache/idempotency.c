/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The Idempotency-Keys of recent requests; see idempotency.h. The charges of the answered
 * keys have their sizes, and the order of their use.
 */

#include "config.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/cache/idempotency.h"

static void drop(struct jsl_idempotency *i, struct jsl_idempotency_key *key)
{
	jsl_charge_release(&key->charge);
	jsl_map_remove(&i->map, &key->map);
	jsl_list_remove(&key->list);
	jsl_response_unref(key->response);
	free(key);
}

static void evict(void *arg, struct jsl_charge *charge)
{
	drop(arg, jsl_container_of(charge, struct jsl_idempotency_key, charge));
}

void jsl_idempotency_init(struct jsl_idempotency *i)
{
	jsl_map_init(&i->map, 0);
	jsl_list_init(&i->answered);
}

void jsl_idempotency_deinit(struct jsl_idempotency *i)
{
	jsl_list_foreach_safe (it, &i->answered)
		drop(i, jsl_container_of(it, struct jsl_idempotency_key, list));
	assert(i->map.count == 0);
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
	if (key->response != NULL)
		jsl_charge_touch(&key->charge);
	return key;
}

struct jsl_idempotency_key *jsl_idempotency_add(struct jsl_idempotency *i,
						const struct jsl_cache_key *hash,
						const struct jsl_cache_key *request,
						struct jsl_list *owner,
						struct jsl_account *account)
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
	jsl_charge_set(&key->charge, account, JSL_RESOURCE_REQUESTS, sizeof(*key));
	jsl_list_push_back(owner, &key->list);
	return key;
}

void jsl_idempotency_settle(struct jsl_idempotency *i, struct jsl_idempotency_key *key,
			    struct jsl_response *response)
{
	uint64_t bytes =
		response != NULL ? sizeof(*key) + jsl_response_bytes(response) : 0;
	struct jsl_account *account = key->charge.account;

	assert(key->response == NULL);
	if (response == NULL ||
	    !jsl_account_make_room(account, JSL_RESOURCE_IDEMPOTENCY, bytes, evict, i)) {
		drop(i, key);
		return;
	}
	key->response = jsl_response_ref(response);
	jsl_charge_set(&key->charge, account, JSL_RESOURCE_IDEMPOTENCY, bytes);
	jsl_list_remove(&key->list);
	jsl_list_push_back(&i->answered, &key->list);
}

void jsl_idempotency_mark(struct jsl_idempotency *i, const struct jsl_cache_key *hash,
			  struct jsl_account *account)
{
	struct jsl_idempotency_key *key;

	if (jsl_idempotency_get(i, hash) != NULL ||
	    !jsl_account_make_room(account, JSL_RESOURCE_IDEMPOTENCY, sizeof(*key), evict,
				   i))
		return;
	key = jsl_idempotency_add(i, hash, hash, &i->answered, account);
	if (key != NULL)
		jsl_charge_set(&key->charge, account, JSL_RESOURCE_IDEMPOTENCY,
			       sizeof(*key));
}

void jsl_idempotency_unmark(struct jsl_idempotency *i, const struct jsl_cache_key *hash)
{
	struct jsl_idempotency_key *key = jsl_idempotency_get(i, hash);

	if (key != NULL)
		drop(i, key);
}

void jsl_idempotency_forget(struct jsl_idempotency *i, const struct jsl_account *account)
{
	struct jsl_charge *charge;

	while ((charge = jsl_account_oldest(account, JSL_RESOURCE_IDEMPOTENCY)) != NULL)
		evict(i, charge);
}
