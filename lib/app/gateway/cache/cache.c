/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The cache; see cache.h. The charges of the entries have their sizes, and the order of
 * their use.
 */

#include "config.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/cache/cache.h"

struct entry {
	struct jsl_map_node map;
	struct jsl_list list;
	struct jsl_cache_key key;
	struct jsl_response *response;
	struct jsl_charge charge;
};

struct jsl_key jsl_cache_map_key(const struct jsl_cache_key *key)
{
	struct jsl_key k;

	memcpy(&k.hi, key->bytes, sizeof(k.hi));
	memcpy(&k.lo, key->bytes + sizeof(k.hi), sizeof(k.lo));
	return k;
}

void jsl_cache_init(struct jsl_cache *c)
{
	*c = (struct jsl_cache){0};
	jsl_map_init(&c->map, 0);
	jsl_list_init(&c->entries);
}

static void drop(struct jsl_cache *c, struct entry *e)
{
	jsl_charge_release(&e->charge);
	jsl_map_remove(&c->map, &e->map);
	jsl_list_remove(&e->list);
	jsl_response_unref(e->response);
	free(e);
}

static void evict(void *arg, struct jsl_charge *charge)
{
	drop(arg, jsl_container_of(charge, struct entry, charge));
}

void jsl_cache_forget(struct jsl_cache *c, const struct jsl_account *account)
{
	struct jsl_charge *charge;

	while ((charge = jsl_account_oldest(account, JSL_RESOURCE_CACHE)) != NULL)
		evict(c, charge);
}

void jsl_cache_clear(struct jsl_cache *c)
{
	jsl_list_foreach_safe (it, &c->entries)
		drop(c, jsl_container_of(it, struct entry, list));
	assert(c->map.count == 0);
	c->generation++;
}

void jsl_cache_deinit(struct jsl_cache *c)
{
	jsl_cache_clear(c);
	jsl_map_deinit(&c->map);
}

/* The entry at the place of @key. It may belong to another key with the same map key. */
static struct entry *find(struct jsl_cache *c, const struct jsl_cache_key *key)
{
	struct jsl_map_node *n = jsl_map_get(&c->map, jsl_cache_map_key(key));

	return n != NULL ? jsl_container_of(n, struct entry, map) : NULL;
}

struct jsl_response *jsl_cache_get(struct jsl_cache *c, const struct jsl_cache_key *key)
{
	struct entry *e = find(c, key);

	if (e == NULL || memcmp(&e->key, key, sizeof(*key)) != 0) {
		c->misses++;
		return NULL;
	}
	c->hits++;
	jsl_charge_touch(&e->charge);
	return e->response;
}

void jsl_cache_put(struct jsl_cache *c, const struct jsl_cache_key *key,
		   struct jsl_response *resp, struct jsl_account *account)
{
	uint64_t bytes = sizeof(struct entry) + jsl_response_bytes(resp);
	struct entry *e = find(c, key);

	if (e != NULL)
		drop(c, e);
	if (!jsl_account_make_room(account, JSL_RESOURCE_CACHE, bytes, evict, c))
		return;
	e = calloc(1, sizeof(*e));
	if (e == NULL)
		return;
	if (jsl_map_put(&c->map, jsl_cache_map_key(key), &e->map) < 0) {
		free(e);
		return;
	}
	e->key = *key;
	e->response = jsl_response_ref(resp);
	jsl_charge_set(&e->charge, account, JSL_RESOURCE_CACHE, bytes);
	jsl_list_push_back(&c->entries, &e->list);
}
