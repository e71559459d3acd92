/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Gives files their names, and takes them away. All such changes form one queue, so their
 * callbacks come in the order of their effects. Changes that have waited together share
 * one sync of the directory.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/disk/disk_int.h"

#define BATCH_MAX 256 /* so many callbacks come in one pass of the loop */

struct move {
	struct jsl_disk__naming naming;
	char aside[]; /* the directory that gets the file */
};

static struct jsl_disk *disk_of(struct jsl_task *task)
{
	return jsl_container_of(task, struct jsl_disk, names.task);
}

static struct jsl_disk__naming *naming_of(struct jsl_list *link)
{
	return jsl_container_of(link, struct jsl_disk__naming, link);
}

/* ---- the queue ---- */

/* After a failed sync the names stay: one of them may have replaced a good copy. */
static bool run_batch(struct jsl_task *task)
{
	struct jsl_disk *d = disk_of(task);
	struct jsl_disk__error error = {0};
	bool needs_sync = false;

	jsl_list_foreach (it, &d->names.running)
		needs_sync |= naming_of(it)->change(naming_of(it));
	(void)jsl_disk__measure(d);
	if (!needs_sync || !d->durable || jsl_disk__sync_dir(d->dir, &error))
		return false;
	jsl_list_foreach (it, &d->names.running)
		if (naming_of(it)->op.error.err == 0)
			naming_of(it)->op.error = error;
	return false;
}

static void start_batch(struct jsl_disk *d)
{
	struct jsl_disk__names *names = &d->names;

	if (names->busy || jsl_list_empty(&names->waiting))
		return;
	names->busy = true;
	for (int i = 0; i < BATCH_MAX && !jsl_list_empty(&names->waiting); i++)
		jsl_list_push_back(&names->running, jsl_list_pop_front(&names->waiting));
	jsl_threads_submit(d->threads, &names->lane, &names->task);
}

static void end_batch(struct jsl_task *task)
{
	struct jsl_disk *d = disk_of(task);

	for (struct jsl_list *it; (it = jsl_list_pop_front(&d->names.running)) != NULL;)
		jsl_disk__op_end(&naming_of(it)->op.task);
	d->names.busy = false;
	start_batch(d);
}

void jsl_disk__names_init(struct jsl_disk *d)
{
	d->names.task = (struct jsl_task){.run = run_batch, .end = end_batch};
	jsl_lane_init(&d->names.lane);
	jsl_list_init(&d->names.waiting);
	jsl_list_init(&d->names.running);
}

static void enqueue(struct jsl_disk__naming *n, bool (*change)(struct jsl_disk__naming *))
{
	n->change = change;
	jsl_list_push_back(&n->op.disk->names.waiting, &n->link);
	start_batch(n->op.disk);
}

/* ---- the changes ---- */

/* rename() also leaves the part if both names are links to one file. */
static bool rename_part(struct jsl_disk__naming *n)
{
	char from[JSL_DISK_PATH_MAX], to[JSL_DISK_PATH_MAX];
	struct jsl_disk *d = n->op.disk;

	if (rename(jsl_disk__part_path(d, n->part, from),
		   jsl_disk_path(d, n->op.result.file.sha256, to)) < 0)
		(void)jsl_disk__fail(&n->op.error, "rename a file in");
	jsl_disk__drop_part(d, &n->part);
	return n->op.error.err == 0;
}

void jsl_disk__name_part(struct jsl_task *task)
{
	struct jsl_disk__naming *n = (struct jsl_disk__naming *)task;

	if (n->op.error.err < 0)
		jsl_disk__op_end(task);
	else
		enqueue(n, rename_part);
}

/* This needs no sync: a file that comes back after a crash is deleted again. */
static bool delete_file(struct jsl_disk__naming *n)
{
	char path[JSL_DISK_PATH_MAX];

	if (unlink(jsl_disk_path(n->op.disk, n->op.result.file.sha256, path)) < 0 &&
	    errno != ENOENT)
		(void)jsl_disk__fail(&n->op.error, "delete a file in");
	return false;
}

static bool move_file(struct jsl_disk__naming *n)
{
	const char *aside = ((struct move *)n)->aside;
	char from[JSL_DISK_PATH_MAX], to[JSL_DISK_PATH_MAX];
	struct jsl_disk__error *e = &n->op.error;

	jsl_disk_path(n->op.disk, n->op.result.file.sha256, from);
	snprintf(to, sizeof(to), "%s%s", aside, strrchr(from, '/'));
	if (mkdir(aside, 0700) == 0 && !jsl_disk__sync_parent(aside, e))
		return false;
	if (rename(from, to) == 0)
		return jsl_disk__sync_dir(aside, e);
	if (errno != ENOENT || access(from, F_OK) == 0)
		(void)jsl_disk__fail(e, "move a file out of");
	return false;
}

int jsl_disk_set_aside(struct jsl_disk *d, const uint8_t *sha256, const char *dir,
		       jsl_disk_done_fn *done, void *arg)
{
	size_t size = strlen(dir) + 1;
	struct move *m;

	if (size > JSL_DISK__DIR_MAX)
		return -ENAMETOOLONG;
	m = jsl_disk__op_new(d, sizeof(*m) + size, NULL, done, arg);
	if (m == NULL)
		return -ENOMEM;
	memcpy(m->aside, dir, size);
	memcpy(m->naming.op.result.file.sha256, sha256, JSL_DISK_HASH_BYTES);
	enqueue(&m->naming, move_file);
	return 0;
}

int jsl_disk_remove(struct jsl_disk *d, const uint8_t *sha256, jsl_disk_done_fn *done,
		    void *arg)
{
	struct jsl_disk__naming *n = jsl_disk__op_new(d, sizeof(*n), NULL, done, arg);

	if (n == NULL)
		return -ENOMEM;
	memcpy(n->op.result.file.sha256, sha256, JSL_DISK_HASH_BYTES);
	enqueue(n, delete_file);
	return 0;
}
