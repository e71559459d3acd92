/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-writer: writes the journal of a node, so that a slow disk never stops the node's
 * event loop. It is a process and not a thread, because a thread that waits for the disk
 * would keep the node's port open after the node has ended. See writer_proto.h.
 */

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "io/file.h"
#include "io/writer_proto.h"

enum { BUFFER = 256 << 10, FULL_WAIT_MS = 1000, END_WAIT_MS = 20 };

/* The file of the last PUT stays open. */
static struct {
	int fd;
	char name[JSL_WRITER_NAME_MAX];
} file = {.fd = -1};

static char buffer[BUFFER];
static bool told_full; /* during this command */

/* The node has ended, so the voters on this host may be electing a leader. The end of a
 * process would take the CPU from them. */
static void __attribute__((noreturn)) follow_node(void)
{
	(void)close(JSL_WRITER_FD_LOCK);
	(void)close(JSL_WRITER_FD_RECORD_LOCK);
	(void)close(JSL_WRITER_FD_SOCKET);
	(void)poll(NULL, 0, END_WAIT_MS);
	exit(EXIT_SUCCESS);
}

static void answer(uint64_t number, int err)
{
	struct jsl_writer_answer a = {.number = number, .err = err};

	if (write(JSL_WRITER_FD_SOCKET, &a, sizeof(a)) != sizeof(a))
		follow_node();
}

static void __attribute__((noreturn)) fail(uint64_t number)
{
	answer(number | JSL_WRITER_ENDED, -errno);
	exit(EXIT_FAILURE);
}

/* Returns false at the end of the stream. */
static bool read_all(void *to, size_t len)
{
	char *at = to;

	while (len > 0) {
		ssize_t n = read(JSL_WRITER_FD_SOCKET, at, len);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return false;
		at += n;
		len -= (size_t)n;
	}
	return true;
}

/* Waits if the disk is full, as long as the node lives. Other errors are final. */
static void wait_for_room(uint64_t number, int err)
{
	struct pollfd node = {.fd = JSL_WRITER_FD_SOCKET};

	errno = err;
	if (err != ENOSPC && err != EDQUOT)
		fail(number);
	if (!told_full)
		answer(number, -ENOSPC);
	told_full = true;
	if (poll(&node, 1, FULL_WAIT_MS) > 0)
		exit(EXIT_FAILURE);
}

static void open_file(const struct jsl_writer_command *c)
{
	int flags = O_RDWR | O_CLOEXEC | O_NOFOLLOW, err;

	if (file.fd >= 0 && (c->flags & JSL_WRITER_CREATE) == 0 &&
	    strcmp(file.name, c->name) == 0)
		return;
	if (file.fd >= 0)
		(void)close(file.fd);
	if ((c->flags & JSL_WRITER_CREATE) != 0)
		flags |= O_CREAT | O_TRUNC;
	while ((file.fd = openat(JSL_WRITER_FD_DIR, c->name, flags, 0600)) < 0)
		wait_for_room(c->number, errno);
	memcpy(file.name, c->name, sizeof(file.name));
	while ((c->flags & JSL_WRITER_CREATE) != 0 && c->allocate > 0 &&
	       (err = posix_fallocate(file.fd, 0, (off_t)c->allocate)) != 0)
		wait_for_room(c->number, err);
	if ((c->flags & JSL_WRITER_CREATE) != 0 && fsync(JSL_WRITER_FD_DIR) < 0)
		fail(c->number);
}

static void write_all(uint64_t number, size_t len, uint64_t at)
{
	int r;

	while ((r = jsl_file_write_at(file.fd, buffer, len, at)) < 0)
		wait_for_room(number, -r);
}

/* After a failed sync the kernel may have dropped the data, so that failure is final. */
static void put(const struct jsl_writer_command *c)
{
	uint64_t done = 0;

	open_file(c);
	while (done < c->len) {
		size_t n = c->len - done < BUFFER ? (size_t)(c->len - done) : BUFFER;

		if (!read_all(buffer, n))
			follow_node();
		write_all(c->number, n, c->offset + done);
		done += n;
	}
	if ((c->flags & JSL_WRITER_SYNC) != 0 && fdatasync(file.fd) < 0)
		fail(c->number);
}

static void move(const struct jsl_writer_command *c)
{
	while (renameat(JSL_WRITER_FD_DIR, c->name, JSL_WRITER_FD_DIR, c->to) < 0)
		wait_for_room(c->number, errno);
	if (fsync(JSL_WRITER_FD_DIR) < 0)
		fail(c->number);
}

/* Reads the bytes of a command that has at most one buffer of them. */
static void take_data(const struct jsl_writer_command *c)
{
	errno = EINVAL;
	if (c->len > BUFFER)
		fail(c->number);
	if (!read_all(buffer, (size_t)c->len))
		follow_node();
}

/* Some file systems lack room only at the sync. Whole blocks can be written again. */
static void put_slot(const struct jsl_writer_command *c)
{
	take_data(c);
	open_file(c);
	for (;;) {
		write_all(c->number, (size_t)c->len, c->offset);
		write_all(c->number, (size_t)c->len, c->offset + c->copy);
		if (fdatasync(file.fd) == 0)
			return;
		wait_for_room(c->number, errno);
	}
}

/* Returns 0 or -errno. */
static int put_note(const struct jsl_writer_command *c)
{
	static bool has_name; /* the name of the file is durable */
	int r;

	take_data(c);
	if (file.fd < 0) {
		file.fd = openat(JSL_WRITER_FD_DIR, c->name,
				 O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
		if (file.fd < 0)
			return -errno;
		jsl_io_file_fix_place(file.fd);
	}
	r = jsl_file_write_at(file.fd, buffer, (size_t)c->len, 0);
	if (r < 0 || (c->flags & JSL_WRITER_SYNC) == 0)
		return r;
	if (fdatasync(file.fd) < 0 || (!has_name && fsync(JSL_WRITER_FD_DIR) < 0))
		return -errno;
	has_name = true;
	return 0;
}

static void drop(const struct jsl_writer_command *c)
{
	while (unlinkat(JSL_WRITER_FD_DIR, c->name, 0) < 0 && errno != ENOENT)
		wait_for_room(c->number, errno);
}

static int clear_one(void *arg, const char *name)
{
	(void)unlinkat(*(const int *)arg, name, 0);
	return 0;
}

static void clear(const struct jsl_writer_command *c)
{
	jsl_autoclose int fd = openat(JSL_WRITER_FD_DIR, c->name,
				      O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW);

	if (fd >= 0 && jsl_io_dir_each(fd, clear_one, &fd) == 0)
		(void)unlinkat(JSL_WRITER_FD_DIR, c->name, AT_REMOVEDIR);
}

static void carry_out(const struct jsl_writer_command *c)
{
	told_full = false;
	switch (c->op) {
	case JSL_WRITER_PUT: put(c); break;
	case JSL_WRITER_MOVE: move(c); break;
	case JSL_WRITER_DROP: drop(c); break;
	case JSL_WRITER_SLOT: put_slot(c); break;
	case JSL_WRITER_NOTE: answer(c->number, put_note(c)); return;
	case JSL_WRITER_CLEAR: clear(c); break;
	default: errno = EINVAL; fail(c->number);
	}
	if ((c->flags & JSL_WRITER_ANSWER) != 0)
		answer(c->number, 0);
}

/* A node of 0.2 passes its descriptors as the standard streams. The directory takes their
 * place, because nothing can be written to it. */
static void move_descriptors(void)
{
	for (int i = STDIN_FILENO; i <= STDERR_FILENO; i++)
		if (dup2(i, JSL_WRITER_FD_SOCKET + i) < 0)
			exit(EXIT_FAILURE);
	if (dup2(JSL_WRITER_FD_DIR, JSL_WRITER_FD_RECORD_LOCK) < 0 ||
	    dup2(JSL_WRITER_FD_DIR, STDIN_FILENO) < 0 ||
	    dup2(JSL_WRITER_FD_DIR, STDERR_FILENO) < 0)
		exit(EXIT_FAILURE);
}

int main(int argc, char **argv)
{
	struct jsl_writer_command c;

	if (argc < 2 || strcmp(argv[1], JSL_WRITER_ARG) != 0)
		move_descriptors();
	(void)signal(SIGPIPE, SIG_IGN);
	(void)signal(SIGXFSZ, SIG_IGN); /* the error says more than a death */
	/* A service manager may stop all processes at once, while the node still has
	 * to save. */
	(void)signal(SIGTERM, SIG_IGN);
	while (read_all(&c, sizeof(c))) {
		c.name[sizeof(c.name) - 1] = c.to[sizeof(c.to) - 1] = '\0';
		carry_out(&c);
	}
	follow_node();
}
