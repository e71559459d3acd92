#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
"""A test whose own assertions hold still fails after a leak, a crash or a forgotten process."""

import subprocess
import unittest
from pathlib import Path

from fixture import SOURCE
from fixture.environment import require_sandbox
from scratch_tree import ScratchTree

LEAK = "#include <stdlib.h>\nint main(void) { for (int i = 0; i < 9; i++) malloc(99); }"
# Without jsl-box the peers start no JVM.
SHELL_TEST = f"""
. '{SOURCE}/tests/integration/cluster.sh'
export JSL_BOX=/bin/false
cluster_init 2
peer_start 1; peer_start 2; gateway_start
wait_for "a leader" has_leader
"""
SHELL_CRASH = 'kill -USR2 "${pids[peer-1]}"; wait_for "the crash" has_exited peer-1\n'
PYTHON_TEST = """#!/usr/bin/env python3\n# test-tags: check
import os, signal
from fixture import Cluster
os.environ["JSL_BOX"] = "/bin/false"
with Cluster(peers=2) as cluster:
    cluster.configure(); cluster.launch(); cluster.leader()
    peer = cluster.peers[0]
    """
PYTHON_CRASH = "peer.process.end(signal.SIGUSR2); "


class FinalChecks(ScratchTree):
    def test_a_sanitizer_report_counts_although_the_test_discards_it(self) -> None:
        subprocess.run(["gcc", "-w", "-fsanitize=address", self.write("leak.c", LEAK), "-o",
                        self.top / "leak"], check=True)
        self.script("one", "./leak >/dev/null 2>&1; exit 0")
        self.runner(1, "a sanitizer report.*detected memory leaks", "run")

    def test_a_process_that_is_left_behind_is_killed(self) -> None:
        self.script("one", "setsid tail -f /dev/null & echo $! >pid")
        self.runner(1, "left processes behind", "run", TEST_GRACE_S="0.5")
        self.assertFalse(Path("/proc", (self.top / "pid").read_text().strip()).exists())

    def test_a_test_that_hangs_is_stopped(self) -> None:
        self.script("one", "trap '' TERM; tail -f /dev/null")
        self.runner(1, "the time limit is 1 s", "run", TEST_LIMIT_S="1", TEST_GRACE_S="0.5")

    def test_a_crash_fails_a_shell_test(self) -> None:
        self.script("one", SHELL_TEST + "node_kill peer-1")
        self.runner(0, "1 passed", "run")
        for then in "", "node_kill peer-1", "node_kill peer-1 TERM", "peer_start 1":
            self.script("one", SHELL_TEST + SHELL_CRASH + then)
            self.runner(1, "FAILED: peer-1 (has exited by itself|is started again)", "run")

    def test_a_crash_fails_a_python_test(self) -> None:
        self.write("tests/one.py", PYTHON_TEST + "peer.kill()")
        self.runner(0, "1 passed", "run")
        for then in "", "peer.kill()", "peer.start()":
            self.write("tests/one.py", PYTHON_TEST + PYTHON_CRASH + then)
            self.runner(1, "FAILED: .*peer-1.* -12", "run")


require_sandbox()
unittest.main()
