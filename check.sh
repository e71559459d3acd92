#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# The test command; see usage() and doc/internals/testing.md. The last line has the totals.
set -eu
cd "$(dirname "$0")"
. tests/lib/build.sh
. tests/lib/parts.sh

# The parts of each mode, the cheap ones first. The test command without options is the part plain,
# whose tests a release runs in distcheck.
CI_PARTS='style plain abi analyze sanitize system'
FULL_PARTS='style plain abi dist analyze sanitize system long apps valgrind coverage'
RELEASE_PARTS='style dist abi analyze distcheck packages sanitize system valgrind long apps mutants'
RELEASE_PARTS+=' platforms'
# A skipped check fails these parts in CI. The others have tests that a container cannot run.
CI_STRICT_PARTS='style abi analyze system'
# A third of clang's default, which halves the time of clang-tidy. The other modes use the default.
CI_ANALYZER_NODES=75000
# A part fails if it takes longer.
CI_PART_MINUTES=35
PART_MINUTES=360

usage() {
	cat <<'END'
usage: ./check.sh                      build with gcc, run make check
       ./check.sh PATTERN...           the matching tests of any tier
       ./check.sh --sanitize PATTERN...
                                       the same with ASan and UBSan
       ./check.sh --failed             the tests that have not passed since they failed
       ./check.sh --list [PATTERN...]  print tests with their tags and +needs
       ./check.sh --full [PART...]     all parts, or these parts only
       ./check.sh --ci [PART...]       what CI runs: style, plain, abi, analyze, sanitize and
                                       system; a part fails if it takes more than 35 minutes
       ./check.sh --minutes N          the same with a limit of N minutes for each part
       ./check.sh --release [--resume] [PART...]
                                       all checks of a release, or these parts only, as root;
                                       a skipped check is a failure. --resume leaves out the
                                       parts that have passed on the same source tree

A PATTERN is a part of a test's path, which may contain * and ?, or tag:TAG.
On Debian, the packages that are missing get installed. The parts:
  style      the format, shellcheck, Doxygen, Python, JavaScript, Checkstyle
  plain      make check
  abi        the library's interface beside that of the previous version
  analyze    cppcheck and clang-tidy
  lint       style and analyze
  sanitize   unit tests, simulators and cluster tests, built by clang with ASan and UBSan
  system     CI's tests without sanitizers: upgrades, real applications, the web console
  long-NAME  one shard of the long tests (doc/internals/testing.md)
  long       all shards
  apps       frameworks and libraries from Maven Central behave as with plain java
  dist       two tarballs have the same bytes, and all files
  valgrind   unit tests and simulators under memcheck
  coverage   which lines the tests run (only --full)
  distcheck  the tarball builds, passes make check and installs (only --release)
  packages   Debian packages: build, lintian, installation, upgrade (only --release)
  mutants    the tests notice the removal of each safety rule (only --release)
  platforms  the packages on Debian's kernels and on arm64, in QEMU (only --release)
END
}

refuse() {
	echo "$0: $*" >&2
	exit 2
}

# failed PART: notes that the part failed, with the reasons from the standard input.
failed() {
	echo "FAIL $1" >>build/results
	{
		echo "FAIL: $1"
		sed 's/^/    /'
		echo "    again: ./check.sh ${again:-$mode $1}"
	} >>build/failed
}

# skipped LOG: prints the skipped checks that a release needs.
skipped() {
	grep -aE '^(SKIP|skipped):|SKIPPED:' "$1" | grep -avFf <(grep '^[^#]' tools/release/skips.txt)
}

# is_strict PART: a skipped check fails this part.
is_strict() {
	[ "$mode" = --release ] || [[ $mode = --ci && " $CI_STRICT_PARTS " = *" $1 "* ]]
}

# limited LOG COMMAND...: runs the command within the time limit. timeout has a process group of
# its own, which Ctrl-C does not reach, so the trap passes the signal on.
limited() {
	local rc=0 tee
	exec 3> >(tee -i "$1")
	tee=$!
	timeout -k 30 "${minutes}m" "${@:2}" >&3 2>&3 3>&- &
	exec 3>&-
	trap 'kill $!; wait $! $tee || :; exit 130' HUP INT TERM
	wait $! || rc=$?
	trap - HUP INT TERM
	wait $tee
	return $rc
}

# run PART [PATTERN...]: runs the part, notes the result, and sets verdict.
run() {
	local rc=0 start=$SECONDS log=build/$1.log results skips
	results=$(tree_of "$1")/tests/results
	rm -f "$results"*
	echo "== $1"
	limited "$log" ./check.sh --part "$@" || rc=$?
	echo "== $1: $((SECONDS - start)) s"
	if [ -f "$results" ]; then
		cat "$results" >>build/results
		cat "$results.failed" >>build/failed
	fi
	verdict=FAILED
	if [ "$rc" = 124 ] || [ "$rc" = 137 ]; then
		failed "$1" <<<"it was killed after $((SECONDS - start)) s; the limit is $minutes minutes"
	elif [ "$rc" != 0 ]; then
		[ -s "$results.failed" ] ||
			grep -aE 'error:|FAIL|^BAD|\*\*\*|^E: ' "$log" | head -n 5 | failed "$1"
	elif skips=$(skipped "$log") && is_strict "$1"; then
		failed "$1" <<<"$skips"
	elif [ -n "$skips" ] && [ ! -f "$results" ]; then
		verdict=skipped
		echo "SKIP $1" >>build/results
	else
		verdict=ok
		[ -f "$results" ] || echo "PASS $1" >>build/results
	fi
	note_time "$1" $((SECONDS - start)) "$verdict"
}

note_time() { printf '%-15s %5d s  %s\n' "$@" >>build/times; }

# source_state: prints a hash of the system's release and of all sources, committed or not. It
# prints nothing outside a git work tree.
source_state() {
	[ -e .git ] && git ls-files -z --cached --others --exclude-standard >build/sources || return 0
	sort -zu -o build/sources build/sources
	{
		cat /etc/os-release
		xargs -0 stat -c '%a %n' <build/sources
		xargs -0 sha256sum <build/sources
	} 2>/dev/null | sha256sum
}

# run_for_release PART: remembers a success, unless the sources have changed during the run.
run_for_release() {
	local state record=build/passed/$1
	state=$(source_state)
	if $resume && [ -n "$state" ] && [ "$(cat "$record" 2>/dev/null)" = "$state" ]; then
		echo "PASS $1" >>build/results
		note_time "$1" 0 'ok in an earlier run'
		return
	fi
	mkdir -p build/passed
	rm -f "$record"
	run "$1"
	[ "$verdict" != ok ] || [ "$(source_state)" != "$state" ] || echo "$state" >"$record"
}

run_failed() {
	local name tree tests
	for name in plain sanitize; do
		tree=$(tree_of $name)
		[ -d "$tree" ] || continue
		tests=$(cd "$tree" && testrun failing)
		# shellcheck disable=SC2086
		if [ -n "$tests" ]; then
			install_for $name $tests
			run $name $tests
		fi
	done
	[ -s build/times ] || echo "No test has failed in its last run."
}

# expand PART...: replaces the names that stand for several parts.
expand() {
	local name
	for name; do
		case $name in
		lint) printf 'style analyze ' ;;
		long) printf '%s ' "$(testrun shards)" ;;
		*) printf '%s ' "$name" ;;
		esac
	done
}

# choose ALL [PART...]: sets parts to the named ones, or to all.
choose() {
	local name
	# shellcheck disable=SC2086
	all_parts=$(expand $1)
	parts=$(expand "${@:2}")
	for name in $parts; do
		[[ " $all_parts" = *" $name "* ]] ||
			refuse "there is no part '$name'; the parts are: $all_parts"
	done
	parts=${parts:-$all_parts}
}

case ${1:-} in
--help)
	usage
	exit
	;;
--part)
	VERBOSE=1 part "${@:2}"
	exit
	;;
--list)
	testrun list "${@:2}"
	exit
	;;
esac

command -v python3 >/dev/null || install_missing
parts=plain minutes=$PART_MINUTES mode=--full resume=false patterns=() again=
case ${1:-} in
--full) choose "$FULL_PARTS" "${@:2}" ;;
--ci)
	mode=$1 minutes=$CI_PART_MINUTES
	choose "$CI_PARTS" "${@:2}"
	;;
--release)
	mode=$1 named=()
	for word in "${@:2}"; do
		if [ "$word" = --resume ]; then resume=true; else named+=("$word"); fi
	done
	choose "$RELEASE_PARTS" "${named[@]}"
	[ "$(id -u)" = 0 ] || refuse "--release needs root, for network namespaces and a clean Debian"
	;;
--minutes)
	mode=--ci minutes=${2:-} parts=$CI_PARTS
	[[ $minutes =~ ^[0-9]*\.?[0-9]+$ && $minutes = *[1-9]* ]] ||
		refuse "--minutes needs a positive number, not '$minutes'"
	;;
--failed)
	[ $# = 1 ] || refuse "--failed takes no arguments"
	mode=$1 again=$1
	;;
--sanitize) parts=sanitize patterns=("${@:2}") again=${*@Q} ;;
-*)
	usage >&2
	exit 2
	;;
*) patterns=("$@") again=${*@Q} ;; # also without arguments
esac
# A wrong tag or pattern is reported before anything is built.
testrun list "${patterns[@]}" >/dev/null

mkdir -p build
: >build/results
: >build/failed
: >build/times
export CHECK_MODE=$mode
if [ "$mode" = --ci ]; then
	export CI=true # a test that lacks a package then fails
	export ANALYZER_NODES=$CI_ANALYZER_NODES
fi
# An installation can upgrade system headers, which would outdate what earlier parts have cached.
install_missing
for name in $parts; do install_for "$name" "${patterns[@]}"; done
use_compiler_cache
case $mode in
--failed) run_failed ;;
--release) for name in $parts; do run_for_release "$name"; done ;;
*) for name in $parts; do run "$name" "${patterns[@]}"; done ;;
esac

if [ "$parts" != plain ]; then
	note_time total $SECONDS ''
	cat build/times
fi
if [ "$mode" = --release ] && [ "$parts" != "$all_parts" ]; then
	echo "A release needs all parts: $RELEASE_PARTS"
fi
cat build/failed
awk '{ n[$1]++ }
END { printf "%d passed, %d failed, %d skipped\n", n["PASS"], n["FAIL"], n["SKIP"] }' build/results
[ ! -s build/failed ]
