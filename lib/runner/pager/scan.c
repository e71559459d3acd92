/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the pages that a drop would lose, from /proc/PID/maps and /proc/PID/pagemap; see
 * proc(5). Shared and read-only mappings are left alone. The function chooses its own
 * mappings, so their number, their size and the length of their list are limited.
 */

#include "config.h"

#include "pager.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/util.h"

/* Bits of an entry of pagemap. */
#define PRESENT (UINT64_C(1) << 63)
#define SWAPPED (UINT64_C(1) << 62)
#define OF_FILE (UINT64_C(1) << 61)
#define GUARD	(UINT64_C(1) << 58) /* has no content, but also counts as swapped */

enum { MAPS_BYTES_MAX = 16 << 20, WRITABLE_GB_MAX = 256, ENTRIES_PER_READ = 4096 };

struct mapping {
	struct jsl_pager_range range;
	bool anonymous;
};

struct scan {
	pager_run_fn fn;
	void *arg;
	uint64_t bytes_left; /* of address space */
	struct jsl_pager_range *ranges;
	size_t n_ranges;
};

/** Uses pread(), because an earlier save may have used the same descriptor. */
static char *read_maps(void)
{
	char *text = pager_allocate(MAPS_BYTES_MAX);

	for (size_t done = 0; done < MAPS_BYTES_MAX;) {
		ssize_t n = pread(JSL_PAGER_FD_MAPS, text + done, MAPS_BYTES_MAX - done,
				  (off_t)done);

		if (n < 0)
			pager_cannot("read the JVM's memory mappings");
		if (n == 0)
			return text;
		done += (size_t)n;
	}
	pager_fail(-E2BIG, "the list of the JVM's memory mappings exceeds %d MB",
		   MAPS_BYTES_MAX >> 20);
}

/** Returns true if @line describes a private, writable mapping. */
static bool parse_mapping(const char *line, struct mapping *ret_mapping)
{
	uint64_t start, end, inode;
	char mode[5] = "";
	int n = sscanf(line, "%" SCNx64 "-%" SCNx64 " %4s %*s %*s %" SCNu64, &start, &end,
		       mode, &inode);

	if (n != 4 || end <= start || (start | end) % PAGER_PAGE != 0)
		pager_fail(-EPROTO, "the JVM's memory mappings have an unknown format");
	*ret_mapping = (struct mapping){{start, end - start}, inode == 0};
	return mode[0] == 'r' && mode[1] == 'w' && mode[3] == 'p';
}

static void read_entries(uint64_t first_page, size_t n_pages, uint64_t *ret_entries)
{
	size_t size = n_pages * sizeof(*ret_entries);
	off_t offset = (off_t)(first_page * sizeof(*ret_entries));

	errno = ESRCH; /* what a short read means */
	if (pread(JSL_PAGER_FD_PAGEMAP, ret_entries, size, offset) != (ssize_t)size)
		pager_cannot("read the JVM's page table");
}

static bool is_written(uint64_t entry)
{
	return (entry & (PRESENT | SWAPPED)) != 0 && (entry & (OF_FILE | GUARD)) == 0;
}

/** Returns true if @m has any written page. */
static bool visit_pages(const struct scan *s, const struct mapping *m)
{
	uint64_t entries[ENTRIES_PER_READ];
	const size_t kernel_page = (size_t)getpagesize(); /* what an entry describes */
	uint64_t first = m->range.start / kernel_page;
	uint64_t end = first + m->range.length / kernel_page;
	bool found = false;

	for (uint64_t page = first; page < end; page += ENTRIES_PER_READ) {
		size_t n = (size_t)jsl_min(end - page, ENTRIES_PER_READ);

		read_entries(page, n, entries);
		for (size_t i = 0; i < n; i++) {
			struct pager_run run = {.address = (page + i) * kernel_page,
						.anonymous = m->anonymous};

			for (; i < n && is_written(entries[i]); i++)
				run.n_pages += kernel_page / PAGER_PAGE;
			if (run.n_pages == 0)
				continue;
			s->fn(s->arg, run);
			found = true;
		}
	}
	return found;
}

static void scan_mapping(struct scan *s, const struct mapping *m)
{
	if (m->range.length > s->bytes_left)
		pager_fail(-E2BIG, "the JVM has more than %d GB of writable mappings",
			   WRITABLE_GB_MAX);
	s->bytes_left -= m->range.length;
	if (!visit_pages(s, m))
		return;
	if (s->n_ranges == JSL_PAGER_RANGES_MAX)
		pager_fail(-E2BIG, "the JVM has more than %d writable mappings",
			   JSL_PAGER_RANGES_MAX);
	s->ranges[s->n_ranges++] = m->range;
}

/** The file enters the sandbox, so it is sealed against any change. */
static int publish_ranges(const struct scan *s)
{
	const int seals = F_SEAL_WRITE | F_SEAL_GROW | F_SEAL_SHRINK | F_SEAL_SEAL;
	size_t size = s->n_ranges * sizeof(*s->ranges);
	int fd;

	errno = ENOMEM; /* what a short write means */
	fd = memfd_create("jsl-ranges", MFD_CLOEXEC | MFD_ALLOW_SEALING);
	if (fd < 0 || pwrite(fd, s->ranges, size, 0) != (ssize_t)size ||
	    fcntl(fd, F_ADD_SEALS, seals) < 0)
		pager_cannot("list the saved mappings");
	return fd;
}

int pager_scan(pager_run_fn fn, void *arg)
{
	struct scan s = {.fn = fn, .arg = arg};
	char *rest = read_maps();
	const char *line;
	struct mapping m;

	s.bytes_left = (uint64_t)WRITABLE_GB_MAX << 30;
	s.ranges = pager_allocate(JSL_PAGER_RANGES_MAX * sizeof(*s.ranges));
	while ((line = strsep(&rest, "\n")) != NULL)
		if (line[0] != '\0' && parse_mapping(line, &m))
			scan_mapping(&s, &m);
	if (s.n_ranges == 0)
		pager_fail(-ESRCH, "the kernel reports no private pages of the JVM");
	return publish_ranges(&s);
}
