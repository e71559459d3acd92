#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: git
# CI and ./check.sh --release pass only if every check has run and passed. A copy of the script runs
# here with a make that builds nothing.
. "$(dirname "$0")/../../tools/tree/tree.sh"

mkdir -p "$tmp/tests/lib" "$tmp/tools/release" "$tmp/bin" "$tmp/build/plain"
cp check.sh "$tmp"
cp -r --no-preserve=mode tests/lib/parts.sh tests/lib/content_cache.py tests/lib/fixture \
	tests/lib/testrun "$tmp/tests/lib"
cp tools/release/skips.txt "$tmp/tools/release"
cd "$tmp" || exit 1
printf '%s() { :; }\n' install_missing configure_tree build >tests/lib/build.sh
echo 'install_extra() { echo installs; }' >>tests/lib/build.sh
export PATH="$tmp/bin:$PATH" JSL_SRC="$tmp" JSL_BUILD="$tmp/build/plain" JSL_CACHE="$tmp/build/cache"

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

for tags in check 'check smoke' ci 'ci plain' style long-soak; do
	script "tests/$(echo "$tags" | tr ' ' _).sh" "# test-tags: $tags"
done
script bin/id 'echo 1000'
expect 2 'needs root' --release
script bin/id 'echo 0'
script bin/lintian :
script bin/make :
expect 0 '^packages  *[0-9]* s  ok' --release
expect 0 '^A release needs all parts' --release abi
expect 2 'there is no part' --release api
expect 2 'no test matches' nothing
expect 2 'unknown tag' tag:slow
expect 0 '^long-soak .*ok' --full long

for make in 'exit 1' 'exit 137' 'echo skipped: no doxygen' 'echo SKIPPED: no abidiff >&2'; do
	script bin/make "$make"
	expect 1 '^abi .*FAILED' --release abi
done
expect 0 '^0 passed, 0 failed, 1 skipped' --full abi
expect 1 '^analyze .*FAILED' --ci lint

# shellcheck disable=SC2016
script bin/make 'echo "made $4"'
expect 0 '^made mutants' --release
expect 0 '^6 passed, 0 failed' --ci
! sed -n '/^== /,$p' out | grep -q '^installs' || echo "CI installs between its parts" >>bad
expect 2 'positive number' --minutes 0
for lint in 'exit 1' 'exec tail -f /dev/null'; do
	script bin/make "[ \$4 != style ] || $lint"
	expect 1 '^style .*FAILED' --minutes 0.05
	grep -q '^== abi' out || echo "no part runs after a lint that does '$lint'" >>bad
done

git init -q
printf '%s\n' /bad /bin /build /out >.gitignore
script bin/make "[ \$4 != abi ]"
expect 1 '^dist .* ok$' --release dist abi
script bin/make :
expect 0 '^dist .* ok in an earlier run' --release --resume dist abi
grep -q '^abi .* ok$' out || echo "--resume does not repeat a part that has failed" >>bad
expect 0 '^dist .* ok$' --release dist
expect 0 '^abi .* ok$' --ci abi
echo '# a change' >>tests/ci.sh
expect 0 '^dist .* ok$' --release --resume dist

# one_test COMMAND
one_test() { script tests/one.sh "$(printf '# test-tags: check\n%s' "$1")"; }

script bin/make "case \$* in *distcheck* | *run-tests*one*) cd \$3; python3 -m testrun run one ;; esac"
cat >build/plain/skipping.py <<'END'
import unittest
class Fonts(unittest.TestCase):
    def test_text(self): self.skipTest("no fonts")
    def test_lines(self): pass
END
for test in 'exit 77' 'echo SKIPPED: no fonts' 'python3 -m unittest skipping' 'exit 1'; do
	one_test "$test"
	expect 1 '^distcheck .*FAILED' --release distcheck
done
one_test 'echo SKIPPED: a sanitizer needs all of the address space'
expect 0 '^PASS: tests/one.sh' --failed
expect 0 '^No test has failed' --failed
expect 0 '^distcheck .*ok' --release distcheck
finish "the verdicts of CI and of a release"
