/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Collects the written pages of the process into chunks, and appends them to a new image.
 * Anonymous pages that contain only zeros are left out, because the kernel supplies them
 * again after a drop. A save uses one thread, so that running instances are not delayed.
 */

#include "config.h"

#include "pager.h"

#include <errno.h>
#include <string.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/util.h"

/* For ioprio_set(2). The idle class is not used, because a busy disk would starve it. */
enum { IO_OF_PROCESS = 1, IO_LOWEST_BEST_EFFORT = 2 << 13 | 7 };

struct save {
	const struct jsl_pager_request *request;
	int fd;
	uint64_t bytes, memory_bytes;
	struct pager_codec codec;
	struct pager_chunk chunk;
	struct pager_index index;
};

static struct jsl_pager_extent append(struct save *s, const void *data, size_t size)
{
	struct jsl_pager_extent extent = pager_encode(&s->codec, s->bytes, data, size);

	pager_write(s->fd, s->request, &extent, s->codec.record);
	s->bytes += pager_record_size(&extent);
	return extent;
}

static void append_chunk(struct save *s)
{
	size_t page_bytes = (size_t)s->chunk.n_pages * PAGER_PAGE;
	size_t size = offsetof(struct pager_chunk, pages) + page_bytes;

	if (s->index.n_chunks == PAGER_CHUNKS_MAX)
		pager_fail(-E2BIG, "the JVM uses more than %d GB of memory",
			   (int)(s->memory_bytes >> 30));
	s->index.chunks[s->index.n_chunks++] = append(s, &s->chunk, size);
	s->memory_bytes += page_bytes;
	s->chunk.n_pages = 0;
}

static struct jsl_pager_extent append_index(struct save *s)
{
	size_t extent_bytes = (size_t)s->index.n_chunks * sizeof(s->index.chunks[0]);

	return append(s, &s->index, offsetof(struct pager_index, chunks) + extent_bytes);
}

/** Read the first @n pages of @run into the free part of the chunk. */
static void read_pages(struct pager_chunk *c, const struct pager_run *run, size_t n)
{
	static const uint8_t zeros[PAGER_PAGE];
	size_t first = (size_t)c->n_pages, size = n * PAGER_PAGE;

	errno = ESRCH; /* what a short read means */
	if (pread(JSL_PAGER_FD_MEM, c->pages + first, size, (off_t)run->address) !=
	    (ssize_t)size)
		pager_cannot("read the JVM's memory");
	for (size_t i = 0; i < n; i++) {
		const uint8_t *page = c->pages[first + i];

		if (run->anonymous && memcmp(page, zeros, PAGER_PAGE) == 0)
			continue;
		if (c->n_pages < first + i)
			memcpy(c->pages[c->n_pages], page, PAGER_PAGE);
		c->addresses[c->n_pages++] = run->address + i * PAGER_PAGE;
	}
}

static void add_run(void *arg, struct pager_run run)
{
	struct save *s = arg;

	while (run.n_pages > 0) {
		size_t n = (size_t)jsl_min(run.n_pages,
					   PAGER_CHUNK_PAGES - s->chunk.n_pages);

		read_pages(&s->chunk, &run, n);
		if (s->chunk.n_pages == PAGER_CHUNK_PAGES)
			append_chunk(s);
		run.address += n * PAGER_PAGE;
		run.n_pages -= n;
	}
}

void pager_save(const struct jsl_pager_request *request,
		struct jsl_pager_reply *ret_reply, struct jsl_pager_files *ret_files)
{
	struct jsl_pager_secret *secret = &ret_reply->secret;
	struct save *s = pager_allocate(sizeof(*s));

	(void)syscall(SYS_ioprio_set, IO_OF_PROCESS, 0, IO_LOWEST_BEST_EFFORT);
	if (getrandom(secret->key, sizeof(secret->key), 0) != sizeof(secret->key))
		pager_cannot("generate a key for the image");
	s->request = request;
	s->fd = pager_create(request->dir);
	pager_codec_init(&s->codec, secret->key);

	ret_files->ranges = pager_scan(add_run, s);
	if (s->chunk.n_pages > 0)
		append_chunk(s);
	secret->index = append_index(s);

	ret_files->image = s->fd;
	ret_reply->bytes = s->bytes;
	ret_reply->memory_bytes = s->memory_bytes;
}
