#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# usage: same_answers.sh [GROUP...]
# A cluster of the previous version and a cluster of this version give the same answers to the
# requests of recorded_requests.py. same_answers.py lists the intended differences.
# JSL_PREVIOUS may name an existing build of the previous version.

JSL_PREVIOUS=${JSL_PREVIOUS:-$("${JSL_SRC:?}/tools/release/previous.sh")} || exit
. "$(dirname "$0")/../cluster.sh"

(umask 077 && echo token-of-the-test >"$dir/token")
addresses=()

# launch NAME BIN: starts a peer and two gateways. Gateway 100 has a token and origins; gateway 101
# has neither, and no page. The long lease prevents elections, which would empty the cache.
launch() {
	local node program
	cluster_init 1 'runner { slots = 1 stack-mb = 4 } gateway-limits { body-kb = 256 }
		election { lease-ms = 10000 }'
	cluster_second_gateway
	cluster_change_voters
	sed -e "s|^gateway 100 {|& token-file = \"$dir/token\" origins = {\"https://app.example.org\"}|" \
		-e 's|^gateway 101 {|& page = no|' "$conf" >"$dir/$1.conf"
	for node in 1 100 101; do
		program=jsl-gateway
		[ $node != 1 ] || program=jsl-peer
		start "$1-$node" "$2/$program" --config "$dir/$1.conf" --id $node --data-dir "$dir/$1"
	done
	addresses+=("$http" "$other" "$here:$((port_base + 13))")
}

serves() {
	curl -sf -m 5 -H "Authorization: Bearer $(cat "$dir/token")" "http://$1/about" |
		grep -q '"jdks":\[{.*"slots":1}.*"nodes":\[{.*},{.*},{'
}

launch previous "$JSL_PREVIOUS/bin"
port_base=$((port_base + 50))
launch current "$JSL_BIN"
for i in 0 1 3 4; do
	wait_for "${addresses[i]} to know all nodes" serves "${addresses[i]}"
done
differ=
python3 -B "$(dirname "$0")/same_answers.py" "$dir" "${addresses[@]}" "$@" || differ=yes
for node in {previous,current}-{100,101,1}; do
	kill -TERM "${pids[$node]}" || true
	wait "${pids[$node]}" || fail "$node did not stop cleanly"
	unset "pids[$node]"
done
[ -z "$differ" ] || fail "all answers are in $dir/previous.txt and current.txt"
