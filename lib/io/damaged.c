/* SPDX-License-Identifier: BSD-2-Clause */
/* Keeps damaged files; see damaged.h. */

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "io/damaged.h"
#include "io/file.h"
#include "io/journal_names.h"

#define PREFIX "damaged-"
#define PIN    "/pinned"

struct keeping {
	int from, to;
};

struct walk {
	int dir_fd;
	void (*fn)(void *arg, const char *name);
	void *arg;
};

static int make_dir(int dir_fd, char name[JSL_WRITER_NAME_MAX])
{
	uint64_t boot = jsl_wall_us();

	do {
		snprintf(name, JSL_WRITER_NAME_MAX, PREFIX "%" PRIu64, ++boot);
		if (mkdirat(dir_fd, name, 0700) == 0)
			return 0;
	} while (errno == EEXIST);
	return -errno;
}

/* On a file system without hard links the file is moved. */
static int keep_file(void *arg, const char *name)
{
	const struct keeping *k = arg;

	if (!jsl_io_journal__has_entries(name) ||
	    linkat(k->from, name, k->to, name, 0) == 0)
		return 0;
	if (errno != EPERM && errno != EOPNOTSUPP && errno != ENOSYS)
		return -errno;
	return renameat(k->from, name, k->to, name) < 0 ? -errno : 0;
}

int jsl_io_damaged_keep(int dir_fd, char ret_name[JSL_WRITER_NAME_MAX])
{
	jsl_autoclose int fd = -1;
	int r = make_dir(dir_fd, ret_name);

	if (r < 0)
		return r;
	fd = openat(dir_fd, ret_name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	r = jsl_io_dir_each(dir_fd, keep_file, &(struct keeping){dir_fd, fd});
	return r == 0 && (fsync(fd) < 0 || fsync(dir_fd) < 0) ? -errno : r;
}

static int is_damaged(void *arg, const char *name)
{
	(void)arg;
	return jsl_io_journal__number(name, PREFIX) != 0;
}

bool jsl_io_damaged_exist(int dir_fd)
{
	return jsl_io_dir_each(dir_fd, is_damaged, NULL) > 0;
}

static int visit_unpinned(void *arg, const char *name)
{
	char pin[JSL_WRITER_NAME_MAX + sizeof(PIN)];
	const struct walk *w = arg;

	if (!is_damaged(NULL, name))
		return 0;
	snprintf(pin, sizeof(pin), "%s" PIN, name);
	if (faccessat(w->dir_fd, pin, F_OK, 0) < 0 && errno == ENOENT)
		w->fn(w->arg, name);
	return 0;
}

void jsl_io_damaged_each_unpinned(int dir_fd, void (*fn)(void *arg, const char *name),
				  void *arg)
{
	(void)jsl_io_dir_each(dir_fd, visit_unpinned, &(struct walk){dir_fd, fn, arg});
}

/* The pin needs no sync. If it is lost, the next start makes it again. */
static void pin_one(void *arg, const char *name)
{
	char pin[JSL_WRITER_NAME_MAX + sizeof(PIN)];

	snprintf(pin, sizeof(pin), "%s" PIN, name);
	(void)mknodat(*(const int *)arg, pin, S_IFREG | 0600, 0);
}

void jsl_io_damaged_pin(int dir_fd)
{
	jsl_io_damaged_each_unpinned(dir_fd, pin_one, &dir_fd);
}
