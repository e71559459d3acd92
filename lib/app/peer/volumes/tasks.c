/* SPDX-License-Identifier: BSD-2-Clause */
/* The tasks of a volume in the runner: those that its arbiter orders, and its removal. */

#include "config.h"

#include <errno.h>
#include <stdio.h>

#include <jsl/err.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"

static void on_step(void *arg, enum jsl_volume_step step)
{
	struct peer_volume *v = arg;

	jsl_arbiter_step(&v->arbiter, step);
	volumes__wake(v->all);
}

/* @opts has the kind and the options of that kind. A failure calls its on_end. */
static void launch(struct peer_volume *v, uint32_t dir, struct jsl_volume_task_opts opts)
{
	jsl_autoclose int lock_fd = volume_lock(&v->all->disk, v->id, VOLUME_TASK_LOCK);
	char path[PATH_MAX];
	int r = lock_fd;

	opts.size = sizeof(opts);
	opts.dir = volume_dir(&v->all->disk, v->id, dir, path);
	opts.reserve_bytes = v->all->reserve_bytes;
	opts.lock_fd = lock_fd;
	opts.arg = v;
	if (r >= 0)
		r = jsl_volume_task_new(&v->task.running, v->all->runner, &opts);
	if (r < 0)
		opts.on_end(v, &(struct jsl_volume_result){.err = r,
							   .message = jsl_strerror(r)});
}

/* ---- for the arbiter ---- */

/* The cause of a failed import outlasts the removal of its remains. */
static void on_end(void *arg, const struct jsl_volume_result *result)
{
	struct peer_volume *v = arg;
	struct volume_task *t = &v->task;

	if (t->order.kind != JSL_ARBITER_CLEAR || result->err != 0) {
		t->err = result->err;
		t->bytes = result->bytes;
		t->files = result->files;
		snprintf(t->message, sizeof(t->message), "%s", result->message);
	}
	if (t->order.kind != JSL_ARBITER_READ)
		volume__forget_size(v, t->order.mirror);
	else if (result->err == 0 && result->message[0] != '\0')
		volume__note(v, "export: %s", result->message);
	jsl_arbiter_task_ended(&v->arbiter, result->err == 0);
	jsl_volume_task_free(jsl_steal(&t->running));
	volumes__wake(v->all);
}

static void launch_mirror(struct peer_volume *v)
{
	char mirror[PATH_MAX], index[PATH_MAX];

	launch(v, v->task.order.dir,
	       (struct jsl_volume_task_opts){
		       .kind = JSL_VOLUME_MIRROR,
		       .mirror = volume_dir(&v->all->disk, v->id, v->task.order.mirror,
					    mirror),
		       .index = volume_dir(&v->all->disk, v->id, VOLUME_INDEX, index),
		       .on_step = on_step,
		       .on_end = on_end});
}

static void launch_export(struct peer_volume *v)
{
	struct jsl_stream *archive;

	launch(v, v->task.order.dir,
	       (struct jsl_volume_task_opts){.kind = JSL_VOLUME_EXPORT,
					     .compression = v->transfer.compression,
					     .on_end = on_end});
	if (v->task.running == NULL)
		return;
	archive = jsl_volume_task_stream(v->task.running);
	volume__send_archive(v, archive);
	jsl_stream_unref(archive);
}

void volume__start_task(struct peer_volume *v, const struct jsl_arbiter_action *a)
{
	struct jsl_volume_task_opts opts = {.kind = JSL_VOLUME_CLEAR, .on_end = on_end};

	v->task.order = *a;
	if (a->kind == JSL_ARBITER_READ) {
		launch_export(v);
	} else if (a->kind == JSL_ARBITER_FILL) {
		opts.kind = JSL_VOLUME_IMPORT;
		opts.archive = v->transfer.archive;
		opts.max_bytes = v->record->size_mb * VOLUME_MB;
		launch(v, a->dir, opts);
	} else if (a->kind == JSL_ARBITER_CLEAR) {
		launch(v, a->dir, opts);
	} else {
		launch_mirror(v);
	}
}

/* ---- the removal ---- */

/* After a failure, the removal fails too, and begins again (writer.c). */
static void on_cleared(void *arg, const struct jsl_volume_result *result)
{
	struct peer_volume *v = arg;

	(void)result;
	jsl_volume_task_free(jsl_steal(&v->task.running));
	v->cleared++;
	v->writer.is_dirty = v->cleared == VOLUME_DIRS;
	volumes__wake(v->all);
}

void volume__destroy(struct peer_volume *v, uint64_t now_us)
{
	volume__stop_measuring(v);
	if (v->task.running != NULL || v->writer.is_running ||
	    v->cleared == VOLUME_DIRS || now_us < v->writer.retry_us)
		return;
	launch(v, v->cleared,
	       (struct jsl_volume_task_opts){.kind = JSL_VOLUME_CLEAR,
					     .on_end = on_cleared});
}
