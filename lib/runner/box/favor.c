/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Gives C1, the quick JIT compiler, priority over the other threads of a box. With equal
 * priorities, a backlog of calls starves it. The calls then stay in the interpreter, and
 * the backlog grows. Priority for C2 would cost a new JVM more than it gains.
 *
 * Raising a priority needs a capability, so all other threads are lowered. New threads
 * inherit that. A thread that takes the name of C1 gains only at the cost of its own box.
 */

#include "config.h"

#include "box.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum { OTHERS_NICE = 15 }; /* a ninth of the weight that C1 keeps */

static void lower_unless_c1(const char *task)
{
	pid_t thread = (pid_t)strtol(strrchr(task, '/') + 1, NULL, 10);
	char path[64];

	snprintf(path, sizeof(path), "%s/comm", task);
	if (thread != getpid() && box_count_lines(path, "C1 Compiler", 1) == 0)
		(void)setpriority(PRIO_PROCESS, (id_t)thread, OTHERS_NICE);
}

void box_favor_c1(const struct box_opts *o)
{
	glob_t tasks;

	/* Only in a sandbox does /proc show nothing but the box. */
	if (!o->sandbox || glob("/proc/[0-9]*/task/*", GLOB_NOSORT, NULL, &tasks) != 0)
		return;
	for (size_t i = 0; i < tasks.gl_pathc; i++)
		lower_unless_c1(tasks.gl_pathv[i]);
	globfree(&tasks);
}
