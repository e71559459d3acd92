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
#include <linux/kcmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/util.h"

enum { STAT_MAX = 1024, STATUS_MAX = 4096 };

/** The fields of /proc/PID/stat that matter here. */
struct process_stat {
	char state;
	int parent;
	uint64_t ticks; /* of CPU time, with that of its reaped children */
	uint64_t threads;
	uint64_t pages;
};

void box_read_proc(pid_t pid, const char *file, char *text, size_t size)
{
	char path[64];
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

static bool read_stat(pid_t pid, struct process_stat *ret_stat)
{
	uint64_t user, system, dead_user, dead_system;
	char text[STAT_MAX], *at;

	box_read_proc(pid, "stat", text, sizeof(text));
	at = strrchr(text, ')'); /* the name before it can contain anything */
	/* Fields 3, 4, 14 to 17, 20 and 24 of proc(5). */
	if (at == NULL ||
	    sscanf(at + 1,
		   " %c %d %*d %*d %*d %*d %*u %*u %*u %*u %*u %" SCNu64 " %" SCNu64
		   " %" SCNu64 " %" SCNu64 " %*d %*d %" SCNu64 " %*d %*u %*u %" SCNu64,
		   &ret_stat->state, &ret_stat->parent, &user, &system, &dead_user,
		   &dead_system, &ret_stat->threads, &ret_stat->pages) != 8)
		return false;
	ret_stat->ticks = user + system + dead_user + dead_system;
	return true;
}

static void add_usage(const struct box_process *p, void *sum)
{
	struct jsl_box_usage *u = sum;
	struct process_stat st;

	if (!read_stat(p->pid, &st))
		return;
	u->threads += st.threads;
	u->cpu_us += st.ticks * 1000000 / (uint64_t)sysconf(_SC_CLK_TCK);
	if (!p->borrows_memory)
		u->memory_bytes += st.pages * (uint64_t)sysconf(_SC_PAGESIZE);
}

static void add_to_census(const struct box_process *p, void *sum)
{
	struct box_census *c = sum;
	struct process_stat st;

	if (p->is_java || !read_stat(p->pid, &st) || (st.state == 'Z' && st.threads == 1))
		return;
	if (p->borrows_memory && st.parent == getpid() && st.threads == 1 &&
	    c->twin == 0) {
		c->twin = p->pid;
		c->twin_runs = st.state != 'T';
	} else {
		c->has_others = true;
	}
}

static void add_private(const struct box_process *p, void *sum)
{
	/* The kernel escapes a newline in the name of the process. */
	static const char *const rows[] = {"\nRssAnon:", "\nRssShmem:", "\nVmPTE:"};
	char text[STATUS_MAX];
	uint64_t *bytes = sum;

	if (p->borrows_memory)
		return;
	box_read_proc(p->pid, "status", text, sizeof(text));
	for (size_t i = 0; i < JSL_COUNT(rows); i++) {
		const char *at = strstr(text, rows[i]);

		if (at != NULL)
			*bytes += strtoull(at + strlen(rows[i]), NULL, 10) << 10;
	}
}

char box_thread_state(pid_t thread)
{
	char file[32], text[STAT_MAX];
	const char *at;

	snprintf(file, sizeof(file), "task/%d/stat", (int)thread);
	box_read_proc(thread, file, text, sizeof(text));
	at = strrchr(text, ')');
	return at != NULL && at[1] == ' ' ? at[2] : 'X';
}

bool box_shares_memory(pid_t a, pid_t b)
{
	return syscall(SYS_kcmp, a, b, KCMP_VM, 0L, 0L) == 0;
}

pid_t box_next_id(DIR *dir)
{
	const struct dirent *entry;

	while (dir != NULL && (entry = readdir(dir)) != NULL) {
		pid_t id = (pid_t)strtol(entry->d_name, NULL, 10);

		if (id > 0 && id != getpid())
			return id;
	}
	return 0;
}

bool box_add_all(const struct box_opts *o, pid_t java, box_add_fn add, void *sum)
{
	DIR *proc;

	if (!o->sandbox) {
		add(&(struct box_process){.pid = java, .is_java = true}, sum);
		return true;
	}
	proc = opendir("/proc");
	if (proc == NULL)
		return false;
	for (pid_t pid; (pid = box_next_id(proc)) != 0;) {
		struct box_process p = {.pid = pid, .is_java = pid == java};

		p.borrows_memory = o->twin && !p.is_java && box_shares_memory(java, pid);
		add(&p, sum);
	}
	closedir(proc);
	return true;
}

bool box_measure(const struct box_opts *o, pid_t java, struct jsl_box_usage *ret_usage)
{
	*ret_usage = (struct jsl_box_usage){0};
	return box_add_all(o, java, add_usage, ret_usage);
}

bool box_take_census(const struct box_opts *o, pid_t java, struct box_census *ret_census)
{
	*ret_census = (struct box_census){0};
	return box_add_all(o, java, add_to_census, ret_census);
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
	uint64_t bytes = 0;

	(void)box_add_all(o, java, add_private, &bytes);
	return bytes;
}
