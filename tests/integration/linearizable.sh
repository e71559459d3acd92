#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# Three voters and two nodes without a vote write and read, while they are killed and stopped. The
# history of all their operations must be linearizable (J7). `linearizable.sh ROUNDS` runs longer.
set -eu
# shellcheck source=examples/example.sh
. "$JSL_SRC/examples/example.sh"
export JSL_WRITER=$JSL_BUILD/lib/io/jsl-writer
program=$JSL_BUILD/tests/integration/linear_node
find_ports 1

run() {
	local id
	for id; do
		"$program" "$id" "${addresses# }" "$dir" >>"$dir/$id.out" 2>&1 &
		pids[$id]=$!
	done
}
writes() { "$program" "$dir" | sed -n 's/ writes done.*//p'; }
leader() { "$program" "$dir" | sed -n 's/^leader \([1-3]\)$/\1/p' | grep . || echo 1; }
has_writes() { [ "$(writes)" -ge "$1" ]; }
# progress N: waits for N more writes.
progress() { wait_for "$1 more writes" has_writes $(($(writes) + $1)); }

run 1 2 3 4 5
progress 100
for ((round = 0; round < ${1:-15}; round++)); do
	victim=$(leader)
	[ $((round % 5)) -lt 3 ] || victim=$((1 + RANDOM % 5))
	case $((round % 5)) in
	0 | 3)
		crash "$victim"
		progress 400 # a voter then needs a snapshot
		run "$victim"
		;;
	1 | 4)
		kill -STOP "${pids[$victim]}"
		progress 100
		kill -CONT "${pids[$victim]}"
		;;
	2)
		crash 1 2 3
		run 1 2 3
		;;
	esac
	progress 100
done
crash 1 2 3 4 5
! grep fatal "$dir"/*.out || fail "a node has stopped"
"$program" "$dir" || fail "the history is not linearizable"
