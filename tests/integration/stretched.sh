#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# Leaders are paused again and again, as on a machine that stalls. The next leader stretches its lease,
# and its log and /health say so (R18). With lease-ms in the configuration the lease stays as it is.
. "$(dirname "$0")/cluster.sh"

PAUSES=6

start_all() {
	for i in 1 2 3; do peer_start $i; done
	gateway_start
}
another_leads() { has_leader && ! leader_is "$1"; }
pause_leader() {
	wait_for "a leader with two workers" led_with 2
	kill -STOP "${pids[peer-$leading]}"
	wait_for "another leader than $leading" another_leads "$leading"
	kill -CONT "${pids[peer-$leading]}"
	wait_for "peer $leading to be back" votes "$leading"
}
is_stretched() { curl -s -m 5 "$url/health" | grep -q '"code":"timing_stretched"'; }
log_says_so() { grep -q 'the timing is stretched' "$dir"/log/peer-*.summary.log; }

cluster_init 3 'runner { slots = 1 archive = false }'
start_all
for ((n = 0; n < PAUSES; n++)); do
	if log_says_so; then break; fi
	pause_leader
done
echo "$n pauses"
wait_for "/health to report the stretched timing" is_stretched
wait_for "the log to report the stretched timing" log_says_so
stored_job_ends stretched curl "$url"

for name in "${!pids[@]}"; do node_kill "$name"; done
rm -r "$dir/data" "$dir/log"
echo 'election { lease-ms = 1000 }' >>"$conf"
start_all
for ((n = 0; n < PAUSES; n++)); do pause_leader; done
if is_stretched || log_says_so; then fail "a configured lease was stretched"; fi
