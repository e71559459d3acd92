#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
"""The fixture turns failures into a failed test, and leaves no node running.

Each case is a small test in a process of its own. It starts only a gateway, so it needs no JVM.
"""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from fixture.environment import require_sandbox

SCRIPT = """
import signal, sys
from fixture import *
cluster = Cluster()
cluster.configure()
node, api = cluster.gateway, cluster.gateway.client
node.start()
print(node.process.pid, cluster.dir, flush=True)
api.retry("GET", "/healthz")
with cluster:
    %s
"""


class Outcomes(unittest.TestCase):
    def check(self, statement: str, failure: str = "") -> None:
        with tempfile.TemporaryDirectory() as top:
            test = subprocess.run([sys.executable, "-c", SCRIPT % statement], text=True,
                                  capture_output=True, env=dict(os.environ, TMPDIR=top))
            self.assertEqual(test.returncode != 0, bool(failure), test.stderr)
            pid, directory = test.stdout.strip().split(" ", 1)
            self.assertFalse(Path("/proc", pid).exists())
            self.assertEqual(Path(directory).exists(), bool(failure))
            self.assertRegex(test.stderr, f"(?s)--- gateway-100.*{failure}" if failure else "^$")

    def test_a_success_leaves_nothing_behind(self) -> None:
        self.check("sys.exit(0)")

    def test_a_signal_is_a_failure(self) -> None:
        self.check("signal.raise_signal(signal.SIGTERM)", "FAILED")

    def test_a_crash_is_a_failure(self) -> None:
        self.check("node.process.end()", "exit status of gateway-100: expected 0, got -9")

    def test_a_refused_configuration_is_reported_without_waiting(self) -> None:
        self.check("cluster.settings = 'nonsense { }'; cluster.start()", "peer-1 has exited")

    def test_a_timeout_shows_the_last_result(self) -> None:
        self.check("wait_for('luck', list, timeout_s=0)", r"for luck; the last result was \[\]")

    def test_an_unexpected_status_is_a_failure(self) -> None:
        self.check("api.expect(200, 'GET', '/none')", "expected 200, got .*404")
        self.check("api.ok('GET', '/none')", "GET /none: .*404")


require_sandbox()
unittest.main()
