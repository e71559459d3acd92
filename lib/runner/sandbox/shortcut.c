/* SPDX-License-Identifier: BSD-2-Clause */
/* Shortcuts to directories and files; see shortcut.h. */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "runner/sandbox/shortcut.h"

/* The shortcuts cover this directory. Every system has it, and no sandbox needs it. */
#define TOP "/sys"

static const char *const places[JSL_RUNNER__SHORTCUTS_MAX] = {TOP "/0", TOP "/1",
							      TOP "/2", TOP "/3"};

const char *jsl_runner__shortcut(struct jsl_runner__shortcuts *s,
				 const struct jsl_runner__user *user, const char *path)
{
	/* Also for a missing path, whose error would otherwise be about permissions. */
	if (!user->drop || jsl_runner__may_read(user, path) == 0)
		return path;
	assert(s->n < JSL_RUNNER__SHORTCUTS_MAX);
	s->paths[s->n] = path;
	return places[s->n++];
}

/** @fd is below 100, because the child has closed all but its own descriptors. */
static bool mount_at(int fd, const char *place)
{
	char from[] = "/proc/self/fd/NN";
	char *digit = from + sizeof(from) - sizeof("NN");
	struct stat st;

	if (fd >= 10)
		*digit++ = (char)('0' + fd / 10);
	*digit++ = (char)('0' + fd % 10);
	*digit = '\0';
	if (fstat(fd, &st) < 0)
		return false;
	if ((S_ISDIR(st.st_mode) ? mkdir(place, 0) : mknod(place, S_IFREG, 0)) < 0)
		return false;
	return mount(from, place, NULL, MS_BIND | MS_REC, NULL) == 0;
}

bool jsl_runner__shortcuts_mount(const struct jsl_runner__shortcuts *s, uid_t uid,
				 gid_t gid)
{
	int fds[JSL_RUNNER__SHORTCUTS_MAX];

	if (s->n == 0)
		return true;
	if (unshare(CLONE_NEWNS) < 0 ||
	    mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) < 0)
		return false;
	for (size_t i = 0; i < s->n; i++) {
		fds[i] = open(s->paths[i], O_PATH | O_CLOEXEC);
		if (fds[i] < 0)
			return false;
	}
	/* In the user namespace of pid_ns.h, only this user can create files. */
	(void)syscall(SYS_setfsgid, gid);
	(void)syscall(SYS_setfsuid, uid);
	if (mount("tmpfs", TOP, "tmpfs", MS_NOSUID | MS_NODEV, "mode=0700") < 0)
		return false;
	for (size_t i = 0; i < s->n; i++)
		if (!mount_at(fds[i], places[i]))
			return false;
	return true;
}
