/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-box hold: stores the output of the pipes of capture.c in files without names, and
 * then copies it to standard output; see runner/files/held_file.h. It runs outside the
 * sandbox, and never interprets the bytes.
 *
 * Newer JDKs write the objects of a heap dump to segments, before they have flushed the
 * names and classes to the main file. Readers need the objects after these, and before
 * the final record.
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

#include "base/file.h"
#include "base/util.h"

enum { MAIN = 0, PARTS = BOX_CAPTURE_PARTS };
enum { FINAL_RECORD_BYTES = 9 }; /* HPROF_HEAP_DUMP_END */

struct holder {
	struct pollfd inputs[PARTS + 1]; /* the pipes, and the socket that brings them */
	int files[PARTS];
	uint64_t sizes[PARTS];
	int open_pipes;
	uint64_t bytes, max_bytes, reserve_bytes;
	int err; /* 0 or an errno */
	char data[1 << 16];
};

/** Returns false if the sandbox has ended. */
static bool add_part(struct holder *h)
{
	char name[] = "held-XXXXXX";
	struct jsl_box_message m;
	int fd;

	if (box_receive(&m, &fd) != sizeof(m) || fd < 0 || m.serial >= PARTS)
		return false;
	h->inputs[m.serial].fd = fd;
	h->open_pipes++;
	h->files[m.serial] = mkstemp(name);
	if (h->files[m.serial] < 0 || unlink(name) < 0)
		h->err = errno;
	return true;
}

/** Returns 0 or an errno. */
static int store(struct holder *h, int part, size_t len)
{
	h->sizes[part] += len;
	h->bytes += len;
	if (h->bytes > h->max_bytes)
		return EFBIG;
	if (!box_has_room(h->files[part], h->reserve_bytes + len))
		return ENOSPC;
	return -jsl_file_write_all(h->files[part], h->data, len);
}

/** This keeps reading after an error, so that the JVM completes its dump as usual. */
static void read_part(struct holder *h, int part)
{
	ssize_t n = read(h->inputs[part].fd, h->data, sizeof(h->data));

	if (n == 0) {
		h->inputs[part].fd = -1;
		h->open_pipes--;
	} else if (n > 0 && h->err == 0) {
		h->err = store(h, part, (size_t)n);
	}
}

/** All segments arrive before the main pipe ends, so the socket has priority. */
static void read_parts(struct holder *h)
{
	for (int i = 0; i <= PARTS; i++)
		h->inputs[i] = (struct pollfd){.fd = -1, .events = POLLIN};
	h->inputs[PARTS].fd = JSL_BOX_FD_CONTROL;
	do {
		while (poll(h->inputs, JSL_COUNT(h->inputs), -1) < 0)
			;
		if (h->inputs[PARTS].revents == 0) {
			for (int part = 0; part < PARTS; part++)
				if (h->inputs[part].revents != 0)
					read_part(h, part);
		} else if (!add_part(h)) {
			h->err = ESHUTDOWN;
			return;
		}
	} while (h->open_pipes > 0);
}

static bool print_range(struct holder *h, int part, uint64_t from, uint64_t to)
{
	while (from < to) {
		size_t len = (size_t)jsl_min(to - from, sizeof(h->data));
		ssize_t n = pread(h->files[part], h->data, len, (off_t)from);

		if (n <= 0 || jsl_file_write_all(STDOUT_FILENO, h->data, (size_t)n) < 0)
			return false;
		from += (uint64_t)n;
	}
	return true;
}

static bool print(struct holder *h)
{
	const struct jsl_box_held head = {.err = (uint64_t)h->err, .bytes = h->bytes};
	uint64_t split = h->sizes[MAIN] - jsl_min(h->sizes[MAIN], FINAL_RECORD_BYTES);

	if (jsl_file_write_all(STDOUT_FILENO, &head, sizeof(head)) < 0 || h->err != 0)
		return false;
	for (int part = 0; part < PARTS; part++)
		if (!print_range(h, part, 0, part == MAIN ? split : h->sizes[part]))
			return false;
	return print_range(h, MAIN, split, h->sizes[MAIN]);
}

int box_hold(const char *dir, const char *limits)
{
	static struct holder h;

	signal(SIGXFSZ, SIG_IGN);
	if (sscanf(limits, "%" SCNu64 ",%" SCNu64, &h.reserve_bytes, &h.max_bytes) != 2 ||
	    dup2(STDIN_FILENO, JSL_BOX_FD_CONTROL) < 0 || chdir(dir) < 0)
		return 1;
	read_parts(&h);
	return !print(&h);
}
