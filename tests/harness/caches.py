#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: linters
"""A cache never hides a change of its inputs, and damage to it costs only time."""

import os
import shutil
import sys
import unittest
from pathlib import Path

from fixture import SOURCE
from scratch_tree import ScratchTree


class Builds(ScratchTree):
    def build(self, is_new: bool, key: str = "key", status: int = 0) -> Path:
        output = self.expect(status, "^building" if is_new else "^/", sys.executable, "-m",
                             "content_cache", "name", key, "sh", "-c",
                             f"echo building; echo {key} >file; exit {status}")
        return Path(output.splitlines()[-1], "file")

    def test_only_a_successful_build_of_the_same_inputs_is_reused(self) -> None:
        self.build(True, status=77)
        self.assertEqual(self.build(True), self.build(False))
        self.assertEqual("other\n", self.build(True, "other").read_text())

    def test_a_damaged_entry_is_built_again(self) -> None:
        self.build(True).write_text("kez\n")
        self.build(True).unlink()
        (self.build(True).parents[1] / "manifest").write_bytes(b"\xff")
        self.assertEqual("key\n", self.build(True).read_text())

    def test_the_build_tree_replaces_an_unusable_cache(self) -> None:
        self.cache.write_text("not a directory")
        self.assertTrue(self.build(True).is_relative_to(self.top / "cache"))

    def test_an_unused_entry_is_deleted(self) -> None:
        old, recent = self.build(True, "old"), self.build(True, "recent")
        os.utime(old.parents[1], (0, 0))
        self.build(True)
        self.assertEqual((False, True), (old.exists(), recent.exists()))


class Linters(ScratchTree):
    def check(self, tool: str, file: str, good: str, bad: str, finding: str) -> None:
        for text, status, pattern in [(good, 0, " 0 cached"), (good, 0, r"(\d) checks, \1 cached"),
                                      (bad, 1, finding), (bad, 1, finding)]:
            self.write(file, text)
            self.expect(status, pattern, sys.executable, SOURCE / "tools/release/lint.py", tool,
                        LINT_FLAGS="-Ilib")

    def check_header(self, tool: str, statements: str, finding: str) -> None:
        shutil.copy(SOURCE / ".clang-tidy", self.top)
        self.write("tools/release/cppcheck.txt", "")
        self.write("bin/main.c", '#include "base/outer.h"\nint main(void) { return f(1); }\n')
        self.write("lib/base/outer.h", '#include "base/inner.h"\n')
        function = "static inline int f(int n) { %s return n; }\n"
        self.check(tool, "lib/base/inner.h", function % "", function % statements, finding)

    def test_clang_tidy_finds_an_error_in_a_header(self) -> None:
        self.check_header("clang-tidy", "if (n > 0);", "inner.h.*suspicious-semicolon")

    def test_cppcheck_finds_an_error_in_a_header(self) -> None:
        self.check_header("cppcheck", "int a[2]; a[2] = n;", "inner.h.*arrayIndexOutOfBounds")

    def test_shellcheck_notices_a_change_of_a_sourced_script(self) -> None:
        self.write("tests/a.sh", '#!/bin/sh\n. tests/b.sh\necho "$name"\n')
        self.check("shellcheck", "tests/b.sh", "#!/bin/sh\nexport name=b\n", "#!/bin/sh\n",
                   "SC2154")


unittest.main()
