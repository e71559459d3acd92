/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Removes the unpacked archives that no runner has locked; see files/tempdir.h. This runs
 * outside a sandbox, perhaps as root, on trees that a sandbox has written. So it uses no
 * path below the parent: it opens one name at a time, and follows no link (rule 1).
 */

#include "config.h"

#include "box.h"

#include <dirent.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

DIR *box_open_dir(int parent, const char *name)
{
	int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	DIR *dir = fd >= 0 ? fdopendir(fd) : NULL;

	if (dir == NULL && fd >= 0)
		close(fd);
	return dir;
}

static void empty(DIR *dir, int depth)
{
	const struct dirent *entry;

	while ((entry = readdir(dir)) != NULL) {
		const char *name = entry->d_name;
		DIR *below;

		if (strcmp(name, ".") == 0 || strcmp(name, "..") == 0 ||
		    unlinkat(dirfd(dir), name, 0) == 0)
			continue;
		below = depth < BOX_DEPTH_MAX ? box_open_dir(dirfd(dir), name) : NULL;
		if (below != NULL) {
			empty(below, depth + 1);
			closedir(below);
		}
		(void)unlinkat(dirfd(dir), name, AT_REMOVEDIR);
	}
}

/** In /tmp, other users may have such directories too. */
static void sweep_one(int parent, const char *name)
{
	DIR *dir = box_open_dir(parent, name);
	struct stat st;

	if (dir == NULL)
		return;
	if (fstat(dirfd(dir), &st) == 0 && st.st_uid == geteuid() &&
	    flock(dirfd(dir), LOCK_EX | LOCK_NB) == 0) {
		empty(dir, 0);
		(void)unlinkat(parent, name, AT_REMOVEDIR);
	}
	closedir(dir);
}

int box_sweep(const char *path)
{
	DIR *parent = opendir(path);
	const struct dirent *entry;

	if (parent == NULL)
		return 1;
	while ((entry = readdir(parent)) != NULL)
		if (strncmp(entry->d_name, JSL_BOX_UNPACKED, strlen(JSL_BOX_UNPACKED)) ==
		    0)
			sweep_one(dirfd(parent), entry->d_name);
	closedir(parent);
	return 0;
}
