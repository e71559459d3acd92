/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Adds up the resources that all processes of a box use, from /proc. This works without a
 * control group. In a sandbox /proc shows only the processes of the box.
 */

#include "config.h"

#include "box.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/util.h"

enum { STAT_MAX = 1024, STATUS_MAX = 4096 };

/** Adds one process. A process that has ended meanwhile counts as nothing. */
typedef void (*add_fn)(pid_t pid, struct jsl_box_usage *u);

/** Read the start of a file of the process @pid. The text is empty after an error. */
static void read_text(pid_t pid, const char *file, char *text, size_t size)
{
	char path[32];
	ssize_t n = 0;
	int fd;

	snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, file);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd >= 0) {
		n = read(fd, text, size - 1);
		close(fd);
	}
	text[n > 0 ? n : 0] = '\0';
}

static void add_usage(pid_t pid, struct jsl_box_usage *u)
{
	uint64_t user, system, dead_user, dead_system, threads, pages;
	char text[STAT_MAX], *at;

	read_text(pid, "stat", text, sizeof(text));
	at = strrchr(text, ')'); /* the name before it can contain anything */
	/* Fields 14 to 17, 20 and 24 of proc(5); the state is the third. */
	if (at == NULL ||
	    sscanf(at + 1,
		   " %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %" SCNu64 " %" SCNu64
		   " %" SCNu64 " %" SCNu64 " %*d %*d %" SCNu64 " %*d %*u %*u %" SCNu64,
		   &user, &system, &dead_user, &dead_system, &threads, &pages) != 6)
		return;
	u->threads += threads;
	u->cpu_us += (user + system + dead_user + dead_system) * 1000000 /
		     (uint64_t)sysconf(_SC_CLK_TCK);
	u->memory_bytes += pages * (uint64_t)sysconf(_SC_PAGESIZE);
}

static void add_private(pid_t pid, struct jsl_box_usage *u)
{
	/* The kernel escapes a newline in the name of the process. */
	static const char *const rows[] = {"\nRssAnon:", "\nRssShmem:", "\nVmPTE:"};
	char text[STATUS_MAX];

	read_text(pid, "status", text, sizeof(text));
	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		const char *at = strstr(text, rows[i]);

		if (at != NULL)
			u->memory_bytes += strtoull(at + strlen(rows[i]), NULL, 10) << 10;
	}
}

static bool add_all(const struct box_opts *o, pid_t java, add_fn add,
		    struct jsl_box_usage *ret_usage)
{
	const struct dirent *entry;
	DIR *proc;

	*ret_usage = (struct jsl_box_usage){0};
	if (!o->sandbox) {
		add(java, ret_usage);
		return true;
	}
	proc = opendir("/proc");
	if (proc == NULL)
		return false;
	while ((entry = readdir(proc)) != NULL) {
		pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);

		if (pid > 0 && pid != getpid())
			add(pid, ret_usage);
	}
	closedir(proc);
	return true;
}

bool box_measure(const struct box_opts *o, pid_t java, struct jsl_box_usage *ret_usage)
{
	return add_all(o, java, add_usage, ret_usage);
}

uint32_t box_count_lines(const char *path, const char *word, uint32_t max)
{
	FILE *f = fopen(path, "re");
	char line[STAT_MAX];
	uint32_t n = 0;

	if (f == NULL)
		return 0;
	while (n < max && fgets(line, sizeof(line), f) != NULL)
		n += strstr(line, word) != NULL;
	fclose(f);
	return n;
}

uint64_t box_private_bytes(const struct box_opts *o, pid_t java)
{
	struct jsl_box_usage u;

	(void)add_all(o, java, add_private, &u);
	return u.memory_bytes;
}
