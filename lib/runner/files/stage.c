/* SPDX-License-Identifier: BSD-2-Clause */
/* Links and copies of stored files; see stage.h. One file is copied at a time. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "runner/box/box_proto.h"
#include "runner/files/files.h"
#include "runner/files/stage.h"
#include "runner/files/tempdir.h"

struct jsl_runner__stage {
	struct jsl_runner__tempdirs *dirs;
	int lock; /* see tempdir.h */
	char *dir;
	size_t n_done;
	bool copies; /* the path of the next file is that of its copy */
	struct jsl_runner__child copier;
	struct event copied;
};

static int stage_new(struct jsl_runner__stage **ret_stage,
		     struct jsl_runner__tempdirs *dirs)
{
	jsl_autofree struct jsl_runner__stage *s = malloc(sizeof(*s));

	if (s == NULL)
		return -ENOMEM;
	*s = (struct jsl_runner__stage){.dirs = dirs, .copier.pidfd = -1};
	s->lock = jsl_runner__tempdir_create(dirs, &s->dir);
	if (s->lock < 0)
		return s->lock;
	*ret_stage = jsl_steal(&s);
	return 0;
}

void jsl_runner__stage_free(struct jsl_runner__stage *s)
{
	if (s == NULL)
		return;
	if (s->copier.pidfd >= 0) {
		event_del(&s->copied);
		jsl_runner__child_kill(&s->copier);
		(void)jsl_runner__child_reap(&s->copier, JSL_RUNNER__REAP_MS);
	}
	jsl_runner__tempdir_release(s->dirs, s->lock);
	jsl_runner__kick(s->dirs->host);
	free(s->dir);
	free(s);
}

static void on_copied(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__stage *s = arg;

	(void)fd;
	(void)what;
	(void)jsl_runner__child_reap(&s->copier, 0);
	jsl_runner__kick(s->dirs->host);
}

static int start_copy(struct jsl_runner__stage *s, const char *from, const char *to)
{
	const struct jsl_runner__helper feed = {.mode = JSL_BOX_FEED, .path = from};
	jsl_autoclose int fd = open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0444);
	int err;

	if (fd < 0 || fchmod(fd, 0444) < 0)
		return -errno;
	err = jsl_runner__start_helper(s->dirs->host, &s->copier, &feed, -1, fd);
	if (err != 0)
		return err;
	s->copies = true;
	event_assign(&s->copied, s->dirs->host->base, s->copier.pidfd, EV_READ, on_copied,
		     s);
	(void)event_add(&s->copied, NULL);
	return 0;
}

/** Give @f a place in a directory that only the user who runs programs can enter. */
static int place(struct jsl_runner__stage *s, struct jsl_runner__file *f)
{
	jsl_autofree char *path =
		jsl_format("%s/" JSL_RUNNER__TEMPDIR_TASK "/%zu", s->dir, s->n_done);
	struct stat st;
	bool readable = stat(f->path, &st) == 0 && (st.st_mode & S_IROTH) != 0;
	int err = path != NULL ? 0 : -ENOMEM;

	if (err == 0 && (!readable || linkat(AT_FDCWD, f->path, AT_FDCWD, path,
					     AT_SYMLINK_FOLLOW) < 0))
		err = start_copy(s, f->path, path);
	if (err != 0)
		return err;
	free(f->path);
	f->path = jsl_steal(&path);
	return 0;
}

/** Returns as jsl_runner__stage(), for the next file. */
static int advance(struct jsl_runner__stage *s, struct jsl_runner__file *f)
{
	int err = s->copies ? 0 : place(s, f);
	struct stat st;

	if (err != 0 || s->copier.pidfd >= 0)
		return err;
	if (stat(f->path, &st) < 0)
		return -errno;
	if ((uint64_t)st.st_size != f->id.size)
		return -EIO;
	s->copies = false;
	s->n_done++;
	return 1;
}

int jsl_runner__stage(struct jsl_runner__stage **stage, struct jsl_runner__tempdirs *dirs,
		      struct jsl_runner__file *files, size_t n,
		      const struct jsl_runner__file **ret_failed)
{
	int rc = 0;

	for (size_t i = 0; *stage == NULL && rc == 0 && i < n; i++) {
		*ret_failed = &files[i];
		rc = jsl_runner__may_read(&dirs->host->user, files[i].path);
		if (rc == -EACCES && dirs->host->user.drop)
			rc = stage_new(stage, dirs);
	}
	if (rc < 0)
		return rc;
	for (rc = 1; *stage != NULL && rc > 0 && (*stage)->n_done < n;) {
		*ret_failed = &files[(*stage)->n_done];
		rc = advance(*stage, &files[(*stage)->n_done]);
	}
	return rc;
}
