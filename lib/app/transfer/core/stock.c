/* SPDX-License-Identifier: BSD-2-Clause */
/* The bound of a cache; see stock.h. */

#include "config.h"

#include <assert.h>

#include "app/transfer/core/stock.h"
#include "base/util.h"

void jsl_stock_init(struct jsl_stock *s, uint64_t capacity)
{
	*s = (struct jsl_stock){.capacity = capacity};
	jsl_list_init(&s->idle);
}

void jsl_stock_add(struct jsl_stock *s, struct jsl_stock_item *item, uint64_t size)
{
	*item = (struct jsl_stock_item){.cost = jsl_max(size, JSL_STOCK_LEAST_BYTES)};
	s->bytes += item->cost;
	jsl_list_push_back(&s->idle, &item->idle);
}

void jsl_stock_remove(struct jsl_stock *s, struct jsl_stock_item *item)
{
	assert(item->n_users == 0);
	s->bytes -= item->cost;
	jsl_list_remove(&item->idle);
}

void jsl_stock_use(struct jsl_stock_item *item)
{
	if (item->n_users++ == 0)
		jsl_list_remove(&item->idle);
}

void jsl_stock_release(struct jsl_stock *s, struct jsl_stock_item *item)
{
	assert(item->n_users > 0);
	if (--item->n_users == 0)
		jsl_list_push_back(&s->idle, &item->idle);
}

struct jsl_stock_item *jsl_stock_oldest(const struct jsl_stock *s)
{
	struct jsl_list *first = jsl_list_first(&s->idle);

	return first != NULL ? jsl_container_of(first, struct jsl_stock_item, idle)
			     : NULL;
}

struct jsl_stock_item *jsl_stock_victim(const struct jsl_stock *s)
{
	return s->bytes > s->capacity ? jsl_stock_oldest(s) : NULL;
}
