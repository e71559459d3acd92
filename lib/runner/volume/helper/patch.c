/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes the content of one file equal to that of another. It shares the blocks if the
 * file system can, and otherwise writes only the blocks that differ. The source may
 * change meanwhile. The copy is then wrong, and the final pass patches it again.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/util.h"
#include "runner/volume/helper/helper.h"

enum {
	CHUNK_BYTES = 128 << 10, /* two of them fit into the processor's cache */
	WINDOW_BYTES = 8 << 20	 /* the unit of write-back, and of a thread's work */
};

static_assert((size_t)CHUNK_BYTES <= CHANGE_DATA_MAX, "a chunk fits into a change");

struct patch {
	int from, to;
	enum patch_mode mode;
	bool drops_source;  /* from the page cache */
	uint64_t old_size;  /* of @to, which has only zeros after that */
	struct range range; /* that is being compared */
	atomic_bool has_changed;
};

/** Read @len bytes, with zeros from @size or from the end of the file. */
static void read_padded(int fd, uint64_t size, char *ret_data, size_t len,
			uint64_t offset)
{
	size_t n = offset < size ? read_at(fd, ret_data, len, offset) : 0;

	memset(ret_data + n, 0, len - n);
}

/** Returns the first block from @at on for which "the two differ" is @differs. */
static size_t find_block(const char *a, const char *b, size_t at, size_t len,
			 bool differs)
{
	while (at < len &&
	       (memcmp(a + at, b + at, jsl_min(BLOCK_BYTES, len - at)) != 0) != differs)
		at += BLOCK_BYTES;
	return jsl_min(at, len);
}

static bool patch_chunk(const struct patch *p, uint64_t offset, size_t len)
{
	static _Thread_local _Alignas(64) char wanted[CHUNK_BYTES], present[CHUNK_BYTES];
	bool has_changed = false;
	size_t start, end = 0;

	read_padded(p->from, UINT64_MAX, wanted, len, offset);
	read_padded(p->to, p->old_size, present, len, offset);
	while ((start = find_block(wanted, present, end, len, true)) < len) {
		end = find_block(wanted, present, start, len, false);
		write_at(p->to, wanted + start, end - start, offset + start);
		send_change((struct change){
			CHANGE_DATA, {offset + start}, wanted + start, end - start});
		has_changed = true;
	}
	return has_changed;
}

static void patch_window(void *arg, size_t i)
{
	struct patch *p = arg;
	uint64_t start = p->range.start + (uint64_t)i * WINDOW_BYTES;
	uint64_t len = jsl_min(WINDOW_BYTES, p->range.end - start);
	bool has_changed = false;

	for (uint64_t at = 0; at < len; at += CHUNK_BYTES)
		has_changed |= patch_chunk(p, start + at, jsl_min(CHUNK_BYTES, len - at));
	if (has_changed)
		p->has_changed = true;
	if (p->drops_source)
		drop_cache(p->from, start, len + BLOCK_BYTES - 1);
	if (p->mode == PATCH_COLD && has_changed)
		write_behind(p->to, start, len);
	else if (p->mode == PATCH_COLD)
		drop_cache(p->to, start, len);
	else if (has_changed) /* the disk works while the comparison continues */
		(void)sync_file_range(p->to, (off_t)start, (off_t)len,
				      SYNC_FILE_RANGE_WRITE);
}

static void patch_range(struct patch *p, struct range range)
{
	size_t n = (range.end - range.start + WINDOW_BYTES - 1) / WINDOW_BYTES;

	p->range = range;
	if (p->mode == PATCH_URGENT)
		run_in_parallel(n, patch_window, p);
	else
		for (size_t i = 0; i < n; i++)
			patch_window(p, i);
}

static void make_hole(struct patch *p, struct range hole)
{
	uint64_t end = jsl_min(hole.end, p->old_size);

	if (next_data(p->to, hole.start, end).start == end)
		return;
	p->has_changed = true;
	if (fallocate(p->to, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
		      (off_t)hole.start, (off_t)(hole.end - hole.start)) == 0) {
		send_change(
			(struct change){.kind = CHANGE_HOLE,
					.numbers = {hole.start, hole.end - hole.start}});
		return;
	}
	if (errno != EOPNOTSUPP)
		fail_to("write");
	patch_range(p, hole);
}

static bool clone_file(int from, int to)
{
	static bool is_unsupported;

	if (is_unsupported || is_sending()) /* a replica needs the differences */
		return false;
	if (ioctl(to, FICLONE, from) == 0)
		return true;
	is_unsupported = errno == EOPNOTSUPP || errno == EXDEV || errno == ENOTTY;
	return false;
}

bool patch_file(int from, int to, uint64_t size, enum patch_mode mode)
{
	struct patch p = {.from = from, .to = to, .mode = mode};
	struct stat old;

	send_change((struct change){.kind = CHANGE_FILE, .numbers = {size}});
	stat_open(to, &old);
	p.has_changed = (uint64_t)old.st_size != size;
	if (p.has_changed && ftruncate(to, (off_t)size) < 0)
		fail_to("write");
	if (size == 0)
		return p.has_changed;
	if (clone_file(from, to))
		return true;
	p.old_size = (uint64_t)old.st_size;
	p.drops_source = mode == PATCH_COLD && !is_cached(from);
	for (uint64_t at = 0; at < size;) {
		struct range data = next_data(from, at, size);

		make_hole(&p, (struct range){at, data.start});
		patch_range(&p, data);
		at = data.end;
	}
	return p.has_changed;
}
