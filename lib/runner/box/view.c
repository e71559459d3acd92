/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A private, writable view of a bundle's task root; see box.h. The bundle is shared, so
 * it must never change. Links would not do, because servers refuse to follow them.
 *
 * In a sandbox the view is an overlay. Its changes are in the file system of /tmp, so
 * both share one limit. If the kernel refuses the overlay, the tree is rebuilt in that
 * file system: small files are copied, and the others are mounted read-only, which takes
 * no space. Without a sandbox nothing can be mounted, and all files are copied.
 *
 * An unpacker has written the tree, so only its directories and regular files are used
 * (rule 1). No archive may exhaust the file system here, because the runner would take
 * the failure for a fault of the worker.
 *
 * The directories on the way to a volume are created first, in the empty layer of
 * changes. They hide any file or link of the archive that has the same name.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "spec/volume_path.h"

/* In the end VISIBLE covers /tmp, and hides the other two. */
#define CHANGES "/tmp/changes"
#define SCRATCH "/tmp/scratch"
#define VISIBLE "/tmp/visible"

enum {
	ENTRIES_MAX = 10000, /* of a rebuilt tree; each takes memory of the kernel */
	OWN_INODES = 16,     /* the directories above, and the overlay's own files */
	COPY_SHARE = 4,	     /* copies take at most a quarter of /tmp */
	COPY_BYTES_MAX = 1 << 20
};

/** What a rebuilt tree may still use. */
struct budget {
	bool unlimited;
	int entries;
	int spare_entries; /* for the directories on the way to the volume */
	uint64_t pages;
	char volume[PATH_MAX]; /* its place in the new tree; "": none */
};

static void __attribute__((noreturn)) fail(int err)
{
	box_die("application directory", err);
}

static void need(bool ok)
{
	if (!ok)
		fail(errno);
}

/** The new mount keeps the flags of the old one, such as read-only and noexec. */
static void mount_again(const char *from, const char *to)
{
	need(mount(from, to, NULL, MS_BIND | MS_REC, NULL) == 0);
}

static void copy_file(const char *from, int to, const struct stat *st)
{
	const struct timespec times[] = {st->st_atim, st->st_mtim};
	int fd = open(from, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	ssize_t n;

	need(fd >= 0);
	do
		n = sendfile(to, fd, NULL, INT_MAX);
	while (n > 0);
	need(n == 0 && futimens(to, times) == 0);
	close(fd);
}

/** Jars make up most of an application, which does not change them. */
static bool may_copy(struct budget *left, const char *path, const struct stat *st)
{
	const uint64_t pages = (uint64_t)(st->st_size / getpagesize()) + 1;
	const char *extension = strrchr(path, '.');

	if (left->unlimited)
		return true;
	if (st->st_size > COPY_BYTES_MAX || pages > left->pages ||
	    (extension != NULL && strcmp(extension, ".jar") == 0))
		return false;
	left->pages -= pages;
	return true;
}

static void rebuild_file(struct budget *left, const char *from, const char *to,
			 const struct stat *st)
{
	int fd = open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, st->st_mode & 0777);

	need(fd >= 0);
	if (may_copy(left, from, st))
		copy_file(from, fd, st);
	else
		mount_again(from, to);
	close(fd);
}

static void join(char path[PATH_MAX], const char *dir, const char *name)
{
	if (snprintf(path, PATH_MAX, "%s/%s", dir, name) >= PATH_MAX)
		fail(ENAMETOOLONG);
}

static void rebuild(struct budget *left, const char *from, const char *to, int depth);

static void rebuild_entry(struct budget *left, const char *from_dir, const char *to_dir,
			  const char *name, int depth)
{
	char from[PATH_MAX], to[PATH_MAX];
	struct stat st;

	join(from, from_dir, name);
	join(to, to_dir, name);
	need(lstat(from, &st) == 0);
	if (jsl_volume_path_is_in(left->volume, to)) {
		if (S_ISDIR(st.st_mode) && strcmp(left->volume, to) != 0)
			rebuild(left, from, to, depth + 1);
	} else if (S_ISREG(st.st_mode)) {
		rebuild_file(left, from, to, &st);
	} else if (S_ISDIR(st.st_mode) && depth < BOX_DEPTH_MAX) {
		need(mkdir(to, 0755) == 0);
		rebuild(left, from, to, depth + 1);
	}
}

static int is_child(const struct dirent *entry)
{
	return strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
}

/** Fill the empty directory @to. The names are sorted, so all workers do the same. */
static void rebuild(struct budget *left, const char *from, const char *to, int depth)
{
	struct dirent **entries;
	int n = scandir(from, &entries, is_child, alphasort);
	bool uses_spare = n > left->entries && jsl_volume_path_is_in(left->volume, to);
	int *allowed = uses_spare ? &left->spare_entries : &left->entries;

	need(n >= 0);
	if (left->unlimited || n <= *allowed) {
		*allowed -= n;
		for (int i = 0; i < n; i++)
			rebuild_entry(left, from, to, entries[i]->d_name, depth);
	} else {
		mount_again(from, to);
	}
	for (int i = 0; i < n; i++)
		free(entries[i]);
	free((void *)entries);
}

void box_copy_view(const struct box_opts *o)
{
	struct budget left = {.unlimited = true};

	if (o->volume != NULL)
		join(left.volume, ".", o->volume);
	rebuild(&left, o->view, ".", 0);
}

/** Let /tmp take @n more files than it has now. */
static void allow_inodes(unsigned long flags, uint64_t n)
{
	struct statvfs fs;
	char data[48];

	need(statvfs("/tmp", &fs) == 0);
	snprintf(data, sizeof(data), "nr_inodes=%llu",
		 (unsigned long long)(fs.f_files - fs.f_ffree) + n);
	need(mount(NULL, "/tmp", NULL, MS_REMOUNT | flags, data) == 0);
}

/** A user namespace can do this since Linux 5.11, unless a security policy forbids it. */
static bool mount_overlay(const char *dir, unsigned long flags)
{
	char data[PATH_MAX];

	snprintf(data, sizeof(data),
		 "lowerdir=%s,upperdir=" CHANGES ",workdir=" SCRATCH ",userxattr", dir);
	if (mount("overlay", dir, "overlay", flags, data) < 0)
		return false;
	/* The kernel makes an overlay read-only if it cannot use SCRATCH. */
	if (access(dir, W_OK) == 0)
		return true;
	need(umount(dir) == 0);
	return false;
}

static void make_way(struct budget *left, const struct box_opts *o)
{
	if (o->volume == NULL || !jsl_volume_path_is_in(o->volume, o->view))
		return;
	join(left->volume, CHANGES, o->volume + strlen(o->view) + 1);
	box_make_parents(left->volume);
	need(mkdir(left->volume, 0755) == 0);
}

void box_mount_view(const struct box_opts *o, unsigned long flags)
{
	struct budget left = {.entries = ENTRIES_MAX,
			      .spare_entries = ENTRIES_MAX,
			      .pages = o->disk_bytes / COPY_SHARE /
				       (uint64_t)getpagesize()};

	allow_inodes(flags, 2 * ENTRIES_MAX + OWN_INODES + JSL_VOLUME_PATH_MAX);
	need(mkdir(CHANGES, 0755) == 0 && mkdir(SCRATCH, 0700) == 0 &&
	     mkdir(VISIBLE, 0700) == 0);
	make_way(&left, o);
	if (!mount_overlay(o->view, flags)) {
		rebuild(&left, o->view, CHANGES, 0);
		mount_again(CHANGES, o->view);
	}
	if (o->sealed)
		need(mount(NULL, o->view, NULL, MS_REMOUNT | MS_BIND | MS_RDONLY | flags,
			   NULL) == 0);
	allow_inodes(flags, o->inodes);
	mount_again(VISIBLE, "/tmp");
}
