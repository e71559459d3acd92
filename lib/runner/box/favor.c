/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Gives the JIT compilers priority over the other threads of a box. With equal
 * priorities, a backlog of calls starves them. The calls then stay in slow code, and the
 * backlog grows. The quick compiler C1 comes first, because the work of C2 pays off only
 * after many seconds, and slows down the first calls.
 *
 * Raising a priority needs a capability, so all other threads are lowered. New threads
 * inherit that. A thread that takes a compiler's name gains only within its own box.
 */

#include "config.h"

#include "box.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

/* A third and a ninth of the weight that C1 keeps. */
enum { C2_NICE = 10, OTHERS_NICE = 15 };

static void lower_unless_c1(const char *task)
{
	pid_t thread = (pid_t)strtol(strrchr(task, '/') + 1, NULL, 10);
	char path[64];
	bool is_c2;

	snprintf(path, sizeof(path), "%s/comm", task);
	if (thread == getpid() || box_count_lines(path, "C1 Compiler", 1) != 0)
		return;
	is_c2 = box_count_lines(path, "C2 Compiler", 1) != 0;
	(void)setpriority(PRIO_PROCESS, (id_t)thread, is_c2 ? C2_NICE : OTHERS_NICE);
}

void box_favor_jit(const struct box_opts *o)
{
	glob_t tasks;

	/* Only in a sandbox does /proc show nothing but the box. */
	if (!o->sandbox || glob("/proc/[0-9]*/task/*", GLOB_NOSORT, NULL, &tasks) != 0)
		return;
	for (size_t i = 0; i < tasks.gl_pathc; i++)
		lower_unless_c1(tasks.gl_pathv[i]);
	globfree(&tasks);
}
