#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# Five peers, of which the leader and another one are cut off from the rest. The other three elect a
# leader. Each side declares the other one failed, and then the cut lasts for 5 s more. With --long
# it lasts for 60 s more, which is longer than dead nodes are listed. After the cut all peers agree
# again within 10 s, and within 10 s more all know that the others are alive, without any help.
. "$(dirname "$0")/netns.sh"

# logged WHAT: each peer on one side has logged WHAT about each peer on the other side.
logged() {
	local i j
	for i in "$old" "$with"; do
		for j in "${rest[@]}"; do
			grep -q "server $i at [^ ]* $1 " "$dir/log/peer-$j.summary.log" || return 1
			grep -q "server $j at [^ ]* $1 " "$dir/log/peer-$i.summary.log" || return 1
		done
	done
}

HOLD_S=5
if [ "${1:-}" = --long ]; then HOLD_S=60; fi
netns_init 5
agreed "first start"
old=$leader
with=$((old % n_peers + 1))
read -r -a rest <<<"$(all_but "$old" | grep -vx "$with" | tr '\n' ' ')"
wait_for "all to know each other" logged joined
t0=$EPOCHREALTIME
net_cut "$old" "$with" -- "${rest[@]}"
net_cut "${rest[@]}" -- "$old" "$with"
wait_for "another leader" agree_on_another "$old" "${rest[@]}"
after "2 of 5 cut off: another leader"
wait_for "each side to declare the other one failed" logged failed
after "  all declared failed"
sleep "$HOLD_S"
net_join
t0=$EPOCHREALTIME
WAIT_S=10
agreed "joined after $HOLD_S s more: all agree"
wait_for "all to know each other alive" logged recovered
after "  all know each other alive"
leaders_check
