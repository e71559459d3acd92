/* SPDX-License-Identifier: BSD-2-Clause */
/* The class lists and the archives of applications on disk; see app_files.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/format.h"
#include "base/util.h"
#include "io/file.h"
#include "io/release.h"
#include "runner/cds/app_files.h"

enum {
	KEEP_S = 30 * 86400,
	FILES_MAX = 4096,
	FILE_MODE = 0444 /* the user of a sandbox reads it through a mount */
};

char *jsl_runner__app_path(const struct jsl_runner__app_files *files,
			   const struct jsl_runner__app_name *name)
{
	return jsl_format("%s/%s", files->dir, name->text);
}

bool jsl_runner__app_touch(const struct jsl_runner__app_files *files,
			   const struct jsl_runner__app_name *name)
{
	jsl_autofree char *path = jsl_runner__app_path(files, name);

	return path != NULL && utimensat(AT_FDCWD, path, NULL, 0) == 0;
}

void jsl_runner__app_remove(const struct jsl_runner__app_files *files,
			    const struct jsl_runner__app_name *name)
{
	jsl_autofree char *path = jsl_runner__app_path(files, name);

	if (path != NULL)
		(void)unlink(path);
}

static int open_list(const struct jsl_runner__app_files *files, const char *name)
{
	jsl_autofree char *path = NULL;
	int fd;

	if (files->dir == NULL ||
	    strcmp(name + strspn(name, "0123456789abcdef"), ".classes") != 0)
		return -ENOENT;
	path = jsl_format("%s/%s", files->dir, name);
	if (path == NULL)
		return -ENOMEM;
	fd = open(path, O_RDONLY | O_CLOEXEC);
	return fd >= 0 ? fd : -errno;
}

int jsl_runner__app_read_list(const struct jsl_runner__app_files *files, const char *name,
			      struct jsl_blob **ret_list)
{
	jsl_autoclose int fd = open_list(files, name);
	struct jsl_blob *list;
	struct stat st;
	size_t len;
	int err;

	if (fd < 0)
		return fd;
	if (fstat(fd, &st) < 0)
		return -errno;
	if (st.st_size > JSL_RUNNER__CLASS_LIST_MAX)
		return -EFBIG;
	list = jsl_blob_new(NULL, (size_t)st.st_size);
	if (list == NULL)
		return -ENOMEM;
	err = jsl_file_read_at(fd, jsl_blob_fill(list), jsl_blob_len(list), 0, &len);
	if (err == 0 && len == jsl_blob_len(list)) {
		*ret_list = list;
		return 0;
	}
	jsl_blob_unref(list);
	return err != 0 ? err : -EIO;
}

/* ---- writing ---- */

/** The directory is made anew if an operator has removed it. */
static int create(const struct jsl_runner__app_files *files)
{
	jsl_autoclose int fd = -1;

	if (mkdir(files->dir, S_IRWXU) < 0 && errno != EEXIST)
		return -errno;
	fd = open(files->dir, O_TMPFILE | O_WRONLY | O_CLOEXEC, FILE_MODE);
	if (fd < 0 || fchmod(fd, FILE_MODE) < 0)
		return -errno;
	return jsl_steal_fd(&fd);
}

int jsl_runner__app_write(const struct jsl_runner__app_files *files,
			  struct jsl_runner__app_writer *w, struct jsl_bytes bytes)
{
	int fd = w->fd >= 0 ? w->fd : create(files);
	struct statvfs fs;

	if (fd < 0)
		return fd;
	w->fd = fd;
	if (w->bytes + bytes.len > jsl_min(files->max_bytes, JSL_RUNNER__APP_ARCHIVE_MAX))
		return -EFBIG;
	if (fstatvfs(fd, &fs) < 0)
		return -errno;
	if ((uint64_t)fs.f_bavail * fs.f_frsize < files->reserve_bytes + bytes.len)
		return -ENOSPC;
	w->bytes += bytes.len;
	return jsl_file_write_at(fd, bytes.data, bytes.len, w->bytes - bytes.len);
}

int jsl_runner__app_commit(const struct jsl_runner__app_files *files,
			   struct jsl_runner__app_writer *w,
			   const struct jsl_runner__app_name *name)
{
	jsl_autofree char *from = jsl_format("/proc/self/fd/%d", w->fd);
	jsl_autofree char *to = jsl_runner__app_path(files, name);
	int err = from != NULL && to != NULL ? 0 : -ENOMEM;

	/* Another runner may share the directory, and its file is as good. */
	if (err == 0 && linkat(AT_FDCWD, from, AT_FDCWD, to, AT_SYMLINK_FOLLOW) < 0 &&
	    errno != EEXIST)
		err = -errno;
	jsl_io_close(&w->fd);
	return err;
}

/* ---- times ---- */

struct jsl_runner__app_name jsl_runner__app_time_name(struct jsl_bytes bundle)
{
	struct jsl_runner__archive_key key;
	struct jsl_runner__app_name name;

	jsl_hex(bundle.data, jsl_min(bundle.len, (sizeof(key.text) - 1) / 2), key.text);
	snprintf(name.text, sizeof(name.text), "%s.time", key.text);
	return name;
}

/** Returns 0 if there is no time. A file that a crash has left empty is removed. */
static uint64_t read_time(const struct jsl_runner__app_files *files,
			  const struct jsl_runner__app_name *name)
{
	jsl_autofree char *path = jsl_runner__app_path(files, name);
	jsl_autoclose int fd = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	uint8_t bytes[sizeof(uint64_t)];

	if (fd < 0)
		return 0;
	if (read(fd, bytes, sizeof(bytes)) == sizeof(bytes) && jsl_get_be64(bytes) != 0)
		return jsl_get_be64(bytes);
	(void)unlink(path);
	return 0;
}

uint64_t jsl_runner__app_keep_time(const struct jsl_runner__app_files *files,
				   const struct jsl_runner__app_name *name,
				   uint64_t now_ms)
{
	struct jsl_runner__app_writer w = {.fd = -1};
	uint64_t stored_ms = read_time(files, name);
	uint8_t bytes[sizeof(now_ms)];

	if (stored_ms != 0)
		return stored_ms;
	jsl_put_be64(bytes, now_ms);
	if (jsl_runner__app_write(files, &w, (struct jsl_bytes){bytes, sizeof(bytes)}) ==
		    0 &&
	    jsl_runner__app_commit(files, &w, name) == 0)
		stored_ms =
			read_time(files, name); /* another runner may have been first */
	jsl_io_close(&w.fd);
	return stored_ms != 0 ? stored_ms : now_ms;
}

/* ---- pruning ---- */

struct entry {
	struct jsl_runner__app_name name;
	struct timespec used;
	uint64_t bytes;
};

struct listing {
	int dir;
	size_t n;
	struct entry of[FILES_MAX];
};

/** Files with other names are left alone. */
static bool is_own(const char *name)
{
	size_t len = strspn(name, "0123456789abcdef");

	return len == sizeof(struct jsl_runner__archive_key) - 1 &&
	       (strcmp(name + len, ".jsa") == 0 || strcmp(name + len, ".classes") == 0 ||
		strcmp(name + len, ".time") == 0);
}

static int add_entry(void *arg, const char *name)
{
	struct listing *l = arg;
	struct entry *e = &l->of[l->n];
	struct stat st;

	if (!is_own(name) || fstatat(l->dir, name, &st, 0) < 0)
		return 0;
	*e = (struct entry){.used = st.st_mtim, .bytes = (uint64_t)st.st_size};
	memcpy(e->name.text, name, strlen(name));
	return ++l->n == FILES_MAX;
}

static int newest_first(const void *left, const void *right)
{
	const struct timespec *a = &((const struct entry *)left)->used;
	const struct timespec *b = &((const struct entry *)right)->used;

	if (a->tv_sec != b->tv_sec)
		return a->tv_sec > b->tv_sec ? -1 : 1;
	return (a->tv_nsec < b->tv_nsec) - (a->tv_nsec > b->tv_nsec);
}

void jsl_runner__app_prune(const struct jsl_runner__app_files *files)
{
	jsl_autoclose int dir = open(files->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	jsl_autofree struct listing *l = dir >= 0 ? malloc(sizeof(*l)) : NULL;
	uint64_t bytes = 0;

	if (l == NULL)
		return;
	l->dir = dir;
	l->n = 0;
	(void)jsl_io_dir_each(dir, add_entry, l);
	qsort(l->of, l->n, sizeof(l->of[0]), newest_first);
	for (size_t i = 0; i < l->n; i++) {
		const struct entry *e = &l->of[i];

		bytes += e->bytes;
		if (bytes > files->max_bytes || i >= FILES_MAX / 2 ||
		    time(NULL) - e->used.tv_sec > KEEP_S)
			(void)unlinkat(dir, e->name.text, 0);
	}
}
