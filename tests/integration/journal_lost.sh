#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# The disks of two of three voters have lost entries. What was answered may be gone, so the journal
# stays shut and the voters say why. One of the two is started with the loss accepted: then the others
# have enough, and here nothing that was answered is missing.
voters=3
. "$(dirname "$0")/journal_cluster.sh"

for i in 1 2 3; do start $i; done
more_answers 300
touch "$dir/stop"
wait_for "the same state everywhere" same_state 1 2 3
stop_all
rm "$dir/stop" "$dir"/state-*
# A byte of one of the first entries is another one now.
for i in 2 3; do
	file=$(echo "$dir/peer-$i"/journal-*)
	printf '#' | dd of="$file" bs=1 seek=700 conv=notrunc status=none
done

before=$(answers)
for i in 1 2 3; do start $i; done
wait_for "the reason" grep -q 'stays shut: 2 of 3 voters may lack entries' "$dir"/{1,2,3}.out
[ "$(answers)" = "$before" ] || fail "entries were answered"
stop 2
ACCEPT_LOSS=yes start 2
more_answers 300
grep -q 'its loss was accepted' "$dir/2.out" || fail "voter 2 did not say so"
check_entries 1 2 3
