/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_SANDBOX_SHORTCUT_H
#define JSL_RUNNER_SANDBOX_SHORTCUT_H

/*
 * A runner that is root starts sandboxes as another user, who may be unable to enter the
 * directories above a path that bubblewrap must bind. A shortcut is a second mount of
 * such a directory or file, at a place that every user can reach. The child makes it in a
 * private mount namespace before it changes its user, so no other process sees it.
 */

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include "runner/sandbox/access.h"

#define JSL_RUNNER__SHORTCUTS_MAX 4

/** The shortcuts of one child. Start with zeros. */
struct jsl_runner__shortcuts {
	const char *paths[JSL_RUNNER__SHORTCUTS_MAX]; /* borrowed until the spawn */
	size_t n;
};

/**
 * Returns the path at which a child of @user finds the absolute @path. This is @path
 * itself, unless it needs a shortcut, which is then added to @s and has a static path.
 */
const char *jsl_runner__shortcut(struct jsl_runner__shortcuts *s,
				 const struct jsl_runner__user *user, const char *path);

/**
 * In the child, just before it becomes @uid and @gid: mount the shortcuts, if there are
 * any. Makes only system calls. Returns false with errno.
 */
bool jsl_runner__shortcuts_mount(const struct jsl_runner__shortcuts *s, uid_t uid,
				 gid_t gid);

#endif
