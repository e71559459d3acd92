/* SPDX-License-Identifier: BSD-2-Clause */
/* The counts of functions; see records.h. */

#include <stdlib.h>
#include <string.h>

#include "app/functions/records.h"
#include "app/store/model/codec.h"
#include "base/cleanup.h"
#include "base/list.h"

#define QUERY_BYTES_MAX 4096

struct jsl_record {
	struct jsl_list link;
	size_t opens;
	Functions__Count count;
	char name[];
};

struct jsl_records {
	struct jsl_list records; /* the closed ones are in the order of their closes */
	size_t n_records, n_closed, closed_max;
};

#define record_of(it) jsl_container_of(it, struct jsl_record, link)

struct jsl_records *jsl_records_new(size_t closed_max)
{
	struct jsl_records *all = malloc(sizeof(*all));

	if (all == NULL)
		return NULL;
	*all = (struct jsl_records){.closed_max = closed_max};
	jsl_list_init(&all->records);
	return all;
}

static void drop(struct jsl_records *all, struct jsl_record *r)
{
	jsl_list_remove(&r->link);
	all->n_records--;
	free(r);
}

void jsl_records_free(struct jsl_records *all)
{
	if (all == NULL)
		return;
	jsl_list_foreach_safe (it, &all->records)
		drop(all, record_of(it));
	free(all);
}

static struct jsl_record *find(const struct jsl_records *all, const char *name,
			       uint64_t owner)
{
	jsl_list_foreach (it, &all->records) {
		struct jsl_record *r = record_of(it);

		if (r->count.owner == owner && strcmp(r->name, name) == 0)
			return r;
	}
	return NULL;
}

struct jsl_record *jsl_record_open(struct jsl_records *all, const char *name,
				   uint64_t owner)
{
	struct jsl_record *r = find(all, name, owner);
	size_t size = strlen(name) + 1;

	if (r != NULL) {
		if (r->opens++ == 0)
			all->n_closed--;
		return r;
	}
	r = malloc(sizeof(*r) + size);
	if (r == NULL)
		return NULL;
	*r = (struct jsl_record){.opens = 1, .count = FUNCTIONS__COUNT__INIT};
	r->count.name = memcpy(r->name, name, size);
	r->count.owner = owner;
	jsl_list_push_back(&all->records, &r->link);
	all->n_records++;
	return r;
}

void jsl_record_close(struct jsl_records *all, struct jsl_record *r)
{
	struct jsl_list *oldest;

	if (r == NULL || --r->opens > 0)
		return;
	jsl_list_remove(&r->link);
	jsl_list_push_back(&all->records, &r->link);
	if (all->n_closed < all->closed_max) {
		all->n_closed++;
		return;
	}
	for (oldest = all->records.next; record_of(oldest)->opens > 0;)
		oldest = oldest->next;
	drop(all, record_of(oldest));
}

Functions__Count *jsl_record_count(struct jsl_record *r)
{
	return &r->count;
}

void jsl_records_clear_gauges(struct jsl_records *all)
{
	jsl_list_foreach (it, &all->records) {
		Functions__Count *c = &record_of(it)->count;

		c->instances = c->starting = c->running = c->waiting = c->sleeping = 0;
		c->memory_bytes = c->image_bytes = 0;
	}
}

static void *unpack(const ProtobufCMessageDescriptor *type, struct jsl_bytes query)
{
	ProtobufCBinaryData bytes = {query.len, (uint8_t *)query.data};

	return query.len <= QUERY_BYTES_MAX ? jsl_store_unpack(type, bytes) : NULL;
}

struct jsl_blob *jsl_records_counts(const struct jsl_records *all, struct jsl_bytes query)
{
	jsl_autorelease Functions__CountsQuery *q =
		unpack(&functions__counts_query__descriptor, query);
	jsl_autofree Functions__Count **of =
		calloc(all->n_records + 1, sizeof(Functions__Count *));
	Functions__Counts counts = FUNCTIONS__COUNTS__INIT;

	if (q == NULL || of == NULL)
		return NULL;
	counts.of = of;
	jsl_list_foreach (it, &all->records) {
		Functions__Count *c = &record_of(it)->count;

		if ((q->name == NULL || strcmp(q->name, c->name) == 0) &&
		    (!q->has_owner || q->owner == c->owner))
			of[counts.n_of++] = c;
	}
	return jsl_store_pack(&counts.base);
}
