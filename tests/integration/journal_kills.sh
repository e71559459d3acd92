#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# Voters that append to a journal all the time are killed, stopped and started again. Now and then
# all are killed at once, and now and then one loses its directory. Afterwards all must have the
# same entries in the same order, and every entry that was answered.
# `journal_kills.sh --seconds N --voters N --seed N` runs longer.
set -eu

seconds=20 voters=3 seed=$RANDOM
while [ $# -gt 1 ]; do
	case $1 in
	--seconds) seconds=$2 ;;
	--voters) voters=$2 ;;
	--seed) seed=$2 ;;
	esac
	shift 2
done
. "$(dirname "$0")/journal_cluster.sh"
echo "seed $seed"
RANDOM=$seed

# has_own I N: voter I has answered more than N entries.
own() { wc -l <"$dir/answered-$1"; }
has_own() { [ "$(own "$1")" -gt "$2" ]; }
# has_whole I N: voter I has stored all that it lacked more than N times.
whole() { grep -c "has stored all entries" "$dir/$1.out" || true; }
has_whole() { [ "$(whole "$1")" -gt "$2" ]; }

for i in $(seq "$voters"); do start "$i"; done
wait_for "the first entry" has_answers 0
end=$((SECONDS + seconds)) kills=0 lost=0
while [ $SECONDS -lt $end ]; do
	i=$((RANDOM % voters + 1))
	case $((RANDOM % 12)) in
	0) for k in $(seq "$voters"); do stop "$k"; kills=$((kills + 1)); done ;;
	1)
		# Only one voter at a time may lack entries: the others must have more first.
		for k in $(seq "$voters"); do start "$k"; done
		more_answers 200
		stop "$i"
		rm -rf "$dir/peer-$i"
		times=$(whole "$i")
		start "$i"
		before=$(own "$i")
		wait_for "entries after a loss" has_own "$i" $((before + 200))
		wait_for "a lost disk to be whole again" has_whole "$i" "$times"
		lost=$((lost + 1))
		;;
	2 | 3)
		if [ -n "${pids[$i]:-}" ]; then
			kill -STOP "${pids[$i]}"
			sleep "0.$((RANDOM % 9 + 1))"
			kill -CONT "${pids[$i]}"
		fi
		;;
	*) stop "$i"; kills=$((kills + 1)) ;;
	esac
	sleep "0.$((RANDOM % 5))"
	for k in $(seq "$voters"); do [ $((RANDOM % 3)) = 0 ] || start "$k"; done
done
for k in $(seq "$voters"); do start "$k"; done
# shellcheck disable=SC2046
entries=$(check_entries $(seq "$voters")) || { echo "$entries"; exit 1; }
echo "ok: $entries, $kills kills, $lost lost disks"
