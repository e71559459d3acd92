/* SPDX-License-Identifier: BSD-2-Clause */
/* Temporary directories; see tempdir.h. box/sweep.c is the sweeper. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "base/log.h"
#include "base/util.h"
#include "runner/box/box_proto.h"
#include "runner/files/tempdir.h"

#define FALLBACK_DIR "/tmp"

enum { TRIES_MAX = 3 };

void jsl_runner__tempdirs_init(struct jsl_runner__tempdirs *dirs,
			       struct jsl_runner__host *host, uint64_t reserve_mb)
{
	*dirs = (struct jsl_runner__tempdirs){.host = host, .sweeper.pidfd = -1};
	dirs->reserve_bytes = jsl_min(reserve_mb, (uint64_t)UINT32_MAX) << 20;
}

int jsl_runner__tempdirs_set(struct jsl_runner__tempdirs *dirs, const char *dir)
{
	if (dir == NULL)
		return 0;
	dirs->wanted = strdup(dir);
	dirs->dirty = access(dir, F_OK) == 0;
	return dirs->wanted != NULL ? 0 : -ENOMEM;
}

/** Returns 0 if @dir is usable, with its real path in *@ret_path; or -errno. */
static int check_dir(const struct jsl_runner__tempdirs *dirs, const char *dir,
		     char **ret_path)
{
	jsl_autoclose int fd = jsl_runner__access_open_dir(dir);
	jsl_autofree char *real = NULL;
	int err;

	if (fd < 0)
		return fd;
	real = realpath(dir, NULL);
	if (real == NULL)
		return -errno;
	/* Without a sandbox this path is part of a class path. */
	if (dirs->host->isolation == JSL_ISOLATION_NONE && strchr(real, ':') != NULL)
		return -EINVAL;
	err = jsl_runner__may_read(&dirs->host->user, real);
	if (err == 0)
		*ret_path = jsl_steal(&real);
	return err;
}

static int choose_dir(struct jsl_runner__tempdirs *dirs)
{
	int err = dirs->wanted != NULL ? check_dir(dirs, dirs->wanted, &dirs->dir) : 0;

	if (err != 0)
		jsl_log_write(
			&dirs->host->log, JSL_LOG_WARN, "runner",
			"archives are unpacked in " FALLBACK_DIR ", because %s cannot be "
			"used: %s. Only this process may write there, and the user who "
			"runs programs must reach it",
			dirs->wanted, jsl_strerror(err));
	if (dirs->dir == NULL) {
		dirs->dir = realpath(FALLBACK_DIR, NULL);
		dirs->dirty = true;
	}
	return dirs->dir != NULL ? 0 : -errno;
}

/** Returns the lock; -EAGAIN: a sweeper came first; another -errno. */
static int make_locked(char *template)
{
	jsl_autoclose int fd = -1;
	struct stat st;

	if (mkdtemp(template) == NULL)
		return -errno;
	fd = open(template, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0)
		return errno == ENOENT ? -EAGAIN : -errno;
	if (flock(fd, LOCK_EX | LOCK_NB) < 0)
		return -errno;
	return stat(template, &st) == 0 ? jsl_steal_fd(&fd) : -EAGAIN;
}

static int make_part(const struct jsl_runner__tempdirs *dirs, int dir, const char *name)
{
	if (mkdirat(dir, name, 0700) < 0 ||
	    (dirs->host->user.drop &&
	     fchownat(dir, name, dirs->host->user.uid, dirs->host->user.gid,
		      AT_SYMLINK_NOFOLLOW) < 0))
		return -errno;
	return 0;
}

/**
 * The unpacker can write only inside the parts, so it cannot replace them by links
 * (rule 1). Without a sandbox, a JVM in the task root needs "classes" for its class
 * archive: see JSL_BOX_CLASSES_BESIDE.
 */
static int make_parts(const struct jsl_runner__tempdirs *dirs, int dir)
{
	int err = make_part(dirs, dir, JSL_RUNNER__TEMPDIR_TASK);

	if (err == 0)
		err = make_part(dirs, dir, JSL_RUNNER__TEMPDIR_JARS);
	if (err == 0 && dirs->host->isolation == JSL_ISOLATION_NONE)
		err = make_part(dirs, dir, "classes");
	if (err == 0 && fchmod(dir, 0711) < 0)
		err = -errno;
	return err;
}

int jsl_runner__tempdir_create(struct jsl_runner__tempdirs *dirs, char **ret_path)
{
	jsl_autofree char *path = NULL;
	int err, lock = -EAGAIN;

	if (dirs->dir != NULL && access(dirs->dir, F_OK) < 0) /* it was deleted */
		free(jsl_steal(&dirs->dir));
	err = dirs->dir != NULL ? 0 : choose_dir(dirs);
	if (err != 0)
		return err;
	for (int i = 0; lock == -EAGAIN && i < TRIES_MAX; i++) {
		free(path);
		path = jsl_format("%s/" JSL_BOX_UNPACKED "XXXXXX", dirs->dir);
		lock = path != NULL ? make_locked(path) : -ENOMEM;
	}
	if (lock < 0)
		return lock;
	err = make_parts(dirs, lock);
	if (err != 0) {
		jsl_runner__tempdir_release(dirs, lock);
		return err;
	}
	*ret_path = jsl_steal(&path);
	return lock;
}

void jsl_runner__tempdir_release(struct jsl_runner__tempdirs *dirs, int lock)
{
	/* A child that is just starting may have a copy of the descriptor. */
	(void)flock(lock, LOCK_UN);
	(void)close(lock);
	dirs->dirty = true;
}

static void on_swept(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__tempdirs *dirs = arg;

	(void)fd;
	(void)what;
	(void)jsl_runner__child_reap(&dirs->sweeper, 0);
	jsl_runner__kick(dirs->host);
}

void jsl_runner__tempdirs_sweep(struct jsl_runner__tempdirs *dirs)
{
	struct jsl_runner__helper sweep = {.mode = JSL_BOX_SWEEP};

	if (!dirs->dirty || dirs->sweeper.pidfd >= 0 ||
	    (dirs->dir == NULL && choose_dir(dirs) != 0))
		return;
	sweep.path = dirs->dir;
	if (jsl_runner__start_helper(dirs->host, &dirs->sweeper, &sweep, -1, -1) != 0)
		return; /* the next pass of the schedule tries again */
	dirs->dirty = false;
	event_assign(&dirs->swept, dirs->host->base, dirs->sweeper.pidfd, EV_READ,
		     on_swept, dirs);
	(void)event_add(&dirs->swept, NULL);
}

static void await_sweeper(struct jsl_runner__tempdirs *dirs)
{
	if (dirs->sweeper.pidfd < 0)
		return;
	event_del(&dirs->swept);
	if (!jsl_runner__child_reap(&dirs->sweeper, JSL_RUNNER__REAP_MS))
		jsl_runner__child_kill(&dirs->sweeper);
	(void)jsl_runner__child_reap(&dirs->sweeper, JSL_RUNNER__REAP_MS);
}

void jsl_runner__tempdirs_deinit(struct jsl_runner__tempdirs *dirs)
{
	await_sweeper(dirs);
	if (dirs->dir != NULL)
		jsl_runner__tempdirs_sweep(dirs);
	await_sweeper(dirs);
	free(dirs->wanted);
	free(dirs->dir);
}
