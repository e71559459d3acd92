/* SPDX-License-Identifier: BSD-2-Clause */
/* Objects sorted by a number; see order.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/store/model/order.h"

size_t jsl_order_rank(const struct jsl_order *o, uint64_t key)
{
	size_t low = 0, high = o->n;

	/* Most keys are counters or times, so a new key is usually the highest. */
	if (o->n > 0 && jsl_order_key(o, o->n - 1) < key)
		return o->n;
	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (jsl_order_key(o, middle) < key)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

void *jsl_order_get(const struct jsl_order *o, uint64_t key)
{
	size_t rank = jsl_order_rank(o, key);

	return rank < o->n && jsl_order_key(o, rank) == key ? jsl_order_at(o, rank)
							    : NULL;
}

int jsl_order_push(struct jsl_order *o, uint64_t key, void *item)
{
	if (o->first + o->n == o->cap) {
		size_t cap = 2 * o->n + 4;
		struct jsl_order_slot *slots = malloc(cap * sizeof(*slots));

		if (slots == NULL)
			return -ENOMEM;
		if (o->n > 0)
			memcpy(slots, o->slots + o->first, o->n * sizeof(*slots));
		free(o->slots);
		*o = (struct jsl_order){.slots = slots, .n = o->n, .cap = cap};
	}
	o->slots[o->first + o->n++] = (struct jsl_order_slot){key, item};
	return 0;
}

int jsl_order_add(struct jsl_order *o, uint64_t key, void *item)
{
	size_t rank = jsl_order_rank(o, key + 1), after = o->n - rank;
	struct jsl_order_slot *at;
	int r = jsl_order_push(o, key, item);

	if (r < 0)
		return r;
	at = o->slots + o->first + rank;
	memmove(at + 1, at, after * sizeof(*at));
	*at = (struct jsl_order_slot){key, item};
	return 0;
}

void jsl_order_remove(struct jsl_order *o, uint64_t key, const void *item)
{
	size_t rank = jsl_order_rank(o, key);
	struct jsl_order_slot *front;

	while (rank < o->n && jsl_order_key(o, rank) == key &&
	       jsl_order_at(o, rank) != item)
		rank++;
	if (rank == o->n || jsl_order_key(o, rank) != key)
		return;
	front = o->slots + o->first;
	if (--o->n == 0) {
		jsl_order_deinit(o);
	} else if (rank <= o->n / 2) {
		memmove(front + 1, front, rank * sizeof(*front));
		o->first++;
	} else {
		memmove(front + rank, front + rank + 1, (o->n - rank) * sizeof(*front));
	}
}

static int compare(const void *a, const void *b)
{
	const struct jsl_order_slot *x = a, *y = b;

	return x->key < y->key ? -1 : x->key > y->key;
}

void jsl_order_sort(struct jsl_order *o)
{
	if (o->n > 0)
		qsort(o->slots + o->first, o->n, sizeof(*o->slots), compare);
}

void jsl_order_deinit(struct jsl_order *o)
{
	free(o->slots);
	*o = (struct jsl_order){0};
}
