/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-box spool: copies standard input to a new file, so that the runner never waits for
 * a disk; see runner/files/spool.h. Then it writes one byte to standard output: 0 or an
 * errno.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/file.h"

enum { LOOK_BYTES = 4 << 20 }; /* between two looks at the free room */

bool box_has_room(int fd, uint64_t bytes)
{
	struct statvfs disk;

	return fstatvfs(fd, &disk) < 0 ||
	       (uint64_t)disk.f_bavail * disk.f_frsize >= bytes;
}

/** Returns 0 or an errno. */
static int copy(int fd, uint64_t reserve_bytes)
{
	static char data[1 << 16];
	size_t unchecked = LOOK_BYTES;
	ssize_t n;
	int err;

	while ((n = read(STDIN_FILENO, data, sizeof(data))) > 0) {
		if (unchecked >= LOOK_BYTES) {
			if (!box_has_room(fd, reserve_bytes + LOOK_BYTES))
				return ENOSPC;
			unchecked = 0;
		}
		err = jsl_file_write_all(fd, data, (size_t)n);
		if (err < 0)
			return -err;
		unchecked += (size_t)n;
	}
	return n < 0 ? errno : 0;
}

int box_spool(const char *path, const char *reserve_bytes)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	int err = fd < 0 ? errno : 0;
	uint8_t answer;

	signal(SIGXFSZ, SIG_IGN); /* a limit of the file's size gets an answer too */
	if (err == 0)
		err = copy(fd, strtoull(reserve_bytes, NULL, 10));
	if (fd >= 0 && close(fd) < 0 && err == 0)
		err = errno;
	answer = (uint8_t)err;
	return jsl_file_write_all(STDOUT_FILENO, &answer, sizeof(answer)) < 0;
}
