/* SPDX-License-Identifier: BSD-2-Clause */
/* File permissions; see access.h. */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "runner/sandbox/access.h"

enum { DIR_MODE = 0755 };

bool jsl_runner__access_allows(const struct stat *st, uid_t uid, gid_t gid, mode_t bits)
{
	mode_t mode = st->st_mode;

	/* Only the first class that matches counts, even if another one allows more. */
	if (st->st_uid == uid)
		mode >>= 6;
	else if (st->st_gid == gid)
		mode >>= 3;
	return (mode & bits) == bits;
}

int jsl_runner__access_reach(const char *path, uid_t uid, gid_t gid)
{
	char part[PATH_MAX];
	struct stat st;

	assert(path[0] == '/');
	if (snprintf(part, sizeof(part), "%s", path) >= (int)sizeof(part))
		return -ENAMETOOLONG;
	for (char *p = part;; p++) {
		bool last = *p == '\0';
		char end = p == part ? '/' : *p;

		if (*p != '/' && !last)
			continue;
		if (p != part)
			*p = '\0';
		if (lstat(p == part ? "/" : part, &st) < 0)
			return -errno;
		if (!jsl_runner__access_allows(
			    &st, uid, gid,
			    (last ? S_IROTH : 0) | (S_ISDIR(st.st_mode) ? S_IXOTH : 0)))
			return -EACCES;
		if (last)
			return 0;
		*p = end;
	}
}

int jsl_runner__access_open_dir(const char *path)
{
	bool made = mkdir(path, DIR_MODE) == 0;
	jsl_autoclose int dir =
		open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	struct stat st;

	if (dir < 0 || fstat(dir, &st) < 0)
		return -errno;
	if (st.st_uid != geteuid() || (st.st_mode & (S_IWGRP | S_IWOTH)) != 0)
		return -EPERM;
	if (made && fchmod(dir, DIR_MODE) < 0) /* independent of the umask */
		return -errno;
	return jsl_steal_fd(&dir);
}

int jsl_runner__may_read(const struct jsl_runner__user *user, const char *path)
{
	jsl_autofree char *real = realpath(path, NULL);
	int err;

	if (real == NULL)
		return -errno;
	if (!user->drop)
		return access(path, R_OK) == 0 ? 0 : -errno;
	err = jsl_runner__access_reach(path, user->uid, user->gid);
	return err != 0 ? err : jsl_runner__access_reach(real, user->uid, user->gid);
}
