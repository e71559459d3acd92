#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# Runs very many jobs from two senders. Afterwards the peer and the gateway have as many
# descriptors, processes and files as after the first jobs, and hardly more memory. The number of
# control groups is printed.
#
#	growth.sh [--jobs N]		60 jobs
#
# make growth runs 10 000 jobs, in some 40 minutes on two cores.
JOBS=60
[ "${1:-}" != --jobs ] || JOBS=$2
. "$(dirname "$0")/cluster.sh"
SOURCES=50 SENDERS=2

# The cache and the logs grow on purpose. These limits are so low that both are full before the
# first look. A class archive would add files at any time.
cluster_init 1 'cache { size-mb = 1 }
runner { slots = 1 archive = no }
log { size-mb = 1 keep = 1 }'
mkdir "$dir/tmp"
export TMPDIR=$dir/tmp
peer_start 1
gateway_start
wait_for "readiness" is_ready
for ((i = 0; i < SOURCES; i++)); do
	java_program "$dir/S$i.java" "S$i" "System.out.print(args[0] + \":\" + $i);"
done

# send FROM TO STEP: sends every STEP-th of these jobs, each with its own argument.
send() {
	local n
	for ((n = $1; n <= $2; n += $3)); do
		[ "$(curl -s -m 120 -F "source=@$dir/S$((n % SOURCES)).java" -F "arg=$n" "$url/compileandrun")" = \
			"$n:$((n % SOURCES))" ] || echo "job $n" >>"$dir/wrong"
	done
}

# run FROM TO: sends these jobs, from several senders at once.
run() {
	local i
	local -a senders=()
	for ((i = 0; i < SENDERS; i++)); do
		send $(($1 + i)) "$2" $SENDERS &
		senders+=($!)
	done
	wait "${senders[@]}"
	[ ! -e "$dir/wrong" ] || fail "wrong answers: $(wc -l <"$dir/wrong"), the first of $(head -n 1 "$dir/wrong")"
}

of_runner() { metric "$(peer_http 1)" "jsl_runner_$1"; }
children() { wc -w <"/proc/${pids[$1]}/task/${pids[$1]}/children"; }
sandboxes() {
	xargs printf '/proc/%s/comm\n' <"/proc/${pids[peer-1]}/task/${pids[peer-1]}/children" |
		xargs cat | grep -cx bwrap
}
# at_rest: the peer's only slot is free, and one compiler and one JVM wait for the next job.
at_rest() {
	[ "$(of_runner running) $(of_runner compilers_ready) $(of_runner pool_rehearsed)" = '0 1 1' ] &&
		[ "$(sandboxes)" = 2 ]
}
groups() { find /sys/fs/cgroup -maxdepth 4 -name 'jsl-box-*' 2>/dev/null | wc -l; }

# look: prints how many descriptors, processes and files there are, a line each. rss NAME prints
# the memory of a process.
look() {
	local name
	for name in peer-1 gateway; do
		echo "$name descriptors $(find "/proc/${pids[$name]}/fd" -mindepth 1 | wc -l)"
		echo "$name processes $(children $name)"
	done
	echo "files $(find "$dir/data" "$dir/log" "$TMPDIR" -type f | wc -l)"
}
rss() { sed -n 's/^VmRSS:[^0-9]*\([0-9]*\) kB/\1/p' "/proc/${pids[$1]}/status"; }

first=$((JOBS / 4 > 2 * SOURCES ? JOBS / 4 : 2 * SOURCES))
run 1 $first
wait_for "the peer to be idle" at_rest
look >"$dir/before"
peer=$(rss peer-1) gateway=$(rss gateway)
echo "after $first jobs: peer $peer KB, gateway $gateway KB, groups $(groups)"
run $((first + 1)) $((first + JOBS))
wait_for "the peer to be idle again" at_rest
look >"$dir/after"
echo "after $((first + JOBS)) jobs: peer $(rss peer-1) KB, gateway $(rss gateway) KB, groups $(groups)"
cat "$dir/after"
diff "$dir/before" "$dir/after" >&2 || fail "the numbers of descriptors, processes or files differ"
# An allocator may need a tenth more. A leak of 100 bytes for each job shows after 10 000 jobs.
[ "$(rss peer-1)" -le $((peer + peer / 10)) ] || fail "the peer uses much more memory"
[ "$(rss gateway)" -le $((gateway + gateway / 10)) ] || fail "the gateway uses much more memory"
