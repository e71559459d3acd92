/* SPDX-License-Identifier: BSD-2-Clause */
/* The tasks of a volume in the runner: those that its arbiter orders, and its removal. */

#include "config.h"

#include <errno.h>
#include <stdio.h>

#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"
#include "base/util.h"

static void on_step(void *arg, enum jsl_volume_step step)
{
	struct peer_volume *v = arg;

	jsl_planner_reached(&v->planner, volume_now_ms(), step);
	volumes__wake(v->all);
}

static void on_progress(void *arg, uint64_t bytes, uint64_t total_bytes)
{
	struct peer_volume *v = arg;

	if (bytes > v->step.bytes)
		jsl_planner_progress(&v->planner, volume_now_ms());
	v->step.bytes = bytes;
	v->step.total_bytes = total_bytes;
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
	if (r >= 0 && (opts.kind == JSL_VOLUME_BACKUP || opts.snapshot != NULL))
		r = volumes__start_restic(v->all, v->id, &opts, &v->task.running);
	else if (r >= 0)
		r = jsl_volume_task_new(&v->task.running, v->all->runner, &opts);
	if (r < 0)
		opts.on_end(v, &(struct jsl_volume_result){
				       .err = r,
				       .message = volume_repositories_strerror(r),
				       .snapshot = ""});
}

/* ---- for the arbiter ---- */

/* The size after a put holds until a measurement, so that the next put respects it. */
static void note_size(struct peer_volume *v, const struct jsl_volume_result *result)
{
	const struct jsl_arbiter_action *order = &v->task.order;
	struct volume_size *size = &v->sizes[order->dir];

	if (order->kind == JSL_ARBITER_MIRROR) {
		volume__forget_size(v, order->mirror);
	} else if (order->kind == JSL_ARBITER_FILL || order->kind == JSL_ARBITER_CLEAR) {
		volume__forget_size(v, order->dir);
	} else if (order->kind == JSL_ARBITER_PLACE) {
		volume__stop_measuring(v);
		size->bytes = jsl_max(size->bytes, result->bytes);
		size->is_due = v->is_recounting = true;
	}
}

/* The outcome of the task that has handled the data outlasts the tasks after it. */
static void on_end(void *arg, const struct jsl_volume_result *result)
{
	struct peer_volume *v = arg;
	struct volume_task *t = &v->task;
	bool follows = t->order.kind == JSL_ARBITER_CLEAR ||
		       t->order.kind == JSL_ARBITER_PLACE ||
		       t->order.kind == JSL_ARBITER_UNSTAGE;

	if (!follows || (result->err != 0 && t->order.kind != JSL_ARBITER_UNSTAGE)) {
		t->err = result->err;
		t->bytes = result->bytes;
		t->files = result->files;
		snprintf(t->snapshot, sizeof(t->snapshot), "%s", result->snapshot);
		snprintf(t->message, sizeof(t->message), "%s", result->message);
	}
	note_size(v, result);
	if (t->order.kind == JSL_ARBITER_READ && result->err == 0 &&
	    result->message[0] != '\0')
		volume__note(v, "export: %s", result->message);
	jsl_planner_task_ended(
		&v->planner, volume_now_ms(),
		&(struct jsl_planner_result){.err = result->err,
					     .id = volume__snapshot_id(result->snapshot),
					     .digest = result->digest});
	jsl_volume_task_free(jsl_steal(&t->running));
	volumes__wake(v->all);
}

static void send_output(struct peer_volume *v)
{
	struct jsl_stream *archive =
		v->task.running != NULL ? jsl_volume_task_stream(v->task.running) : NULL;

	if (archive != NULL)
		volume__send_archive(v, archive);
	jsl_stream_unref(archive);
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
		       .replicates = v->planner.arbiter.running == JSL_STEP_SEND,
		       .on_step = on_step,
		       .on_progress = on_progress,
		       .on_end = on_end});
	send_output(v);
}

static void launch_export(struct peer_volume *v)
{
	launch(v, v->task.order.dir,
	       (struct jsl_volume_task_opts){.kind = JSL_VOLUME_EXPORT,
					     .compression = v->request.compression,
					     .on_end = on_end});
	send_output(v);
}

static void launch_backup(struct peer_volume *v)
{
	const struct jsl_step *step = &v->planner.step;
	char tags[PEER_VOLUME_TEXT_MAX], twin[JSL_SNAPSHOT_ID_MIN + 1];
	char witness[JSL_SNAPSHOT_ID_MIN + 1], host[VOLUME_HOST_MAX];

	launch(v, v->task.order.dir,
	       (struct jsl_volume_task_opts){
		       .kind = JSL_VOLUME_BACKUP,
		       .tags = volume__tags(v, tags),
		       .time_ms = step->time_ms,
		       .digest = step->twin.digest,
		       .twin = volume__snapshot_text(step->twin.id, twin),
		       .witness = volume__snapshot_text(step->witness, witness),
		       .former_host = volume_repositories_host(v->source_disk, host),
		       .is_urgent = v->request.is_of_move ||
				    jsl_arbiter_awaits_upload(&v->planner.arbiter),
		       .on_progress = on_progress,
		       .on_end = on_end});
}

static void on_caught_up(void *arg, enum jsl_volume_step step)
{
	struct peer_volume *v = arg;

	(void)step;
	v->move.is_caught_up = true;
	volumes__wake(v->all);
}

static void launch_fill(struct peer_volume *v)
{
	bool restores = v->planner.step.kind == JSL_STEP_RESTORE;

	/* A move takes a volume that has outgrown its size as it is. */
	launch(v, v->task.order.dir,
	       (struct jsl_volume_task_opts){
		       .kind = restores ? JSL_VOLUME_RESTORE : JSL_VOLUME_IMPORT,
		       .archive = v->request.archive,
		       .snapshot = restores ? v->request.snapshot : NULL,
		       .max_bytes = v->request.is_of_move
					    ? v->request.max_bytes
					    : v->record->size_mb * VOLUME_MB,
		       .replicates = v->request.is_of_move && !restores,
		       .on_step = on_caught_up,
		       .on_progress = on_progress,
		       .on_end = on_end});
}

static void on_found(void *arg, bool is_directory, uint64_t bytes)
{
	struct peer_volume *v = arg;

	volumes__send_entry(v->all, v->request.id, v->task.running, is_directory, bytes);
	v->request.id = 0;
}

/* A removal stages nothing, but needs the place where an earlier entry may be left. */
static void launch_stage(struct peer_volume *v, bool only_cleans)
{
	struct jsl_volume_task_opts opts = {.kind = JSL_VOLUME_STAGE};

	if (!only_cleans && v->request.entry->opts.kind != JSL_VOLUME_REMOVE)
		opts = v->request.entry->opts;
	if (opts.kind == JSL_VOLUME_PLACE)
		opts.kind = JSL_VOLUME_STAGE;
	opts.max_bytes = v->record->size_mb * VOLUME_MB;
	opts.on_found = on_found;
	opts.on_end = on_end;
	launch(v, VOLUME_INDEX, opts);
}

static void launch_place(struct peer_volume *v)
{
	struct jsl_volume_task_opts opts = v->request.entry->opts;
	const struct volume_size *size = &v->sizes[v->task.order.dir];
	char index[PATH_MAX];

	opts.index = volume_dir(&v->all->disk, v->id, VOLUME_INDEX, index);
	opts.used_bytes = size->is_known ? size->bytes : 0;
	opts.max_bytes = v->record->size_mb * VOLUME_MB;
	opts.on_end = on_end;
	launch(v, v->task.order.dir, opts);
}

void volume__start_task(struct peer_volume *v, const struct jsl_arbiter_action *a)
{
	v->task.order = *a;
	if (a->kind == JSL_ARBITER_MIRROR)
		launch_mirror(v);
	else if (a->kind == JSL_ARBITER_FILL)
		launch_fill(v);
	else if (a->kind == JSL_ARBITER_STAGE || a->kind == JSL_ARBITER_UNSTAGE)
		launch_stage(v, a->kind == JSL_ARBITER_UNSTAGE);
	else if (a->kind == JSL_ARBITER_PLACE)
		launch_place(v);
	else if (a->kind == JSL_ARBITER_CLEAR)
		launch(v, a->dir,
		       (struct jsl_volume_task_opts){.kind = JSL_VOLUME_CLEAR,
						     .on_end = on_end});
	else if (v->planner.step.kind == JSL_STEP_SNAPSHOT)
		launch_backup(v);
	else
		launch_export(v);
}

/* ---- the removal ---- */

/* After a failure, the removal fails too, and begins again (writer.c). */
static void on_cleared(void *arg, const struct jsl_volume_result *result)
{
	struct peer_volume *v = arg;

	(void)result;
	jsl_volume_task_free(jsl_steal(&v->task.running));
	v->cleared++;
	v->cleared += v->cleared == VOLUME_REPOSITORY && v->keeps_repository;
	v->writer.is_dirty = v->cleared == VOLUME_DIRS;
	volumes__wake(v->all);
}

void volume__destroy(struct peer_volume *v, uint64_t now_us)
{
	volume__stop_measuring(v);
	volume__cancel_entries(v, 0);
	if (!jsl_list_empty(&v->entries) || v->task.running != NULL ||
	    v->step.upkeep != NULL || v->writer.is_running || v->cleared == VOLUME_DIRS ||
	    now_us < v->writer.retry_us)
		return;
	launch(v, v->cleared,
	       (struct jsl_volume_task_opts){.kind = JSL_VOLUME_CLEAR,
					     .on_end = on_cleared});
}
