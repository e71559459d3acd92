/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Opens and closes a journal; see journal_disk.h. A start reads all files, and writes the
 * entries to one new file. It waits for two syncs, and for two more after damage.
 */

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/rule.h"
#include "io/damaged.h"
#include "io/file.h"
#include "io/journal_disk_int.h"
#include "io/release.h"

#define UNREADABLE "it cannot be read"

/* ---- reading ---- */

/* The bytes of a file. They get pages of their own, because the heap would keep the
 * memory after the start. */
struct image {
	uint8_t *data;
	size_t len, size;
};

static void image_deinit(struct image *i)
{
	if (i->size > 0)
		(void)munmap(i->data, i->size);
}

#define auto_image __attribute__((cleanup(image_deinit))) struct image

/* A file is read and not mapped: a bad sector in a mapping is a SIGBUS. After an error
 * @ret_i has the bytes before it. */
static int read_file(int dir_fd, const char *name, struct image *ret_i)
{
	jsl_autoclose int fd =
		openat(dir_fd, name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	int err = fd < 0 ? -errno : 0;
	struct stat st = {0};
	void *pages;

	if (err == 0 && fstat(fd, &st) < 0)
		err = -errno;
	if ((uint64_t)st.st_size > SIZE_MAX / 2)
		return -EFBIG;
	pages = mmap(NULL, (size_t)st.st_size + 1, PROT_READ | PROT_WRITE,
		     MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (pages == MAP_FAILED)
		return -ENOMEM;
	*ret_i = (struct image){.data = pages, .size = (size_t)st.st_size + 1};
	return err < 0 ? err
		       : jsl_file_read_at(fd, pages, ret_i->size - 1, 0, &ret_i->len);
}

static int compare_files(const void *a, const void *b)
{
	const struct jsl_io_journal__file *x = a, *y = b;

	return x->number < y->number ? -1 : x->number > y->number;
}

static int list_file(void *arg, const char *name)
{
	uint64_t number = jsl_io_journal__number(name, FILE_PREFIX);
	struct jsl_io_journal *j = arg;

	if (number == 0)
		return 0;
	if (j->n_files == JSL_IO_JOURNAL_FILES_MAX)
		return -EMFILE;
	j->files[j->n_files++].number = number;
	return 0;
}

/* A bad snapshot is damage, and no error. The files may still have all entries from
 * index 1 on. */
static int read_snapshot(struct jsl_io_journal *j, struct jsl_io_journal_found *f)
{
	auto_image i = {0};
	int r = read_file(j->dir_fd, SNAPSHOT, &i);

	strcpy(f->name, SNAPSHOT);
	if (jsl_io_file_is_damage(r))
		f->read_err = r;
	if (r == 0)
		r = jsl_journal_snapshot_decode(i.data, i.len, &f->snapshot);
	jsl_journal_scan_init(&f->scan, f->snapshot.at);
	if (f->read_err != 0)
		jsl_journal_scan_bad_snapshot(&f->scan, UNREADABLE);
	else if (r == JSL_E_CORRUPT)
		jsl_journal_scan_bad_snapshot(&f->scan,
					      "the snapshot is damaged or cut off");
	return r == -ENOENT || f->scan.bad_snapshot ? 0 : r;
}

/* A note that cannot be read is ignored. */
static int read_note(struct jsl_io_journal *j, struct jsl_io_journal_found *f)
{
	auto_image i = {0};
	int r = read_file(j->dir_fd, NOTE, &i);

	strcpy(f->name, NOTE);
	if (r == 0)
		jsl_journal_scan_note(&f->scan, i.data, i.len);
	return r == -ENOENT || jsl_io_file_is_damage(r) ? 0 : r;
}

static int read_entries(struct jsl_io_journal *j, uint64_t number,
			struct jsl_io_journal_found *f)
{
	auto_image i = {0};
	int err, r;

	snprintf(f->name, sizeof(f->name), FILE_FORMAT, number);
	err = read_file(j->dir_fd, f->name, &i);
	if (err < 0 && !jsl_io_file_is_damage(err))
		return err;
	r = jsl_journal_scan_file(&f->scan, number, i.data, i.len);
	if (err < 0)
		jsl_journal_scan_unreadable(&f->scan, number, UNREADABLE);
	if (f->read_err == 0)
		f->read_err = err;
	return r;
}

static void name_damage(struct jsl_io_journal_found *f)
{
	const struct jsl_journal_scan *r = &f->scan;

	f->name[0] = '\0';
	if (r->bad_snapshot)
		strcpy(f->name, SNAPSHOT);
	else if (r->damaged != 0)
		snprintf(f->name, sizeof(f->name), FILE_FORMAT, r->damaged);
	if (r->damage == NULL || strcmp(r->damage, UNREADABLE) != 0)
		f->read_err = 0;
}

static int read_files(struct jsl_io_journal *j, struct jsl_io_journal_found *f)
{
	int r = jsl_io_lock_wait(j->dir_fd);

	if (r == 0)
		r = jsl_io_dir_each(j->dir_fd, list_file, j);
	qsort(j->files, j->n_files, sizeof(j->files[0]), compare_files);
	if (r == 0)
		r = read_snapshot(j, f);
	if (r == 0)
		r = read_note(j, f);
	for (size_t i = 0; r == 0 && i < j->n_files; i++)
		r = read_entries(j, j->files[i].number, f);
	if (r < 0)
		return r;
	jsl_journal_scan_end(&f->scan, j->opts.used);
	name_damage(f);
	/* A new file never gets the number of a lost one, which the note may name. */
	j->last_number = f->scan.note.file;
	if (j->n_files > 0 && j->files[j->n_files - 1].number > j->last_number)
		j->last_number = j->files[j->n_files - 1].number;
	return 0;
}

int jsl_io_journal_open(struct jsl_io_journal **ret_j,
			const struct jsl_io_journal_opts *opts,
			struct jsl_io_journal_found *ret_found)
{
	struct jsl_io_journal *j = calloc(1, sizeof(*j));
	int r;

	*ret_found = (struct jsl_io_journal_found){0};
	if (j == NULL)
		return -ENOMEM;
	j->opts = *opts;
	j->opts.dir = j->opts.writer = NULL;
	j->pid = getpid();
	j->lock = JSL_IO_LOCK_INIT;
	j->writer_path = strdup(opts->writer);
	j->dir_fd = open(opts->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	r = j->dir_fd < 0 ? -errno : jsl_io_journal__note_init(j);
	if (r == 0)
		r = j->writer_path != NULL ? read_files(j, ret_found) : -ENOMEM;
	if (r < 0) {
		jsl_io_journal_close(j);
		return r;
	}
	*ret_j = j;
	return 0;
}

void jsl_io_journal_found_deinit(struct jsl_io_journal_found *f)
{
	jsl_blob_unref(f->snapshot.data);
	jsl_journal_scan_deinit(&f->scan);
	f->snapshot.data = NULL;
}

void jsl_io_journal_close(struct jsl_io_journal *j)
{
	if (j == NULL)
		return;
	jsl_io_writer_free(j->entries.writer);
	jsl_io_writer_free(j->record.writer);
	jsl_io_journal__note_deinit(j);
	jsl_journal_scan_deinit(&j->found);
	jsl_blob_unref(j->snapshot.data);
	jsl_io_lock_release(&j->lock);
	jsl_io_close(&j->dir_fd);
	free(j->writer_path);
	free(j);
}

/* ---- one new file ---- */

static int write_log(struct jsl_io_journal *j, const struct jsl_journal__log *log)
{
	jsl_autoclose int fd = openat(j->dir_fd, JOURNAL_NEW,
				      O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	uint64_t last = jsl_journal__last_index(log);
	uint8_t head[JSL_JOURNAL_FILE_HEAD];
	int r = fd < 0 ? -errno : jsl_io_journal__next_file(j, log->base, head);

	if (r == 0)
		r = jsl_file_write_at(fd, head, sizeof(head), 0);
	while (r == 0 && j->next <= last) {
		size_t n = jsl_journal__log_batch(log, j->next, last, JSL_JOURNAL_PIECE),
		       len;
		uint64_t at = j->offset;
		jsl_autofree uint8_t *data = jsl_io_journal__next_batch(
			j, j->next, jsl_journal__log_get(log, j->next), n, &len);

		r = data == NULL ? -ENOMEM : jsl_file_write_at(fd, data, len, at);
	}
	return r == 0 && fsync(fd) < 0 ? -errno : r;
}

static int keep_damaged(struct jsl_io_journal *j)
{
	char name[JSL_WRITER_NAME_MAX];
	int r = jsl_io_damaged_keep(j->dir_fd, name);

	if (r == 0)
		j->opts.damaged(j->opts.arg, name, true);
	return r;
}

static int remove_file(struct jsl_io_journal *j, const char *name)
{
	return unlinkat(j->dir_fd, name, 0) < 0 && errno != ENOENT ? -errno : 0;
}

/* The new file makes the old ones needless, so their removal needs no sync. */
static int replace_files(struct jsl_io_journal *j, bool bad_snapshot)
{
	char name[JSL_WRITER_NAME_MAX];
	int r = bad_snapshot ? remove_file(j, SNAPSHOT) : 0;

	snprintf(name, sizeof(name), FILE_FORMAT, j->file.number);
	if (r == 0 && (renameat(j->dir_fd, JOURNAL_NEW, j->dir_fd, name) < 0 ||
		       fsync(j->dir_fd) < 0))
		r = -errno;
	for (size_t i = 0; r == 0 && i < j->n_files; i++) {
		snprintf(name, sizeof(name), FILE_FORMAT, j->files[i].number);
		r = remove_file(j, name);
	}
	j->files[0] = (struct jsl_io_journal__file){j->file.number, j->file.at.index};
	j->n_files = 1;
	return r;
}

static int begin(struct jsl_io_journal *j, const struct jsl_journal_scan *found)
{
	bool has_files =
		j->n_files > 0 || found->snapshot.index > 0 || found->bad_snapshot;
	struct jsl_journal_note note;
	int r;

	j->batch = found->batch;
	j->next = jsl_journal__last_index(&found->log) + 1;
	(void)remove_file(j, SNAPSHOT_NEW); /* a crash may have left these two */
	(void)remove_file(j, JOURNAL_NEW);
	if ((!has_files && found->damage == NULL) || !JSL_RULE(L12_AGAIN))
		return 0; /* it was never used */
	r = write_log(j, &found->log);
	if (r == 0 && has_files && found->damage != NULL && JSL_RULE(L32))
		r = keep_damaged(j);
	if (r == 0)
		r = replace_files(j, found->bad_snapshot);
	if (r < 0) {
		(void)remove_file(j, JOURNAL_NEW); /* it may have filled the disk */
		return r;
	}
	j->has_file = true;
	note = jsl_io_journal__note_of(j);
	jsl_io_journal__note(j, &note);
	return 0;
}

int jsl_io_journal_begin(struct jsl_io_journal *j, const struct jsl_io_journal_found *f)
{
	jsl_io_lock_prepare(j->dir_fd);
	return begin(j, &f->scan);
}

int jsl_io_journal_begin_later(struct jsl_io_journal *j,
			       const struct jsl_io_journal_found *f)
{
	const struct jsl_journal__log *log = &f->scan.log;
	int r = 0;

	jsl_io_lock_prepare(j->dir_fd);
	j->postponed = true;
	j->found = f->scan;
	j->found.log = (struct jsl_journal__log){.base = log->base};
	for (uint64_t i = log->base.index + 1;
	     r == 0 && i <= jsl_journal__last_index(log); i++)
		r = jsl_journal__log_append(&j->found.log, jsl_journal__log_get(log, i));
	return r;
}

int jsl_io_journal__begin_now(struct jsl_io_journal *j)
{
	int r = begin(j, &j->found);

	j->postponed = r < 0;
	jsl_journal_scan_deinit(&j->found);
	j->found = (struct jsl_journal_scan){0};
	return r;
}
