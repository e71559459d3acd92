/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compares the bytes of a file with its name: for a check (F2), and for a link to the
 * file of another directory (F5). A thread hashes some megabytes in each turn.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "app/disk/disk_int.h"

struct check {
	struct jsl_disk__naming naming;
	struct jsl_disk__hash hash;
	int fd;
	char path[]; /* of the file; of a link, its source */
};

/* Returns true while there is more to hash. */
static bool hash_turn(struct check *c, const char *path)
{
	struct jsl_disk__error *e = &c->naming.op.error;
	struct jsl_disk_file *named = &c->naming.op.result.file, found;

	if (c->fd < 0)
		c->fd = open(path, O_RDONLY | O_CLOEXEC);
	if (c->fd < 0)
		return jsl_disk__fail(e, "open a file in");
	if (c->hash.size == 0) /* a write during the check must not look checked */
		c->naming.op.result.mtime_ns = jsl_disk__mtime_ns(c->fd);
	if (jsl_disk__hash_more(&c->hash, c->fd, e))
		return true;
	if (e->err < 0 || !jsl_disk__hash_end(&c->hash, &found, e))
		return false;
	if (memcmp(found.sha256, named->sha256, sizeof(found.sha256)) != 0)
		return jsl_disk__mismatch(e);
	named->size = found.size;
	return false;
}

/* The last close of a deleted file frees its blocks, so this waits too. */
static void close_file(struct check *c)
{
	if (c->fd >= 0)
		(void)close(c->fd);
	c->fd = -1;
}

/* A check leaves the page cache to others, and so the next one reads the device. */
static bool run_check(struct jsl_task *task)
{
	struct check *c = (struct check *)task;
	bool more = hash_turn(c, c->path);

	if (c->fd >= 0)
		(void)posix_fadvise(c->fd, 0, (off_t)c->hash.size, POSIX_FADV_DONTNEED);
	if (!more)
		close_file(c);
	return more;
}

static bool make_link(struct check *c, const char *part)
{
	struct jsl_disk__error *e = &c->naming.op.error;

	return jsl_disk__prepare(c->naming.op.disk, e) &&
	       (link(c->path, part) == 0 || jsl_disk__fail(e, "link a file into"));
}

static bool run_link(struct jsl_task *task)
{
	struct check *c = (struct check *)task;
	struct jsl_disk__op *op = &c->naming.op;
	uint64_t size = op->result.file.size;
	char part[JSL_DISK_PATH_MAX];

	jsl_disk__part_path(op->disk, c->naming.part, part);
	if ((c->fd >= 0 || make_link(c, part)) && hash_turn(c, part))
		return true;
	if (op->error.err == 0 && op->result.file.size != size)
		(void)jsl_disk__mismatch(&op->error);
	close_file(c);
	if (op->error.err < 0)
		jsl_disk__drop_part(op->disk, &c->naming.part);
	return false;
}

static void deinit(struct jsl_disk__op *op)
{
	struct check *c = (struct check *)op;

	close_file(c);
	jsl_disk__drop_part(op->disk, &c->naming.part);
	jsl_disk__hash_deinit(&c->hash);
}

static struct check *new_check(struct jsl_disk *d, const struct jsl_disk *from,
			       const uint8_t *sha256, jsl_disk_done_fn *done, void *arg)
{
	char path[JSL_DISK_PATH_MAX];
	size_t size = strlen(jsl_disk_path(from, sha256, path)) + 1;
	struct check *c = jsl_disk__op_new(d, sizeof(*c) + size, run_check, done, arg);

	if (c == NULL)
		return NULL;
	c->naming.op.deinit = deinit;
	c->fd = -1;
	memcpy(c->path, path, size);
	memcpy(c->naming.op.result.file.sha256, sha256, JSL_DISK_HASH_BYTES);
	return c;
}

int jsl_disk_check(struct jsl_disk *d, const uint8_t *sha256, jsl_disk_done_fn *done,
		   void *arg)
{
	struct check *c = new_check(d, d, sha256, done, arg);

	if (c == NULL)
		return -ENOMEM;
	jsl_disk__op_start(&c->naming.op);
	return 0;
}

int jsl_disk_link(struct jsl_disk *d, const struct jsl_disk *from,
		  const struct jsl_disk_file *file, jsl_disk_done_fn *done, void *arg)
{
	struct check *c = new_check(d, from, file->sha256, done, arg);

	if (c == NULL)
		return -ENOMEM;
	c->naming.part = ++d->last_part;
	c->naming.op.result.file.size = file->size;
	c->naming.op.task.run = run_link;
	c->naming.op.task.end = jsl_disk__name_part;
	jsl_disk__op_start(&c->naming.op);
	return 0;
}
