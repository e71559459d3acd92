/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Copies the chunks of an image back into the process. A call is waiting, so several
 * threads share the chunks: some decode while others wait for the disk.
 */

#include "config.h"

#include "pager.h"

#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

enum { EXTRA_THREADS = 3 };

struct restore {
	const uint8_t *key;
	atomic_size_t next_chunk;
	struct pager_index index;
};

/** The number of current pages from @first on that have consecutive addresses. */
static size_t count_adjacent(const struct pager_chunk *c, const bool *is_current,
			     size_t first)
{
	size_t end = first + 1;

	while (end < c->n_pages && is_current[end] &&
	       c->addresses[end] == c->addresses[end - 1] + PAGER_PAGE)
		end++;
	return end - first;
}

static void write_pages(const struct pager_chunk *c, size_t first, size_t n)
{
	size_t size = n * PAGER_PAGE;
	off_t address = (off_t)c->addresses[first];

	errno = EIO; /* a short write has no error number */
	if (pwrite(JSL_PAGER_FD_MEM, c->pages + first, size, address) != (ssize_t)size)
		pager_cannot("write the JVM's memory");
}

static void write_chunk(const struct pager_chunk *c, const bool *is_current)
{
	for (size_t i = 0; i < c->n_pages;) {
		size_t n = 1;

		if (is_current[i]) {
			n = count_adjacent(c, is_current, i);
			write_pages(c, i, n);
		}
		i += n;
	}
}

static void *restore_chunks(void *arg)
{
	struct restore *r = arg;
	struct pager_chunk *chunk = pager_allocate(sizeof(*chunk));
	struct pager_codec codec;
	size_t i;

	pager_codec_init(&codec, r->key);
	while ((i = atomic_fetch_add(&r->next_chunk, 1)) < r->index.n_chunks) {
		const struct pager_entry *entry = &r->index.entries[i];

		pager_load(&codec, &entry->chunk, chunk, sizeof(*chunk));
		write_chunk(chunk, entry->is_current);
	}
	return NULL;
}

void pager_restore(const struct jsl_pager_secret *secret)
{
	struct restore *r = pager_allocate(sizeof(*r));
	struct pager_codec codec;
	pthread_t threads[EXTRA_THREADS];
	size_t n = 0;

	r->key = secret->key;
	pager_codec_init(&codec, r->key);
	pager_load(&codec, &secret->index, &r->index, sizeof(r->index));
	/* If a thread cannot be created, the others do its share. */
	while (n < EXTRA_THREADS &&
	       pthread_create(&threads[n], NULL, restore_chunks, r) == 0)
		n++;
	(void)restore_chunks(r);
	while (n > 0)
		(void)pthread_join(threads[--n], NULL);
}
