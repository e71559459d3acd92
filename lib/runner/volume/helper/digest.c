/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The digest of a tree, and the conditions under which a stamp shows each change (V3).
 * The digest covers the path and the stamp of each entry, in any order. It also covers
 * the boot id, because a power cut may leave a file with new data and its old ctime.
 */

#include "config.h"

#include <errno.h>
#include <linux/magic.h>
#include <string.h>
#include <sys/statfs.h>
#include <time.h>

#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/siphash.h"
#include "runner/volume/helper/helper.h"

enum {
	TICK_NS = 20000000, /* more than a tick of the clock of timestamps */
	YOUNG_S = 2	    /* the same for timestamps without fractions */
};

static uint64_t sum, shape;
static bool is_unknown;

bool has_stamps(int fd)
{
	struct statfs fs;

	if (fstatfs(fd, &fs) < 0)
		fail_to("examine the disk of");
	return fs.f_type == EXT4_SUPER_MAGIC || fs.f_type == XFS_SUPER_MAGIC ||
	       (uint32_t)fs.f_type == BTRFS_SUPER_MAGIC;
}

bool has_young_second(const struct stat *st)
{
	return st->st_ctim.tv_nsec == 0 && st->st_ctim.tv_sec + YOUNG_S >= time(NULL);
}

void wait_for_tick(void)
{
	struct timespec rest = {.tv_nsec = TICK_NS};

	while (nanosleep(&rest, &rest) < 0 && errno == EINTR)
		continue;
}

void digest_add(const struct stat *st)
{
	const uint8_t *key = (const uint8_t *)request.boot_id;
	const struct stamp stamp = stamp_of(st);
	const uint64_t parts[] = {jsl_siphash(key, path, strlen(path)),
				  jsl_siphash(key, &stamp, sizeof(stamp))};

	sum += jsl_siphash(key, parts, sizeof(parts));
	is_unknown |= has_young_second(st) || request.boot_id[0] == '\0';
}

uint64_t digest_value(void)
{
	return is_unknown ? 0 : sum | JSL_VOLUME_EMPTY_DIGEST;
}

static void digest_entry(int dir, const char *name, struct stat *st)
{
	jsl_autoclose int fd = S_ISDIR(st->st_mode) ? open_entry(dir, name, st) : -1;

	digest_add(st);
	if (fd >= 0)
		walk(fd, digest_entry);
}

uint64_t digest_of(int top)
{
	if (top >= 0)
		walk(top, digest_entry);
	return digest_value();
}

void shape_add(const struct stat *st)
{
	bool has_size = S_ISREG(st->st_mode) || S_ISLNK(st->st_mode);
	uint64_t links = S_ISDIR(st->st_mode) ? 0 : st->st_nlink;
	uint8_t key[16];

	jsl_put_be64(key, has_size ? (uint64_t)st->st_size : 0);
	jsl_put_be64(key + 8, links << 32 | (st->st_mode & (S_IFMT | KEPT_MODE)));
	shape += jsl_siphash(key, path, strlen(path));
}

uint64_t shape_value(void)
{
	return shape;
}
