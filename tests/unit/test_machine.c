/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The memory and the load of a machine, from files that stand for /proc and /sys.
 */

#include "config.h"

#include <ftw.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "app/peer/host/machine.h"
#include "../lib/suite.h"

#define TEMPLATE "machine-XXXXXX"

static char root[sizeof(TEMPLATE)];

static void make_root(void)
{
	strcpy(root, TEMPLATE);
	ck_assert_ptr_nonnull(mkdtemp(root));
}

static void put(const char *name, const char *text)
{
	char path[256];
	FILE *f;

	snprintf(path, sizeof(path), "%s/%s", root, name);
	for (char *slash = path; (slash = strchr(slash, '/')) != NULL; *slash++ = '/') {
		*slash = '\0';
		(void)mkdir(path, 0700);
	}
	f = fopen(path, "w");
	ck_assert_ptr_nonnull(f);
	fputs(text, f);
	fclose(f);
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *ftw)
{
	(void)st;
	(void)type;
	(void)ftw;
	return remove(path);
}

static void remove_root(void)
{
	ck_assert_int_eq(nftw(root, remove_one, 8, FTW_DEPTH | FTW_PHYS), 0);
}

START_TEST(the_memory_is_the_lowest_limit)
{
	uint64_t whole;

	make_root();
	whole = machine_memory_bytes(root);
	ck_assert_uint_gt(whole, 1000000);
	put("proc/self/cgroup", "4:memory:/old\n3:cpu:/other\n0::/a/b\n");
	put("sys/fs/cgroup/a/b/memory.max", "max\n");
	put("sys/fs/cgroup/memory/old/memory.limit_in_bytes", "9223372036854771712\n");
	ck_assert_uint_eq(machine_memory_bytes(root), whole);
	put("sys/fs/cgroup/a/memory.max", "9000\n");
	ck_assert_uint_eq(machine_memory_bytes(root), 9000);
	put("sys/fs/cgroup/memory.max", "8000\n");
	ck_assert_uint_eq(machine_memory_bytes(root), 8000);
	put("sys/fs/cgroup/memory/old/memory.limit_in_bytes", "7000\n");
	ck_assert_uint_eq(machine_memory_bytes(root), 7000);
	remove_root();
}
END_TEST

START_TEST(only_the_own_cores_count)
{
	int core = sched_getcpu();
	struct machine_ticks ticks;
	char text[256];
	cpu_set_t own;

	CPU_ZERO(&own);
	CPU_SET(core, &own);
	ck_assert_int_eq(sched_setaffinity(0, sizeof(own), &own), 0);
	ck_assert_uint_eq(machine_cores(), 1);
	make_root();
	ck_assert_uint_eq(machine_ticks(root).all, 0);
	snprintf(text, sizeof(text),
		 "cpu  9 9 9 9 9 9 9 9 9 9\ncpu%d 1 2 3 40 50 6 7 8 900 900\n"
		 "cpu%d 9 9 9 9 9 9 9 9 9 9\nintr 1\n",
		 core, core + 1);
	put("proc/stat", text);
	ticks = machine_ticks(root);
	ck_assert_uint_eq(ticks.all, 117);
	ck_assert_uint_eq(ticks.idle, 90);
	ck_assert(machine_was_full(ticks, (struct machine_ticks){217, 99}));
	ck_assert(!machine_was_full(ticks, (struct machine_ticks){217, 100}));
	ck_assert(!machine_was_full(ticks, ticks));
	remove_root();
}
END_TEST

SUITE_MAIN("machine", the_memory_is_the_lowest_limit, only_the_own_cores_count)
