#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""W23: handlers and servers sleep under each user, with and without control groups."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from fixture import BUILD, Cluster, DevCluster
from sleeping_function import HANDLER, SERVER, Function, images, require_images


def check(cluster: Cluster) -> str:
    """The output of jsl-peer --check, which must succeed."""
    cluster.configure()
    return subprocess.check_output([*cluster.peers[0].command(), "--check"], text=True)


class Setups(unittest.TestCase):
    def assert_both_kinds_sleep(self, cluster: Cluster) -> None:
        cluster.start()
        for name, kind in ("handler", HANDLER), ("server", SERVER):
            f = Function(cluster, name, kind, first="/fill?16")
            f.expect_wake()
            f.expect_wake()
            self.assertLess(f.await_state("sleeping")["memory_mb"], 10)

    def test_with_control_groups(self) -> None:
        cluster = self.enterContext(Cluster())
        if not re.search("ok +control groups", check(cluster)):
            self.skipTest("this user cannot create control groups")
        self.assert_both_kinds_sleep(cluster)

    def test_without_control_groups(self) -> None:
        with Cluster(settings="runner { slots = 1 cgroup = none }") as cluster:
            self.assert_both_kinds_sleep(cluster)

    @unittest.skipIf(os.getuid() != 0, "the other tests already run as an ordinary user")
    def test_as_an_ordinary_user(self) -> None:
        with Cluster() as cluster:
            cluster.peers[0].run_as_nobody()
            self.assertRegex(check(cluster), "ok +hibernation")
            self.assert_both_kinds_sleep(cluster)

    def delegate(self, controller: str) -> list[str]:
        """Gives nobody a new control group, and returns a command prefix that enters it."""
        own = re.search(f":{controller}:(.*)", Path("/proc/self/cgroup").read_text())
        parent = f"/sys/fs/cgroup/{controller}{own[1]}" if own else ""
        if os.getuid() != 0 or not os.access(parent, os.W_OK):
            self.skipTest("this needs root and control groups of version 1")
        group = tempfile.mkdtemp(prefix="jsl-test.", dir=parent)
        self.addCleanup(subprocess.call, ["find", group, "-type", "d", "-delete"])
        shutil.chown(group, "nobody")
        return ["sh", "-c", 'echo $$ >"$0/tasks" && exec "$@"', group]

    def test_as_an_ordinary_user_with_control_groups(self) -> None:
        enter_groups = self.delegate("memory") + self.delegate("pids")
        with Cluster(settings="runner { slots = 1 cgroup = required }") as cluster:
            cluster.peers[0].run_as_nobody()
            cluster.peers[0].prefix[:0] = enter_groups
            self.assert_both_kinds_sleep(cluster)

    def test_a_development_gateway_on_tmpfs_uses_var_tmp(self) -> None:
        with tempfile.TemporaryDirectory(dir="/dev/shm") as tmpfs, DevCluster() as cluster:
            os.chmod(tmpfs, 0o755)
            cluster.gateway.prefix = ["env", f"TMPDIR={tmpfs}"]
            self.assert_both_kinds_sleep(cluster)
            self.assertEqual(Path("/var/tmp"), images(cluster.gateway)[0].readlink().parent)

    def test_an_unsuitable_directory_is_reported_and_instances_freeze(self) -> None:
        for directory, reason in ("/dev/shm", "tmpfs"), (BUILD / "missing", "No such file"):
            with Cluster(settings=f'functions {{ hibernation-dir = "{directory}" }}') as cluster:
                self.assertRegex(check(cluster), f"absent +hibernation .*{reason}")
                f = Function(cluster.start(), "f")
                f.expect_wake("frozen")
                f.await_log(reason)


require_images()
unittest.main()
