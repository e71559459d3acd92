/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The file of an image. It may share its disk with the journal, so it leaves space free,
 * and never has more than one record that waits to be written. It is not synced, because
 * an image does not outlive its worker.
 */

#include "config.h"

#include "pager.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <sys/statvfs.h>
#include <sys/vfs.h>
#include <unistd.h>

static bool is_in_memory(int fd)
{
	struct statfs fs;

	return fstatfs(fd, &fs) == 0 &&
	       ((uint32_t)fs.f_type == TMPFS_MAGIC || (uint32_t)fs.f_type == RAMFS_MAGIC);
}

int pager_create(const char *dir)
{
	/* With O_EXCL, the file can never get a name. */
	int fd = open(dir, O_TMPFILE | O_EXCL | O_RDWR | O_CLOEXEC, 0600);

	if (fd < 0)
		pager_cannot("create an unnamed file in the hibernation directory");
	if (is_in_memory(fd))
		pager_fail(
			-EMEDIUMTYPE,
			"the hibernation directory is in memory (tmpfs), not on a disk");
	(void)fcntl(fd, F_SETFL, O_DIRECT);
	return fd;
}

static void check_space(int fd, uint64_t size, uint64_t reserve_bytes)
{
	struct statvfs disk;
	uint64_t free_bytes;

	if (fstatvfs(fd, &disk) < 0)
		pager_cannot("measure the free disk space");
	free_bytes = (uint64_t)disk.f_bavail * disk.f_frsize;
	if (free_bytes < size || free_bytes - size < reserve_bytes)
		pager_fail(-ENOSPC,
			   "the disk is too full for the image (%" PRIu64
			   " MB must stay free)",
			   reserve_bytes >> 20);
}

/** For file systems that refuse or ignore O_DIRECT. On others there is nothing to do. */
static void empty_cache(int fd)
{
	const unsigned int flags = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE |
				   SYNC_FILE_RANGE_WAIT_AFTER;

	if (sync_file_range(fd, 0, 0, flags) < 0)
		pager_cannot("write the image");
	(void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
}

void pager_write(int fd, const struct jsl_pager_request *request,
		 const struct jsl_pager_extent *extent, const uint8_t *record)
{
	size_t size = pager_record_size(extent);

	if (extent->offset + size > request->max_bytes)
		pager_fail(-EDQUOT,
			   "the image needs more than the available %" PRIu64 " MB",
			   request->max_bytes >> 20);
	check_space(fd, size, request->reserve_bytes);
	errno = ENOSPC; /* what a short write means */
	if (pwrite(fd, record, size, (off_t)extent->offset) != (ssize_t)size)
		pager_cannot("write the image");
	empty_cache(fd);
}

void pager_load(struct pager_codec *codec, const struct jsl_pager_extent *extent,
		void *ret_data, size_t size)
{
	size_t record_size = pager_record_size(extent);
	ssize_t n = pread(JSL_PAGER_FD_IMAGE, codec->record, record_size,
			  (off_t)extent->offset);

	if (n < 0)
		pager_cannot("read the image");
	if ((size_t)n < record_size)
		pager_fail(-EBADMSG, "the image is damaged");
	pager_decode(codec, extent, ret_data, size);
}
