/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The process ID of a JVM with a volume. A store may record the ID of a lock's owner, and
 * break the lock only if that process is gone. In a new namespace, every JVM would have
 * the ID 2, and would find its dead predecessor alive.
 *
 * The ID comes from the clock, so it needs no state that a restore, an import or a move
 * could lose. It is in the upper half of the range. Threads are numbered from the bottom,
 * because /proc and kill() would take a thread for a process too.
 *
 * Without ns_last_pid in the kernel, the IDs stay as they are.
 */

#include "config.h"

#include "box.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/file.h"

enum {
	TICK_US = 10000,	/* less than the start of a JVM takes */
	FIRST_THREAD = 300,	/* lower IDs are those of JVMs in other containers */
	USUAL_PID_MAX = 1 << 15 /* the kernel's default */
};

static void set_next_id(uint64_t id)
{
	jsl_autoclose int fd = open("/proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC);

	if (fd >= 0)
		(void)dprintf(fd, "%d", (int)id - 1);
}

static uint64_t read_pid_max(void)
{
	char text[16];

	if (jsl_file_load_start(AT_FDCWD, "/proc/sys/kernel/pid_max", text,
				sizeof(text)) <= 0)
		return USUAL_PID_MAX;
	return strtoull(text, NULL, 10);
}

bool box_chooses_ids(const struct box_opts *o)
{
	return o->sandbox && o->volume != NULL;
}

void box_choose_process_id(void)
{
	uint64_t half = read_pid_max() / 2;

	set_next_id(half + jsl_wall_us() / TICK_US % half);
}

void box_choose_thread_ids(void)
{
	set_next_id(FIRST_THREAD);
}
