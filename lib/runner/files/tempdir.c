/* SPDX-License-Identifier: BSD-2-Clause */
/* The directories of bundles; see shelf.h. box/sweep.c is the sweeper. */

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
#include "runner/runner_int.h"

#define FALLBACK_DIR "/tmp"

enum { TRIES_MAX = 3 };

void jsl_runner__shelf_init(struct jsl_runner__shelf *s)
{
	*s = (struct jsl_runner__shelf){.sweeper.pidfd = -1};
}

int jsl_runner__shelf_set(struct jsl_runner__shelf *s, const char *dir)
{
	if (dir == NULL)
		return 0;
	s->wanted = strdup(dir);
	s->dirty = access(dir, F_OK) == 0;
	return s->wanted != NULL ? 0 : -ENOMEM;
}

/** Returns 0 if the shelf can be in @dir, with its real path in *@ret_path; or -errno. */
static int check_dir(const struct jsl_runner *r, const char *dir, char **ret_path)
{
	jsl_autoclose int fd = jsl_runner__archive_open(dir);
	jsl_autofree char *real = NULL;
	int err;

	if (fd < 0)
		return fd;
	real = realpath(dir, NULL);
	if (real == NULL)
		return -errno;
	/* Without a sandbox this path is part of a class path. */
	if (r->host.isolation == JSL_ISOLATION_NONE && strchr(real, ':') != NULL)
		return -EINVAL;
	err = jsl_runner__may_read(r, real);
	if (err == 0)
		*ret_path = jsl_steal(&real);
	return err;
}

static int choose_dir(struct jsl_runner *r)
{
	struct jsl_runner__shelf *s = &r->shelf;
	int err = s->wanted != NULL ? check_dir(r, s->wanted, &s->dir) : 0;

	if (err != 0)
		jsl_log_write(
			&r->log, JSL_LOG_WARN, "runner",
			"archives are unpacked in " FALLBACK_DIR ", because %s cannot be "
			"used: %s. Only this process may write there, and the user who "
			"runs programs must reach it",
			s->wanted, jsl_strerror(err));
	if (s->dir == NULL) {
		s->dir = realpath(FALLBACK_DIR, NULL);
		s->dirty = true;
	}
	return s->dir != NULL ? 0 : -errno;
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

static int make_part(const struct jsl_runner *r, int dir, const char *name)
{
	if (mkdirat(dir, name, 0700) < 0 ||
	    (r->drop && fchownat(dir, name, r->uid, r->gid, AT_SYMLINK_NOFOLLOW) < 0))
		return -errno;
	return 0;
}

/**
 * The unpacker can write only inside the parts, so it cannot replace them by links
 * (rule 1). Without a sandbox, a JVM in the task root needs "classes" for its class
 * archive: see JSL_BOX_CLASSES_BESIDE.
 */
static int make_parts(const struct jsl_runner *r, int dir)
{
	int err = make_part(r, dir, JSL_RUNNER__SHELF_TASK);

	if (err == 0)
		err = make_part(r, dir, JSL_RUNNER__SHELF_JARS);
	if (err == 0 && r->host.isolation == JSL_ISOLATION_NONE)
		err = make_part(r, dir, "classes");
	if (err == 0 && fchmod(dir, 0711) < 0)
		err = -errno;
	return err;
}

int jsl_runner__shelf_take(struct jsl_runner *r, char **ret_path)
{
	jsl_autofree char *path = NULL;
	int err, lock = -EAGAIN;

	if (r->shelf.dir != NULL && access(r->shelf.dir, F_OK) < 0) /* it was deleted */
		free(jsl_steal(&r->shelf.dir));
	err = r->shelf.dir != NULL ? 0 : choose_dir(r);
	if (err != 0)
		return err;
	for (int i = 0; lock == -EAGAIN && i < TRIES_MAX; i++) {
		free(path);
		path = jsl_format("%s/" JSL_BOX_UNPACKED "XXXXXX", r->shelf.dir);
		lock = path != NULL ? make_locked(path) : -ENOMEM;
	}
	if (lock < 0)
		return lock;
	err = make_parts(r, lock);
	if (err != 0) {
		jsl_runner__shelf_return(r, lock);
		return err;
	}
	*ret_path = jsl_steal(&path);
	return lock;
}

void jsl_runner__shelf_return(struct jsl_runner *r, int lock)
{
	/* A child that is just starting may have a copy of the descriptor. */
	(void)flock(lock, LOCK_UN);
	(void)close(lock);
	r->shelf.dirty = true;
}

static void on_swept(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner *r = arg;

	(void)fd;
	(void)what;
	(void)jsl_runner__child_reap(&r->shelf.sweeper, 0);
	jsl_runner__kick(r);
}

void jsl_runner__shelf_sweep(struct jsl_runner *r)
{
	struct jsl_runner__shelf *s = &r->shelf;
	struct jsl_runner__helper sweep = {.mode = JSL_BOX_SWEEP};

	if (!s->dirty || s->sweeper.pidfd >= 0 || (s->dir == NULL && choose_dir(r) != 0))
		return;
	sweep.path = s->dir;
	if (jsl_runner__start_helper(r, &s->sweeper, &sweep, -1, -1) != 0)
		return; /* the next pass of the schedule tries again */
	s->dirty = false;
	event_assign(&s->swept, r->base, s->sweeper.pidfd, EV_READ, on_swept, r);
	(void)event_add(&s->swept, NULL);
}

static void await_sweeper(struct jsl_runner__shelf *s)
{
	if (s->sweeper.pidfd < 0)
		return;
	event_del(&s->swept);
	if (!jsl_runner__child_reap(&s->sweeper, JSL_RUNNER__REAP_MS))
		jsl_runner__child_kill(&s->sweeper);
	(void)jsl_runner__child_reap(&s->sweeper, JSL_RUNNER__REAP_MS);
}

void jsl_runner__shelf_deinit(struct jsl_runner *r)
{
	struct jsl_runner__shelf *s = &r->shelf;

	await_sweeper(s);
	if (s->dir != NULL)
		jsl_runner__shelf_sweep(r);
	await_sweeper(s);
	free(s->wanted);
	free(s->dir);
}
