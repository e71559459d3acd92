/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Linked into a jsl-writer, this makes its syncs fail. A symbolic link "fault" in the
 * directory of the node has the text "ERRNO PREFIX". Each fdatasync() of a file whose
 * name begins with PREFIX then fails with ERRNO. With 0 it does nothing, and reports
 * success.
 */

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/writer_proto.h"

int __real_fdatasync(int fd);
int __wrap_fdatasync(int fd);

int __wrap_fdatasync(int fd)
{
	char fault[64] = "", link[64], path[PATH_MAX] = "", *prefix;
	const char *name;
	long err;

	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	if (readlinkat(JSL_WRITER_FD_DIR, "fault", fault, sizeof(fault) - 1) < 0 ||
	    readlink(link, path, sizeof(path) - 1) < 0)
		return __real_fdatasync(fd);
	err = strtol(fault, &prefix, 10);
	prefix += strspn(prefix, " ");
	name = strrchr(path, '/');
	if (name == NULL || strncmp(name + 1, prefix, strlen(prefix)) != 0)
		return __real_fdatasync(fd);
	errno = (int)err;
	return err == 0 ? 0 : -1;
}
