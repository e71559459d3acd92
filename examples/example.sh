# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Functions for the scripts that run the examples: processes that end with the script, waits with a
# time limit, free ports. JSL_EXAMPLES is the directory of the programs. By default it is in the
# build tree.
examples=${JSL_EXAMPLES:-$JSL_BUILD/examples}
WAIT_S=${JSL_TEST_WAIT_S:-120}
dir=$(mktemp -d "${TMPDIR:-/tmp}/jsl-examples.XXXXXX")
declare -A pids=()

at_exit() {
	rc=$?
	for pid in "${pids[@]}"; do
		kill -KILL "$pid" 2>/dev/null || true
	done
	wait 2>/dev/null
	[ $rc = 0 ] && rm -rf "$dir"
	exit $rc
}
trap at_exit EXIT
trap 'exit 1' HUP INT TERM

fail() {
	echo "FAIL: $*"
	tail -n 15 "$dir"/*.out
	exit 1
}

# wait_for TEXT COMMAND...: waits until the command succeeds.
wait_for() {
	local what=$1 end=$((SECONDS + WAIT_S))
	shift
	until "$@"; do
		[ $SECONDS -lt $end ] || fail "waited $WAIT_S s for $what"
		sleep 0.05
	done
}

# find_ports N: sets addresses to N addresses with free ports. Each script has its own loopback
# address, made from its process id, so all ports of it are free.
find_ports() {
	local i
	addresses=
	for ((i = 0; i < $1; i++)); do
		addresses="$addresses 127.$((129 + ($$ >> 16))).$(($$ >> 8 & 255)).$(($$ & 255)):$((20000 + i))"
	done
}

# start NAME ARG...: starts an example in the background, with its output in NAME.out. NAME is the
# program, a hyphen and a number.
start() {
	"$examples/${1%-*}" "${@:2}" >>"$dir/$1.out" 2>&1 </dev/null &
	pids[$1]=$!
}

# crash NAME...: kills examples that were started.
crash() {
	local name
	for name; do
		kill -KILL "${pids[$name]}"
		wait "${pids[$name]}" 2>/dev/null || true
		unset "pids[$name]"
	done
}
