/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The lock of the processes that write for a node; see lock.h.
 */

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <time.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "io/lock.h"
#include "io/release.h"

#define NAME	 "writer.lock"
#define NAME_0_2 "record"
#define FLAGS	 (O_RDWR | O_CLOEXEC | O_NOFOLLOW)

enum { WRITER_TRIES = 1000, NODE_TRIES = 100, PAUSE_NS = 10000000 };

static int lock_within(int fd, int tries)
{
	const struct timespec pause = {.tv_nsec = PAUSE_NS};

	for (int i = 1; flock(fd, LOCK_EX | LOCK_NB) < 0; i++) {
		if (errno != EWOULDBLOCK)
			return -errno;
		if (i == tries)
			return JSL_E_BUSY;
		(void)nanosleep(&pause, NULL);
	}
	return 0;
}

int jsl_io_lock_node(int fd)
{
	return lock_within(fd, NODE_TRIES);
}

/* Takes @fd, which may be -1, and gives it to *@ret_fd once it is locked. */
static int take(int fd, int *ret_fd)
{
	jsl_autoclose int own = fd;
	int r = own >= 0 ? lock_within(own, WRITER_TRIES) : 0;

	if (r < 0)
		return r;
	*ret_fd = jsl_steal_fd(&own);
	return 0;
}

/* If the record cannot be opened, loading it tells why. */
static int take_both(int dir_fd, int create, struct jsl_io_lock *ret_lock)
{
	struct jsl_io_lock lock = JSL_IO_LOCK_INIT;
	int fd = openat(dir_fd, NAME, FLAGS | create, 0600), r;

	if (fd < 0 && (create != 0 || errno != ENOENT))
		return -errno;
	r = take(fd, &lock.fd);
	if (r == 0)
		r = take(openat(dir_fd, NAME_0_2, FLAGS), &lock.record_fd);
	if (r == 0)
		*ret_lock = lock;
	else
		jsl_io_lock_release(&lock);
	return r;
}

void jsl_io_lock_prepare(int dir_fd)
{
	int fd = openat(dir_fd, NAME, FLAGS | O_CREAT, 0600);

	jsl_io_close(&fd);
}

int jsl_io_lock_writer(int dir_fd, struct jsl_io_lock *ret_lock)
{
	return take_both(dir_fd, O_CREAT, ret_lock);
}

void jsl_io_lock_release(struct jsl_io_lock *lock)
{
	jsl_io_close(&lock->fd);
	jsl_io_close(&lock->record_fd);
}

int jsl_io_lock_wait(int dir_fd)
{
	struct jsl_io_lock lock = JSL_IO_LOCK_INIT;
	int r = take_both(dir_fd, 0, &lock);

	jsl_io_lock_release(&lock);
	return r;
}
