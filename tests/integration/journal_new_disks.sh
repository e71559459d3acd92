#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# Two of three voters have new disks, so they look like a new cluster. Nothing that the third one has
# is lost without a word: the journal stays shut until a person accepts the loss, and every
# voter is there (L30). A voter that is gone needs an empty successor, and its old disk then stops.
voters=3
. "$(dirname "$0")/journal_cluster.sh"

# lose_two: all stop, and two of them lose their disks.
lose_two() {
	touch "$dir/stop"
	wait_for "the same state everywhere" same_state 1 2 3
	stop_all
	rm -rf "$dir/stop" "$dir"/state-* "$dir"/*.out "$dir"/peer-{2,3}
}
is_shut() { cat "$dir"/*.out | grep -q "stays shut: 2 of 3 voters may lack entries"; }
# refuses: the running voters say why they answer no appends.
refuses() {
	local before
	before=$(answers)
	rm -f "$dir"/*.out
	for i; do
		stop "$i"
		start "$i"
	done
	wait_for "the reason" is_shut
	[ "$(answers)" = "$before" ] || fail "entries were answered"
}
accept() {
	stop "$1"
	ACCEPT_LOSS=yes start "$1"
}

for i in 1 2 3; do start $i; done
more_answers 300

lose_two
refuses 2 3
refuses 1 2 3
accept 2 # with the entries of voter 1, there is a majority
more_answers 300
check_entries 1 2 3

lose_two
before=$(answers)
accept 2
accept 3
waits_for_first() { cat "$dir"/[23].out | grep -qE 'Missing( voters)?: 1\b'; }
wait_for "the successors to name voter 1" waits_for_first
[ "$(answers)" = "$before" ] || fail "entries were answered without voter 1"
start 1
more_answers 300
check_entries 1 2 3

# Voter 1 is gone, too. The journal begins anew once it has a successor.
lose_two
mv "$dir/peer-1" "$dir/lost"
rm "$dir"/answered-*
for i in 1 2 3; do accept $i; done
more_answers 300
check_entries 1 2 3

stop 1
rm -r "$dir/peer-1" "$dir/stop" "$dir"/state-*
mv "$dir/lost" "$dir/peer-1"
start 1
wait_for "the old disk to stop" grep -q '^fatal: .*keeps its files' "$dir/1.out"
reap 1
[ "$exit_status" = 1 ] || fail "the voter with the old disk has the exit status $exit_status"
rm "$dir/1.out"
more_answers 100
check_entries 2 3
