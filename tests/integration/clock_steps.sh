#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# The wall clock of every node jumps a day ahead, then two days back, while programs run. No node
# is suspected, the leader stays, and each program is answered after one run. A node that restarts
# while the clock is behind is not mistaken for its former life (G1).

if grep -q '^JSL_SANITIZE = .*-fsanitize' "${JSL_BUILD:?}/Makefile"; then
	echo "SKIPPED: what this loads before a program does not go with sanitizers"
	exit 77
fi
. "$(dirname "$0")/cluster.sh"

# ---- a clock that this test sets: each reading adds the number of seconds in a file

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

# ---- three peers and a gateway that use this clock

cluster_init 3
cluster_secret
stepping() { LD_PRELOAD=$dir/clock.so "$@"; }
for i in 1 2 3; do stepping peer_start $i; done
stepping gateway_start
wait_for "a worker" is_ready
wait_for "both workers" led_with 2
wait_for "the gateway to observe" lists_as $GATEWAY_ID OBSERVING

# answered NAME: the program in flight got the right answer after one run.
answered() {
	wait "$job"
	same "code of $1" 200 "$(cat "$dir/code")"
	same "body of $1" "$1" "$(cat "$dir/answer")"
	same "attempts of $1" 1 "$(header "$dir/answer" JSL-Attempts)"
}
send() {
	sent=$((${sent:-0} + 1)) # so that no cache has the program
	java_program "$dir/$1.java" "$1$sent" "$2 System.out.print(\"$1\");"
	post "$dir/$1.java" "$dir/answer" >"$dir/code" &
	job=$!
}
# seen DAYS: each node has logged a line with the date of that day, counted from today.
seen() {
	local log date
	date=$(date -u -d "$1 day" +%F)
	for log in "$dir"/log/*.verbose.log; do
		grep -q "^${date}T" "$log" || return 1
	done
}

# Each program runs for longer than it takes to declare a silent node dead.
# step DAYS NAME: the clock goes to that day, counted from today.
step() {
	send "$2" "Thread.sleep(4000);"
	wait_for "the program to run" leader_metric_is jsl_queue_running 1
	clock_set $(($1 * DAY))
	answered "$2"
	wait_for "log lines with the new date from every node" seen "$1"
	send "After$2" ""
	answered "After$2"
}
steps() {
	clock_set 0
	for i in 1 2 3; do wait_for "$i to vote" votes $i; done
	changes=$(cat "$dir"/*.out)
	step 1 Ahead
	step -1 Back
}
undisturbed "the steps of the clock" steps
same "state changes and failures that the nodes print" "$changes" "$(cat "$dir"/*.out)"

# The clock is still a day behind. Nodes that start now must count as newer lives all the same.
# restart_worker SIGNAL [forget]: restarts the gateway and a worker, perhaps without their records.
restart_worker() {
	wait_for "both workers" led_with 2
	local worker=$((leading % 3 + 1)) name
	for name in gateway peer-$worker; do node_kill "$name" "$1"; done
	[ $# = 1 ] || rm -r "$dir/data/peer-$worker" "$dir/data/peer-$GATEWAY_ID"
	stepping peer_start $worker
	stepping gateway_start
	wait_for "the restarted worker to vote" votes $worker
	wait_for "a worker" is_ready
	send "Again" ""
	answered "Again"
}
undisturbed "a restart" restart_worker TERM

# Without their records they cannot know the numbers of their last lives. The others tell them (R16).
restart_worker KILL forget
