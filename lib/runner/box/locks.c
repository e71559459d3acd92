/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The file locks of an application. No lock in one sandbox may block another sandbox.
 *
 * An exclusive lock of fcntl needs a file that is open for writing. The only such files
 * that sandboxes share are devices like /dev/null, so jsl-box lets nobody wait for a lock
 * on a device. A program that swaps the descriptor after the check blocks only itself.
 *
 * Each locked range takes memory of the kernel, which no resource limit covers.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/syscall.h>

bool box_locks_serve(const struct box_call *call)
{
	char path[48];
	struct stat st;

	if (call->nr != SYS_fcntl || call->args[1] != F_SETLKW)
		return false;
	snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)call->thread, call->args[0]);
	if (stat(path, &st) == 0 && S_ISCHR(st.st_mode))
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
