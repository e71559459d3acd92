/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Which instance jsl-box stops on a nearly full disk. The test supplies the free space
 * and the written bytes, because other tests change those of a real disk.
 */

#include "config.h"

#include <stdio.h>
#include <sys/statvfs.h>

#include "../lib/suite.h"
#include "runner/box/box.h"

enum { MB = 1 << 20, RESERVE_MB = 1000 };

static struct box_volume volume;
static uint64_t free_mb, written_mb;

void box_die(const char *layer, int err)
{
	ck_abort_msg("%s: %d", layer, err);
	abort();
}

void box_greet_keeper(void)
{
}

void box_read_proc(pid_t pid, const char *file, char *text, size_t size)
{
	(void)pid;
	(void)file;
	snprintf(text, size, "rchar: 1\nwrite_bytes: %llu\n",
		 (unsigned long long)written_mb * MB);
}

bool box_add_all(const struct box_opts *o, pid_t java, box_add_fn add, void *sum)
{
	(void)o;
	add(&(struct box_process){.pid = java}, sum);
	return true;
}

int fstatvfs(int fd, struct statvfs *fs)
{
	(void)fd;
	*fs = (struct statvfs){.f_bavail = free_mb, .f_frsize = MB};
	return 0;
}

/** The instance writes @own_mb, and the disk loses @lost_mb. True if it is stopped. */
static bool step(uint64_t own_mb, uint64_t lost_mb)
{
	const struct box_opts opts = {.reserve_bytes = (uint64_t)RESERVE_MB * MB};

	written_mb += own_mb;
	free_mb -= lost_mb;
	return box_volume_takes_reserve(&volume, &opts, 2);
}

static void reach_reserve(void)
{
	free_mb = 2 * RESERVE_MB;
	ck_assert(!step(RESERVE_MB, RESERVE_MB));
	ck_assert(!step(1, 1));
}

START_TEST(stops_a_volume_that_grows_slowly)
{
	reach_reserve();
	for (int n = 0; n < 16; n++)
		ck_assert(!step(1, 1));
	ck_assert(step(1, 1));
}
END_TEST

START_TEST(spares_overwrites_and_the_neighbours_of_an_offender)
{
	reach_reserve();
	ck_assert(!step(500, 0));
	ck_assert(!step(4, 500));
}
END_TEST

START_TEST(forgets_when_space_has_been_freed)
{
	reach_reserve();
	ck_assert(!step(16, 16));
	reach_reserve();
	ck_assert(!step(16, 16));
}
END_TEST

SUITE_MAIN("box_volume", stops_a_volume_that_grows_slowly,
	   spares_overwrites_and_the_neighbours_of_an_offender,
	   forgets_when_space_has_been_freed)
