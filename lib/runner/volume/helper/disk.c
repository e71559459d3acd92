/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads and writes files. Writes leave the reserve of the disk free, and bulk data does
 * not stay in the page cache, where it would displace the data of applications.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <pthread.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/file.h"
#include "base/util.h"
#include "runner/volume/helper/helper.h"

enum {
	CREDIT_BYTES = 1 << 20, /* written between two looks at the free space */
	BEHIND_RANGES = 128,
	BEHIND_BYTES = 64 << 20
};

/* The ranges that are on their way to the disk, as a ring. */
static struct {
	struct {
		int fd;
		uint64_t offset, len;
	} ranges[BEHIND_RANGES];
	size_t first, n;
	uint64_t bytes;
} behind;

uint64_t spare_bytes(int fd)
{
	struct statvfs fs;
	uint64_t free_bytes;

	if (fstatvfs(fd, &fs) < 0)
		fail_to("examine the disk of");
	free_bytes = (uint64_t)fs.f_bavail * fs.f_frsize;
	return free_bytes - jsl_min(free_bytes, request.reserve_bytes);
}

void claim_space(int fd, uint64_t bytes)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	static uint64_t credit;

	if (request.reserve_bytes == 0)
		return;
	(void)pthread_mutex_lock(&lock);
	if (bytes > credit)
		credit = jsl_min(spare_bytes(fd), bytes + CREDIT_BYTES);
	if (bytes > credit)
		fail(-ENOSPC,
		     "cannot write %s, because %" PRIu64 " MB of the worker's disk must "
		     "stay free; free some disk space",
		     quoted(path), request.reserve_bytes >> 20);
	credit -= bytes;
	(void)pthread_mutex_unlock(&lock);
}

void write_at(int fd, const void *data, size_t len, uint64_t offset)
{
	/* A write of one byte into a hole takes a block. */
	claim_space(fd, jsl_max(len, BLOCK_BYTES));
	errno = -jsl_file_write_at(fd, data, len, offset);
	if (errno != 0)
		fail_to("write");
}

size_t read_at(int fd, void *ret_data, size_t len, uint64_t offset)
{
	size_t done;

	errno = -jsl_file_read_at(fd, ret_data, len, offset, &done);
	if (errno != 0)
		fail_to("read");
	return done;
}

struct range next_data(int fd, uint64_t offset, uint64_t size)
{
	off_t start = offset < size ? lseek(fd, (off_t)offset, SEEK_DATA) : (off_t)size;
	off_t end;

	if (start < 0 && errno != ENXIO)
		fail_to("read");
	if (start < 0 || (uint64_t)start >= size)
		return (struct range){size, size};
	end = lseek(fd, start, SEEK_HOLE);
	/* If the file has just changed, the rest counts as data. */
	return (struct range){(uint64_t)start,
			      end > start ? jsl_min((uint64_t)end, size) : size};
}

bool is_cached(int fd)
{
	char byte;
	const struct iovec first = {&byte, 1};

	return preadv2(fd, &first, 1, 0, RWF_NOWAIT) >= 0 || errno != EAGAIN;
}

void drop_cache(int fd, uint64_t offset, uint64_t len)
{
	(void)posix_fadvise(fd, (off_t)offset, (off_t)len, POSIX_FADV_DONTNEED);
}

static void finish_oldest_range(void)
{
	int fd = behind.ranges[behind.first].fd;
	uint64_t offset = behind.ranges[behind.first].offset;
	uint64_t len = behind.ranges[behind.first].len;

	if (sync_file_range(fd, (off_t)offset, (off_t)len, SYNC_FILE_RANGE_WAIT_BEFORE) <
	    0)
		fail_to("write the files before");
	drop_cache(fd, offset, len);
	(void)close(fd);
	behind.first = (behind.first + 1) % BEHIND_RANGES;
	behind.n--;
	behind.bytes -= len;
}

void write_behind(int fd, uint64_t offset, uint64_t len)
{
	size_t last;

	/* One sync writes many tiny files much faster than a request for each. */
	if (offset == 0 && len <= 4 * BLOCK_BYTES)
		return;
	while (behind.n == BEHIND_RANGES || behind.bytes > BEHIND_BYTES)
		finish_oldest_range();
	last = (behind.first + behind.n) % BEHIND_RANGES;
	behind.ranges[last].fd = dup(fd);
	if (behind.ranges[last].fd < 0 ||
	    sync_file_range(fd, (off_t)offset, (off_t)len, SYNC_FILE_RANGE_WRITE) < 0)
		fail_to("write");
	behind.ranges[last].offset = offset;
	behind.ranges[last].len = len;
	behind.n++;
	behind.bytes += len;
}

void sync_file_system(int fd)
{
	while (behind.n > 0)
		finish_oldest_range();
	if (syncfs(fd) < 0)
		fail_to("sync");
}
