/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_SANDBOX_ACCESS_H
#define JSL_RUNNER_SANDBOX_ACCESS_H

/*
 * File permissions. A runner that is root starts its sandboxes as another user, so it has
 * to work out which files that user can read.
 */

#include <stdbool.h>
#include <sys/stat.h>
#include <sys/types.h>

/** The user who runs programs. */
struct jsl_runner__user {
	bool drop; /* change to uid and gid before a sandbox is built */
	uid_t uid;
	gid_t gid;
};

/** Returns 0 if @user can read the absolute @path, or -errno. */
int jsl_runner__may_read(const struct jsl_runner__user *user, const char *path);

/** True if @st grants @uid, whose only group is @gid, all of @bits (4 read, 1 search). */
bool jsl_runner__access_allows(const struct stat *st, uid_t uid, gid_t gid, mode_t bits);

/**
 * Check that such a user can read @path, an absolute path without links. Returns 0;
 * -EACCES; -errno if the path cannot be examined.
 */
int jsl_runner__access_reach(const char *path, uid_t uid, gid_t gid);

/**
 * Open the directory @dir; make it if it is missing. Returns a descriptor; -EPERM: other
 * users can write to it; -errno.
 */
int jsl_runner__access_open_dir(const char *dir);

#endif
