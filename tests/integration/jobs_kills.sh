#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# Stored jobs while gateways, leaders, workers and at last all nodes are killed. Each kill comes in
# the middle of a batch of submissions, while earlier jobs run. Every job ends with its own right
# result, that result never changes, and GET /jobs?since= lists the job once.
#
#	jobs_kills.sh [--jobs N] [--seed S]		100 jobs, a random seed
#
# The same seed gives the same faults and jobs, but not the same times.
# shellcheck source=tests/integration/jobs_cluster.sh
. "$(dirname "$0")/jobs_cluster.sh"
read_options jobs 100 "$@"
BATCH=20

# A job whose worker dies max-deaths times is taken for the cause, and is quarantined (Q6). Here the
# test is the cause, and it may hit one job many times.
jobs_cluster 'runner { slots = 2 } queue { max-deaths = 100 }'
gateways=$http,$other
start follow client "$gateways" follow "$size"
declare -A kills=([gateway]=0 [leader]=0 [worker]=0 [all]=0)
kinds=()

# choose: sets kind and victims. Each kind comes once in three kills, in a random order.
choose() {
	local i
	[ ${#kinds[@]} != 0 ] || kinds=(gateway leader worker)
	i=$((RANDOM % ${#kinds[@]}))
	kind=${kinds[i]}
	kinds=("${kinds[@]:0:i}" "${kinds[@]:i+1}")
	case $kind in
	gateway) victims=("gateway-$((100 + RANDOM % 2))") ;;
	leader) victims=("peer-$leading") ;;
	worker) victims=("peer-$(((leading + RANDOM % 2) % 3 + 1))") ;;
	esac
}

# batch FROM TO: submits these jobs, and kills the victims after one of the answers.
batch() {
	local line left=$((1 + RANDOM % ($2 - $1)))
	client "$gateways" submit "$seed" "$1" "$2" >"$dir/answers" &
	pids[submit]=$!
	while read -r line; do
		echo "$line" >>"$dir/accepted"
		[ $((--left)) != 0 ] || nodes_crash "${victims[@]}"
	done <"$dir/answers"
	client_ends submit
	kills[$kind]=$((${kills[$kind]} + 1))
}

mkfifo "$dir/answers"
for ((from = 0; from < size; from = to)); do
	to=$((from + BATCH < size ? from + BATCH : size))
	wait_for "earlier jobs" has_lines "$dir/follow.out" $((from - BATCH / 2 - RANDOM % BATCH))
	wait_for "a leader with two workers" is_whole
	choose
	[ $to != "$size" ] || kind=all victims=("${nodes[@]}")
	batch $from $to
done
wait_for "the end of all jobs" has_lines "$dir/follow.out" "$size"
client_ends follow
(client "$gateways" verify "$seed" "$dir/accepted" "$dir/follow.out") || fail "see above"
echo "killed in $SECONDS s: ${kills[gateway]} gateways, ${kills[leader]} leaders," \
	"${kills[worker]} workers, then all nodes"
