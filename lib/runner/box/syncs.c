/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Notices that an instance without a volume syncs a temporary file, as an embedded
 * database does. The filter passes these calls to jsl-box, which always lets them
 * continue. After the first such file it no longer examines them.
 */

#include "config.h"

#include "box.h"

#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>

/** All writable files of such a sandbox are temporary. */
static bool syncs_file(const struct box_call *call)
{
	struct statvfs fs;
	struct stat st;
	char path[48];

	if (call->nr == SYS_msync) /* without this flag, libraries only test an address */
		return (call->args[2] & MS_SYNC) != 0;
	snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)call->thread, call->args[0]);
	return stat(path, &st) == 0 && S_ISREG(st.st_mode) && statvfs(path, &fs) == 0 &&
	       (fs.f_flag & ST_RDONLY) == 0;
}

bool box_syncs_serve(const struct box_call *call, struct jsl_box_gauges *gauges)
{
	if (call->nr != SYS_fsync && call->nr != SYS_fdatasync && call->nr != SYS_msync)
		return false;
	if (gauges != NULL && jsl_box_gauge(&gauges->has_synced) == 0 && syncs_file(call))
		jsl_box_gauge_set(&gauges->has_synced, 1);
	box_filter_continue(call);
	return true;
}
