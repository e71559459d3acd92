#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check smoke
# Nodes without a vote add to the counter at the same time, while a voter dies. Each gets a value
# of its own, and the sum survives kill -9 of all voters.
set -eu
. "$(dirname "$0")/example.sh"

[ -z "${JSL_BUILD:-}" ] || export JSL_WRITER=$JSL_BUILD/lib/io/jsl-writer
find_ports 1
address=${addresses# }
start_voters() {
	for i in 1 2 3; do start "counter-$i" "$address" "$i" "$dir"; done
}

start_voters
[ "$("$examples/counter" "$address" 100 +10)" = 10 ] || fail "the first addition"
for id in 101 102 103 104; do start "counter-$id" "$address" "$id" +1; done
crash counter-3
for id in 101 102 103 104; do
	wait "${pids[counter-$id]}" || fail "the addition of $id"
	unset "pids[counter-$id]"
done
[ "$(sort -n "$dir"/counter-10?.out | xargs)" = "11 12 13 14" ] || fail "the new values"

crash counter-1 counter-2
start_voters
[ "$("$examples/counter" "$address" 105 get)" = 14 ] || fail "the value after a restart"
echo "ok: each addition counted once"
