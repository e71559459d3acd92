#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# A cluster of three voters gets two more, first in the wrong way. Peer 1 is restarted with the new
# list, is refused, and its directory is deleted. With the new voters it would be a majority of
# the new list, but they give way to the old leader (R14). Then all voters move to the new list,
# and the epochs go on (R15). At last a voter returns with an old copy of its record (R17).
. "$(dirname "$0")/cluster.sh"

cluster_init 3
five=$dir/five.conf
{
	cat "$conf"
	for i in 4 5; do echo "peer $i { address = \"$here:$((port_base + i * 10))\" }"; done
} >"$five"
peer_five() {
	local i=$1
	shift
	start "peer-$i" "$JSL_BIN/jsl-peer" --config "$five" --id "$i" --data-dir "$dir/data" \
		--log-dir "$dir/log" "$@"
}
has_role() { grep -q "^$1: switching from .* to $2\$" "$dir/peer-$1.out"; }
takes_part() { has_role "$1" '\(LEADING\|FOLLOWING\)' && [ "$(epoch "$1")" -gt 0 ]; }
epoch() { metric "$(peer_http "$1")" jsl_leader_epoch; }
says() { grep -q "$2" "$dir/log/peer-$1.summary.log"; }

for i in 1 2 3; do peer_start $i; done
gateway_start
for i in 1 2 3; do wait_for "peer $i to take part" takes_part $i; done
before=$(epoch 3)
node_kill peer-1
! timeout 30 "$JSL_BIN/jsl-peer" --config "$five" --id 1 --data-dir "$dir/data" \
	--log-dir "$dir/log" >"$dir/refused" 2>&1 || fail "peer 1 starts with another list"
grep -q 'belongs to voters 1,2,3, but the configuration names 1,2,3,4,5\. Stop all voters' \
	"$dir/refused" || fail "peer 1 says: $(cat "$dir/refused")"

# A first start takes three seconds here. The new voters get ten.
rm -r "$dir/data/peer-1" "$dir/peer-1.out"
for i in 1 4 5; do peer_five $i; done
wait_for "an alarm about the other list" says 3 'has another list of voters'
for ((i = 0; i < 60; i++)); do
	for new in 1 4 5; do
		! has_role $new '\(LEADING\|FOLLOWING\)' ||
			fail "peer $new takes part in a second election"
	done
	sleep 0.1
done
wait_for "the leader of the old list" leader_is 3

peers_stop
for i in 1 2 3 4 5; do
	rm "$dir/peer-$i.out"
	peer_five $i --new-voters
done
for i in 1 2 3 4 5; do wait_for "peer $i to take part in the new list" takes_part $i; done
[ "$(epoch 5)" -gt "$before" ] || fail "the epoch was $before and is $(epoch 5)"

# The copy of a record is from before another election.
cp -r "$dir/data/peer-1" "$dir/copy"
before=$(epoch 5)
for i in 2 3 4 5; do node_kill peer-$i; done
# If peer 1 leads, it would keep its epoch with voters that return within its lease.
is_leaderless() { [ "$(metric "$(peer_http 1)" jsl_leader_id)" = 0 ]; }
wait_for "peer 1 to have no leader" is_leaderless
for i in 2 3 4; do peer_five $i; done
promised() { [ "$(epoch 1)" -gt "$before" ] && [ "$(epoch 1)" = "$(epoch 4)" ]; }
wait_for "peer 1 to know the next leader" promised
node_kill peer-1
rm -r "$dir/data/peer-1" "$dir/peer-1.out"
mv "$dir/copy" "$dir/data/peer-1"
peer_five 1
wait_for "an alarm about the old copy" grep -rq 'node 1 has an old copy of its record' "$dir/log"
node_kill peer-1
rm -r "$dir/data/peer-1" "$dir/peer-1.out"
peer_five 1
wait_for "peer 1 to take part with a new record" takes_part 1
