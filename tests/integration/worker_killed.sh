#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check smoke
# kill -9 of a worker with jobs in flight. Its jobs run again on another worker (Q6), and all jobs
# are answered.
. "$(dirname "$0")/cluster.sh"

cluster_init 3
for i in 1 2 3; do peer_start $i; done
gateway_start
wait_for "a worker" is_ready
wait_for "both workers" led_with 2
victim=$((leading % 3 + 1)) survivor=$(((leading + 1) % 3 + 1))

for i in 1 2; do
	java_program "$dir/J$i.java" "J$i" "Thread.sleep(3000); System.out.print(\"job $i\");"
	post "$dir/J$i.java" "$dir/answer$i" >"$dir/code$i" &
	jobs[i]=$!
done
# The jobs are spread round robin: each of the two workers has one.
runs_one() { [ "$(metric "$(peer_http $victim)" jsl_jobs_running)" = 1 ]; }
wait_for "a job on worker $victim" runs_one
node_kill peer-$victim
for i in 1 2; do wait "${jobs[i]}"; done
attempts=""
for i in 1 2; do
	same "code $i" 200 "$(cat "$dir/code$i")"
	same "body $i" "job $i" "$(cat "$dir/answer$i")"
	same "worker $i" $survivor "$(header "$dir/answer$i" JSL-Worker)"
	attempts="$attempts$(header "$dir/answer$i" JSL-Attempts)"
done
case $attempts in 12 | 21) ;; *) fail "attempts of the two jobs: $attempts, not 1 and 2" ;; esac
