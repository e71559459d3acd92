/* SPDX-License-Identifier: BSD-2-Clause */
/* A heap of deadlines; see deadlines.h. No deadline is earlier than its parent. */

#include <errno.h>
#include <stdlib.h>

#include "request/deadlines.h"

void jsl_deadlines_deinit(struct jsl_deadlines *all)
{
	free(all->heap);
}

static void put(struct jsl_deadlines *all, size_t place, struct jsl_deadline *d)
{
	all->heap[place] = d;
	d->place = place;
}

/* Moves the gap at @place up or down until @d fits into it. */
static void settle(struct jsl_deadlines *all, size_t place, struct jsl_deadline *d)
{
	struct jsl_deadline **heap = all->heap;

	for (; place > 1 && d->at_us < heap[place / 2]->at_us; place /= 2)
		put(all, place, heap[place / 2]);
	for (size_t child; (child = 2 * place) <= all->n; place = child) {
		if (child < all->n && heap[child + 1]->at_us < heap[child]->at_us)
			child++;
		if (d->at_us <= heap[child]->at_us)
			break;
		put(all, place, heap[child]);
	}
	put(all, place, d);
}

int jsl_deadlines_add(struct jsl_deadlines *all, struct jsl_deadline *d, uint64_t at_us)
{
	if (all->n + 1 >= all->size) {
		size_t size = all->size == 0 ? 16 : 2 * all->size;
		struct jsl_deadline **heap =
			realloc(all->heap, size * sizeof(struct jsl_deadline *));

		if (heap == NULL)
			return -ENOMEM;
		all->heap = heap;
		all->size = size;
	}
	d->at_us = at_us;
	settle(all, ++all->n, d);
	return 0;
}

void jsl_deadlines_remove(struct jsl_deadlines *all, struct jsl_deadline *d)
{
	struct jsl_deadline *last;

	if (d->place == 0)
		return;
	last = all->heap[all->n--];
	if (last != d)
		settle(all, d->place, last);
	d->place = 0;
}
