# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# cluster.sh for the tests that upgrade three voters from the build in JSL_PREVIOUS.
# shellcheck source=tests/integration/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/../cluster.sh"

data=$dir/data

# launch ID PROGRAM
launch() {
	start "node-$1" "$2" --config "$conf" --id "$1" --data-dir "$data"
}
stop() {
	kill -TERM "${pids[node-$1]}"
	wait "${pids[node-$1]}" || fail "node $1 did not stop cleanly"
	unset "pids[node-$1]"
}
# answers STATUS TEXT CURL-ARGUMENT...
answers() {
	local status
	status=$(curl -s -m "$WAIT_S" -o "$dir/answer" -w '%{http_code}' "${@:3}")
	[ "$status" = "$1" ] && grep -qF "$2" "$dir/answer"
}
expect() {
	answers "$@" || fail "curl ${*:3}: expected $1 $2, got $(cat "$dir/answer")"
}
all_vote() {
	[ "$(curl -s -m 5 "http://$http/cluster-info" | grep -cE '^Server [123] - (LEAD|FOLLOW)ING$')" = 3 ] &&
		answers 200 functions "http://$http/functions"
}

# start_mixed_cluster: starts three old voters, a new gateway at $http and an old one at $other.
start_mixed_cluster() {
	local node
	cluster_second_gateway
	for node in 1 2 3; do launch $node "$JSL_PREVIOUS/bin/jsl-peer"; done
	launch 100 "$JSL_BIN/jsl-gateway"
	launch 101 "$JSL_PREVIOUS/bin/jsl-gateway"
}
