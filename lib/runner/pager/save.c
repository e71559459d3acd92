/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Collects the written pages of the process into chunks, and appends them to an image.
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

/*
 * Outdated pages use disk space and slow down a restore. So an update may add or outdate
 * only one page in this many.
 */
enum { UPDATE_PARTS = 6 };

struct save {
	const struct jsl_pager_request *request;
	int fd, ranges;
	bool is_update;
	uint64_t bytes, new_pages, reused_pages;
	struct pager_codec codec;
	struct pager_base base;
	struct pager_chunk chunk;
	struct pager_index index;
	uint8_t input[PAGER_CHUNK_PAGES / 4][PAGER_PAGE];
};

static struct jsl_pager_extent append(struct save *s, const void *data, size_t size)
{
	struct jsl_pager_extent extent = pager_encode(&s->codec, s->bytes, data, size);

	pager_write(s->fd, s->request, &extent, s->codec.record);
	s->bytes += pager_record_size(&extent);
	return extent;
}

static uint64_t memory_bytes(const struct save *s)
{
	return (s->new_pages + s->reused_pages) * PAGER_PAGE;
}

static void append_chunk(struct save *s)
{
	size_t page_bytes = (size_t)s->chunk.n_pages * PAGER_PAGE;
	size_t size = offsetof(struct pager_chunk, pages) + page_bytes;
	struct pager_entry *entry;

	if (s->index.n_chunks == PAGER_CHUNKS_MAX)
		pager_fail(-E2BIG, "the JVM uses more than %d GB of memory",
			   (int)(memory_bytes(s) >> 30));
	entry = &s->index.entries[s->index.n_chunks++];
	entry->chunk = append(s, &s->chunk, size);
	for (size_t i = 0; i < s->chunk.n_pages; i++)
		entry->is_current[i] = true;
	if (!s->is_update) {
		struct pager_digests digests;

		pager_base_digest(&s->base, &s->chunk, &digests);
		entry->digests = append(s, &digests, sizeof(digests));
	}
	s->new_pages += s->chunk.n_pages;
	s->chunk.n_pages = 0;
}

static struct jsl_pager_extent append_index(struct save *s)
{
	size_t entry_bytes = (size_t)s->index.n_chunks * sizeof(s->index.entries[0]);

	return append(s, &s->index, offsetof(struct pager_index, entries) + entry_bytes);
}

static void add_page(struct save *s, uint64_t address, const uint8_t *page)
{
	if (pager_base_reuse(&s->base, address, page)) {
		s->reused_pages++;
		return;
	}
	memcpy(s->chunk.pages[s->chunk.n_pages], page, PAGER_PAGE);
	s->chunk.addresses[s->chunk.n_pages++] = address;
	if (s->chunk.n_pages == PAGER_CHUNK_PAGES)
		append_chunk(s);
}

static bool exceeds_update(const struct save *s, uint64_t pages)
{
	return s->is_update && pages > s->index.base.pages / UPDATE_PARTS;
}

static void add_run(void *arg, struct pager_run run)
{
	static const uint8_t zeros[PAGER_PAGE];
	struct save *s = arg;

	while (run.n_pages > 0 && !exceeds_update(s, s->new_pages)) {
		size_t n = (size_t)jsl_min(run.n_pages, JSL_COUNT(s->input));
		size_t size = n * PAGER_PAGE;

		errno = ESRCH; /* what a short read means */
		if (pread(JSL_PAGER_FD_MEM, s->input, size, (off_t)run.address) !=
		    (ssize_t)size)
			pager_cannot("read the JVM's memory");
		for (size_t i = 0; i < n; i++)
			if (!run.anonymous || memcmp(s->input[i], zeros, PAGER_PAGE) != 0)
				add_page(s, run.address + i * PAGER_PAGE, s->input[i]);
		run.address += size;
		run.n_pages -= n;
	}
}

static void append_pages(struct save *s)
{
	pager_base_init(&s->base, &s->index, &s->codec);
	s->ranges = pager_scan(add_run, s);
	if (s->chunk.n_pages > 0)
		append_chunk(s);
	pager_base_deinit(&s->base);
}

static void generate_key(uint8_t *ret_key)
{
	if (getrandom(ret_key, JSL_PAGER_KEY_BYTES, 0) != JSL_PAGER_KEY_BYTES)
		pager_cannot("generate a key for the image");
}

static struct save *write_base(const struct jsl_pager_request *request,
			       struct jsl_pager_secret *ret_secret)
{
	struct save *s = pager_allocate(sizeof(*s));

	s->request = request;
	s->fd = pager_create(request->dir);
	generate_key(ret_secret->key);
	generate_key(s->index.digest_key);
	pager_codec_init(&s->codec, ret_secret->key);
	append_pages(s);
	s->index.base = (struct pager_size){s->index.n_chunks, s->new_pages, s->bytes};
	return s;
}

/** Returns NULL, and deletes the inherited image, if too many pages have changed. */
static struct save *write_update(const struct jsl_pager_request *request)
{
	struct save *s = pager_allocate(sizeof(*s));

	s->request = request;
	s->fd = JSL_PAGER_FD_IMAGE;
	s->is_update = true;
	pager_codec_init(&s->codec, request->secret.key);
	s->codec.generation = request->secret.index.generation + 1;
	pager_load(&s->codec, &request->secret.index, &s->index, sizeof(s->index));
	s->bytes = s->index.base.bytes;
	if (ftruncate(s->fd, (off_t)s->bytes) < 0)
		pager_cannot("write the image");
	append_pages(s);
	if (!exceeds_update(s,
			    jsl_max(s->new_pages, s->index.base.pages - s->reused_pages)))
		return s;
	(void)close(s->ranges);
	(void)close(s->fd);
	return NULL;
}

void pager_save(const struct jsl_pager_request *request,
		struct jsl_pager_reply *ret_reply, struct jsl_pager_files *ret_files)
{
	struct save *s = NULL;

	(void)syscall(SYS_ioprio_set, IO_OF_PROCESS, 0, IO_LOWEST_BEST_EFFORT);
	ret_reply->secret = request->secret;
	if (request->action == JSL_PAGER_UPDATE &&
	    request->secret.index.generation < UINT32_MAX)
		s = write_update(request);
	if (s == NULL)
		s = write_base(request, &ret_reply->secret);
	ret_reply->secret.index = append_index(s);
	ret_reply->bytes = s->bytes;
	ret_reply->memory_bytes = memory_bytes(s);
	*ret_files = (struct jsl_pager_files){.image = s->fd, .ranges = s->ranges};
}
