#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# run.sh TEST...: runs tests side by side. make check calls it, from the top of the build
# tree. A test is a program of the build tree or a script (.sh, .py) of the source tree. It
# passes with exit status 0 and is skipped with 77; its output is kept in TEST.log. A test that
# skips only a part prints a line "SKIPPED: reason", which is shown below its verdict.
#
# Most tests wait for processes and timers. So a test starts whenever the processors have
# been idle for a part of the last half second, up to TEST_JOBS at once; with less idle time
# there is one test for each processor. The tests in TEST_ALONE run afterwards, one at a
# time. VERBOSE shows the whole output of a test that fails.
set -eu
: "${JSL_SRC:?the top of the source tree}" "${JSL_BUILD:?the top of the build tree}"
cd "$JSL_BUILD"
processors=$(nproc)
at_once=${TEST_JOBS:-$((5 * processors))}
IDLE_PERCENT=15 # of all processors
JUDGED_TICKS=10 # of 10 ms
LIMIT_S=1800 # ends a test that hangs
SLOWEST=10
results=$JSL_BUILD/tests/results # a line for each test: verdict, seconds, CPU seconds, name

# run_test TEST: runs the test. Writes its output to TEST.log, and its exit status and times to
# TEST.end.
run_test() {
	local program=./$1 log=$1.log rc=0 TIMEFORMAT='%R %U %S'
	case $1 in *.sh | *.py) program=$JSL_SRC/$1 ;; esac
	{ time "$program" >"$log" 2>&1 </dev/null || rc=$?; } 2>"$1.times"
	# If a signal has ended the test, the shell says so before the times.
	echo "$rc $(tail -n 1 "$1.times")" >"$1.end"
	rm "$1.times"
}
export -f run_test
export JSL_SRC

# reason TEST: prints the lines of the log that say why the test failed.
reason() {
	local found
	found=$(grep -m 3 -aE \
		'^(FAILED|FAIL|ERROR)\b|:[0-9]+:[FE]:|^==[0-9]+==ERROR|runtime error' \
		"$1.log") || found=$(tail -n 3 "$1.log")
	printf '%s\n' "${found:-it printed nothing}" | cut -c 1-300
}

# ended TEST SECONDS: prints the verdict on the test, and adds it to the results.
ended() {
	local rc=none wall=0 user=0 sys=0 verdict text=''
	if [ -f "$1.end" ]; then read -r rc wall user sys <"$1.end"; fi
	rm -f "$1.end" "$1.times"
	case $rc in
	0) verdict=PASS ;;
	77) verdict=SKIP text=$(grep -a -m 1 '^SKIPPED: ' "$1.log" || tail -n 1 "$1.log") ;;
	none) verdict=FAIL text="it was killed after $2 s; the limit is $LIMIT_S s" wall=$2 ;;
	*) verdict=FAIL text="exit status $rc" ;;
	esac
	echo "$verdict $wall $(awk "BEGIN { print $user + $sys }") $1" >>"$results"
	echo "$verdict: $1${text:+ ($text)}"
	[ $verdict != PASS ] || sed -n "s|^SKIPPED: .*|    a part of $1: &|p" "$1.log" | uniq
	[ $verdict = FAIL ] || return 0
	if [ -n "${VERBOSE:-}" ]; then
		echo "--- $1.log"
		cat "$1.log"
		echo "---"
	fi
	{
		echo "FAIL: $1 ($text)"
		reason "$1" | sed 's/^/    /'
		echo "    again: make -C $JSL_BUILD check TESTS=$1"
	} >>"$results.failed"
}

declare -A running=() began=() # names and times, by pid
trap 'kill "${!running[@]}" 2>/dev/null; wait; exit 130' INT TERM HUP

# next [SECONDS]: waits for the end of a test, but not longer than this time. wait does not report
# a job that a signal has ended earlier, so this looks at all of them. One timer runs at a time.
timer=''
next() {
	local pid
	if [ $# = 1 ] && ! kill -0 "$timer" 2>/dev/null; then
		sleep "$1" &
		timer=$!
	fi
	wait -n || true
	for pid in "${!running[@]}"; do
		! kill -0 "$pid" 2>/dev/null || continue
		ended "${running[$pid]}" $((SECONDS - began[$pid]))
		unset "running[$pid]"
	done
}

# are_idle: the processors have been idle for IDLE_PERCENT of the time since the last call. A time
# of less than JUDGED_TICKS says nothing. Sets ticks and idle_ticks.
ticks=0 idle_ticks=0
are_idle() {
	local before=$ticks idle_before=$idle_ticks user nice system idle rest
	read -r _ user nice system idle rest </proc/stat
	idle_ticks=$idle
	ticks=$((user + nice + system + idle + ${rest// /+}))
	[ $((ticks - before)) -ge $((JUDGED_TICKS * processors)) ] &&
		[ $((100 * (idle_ticks - idle_before))) -ge $((IDLE_PERCENT * (ticks - before))) ]
}

# make_room N: waits until another test may start. At most N run at once.
make_room() {
	while [ ${#running[@]} -ge "$1" ]; do next; done
	are_idle || true
	while [ ${#running[@]} -ge "$processors" ]; do
		next 0.5
		! are_idle || break
	done
}

# run_all N TEST...: runs these tests, at most N at once.
run_all() {
	local n=$1 test
	shift
	for test; do
		make_room "$n"
		mkdir -p "${test%/*}"
		rm -f "$test.end"
		# shellcheck disable=SC2016
		timeout -k 10 $LIMIT_S bash -c 'run_test "$1"' run "$test" &
		running[$!]=$test began[$!]=$SECONDS
	done
	while [ ${#running[@]} -gt 0 ]; do next; done
}

mkdir -p tests
: >"$results"
: >"$results.failed"
beside=() alone=()
for test; do
	case " ${TEST_ALONE:-} " in
	*" $test "*) alone+=("$test") ;;
	*) beside+=("$test") ;;
	esac
done
run_all "$at_once" "${beside[@]}"
run_all 1 "${alone[@]}"

echo "The slowest tests, their time and their CPU time in seconds:"
sort -k 2,2 -nr "$results" | head -n $SLOWEST | awk '{ printf "%8.1f %7.1f  %s\n", $2, $3, $4 }'
awk -v wall=$SECONDS '{ n[$1]++; cpu += $3 }
END {
	printf "%d passed, %d failed, %d skipped, in %d s with %d s of CPU time\n",
		n["PASS"], n["FAIL"], n["SKIP"], wall, cpu
}' "$results"
cat "$results.failed"
[ ! -s "$results.failed" ]
