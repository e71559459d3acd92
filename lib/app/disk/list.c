/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Lists the directory in batches. The next batch is read after the loop has taken the
 * last one, so the memory does not grow with the number of files.
 */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "app/disk/disk_int.h"

#define BATCH_MAX 1024

struct list {
	struct jsl_disk__op op;
	DIR *dir;
	bool syncs;
	struct jsl_disk_file files[BATCH_MAX];
};

static bool parse_name(const char *name, uint8_t *ret_sha256)
{
	static const char digits[] = "0123456789abcdef";
	size_t len = strspn(name, digits);

	if (len != JSL_DISK__NAME_MAX - 1 || name[len] != '\0')
		return false;
	for (size_t i = 0; i < JSL_DISK_HASH_BYTES; i++)
		ret_sha256[i] = (uint8_t)((strchr(digits, name[2 * i]) - digits) << 4 |
					  (strchr(digits, name[2 * i + 1]) - digits));
	return true;
}

/* An earlier process may have died between a rename and its sync. A file that is listed
 * counts as synced (F1). */
static bool open_dir(struct list *l)
{
	struct jsl_disk *d = l->op.disk;

	jsl_disk__tidy(d);
	(void)jsl_disk__measure(d);
	l->dir = opendir(d->dir);
	if (l->dir == NULL)
		return errno != ENOENT && jsl_disk__fail(&l->op.error, "list");
	return !l->syncs || (jsl_disk__sync_dir(d->dir, &l->op.error) &&
			     jsl_disk__sync_parent(d->dir, &l->op.error));
}

/* Returns false after the last entry. Entries that are no such files are left alone. */
static bool take_entry(struct list *l)
{
	struct jsl_disk_file *file = &l->files[l->op.result.n_files];
	const struct dirent *entry;
	struct stat st;

	errno = 0;
	entry = readdir(l->dir);
	if (entry == NULL)
		return errno != 0 && jsl_disk__fail(&l->op.error, "list");
	if (parse_name(entry->d_name, file->sha256) &&
	    fstatat(dirfd(l->dir), entry->d_name, &st, AT_SYMLINK_NOFOLLOW) == 0 &&
	    S_ISREG(st.st_mode)) {
		file->size = (uint64_t)st.st_size;
		l->op.result.n_files++;
	}
	return true;
}

static bool run_batch(struct jsl_task *task)
{
	struct list *l = (struct list *)task;
	struct jsl_disk_result *result = &l->op.result;

	result->n_files = 0;
	result->more = l->dir != NULL || open_dir(l);
	while (result->more && result->n_files < BATCH_MAX)
		result->more = take_entry(l);
	return false;
}

static void end_batch(struct jsl_task *task)
{
	struct jsl_disk__op *op = (struct jsl_disk__op *)task;

	if (!op->result.more || op->done == NULL) {
		jsl_disk__op_end(task);
		return;
	}
	jsl_disk__op_report(op);
	jsl_disk__op_start(op);
}

static void deinit(struct jsl_disk__op *op)
{
	struct list *l = (struct list *)op;

	if (l->dir != NULL)
		(void)closedir(l->dir);
}

static int start(struct jsl_disk *d, bool syncs, jsl_disk_done_fn *done, void *arg)
{
	struct list *l = jsl_disk__op_new(d, sizeof(*l), run_batch, done, arg);

	if (l == NULL)
		return -ENOMEM;
	l->syncs = syncs;
	l->op.task.end = end_batch;
	l->op.deinit = deinit;
	l->op.result.files = l->files;
	jsl_disk__op_start(&l->op);
	return 0;
}

int jsl_disk_list(struct jsl_disk *d, jsl_disk_done_fn *done, void *arg)
{
	return start(d, d->durable, done, arg);
}

int jsl_disk_scan(struct jsl_disk *d, jsl_disk_done_fn *done, void *arg)
{
	return start(d, false, done, arg);
}
