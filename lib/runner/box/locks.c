/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The file locks of an application, or of an instance with a volume. No lock in one
 * sandbox may block another sandbox.
 *
 * Sandboxes share read-only files, and devices like /dev/null. An exclusive lock of fcntl
 * needs write access, so jsl-box only has to refuse waiting for one on a device. flock
 * needs no write access, so it is refused for all shared files. A program that swaps its
 * descriptor after the check gets a lock for which nobody else can wait.
 *
 * Each locked range takes memory of the kernel, which no resource limit covers.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>

static bool is_device(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISCHR(st.st_mode);
}

static bool is_read_only(const char *path)
{
	struct statvfs fs;

	return statvfs(path, &fs) == 0 && (fs.f_flag & ST_RDONLY) != 0;
}

bool box_locks_serve(const struct box_call *call)
{
	bool is_flock = call->nr == SYS_flock;
	char path[48];

	if (!is_flock && (call->nr != SYS_fcntl || call->args[1] != F_SETLKW))
		return false;
	snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)call->thread, call->args[0]);
	if (is_device(path) || (is_flock && is_read_only(path)))
		box_filter_fail(call, ENOLCK);
	else
		box_filter_continue(call);
	return true;
}

/* The kernel lists only the POSIX locks of this PID namespace. */
bool box_has_too_many_locks(void)
{
	return box_count_lines("/proc/locks", " POSIX ", JSL_BOX_LOCKS_MAX + 1) >
	       JSL_BOX_LOCKS_MAX;
}
