#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# The test command; usage() below says what it does. The last line has the totals.
set -eu
cd "$(dirname "$0")"
. tests/lib/build.sh

# The parts of each mode. The test command without options is the part plain. A release has each
# check of CI: distcheck runs the tests of plain, and long those of system.
CI_PARTS='plain lint sanitize system abi'
FULL_PARTS='lint sanitize long apps abi dist valgrind coverage'
RELEASE_PARTS='dist abi lint distcheck packages sanitize valgrind long apps mutants'
# A skipped check fails these parts in CI. The others have tests that a container cannot run.
CI_STRICT_PARTS='lint system abi'
# A third of clang's default, which halves the time of clang-tidy. The other modes use the default.
CI_ANALYZER_NODES=75000
# A part fails if it takes longer.
CI_PART_MINUTES=35
PART_MINUTES=360

usage() {
	cat <<'END'
usage: ./check.sh                      build with gcc, run make check
       ./check.sh --full [PART...]     that and all further parts, or these parts only
       ./check.sh --ci [PART...]       what CI runs: that, lint, sanitize, system and abi;
                                       a part fails if it takes more than 35 minutes
       ./check.sh --minutes N          the same with a limit of N minutes for each part
       ./check.sh --release [PART...]  all checks of a release, or these parts only, as root;
                                       a skipped check is a failure (doc/internals/releasing.md)

On Debian it installs the packages that are missing. The parts:
  lint       cppcheck, clang-tidy, shellcheck, Doxygen, the format, Python, JavaScript,
             Checkstyle
  sanitize   make check and the tests of isolation, built by clang with ASan and UBSan
  system     a fixed selection of the long tests (only --ci)
  long       models, upgrade, load with faults, control groups of version 2, OpenAPI,
             the web console in Chromium, the quiet soak of real applications
  apps       frameworks and libraries from Maven Central behave as with plain java
  abi        the library's interface beside that of the previous version
  dist       two tarballs have the same bytes, and all files
  valgrind   unit tests and simulators under memcheck
  coverage   which lines the tests run (only --full)
  distcheck  the tarball builds, passes make check and installs (only --release)
  packages   Debian packages: build, lintian, installation, upgrade (only --release)
  mutants    the tests notice the removal of each safety rule (only --release)
END
}

# packages PART: prints the packages that only this part needs.
packages() {
	case $1 in
	lint) echo checkstyle git clang-format-19 clang-tidy cppcheck doxygen flake8 libgearman-dev librabbitmq-dev libzookeeper-mt-dev mypy shellcheck "$(command -v npm >/dev/null || echo npm)" ;;
	sanitize) echo clang libclang-rt-dev ;;
	system)
		echo chromium fonts-dejavu-core git junit5 maven
		command -v npm >/dev/null || echo npm
		;;
	long)
		packages system
		echo awscli btrfs-progs e2fsprogs iproute2 libh2-java
		echo libjackson2-databind-java libtomcat10-embed-java python3-boto3 spin strace
		echo libhikaricp-java libpostgresql-jdbc-java postgresql
		echo libjakarta-annotation-api-java user-mode-linux
		;;
	apps) echo maven postgresql "$(command -v npm >/dev/null || echo npm)" ;;
	abi) echo abigail-tools git ;;
	valgrind) echo valgrind ;;
	coverage) echo lcov ;;
	distcheck) echo libfontconfig1 libharfbuzz0b ;;
	packages) echo lintian ;;
	esac
}

# build_tests DIR: optimizes only the simulators. For other tests, that takes longer than it saves.
build_tests() {
	make -s -C "$1" -j"$(nproc)" simulators
	make -s -C "$1" -j"$(nproc)" check TESTS= CFLAGS='-g -O0'
}

# part NAME: returns 0 if it passed.
part() {
	# shellcheck disable=SC2046
	install_extra $(packages "$1")
	unpack_proxies
	case $1 in
	plain)
		build build/plain --enable-werror
		build_tests build/plain
		make -s -C build/plain check
		;;
	sanitize)
		build build/sanitize --enable-werror --enable-sanitize=address,undefined CC=clang
		build_tests build/sanitize
		make -s -C build/sanitize check-sanitize
		;;
	system | long)
		build_tests build/plain
		make -s -C build/plain "check-$1"
		;;
	valgrind)
		build_tests build/plain
		make -s -C build/plain valgrind
		;;
	distcheck)
		make -s -C build/plain -j"$(nproc)" distcheck DISTCHECK_CONFIGURE_FLAGS='-q --enable-werror'
		;;
	packages)
		DEB_BUILD_OPTIONS='nocheck terse' make -s -C build/plain deb
		lintian --allow-root --fail-on error build/plain/deb/*.changes
		make -s -C build/plain check-deb
		;;
	apps) make -s -C build/plain check-apps ;;
	dist) make -s -C build/plain dist-same ;;
	*) make -s -C build/plain "$1" ;;
	esac
}

# failed PART: notes that the part failed, with the reasons from the standard input.
failed() {
	echo "FAIL $1" >>build/results
	{
		echo "FAIL: $1"
		sed 's/^/    /'
		echo "    again: ./check.sh $mode $1"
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

# run PART: runs the part within the time limit, and notes the result.
run() {
	local rc start=$SECONDS tree=build/plain log=build/$1.log verdict=FAILED skips
	[ "$1" != sanitize ] || tree=build/sanitize
	rm -f $tree/tests/results*
	echo "== $1"
	timeout -k 30 "${minutes}m" "$0" --part "$1" 2>&1 | tee "$log"
	rc=${PIPESTATUS[0]}
	echo "== $1: $((SECONDS - start)) s"
	if [ -f $tree/tests/results ]; then
		cat $tree/tests/results >>build/results
		cat $tree/tests/results.failed >>build/failed
	fi
	if [ "$rc" = 124 ] || [ "$rc" = 137 ]; then
		failed "$1" <<<"it was killed after $((SECONDS - start)) s; the limit is $minutes minutes"
	elif [ "$rc" != 0 ]; then
		[ -s $tree/tests/results.failed ] ||
			grep -aE 'error:|FAIL|\*\*\*|^E: ' "$log" | head -n 5 | failed "$1"
	elif skips=$(skipped "$log") && is_strict "$1"; then
		failed "$1" <<<"$skips"
	elif [ -n "$skips" ] && [ ! -f $tree/tests/results ]; then
		verdict=skipped
		echo "SKIP $1" >>build/results
	else
		verdict=ok
		[ -f $tree/tests/results ] || echo "PASS $1" >>build/results
	fi
	printf '%-10s %5d s  %s\n' "$1" $((SECONDS - start)) "$verdict" >>build/times
}

# choose ALL [PART...]: sets parts to the named ones, or to all.
choose() {
	local all=$1 name
	shift
	for name; do
		[[ " $all " = *" $name "* ]] || {
			echo "$0: there is no part '$name'; the parts are: $all" >&2
			exit 2
		}
	done
	parts=${*:-$all}
}

parts=plain minutes=$PART_MINUTES mode=--full
case ${1:-} in
'') ;;
--part)
	VERBOSE=1
	export VERBOSE
	part "$2"
	exit
	;;
--full) choose "plain $FULL_PARTS" "${@:2}" ;;
--ci)
	mode=$1 minutes=$CI_PART_MINUTES
	choose "$CI_PARTS" "${@:2}"
	;;
--release)
	mode=$1
	choose "$RELEASE_PARTS" "${@:2}"
	[ "$(id -u)" = 0 ] || {
		echo "$0: --release needs root, for network namespaces and a clean Debian" >&2
		exit 2
	}
	;;
--minutes)
	mode=--ci minutes=${2:-} parts=$CI_PARTS
	[[ $minutes =~ ^[0-9]*\.?[0-9]+$ && $minutes = *[1-9]* ]] || {
		echo "$0: --minutes needs a positive number, not '$minutes'" >&2
		exit 2
	}
	;;
--help)
	usage
	exit
	;;
*)
	usage >&2
	exit 2
	;;
esac

mkdir -p build
: >build/results
: >build/failed
: >build/times
if [ "$mode" = --ci ]; then
	export CI=true # a test that lacks a package then fails
	export ANALYZER_NODES=$CI_ANALYZER_NODES
fi
install_missing
if [ "${parts%% *}" != plain ]; then
	build build/plain --enable-werror
	printf '%-10s %5d s  ok\n' build $SECONDS >>build/times
fi
for name in $parts; do run "$name"; done

if [ "$parts" != plain ]; then
	cat build/times
	printf '%-10s %5d s\n' total $SECONDS
fi
if [ "$mode" = --release ] && [ "$parts" != "$RELEASE_PARTS" ]; then
	echo "A release needs all parts: $RELEASE_PARTS"
fi
cat build/failed
awk '{ n[$1]++ }
END { printf "%d passed, %d failed, %d skipped\n", n["PASS"], n["FAIL"], n["SKIP"] }' build/results
[ ! -s build/failed ]
