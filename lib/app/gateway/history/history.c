/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The history; see history.h. The cluster and each watched function have a ring of rows.
 * All rings turn together: a step has the same index in each.
 */

#include <assert.h>
#include <stdlib.h>

#include "app/gateway/history/history.h"
#include "base/list.h"
#include "base/util.h"

#define UNKNOWN JSL_HISTORY_UNKNOWN
#define ROWS	(JSL_HISTORY_STEPS + 2) /* with the pending step and the open one */

/* An owner whose functions had calls or readers within the ring. */
struct owner {
	struct jsl_map_node by_number;
	struct jsl_list list;
	struct jsl_list functions; /* the least recently used first */
	size_t n_functions;
	uint64_t used;
	bool missed[ROWS]; /* one of its functions had calls in this step, but has no row
			    */
};

struct function {
	struct jsl_map_node by_id;
	struct jsl_list list, in_owner;
	struct owner *owner;
	uint64_t used; /* the step of its last call or reader */
	struct jsl_history_use rows[ROWS];
};

struct jsl_history {
	uint64_t began_us;
	uint64_t open;	    /* the number of the open step */
	uint64_t published; /* the number of steps that readers may see or have seen */
	struct jsl_history_load rows[ROWS];
	bool complete[ROWS]; /* each call in this step is in a row, or noted as missed */
	struct jsl_map by_id, by_number;
	struct jsl_list functions, owners;
	size_t most; /* no owner has more functions */
};

static struct function *function_of(const struct jsl_list *it)
{
	return jsl_container_of(it, struct function, list);
}

static struct function *find(const struct jsl_history *h, struct jsl_key id)
{
	struct jsl_map_node *n = jsl_map_get(&h->by_id, id);

	return n != NULL ? jsl_container_of(n, struct function, by_id) : NULL;
}

static struct owner *owner_of(const struct jsl_list *it)
{
	return jsl_container_of(it, struct owner, list);
}

static struct owner *find_owner(const struct jsl_history *h, struct jsl_key id)
{
	struct jsl_map_node *n = jsl_map_get(&h->by_number, jsl_key_u64(id.hi));

	return n != NULL ? jsl_container_of(n, struct owner, by_number) : NULL;
}

/* The row of a function of which nothing was recorded. Its owner @o may be NULL. */
static struct jsl_history_use blank(const struct jsl_history *h, const struct owner *o,
				    size_t row)
{
	uint32_t count = h->complete[row] && (o == NULL || !o->missed[row]) ? 0 : UNKNOWN;

	return (struct jsl_history_use){count, count, count, UNKNOWN, UNKNOWN, UNKNOWN};
}

static void clear(struct jsl_history *h, uint64_t step)
{
	size_t row = step % ROWS;

	h->rows[row] =
		(struct jsl_history_load){UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN};
	h->complete[row] = step == h->open;
	jsl_list_foreach (it, &h->owners)
		owner_of(it)->missed[row] = false;
	jsl_list_foreach (it, &h->functions)
		function_of(it)->rows[row] = blank(h, NULL, row);
}

struct jsl_history *jsl_history_new(uint64_t now_us)
{
	struct jsl_history *h = calloc(1, sizeof(*h));

	if (h == NULL)
		return NULL;
	h->began_us = now_us;
	jsl_map_init(&h->by_id, 0); /* the ids are keyed hashes */
	jsl_map_init(&h->by_number, 0);
	jsl_list_init(&h->functions);
	jsl_list_init(&h->owners);
	clear(h, 0);
	return h;
}

void jsl_history_free(struct jsl_history *h)
{
	if (h == NULL)
		return;
	jsl_map_free_all(&h->by_id);
	jsl_map_free_all(&h->by_number);
	free(h);
}

/* ---- owners ---- */

static struct owner *add_owner(struct jsl_history *h, struct jsl_key id)
{
	struct owner *o = calloc(1, sizeof(*o));

	if (o == NULL ||
	    jsl_map_put(&h->by_number, jsl_key_u64(id.hi), &o->by_number) < 0) {
		free(o);
		return NULL;
	}
	jsl_list_init(&o->functions);
	jsl_list_push_back(&h->owners, &o->list);
	return o;
}

static void drop_owner(struct jsl_history *h, struct owner *o)
{
	assert(o->n_functions == 0);
	jsl_map_remove(&h->by_number, &o->by_number);
	jsl_list_remove(&o->list);
	free(o);
}

/* The owner with the most functions, if it has more than @n. Otherwise NULL. */
static struct owner *largest_above(struct jsl_history *h, size_t n)
{
	struct owner *largest = NULL;

	if (h->most <= n)
		return NULL;
	h->most = n;
	jsl_list_foreach (it, &h->owners) {
		if (owner_of(it)->n_functions > h->most) {
			largest = owner_of(it);
			h->most = largest->n_functions;
		}
	}
	return largest;
}

/* ---- functions ---- */

static void drop(struct jsl_history *h, struct function *f)
{
	f->owner->n_functions--;
	jsl_map_remove(&h->by_id, &f->by_id);
	jsl_list_remove(&f->list);
	jsl_list_remove(&f->in_owner);
	free(f);
}

/* Frees a slot for @o. Owners with about equal shares never evict each other. */
static bool evict_for(struct jsl_history *h, const struct owner *o)
{
	struct owner *largest = largest_above(h, o->n_functions + 1);
	struct function *f;

	if (largest == NULL)
		return false;
	f = jsl_container_of(largest->functions.next, struct function, in_owner);
	for (size_t row = 0; row < ROWS; row++)
		largest->missed[row] |= f->rows[row].calls != 0;
	drop(h, f);
	return true;
}

static struct function *add(struct jsl_history *h, struct owner *o, struct jsl_key id)
{
	struct function *f;

	if (h->by_id.count == JSL_HISTORY_FUNCTIONS && !evict_for(h, o))
		return NULL;
	f = malloc(sizeof(*f));
	if (f == NULL || jsl_map_put(&h->by_id, id, &f->by_id) < 0) {
		free(f);
		return NULL;
	}
	jsl_list_push_back(&h->functions, &f->list);
	jsl_list_init(&f->in_owner);
	f->owner = o;
	o->n_functions++;
	h->most = jsl_max(h->most, o->n_functions);
	for (size_t row = 0; row < ROWS; row++)
		f->rows[row] = blank(h, o, row);
	return f;
}

/* NULL if there is no room. */
static struct function *watch(struct jsl_history *h, struct jsl_key id)
{
	struct owner *o = find_owner(h, id);
	struct function *f = find(h, id);

	if (o == NULL && (o = add_owner(h, id)) == NULL)
		return NULL;
	o->used = h->open;
	if (f == NULL && (f = add(h, o, id)) == NULL)
		return NULL;
	f->used = h->open;
	jsl_list_remove(&f->in_owner);
	jsl_list_push_back(&o->functions, &f->in_owner);
	return f;
}

void jsl_history_watch(struct jsl_history *h, struct jsl_key id)
{
	(void)watch(h, id);
}

void jsl_history_forget(struct jsl_history *h, struct jsl_key id)
{
	struct function *f = find(h, id);

	if (f != NULL)
		drop(h, f);
}

size_t jsl_history_watched(const struct jsl_history *h)
{
	return h->by_id.count;
}

/* ---- the open step ---- */

uint64_t jsl_history_deadline(const struct jsl_history *h)
{
	return h->began_us + (h->open + 1) * JSL_HISTORY_STEP_US;
}

void jsl_history_set_ended(struct jsl_history *h, uint64_t calls, uint64_t jobs)
{
	struct jsl_history_load *row = &h->rows[h->open % ROWS];

	row->calls = jsl_history_value(calls);
	row->jobs = jsl_history_value(jobs);
}

void jsl_history_set_calls(struct jsl_history *h, struct jsl_key id,
			   const struct jsl_history_use *use)
{
	struct function *f = watch(h, id);
	struct owner *o = find_owner(h, id);
	size_t row = h->open % ROWS;

	if (f != NULL) {
		f->rows[row] = *use;
		f->rows[row].instances = UNKNOWN;
	} else if (o != NULL) {
		o->missed[row] = true;
	} else {
		h->complete[row] = false;
	}
}

void jsl_history_advance(struct jsl_history *h, uint64_t now_us)
{
	uint64_t closed = h->open;

	assert(now_us >= jsl_history_deadline(h));
	h->open = (now_us - h->began_us) / JSL_HISTORY_STEP_US;
	h->published = h->open - 1;
	jsl_list_foreach_safe (it, &h->functions)
		if (h->open - function_of(it)->used >= ROWS)
			drop(h, function_of(it));
	jsl_list_foreach_safe (it, &h->owners)
		if (h->open - owner_of(it)->used >= ROWS)
			drop_owner(h, owner_of(it));
	for (uint64_t i = 0; i < jsl_min(h->open - closed, ROWS); i++)
		clear(h, h->open - i);
}

/* ---- the pending step ---- */

static size_t pending(const struct jsl_history *h)
{
	assert(h->published + 1 == h->open);
	return h->published % ROWS;
}

void jsl_history_set_queue(struct jsl_history *h, uint64_t running, uint64_t waiting,
			   uint64_t slots)
{
	struct jsl_history_load *row = &h->rows[pending(h)];

	row->running = jsl_history_value(running);
	row->waiting = jsl_history_value(waiting);
	row->slots = jsl_history_value(slots);
}

void jsl_history_reset_instances(struct jsl_history *h, bool known)
{
	jsl_list_foreach (it, &h->functions)
		function_of(it)->rows[pending(h)].instances = known ? 0 : UNKNOWN;
}

void jsl_history_add_instances(struct jsl_history *h, struct jsl_key id, uint64_t n)
{
	struct function *f = find(h, id);
	uint32_t *sum = f != NULL ? &f->rows[pending(h)].instances : NULL;

	if (sum != NULL && *sum != UNKNOWN)
		*sum = jsl_history_value(*sum + n);
}

void jsl_history_publish(struct jsl_history *h)
{
	h->published = h->open;
}

/* ---- reading ---- */

struct jsl_history_span jsl_history_span(const struct jsl_history *h)
{
	return (struct jsl_history_span){
		.first = h->published - jsl_min(h->published, JSL_HISTORY_STEPS),
		.end = h->published,
		.end_us = h->began_us + h->published * JSL_HISTORY_STEP_US,
	};
}

static size_t published(const struct jsl_history *h, uint64_t step)
{
	assert(step < h->published && h->published - step <= JSL_HISTORY_STEPS);
	return step % ROWS;
}

struct jsl_history_load jsl_history_load(const struct jsl_history *h, uint64_t step)
{
	return h->rows[published(h, step)];
}

struct jsl_history_use jsl_history_use(const struct jsl_history *h, struct jsl_key id,
				       uint64_t step)
{
	const struct function *f = find(h, id);
	size_t row = published(h, step);

	return f != NULL ? f->rows[row] : blank(h, find_owner(h, id), row);
}
