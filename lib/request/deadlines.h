/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_REQUEST_DEADLINES_H
#define JSL_REQUEST_DEADLINES_H

/* An intrusive binary heap of deadlines, so that one timer serves all requests. */

#include <stddef.h>
#include <stdint.h>

struct jsl_deadline {
	uint64_t at_us;
	size_t place; /* in the heap, from 1; 0: it is in none */
};

/** All zeros is an empty heap. */
struct jsl_deadlines {
	struct jsl_deadline **heap; /* [1] to [n] */
	size_t n, size;
};

void jsl_deadlines_deinit(struct jsl_deadlines *all);

/** Returns 0, or -ENOMEM with the heap unchanged. */
int jsl_deadlines_add(struct jsl_deadlines *all, struct jsl_deadline *d, uint64_t at_us);

/** Does nothing if @d is in no heap. */
void jsl_deadlines_remove(struct jsl_deadlines *all, struct jsl_deadline *d);

/** The earliest deadline, or NULL. */
static inline struct jsl_deadline *jsl_deadlines_peek(const struct jsl_deadlines *all)
{
	return all->n > 0 ? all->heap[1] : NULL;
}

#endif
