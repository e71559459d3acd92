#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# A lock passes on when its holder dies, leaves or is paused, each time with a higher token. It
# stays with a live holder when a voter dies. The paused holder learns that it has lost the lock.
set -eu
. "$(dirname "$0")/example.sh"

[ -z "${JSL_BUILD:-}" ] || export JSL_WRITER=$JSL_BUILD/lib/io/jsl-writer
find_ports 1
address=${addresses# }
holds() { grep -q "^holds printer" "$dir/lock-$1.out"; }
token() { sed -n 's/^holds printer, token //p' "$dir/lock-$1.out"; }
# passes FROM TO
passes() {
	wait_for "the lock at $2" holds "$2"
	[ "$(token "$2")" -gt "$(token "$1")" ] || fail "the token of $2 is not above that of $1"
}

for i in 1 2 3; do start "lock-$i" "$address" "$i" "$dir"; done
start lock-100 "$address" 100 printer
wait_for "the lock at 100" holds 100
start lock-101 "$address" 101 printer
crash lock-3
start lock-110 "$address" 110 scanner
wait_for "another lock" grep -q "^holds scanner" "$dir/lock-110.out"
! holds 101 || fail "two nodes hold the lock"

crash lock-100
passes 100 101

start lock-102 "$address" 102 printer
end_processes TERM lock-101
passes 101 102

start lock-103 "$address" 103 printer
kill -STOP "${pids[lock-102]}"
passes 102 103
kill -CONT "${pids[lock-102]}"
wait_for "the loss at 102" grep -qx "lost printer" "$dir/lock-102.out"
reap lock-102
[ "$exit_status" = 1 ] || fail "the exit status after the loss is $exit_status"
echo "ok: the tokens grew"
