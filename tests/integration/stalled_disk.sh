#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# A disk that stalls costs no leadership, and delays no election. The process that writes for a voter
# is stopped, as if the disk did not answer. First that of the leader: it leads on, and entries are
# still answered. Then that of another voter, while the leader is killed.
voters=5
. "$(dirname "$0")/journal_cluster.sh"

# writers I: prints the pids of the processes that write for voter I.
writers() {
	find /proc/[0-9]*/fd -lname "$dir/peer-$1" 2>/dev/null | cut -d / -f 3 | sort -u |
		grep -vx "${pids[$1]}"
}
# leaders: prints how many leaders voter 2 has known. leads I: the last one is I.
leaders() { grep -c 'leader is' "$dir/2.out" || true; }
leads() { grep 'leader is' "$dir/2.out" | tail -n 1 | grep -q "leader is $1,"; }
hand_over() {
	expect "done" 2 "lead $1"
	wait_for "voter $1 to lead" leads "$1"
}
another_leads() { [ "$(leaders)" -gt "$known" ]; }
# fail_over I: kills the leader, and sets `took` to the milliseconds until the next one is known.
fail_over() {
	local from=${EPOCHREALTIME/[.,]/}
	known=$(leaders)
	stop "$1"
	wait_for "the leader after $1" another_leads
	took=$(((${EPOCHREALTIME/[.,]/} - from) / 1000))
}

for i in 1 2 3 4 5; do start $i; done
more_answers 100
hand_over 5
before=$(leaders)
read -r -a stalled <<<"$(writers 5 | tr '\n' ' ')"
[ ${#stalled[@]} -gt 0 ] || fail "nobody writes for voter 5"
kill -STOP "${stalled[@]}"
end=$((SECONDS + 5)) entries=$(answers)
while [ $SECONDS -lt $end ]; do
	more_answers 20
done
entries=$(($(answers) - entries))
[ "$(leaders)" = "$before" ] || fail "the leader has changed"
kill -CONT "${stalled[@]}"

read -r -a stalled <<<"$(writers 1 | tr '\n' ' ')"
kill -STOP "${stalled[@]}"
fail_over 5
while_stalled=$took
more_answers 100
kill -CONT "${stalled[@]}"
start 5
more_answers 100
hand_over 4
fail_over 4
echo "ok: $entries entries in 5 s; the next leader after $while_stalled ms, $took ms without a stall"
check_entries 1 2 3 5
