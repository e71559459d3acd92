/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_ORDER_H
#define JSL_STORE_MODEL_ORDER_H

/*
 * Objects sorted by a number, in an array with free space at both ends. Jobs mostly come
 * at the back and leave at the front, which takes constant time. Unlike a tree, the array
 * also tells the rank of an object. Equal keys stay in the order of their arrival.
 */

#include <stddef.h>
#include <stdint.h>

struct jsl_order_slot {
	uint64_t key;
	void *item;
};

/* All zero: empty. */
struct jsl_order {
	struct jsl_order_slot *slots;
	size_t first, n, cap;
};

static inline void *jsl_order_at(const struct jsl_order *o, size_t rank)
{
	return o->slots[o->first + rank].item;
}

/** The key at @rank; UINT64_MAX after the last one. */
static inline uint64_t jsl_order_key(const struct jsl_order *o, size_t rank)
{
	return rank < o->n ? o->slots[o->first + rank].key : UINT64_MAX;
}

/** The number of objects with a lower key. */
size_t jsl_order_rank(const struct jsl_order *o, uint64_t key);
/** The first object with @key, or NULL. */
void *jsl_order_get(const struct jsl_order *o, uint64_t key);

/** @key is below UINT64_MAX. Returns 0 or -ENOMEM. */
int jsl_order_add(struct jsl_order *o, uint64_t key, void *item);
/** Does nothing if @item is not there under @key. */
void jsl_order_remove(struct jsl_order *o, uint64_t key, const void *item);

/** For many objects at once: push them all, then sort. Equal keys come in any order. */
int jsl_order_push(struct jsl_order *o, uint64_t key, void *item);
void jsl_order_sort(struct jsl_order *o);

/** Frees the array. The objects stay. */
void jsl_order_deinit(struct jsl_order *o);

#endif
