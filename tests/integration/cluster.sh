# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Functions that run real clusters for the integration tests: `. cluster.sh`, then cluster_init N,
# peer_start I, gateway_start, and the waits. Every wait has a time limit and polls for its event.
# New cluster tests use tests/lib/fixture instead.
set -eu

[ -n "${JSL_BIN:-}" ] || { echo "JSL_BIN is not set"; exit 1; }
. "$(dirname "${BASH_SOURCE[0]}")/needs.sh"

GATEWAY_ID=100
dir=$(mktemp -d "${TMPDIR:-/tmp}/jsl-test.XXXXXX")
chmod 711 "$dir" # under root, another user runs the programs and must reach their files
# shellcheck source=tests/lib/processes.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/processes.sh"

# Each script has its own loopback address, made from its process id. So the ports of other tests
# are never in the way.
here=127.$((65 + ($$ >> 16))).$(($$ >> 8 & 255)).$(($$ & 255))
port_base=$((20000 + $$ % 120 * 100))

# copy_helpers: for isolation = none. The user of the jobs may not reach the build tree.
copy_helpers() {
	install -m 755 "$JSL_BUILD"/lib/runner/{jsl-box,jsl-agent.jar,jsl-pager,jsl-twin.so,jsl-volume} "$dir"
	export JSL_BOX=$dir/jsl-box JSL_AGENT_JAR=$dir/jsl-agent.jar
}

# cluster_init N [LINES]: writes a configuration for N peers and a gateway, with LINES at its end.
# Each slot keeps a JVM ready, which takes a second of a processor, so a peer has one slot unless
# LINES say more.
cluster_init() {
	local n=$1 i
	http=$here:$((port_base + 8))
	url=http://$http
	conf=$dir/jsl.conf
	{
		echo 'cluster { name = "test" }'
		for ((i = 1; i <= n; i++)); do
			echo "peer $i { address = \"$here:$((port_base + i * 10))\" }"
		done
		echo "gateway $GATEWAY_ID { address = \"$here:$((port_base + 5))\" http = \"$http\" }"
		case ${2:-} in
		*'runner {'*) ;;
		*) echo 'runner { slots = 1 }' ;;
		esac
		printf '%s\n' "${2:-}"
	} >"$conf"
}

# cluster_second_gateway: configures gateway 101, and sets other to its HTTP address.
cluster_second_gateway() {
	other=$here:$((port_base + 9))
	echo "gateway 101 { address = \"$here:$((port_base + 2))\" http = \"$other\" }" >>"$conf"
}

# cluster_secret: configures a secret for all nodes.
cluster_secret() {
	printf '%064d\n' 7 >"$dir/secret"
	chmod 600 "$dir/secret"
	sed -i "s|^cluster.*|cluster { name = \"test\" secret-file = \"$dir/secret\" }|" "$conf"
}

# cluster_token: lets all gateways require the token in $dir/token, which is_ready then sends.
cluster_token() {
	echo 'the-token-of-the-administrators-of-this-test' >"$dir/token"
	chmod 600 "$dir/token"
	sed -i "/^gateway /s| }\$| token-file = \"$dir/token\" }|" "$conf"
	# shellcheck disable=SC2317 # wait_for calls it
	is_ready() { curl -sf -m 5 -o /dev/null --oauth2-bearer "$(cat "$dir/token")" "$url/readyz"; }
}

# cluster_change_voters: lets the first gateway change the voters and choose the leader.
cluster_change_voters() {
	sed -i "/^gateway $GATEWAY_ID /s/ }\$/ change-voters = true }/" "$conf"
}

# cluster_elect_highest: for tests that expect the highest id to win. With the default timeouts, the
# voters rightly pass over a candidate that a busy disk delays for a fifth of a second.
cluster_elect_highest() {
	echo 'election { finalize-ms = 2000 prepare-ms = 5000 }' >>"$conf"
}

# peer_http I: prints the URL of peer I.
peer_http() { echo "http://$here:$((port_base + $1 * 10 + 3))"; }

# start NAME PROGRAM ARGS...: starts the program in the background, with its output in NAME.out.
start() { spawn "$@"; }

# peer_start I: a new data directory gets the run's class archives, if there are any.
peer_start() {
	# Only one of the peers that share a data directory has volumes.
	local prefix=() data=$dir/data${OWN_DATA:+-$1}
	if [ -n "${JSL_TEST_ARCHIVES:-}" ] && [ -z "${JSL_AGENT_JAR:-}" ]; then
		prefix=(env "JSL_AGENT_JAR=$JSL_TEST_ARCHIVES/jsl-agent.jar")
		[ -e "$data" ] || { mkdir -m 751 "$data" && cp -al "$JSL_TEST_ARCHIVES/archive" "$data"; }
	fi
	start "peer-$1" "${prefix[@]}" "$JSL_BIN/jsl-peer" --config "$conf" --id "$1" \
		--data-dir "$data" --log-dir "$dir/log"
}

gateway_start() {
	start "gateway" "$JSL_BIN/jsl-gateway" --config "$conf" --id "$GATEWAY_ID" \
		--data-dir "$dir/data" --log-dir "$dir/log"
}

# cluster_start_with_second_gateway N: starts N peers, the gateway and the gateway "second" at
# $other, and waits until both are ready.
cluster_start_with_second_gateway() {
	local id
	cluster_second_gateway
	for ((id = 1; id <= $1; id++)); do peer_start $id; done
	gateway_start
	start second "$JSL_BIN/jsl-gateway" --config "$conf" --id 101 --data-dir "$dir/data" \
		--log-dir "$dir/log"
	wait_for "readiness" is_ready
	wait_for "the second gateway" curl -sf -m 5 -o /dev/null "http://$other/readyz"
}

# node_kill NAME [SIGNAL]: sends the signal (KILL), and waits for the end of the node.
node_kill() { end_processes "${2:-KILL}" "$1" || exit 1; }

# peers_stop: stops all running peers. At their end they write what their logs still buffer.
peers_stop() {
	local name
	for name in "${!pids[@]}"; do
		[ "${name#peer-}" = "$name" ] || node_kill "$name" TERM
	done
}

cluster_info() {
	curl -s -m 5 "$url/cluster-info" 2>/dev/null
}

# leader: prints the id of the leader that the gateway knows, or nothing.
leader() {
	cluster_info | sed -n 's/^Server \([0-9]*\) - LEADING$/\1/p'
}

leader_is() { [ "$(leader)" = "$1" ]; }
has_leader() { [ -n "$(leader)" ]; }
is_ready() { [ "$(curl -s -m 5 -o /dev/null -w '%{http_code}' "$url/readyz")" = 200 ]; }
lists() { cluster_info | grep -q "^Server $1 - "; }
lists_as() { cluster_info | grep -q "^Server $1 - $2\$"; }
votes() { lists_as "$1" '\(FOLLOWING\|LEADING\)'; }
lists_not() { ! cluster_info | grep -q "^Server $1 - "; }

# metric URL NAME: prints the value of the metric.
metric() { curl -s -m 5 "$1/metrics" | sed -n "s/^$2 //p"; }

# has_workers LEADER N: N workers have registered with the leader, which now gives them jobs.
has_workers() { [ "$(metric "$(peer_http "$1")" jsl_queue_workers)" = "$2" ]; }

# Any voter may win an election, and on a busy machine a leader may lose its lease at any time. So a
# test finds the leader, or hands over to the voter that it needs.

# leader_metric NAME: prints the value of the metric at the current leader.
leader_metric() { metric "$(peer_http "$(leader)")" "$1"; }
leader_metric_is() { [ "$(leader_metric "$1")" = "$2" ]; }

# led_with N: the leader has N workers. Sets leading to its id.
led_with() {
	leading=$(leader)
	[ -n "$leading" ] && has_workers "$leading" "$1"
}

# hand_over I: makes voter I the leader. It needs cluster_change_voters.
hand_over() { wait_for "peer $1 to take over" takes_over "$1"; }
takes_over() {
	leader_is "$1" || curl -s -m 10 -o /dev/null -d "lead $1" "$url/voters"
	leader_is "$1"
}

# undisturbed WHAT COMMAND...: the command causes no election. A busy machine may cause one by
# itself, but hardly in three runs in a row.
undisturbed() {
	local epoch_before
	for _ in 1 2 3; do
		wait_for "a leader" has_leader
		epoch_before=$(metric "$url" jsl_leader_epoch)
		"${@:2}"
		[ "$(metric "$url" jsl_leader_epoch)" != "$epoch_before" ] || return 0
		echo "an election during $1"
	done
	fail "each of three times, there was an election during $1"
}

# post FILE OUT [CURL ARGS...]: sends the program in FILE. Writes the body of the answer to OUT and
# its headers to OUT.head, and prints the status code.
post() {
	local file=$1 out=$2
	shift 2
	curl -s -m 120 -o "$out" -D "$out.head" -w '%{http_code}' -X POST \
		-H 'Content-Type: text/x-java-source' --data-binary "@$file" "$@" \
		"$url/compileandrun"
}

# header OUT NAME: prints the value of the header in OUT.head.
header() {
	sed -n "s/^$2: \(.*\)\r\$/\1/Ip" "$1.head"
}

# same WHAT EXPECTED GOT: fails if the two values differ.
same() {
	[ "$2" = "$3" ] || fail "$1: expected '$2', got '$3'"
}

# java_program FILE NAME STATEMENT: writes a class whose main runs the statement.
java_program() {
	printf 'public class %s {\n\tpublic static void main(String[] args) throws Exception {\n\t\t%s\n\t}\n}\n' \
		"$2" "$3" >"$1"
}

# stored_job_ends WORD CURL URL: stores a job that prints the word, and waits for this output. CURL is
# curl, or a function that runs it near the gateway.
stored_job_ends() {
	java_program "$dir/Stored.java" Stored "System.out.print(\"$1\");"
	wait_for "the job $1 to end" stored_job_has_ended "$@"
	grep -q "\"status\":\"ok\".*\"stdout\":\"$1\"" "$dir/job" || fail "the job $1: $(cat "$dir/job")"
	echo "the job $1 has ended after $SECONDS s"
}
stored_job_has_ended() {
	[ "$("$2" -s -m 30 -o "$dir/job" -w '%{http_code}' -H "Idempotency-Key: $1" -H 'Prefer: wait=10' \
		--data-binary "@$dir/Stored.java" "$3/jobs")" = 200 ] &&
		! grep -qE '"status":"(waiting|running)"' "$dir/job"
}
