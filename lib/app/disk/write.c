/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes a new file. A writer is the operation that seals or aborts the file, and its
 * writes run before it in its lane. The bytes go to the device as they come, so that a
 * sync of the journal never finds much unwritten data in its way (F6).
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/disk/disk_int.h"
#include "base/file.h"

#define FLUSH_BYTES (UINT64_C(2) << 20) /* are handed to the device at once */
#define DIRTY_BYTES (UINT64_C(8) << 20) /* may be on their way there */

struct jsl_disk_writer {
	struct jsl_disk__naming naming;
	atomic_bool aborted;
	bool any; /* the seal expects no particular file */
	struct jsl_disk_file expected;

	/* Of the threads. */
	int fd;
	struct jsl_disk__hash hash;
	uint64_t flushed; /* so many bytes were handed to the device */
};

struct write {
	struct jsl_disk__op op;
	struct jsl_disk_writer *writer;
	struct jsl_blob *blob;
	const uint8_t *data;
	size_t len;
};

static struct jsl_disk__error *error_of(struct jsl_disk_writer *w)
{
	return &w->naming.op.error;
}

/* ---- in the threads ---- */

static bool has_room(struct jsl_disk_writer *w, size_t len)
{
	struct jsl_disk *d = w->naming.op.disk;

	if (d->reserve_bytes == 0 || jsl_disk__measure(d) >= d->reserve_bytes + len)
		return true;
	*error_of(w) =
		(struct jsl_disk__error){.err = -ENOSPC, .cause = JSL_DISK__RESERVE};
	return false;
}

/* The directory decides who reaches a file. Its own mode also suits a link in a cache. */
static bool open_part(struct jsl_disk_writer *w)
{
	struct jsl_disk *d = w->naming.op.disk;
	char path[JSL_DISK_PATH_MAX];

	if (w->fd >= 0)
		return true;
	if (!jsl_disk__prepare(d, error_of(w)))
		return false;
	w->fd = open(jsl_disk__part_path(d, w->naming.part, path),
		     O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0400);
	if (w->fd < 0 || fchmod(w->fd, 0444) < 0)
		return jsl_disk__fail(error_of(w), "create a file in");
	return true;
}

static void discard(struct jsl_disk_writer *w)
{
	if (w->fd >= 0)
		(void)close(w->fd);
	w->fd = -1;
	jsl_disk__drop_part(w->naming.op.disk, &w->naming.part);
}

static bool write_all(struct jsl_disk_writer *w, const uint8_t *data, size_t len)
{
	int err = jsl_file_write_all(w->fd, data, len);

	return err == 0 || jsl_disk__fail_with(error_of(w), err, "write to");
}

/* Linux reports an error of the device only once, so the seal would miss this one. */
static bool sync_range(struct jsl_disk_writer *w, uint64_t from, uint64_t to,
		       unsigned int flags)
{
	if (sync_file_range(w->fd, (off_t)from, (off_t)(to - from), flags) == 0 ||
	    errno == ENOSYS || errno == EINVAL)
		return true;
	return jsl_disk__fail(error_of(w), "write to");
}

static bool flush(struct jsl_disk_writer *w)
{
	uint64_t from = w->flushed, to = w->hash.size - w->hash.size % FLUSH_BYTES;

	if (to == from)
		return true;
	w->flushed = to;
	return sync_range(w, from, to, SYNC_FILE_RANGE_WRITE) &&
	       (to <= DIRTY_BYTES ||
		sync_range(w, 0, to - DIRTY_BYTES, SYNC_FILE_RANGE_WAIT_BEFORE));
}

static bool append(struct jsl_disk_writer *w, const uint8_t *data, size_t len)
{
	return has_room(w, len) && open_part(w) && write_all(w, data, len) &&
	       jsl_disk__hash_add(&w->hash, data, len, error_of(w)) && flush(w);
}

static bool run_write(struct jsl_task *task)
{
	struct write *op = (struct write *)task;
	struct jsl_disk_writer *w = op->writer;

	if (!w->aborted && error_of(w)->err == 0 && !append(w, op->data, op->len))
		discard(w);
	op->op.error = *error_of(w);
	return false;
}

static bool complete(struct jsl_disk_writer *w)
{
	struct jsl_disk_file *file = &w->naming.op.result.file;
	int closed;

	if (!open_part(w) || !jsl_disk__hash_end(&w->hash, file, error_of(w)))
		return false;
	if (!w->any && memcmp(file, &w->expected, sizeof(*file)) != 0)
		return jsl_disk__mismatch(error_of(w));
	if (w->naming.op.disk->durable && fsync(w->fd) < 0)
		return jsl_disk__fail(error_of(w), "sync a file in");
	w->naming.op.result.mtime_ns = jsl_disk__mtime_ns(w->fd);
	closed = close(w->fd);
	w->fd = -1;
	return closed == 0 || jsl_disk__fail(error_of(w), "write to");
}

static bool run_last(struct jsl_task *task)
{
	struct jsl_disk_writer *w = (struct jsl_disk_writer *)task;

	if (w->aborted || error_of(w)->err < 0 || !complete(w))
		discard(w);
	return false;
}

/* ---- on the loop ---- */

/* A part is left only when the disk is freed. */
static void deinit_writer(struct jsl_disk__op *op)
{
	struct jsl_disk_writer *w = (struct jsl_disk_writer *)op;

	discard(w);
	jsl_disk__hash_deinit(&w->hash);
}

int jsl_disk_begin(struct jsl_disk *d, struct jsl_disk_writer **ret_w)
{
	struct jsl_disk_writer *w = jsl_disk__op_new(d, sizeof(*w), run_last, NULL, NULL);

	if (w == NULL)
		return -ENOMEM;
	w->naming.op.deinit = deinit_writer;
	w->naming.part = ++d->last_part;
	w->fd = -1;
	*ret_w = w;
	return 0;
}

static void deinit_write(struct jsl_disk__op *op)
{
	jsl_blob_unref(((struct write *)op)->blob);
}

static void end_write(struct jsl_task *task)
{
	struct write *op = (struct write *)task;

	if (op->writer->aborted)
		op->op.done = NULL;
	jsl_disk__op_end(task);
}

int jsl_disk_write(struct jsl_disk_writer *w, struct jsl_blob *data, size_t offset,
		   size_t len, jsl_disk_done_fn *done, void *arg)
{
	struct jsl_disk *d = w->naming.op.disk;
	struct write *op = jsl_disk__op_new(d, sizeof(*op), run_write, done, arg);

	assert(offset <= jsl_blob_len(data) && len <= jsl_blob_len(data) - offset);
	if (op == NULL)
		return -ENOMEM;
	op->op.task.end = end_write;
	op->op.deinit = deinit_write;
	op->writer = w;
	op->blob = jsl_blob_ref(data);
	op->data = len > 0 ? (const uint8_t *)jsl_blob_data(data) + offset : NULL;
	op->len = len;
	jsl_threads_submit(d->threads, &w->naming.op.lane, &op->op.task);
	return 0;
}

void jsl_disk_seal(struct jsl_disk_writer *w, const struct jsl_disk_file *expected,
		   jsl_disk_done_fn *done, void *arg)
{
	w->any = expected == NULL;
	if (expected != NULL)
		w->expected = *expected;
	w->naming.op.done = done;
	w->naming.op.arg = arg;
	w->naming.op.task.end = jsl_disk__name_part;
	jsl_disk__op_start(&w->naming.op);
}

void jsl_disk_abort(struct jsl_disk_writer *w)
{
	if (w == NULL)
		return;
	w->aborted = true;
	jsl_disk__op_start(&w->naming.op);
}
