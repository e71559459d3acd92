/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes the class files of a job into the directory on the JVM's class path; see box.h.
 * No submitted code has run in the box yet, so the directory is empty (rule 1). The names
 * come from a compiler that has read hostile sources, so each one is checked (rule 8).
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/file.h"

enum { FIELD_HEAD = 5, NAME_HEAD = 2 };

static const char suffix[] = ".class";

/** Make the directories of the package, and turn the binary name @path into a path. */
static int make_package(int dir, char *path)
{
	for (char *part = path;;) {
		char *end = part + strcspn(part, "./");

		if (end == part || *end == '/')
			return -EINVAL;
		if (*end == '\0')
			return 0;
		*end = '\0';
		if (mkdirat(dir, path, 0755) < 0 && errno != EEXIST)
			return -errno;
		*end = '/';
		part = end + 1;
	}
}

static int write_file(int dir, const char *path, const uint8_t *data, size_t len)
{
	jsl_autoclose int fd =
		openat(dir, path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);

	return fd < 0 ? -errno : jsl_file_write_all(fd, data, len);
}

static int write_class(int dir, const uint8_t *field, size_t len)
{
	char path[PATH_MAX];
	size_t name_len;
	int err;

	if (len < NAME_HEAD)
		return -EINVAL;
	name_len = (size_t)field[0] << 8 | field[1];
	if (name_len > len - NAME_HEAD)
		return -EINVAL;
	if (name_len + sizeof(suffix) > sizeof(path))
		return -ENAMETOOLONG;
	memcpy(path, field + NAME_HEAD, name_len);
	path[name_len] = '\0';
	err = make_package(dir, path);
	if (err != 0)
		return err;
	memcpy(path + name_len, suffix, sizeof(suffix));
	return write_file(dir, path, field + NAME_HEAD + name_len,
			  len - NAME_HEAD - name_len);
}

static int write_fields(int dir, const uint8_t *at, size_t left)
{
	int err = 0;

	while (err == 0 && left > 0) {
		size_t len;

		if (left < FIELD_HEAD)
			return -EINVAL;
		len = jsl_get_be32(at + 1);
		if (len > left - FIELD_HEAD)
			return -EINVAL;
		err = write_class(dir, at + FIELD_HEAD, len);
		at += FIELD_HEAD + len;
		left -= FIELD_HEAD + len;
	}
	return err;
}

int box_write_classes(int from, int dir)
{
	struct stat st;
	void *fields;
	int err;

	if (fstat(from, &st) < 0)
		return -errno;
	if (st.st_size == 0)
		return 0;
	fields = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE, from, 0);
	if (fields == MAP_FAILED)
		return -errno;
	err = write_fields(dir, fields, (size_t)st.st_size);
	munmap(fields, (size_t)st.st_size);
	return err;
}
