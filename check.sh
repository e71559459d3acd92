#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# The test command; usage() below says what it does. The last line has the totals.
set -eu
cd "$(dirname "$0")"
. tests/lib/build.sh

# The parts of --full, in the order of their use for the minutes that they take.
PARTS='lint sanitize long abi dist valgrind coverage'
# The parts of --release. distcheck runs make check, so plain is not among them.
RELEASE_PARTS='dist abi lint distcheck packages sanitize valgrind long'

usage() {
	cat <<'END'
usage: ./check.sh                      build with gcc, run make check
       ./check.sh --full [PART...]     that and all further parts, or these parts only
       ./check.sh --minutes N          that and as many further parts as fit into N minutes
       ./check.sh --release [PART...]  all checks of a release, or these parts only, as root;
                                       a skipped check is a failure (doc/releasing.md)

On Debian it installs the packages that are missing. The parts:
  lint       cppcheck, clang-tidy, shellcheck, Doxygen, the format, Python, JavaScript
  sanitize   make check, built by clang with ASan and UBSan
  long       models, upgrade, load with faults, control groups of version 2, OpenAPI,
             the web page in Chromium
  abi        the library's interface beside that of the previous version
  dist       two tarballs have the same bytes, and all files
  valgrind   unit tests and simulators under memcheck
  coverage   which lines the tests run (only --full)
  distcheck  the tarball builds, passes make check and installs (only --release)
  packages   Debian packages: build, lintian, installation, upgrade (only --release)
END
}

# packages PART: prints the packages that only this part needs.
packages() {
	case $1 in
	lint) echo clang-format-19 clang-tidy cppcheck doxygen flake8 libgearman-dev librabbitmq-dev libzookeeper-mt-dev mypy shellcheck "$(command -v npm >/dev/null || echo npm)" ;;
	sanitize) echo clang libclang-rt-dev ;;
	long)
		echo awscli btrfs-progs chromium e2fsprogs fonts-dejavu-core git iproute2 libh2-java
		echo libjackson2-databind-java libtomcat10-embed-java python3-boto3 spin strace
		echo libhikaricp-java libpostgresql-jdbc-java postgresql
		echo junit5 libjakarta-annotation-api-java user-mode-linux
		command -v npm >/dev/null || echo npm
		;;
	abi) echo abigail-tools git ;;
	valgrind) echo valgrind ;;
	coverage) echo lcov ;;
	distcheck) echo libfontconfig1 libharfbuzz0b ;;
	packages) echo lintian ;;
	esac
}

build_tests() {
	# Optimizing the other tests takes longer than it saves.
	make -s -C build/plain -j"$(nproc)" simulators
	make -s -C build/plain -j"$(nproc)" check TESTS= CFLAGS='-g -O0'
}

# part NAME: returns 0 if it passed.
part() {
	# shellcheck disable=SC2046
	install_extra $(packages "$1")
	unpack_nginx
	case $1 in
	plain)
		build build/plain --enable-werror
		build_tests
		make -s -C build/plain check
		;;
	sanitize)
		build build/sanitize --enable-werror --enable-sanitize=address,undefined CC=clang
		make -s -C build/sanitize -j"$(nproc)" check TESTS=
		make -s -C build/sanitize check
		;;
	long)
		build_tests
		make -s -C build/plain check-long
		;;
	valgrind)
		build_tests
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

# run PART [SECONDS]: notes how it went; a part that needs more time than that is left out.
run() {
	local rc start=$SECONDS tree=build/plain log=build/$1.log verdict=FAILED skips
	[ "$1" != sanitize ] || tree=build/sanitize
	rm -f $tree/tests/results*
	echo "== $1"
	timeout -k 30 "${2:-86400}" "$0" --part "$1" 2>&1 | tee "$log"
	rc=${PIPESTATUS[0]}
	echo "== $1: $((SECONDS - start)) s"
	if [ -f $tree/tests/results ]; then
		cat $tree/tests/results >>build/results
		cat $tree/tests/results.failed >>build/failed
	fi
	if [ $# = 2 ] && { [ "$rc" = 124 ] || [ "$rc" = 137 ]; }; then
		left_out="$left_out $1" verdict='left out'
	elif [ "$rc" != 0 ]; then
		[ -s $tree/tests/results.failed ] ||
			grep -aE 'error:|FAIL|\*\*\*|^E: ' "$log" | head -n 5 | failed "$1"
	elif [ "$mode" = --release ] && skips=$(skipped "$log"); then
		failed "$1" <<<"$skips"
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

parts='' minutes='' mode=--full
case ${1:-} in
'') ;;
--part)
	VERBOSE=1
	export VERBOSE
	part "$2"
	exit
	;;
--full) choose "plain $PARTS" "${@:2}" ;;
--release)
	mode=$1
	choose "$RELEASE_PARTS" "${@:2}"
	[ "$(id -u)" = 0 ] || {
		echo "$0: --release needs root, for network namespaces and a clean Debian" >&2
		exit 2
	}
	;;
--minutes) minutes=${2:?minutes} parts=$PARTS ;;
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
left_out=''
install_missing
case " $parts " in
*' plain '*) ;;
*) if [ -z "$parts" ] || [ -n "$minutes" ]; then run plain; else build build/plain --enable-werror; fi ;;
esac
[ "$mode" != --release ] || printf '%-10s %5d s  ok\n' build $SECONDS >>build/times
for name in $parts; do
	left=$((minutes * 60 - SECONDS))
	if [ -n "$minutes" ] && [ $left -lt 60 ]; then
		left_out="$left_out $name"
	elif [ -n "$minutes" ]; then
		run "$name" $left
	else
		run "$name"
	fi
done

if [ "$mode" = --release ]; then
	cat build/times
	printf '%-10s %5d s\n' total $SECONDS
	[ "$parts" = "$RELEASE_PARTS" ] || echo "A release needs all parts: $RELEASE_PARTS"
fi
[ -z "$left_out" ] || echo "There was no time for:$left_out. To run them: ./check.sh --full$left_out"
cat build/failed
awk '{ n[$1]++ }
END { printf "%d passed, %d failed, %d skipped\n", n["PASS"], n["FAIL"], n["SKIP"] }' build/results
[ ! -s build/failed ]
