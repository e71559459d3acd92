/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes and removes temporary directories; see dev_dir.h. A directory without the file
 * "lock" is never removed: it may belong to another program, or be in the making. So the
 * file gets its name only when it is locked, and is the last one to be deleted.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/gateway/dev_dir.h"

#define PREFIX	 "jsl-dev-"
#define FILE_MAX (DEV_DIR_MAX + 16)

static const char *parent(void)
{
	const char *tmp = getenv("TMPDIR");

	return tmp != NULL && strlen(tmp) < 40 ? tmp : "/tmp";
}

static int remove_entry(const char *path, const struct stat *st, int type,
			struct FTW *ftw)
{
	(void)st;
	(void)type;
	if (ftw->level == 0 || (ftw->level == 1 && strcmp(path + ftw->base, "lock") == 0))
		return 0;
	(void)remove(path); /* go on with the others */
	return 0;
}

static void remove_all(const char *path)
{
	char lock[FILE_MAX];

	snprintf(lock, sizeof(lock), "%s/lock", path);
	(void)nftw(path, remove_entry, 16, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
	(void)unlink(lock);
	(void)rmdir(path);
}

static void remove_unused(const char *path)
{
	char lock[FILE_MAX];
	struct stat st;
	int fd;

	if (strlen(path) >= DEV_DIR_MAX || lstat(path, &st) < 0 || !S_ISDIR(st.st_mode) ||
	    st.st_uid != geteuid())
		return;
	snprintf(lock, sizeof(lock), "%s/lock", path);
	fd = open(lock, O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0)
		return;
	if (flock(fd, LOCK_EX | LOCK_NB) == 0)
		remove_all(path);
	close(fd);
}

static void remove_all_unused(void)
{
	char pattern[DEV_DIR_MAX];
	glob_t found;

	snprintf(pattern, sizeof(pattern), "%s/" PREFIX "??????", parent());
	if (glob(pattern, GLOB_NOSORT, NULL, &found) != 0)
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		remove_unused(found.gl_pathv[i]);
	globfree(&found);
}

static int make_lock(struct dev_dir *d)
{
	char made[FILE_MAX], lock[FILE_MAX];

	snprintf(made, sizeof(made), "%s/lock.new", d->path);
	snprintf(lock, sizeof(lock), "%s/lock", d->path);
	d->lock = open(made, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (d->lock < 0 || flock(d->lock, LOCK_EX | LOCK_NB) < 0 ||
	    rename(made, lock) < 0)
		return -errno;
	return 0;
}

int dev_dir_init(struct dev_dir *d)
{
	int r;

	d->lock = -1;
	remove_all_unused();
	snprintf(d->path, sizeof(d->path), "%s/" PREFIX "XXXXXX", parent());
	if (mkdtemp(d->path) == NULL)
		return -errno;
	/* Under root, another user runs the programs, and must reach their files. */
	r = geteuid() == 0 && chmod(d->path, 0711) < 0 ? -errno : make_lock(d);
	if (r < 0)
		dev_dir_deinit(d);
	return r;
}

void dev_dir_deinit(struct dev_dir *d)
{
	remove_all(d->path);
	if (d->lock >= 0)
		close(d->lock);
	d->lock = -1;
}
