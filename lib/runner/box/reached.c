/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Notices the limits that an application has reached. The kernel enforces them by letting
 * a call fail, and many frameworks catch that error, so the owner would not learn of it.
 * Each limit is reported once, except that /tmp is reported whenever it fills up, and for
 * all instances, because the runner then has them replaced (W6).
 */

#include "config.h"

#include "box.h"

#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

static bool reported[JSL_BOX_LIMITS];

void box_report_limit(enum jsl_box_limit limit)
{
	if (!reported[limit])
		box_send(&(struct jsl_box_message){.type = JSL_BOX_REACHED,
						   .limit = limit});
	reported[limit] = true;
}

/** The kernel assigns the lowest free number, so the highest one is used last. */
static bool has_last_descriptor(const struct box_opts *o, pid_t java)
{
	char path[48];
	struct stat st;

	snprintf(path, sizeof(path), "/proc/%d/fd/%llu", (int)java,
		 (unsigned long long)o->files - 1);
	return lstat(path, &st) == 0;
}

static void track(enum jsl_box_limit limit, bool is_reached)
{
	if (is_reached)
		box_report_limit(limit);
	else
		reported[limit] = false;
}

void box_check_disk(void)
{
	struct statvfs tmp;

	if (statvfs("/tmp", &tmp) < 0)
		return;
	track(JSL_BOX_LIMIT_DISK, tmp.f_bfree == 0);
	track(JSL_BOX_LIMIT_INODES, tmp.f_ffree == 0);
}

void box_check_limits(const struct box_opts *o, pid_t java, uint64_t threads)
{
	if (threads + 1 >= o->processes) /* the limit includes jsl-box */
		box_report_limit(JSL_BOX_LIMIT_THREADS);
	if (has_last_descriptor(o, java))
		box_report_limit(JSL_BOX_LIMIT_FILES);
	box_check_disk();
}
