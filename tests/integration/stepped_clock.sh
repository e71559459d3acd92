# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# cluster.sh with a wall clock that the test sets. `stepping COMMAND` runs a command with that clock,
# and `clock_set SECONDS` puts it so far ahead of the machine's. Sourced.

if grep -q '^JSL_SANITIZE = .*-fsanitize' "${JSL_BUILD:?}/Makefile"; then
	echo "SKIPPED: what this loads before a program does not go with sanitizers"
	exit 77
fi
# shellcheck source=tests/integration/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

clock=$dir/clock
cat >"$dir/clock.c" <<'END'
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>

static const char *steps = "0";

__attribute__((constructor)) static void map(void)
{
	int fd = open(CLOCK, O_RDONLY | O_CLOEXEC);
	void *at = fd < 0 ? MAP_FAILED : mmap(NULL, 16, PROT_READ, MAP_SHARED, fd, 0);

	if (at != MAP_FAILED)
		steps = at;
}

int clock_gettime(clockid_t id, struct timespec *ts)
{
	int (*real)(clockid_t, struct timespec *) =
		(int (*)(clockid_t, struct timespec *))dlsym(RTLD_NEXT, "clock_gettime");
	int r = real(id, ts);

	if (r == 0 && (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE))
		ts->tv_sec += atol(steps);
	return r;
}

int gettimeofday(struct timeval *restrict tv, void *restrict zone)
{
	struct timespec ts;
	int r = clock_gettime(CLOCK_REALTIME, &ts);

	(void)zone;
	tv->tv_sec = ts.tv_sec;
	tv->tv_usec = ts.tv_nsec / 1000;
	return r;
}

time_t time(time_t *t)
{
	struct timespec ts;

	clock_gettime(CLOCK_REALTIME, &ts);
	if (t != NULL)
		*t = ts.tv_sec;
	return ts.tv_sec;
}
END
# Written in place, so that no reader finds the file empty.
clock_set() { printf '%015d' "$1" 1<>"$clock"; }
clock_set 0
${CC:-cc} -shared -fPIC -O -DCLOCK="\"$clock\"" "$dir/clock.c" -o "$dir/clock.so" -ldl

DAY=86400
before=$(date +%s)
clock_set $DAY
stepped=$(LD_PRELOAD=$dir/clock.so date +%s)
clock_set 0
if [ "$stepped" -lt $((before + DAY)) ] || [ "$stepped" -gt $(($(date +%s) + DAY)) ]; then
	fail "the clock was $before, and a day ahead it is $stepped"
fi

stepping() { LD_PRELOAD=$dir/clock.so "$@"; }
