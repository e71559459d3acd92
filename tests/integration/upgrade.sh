#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: git
# A rolling upgrade. Three peers and two gateways with a secret run the previous version (NEWS names
# it). This version replaces them one by one while clients send programs without a pause. Then one
# peer goes back to the previous version, and to this one again. Each request gets its own right
# answer from a single run, the epoch never goes down, and no node refuses a message because of
# its version or its form. tests/integration/recipes/upgrades.py does the same for the store.

old=$("${JSL_SRC:?}/tools/release/previous.sh")/bin || exit
# shellcheck source=tests/integration/cluster.sh
. "$(dirname "$0")/cluster.sh"
new=$JSL_BIN
N_CLIENTS=3

# A program that outlasts drain-ms runs again elsewhere. On a busy machine the first JVM alone can
# need the default of 10 s.
cluster_init 3 "runner { slots = 2 } queue { drain-ms = $((WAIT_S * 1000)) }"
cluster_second_gateway
cluster_secret
gateway_urls=("http://$http" "http://$other")

# ---- the nodes: 1 to 3 are peers, 100 and 101 gateways

# run NODE BIN: starts the node with the programs in BIN.
run() {
	local program=jsl-peer
	[ "$1" -lt $GATEWAY_ID ] || program=jsl-gateway
	start "node-$1" "$2/$program" --config "$conf" --id "$1" --data-dir "$dir/data" \
		--log-dir "$dir/log"
}
# runs NODE BIN: fails if the process of the node does not run a program of that build.
runs() {
	case $(readlink "/proc/${pids[node-$1]}/exe") in
	"$(cd "$2" && pwd -P)"/.libs/*) ;;
	*) fail "node $1 runs $(readlink "/proc/${pids[node-$1]}/exe"), which is not in $2" ;;
	esac
}
node_url() {
	case $1 in
	100) echo "${gateway_urls[0]}" ;;
	101) echo "${gateway_urls[1]}" ;;
	*) peer_http "$1" ;;
	esac
}

# understood NODE: fails if the node refused a message from a node of the other version.
understood() {
	local refused
	refused=$(curl -s -m 5 "$(node_url "$1")/metrics" | grep -E \
		'^jsl_((datagrams|links)_refused_total\{cause="(version|malformed|forged|secret|config|cluster|clear|sealed)"\}|frames_malformed_total) ') ||
		fail "node $1 has no metrics"
	refused=$(grep -v ' 0$' <<<"$refused") || return 0
	fail "node $1 refused messages: $refused"
}

# all_well: each gateway knows one leader and two followers, and the leader knows both workers.
all_well() {
	local gateway info leader
	for gateway in "${gateway_urls[@]}"; do
		info=$(curl -s -m 5 "$gateway/cluster-info") || return 1
		leader=$(sed -n 's/^Server \([0-9]*\) - LEADING$/\1/p' <<<"$info")
		[ -n "$leader" ] || return 1
		[ "$(grep -c '^Server [123] - FOLLOWING$' <<<"$info")" = 2 ] || return 1
	done
	has_workers "$leader" 2
}

# knows_epoch GATEWAY: sets now to the epoch that the gateway knows. Fails while it knows no leader.
knows_epoch() {
	now=$(metric "$1" jsl_leader_epoch)
	[ "${now:-0}" != 0 ]
}

epoch=0
epoch_grows() {
	local gateway now=0
	for gateway in "${gateway_urls[@]}"; do
		wait_for "a leader at $gateway" knows_epoch "$gateway"
		[ "$now" -ge "$epoch" ] || fail "the epoch was $epoch and is $now at $gateway"
		epoch=$now
	done
}

# ---- the load

# client C: sends programs, each of them different, until the file "stop" exists. It uses the
# gateways in the file "balancer" in turn. Writes a line for each program to client-C: the status
# code, the epoch, the worker, the attempts, and a wrong answer.
client() {
	local c=$1 n=0 code wrong out=$dir/answer-$1 ms
	local -a gateways
	RANDOM=$c
	while [ ! -e "$dir/stop" ]; do
		n=$((n + 1)) ms=$((RANDOM % 200))
		[ $((n % 8)) != 0 ] || ms=2000 # still runs after a node has stopped
		read -ra gateways <"$dir/balancer"
		java_program "$out.java" "P${c}x$n" \
			"Thread.sleep($ms); System.out.print(\"$c answers $n\");"
		code=$(url=${gateways[n % ${#gateways[@]}]} post "$out.java" "$out") ||
			code="$code(curl: $?)"
		wrong=
		[ "$code" = 200 ] && [ "$(cat "$out")" = "$c answers $n" ] ||
			wrong="$(head -c 200 "$out" | tr '\n' ' ')"
		echo "$code $(header "$out" JSL-Epoch) $(header "$out" JSL-Worker)" \
			"$(header "$out" JSL-Attempts) $wrong" >>"$dir/client-$c"
	done
}
answers() { cat "$dir"/client-* 2>/dev/null | wc -l; }
more_answers() { [ "$(answers)" -ge "$1" ]; }
# turned LINES...: each client has more answers than these numbers of lines, so it has read the
# balancer again.
turned() {
	local c
	for ((c = 1; c <= N_CLIENTS; c++)); do
		[ "$(wc -l 2>/dev/null <"$dir/client-$c")" -gt "${!c}" ] || return 1
	done
}

# balance GATEWAY...: sets the gateways that the clients use from their next request on.
balance() {
	echo "$*" >"$dir/balancer.new"
	mv "$dir/balancer.new" "$dir/balancer"
}

# out GATEWAY: leaves only this gateway to the clients, and waits until no request is on its way to
# the other one.
out() {
	local c
	local -a lines
	balance "$1"
	for ((c = 1; c <= N_CLIENTS; c++)); do lines+=("$(wc -l <"$dir/client-$c")"); done
	wait_for "the clients to leave a gateway" turned "${lines[@]}"
}

# replace NODE BIN: stops the node, starts it with the programs in BIN, and waits until the cluster
# is well and has answered more requests.
replace() {
	local before=$EPOCHREALTIME
	understood "$1"
	case $1 in
	100) out "${gateway_urls[1]}" ;;
	101) out "${gateway_urls[0]}" ;;
	esac
	kill -TERM "${pids[node-$1]}"
	reap "node-$1"
	same "exit status of node $1" 0 "$exit_status"
	run "$1" "$2"
	wait_for "all nodes to be well after node $1 was replaced" all_well
	runs "$1" "$2"
	balance "${gateway_urls[@]}"
	epoch_grows
	wait_for "more answers with the new node $1" more_answers $(($(answers) + 3 * N_CLIENTS))
	echo "node $1 is of ${2#"$JSL_BUILD"/} after $(awk -v a="$before" -v b="$EPOCHREALTIME" \
		'BEGIN { printf "%.1f", b - a }') s, epoch $epoch, $(answers) answers"
}

for node in 1 2 3 100 101; do run $node "$old"; done
wait_for "all nodes to be well" all_well
for node in 1 2 3 100 101; do runs $node "$old"; done
balance "${gateway_urls[@]}"
for ((c = 1; c <= N_CLIENTS; c++)); do
	client $c &
	pids[client-$c]=$!
done
wait_for "answers from the previous version" more_answers $((2 * N_CLIENTS))
for node in 1 2 3 100 101; do replace $node "$new"; done
for node in 1 2 3 100 101; do runs $node "$new"; done
replace 2 "$old"
replace 2 "$new"
touch "$dir/stop"
for ((c = 1; c <= N_CLIENTS; c++)); do
	wait "${pids[client-$c]}" || fail "client $c failed"
	unset "pids[client-$c]"
done
for node in 1 2 3 100 101; do understood $node; done

grep -hv '^200 .* $' "$dir"/client-* | head -n 5 || true
awk '
{ requests++; workers[$3]++ }
NF > 4 || $1 != 200 || ($4 != 1 && $4 != 2) { bad++; print FILENAME ": " $0 }
# The client sent this request after it had the answer to the previous one.
FNR > 1 && $2 < epoch { bad++; print FILENAME ": epoch " $2 " after " epoch }
{ epoch = $2 }
END {
	printf "%d answers, %d of them wrong; runs on workers 1, 2, 3: %d, %d, %d\n",
		requests, bad, workers[1], workers[2], workers[3]
	exit bad > 0 || !workers[1] || !workers[2] # 3 leads for most of the time
}' "$dir"/client-* ||
	fail "a wrong answer, a third attempt, a lower epoch, or a worker without jobs: see above"

# A job that the leader sends while its worker is leaving counts an attempt that never starts, so
# the workers' logs tell how often a program has run.
sed -n 's/.* queue job \([0-9a-f]*\) started, .*/\1/p' "$dir"/log/peer-*.verbose.log >"$dir/started"
same "jobs that have started twice" "" "$(sort "$dir/started" | uniq -d)"
same "the number of runs" "$(answers)" "$(wc -l <"$dir/started")"
