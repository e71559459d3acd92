/* SPDX-License-Identifier: BSD-2-Clause */
/* The functions of jsl/volume.h that take a runner. The others are in volume/task.c. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "base/cleanup.h"
#include "runner/runner_int.h"
#include "runner/volume/task.h"

/** The group matters too: a sandbox's capabilities apply only to its user and group. */
static int give_dir(const struct jsl_runner__user *user, const char *path)
{
	jsl_autoclose int fd =
		open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

	if (fd < 0 || fchmod(fd, S_IRWXU) < 0 ||
	    fchown(fd, user->drop ? user->uid : geteuid(),
		   user->drop ? user->gid : getegid()) < 0)
		return -errno;
	return 0;
}

int jsl_volume_make_dir(const struct jsl_runner *r, const char *path)
{
	int err;

	if (mkdir(path, S_IRWXU) < 0)
		return -errno;
	err = give_dir(&r->host.user, path);
	if (err != 0)
		(void)rmdir(path);
	return err;
}

int jsl_volume_task_new(struct jsl_volume_task **ret_t, struct jsl_runner *r,
			const struct jsl_volume_task_opts *opts)
{
	return jsl_runner__volume_task_new(ret_t, &r->host, &r->volume_tasks, opts);
}
