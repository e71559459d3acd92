/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A library that the soak preloads into each node. Whenever the file $SOAK_HEAP is
 * missing, the node creates it with the number of bytes that malloc has handed out. This
 * number shows leaks that are too small to change the resident memory.
 */

#define _GNU_SOURCE
#include <errno.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

/* The node's children run without this library. libtool's script passes it on. */
__attribute__((constructor)) static void spare_children(void)
{
	if (strstr(program_invocation_short_name, "jsl-") != NULL)
		unsetenv("LD_PRELOAD");
}

static void report(const char *path)
{
	struct mallinfo2 heap = mallinfo2();
	FILE *f = fopen(path, "we");

	if (f == NULL)
		return;
	fprintf(f, "%zu\n", heap.uordblks + heap.hblkhd);
	fclose(f);
}

/* Between two passes of the event loop, the node holds no temporary memory. */
int epoll_wait(int epfd, struct epoll_event *events, int maxevents, int timeout)
{
	const char *path = getenv("SOAK_HEAP");

	if (path != NULL && access(path, F_OK) < 0)
		report(path);
	return epoll_pwait(epfd, events, maxevents, timeout, NULL);
}
