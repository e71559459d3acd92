#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check smoke
# kill -9 of the leader with three jobs in flight. The jobs go on, and their first runs give the
# answers (Q2: JSL-Attempts 1). The next highest id leads.
. "$(dirname "$0")/cluster.sh"

cluster_init 4
cluster_elect_highest
cluster_change_voters
for i in 1 2 3 4; do peer_start $i; done
gateway_start

send_jobs() {
	hand_over 4
	wait_for "three workers" led_with 3
	for i in 1 2 3; do
		java_program "$dir/J$i.java" "J$i" "Thread.sleep(4000); System.out.print(\"job $i\");"
		post "$dir/J$i.java" "$dir/answer$i" -H 'Cache-Control: no-cache' >"$dir/code$i" &
		jobs[i]=$!
	done
}

# On a busy machine, elections may hide the jobs until they have ended. Then they are sent again.
three_jobs_run() {
	[ "$(metric "$(peer_http 4)" jsl_queue_running)" != 3 ] || return 0
	if [ -s "$dir/code1" ] && [ -s "$dir/code2" ] && [ -s "$dir/code3" ]; then
		wait "${jobs[@]}"
		rm "$dir"/code?
		send_jobs
	fi
	return 1
}

send_jobs
wait_for "three running jobs" three_jobs_run
compiled() { [ "$(metric "$(peer_http 1)" jsl_runner_compilers_ready)" = 1 ]; }
wait_for "the compiler of a worker to rest" compiled
compilers=$(metric "$(peer_http 1)" jsl_runner_compiler_starts_total)
node_kill peer-4
for i in 1 2 3; do wait "${jobs[i]}"; done
for i in 1 2 3; do
	same "code $i" 200 "$(cat "$dir/code$i")"
	same "body $i" "job $i" "$(cat "$dir/answer$i")"
	same "attempts $i" 1 "$(header "$dir/answer$i" JSL-Attempts)"
done
wait_for "the next highest id to lead" leader_is 3
wait_for "the dead leader to be taken off the list" lists_not 4
wait_for "peer 1 to report the failure" grep -q \
	'^1: no heartbeat from server 4 - SERVER FAILED$' "$dir/peer-1.out"

# A node with a higher id than the leader rejoins. This causes no election.
rejoin() {
	[ -z "${pids[peer-4]:-}" ] || node_kill peer-4
	: >"$dir/peer-4.out"
	wait_for "peer 3 to lead" leader_is 3
	peer_start 4
	wait_for "the restarted node to be listed" lists 4
	wait_for "the restarted node to take part" grep -q '^4: switching from LOOKING' \
		"$dir/peer-4.out"
}
undisturbed "the rejoin" rejoin
grep -q '^4: switching from LOOKING to FOLLOWING$' "$dir/peer-4.out" || fail "peer 4 does not follow"
same "compilers of a worker, kept during the election" "$compilers" \
	"$(metric "$(peer_http 1)" jsl_runner_compiler_starts_total)"
