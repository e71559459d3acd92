#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# All voters of a cluster are replaced one after the other, while they append to their journal. Each
# dies for ever, then a new node takes its place. Then all are killed, and the new voters go on,
# though the configuration names the old ones. Nothing that was answered is missing.
voters=3
. "$(dirname "$0")/journal_cluster.sh"

for i in 1 2 3; do start $i; done
more_answers 100
expect "it is a voter already" 2 "add 1"
expect "it is no voter" 2 "remove 7"
expect "it is no voter" 2 "lead 9"
stop 3
expect "too few of the voters that would stay are alive" 2 "remove 1"

for i in 3 2 1; do
	new=$((i + 3)) alive=$((i == 1 ? 5 : 1))
	stop $i
	rm -rf "$dir/peer-$i"
	start $new
	expect "done" $alive "remove $i"
	expect "done" $new "add $new"
	more_answers 100
	echo "$new instead of $i: $(answers) entries in $SECONDS s"
done

stop_all
for i in 4 5 6; do start $i; done
more_answers 100
expect "done" 4 "lead 5"
stop 5
expect "it does not follow the leader, or has no journal" 4 "lead 5"
start 5
expect "done" 4 "lead 5" # it follows soon
expect "done" 4 "remove 6"
expect "done" 4 "remove 5"
expect "it is the last voter" 4 "remove 4"
expect "done" 4 "add 5"
entries=$(check_entries 4 5) || { echo "$entries"; exit 1; }
echo "ok: $entries"
