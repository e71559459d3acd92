/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Free lists for libevent. evhttp allocates three blocks for each header, and the C
 * library has only seven of a size at hand. That cost a tenth of a cached answer. All
 * blocks come from malloc(), so free() takes them, too.
 */

#include "app/http/event_memory.h"

#include <malloc.h>
#include <stdlib.h>

#include <event2/event.h>

enum { STEP = 8, BLOCK_MAX = 1024 + STEP, LIST_BYTES = 64 << 10 };

/* The blocks of list i have at least i * STEP bytes, and begin with the next one. */
static struct list {
	void *first;
	size_t n;
} lists[BLOCK_MAX / STEP + 1];

/* The C library makes blocks of 24, 40, 56 … bytes. */
static size_t list_for(size_t size)
{
	size_t i = (size + STEP - 1) / STEP | 1;

	return i < 3 ? 3 : i;
}

static void *take(size_t size)
{
	struct list *l = size <= BLOCK_MAX ? &lists[list_for(size)] : NULL;
	void **block = l != NULL ? l->first : NULL;

	if (block == NULL)
		return malloc(size);
	l->first = *block;
	l->n--;
	return block;
}

static void give_back(void *block)
{
	size_t size = malloc_usable_size(block);
	struct list *l = size >= STEP && size <= BLOCK_MAX ? &lists[size / STEP] : NULL;

	if (l == NULL || l->n * size >= LIST_BYTES) {
		free(block);
		return;
	}
	*(void **)block = l->first;
	l->first = block;
	l->n++;
}

/* Other allocators have other sizes. Sanitizers are among them, and must see each free().
 */
void event_memory_init(void)
{
	void *block = malloc(1);

	if (malloc_usable_size(block) == list_for(1) * STEP)
		event_set_mem_functions(take, realloc, give_back);
	free(block);
}
