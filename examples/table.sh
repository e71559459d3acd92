#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# The table survives kill -9 of all three processes. Each line gets exactly one answer: a restart
# repeats none, and a process that catches up by a snapshot omits none.
set -eu
. "$(dirname "$0")/example.sh"

[ -z "${JSL_BUILD:-}" ] || export JSL_WRITER=$JSL_BUILD/lib/io/jsl-writer
find_ports 1
mkfifo "$dir/in-1" "$dir/in-2" "$dir/in-3"
start_tables() {
	for i; do
		"$examples/table" "$i" "$dir/data" "${addresses# }" <>"$dir/in-$i" \
			>"$dir/table-$i.out" 2>&1 &
		pids[$i]=$!
	done
}
kill_tables() {
	for i; do
		crash "$i"
	done
}
# has I LINE: process I has printed the line.
has() { grep -qx "$2" "$dir/table-$1.out"; }
# ask I LINE ANSWER
ask() {
	echo "$2" >"$dir/in-$1"
	wait_for "$3" has "$1" "$3"
}

# writers I: prints the pids of the processes that write the files of process I.
writers() {
	find /proc/[0-9]*/fd -lname "$dir/data/peer-$1" 2>/dev/null | cut -d / -f 3 | sort -u |
		grep -vx "${pids[$1]}"
}
# fill: processes 1 and 2 write until 2 has written another snapshot.
snapshot() { stat -c %y "$dir/data/peer-2/snapshot" 2>/dev/null || true; }
fill() {
	local before long
	before=$(snapshot) long=$(printf '%031d' 0)
	while [ "$(snapshot)" = "$before" ]; do
		round=$((${round:-0} + 1))
		for i in 1 2; do yes "$long $long $long" | head -n 200 >"$dir/in-$i"; done
		for i in 1 2; do ask $i "round-$i-$round - end" "round-$i-$round=end"; done
	done
}

mkdir "$dir/data"
start_tables 1 2 3
ask 1 "apples - 3" apples=3
ask 2 "apples 3 4" apples=4
ask 3 "apples 3 5" apples=4 # too late
ask 1 "apples 4" "write KEY OLD NEW, with up to 31 bytes each"

kill_tables 1 2 3
start_tables 1 2 3
ask 3 "apples 4 9" apples=9
[ "$(cat "$dir"/table-?.out)" = apples=9 ] || fail "old answers were printed again"

# Process 3 writes a line, and sleeps before it is committed. The others go on for so long that
# they have only a snapshot for it.
kill_tables 1
ask 3 "pears - 1" pears=1
mapfile -t stalled < <(writers 3)
[ ${#stalled[@]} -gt 0 ] || fail "no process writes for process 3"
for pid in "${stalled[@]}"; do pids[writer-$pid]=$pid; done
kill -STOP "${stalled[@]}"
echo "plums - 7" >"$dir/in-3"
wait_for "the line at process 2" grep -rq plums "$dir/data/peer-2"
kill -STOP "${pids[3]}"
kill_tables 2
start_tables 1 2
ask 1 "plums 7 8" plums=8
fill
fill
kill -CONT "${stalled[@]}" "${pids[3]}"
for pid in "${stalled[@]}"; do unset "pids[writer-$pid]"; done
wait_for "the answer from the snapshot" has 3 plums=7
kill_tables 1 2 3
echo "ok: the table survived"
