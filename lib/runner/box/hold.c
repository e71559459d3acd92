/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-box hold: stores the output of the two pipes of capture.c in files without names,
 * and then copies it to standard output; see runner/files/held_file.h. It runs outside
 * the sandbox, and never interprets the bytes.
 *
 * Newer JDKs write the objects of a heap dump to the second pipe, before they have
 * flushed the names and classes to the first one. Readers need the objects after these,
 * and before the final record.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/util.h"

enum { MAIN, SEGMENTS, PARTS };
enum { FINAL_RECORD_BYTES = 9 }; /* HPROF_HEAP_DUMP_END */

struct holder {
	struct pollfd pipes[PARTS];
	int files[PARTS];
	uint64_t sizes[PARTS];
	uint64_t reserve_bytes, max_bytes;
	int err; /* the first errno */
	char data[1 << 16];
};

/** Returns -1 if the sandbox has ended. */
static int receive_pipe(void)
{
	struct pollfd control = {.fd = JSL_BOX_FD_CONTROL, .events = POLLIN};
	struct jsl_box_message m;
	int fd;

	(void)poll(&control, 1, -1);
	(void)box_receive(&m, &fd);
	return fd;
}

static void open_part(struct holder *h, const char *dir, int part)
{
	char name[] = "held-XXXXXX";

	h->files[part] = chdir(dir) == 0 ? mkstemp(name) : -1;
	if (h->files[part] < 0 || unlink(name) < 0)
		h->err = errno;
	h->pipes[part] = (struct pollfd){.fd = receive_pipe(), .events = POLLIN};
	if (h->pipes[part].fd < 0)
		h->err = EPIPE;
}

/** Returns 0 or an errno. */
static int store(struct holder *h, int part, size_t len)
{
	h->sizes[part] += len;
	if (h->sizes[MAIN] + h->sizes[SEGMENTS] > h->max_bytes)
		return EFBIG;
	if (!box_has_room(h->files[part], h->reserve_bytes + len))
		return ENOSPC;
	return box_write_all(h->files[part], h->data, len) ? 0 : errno;
}

/** This keeps reading after an error, because the JVM stands still until it has written.
 */
static void read_part(struct holder *h, int part)
{
	ssize_t n = read(h->pipes[part].fd, h->data, sizeof(h->data));

	if (n == 0)
		h->pipes[part].fd = -1;
	if (n <= 0 || h->err != 0)
		return;
	h->err = store(h, part, (size_t)n);
	for (int i = 0; h->err != 0 && i < PARTS; i++)
		close(h->files[i]);
}

static void read_parts(struct holder *h)
{
	while (h->pipes[MAIN].fd >= 0 || h->pipes[SEGMENTS].fd >= 0) {
		if (poll(h->pipes, PARTS, -1) < 0)
			continue;
		for (int part = 0; part < PARTS; part++)
			if (h->pipes[part].revents != 0)
				read_part(h, part);
	}
}

static bool print_range(struct holder *h, int part, uint64_t from, uint64_t to)
{
	while (from < to) {
		size_t len = (size_t)jsl_min(to - from, sizeof(h->data));
		ssize_t n = pread(h->files[part], h->data, len, (off_t)from);

		if (n <= 0 || !box_write_all(STDOUT_FILENO, h->data, (size_t)n))
			return false;
		from += (uint64_t)n;
	}
	return true;
}

static bool print(struct holder *h)
{
	const struct jsl_box_held head = {.err = (uint64_t)h->err,
					  .bytes = h->sizes[MAIN] + h->sizes[SEGMENTS]};
	uint64_t split = h->sizes[MAIN] - jsl_min(h->sizes[MAIN], FINAL_RECORD_BYTES);

	if (!box_write_all(STDOUT_FILENO, &head, sizeof(head)) || h->err != 0)
		return false;
	return print_range(h, MAIN, 0, split) &&
	       print_range(h, SEGMENTS, 0, h->sizes[SEGMENTS]) &&
	       print_range(h, MAIN, split, h->sizes[MAIN]);
}

int box_hold(const char *dir, const char *limits)
{
	static struct holder h;

	signal(SIGXFSZ, SIG_IGN);
	if (sscanf(limits, "%" SCNu64 ",%" SCNu64, &h.reserve_bytes, &h.max_bytes) != 2 ||
	    dup2(STDIN_FILENO, JSL_BOX_FD_CONTROL) < 0)
		return 1;
	for (int part = 0; part < PARTS; part++)
		open_part(&h, dir, part);
	read_parts(&h);
	return !print(&h);
}
