/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-box feed: copies a file to standard output, so that the runner never waits for a
 * disk; see runner/files/feed.h. The runner knows the size, and so notices every failure.
 */

#include "config.h"

#include "box.h"

#include <fcntl.h>
#include <unistd.h>

#include "base/file.h"

int box_feed(const char *path)
{
	static char data[1 << 16];
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n;

	if (fd < 0)
		return 1;
	(void)posix_fadvise(fd, 0, 0, POSIX_FADV_SEQUENTIAL);
	do
		n = read(fd, data, sizeof(data));
	while (n > 0 && jsl_file_write_all(STDOUT_FILENO, data, (size_t)n) == 0);
	close(fd);
	return n != 0;
}
