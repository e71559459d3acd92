#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# A voter of a cluster is gone for ever. An operator removes it, and gives its vote to a peer that has
# joined without one. The configuration still names the old voter. After all nodes were killed, the
# new voter counts, and the old one, when it comes back, does not.
. "$(dirname "$0")/cluster.sh"

client() { "$JSL_BIN/jsl-client" -g "$url" "$@" 2>&1; }
# says TEXT CODE COMMAND...: the output of jsl-client and its exit code
says() {
	local text=$1 code=$2 got rc=0
	shift 2
	got=$(client "$@") || rc=$?
	case $got in *"$text"*) ;; *) fail "$*: '$got', not '$text'" ;; esac
	same "exit code of $*" "$code" "$rc"
}
fourth_start() {
	start peer-4 "$JSL_BIN/jsl-peer" --join "$here:$((port_base + 10))" \
		--join "$here:$((port_base + 20))" --cluster test --id 4 \
		--listen "$here:$((port_base + 40))" --http "$here:$((port_base + 43))" \
		--data-dir "$dir/data" --log-dir "$dir/log"
}

cluster_init 3
cluster_elect_highest
cluster_change_voters
for i in 1 2 3; do peer_start $i; done
gateway_start
hand_over 3
for i in 1 2; do wait_for "peer $i to vote" votes $i; done
same voters "1 2 3" "$(client voters | tr '\n' ' ' | sed 's/ $//')"
[ ! -e "$dir/data/peer-1/journal-1" ] || fail "a journal that nobody uses has a file"
says 'it is a voter already' 125 voters add 2
says 'it is no voter' 125 voters remove 9
says 'must be voters' 2 voters replace 3
says 'There is no such id or address' 125 voters add 4 nowhere

node_kill peer-3
fourth_start
wait_for "another leader" leader_is 2
wait_for "peer 4 to join" lists_as 4 OBSERVING
says "done" 0 voters remove 3
says "done" 0 voters add 4
same voters "1 2 4" "$(client voters | tr '\n' ' ' | sed 's/ $//')"
wait_for "peer 4 to vote" votes 4
says "done" 0 lead 4
wait_for "peer 4 to lead" leader_is 4

for i in 1 2 4; do node_kill peer-$i; done
peer_start 1
fourth_start
wait_for "peer 4 to lead again" leader_is 4
peer_start 3
wait_for "peer 3 to have no vote" lists_as 3 OBSERVING
java_program "$dir/A.java" A 'System.out.print("runs");'
same "code of a program" 200 "$(post "$dir/A.java" "$dir/answer")"

# A removed voter gets no more entries, so its metrics leave its copy of the store out.
reports_keys() { [ "$(metric "$(peer_http 1)" jsl_store_keys)" = "$1" ]; }
wait_for "a key to be stored" curl -sf -m 20 -o /dev/null -X PUT "$url/keys/a"
wait_for "peer 1 to report the key" reports_keys 1
peer_start 2
wait_for "peer 2 to vote" votes 2
says "done" 0 voters remove 1
wait_for "peer 1 to report no key" reports_keys 0
echo ok
