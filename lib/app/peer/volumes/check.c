/* SPDX-License-Identifier: BSD-2-Clause */
/* Tries the disk of the volumes, and the configured repository; see check.h. */

#include "config.h"

#include <errno.h>
#include <libgen.h>
#include <linux/magic.h>
#include <stdio.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <event2/event.h>

#include <jsl/err.h>

#include "app/peer/volumes/check.h"
#include "app/peer/volumes/layout.h"
#include "app/peer/volumes/repository.h"
#include "base/cleanup.h"
#include "base/format.h"

#define NAME "check"

enum { VOLUME_ID = 1 };

struct trial {
	struct event_base *base;
	struct jsl_runner *runner;
	struct jsl_volume_task *task;
	struct volume_repositories repositories;
	int err; /* the first error */
	char message[JSL_CONF_ERRMSG_MAX];
	char snapshot[16]; /* of the last task */
};

/* ---- tasks ---- */

static bool open_trial(struct trial *t, struct jsl_runner_opts opts)
{
	opts.base = t->base = event_base_new();
	opts.cgroup = JSL_CGROUP_NONE;
	opts.cache_dir = opts.unpack_dir = opts.hibernation_dir = NULL;
	return t->base != NULL &&
	       jsl_runner_new(&t->runner, &opts, t->message, sizeof(t->message)) == 0;
}

static void close_trial(struct trial *t)
{
	jsl_runner_free(t->runner);
	if (t->base != NULL)
		event_base_free(t->base);
}

/** Returns true if @err is 0. Without a @message, the error explains itself. */
static bool note(struct trial *t, int err, const char *message)
{
	if (err != 0 && t->err == 0) {
		t->err = err;
		snprintf(t->message, sizeof(t->message), "%s",
			 message != NULL ? message : jsl_strerror(err));
	}
	return err == 0;
}

static void on_step(void *arg, enum jsl_volume_step step)
{
	const struct trial *t = arg;

	if (step != JSL_VOLUME_COPIED)
		jsl_volume_task_continue(t->task);
}

static void on_end(void *arg, const struct jsl_volume_result *result)
{
	struct trial *t = arg;

	(void)note(t, result->err, result->message);
	snprintf(t->snapshot, sizeof(t->snapshot), "%s", result->snapshot);
	(void)event_base_loopbreak(t->base);
}

/** A task without a directory works on the repository. */
static bool run(struct trial *t, struct jsl_volume_task_opts opts)
{
	int r;

	opts.size = sizeof(opts);
	opts.lock_fd = -1;
	opts.arg = t;
	opts.on_step = on_step;
	opts.on_end = on_end;
	if (opts.dir != NULL) {
		r = jsl_volume_task_new(&t->task, t->runner, &opts);
		(void)note(t, r,
			   r == -ENOPKG ? "bubblewrap or jsl-volume is missing" : NULL);
	} else {
		opts.tags = NAME;
		r = volume_repositories_start(&t->repositories, NAME, t->runner, opts,
					      &t->task);
		(void)note(t, r, volume_repositories_strerror(r));
	}
	if (r < 0)
		return false;
	(void)event_base_dispatch(t->base);
	jsl_volume_task_free(t->task);
	return t->err == 0;
}

/* ---- the disk ---- */

static void try_volume(struct trial *t, const struct volume_disk *disk)
{
	struct jsl_blob *state = jsl_blob_new(NAME, sizeof(NAME));
	char data[PATH_MAX], copy[PATH_MAX], index[PATH_MAX];
	const struct jsl_volume_task_opts mirror = {
		.kind = JSL_VOLUME_MIRROR,
		.dir = volume_dir(disk, VOLUME_ID, 0, data),
		.mirror = volume_dir(disk, VOLUME_ID, 1, copy),
		.index = volume_dir(disk, VOLUME_ID, VOLUME_INDEX, index)};
	int r = state != NULL ? volume_create(disk, VOLUME_ID, state, t->runner)
			      : -ENOMEM;

	jsl_blob_unref(state);
	if (!note(t, r, NULL))
		return;
	(void)run(t, mirror);
	(void)run(t,
		  (struct jsl_volume_task_opts){.kind = JSL_VOLUME_CLEAR, .dir = index});
	(void)note(t, volume_remove(disk, VOLUME_ID), NULL);
}

/** A peer may be using @parent, so the trial has a directory of its own there. */
static bool try_disk(struct trial *t, const char *parent)
{
	jsl_autofree char *dir = jsl_format("%s/jsl-check-%d", parent, (int)getpid());
	struct volume_disk disk;
	struct statfs fs;

	if (dir == NULL)
		return note(t, -ENOMEM, NULL);
	if (statfs(parent, &fs) == 0 && fs.f_type == TMPFS_MAGIC)
		return note(t, -EINVAL, "it is on tmpfs, which a reboot erases");
	if (note(t, volume_disk_open(&disk, dir), NULL)) {
		try_volume(t, &disk);
		volume_disk_close(&disk);
	}
	volume_disk_remove(dir);
	return t->err == 0;
}

bool peer_check_volumes(const struct jsl_conf *conf,
			const struct jsl_runner_opts *runner_opts, const char *data_dir,
			char *ret_text, size_t size)
{
	struct trial t = {.message = "out of memory"};
	char path[PATH_MAX];
	const char *dir = path;
	bool is_ok;

	if (!conf->volumes.enabled) {
		snprintf(ret_text, size,
			 "the configuration has volumes { enabled = no }");
		return false;
	}
	if (conf->volumes.dir != NULL)
		snprintf(path, sizeof(path), "%s", conf->volumes.dir);
	else
		snprintf(path, sizeof(path), "%s/volumes", data_dir);
	if (access(path, F_OK) < 0)
		dir = dirname(path); /* where the peer will create it */
	is_ok = open_trial(&t, *runner_opts) && try_disk(&t, dir);
	close_trial(&t);
	if (is_ok)
		snprintf(ret_text, size, "created, copied and deleted one in %s", dir);
	else
		snprintf(ret_text, size, "%s cannot hold them: %s; %s", dir, t.message,
			 t.err == -EROFS ? "under systemd, add it to ReadWritePaths"
					 : "see volumes { dir } in jsl.conf(5)");
	return is_ok;
}

/* ---- the repository ---- */

/** All workers share it, so a password that differs from an earlier check's fails. */
static bool try_repository(struct trial *t)
{
	return run(t, (struct jsl_volume_task_opts){.kind = JSL_VOLUME_BACKUP}) &&
	       run(t, (struct jsl_volume_task_opts){.kind = JSL_VOLUME_EXPIRE,
						    .forget = t->snapshot});
}

bool peer_check_snapshots(const struct jsl_conf *conf,
			  const struct jsl_runner_opts *runner_opts, char *ret_text,
			  size_t size)
{
	struct trial t = {.message = "out of memory"};
	bool is_ok = volume_repositories_init(&t.repositories, conf, "", 0) == 0;

	if (is_ok && t.repositories.restic == NULL) {
		is_ok = false;
		snprintf(ret_text, size,
			 "volumes get none without restic (Debian: restic)");
	} else if (is_ok && conf->volumes.repository == NULL) {
		snprintf(ret_text, size, "%s keeps them on the disk of the volumes",
			 t.repositories.restic);
	} else {
		is_ok = is_ok && open_trial(&t, *runner_opts) && try_repository(&t);
		close_trial(&t);
		snprintf(ret_text, size, "volumes { repository } %s%s",
			 is_ok ? "accepts and deletes snapshots" : "fails: ",
			 is_ok ? "" : t.message);
	}
	volume_repositories_deinit(&t.repositories);
	return is_ok;
}
