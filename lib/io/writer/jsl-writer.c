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

#include "io/writer_proto.h"

enum { BUFFER = 256 << 10, FULL_WAIT_MS = 1000, END_WAIT_MS = 20 };

/* The file of the last PUT stays open. */
static struct {
	int fd;
	char name[JSL_WRITER_NAME_MAX];
} file = {.fd = -1};

/* The node has ended, so the voters on this host may be electing a leader. The end of a
 * process would take the CPU from them. */
static void __attribute__((noreturn)) follow_node(void)
{
	(void)close(JSL_WRITER_FD_LOCK);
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
	answer(number, -errno);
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
	static uint64_t told;
	struct pollfd node = {.fd = JSL_WRITER_FD_SOCKET};

	errno = err;
	if (err != ENOSPC && err != EDQUOT)
		fail(number);
	if (told != number)
		answer(number, -ENOSPC);
	told = number;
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
	while (c->allocate > 0 &&
	       (err = posix_fallocate(file.fd, 0, (off_t)c->allocate)) != 0)
		wait_for_room(c->number, err);
	if ((c->flags & JSL_WRITER_CREATE) != 0 && fsync(JSL_WRITER_FD_DIR) < 0)
		fail(c->number);
}

static void write_all(uint64_t number, const char *from, size_t len, off_t at)
{
	while (len > 0) {
		ssize_t n = pwrite(file.fd, from, len, at);

		if (n < 0 && errno != EINTR)
			wait_for_room(number, errno);
		if (n <= 0)
			continue;
		from += n;
		at += n;
		len -= (size_t)n;
	}
}

static void put(const struct jsl_writer_command *c)
{
	static char buffer[BUFFER];
	uint64_t done = 0;

	open_file(c);
	while (done < c->len) {
		size_t n = c->len - done < BUFFER ? (size_t)(c->len - done) : BUFFER;

		if (!read_all(buffer, n))
			follow_node();
		write_all(c->number, buffer, n, (off_t)(c->offset + done));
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

int main(void)
{
	struct jsl_writer_command c;

	(void)signal(SIGPIPE, SIG_IGN);
	while (read_all(&c, sizeof(c))) {
		c.name[sizeof(c.name) - 1] = c.to[sizeof(c.to) - 1] = '\0';
		switch (c.op) {
		case JSL_WRITER_PUT: put(&c); break;
		case JSL_WRITER_MOVE: move(&c); break;
		case JSL_WRITER_DROP:
			if (unlinkat(JSL_WRITER_FD_DIR, c.name, 0) < 0 && errno != ENOENT)
				fail(c.number);
			break;
		default: errno = EINVAL; fail(c.number);
		}
		if ((c.flags & JSL_WRITER_ANSWER) != 0)
			answer(c.number, 0);
	}
	follow_node();
}
