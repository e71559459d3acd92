#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# Each safety rule removed in turn (mutants.txt): a simulator must catch it. Prints
# the table, with the seed, or "story" where only one of those finds it; exits 1 if a
# rule can go unnoticed, or the simulators are not quiet with all rules in place.
# `mutants.sh RULE...` runs those rows, and `mutants.sh SIMULATOR` the rows of a simulator.
# Every run first checks that each rule has a row or an explanation; --check does only that.
set -u

. "$(dirname "$0")/build_sim.sh"
out=${JSL_BUILD:-.}/tests/sim/mutants
JOBS=$(nproc)
# A run that exceeds this limit has shown nothing, so its row fails.
LIMIT_S=${MUTANT_LIMIT_S:-600}

# Prints RULE|SIMULATOR|SEEDS|TEXT for each test of each row in the table.
rows() {
	awk -F ' *[|] *' '/^[^#]/ {
		n = split($2, tests, " ")
		for (i = 1; i <= n; i++) {
			split(tests[i], test, ":")
			print $1 "|" test[1] "|" test[2] + 0 "|" $3
		}
	}' "$src/tests/sim/mutants.txt"
}

switches() {
	grep -rhoP --include='*.[ch]' --exclude=rule.h 'JSL_RULE\(\K\w+' "$src/lib" | sort -u
}

# rules | why they have no row
explanations() {
	cat <<'EXPLANATIONS'
R8|R4 is tested at each action, and a lease ends for the voters that granted it
R7 G4 G5 Q9 Q11 S8 W11|they decide about speed or placement, and no invariant depends on them
W33|it needs a real JVM; tests/io/test_runner_capture.c provokes its failures
W35|it needs a real JVM; tests/integration/background provokes its failures
W23|tests/unit/test_sleep_sequence.c explores all of its states
W24|it needs a real kernel; tests/io/test_runner_twin.c provokes its checks
G3 G6 G8 Q10 S21 W18|they define events, metadata and reports, and guard nothing
Q1 Q5 Q12 Q16 L15 L19 L20 L48 S10 S36|they are whole mechanisms, not conditions that a switch could remove
Q8 L34 L39|they are refusals, which their tests provoke directly
L50|it concerns files and callbacks, which tests/io/test_node_recover.c checks on real nodes
O5|it binds drivers: the simulator has flawed models of one, and tests/integration/disks checks the real one
M3 M7|they concern sockets and files, which tests/integration/machines checks on real clusters
S47|it depends on no order of events, and tests/integration/services checks it on a real cluster
W31 W32|they concern HTTP requests, which tests/integration/api sends to a real cluster
L17|it has several bounds, whose sum the simulator of the journal checks after each step (J5)
G7 S35 W4 W6 W7 W12 W13 W17 W19 W21 W22 W27 F5 F6 F7|they concern sockets, files and sandboxes, which no simulator has
V1 V5 V7|they concern records, directories, sizes and moves, which tests/integration/volumes checks on real disks
EXPLANATIONS
}

# Prints the switches of the source and the rules of internals/protocols/ that have neither a row nor
# an explanation. The row of a clause, such as L3_FETCH, counts for the rule of the document.
uncovered_rules() {
	local covered
	covered=$({ rows && explanations; } | cut -d'|' -f1 | tr ' ' '\n')
	switches | grep -vxF "$covered"
	sed -nE 's/^\*\*([A-Z][0-9]+)\b.*/\1/p' "$src"/doc/internals/protocols/*.md |
		grep -vxF "$(cut -d_ -f1 <<<"$covered")"
}

# first_crash SIMULATOR SEEDS: prints the seed, which a simulator that crashes does not name
first_crash() {
	local seed
	for ((seed = 1; seed <= $2; seed++)); do
		"$1" --seed $seed >/dev/null || {
			echo $seed
			return
		}
	done
}

# run_row RULE SIMULATOR SEEDS TEXT: one line of the table; the rule "none" is none
run_row() {
	local exe=$out/$2-$1 log=$out/$2-$1.log caught what='' verdict=ok rc=0 stories_rc=0
	build_mutant "$2" "$1" "$exe" "$out/objects" || {
		echo "BAD $1: $2 does not build"
		return 1
	}
	caught=-
	timeout "$LIMIT_S" "$exe" --seeds "$3" >"$log" 2>&1 || rc=$?
	if [[ $rc = 0 && $2 =~ ^(election|cluster|journal|operator|functions|uploads|volumes)$ ]]; then
		timeout "$LIMIT_S" "$exe" --stories >"$log" 2>&1 || stories_rc=$?
	fi
	if [ $rc = 124 ] || [ $stories_rc = 124 ] || grep -q 'Test timeout expired' "$log"; then
		verdict=BAD what="timed out"
	elif [ $rc -gt 128 ]; then
		caught=$(first_crash "$exe" "$3" 2>/dev/null) what="the simulator ends with signal $((rc - 128))"
	elif [ $rc != 0 ] && [ "$3" = 0 ]; then
		caught=suite what=$(sed -nE 's/^.*:[FE]:([a-z0-9_]+):.*/\1/p' "$log" | head -1)
	elif [ $rc != 0 ]; then
		caught=$(sed -nE 's/.*\bseed ([0-9]+).*/\1/p' "$log" | head -1)
		# The line that names the seed says what failed, after the first colon.
		what=$(sed -nE 's/^.*\bseed [0-9]+[^:]*: //p' "$log" | head -1)
	elif [ $stories_rc != 0 ]; then
		caught=story
		what=$(sed -nE 's/^([a-z_0-9 ]+, [0-9] voters|story [a-z_]+): //p' "$log" | grep -vx ok | head -1)
	fi
	if [ "$1" = none ]; then
		[ "$caught" = - ] || verdict=BAD
		what=${what:-"quiet for $3 seeds"}
	else
		[ "${caught:--}" != - ] || verdict=BAD
		what=${what:-"survives $3 seeds"}
	fi
	printf '%-3s %-16s %-52s %-12s %6s  %s\n' "$verdict" "$1" "$4" "$2" "${caught:-?}" \
		"$what"
	rm -f "$exe"
	[ $verdict = ok ]
}

uncovered=$(uncovered_rules | sort -u | paste -sd' ')
if [ -n "$uncovered" ]; then
	echo "BAD: these rules need a row in mutants.txt or an explanation in $0: $uncovered"
	exit 1
fi
unused=$(rows | cut -d'|' -f1 | grep -vxF -e none -e "$(switches)" | sort -u | paste -sd' ')
if [ -n "$unused" ]; then
	echo "BAD: these rows of mutants.txt have no switch in the source: $unused"
	exit 1
fi
[ "${1:-}" != --check ] || exit 0

# rows_of NAME: prints the rows of this rule or simulator.
rows_of() { rows | awk -F '|' -v name="$1" '$1 == name || $2 == name'; }

for name; do
	[ -n "$(rows_of "$name")" ] || {
		echo "BAD: $0 has no rule or simulator '$name'"
		exit 2
	}
done

rm -rf "$out/objects"
mkdir -p "$out/objects" || exit 1
printf '%-3s %-16s %-52s %-12s %6s  %s\n' "" rule removed simulator seed "what failed"
{
	if [ $# -eq 0 ]; then rows; else
		for name; do rows_of "$name"; done
	fi
} >"$out/rows"
bad=0 n=0
while IFS='|' read -r rule sim seeds text; do
	run_row "$rule" "$sim" "$seeds" "$text" >"$out/row.$n" &
	n=$((n + 1))
	while [ "$(jobs -rp | wc -l)" -ge "$JOBS" ]; do wait -n; done
done <"$out/rows"
wait
for ((i = 0; i < n; i++)); do
	cat "$out/row.$i"
	grep -q '^ok' "$out/row.$i" || bad=1
done
exit $bad
