/* SPDX-License-Identifier: BSD-2-Clause */
/* The disk and the life of its operations; see disk.h. */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/disk/disk_int.h"
#include "base/util.h"

#define WHY_MAX (JSL_DISK_PATH_MAX + 256)

int jsl_disk_new(struct jsl_disk **ret_d, const struct jsl_disk_opts *opts)
{
	struct jsl_disk *d;
	int r;

	if (strlen(opts->dir) >= sizeof(d->dir))
		return -ENAMETOOLONG;
	d = malloc(sizeof(*d));
	if (d == NULL)
		return -ENOMEM;
	*d = (struct jsl_disk){.durable = opts->durable,
			       .reachable = opts->reachable,
			       .reserve_bytes = opts->reserve_bytes,
			       .free_bytes = UINT64_MAX,
			       .dir_lock = PTHREAD_MUTEX_INITIALIZER};
	snprintf(d->dir, sizeof(d->dir), "%s", opts->dir);
	jsl_list_init(&d->ops);
	jsl_disk__names_init(d);
	r = jsl_threads_new(&d->threads, opts->base);
	if (r < 0) {
		free(d);
		return r;
	}
	*ret_d = d;
	return 0;
}

static void free_op(struct jsl_disk__op *op)
{
	jsl_list_remove(&op->link);
	if (op->deinit != NULL)
		op->deinit(op);
	jsl_blob_unref(op->result.data);
	free(op);
}

void jsl_disk_free(struct jsl_disk *d)
{
	if (d == NULL)
		return;
	jsl_threads_free(d->threads);
	jsl_list_foreach_safe (it, &d->ops)
		free_op(jsl_container_of(it, struct jsl_disk__op, link));
	free(d);
}

void jsl_disk_forget(struct jsl_disk *d, const void *arg)
{
	jsl_list_foreach (it, &d->ops) {
		struct jsl_disk__op *op = jsl_container_of(it, struct jsl_disk__op, link);

		if (op->arg == arg)
			op->done = NULL;
	}
}

const char *jsl_disk_path(const struct jsl_disk *d, const uint8_t *sha256,
			  char ret_path[JSL_DISK_PATH_MAX])
{
	char *name = stpcpy(ret_path, d->dir);

	*name++ = '/';
	jsl_hex(sha256, JSL_DISK_HASH_BYTES, name);
	return ret_path;
}

/* ---- operations ---- */

void *jsl_disk__op_new(struct jsl_disk *d, size_t size, bool (*run)(struct jsl_task *),
		       jsl_disk_done_fn *done, void *arg)
{
	struct jsl_disk__op *op = calloc(1, size);

	if (op == NULL)
		return NULL;
	op->task.run = run;
	op->task.end = jsl_disk__op_end;
	op->disk = d;
	op->done = done;
	op->arg = arg;
	jsl_lane_init(&op->lane);
	jsl_list_push_back(&d->ops, &op->link);
	return op;
}

void jsl_disk__op_start(struct jsl_disk__op *op)
{
	jsl_threads_submit(op->disk->threads, &op->lane, &op->task);
}

static const char *explain(const struct jsl_disk__op *op, char ret_why[WHY_MAX])
{
	const struct jsl_disk *d = op->disk;

	switch (op->error.cause) {
	case JSL_DISK__ERRNO:
		snprintf(ret_why, WHY_MAX, "cannot %s %s: %s", op->error.doing, d->dir,
			 strerror(-op->error.err));
		break;
	case JSL_DISK__RESERVE:
		snprintf(ret_why, WHY_MAX,
			 "the disk of %s is full: files leave %" PRIu64
			 " MB free for the journal",
			 d->dir, d->reserve_bytes >> 20);
		break;
	case JSL_DISK__MISMATCH: return "the bytes do not fit the SHA-256 or the size";
	}
	return ret_why;
}

void jsl_disk__op_report(struct jsl_disk__op *op)
{
	char why[WHY_MAX];

	if (op->done == NULL)
		return;
	op->result.err = op->error.err;
	op->result.why = op->error.err < 0 ? explain(op, why) : NULL;
	op->done(op->arg, &op->result);
	op->result.why = NULL;
}

void jsl_disk__op_end(struct jsl_task *task)
{
	struct jsl_disk__op *op = (struct jsl_disk__op *)task;

	jsl_disk__op_report(op);
	free_op(op);
}

/* ---- room ---- */

uint64_t jsl_disk_free_bytes(const struct jsl_disk *d)
{
	return d->free_bytes;
}

static bool run_measure(struct jsl_task *task)
{
	(void)jsl_disk__measure(((struct jsl_disk__op *)task)->disk);
	return false;
}

int jsl_disk_measure(struct jsl_disk *d, jsl_disk_done_fn *done, void *arg)
{
	struct jsl_disk__op *op =
		jsl_disk__op_new(d, sizeof(*op), run_measure, done, arg);

	if (op == NULL)
		return -ENOMEM;
	jsl_disk__op_start(op);
	return 0;
}
