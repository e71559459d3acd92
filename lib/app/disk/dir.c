/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes, syncs, tidies and measures the directory. These calls wait for the disk. */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "app/disk/disk_int.h"
#include "base/cleanup.h"
#include "base/file.h"

#define PARTS "/parts"

bool jsl_disk__fail_with(struct jsl_disk__error *e, int err, const char *doing)
{
	if (e->err == 0)
		*e = (struct jsl_disk__error){.err = err == -EDQUOT ? -ENOSPC : err,
					      .doing = doing};
	return false;
}

bool jsl_disk__fail(struct jsl_disk__error *e, const char *doing)
{
	return jsl_disk__fail_with(e, -errno, doing);
}

bool jsl_disk__mismatch(struct jsl_disk__error *e)
{
	*e = (struct jsl_disk__error){.err = -EBADMSG, .cause = JSL_DISK__MISMATCH};
	return false;
}

const char *jsl_disk__part_path(const struct jsl_disk *d, uint64_t part,
				char ret_path[JSL_DISK_PATH_MAX])
{
	snprintf(ret_path, JSL_DISK_PATH_MAX, "%s" PARTS "/%" PRIu64, d->dir, part);
	return ret_path;
}

void jsl_disk__drop_part(struct jsl_disk *d, uint64_t *part)
{
	char path[JSL_DISK_PATH_MAX];

	if (*part != 0 && unlink(jsl_disk__part_path(d, *part, path)) == 0)
		(void)jsl_disk__measure(d);
	*part = 0;
}

static const char *parent_of(const char *dir, char path[JSL_DISK_PATH_MAX])
{
	snprintf(path, JSL_DISK_PATH_MAX, "%s", dir);
	return dirname(path);
}

/* Some file systems cannot sync a directory, and need no such sync. */
static bool check_sync(int err, struct jsl_disk__error *e)
{
	return err == 0 || err == -EINVAL || jsl_disk__fail_with(e, err, "sync");
}

bool jsl_disk__sync_dir(const char *dir, struct jsl_disk__error *e)
{
	return check_sync(jsl_file_sync_dir(AT_FDCWD, dir), e);
}

bool jsl_disk__sync_parent(const char *dir, struct jsl_disk__error *e)
{
	return check_sync(jsl_file_sync_parent(AT_FDCWD, dir), e);
}

static void remove_parts(const struct jsl_disk *d)
{
	char path[JSL_DISK_PATH_MAX];
	DIR *parts;

	snprintf(path, sizeof(path), "%s" PARTS, d->dir);
	parts = opendir(path);
	if (parts == NULL)
		return;
	for (const struct dirent *entry; (entry = readdir(parts)) != NULL;)
		if (entry->d_name[0] != '.')
			(void)unlinkat(dirfd(parts), entry->d_name, 0);
	(void)closedir(parts);
}

void jsl_disk__tidy(struct jsl_disk *d)
{
	pthread_mutex_lock(&d->dir_lock);
	if (!d->tidy)
		remove_parts(d);
	d->tidy = true;
	pthread_mutex_unlock(&d->dir_lock);
}

/* An earlier process may have died between mkdir() and the sync. */
static bool make_dirs(struct jsl_disk *d, struct jsl_disk__error *e)
{
	char parts[JSL_DISK_PATH_MAX];

	snprintf(parts, sizeof(parts), "%s" PARTS, d->dir);
	if (d->made && access(parts, F_OK) == 0)
		return true;
	d->made = false;
	if ((mkdir(d->dir, 0700) < 0 && errno != EEXIST) ||
	    (mkdir(parts, 0700) < 0 && errno != EEXIST) ||
	    (d->reachable && chmod(d->dir, 0711) < 0))
		return jsl_disk__fail(e, "make");
	d->made = !d->durable || jsl_disk__sync_parent(d->dir, e);
	return d->made;
}

bool jsl_disk__prepare(struct jsl_disk *d, struct jsl_disk__error *e)
{
	bool ok;

	jsl_disk__tidy(d);
	pthread_mutex_lock(&d->dir_lock);
	ok = make_dirs(d, e);
	pthread_mutex_unlock(&d->dir_lock);
	return ok;
}

/* A file system without a size reports no blocks. */
uint64_t jsl_disk_measure_dir(const char *dir)
{
	char path[JSL_DISK_PATH_MAX];
	struct statvfs fs;

	if ((statvfs(dir, &fs) == 0 || statvfs(parent_of(dir, path), &fs) == 0) &&
	    fs.f_blocks > 0)
		return (uint64_t)fs.f_bavail * fs.f_frsize;
	return UINT64_MAX;
}

uint64_t jsl_disk__measure(struct jsl_disk *d)
{
	uint64_t bytes = jsl_disk_measure_dir(d->dir);

	d->free_bytes = bytes;
	return bytes;
}
