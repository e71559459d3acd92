/* SPDX-License-Identifier: BSD-2-Clause */
/* Whole files; see file.h. */

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/util.h"

#define FIRST_BYTES 4096 /* of the buffer for a file without a size, such as a pipe */
#define NO_OFFSET   UINT64_MAX

/* ---- reading ---- */

int jsl_file_open_regular(const char *path, struct stat *ret_st)
{
	jsl_autoclose int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);

	if (fd < 0 || fstat(fd, ret_st) < 0)
		return -errno;
	if (!S_ISREG(ret_st->st_mode))
		return S_ISDIR(ret_st->st_mode) ? -EISDIR : -ENXIO;
	return jsl_steal_fd(&fd);
}

/* With NO_OFFSET it reads from the position of @fd. */
static int fill(int fd, char *to, size_t len, uint64_t at, size_t *ret_len)
{
	for (*ret_len = 0; *ret_len < len;) {
		size_t done = *ret_len;
		ssize_t n = at == NO_OFFSET ? read(fd, to + done, len - done)
					    : pread(fd, to + done, len - done,
						    (off_t)(at + done));

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n < 0 ? -errno : 0;
		*ret_len += (size_t)n;
	}
	return 0;
}

int jsl_file_read_at(int fd, void *ret_data, size_t len, uint64_t at, size_t *ret_len)
{
	return fill(fd, ret_data, len, at, ret_len);
}

static uint64_t expected_bytes(int fd)
{
	struct stat st;
	bool has_size = fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_size > 0;

	return has_size ? (uint64_t)st.st_size : FIRST_BYTES;
}

/* The extra byte of the buffer takes the NUL, or shows that the file is longer. */
int jsl_file_read_all(int fd, size_t max, char **ret_data, size_t *ret_len)
{
	jsl_autofree char *data = NULL;
	size_t len = 0;

	for (uint64_t expected = expected_bytes(fd); len <= max; expected *= 2) {
		size_t size = (size_t)jsl_min(expected, (uint64_t)max) + 1, n;
		char *grown = realloc(data, size);
		int r;

		if (grown == NULL)
			return -ENOMEM;
		data = grown;
		r = fill(fd, data + len, size - len, NO_OFFSET, &n);
		if (r < 0)
			return r;
		len += n;
		if (len < size) {
			data[len] = '\0';
			*ret_data = jsl_steal(&data);
			*ret_len = len;
			return 0;
		}
	}
	return -EFBIG;
}

int jsl_file_load(const char *path, size_t max, char **ret_data, size_t *ret_len)
{
	jsl_autoclose int fd = open(path, O_RDONLY | O_CLOEXEC);

	return fd < 0 ? -errno : jsl_file_read_all(fd, max, ret_data, ret_len);
}

ssize_t jsl_file_load_start(int dir, const char *path, void *ret_data, size_t size)
{
	jsl_autoclose int fd = openat(dir, path, O_RDONLY | O_CLOEXEC);
	char *data = ret_data;
	size_t len = 0;
	int r = fd < 0 ? -errno : fill(fd, data, size - 1, NO_OFFSET, &len);

	data[r < 0 ? 0 : len] = '\0';
	return r < 0 ? r : (ssize_t)len;
}

/* ---- writing ---- */

int jsl_file_write_at(int fd, const void *data, size_t len, uint64_t at)
{
	for (size_t done = 0; done < len;) {
		const char *from = (const char *)data + done;
		ssize_t n = at == NO_OFFSET
				    ? write(fd, from, len - done)
				    : pwrite(fd, from, len - done, (off_t)(at + done));

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n < 0 ? -errno : -EIO;
		done += (size_t)n;
	}
	return 0;
}

int jsl_file_write_all(int fd, const void *data, size_t len)
{
	return jsl_file_write_at(fd, data, len, NO_OFFSET);
}

int jsl_file_sync_dir(int dir, const char *path)
{
	jsl_autoclose int fd = openat(dir, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 || fsync(fd) < 0 ? -errno : 0;
}

int jsl_file_sync_parent(int dir, const char *path)
{
	char copy[PATH_MAX];

	/* This needs no descriptor, so it also works in a process that has none left. */
	if (dir != AT_FDCWD && strchr(path, '/') == NULL)
		return fsync(dir) < 0 ? -errno : 0;
	if (snprintf(copy, sizeof(copy), "%s", path) >= (int)sizeof(copy))
		return -ENAMETOOLONG;
	return jsl_file_sync_dir(dir, dirname(copy));
}

/* ---- replacing ---- */

/* O_EXCL ensures that the file has @mode, and that it is not reached through a link. */
int jsl_draft_init(struct jsl_draft *d, int dir, const char *path, mode_t mode)
{
	(void)unlinkat(dir, path, 0);
	d->dir = dir;
	d->fd = openat(dir, path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, mode);
	d->path = d->fd < 0 ? NULL : path;
	return d->fd < 0 ? -errno : 0;
}

void jsl_draft_deinit(struct jsl_draft *d)
{
	if (d->path != NULL)
		(void)unlinkat(d->dir, d->path, 0);
	if (d->fd >= 0)
		(void)close(d->fd);
}

/* NFS reports a failed write only when the file is synced or a descriptor is closed. */
static bool is_written(int fd, bool is_durable)
{
	int copy;

	if (is_durable)
		return fsync(fd) == 0;
	copy = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	return copy >= 0 && close(copy) == 0;
}

/*
 * The order matters. Without the first sync, a power cut could leave the name on a file
 * that lacks its data. Without the second, it could bring the old file back.
 */
int jsl_draft_commit(struct jsl_draft *d, const char *target, enum jsl_draft_sync sync)
{
	bool is_durable = sync == JSL_DRAFT_DURABLE;

	if (!is_written(d->fd, is_durable) ||
	    renameat(d->dir, d->path, d->dir, target) < 0)
		return -errno;
	d->path = NULL;
	return is_durable ? jsl_file_sync_parent(d->dir, target) : 0;
}
