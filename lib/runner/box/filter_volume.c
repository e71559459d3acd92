/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * With a volume, the program profile also gets the calls that embedded databases need.
 * They are a part of filter_application.c, which gives the reasons for their conditions.
 * jsl-box itself decides flock and F_SETLKW in locks.c.
 */

#include "config.h"

#include "filter_table.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

#include "base/util.h"

static const struct box_group groups[] = {
	{"storage engines such as RocksDB",
	 BOX_CALLS("sync_file_range", "sync_file_range2", "readahead", "preadv2",
		   "pwritev2")},
	{"extended attributes", BOX_CALLS("removexattr", "lremovexattr", "fremovexattr")},
};

static const struct box_condition conditions[] = {
	{"fcntl", 1, BOX_WHOLE, F_SETLK, "FileChannel.tryLock() and embedded databases"},
	{"fcntl", 1, BOX_WHOLE, F_GETLK, "SQLite looks for other writers"},
	{"setxattr", 3, BOX_LONG_VALUE, 0, "metadata of files"},
	{"lsetxattr", 3, BOX_LONG_VALUE, 0, "metadata of files"},
	{"fsetxattr", 3, BOX_LONG_VALUE, 0, "UserDefinedFileAttributeView"},
};

static const struct box_probe probes[] = {
	{"fcntl", F_SET_RW_HINT, 0, "RocksDB's hint would also apply to shared files"},
	{"ioctl", FS_IOC_GETVERSION, ENOTTY, "RocksDB works without it"},
	{"ioctl", FICLONE, EOPNOTSUPP, "callers copy the file instead"},
};

const struct box_table box_volume_table = {
	.groups = groups,
	.n_groups = JSL_COUNT(groups),
	.conditions = conditions,
	.n_conditions = JSL_COUNT(conditions),
	.probes = probes,
	.n_probes = JSL_COUNT(probes),
};
