#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# The examples as a user runs them: three singletons and a watcher. The singleton that acts is
# killed. The next one is paused and resumed, and the one after it is stopped. Each time another
# singleton goes on with a higher token. Two tokens are never in use at once. The watcher reports
# each event.
set -eu
: "${JSL_BUILD:?set by make check}"
# shellcheck source=examples/example.sh
. "$(dirname "$0")/example.sh"

find_ports 3
# shellcheck disable=SC2086
start_singleton() { start "singleton-$1" "$1" "$dir/data" $addresses; }

# acts: prints all actions in the order of their times: MICROSECONDS EPOCH ID.
acts() {
	cat "$dir"/singleton-*.out |
		sed -n 's/^\([0-9]*\) us: node .* acts, token \([0-9]*\)\.\([0-9]*\)$/\1 \2 \3/p' |
		sort -n
}
# newest: prints EPOCH ID of the newest action.
newest() { acts | tail -n 1 | cut -d ' ' -f 2,3; }
epoch() { newest | cut -d ' ' -f 1; }
leader() { newest | cut -d ' ' -f 2; }
acts_now() { [ "$(leader)" = "$1" ]; }
acts_beyond() {
	local now
	now=$(epoch)
	[ "${now:-0}" -gt "$1" ]
}
saw() { grep -qE "^view [0-9]+: node $1" "$dir/watch-1.out"; }
role_of() { sed -n 's/.* us: node [0-9]* was .*, is \(.*\)$/\1/p' "$dir/singleton-$1.out" | tail -n 1; }
follows() { [ "$(role_of "$1")" = FOLLOWING ]; }
takes_part() { follows "$1" || acts_now "$1"; }
lives() { [ "$(grep -c "node $1 .* joined$" "$dir/watch-1.out")" = "$2" ]; }

for i in 1 2 3; do start_singleton $i; done
# shellcheck disable=SC2086
start watch-1 100 singleton $addresses
# The previous version has no such example, see compiled.sh.
if [ -x "$examples/own_loop" ]; then
	# shellcheck disable=SC2086
	start own_loop-1 200 singleton $addresses
fi
wait_for "a singleton to act" acts_beyond 0
for i in 1 2 3; do
	wait_for "$i to take part" takes_part $i
	wait_for "the watcher to see $i" saw "$i .* joined$"
done

# A singleton that is killed cannot tell the others.
read -r first killed <<<"$(newest)"
crash "singleton-$killed"
wait_for "another to act" acts_beyond "$first"
[ "$(leader)" != "$killed" ] || fail "singleton $killed acts after it was killed"
wait_for "the watcher to report $killed" saw "$killed .* failed"
start_singleton "$killed"
wait_for "the watcher to see $killed in a new life" lives "$killed" 2
wait_for "$killed to take part" takes_part "$killed"

# A singleton is paused, and resumed once another one acts. It must not act again with its old
# token.
read -r second paused <<<"$(newest)"
kill -STOP "${pids[singleton-$paused]}"
wait_for "another to act" acts_beyond "$second"
wait_for "the watcher to report $paused" saw "$paused .* (suspected|failed)"
kill -CONT "${pids[singleton-$paused]}"
wait_for "$paused to take part" takes_part "$paused"
wait_for "the watcher to see $paused again" saw "$paused .* recovered$"

# A singleton that is stopped leaves the cluster.
read -r third last <<<"$(newest)"
kill -TERM "${pids[singleton-$last]}"
wait "${pids[singleton-$last]}" || fail "singleton $last: exit $?"
unset "pids[singleton-$last]"
wait_for "another to act" acts_beyond "$third"
wait_for "the watcher to see $last leave" saw "$last .* left$"
if [ -n "${pids[own_loop-1]:-}" ]; then
	wait_for "the other main loop to see the leader" grep -q \
		"^node $(leader) leads epoch" "$dir/own_loop-1.out"
	kill -TERM "${pids[own_loop-1]}"
	wait "${pids[own_loop-1]}" || fail "own_loop: exit $?"
	unset "pids[own_loop-1]"
	wait_for "the watcher to see own_loop leave" saw "200 .* left$"
fi
kill -INT "${pids[watch-1]}"
wait "${pids[watch-1]}" || fail "watch: exit $?"
unset "pids[watch-1]"

# In the order of time, epochs never go down, and each epoch has one owner. So the times of two
# tokens do not overlap.
acts | awk '$2 < epoch { print "token " $2 "." $3 " was used after " epoch; bad = 1 }
	($2 in owner) && owner[$2] != $3 { print "two nodes acted in epoch " $2; bad = 1 }
	{ epoch = $2; owner[$2] = $3; n++ }
	END { print n " actions in " length(owner) " epochs"; exit bad || length(owner) < 4 }' ||
	fail "the times of two tokens overlap, or there were fewer than four tokens"
sed -n 's/^view \([0-9]*\): .*/\1/p' "$dir/watch-1.out" |
	awk 'NR > 1 && $1 != last + 1 { exit 1 } { last = $1 }' || fail "a view number is missing"
echo ok
