# SPDX-License-Identifier: BSD-2-Clause
"""A small source tree with a cache of its own, for the tests of the test harness."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path


class ScratchTree(unittest.TestCase):
    def setUp(self) -> None:
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.top.chmod(0o755)
        self.cache = self.top / "user-cache"

    def write(self, name: str, text: str) -> Path:
        path = self.top / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)
        return path

    def script(self, name: str, commands: str, tags: str = "check") -> Path:
        return self.write(f"tests/{name}.sh", f"#!/bin/bash\n# test-tags: {tags}\n{commands}\n")

    def expect(self, status: int, pattern: str, *command: str | Path, **variables: str) -> str:
        """Runs the command in the tree, and checks its exit status and its output."""
        own = {"JSL_SRC": str(self.top), "JSL_BUILD": str(self.top), "TMPDIR": str(self.top),
               "JSL_CACHE": str(self.cache), "CI": "", "VERBOSE": ""}
        result = subprocess.run(command, cwd=self.top, env=os.environ | own | variables, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(status, result.returncode, result.stdout)
        self.assertRegex(result.stdout, f"(?s){pattern}")
        return result.stdout

    def runner(self, status: int, pattern: str, *arguments: str, **variables: str) -> str:
        return self.expect(status, pattern, sys.executable, "-m", "testrun", *arguments,
                           **variables)
