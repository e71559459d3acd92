/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_PROCESSES_H
#define JSL_TESTS_PROCESSES_H

/*
 * The processes below a test: find them, and wait for their ends. Several suites about
 * the runner's processes share this.
 */

#include <dirent.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "runner_fixture.h"
#include "../lib/suite.h"

#define MAIN(body)                                                                  \
	"public class M { public static void main(String[] args) throws Exception " \
	"{" body "} }"

enum { PIDS_MAX = 256, GONE_WAIT_MS = 30000 };

static inline int descendants(pid_t parent, pid_t *pids, int n);

/** Add the processes that the thread @tid of @parent started, and their descendants. */
static inline int descendants_of_thread(pid_t parent, const char *tid, pid_t *pids, int n)
{
	char path[64];
	FILE *f;
	int pid;

	snprintf(path, sizeof(path), "/proc/%d/task/%.16s/children", parent, tid);
	f = fopen(path, "re");
	if (f == NULL)
		return n;
	while (n < PIDS_MAX && fscanf(f, "%d", &pid) == 1) {
		pids[n++] = pid;
		n = descendants(pid, pids, n);
	}
	fclose(f);
	return n;
}

/** Find the processes that @parent started, directly or indirectly. */
static inline int descendants(pid_t parent, pid_t *pids, int n)
{
	const struct dirent *thread;
	char path[64];
	DIR *tasks;

	snprintf(path, sizeof(path), "/proc/%d/task", parent);
	tasks = opendir(path);
	while (tasks != NULL && (thread = readdir(tasks)) != NULL)
		if (thread->d_name[0] != '.')
			n = descendants_of_thread(parent, thread->d_name, pids, n);
	if (tasks != NULL)
		closedir(tasks);
	return n;
}

/** Wait until all of @pids have ended; a zombie has ended. */
static inline void expect_gone(const pid_t *pids, int n)
{
	for (int i = 0; i < n; i++) {
		int fd = (int)syscall(SYS_pidfd_open, pids[i], 0);
		struct pollfd ended = {.fd = fd, .events = POLLIN};

		if (fd < 0 && errno == ESRCH)
			continue;
		ck_assert_int_ge(fd, 0);
		ck_assert_msg(poll(&ended, 1, GONE_WAIT_MS) == 1,
			      "process %d of %d lives", i, n);
		close(fd);
	}
}

static inline int count_entries(const char *path)
{
	DIR *dir = opendir(path);
	int n = 0;

	ck_assert_ptr_nonnull(dir);
	while (readdir(dir) != NULL)
		n++;
	closedir(dir);
	return n;
}

static inline int count_descriptors(void)
{
	return count_entries("/proc/self/fd");
}

static inline void expect_fine(struct fixture *f)
{
	run(f, MAIN("System.out.print(\"fine\");"));
	ck_assert_msg(f->status == JSL_STATUS_OK, "%s", f->message);
	ck_assert_str_eq(f->output, "fine");
}

/** Wait until @runs programs were given to a JVM. */
static inline void wait_until_running(struct fixture *f, uint64_t runs)
{
	struct jsl_runner_stats s;

	for (;;) {
		jsl_runner_stats(f->runner, &s);
		if (s.pool_hits + s.pool_misses >= runs)
			return;
		ck_assert_int_eq(event_base_loop(f->base, EVLOOP_ONCE), 0);
	}
}

#endif
