/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Creates a volume, replaces its state file and removes it, in a thread, because each of
 * these waits for the disk. After a failure nobody knows which state the disk has, so the
 * write is repeated until it succeeds, and the arbiter waits meanwhile.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include <jsl/err.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"

#define RETRY_US UINT64_C(1000000)

#define volume_of(t) jsl_container_of(t, struct peer_volume, writer.task)

/* V4. Only sandboxes enter the data, so this syncs its whole file system. */
static int sync_data(const struct volume_disk *disk, uint64_t id)
{
	char path[PATH_MAX];
	jsl_autoclose int fd = -1;

	snprintf(path, sizeof(path), "%s/%016" PRIx64, disk->dir, id);
	fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	return fd < 0 || syncfs(fd) < 0 ? -errno : 0;
}

/* A write without bytes is the removal. */
static bool run(struct jsl_task *task)
{
	struct peer_volume *v = volume_of(task);
	const struct volume_disk *disk = &v->all->disk;
	struct volume_writer *w = &v->writer;

	w->result = w->syncs ? sync_data(disk, v->id) : 0;
	if (w->result < 0)
		return false;
	if (w->bytes == NULL) {
		volume_unpin_dirs(&v->pins);
		w->result = volume_remove(disk, v->id);
		return false;
	}
	if (v->exists)
		w->result = volume_save(disk, v->id, w->bytes);
	else
		w->result = volume_create(disk, v->id, w->bytes, v->all->runner);
	if (w->result == 0)
		w->result = volume_pin_dirs(disk, v->id, &v->pins);
	return false;
}

static void fail(struct peer_volume *v, int err)
{
	struct volume_writer *w = &v->writer;

	if (err != w->err)
		jsl_log_write(&v->all->owner->log, JSL_LOG_WARN, "node",
			      "cannot write to %s/%016" PRIx64 ": %s", v->all->disk.dir,
			      v->id, jsl_strerror(err));
	w->err = err;
	w->is_dirty = !v->is_doomed;
	w->retry_us = jsl_now_us() + RETRY_US;
	v->cleared = 0;
}

static void end(struct jsl_task *task)
{
	struct peer_volume *v = volume_of(task);
	struct volume_writer *w = &v->writer;
	jsl_autounref struct jsl_blob *bytes = jsl_steal(&w->bytes);

	w->is_running = false;
	volumes__wake(v->all);
	if (w->result < 0) {
		fail(v, w->result);
		return;
	}
	w->err = 0;
	w->saved_generation = w->generation;
	w->saved_is_arriving = w->is_arriving;
	v->exists = true;
	v->is_removed = bytes == NULL;
	if (!w->is_answer)
		return;
	w->is_awaited = false;
	jsl_arbiter_saved(&v->planner.arbiter);
}

void volume__mark_dirty(struct peer_volume *v)
{
	v->writer.is_dirty |= v->damage == 0 && !v->is_doomed;
}

static int submit(struct peer_volume *v)
{
	struct peer_volumes *all = v->all;
	struct volume_writer *w = &v->writer;
	int r = 0;

	if (all->threads == NULL)
		r = jsl_threads_new(&all->threads, all->owner->daemon->base);
	if (r < 0)
		return r;
	if (!v->is_doomed && (w->bytes = volume__encode(v)) == NULL)
		return -ENOMEM;
	w->task = (struct jsl_task){.run = run, .end = end};
	w->generation = v->is_doomed ? w->saved_generation : v->record->generation;
	w->is_arriving = volume_is_arriving(v);
	w->is_running = true;
	w->is_dirty = false;
	w->is_answer = w->is_awaited;
	w->syncs = w->is_awaited && w->needs_sync;
	jsl_threads_submit(all->threads, &w->lane, &w->task);
	return 0;
}

uint64_t volume__write(struct peer_volume *v, uint64_t now_us)
{
	struct volume_writer *w = &v->writer;
	bool is_due = w->is_dirty && (!v->is_doomed || v->cleared == VOLUME_DIRS);
	int r = 0;

	if (is_due && !w->is_running && w->retry_us <= now_us)
		r = submit(v);
	if (r < 0)
		fail(v, r);
	return w->retry_us > now_us ? w->retry_us : UINT64_MAX;
}
