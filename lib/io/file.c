/* SPDX-License-Identifier: BSD-2-Clause */
/* Files and directories; see file.h. */

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <stdint.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "io/file.h"

/* File systems use the last two for a wrong checksum and for a broken structure. */
bool jsl_io_file_is_damage(int err)
{
	return err == -EIO || err == -ENODATA || err == -EBADMSG || err == -EUCLEAN;
}

static bool has_moving_flags(int fd, int *ret_flags)
{
	struct statfs fs;

	return fstatfs(fd, &fs) == 0 && (uint32_t)fs.f_type == BTRFS_SUPER_MAGIC &&
	       ioctl(fd, FS_IOC_GETFLAGS, ret_flags) == 0 &&
	       (*ret_flags & FS_NOCOW_FL) == 0;
}

bool jsl_io_file_moves(int fd)
{
	int flags = 0;

	return has_moving_flags(fd, &flags);
}

void jsl_io_file_fix_place(int fd)
{
	int flags = 0;

	if (!has_moving_flags(fd, &flags))
		return;
	flags = (flags & ~FS_COMPR_FL) | FS_NOCOW_FL;
	(void)ioctl(fd, FS_IOC_SETFLAGS, &flags);
}

int jsl_io_dir_each(int dir_fd, int (*fn)(void *arg, const char *name), void *arg)
{
	jsl_autoclose int fd = openat(dir_fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *dir = fd >= 0 ? fdopendir(fd) : NULL;
	int r = 0;

	if (dir == NULL)
		return -errno;
	(void)jsl_steal_fd(&fd);
	while (r == 0) {
		const struct dirent *entry;

		errno = 0;
		entry = readdir(dir);
		if (entry == NULL) {
			r = -errno;
			break;
		}
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			r = fn(arg, entry->d_name);
	}
	(void)closedir(dir);
	return r;
}
