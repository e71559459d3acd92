#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
"""The declarations of tests, and the selection of tests and of mutants."""

import unittest

from fixture import SOURCE
from scratch_tree import ScratchTree


class Tests(ScratchTree):
    def test_patterns_and_tags_select(self) -> None:
        self.script("streams", "# test-needs: tests/test_a", "ci plain")
        self.script("helper", "", "none")
        self.write("tests/test_a.c", "")
        self.write("tests/test_ab.c", "/* test-tags: ci */\n")
        for arguments, names in {
                "": "streams.sh test_a test_ab", "test_a": "test_a test_ab", "st*ms": "streams.sh",
                "tests/test_a.c": "test_a", "tag:check": "test_a", "tag:ci,-plain": "test_ab",
                "tag:ci --without test_": "streams.sh"}.items():
            lines = self.runner(0, "", "list", *arguments.split()).splitlines()
            self.assertEqual([f"tests/{name}" for name in names.split()],
                             [line.split()[0] for line in lines])
        self.runner(0, "^tests/test_a$", "programs", "streams")

    def test_a_wrong_selection_runs_nothing(self) -> None:
        self.script("one", "touch ran")
        self.runner(2, "no test matches 'two'", "run", "one", "two")
        self.runner(2, "no test matches ''", "run", "")
        self.runner(2, "unknown tag 'slow'", "run", "tag:check,-slow")
        self.assertFalse((self.top / "ran").exists())

    def test_a_wrong_declaration_is_an_error(self) -> None:
        for tags, line, message in [
                ("check slow", "", "unknown tag 'slow'"), ("alone", "", "nothing runs this test"),
                ("", "", "nothing runs this test"), ("ci", "# test-needs: tea", "unknown need"),
                ("ci", "# test-tag: alone", "unknown declaration")]:
            self.script("one", line, tags)
            self.runner(2, f"tests/one.sh: {message}", "list")
        self.script("one", "").chmod(0o644)
        self.runner(2, "must be executable", "list")

    def test_a_missing_package_skips_a_test_except_in_ci(self) -> None:
        self.script("one", "# test-needs: spin")
        self.runner(0, "^spin$", "packages", PATH="/none")
        self.runner(0, "SKIP: .*not installed: spin", "run", PATH="/none")
        self.runner(1, "FAIL: .*not installed: spin", "run", PATH="/none", CI="true")

    def test_a_failure_is_remembered_until_the_test_passes(self) -> None:
        self.script("good", "")
        self.script("bad", "test -e fixed")
        self.runner(1, "1 passed, 1 failed", "run")
        self.runner(0, "1 passed, 0 failed", "run", "good")
        self.runner(0, "^tests/bad.sh$", "failing")
        self.write("fixed", "")
        next(self.cache.glob("durations/*")).write_bytes(b"\xff damaged")
        self.runner(0, "2 passed", "run")
        self.runner(0, "^$", "failing")


class Mutants(ScratchTree):
    def mutants(self, status: int, pattern: str, name: str, suite: str, limit_s: int = 600) -> None:
        self.write("suite", f"#!/bin/sh\n{suite}\n")
        compiler = self.write("cc", '#!/bin/sh\nuntil [ "$1" = -o ]; do shift; done; cp suite "$2"')
        self.expect(status, pattern, SOURCE / "tests/sim/mutants.sh", name, CC=str(compiler),
                    JSL_SRC=str(SOURCE), MUTANT_LIMIT_S=str(limit_s))

    def test_a_mistyped_rule_is_an_error(self) -> None:
        self.mutants(2, "no rule or simulator 'TYPO'", "TYPO", "exit 1")

    def test_only_a_failure_catches_a_mutant(self) -> None:
        self.mutants(0, "\nok ", "Q15_OLD", "exit 1")
        self.mutants(1, "\nBAD .*timed out", "Q15_OLD", "exec tail -f /dev/null", limit_s=1)


unittest.main()
