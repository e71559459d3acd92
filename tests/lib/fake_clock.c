/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Replaces the clock functions of the C library; see fake_clock.h. The clocks keep
 * running at their real speed, and only have an offset.
 *
 * Another process controls them through the file that FAKE_CLOCK_FILE names, whose
 * content is a struct control.
 */

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <fcntl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "fake_clock.h"

#define EXPORTED __attribute__((visibility("default")))

/** Offsets as decimal text, so that a shell can write them. */
struct control {
	char wall_s[16];    /* of the wall clock only; may be negative */
	char skipped_s[16]; /* of all clocks; never decreases */
};

static const struct control no_control = {"0", "0"};
static const struct control *control = &no_control;
static _Atomic int64_t skipped_s;

__attribute__((constructor)) static void map_control(void)
{
	const char *path = getenv("FAKE_CLOCK_FILE");
	int fd = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	void *page;

	if (fd < 0)
		return;
	page = mmap(NULL, sizeof(*control), PROT_READ, MAP_SHARED, fd, 0);
	if (page != MAP_FAILED)
		control = page;
	close(fd);
}

void fake_clock_skip(int64_t seconds)
{
	skipped_s += seconds;
}

void fake_clock_reset(void)
{
	skipped_s = 0;
}

/** Reads twice, because the other process may be writing the digits. */
static int64_t read_offset(const char *text)
{
	int64_t seconds;

	do
		seconds = strtoll(text, NULL, 10);
	while (seconds != strtoll(text, NULL, 10));
	return seconds;
}

static int64_t offset_s(clockid_t id)
{
	int64_t all_s = skipped_s + read_offset(control->skipped_s);

	switch (id) {
	case CLOCK_REALTIME:
	case CLOCK_REALTIME_COARSE: return all_s + read_offset(control->wall_s);
	case CLOCK_BOOTTIME:
	case CLOCK_MONOTONIC:
	case CLOCK_MONOTONIC_COARSE:
	case CLOCK_MONOTONIC_RAW: return all_s;
	default: return 0; /* CPU time */
	}
}

EXPORTED int clock_gettime(clockid_t id, struct timespec *ts)
{
	if (syscall(SYS_clock_gettime, id, ts) < 0)
		return -1;
	ts->tv_sec += offset_s(id);
	return 0;
}

EXPORTED int gettimeofday(struct timeval *restrict tv, void *restrict zone)
{
	struct timespec ts = {0};
	int r = clock_gettime(CLOCK_REALTIME, &ts);

	(void)zone;
	*tv = (struct timeval){.tv_sec = ts.tv_sec, .tv_usec = ts.tv_nsec / 1000};
	return r;
}

EXPORTED time_t time(time_t *ret_now)
{
	struct timespec ts = {0};

	(void)clock_gettime(CLOCK_REALTIME, &ts);
	if (ret_now != NULL)
		*ret_now = ts.tv_sec;
	return ts.tv_sec;
}
