/* SPDX-License-Identifier: BSD-2-Clause */
/* The memory and the cores of this process; see machine.h, proc(5) and cgroups(7). */

#include "config.h"

#include <ctype.h>
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/peer/host/machine.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"

/* The columns of a core in /proc/stat. Further columns repeat a part of these. */
enum { IDLE_COLUMN = 3, IOWAIT_COLUMN = 4, COLUMNS = 8 };

/* Takes @path, which may be NULL. */
static FILE *open_path(char *path)
{
	FILE *f = path != NULL ? fopen(path, "re") : NULL;

	free(path);
	return f;
}

/* Takes @path. A missing file and the word "max" are no limit. */
static uint64_t read_limit(char *path)
{
	FILE *f = open_path(path);
	uint64_t bytes = UINT64_MAX;
	char text[32];

	if (f == NULL)
		return bytes;
	if (fgets(text, sizeof(text), f) != NULL && isdigit((unsigned char)text[0]))
		bytes = strtoull(text, NULL, 10);
	fclose(f);
	return bytes;
}

/* The lowest limit of @group and of the groups above it. This overwrites @group. */
static uint64_t lowest_limit(const char *root, const char *mount, char *group,
			     const char *file)
{
	uint64_t bytes = UINT64_MAX;

	for (char *end = strchr(group, '\0'); end != NULL; end = strrchr(group, '/')) {
		*end = '\0';
		bytes = jsl_min(bytes, read_limit(jsl_format("%s/sys/fs/cgroup%s%s/%s",
							     root, mount, group, file)));
	}
	return bytes;
}

uint64_t machine_memory_bytes(const char *root)
{
	uint64_t bytes =
		(uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);
	FILE *f = open_path(jsl_format("%s/proc/self/cgroup", root));
	char line[PATH_MAX];

	if (f == NULL)
		return bytes;
	while (fgets(line, sizeof(line), f) != NULL) {
		char *v1 = strstr(line, ":memory:");

		line[strcspn(line, "\n")] = '\0';
		if (strncmp(line, "0::", 3) == 0)
			bytes = jsl_min(bytes,
					lowest_limit(root, "", line + 3, "memory.max"));
		else if (v1 != NULL)
			bytes = jsl_min(bytes, lowest_limit(root, "/memory", v1 + 8,
							    "memory.limit_in_bytes"));
	}
	fclose(f);
	return bytes;
}

uint32_t machine_cores(void)
{
	long online = sysconf(_SC_NPROCESSORS_ONLN);
	cpu_set_t own;

	if (sched_getaffinity(0, sizeof(own), &own) == 0)
		return (uint32_t)CPU_COUNT(&own);
	return online > 0 ? (uint32_t)online : 1;
}

static void add_core(struct machine_ticks *ticks, char *columns)
{
	for (int column = 0; column < COLUMNS; column++) {
		uint64_t n = strtoull(columns, &columns, 10);

		ticks->all += n;
		if (column == IDLE_COLUMN || column == IOWAIT_COLUMN)
			ticks->idle += n;
	}
}

struct machine_ticks machine_ticks(const char *root)
{
	FILE *f = open_path(jsl_format("%s/proc/stat", root));
	struct machine_ticks ticks = {0};
	cpu_set_t own;
	bool has_all = sched_getaffinity(0, sizeof(own), &own) < 0;
	char line[256];

	if (f == NULL)
		return ticks;
	while (fgets(line, sizeof(line), f) != NULL && strncmp(line, "cpu", 3) == 0) {
		unsigned long core;
		char *columns;

		if (!isdigit((unsigned char)line[3]))
			continue;
		core = strtoul(line + 3, &columns, 10);
		if (has_all || CPU_ISSET(core, &own))
			add_core(&ticks, columns);
	}
	fclose(f);
	return ticks;
}

bool machine_was_full(struct machine_ticks before, struct machine_ticks after)
{
	uint64_t idle = after.idle > before.idle ? after.idle - before.idle : 0;

	return after.all > before.all && idle * 10 < after.all - before.all;
}
