/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Keeps the files of the JDK as they are when the sandbox starts; see box.h.
 *
 * A package manager renames new files over the old ones, but a JVM opens many files late,
 * and jspawnhelper refuses a JVM of another version. A mount of the directory would show
 * the new files, and a rename detaches a mount on top of a single file. So the sandbox
 * gets a directory of its own, in which each file is a mount of the original.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#define STAGE "/tmp"
#define SIZE  "nr_inodes=512,mode=0755" /* a JDK has about 100 entries */

static size_t prefix_len; /* of the directory that is being pinned */

static int pin_entry(const char *from, const struct stat *st, int type, struct FTW *at)
{
	char to[PATH_MAX], target[PATH_MAX] = "";

	if (at->level == 0)
		return 0;
	snprintf(to, sizeof(to), STAGE "%s", from + prefix_len);
	if (type == FTW_NS)
		return -1;
	if (S_ISDIR(st->st_mode))
		return mkdir(to, 0755);
	if (S_ISLNK(st->st_mode))
		return readlink(from, target, sizeof(target) - 1) < 0
			       ? -1
			       : symlink(target, to);
	if (mknod(to, S_IFREG, 0) < 0)
		return -1;
	return mount(from, to, NULL, MS_BIND, NULL); /* it is read-only like its source */
}

void box_pin(const char *dir)
{
	const unsigned long flags = MS_NOSUID | MS_NODEV;

	prefix_len = strlen(dir);
	if (mount("tmpfs", STAGE, "tmpfs", flags, SIZE) < 0)
		return;
	if (nftw(dir, pin_entry, BOX_DEPTH_MAX, FTW_PHYS) == 0 &&
	    mount(NULL, STAGE, NULL, MS_REMOUNT | MS_RDONLY | flags, NULL) == 0 &&
	    mount(STAGE, dir, NULL, MS_MOVE, NULL) == 0)
		return;
	if (umount2(STAGE, MNT_DETACH) < 0)
		box_die("files of the JDK", errno);
}
