/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-box fingerprint: prints eight bytes that change when a file in one of two directory
 * trees is written, replaced, added or removed; see runner/files/bundle.h. It reads only
 * metadata, like the index of git, so large files cost no time.
 *
 * This runs outside a sandbox on trees that a sandbox has written. So it follows no link,
 * and opens only directories (rule 1).
 */

#include "config.h"

#include "box.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/siphash.h"

/** A new name needs no field, because it changes the times of the directory. */
static uint64_t hash_of(const struct stat *st)
{
	static const uint8_t key[16];
	const uint64_t fields[] = {st->st_mode, (uint64_t)st->st_size,
				   (uint64_t)st->st_ctim.tv_sec,
				   (uint64_t)st->st_ctim.tv_nsec};

	return jsl_siphash(key, fields, sizeof(fields));
}

/**
 * Add @name and all files below it to *@sum, which does not depend on their order.
 * Returns false if one of them cannot be examined.
 */
static bool add(uint64_t *sum, int parent, const char *name, int depth)
{
	const struct dirent *entry;
	struct stat st;
	bool ok = true;
	DIR *dir;

	if (fstatat(parent, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
		return false;
	*sum += hash_of(&st);
	if (!S_ISDIR(st.st_mode))
		return true;
	dir = depth < BOX_DEPTH_MAX ? box_open_dir(parent, name) : NULL;
	if (dir == NULL)
		return false;
	while (ok && (entry = readdir(dir)) != NULL)
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			ok = add(sum, dirfd(dir), entry->d_name, depth + 1);
	closedir(dir);
	return ok;
}

int box_fingerprint(const char *first, const char *second)
{
	uint64_t sum = 0;

	if (!add(&sum, AT_FDCWD, first, 0) || !add(&sum, AT_FDCWD, second, 0))
		sum = JSL_BOX_NO_FINGERPRINT;
	return jsl_file_write_all(STDOUT_FILENO, &sum, sizeof(sum)) < 0;
}
