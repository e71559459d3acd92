/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Claims a persistent data directory; see dev_data.h. The marker is the first file in
 * the directory, so the next start accepts whatever an interrupted start has left.
 */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "app/daemon/daemon.h"
#include "app/gateway/dev_data.h"
#include "base/cleanup.h"
#include "base/dev_marker.h"

static bool is_content(const char *name)
{
	return strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
	       strcmp(name, "lost+found") != 0;
}

/* Returns 0, -ENOTEMPTY or another -errno. */
static int check_empty(const char *path)
{
	DIR *dir = opendir(path);
	const struct dirent *entry;
	int r = 0;

	if (dir == NULL)
		return -errno;
	while (r == 0 && (entry = readdir(dir)) != NULL)
		if (is_content(entry->d_name))
			r = -ENOTEMPTY;
	closedir(dir);
	return r;
}

/* Returns the descriptor of the marker, or -errno. */
static int open_marker(int dir, const char *path)
{
	int r = faccessat(dir, JSL_DEV_MARKER, F_OK, 0) == 0 ? 0 : check_empty(path);

	if (r < 0)
		return r;
	r = openat(dir, JSL_DEV_MARKER, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	return r < 0 ? -errno : r;
}

static int hide_from_git(int dir)
{
	jsl_autoclose int fd = openat(dir, ".gitignore",
				      O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);

	if (fd < 0)
		return -errno;
	if (lseek(fd, 0, SEEK_END) > 0)
		return 0;
	return dprintf(fd, "*\n") < 0 ? -errno : 0;
}

/* Returns the descriptor of the lock, or -errno. */
static int claim(const char *path)
{
	jsl_autoclose int dir = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	jsl_autoclose int lock = dir < 0 ? -errno : open_marker(dir, path);
	int r;

	if (lock < 0)
		return lock;
	if (flock(lock, LOCK_EX | LOCK_NB) < 0)
		return -errno;
	r = hide_from_git(dir);
	return r < 0 ? r : jsl_steal_fd(&lock);
}

static const char *explain(int err)
{
	if (err == -EWOULDBLOCK)
		return "another jsl-gateway --dev is using this directory; stop that "
		       "process, or choose another directory";
	if (err == -ENOTEMPTY)
		return "this directory has files that --dev did not create; choose a new "
		       "or empty directory, or use --config for the data of a cluster";
	return strerror(-err);
}

int dev_data_lock(const char *program, const char *dir)
{
	const struct options only_data = {.data_dir = dir, .log_dir = dir};
	struct daemon_paths paths;
	int lock;

	if (daemon_paths(&paths, program, &only_data) != 0)
		return -1;
	lock = claim(dir);
	if (lock >= 0)
		return lock;
	(void)daemon_fail(program, "--data-dir %s: %s", dir, explain(lock));
	return -1;
}
