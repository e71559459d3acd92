#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# CI and ./check.sh --release pass only if every check has run and passed. A copy of the script runs
# here with a make that builds nothing.
. "$(dirname "$0")/../tree/tree.sh"

mkdir -p "$tmp/tests/lib" "$tmp/tools/release" "$tmp/bin" "$tmp/build/plain"
cp check.sh "$tmp"
cp tests/lib/run.sh "$tmp/tests/lib"
cp tools/release/skips.txt "$tmp/tools/release"
cd "$tmp" || exit 1
printf '%s() { :; }\n' install_missing install_extra unpack_proxies build >tests/lib/build.sh
export PATH="$tmp/bin:$PATH" JSL_SRC="$tmp" JSL_BUILD="$tmp/build/plain"

# script FILE TEXT
script() {
	printf '#!/bin/sh\n%s\n' "$2" >"$1"
	chmod +x "$1"
}

# expect STATUS LINE ARGUMENT...: check.sh exits with this status, and prints this line.
expect() {
	status=$1 line=$2 rc=0
	shift 2
	./check.sh "$@" >out 2>&1 || rc=$?
	if [ $rc != "$status" ] || ! grep -q "$line" out; then
		echo "check.sh $*: expected status $status and '$line', got $rc: $(cat out)" >>bad
	fi
}

script bin/id 'echo 1000'
expect 2 'needs root' --release
script bin/id 'echo 0'
script bin/lintian :
script bin/make :
expect 0 '^packages  *[0-9]* s  ok' --release
expect 0 '^A release needs all parts' --release abi
expect 2 'there is no part' --release api

for make in 'exit 1' 'exit 137' 'echo skipped: no doxygen' 'echo SKIPPED: no abidiff >&2'; do
	script bin/make "$make"
	expect 1 '^abi .*FAILED' --release abi
done
expect 0 '^0 passed, 0 failed, 1 skipped' --full abi
expect 1 '^lint .*FAILED' --ci lint

# shellcheck disable=SC2016
script bin/make 'echo "made $4"'
expect 0 '^made mutants' --release
expect 0 '^5 passed, 0 failed' --ci
expect 2 'positive number' --minutes 0
for lint in 'exit 1' 'exec tail -f /dev/null'; do
	script bin/make "[ \$4 != lint ] || $lint"
	expect 1 '^lint .*FAILED' --minutes 0.05
	grep -q '^== abi' out || echo "no part runs after a lint that does '$lint'" >>bad
done

script bin/make 'tests/lib/run.sh tests/one.sh'
for test in 'exit 1' 'exit 77' 'echo SKIPPED: no fonts'; do
	script tests/one.sh "$test"
	expect 1 '^distcheck .*FAILED' --release distcheck
done
script tests/one.sh 'echo SKIPPED: a sanitizer needs all of the address space'
expect 0 '^distcheck .*ok' --release distcheck
finish "the verdicts of CI and of a release"
