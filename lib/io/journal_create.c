/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes the files of a journal that begins with a snapshot, for a restore. They count
 * only once the caller has written the record, so they need no temporary names.
 */

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "io/file.h"
#include "io/journal_disk.h"
#include "io/journal_names.h"
#include "io/random.h"

#define FIRST_FILE FILE_PREFIX "1"
#define NEW_FILE   (O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC)

static int refuse_journal(void *arg, const char *name)
{
	(void)arg;
	return jsl_io_journal__has_entries(name) ? -ENOTEMPTY : 0;
}

bool jsl_io_journal_exists(const char *dir)
{
	jsl_autoclose int dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return dir_fd >= 0 && jsl_io_dir_each(dir_fd, refuse_journal, NULL) == -ENOTEMPTY;
}

static int write_snapshot(int dir_fd, const struct jsl_journal_snapshot *s)
{
	uint8_t salt[JSL_JOURNAL_SALT_LEN], head[JSL_JOURNAL_SNAPSHOT_HEAD],
		tail[JSL_JOURNAL_SNAPSHOT_TAIL];
	jsl_autoclose int fd = openat(dir_fd, SNAPSHOT, NEW_FILE, 0600);
	int r = fd < 0 ? -errno : jsl_io_random(salt, sizeof(salt));
	const void *state = jsl_blob_data(s->data);
	size_t len = jsl_blob_len(s->data), tail_len;

	if (r < 0)
		return r;
	tail_len = jsl_journal_snapshot_encode(
		s, salt, jsl_journal_snapshot_check_all(salt, state, len), head, tail);
	r = jsl_file_write_at(fd, head, sizeof(head), 0);
	if (r == 0)
		r = jsl_file_write_at(fd, state, len, sizeof(head));
	if (r == 0)
		r = jsl_file_write_at(fd, tail, tail_len, sizeof(head) + len);
	return r == 0 && fsync(fd) < 0 ? -errno : r;
}

static int write_first_file(int dir_fd, struct jsl_journal_position at)
{
	struct jsl_journal_file f = {.number = 1, .at = at};
	jsl_autoclose int fd = openat(dir_fd, FIRST_FILE, NEW_FILE, 0600);
	int r = fd < 0 ? -errno : jsl_io_random(f.salt, sizeof(f.salt));
	uint8_t head[JSL_JOURNAL_FILE_HEAD];

	if (r < 0)
		return r;
	jsl_journal_file_encode(&f, head);
	r = jsl_file_write_at(fd, head, sizeof(head), 0);
	return r == 0 && fsync(fd) < 0 ? -errno : r;
}

int jsl_io_journal_create(const char *dir, const struct jsl_journal_snapshot *s)
{
	jsl_autoclose int dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int r = dir_fd < 0 ? -errno : jsl_io_dir_each(dir_fd, refuse_journal, NULL);

	if (r < 0)
		return r;
	r = write_snapshot(dir_fd, s);
	if (r == 0)
		r = write_first_file(dir_fd, s->at);
	if (r == 0 && unlinkat(dir_fd, NOTE, 0) < 0 && errno != ENOENT)
		r = -errno; /* it would name a file of an earlier journal */
	if (r == 0 && fsync(dir_fd) < 0)
		r = -errno;
	if (r < 0) {
		(void)unlinkat(dir_fd, FIRST_FILE, 0);
		(void)unlinkat(dir_fd, SNAPSHOT, 0);
	}
	return r;
}
