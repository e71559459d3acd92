#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# Every test belongs to make check, make check-long or make lint, so that CI or the checks of a
# release run it. make passes those lists in TEST_LISTED.
. "$(dirname "$0")/tree.sh"

[ -n "${TEST_LISTED:-}" ] || skip "this test needs make check"
echo "$TEST_LISTED" | tr -s ' \t' '\n' >"$tmp/listed"
# These scripts serve other tests, or have a make target of their own.
cat >>"$tmp/listed" <<'END'
tests/apps/compatibility.py
tests/fuzz/run.sh
tests/integration/cluster.sh
tests/integration/needs.sh
tests/integration/outside/postgres.sh
tests/integration/page/screenshots.sh
tests/integration/page/startup.sh
tests/kubernetes/images.sh
tests/kubernetes/init.sh
tests/kubernetes/real_pods.py
tests/lib/link.sh
tests/lib/run.sh
tests/sim/mutants.sh
END

{
	find tests examples tools/tree -name '*.sh' -perm -u+x
	find tests -name '*.py' -perm -u+x
	find tests -name 'test_*.c' -o -name 'fuzz_*.c' | sed 's/\.c$//'
} >"$tmp/tests"
grep -vxFf "$tmp/listed" "$tmp/tests" |
	sed 's/$/: nothing runs this test; add it to a list in its Makefile.inc/' >>"$tmp/bad"
finish "$(wc -l <"$tmp/tests") tests and scripts are listed"
