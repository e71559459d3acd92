/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_CORE_STOCK_H
#define JSL_TRANSFER_CORE_STOCK_H

/*
 * F5. Decides which files a worker's cache keeps. A file counts from the start of its
 * fetch. The files that nobody has used for the longest time make room for a new one. A
 * file in use stays, also beyond the capacity. So no key keeps out those of others.
 */

#include <stdint.h>

#include "base/list.h"

#define JSL_STOCK_LEAST_BYTES \
	(64u << 10) /* that a file counts for; bounds their number */

/** A part of the caller's object for a file. */
struct jsl_stock_item {
	struct jsl_list idle;
	uint64_t cost;
	size_t n_users;
};

struct jsl_stock {
	uint64_t capacity;
	uint64_t bytes;	      /* of all files */
	struct jsl_list idle; /* the least recently used one first */
};

void jsl_stock_init(struct jsl_stock *s, uint64_t capacity);

/** Add a file of @size bytes without users. The stock may now exceed its capacity. */
void jsl_stock_add(struct jsl_stock *s, struct jsl_stock_item *item, uint64_t size);

/** Remove a file without users. */
void jsl_stock_remove(struct jsl_stock *s, struct jsl_stock_item *item);

void jsl_stock_use(struct jsl_stock_item *item);
void jsl_stock_release(struct jsl_stock *s, struct jsl_stock_item *item);

/** The file that has been idle for the longest time, or NULL. */
struct jsl_stock_item *jsl_stock_oldest(const struct jsl_stock *s);

/** The next file to remove, or NULL if the stock is within its capacity or all in use. */
struct jsl_stock_item *jsl_stock_victim(const struct jsl_stock *s);

#endif
