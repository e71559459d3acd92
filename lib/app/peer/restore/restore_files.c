/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The stored files of a restore; see restore_files.h. It writes only into a directory
 * that it has made itself. So it may remove that directory, and two restores exclude each
 * other.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include <event2/event.h>

#include "app/disk/disk.h"
#include "app/peer/restore/restore_files.h"
#include "base/cleanup.h"
#include "base/file.h"

#define PENDING_MAX 32 /* writes and seals */

struct restore_files {
	struct event_base *base;
	struct jsl_disk *disk;
	struct jsl_disk_writer *writer; /* of the present file */
	char voter_dir[JSL_DISK_PATH_MAX], dir[JSL_DISK_PATH_MAX];
	bool made_voter_dir, made_dir;
	size_t pending;
	int err;
	char why[JSL_DISK_PATH_MAX + 200];
};

/* ---- the directories ---- */

static int make_dirs(struct restore_files *f)
{
	jsl_autoclose int voter = -1;
	int err;

	f->made_voter_dir = mkdir(f->voter_dir, 0700) == 0;
	if (!f->made_voter_dir && errno != EEXIST)
		return -errno;
	voter = open(f->voter_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (voter < 0)
		return -errno;
	if (faccessat(voter, "record", F_OK, 0) == 0)
		return -ENOTEMPTY;
	f->made_dir = mkdirat(voter, JSL_DISK_VOTER_DIR, 0700) == 0;
	if (!f->made_dir)
		return errno == EEXIST ? -ENOTEMPTY : -errno;
	err = jsl_file_sync_dir(voter, ".");
	return err == 0 && f->made_voter_dir ? jsl_file_sync_dir(voter, "..") : err;
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *at)
{
	(void)st;
	(void)type;
	(void)at;
	(void)remove(path);
	return 0;
}

void restore_files_free(struct restore_files *f, bool keep)
{
	if (f == NULL)
		return;
	jsl_disk_free(f->disk);
	if (f->base != NULL)
		event_base_free(f->base);
	if (!keep && f->made_dir)
		(void)nftw(f->dir, remove_one, 2, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
	if (!keep && f->made_voter_dir)
		(void)rmdir(f->voter_dir);
	free(f);
}

static int open_disk(struct restore_files *f, uint64_t reserve_bytes)
{
	f->base = event_base_new();
	if (f->base == NULL)
		return -ENOMEM;
	return jsl_disk_new(&f->disk,
			    &(struct jsl_disk_opts){.base = f->base,
						    .dir = f->dir,
						    .durable = true,
						    .reserve_bytes = reserve_bytes});
}

int restore_files_new(struct restore_files **ret_f, const char *voter_dir,
		      uint64_t reserve_bytes)
{
	struct restore_files *f = calloc(1, sizeof(*f));
	int err = 0;

	if (f == NULL)
		return -ENOMEM;
	snprintf(f->voter_dir, sizeof(f->voter_dir), "%s", voter_dir);
	if (snprintf(f->dir, sizeof(f->dir), "%s/" JSL_DISK_VOTER_DIR, voter_dir) >=
	    (int)sizeof(f->dir))
		err = -ENAMETOOLONG;
	if (err == 0)
		err = make_dirs(f);
	if (err == 0)
		err = open_disk(f, reserve_bytes);
	if (err != 0) {
		restore_files_free(f, false);
		return err;
	}
	*ret_f = f;
	return 0;
}

/* ---- the files ---- */

static void fail(struct restore_files *f, int err, const char *why)
{
	if (f->err != 0 || err == 0)
		return;
	f->err = err;
	snprintf(f->why, sizeof(f->why), "%s", why != NULL ? why : strerror(-err));
}

static void on_done(void *arg, const struct jsl_disk_result *result)
{
	struct restore_files *f = arg;

	f->pending--;
	fail(f, result->err, result->why);
}

static int wait_for_disk(struct restore_files *f, size_t pending_max)
{
	while (f->err == 0 && f->pending > pending_max)
		if (event_base_loop(f->base, EVLOOP_ONCE) != 0)
			fail(f, -EIO, NULL);
	return f->err;
}

static int append(struct restore_files *f, struct jsl_bytes bytes,
		  struct jsl_blob *holder)
{
	size_t offset = (size_t)((const uint8_t *)bytes.data -
				 (const uint8_t *)jsl_blob_data(holder));

	f->pending++;
	return jsl_disk_write(f->writer, holder, offset, bytes.len, on_done, f);
}

static void seal(struct restore_files *f, const struct jsl_backup_entry *entry)
{
	struct jsl_disk_file file = {.size = entry->size};

	memcpy(file.sha256, entry->sha256, sizeof(file.sha256));
	f->pending++;
	jsl_disk_seal(jsl_steal(&f->writer), &file, on_done, f);
}

int restore_files_take(struct restore_files *f, enum jsl_backup_event event,
		       const struct jsl_backup_reader *reader, struct jsl_blob *holder)
{
	if (event == JSL_BACKUP_FILE_BEGINS)
		fail(f, jsl_disk_begin(f->disk, &f->writer), NULL);
	else if (event == JSL_BACKUP_FILE_BYTES)
		fail(f, append(f, reader->bytes, holder), NULL);
	else if (event == JSL_BACKUP_FILE_WHOLE)
		seal(f, &reader->entry);
	else if (wait_for_disk(f, 0) == 0) /* an abort drops pending callbacks */
		jsl_disk_abort(jsl_steal(&f->writer));
	return wait_for_disk(f, PENDING_MAX);
}

int restore_files_finish(struct restore_files *f)
{
	return wait_for_disk(f, 0);
}

const char *restore_files_why(const struct restore_files *f)
{
	return f->why;
}
