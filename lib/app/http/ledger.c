/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The accounts of clients; see ledger.h. The amounts of an account are the sums of its
 * charges, and a total is the sum over the accounts.
 */

#include "config.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "app/http/ledger.h"
#include "base/util.h"

#define RESERVE_PART 16 /* of a capacity */
#define LEFT_PART    8	/* of its room, which a key leaves to the next one */

/* ---- accounts ---- */

static void open_account(struct jsl_ledger *l, struct jsl_account *a)
{
	a->ledger = l;
	for (size_t i = 0; i < JSL_RESOURCES; i++)
		jsl_list_init(&a->charges[i]);
	jsl_list_push_back(&l->accounts, &a->list);
}

void jsl_ledger_init(struct jsl_ledger *l)
{
	*l = (struct jsl_ledger){0};
	jsl_list_init(&l->accounts);
	jsl_map_init(&l->by_key, 0); /* no client chooses its key */
	open_account(l, &l->strangers);
	open_account(l, &l->admins);
}

void jsl_ledger_deinit(struct jsl_ledger *l)
{
	assert(l->by_key.count == 0);
	assert(l->strangers.n_charges == 0 && l->admins.n_charges == 0);
	jsl_map_deinit(&l->by_key);
}

struct jsl_account *jsl_ledger_account(struct jsl_ledger *l,
				       const uint8_t key[JSL_LEDGER_KEY_LEN])
{
	struct jsl_key id = jsl_key_bytes(key);
	struct jsl_map_node *n = jsl_map_get(&l->by_key, id);
	struct jsl_account *a;

	if (n != NULL)
		return jsl_container_of(n, struct jsl_account, by_key);
	a = calloc(1, sizeof(*a));
	if (a == NULL || jsl_map_put(&l->by_key, id, &a->by_key) < 0) {
		free(a);
		return NULL;
	}
	a->is_key = true;
	memcpy(a->key, key, sizeof(a->key));
	open_account(l, a);
	return a;
}

/* ---- charges ---- */

void jsl_charge_release(struct jsl_charge *c)
{
	struct jsl_account *a = c->account;

	if (a == NULL)
		return;
	assert(a->n_charges > 0 && a->held[c->resource] >= c->amount);
	a->held[c->resource] -= c->amount;
	a->ledger->total[c->resource] -= c->amount;
	if (c->amount > 0)
		jsl_list_remove(&c->list);
	*c = (struct jsl_charge){0};
	if (--a->n_charges > 0 || !a->is_key)
		return;
	jsl_map_remove(&a->ledger->by_key, &a->by_key);
	jsl_list_remove(&a->list);
	free(a);
}

void jsl_charge_set(struct jsl_charge *c, struct jsl_account *a,
		    enum jsl_resource resource, uint64_t amount)
{
	a->n_charges++; /* first, because @c may be its only charge */
	jsl_charge_release(c);
	c->account = a;
	c->resource = resource;
	c->amount = amount;
	a->held[resource] += amount;
	a->ledger->total[resource] += amount;
	if (amount > 0)
		jsl_list_push_back(&a->charges[resource], &c->list);
}

void jsl_charge_touch(struct jsl_charge *c)
{
	jsl_list_remove(&c->list);
	jsl_list_push_back(&c->account->charges[c->resource], &c->list);
}

/* ---- bounds ---- */

/* It is rounded up, but a capacity of 1 is open to keys. */
uint64_t jsl_ledger_reserve(const struct jsl_ledger *l, enum jsl_resource resource)
{
	uint64_t capacity = l->capacity[resource];

	return capacity > 1 ? (capacity - 1) / RESERVE_PART + 1 : 0;
}

static bool is_of_calls(enum jsl_resource resource)
{
	return (resource >= JSL_RESOURCE_CALLS && resource <= JSL_RESOURCE_STREAMS) ||
	       resource == JSL_RESOURCE_WINDOWS;
}

uint64_t jsl_account_bound(const struct jsl_account *a, enum jsl_resource resource)
{
	const struct jsl_ledger *l = a->ledger;
	uint64_t others = l->total[resource] - a->held[resource], room;

	if (!a->is_key && !is_of_calls(resource))
		return UINT64_MAX;
	room = l->capacity[resource];
	if (a == &l->admins)
		return room - jsl_min(room, others);
	room -= jsl_ledger_reserve(l, resource);
	room -= jsl_min(room, others);
	return room - room / LEFT_PART;
}

/* ---- taking back ---- */

struct jsl_charge *jsl_account_oldest(const struct jsl_account *a,
				      enum jsl_resource resource)
{
	struct jsl_list *first = jsl_list_first(&a->charges[resource]);

	return first != NULL ? jsl_container_of(first, struct jsl_charge, list) : NULL;
}

/* The reserve counts as empty. */
static uint64_t weight(const struct jsl_account *a, enum jsl_resource resource)
{
	bool is_reserve = a == &a->ledger->admins &&
			  a->held[resource] <= jsl_ledger_reserve(a->ledger, resource);

	return is_reserve ? 0 : a->held[resource];
}

static struct jsl_account *largest(struct jsl_ledger *l, enum jsl_resource resource)
{
	struct jsl_account *found = &l->admins;

	jsl_list_foreach (it, &l->accounts) {
		struct jsl_account *a = jsl_container_of(it, struct jsl_account, list);

		if (weight(a, resource) > weight(found, resource))
			found = a;
	}
	return found;
}

struct jsl_charge *jsl_ledger_victim(struct jsl_ledger *l, enum jsl_resource resource)
{
	return jsl_account_oldest(largest(l, resource), resource);
}

/*
 * The weight with which @a competes for @amount more. Administrators always win their
 * reserve. So does a key its first charge of up to that size, however small the others
 * are.
 */
static uint64_t claim(const struct jsl_account *a, enum jsl_resource resource,
		      uint64_t amount)
{
	uint64_t wanted = a->held[resource] + amount;
	bool is_favoured = a == &a->ledger->admins || a->held[resource] == 0;

	return is_favoured && wanted <= jsl_ledger_reserve(a->ledger, resource) ? 0
										: wanted;
}

bool jsl_account_make_room(struct jsl_account *a, enum jsl_resource resource,
			   uint64_t amount,
			   void (*evict)(void *arg, struct jsl_charge *c), void *arg)
{
	struct jsl_ledger *l = a->ledger;

	if (amount > l->capacity[resource])
		return false;
	while (l->total[resource] > l->capacity[resource] - amount) {
		const struct jsl_account *other = largest(l, resource);
		bool wins = weight(other, resource) > claim(a, resource, amount);
		struct jsl_charge *victim =
			jsl_account_oldest(wins ? other : a, resource);

		if (victim == NULL)
			return false;
		evict(arg, victim);
	}
	return true;
}
