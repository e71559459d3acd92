#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# The wall clock of every node jumps a day ahead, then two days back, while programs run. No node
# is suspected, the leader stays, and each program is answered after one run. A node that restarts
# while the clock is behind is not mistaken for its former life (G1).

# shellcheck source=tests/integration/stepped_clock.sh
. "$(dirname "$0")/stepped_clock.sh"

cluster_init 3
cluster_secret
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
