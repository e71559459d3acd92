/* SPDX-License-Identifier: BSD-2-Clause */
/* The files of a journal: reading at the start, writing by jsl-writer; see
 * journal_disk.h. */

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/rule.h"
#include "io/clock.h"
#include "io/journal_disk.h"
#include "io/journal_names.h"
#include "io/lock.h"
#include "io/random.h"
#include "io/writer.h"

enum { FILES_MAX = 1024 };
enum { WROTE = 1, PIECE, MOVED, RECORDED }; /* numbers of commands */

#define FILE_BYTES (UINT64_C(16) << 20)

/* A journal file that may be removed once a snapshot has all of it. */
struct old_file {
	uint64_t number;
	uint64_t first; /* the index before its first entry */
};

struct jsl_io_journal {
	struct event_base *base;
	char *dir, *writer_path;
	void (*done)(void *arg, enum jsl_journal_event_type type, int err);
	void (*full)(void *arg);
	void *arg;
	int dir_fd, lock_fd;
	struct jsl_io_writer *writer; /* NULL until the first write */
	/* The record has a process of its own: it does not wait until entries are synced.
	 */
	struct jsl_io_writer *recorder;
	int failed;
	unsigned asked;	  /* commands whose answer has not come */
	uint64_t idle_us; /* the last time at which there was none, or an answer came */

	struct jsl_journal_file file; /* the current one; number 0: none */
	uint64_t offset;	      /* its length */
	uint64_t batch;		      /* the number of the last batch */
	uint64_t next;		      /* the index after the last entry */
	struct old_file files[FILES_MAX];
	size_t n_files;

	struct jsl_journal_snapshot store; /* being written; owns its data */
	uint64_t stored, store_check;	   /* so many bytes, and their check */
	bool restart;
	uint8_t store_key[JSL_JOURNAL_KEY_LEN];
};

/* ---- reading ---- */

struct image {
	void *data;
	size_t len;
};

static int map_file(int dir_fd, const char *name, struct image *ret_i)
{
	jsl_autoclose int fd = openat(dir_fd, name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	struct stat st;

	*ret_i = (struct image){0};
	if (fd < 0 || fstat(fd, &st) < 0)
		return -errno;
	if (st.st_size == 0)
		return 0;
	ret_i->data = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE, fd, 0);
	if (ret_i->data == MAP_FAILED)
		return -errno;
	ret_i->len = (size_t)st.st_size;
	return 0;
}

static void unmap_file(struct image *i)
{
	if (i->len > 0)
		(void)munmap(i->data, i->len);
}

static int compare_files(const void *a, const void *b)
{
	const struct old_file *x = a, *y = b;

	return x->number < y->number ? -1 : x->number > y->number;
}

/* Lists the journal files in the order of their numbers. */
static int list_files(struct jsl_io_journal *j)
{
	int fd = openat(j->dir_fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const struct dirent *entry;
	DIR *dir = fd >= 0 ? fdopendir(fd) : NULL;

	if (dir == NULL)
		return -errno;
	while ((entry = readdir(dir)) != NULL) {
		struct old_file f = {0};
		int end = 0;

		if (sscanf(entry->d_name, "journal-%" SCNu64 "%n", &f.number, &end) ==
			    1 &&
		    entry->d_name[end] == '\0' && j->n_files < FILES_MAX)
			j->files[j->n_files++] = f;
	}
	(void)closedir(dir);
	qsort(j->files, j->n_files, sizeof(j->files[0]), compare_files);
	return 0;
}

/* A damaged snapshot is like none: then the entries after it cannot be used either. */
static int read_snapshot(struct jsl_io_journal *j, struct jsl_journal_snapshot *ret_s)
{
	struct image i;
	int r = map_file(j->dir_fd, SNAPSHOT, &i);

	if (r == -ENOENT)
		return 0;
	if (r == 0)
		r = jsl_journal_snapshot_decode(i.data, i.len, ret_s);
	unmap_file(&i);
	return r == JSL_E_CORRUPT ? 0 : r;
}

static int read_files(struct jsl_io_journal *j, struct jsl_io_journal_found *f)
{
	int r = read_snapshot(j, &f->snapshot);

	jsl_journal_recovery_init(&f->recovery, f->snapshot.at);
	for (size_t k = 0; r == 0 && k < j->n_files; k++) {
		char name[JSL_WRITER_NAME_MAX];
		struct image i;

		snprintf(name, sizeof(name), FILE_FORMAT, j->files[k].number);
		r = map_file(j->dir_fd, name, &i);
		if (r == 0)
			r = jsl_journal_recovery_file(&f->recovery, i.data, i.len);
		unmap_file(&i);
	}
	return r;
}

static int open_files(struct jsl_io_journal *j, bool used, struct jsl_io_journal_found *f)
{
	int r = 0;

	j->dir_fd = open(j->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (j->dir_fd < 0)
		return -errno;
	r = jsl_io_lock_wait(j->dir_fd);
	if (r == 0)
		r = list_files(j);
	if (r == 0)
		r = read_files(j, f);
	if (r == 0)
		jsl_journal_recovery_end(&f->recovery, used);
	return r;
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
	j->base = opts->base;
	j->done = opts->done;
	j->full = opts->full;
	j->arg = opts->arg;
	j->dir_fd = j->lock_fd = -1;
	j->dir = strdup(opts->dir);
	j->writer_path = strdup(opts->writer);
	r = j->dir == NULL || j->writer_path == NULL
		    ? -ENOMEM
		    : open_files(j, opts->used, ret_found);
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
	jsl_journal_recovery_deinit(&f->recovery);
	f->snapshot.data = NULL;
}

void jsl_io_journal_close(struct jsl_io_journal *j)
{
	if (j == NULL)
		return;
	jsl_io_writer_free(j->writer);
	jsl_io_writer_free(j->recorder);
	jsl_blob_unref(j->store.data);
	if (j->dir_fd >= 0)
		(void)close(j->dir_fd);
	if (j->lock_fd >= 0)
		(void)close(j->lock_fd);
	free(j->dir);
	free(j->writer_path);
	free(j);
}

/* ---- the start: one new file ---- */

static int write_all(int fd, const uint8_t *data, size_t len)
{
	while (len > 0) {
		ssize_t n = write(fd, data, len);

		if (n < 0 && errno != EINTR)
			return -errno;
		if (n <= 0)
			continue;
		data += n;
		len -= (size_t)n;
	}
	return 0;
}

/* Encodes @n entries as the next batch. Returns NULL without memory. */
static uint8_t *next_batch(struct jsl_io_journal *j, uint64_t first,
			   const struct jsl_journal_entry *entries, size_t n, size_t *len)
{
	uint8_t *data;

	*len = jsl_journal_batch_size(entries, n);
	data = malloc(*len);
	if (data == NULL)
		return NULL;
	jsl_journal_batch_encode(&j->file, ++j->batch, first, entries, n, data);
	j->offset += *len;
	j->next = first + n;
	return data;
}

static int write_found(struct jsl_io_journal *j, int fd,
		       const struct jsl_journal__entries *log)
{
	uint64_t last = jsl_journal__last(log).index;
	uint8_t head[JSL_JOURNAL_FILE_HEAD];
	int r;

	jsl_journal_file_encode(&j->file, head);
	r = write_all(fd, head, sizeof(head));
	j->offset = sizeof(head);
	j->next = j->file.at.index + 1;
	while (r == 0 && j->next <= last) {
		size_t n = jsl_journal__batch(log, j->next, last, JSL_JOURNAL_PIECE), len;
		jsl_autofree uint8_t *data =
			next_batch(j, j->next, jsl_journal__at(log, j->next), n, &len);

		r = data == NULL ? -ENOMEM : write_all(fd, data, len);
	}
	if (r == 0 && fsync(fd) < 0)
		r = -errno;
	return r;
}

static int begin_file(struct jsl_io_journal *j, struct jsl_journal_position at)
{
	struct jsl_journal_file f = {
		.number = j->file.number + 1, .batch = j->batch, .at = at};
	int r = jsl_io_random(f.key, sizeof(f.key));

	if (r == 0)
		j->file = f;
	return r;
}

int jsl_io_journal_begin(struct jsl_io_journal *j, const struct jsl_io_journal_found *f)
{
	uint64_t newest = j->n_files > 0 ? j->files[j->n_files - 1].number : 0;
	char name[JSL_WRITER_NAME_MAX];
	jsl_autoclose int fd = -1;
	int r;

	j->batch = f->recovery.batch;
	j->next = jsl_journal__last(&f->recovery.log).index + 1;
	if (j->n_files == 0 || !JSL_RULE(L12_AGAIN))
		return 0; /* it was never used */
	j->file.number = newest;
	r = begin_file(j, f->recovery.log.base);
	if (r < 0)
		return r;
	fd = openat(j->dir_fd, JOURNAL_NEW,
		    O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
	r = fd < 0 ? -errno : write_found(j, fd, &f->recovery.log);
	snprintf(name, sizeof(name), FILE_FORMAT, j->file.number);
	if (r == 0 && (renameat(j->dir_fd, JOURNAL_NEW, j->dir_fd, name) < 0 ||
		       fsync(j->dir_fd) < 0))
		r = -errno;
	for (size_t i = 0; r == 0 && i < j->n_files; i++) {
		snprintf(name, sizeof(name), FILE_FORMAT, j->files[i].number);
		if (unlinkat(j->dir_fd, name, 0) < 0)
			r = -errno;
	}
	j->files[0] = (struct old_file){j->file.number, j->file.at.index};
	j->n_files = 1;
	return r;
}

/* ---- writing ---- */

static void fail(struct jsl_io_journal *j, int err)
{
	if (j->failed != 0)
		return;
	j->failed = err;
	j->done(j->arg, JSL_JOURNAL_EV_FAILED, err);
}

static void send_to(struct jsl_io_journal *j, struct jsl_io_writer *to,
		    struct jsl_writer_command *c, const void *data)
{
	int r = j->failed == 0 ? jsl_io_writer_send(to, c, data) : 0;

	if ((c->flags & JSL_WRITER_ANSWER) != 0 && j->asked++ == 0)
		j->idle_us = jsl_io_now_us();
	if (r < 0)
		fail(j, r);
}

static void send(struct jsl_io_journal *j, struct jsl_writer_command *c, const void *data)
{
	send_to(j, j->writer, c, data);
}

static void send_head(struct jsl_io_journal *j, struct jsl_journal_position at)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .flags = JSL_WRITER_CREATE | JSL_WRITER_SYNC,
				       .len = JSL_JOURNAL_FILE_HEAD,
				       .allocate = FILE_BYTES};
	uint8_t head[JSL_JOURNAL_FILE_HEAD];
	int r = j->n_files < FILES_MAX ? begin_file(j, at) : -EMFILE;

	if (r < 0) {
		fail(j, r);
		return;
	}
	j->files[j->n_files++] = (struct old_file){j->file.number, at.index};
	jsl_journal_file_encode(&j->file, head);
	snprintf(c.name, sizeof(c.name), FILE_FORMAT, j->file.number);
	send(j, &c, head);
	j->offset = sizeof(head);
	j->next = at.index + 1;
}

static void send_piece(struct jsl_io_journal *j)
{
	const uint64_t size = jsl_blob_len(j->store.data), left = size - j->stored;
	struct jsl_writer_command c = {
		.op = JSL_WRITER_PUT,
		.flags = JSL_WRITER_ANSWER,
		.number = PIECE,
		.offset = JSL_JOURNAL_SNAPSHOT_HEAD + j->stored,
		.len = left < JSL_JOURNAL_PIECE ? left : JSL_JOURNAL_PIECE,
		.name = SNAPSHOT_NEW};
	const char *data;

	data = (const char *)jsl_blob_data(j->store.data) + j->stored;
	j->store_check = jsl_journal_snapshot_check(j->store_key, j->store_check, data,
						    (size_t)c.len);
	send(j, &c, data);
	j->stored += c.len;
}

/* The head comes last, so that a file without its end is not valid. A log that begins
 * anew has its file before the snapshot that it follows. */
static void finish_store(struct jsl_io_journal *j)
{
	uint8_t head[JSL_JOURNAL_SNAPSHOT_HEAD], tail[JSL_JOURNAL_SNAPSHOT_TAIL];
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .offset = sizeof(head) + j->stored,
				       .name = SNAPSHOT_NEW};
	struct jsl_writer_command move = {.op = JSL_WRITER_MOVE,
					  .flags = JSL_WRITER_ANSWER,
					  .number = MOVED,
					  .name = SNAPSHOT_NEW,
					  .to = SNAPSHOT};

	c.len = jsl_journal_snapshot_encode(&j->store, j->store_key, j->store_check, head,
					    tail);
	send(j, &c, tail);
	c.offset = 0;
	c.len = sizeof(head);
	c.flags = JSL_WRITER_SYNC;
	send(j, &c, head);
	if (j->restart)
		send_head(j, j->store.at);
	send(j, &move, NULL);
}

/* Files go when the next one begins within the snapshot. */
static void remove_files(struct jsl_io_journal *j, uint64_t index, bool restart)
{
	size_t n = 0;

	while (n + 1 < j->n_files && (restart || j->files[n + 1].first <= index)) {
		struct jsl_writer_command c = {.op = JSL_WRITER_DROP};

		snprintf(c.name, sizeof(c.name), FILE_FORMAT, j->files[n++].number);
		send(j, &c, NULL);
	}
	j->n_files -= n;
	memmove(j->files, j->files + n, j->n_files * sizeof(j->files[0]));
}

static void stored(struct jsl_io_journal *j)
{
	remove_files(j, j->store.at.index, j->restart);
	jsl_blob_unref(j->store.data);
	j->store = (struct jsl_journal_snapshot){0};
	j->done(j->arg, JSL_JOURNAL_EV_STORED, 0);
}

static void on_answer(void *arg, uint64_t number, int err)
{
	struct jsl_io_journal *j = arg;

	if (j->failed != 0)
		return;
	if (err == -ENOSPC) {
		j->full(j->arg);
		return;
	}
	j->asked -= j->asked > 0;
	j->idle_us = jsl_io_now_us();
	if (err < 0)
		fail(j, err);
	else if (number == RECORDED)
		j->done(j->arg, JSL_JOURNAL_EV_RECORDED, 0);
	else if (number == WROTE)
		j->done(j->arg, JSL_JOURNAL_EV_WRITTEN, 0);
	else if (number == MOVED)
		stored(j);
	else if (j->stored < jsl_blob_len(j->store.data))
		send_piece(j);
	else
		finish_store(j);
}

/* Starts *@ret_writer if it does not run. Returns false if there is none. */
static bool start_writer(struct jsl_io_journal *j, struct jsl_io_writer **ret_writer)
{
	int r = 0;

	if (*ret_writer != NULL || j->failed != 0)
		return j->failed == 0;
	if (j->lock_fd < 0)
		r = jsl_io_lock_writer(j->dir_fd, &j->lock_fd);
	if (r == 0)
		r = jsl_io_writer_new(ret_writer, j->base, j->writer_path, j->dir_fd,
				      j->lock_fd, on_answer, j);
	if (r < 0)
		fail(j, r);
	return r == 0;
}

void jsl_io_journal_write(struct jsl_io_journal *j, struct jsl_journal_position before,
			  const struct jsl_journal_entry *entries, size_t n)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .flags = JSL_WRITER_SYNC | JSL_WRITER_ANSWER,
				       .number = WROTE};
	jsl_autofree uint8_t *data = NULL;
	size_t len;

	if (!start_writer(j, &j->writer))
		return;
	if (j->file.number == 0 || before.index >= j->next || j->offset >= FILE_BYTES)
		send_head(j, before);
	c.offset = j->offset;
	data = next_batch(j, before.index + 1, entries, n, &len);
	if (data == NULL) {
		fail(j, -ENOMEM);
		return;
	}
	c.len = len;
	snprintf(c.name, sizeof(c.name), FILE_FORMAT, j->file.number);
	send(j, &c, data);
}

void jsl_io_journal_store(struct jsl_io_journal *j, const struct jsl_journal_snapshot *s,
			  bool restart)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .flags = JSL_WRITER_CREATE | JSL_WRITER_ANSWER,
				       .number = PIECE,
				       .name = SNAPSHOT_NEW};
	int r = jsl_io_random(j->store_key, sizeof(j->store_key));

	if (!start_writer(j, &j->writer))
		return;
	if (r < 0) {
		fail(j, r);
		return;
	}
	j->store = *s;
	jsl_blob_ref(s->data);
	j->stored = j->store_check = 0;
	j->restart = restart;
	send(j, &c, NULL);
}

void jsl_io_journal_record(struct jsl_io_journal *j, const uint8_t *slot, size_t len,
			   uint64_t offset)
{
	struct jsl_writer_command c = {.op = JSL_WRITER_PUT,
				       .flags = JSL_WRITER_SYNC | JSL_WRITER_ANSWER,
				       .number = RECORDED,
				       .offset = offset,
				       .len = len,
				       .name = "record"};

	if (start_writer(j, &j->recorder))
		send_to(j, j->recorder, &c, slot);
}

bool jsl_io_journal_is_slow(const struct jsl_io_journal *j, uint64_t us)
{
	return j->asked > 0 && jsl_io_now_us() - j->idle_us > us;
}
