#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-volumes
# test-needs: iproute2 restic
"""jsl-setup --restore leaves a replicated disk alone, and both ways that it prints work."""

import shutil
import subprocess
import unittest

from fixture import SOURCE
from grown import GrownCluster
from new_machine import NewMachine, enter_namespaces
from remote_location import RemoteLocation

from ledger_function import Ledger

cluster = GrownCluster()
enter_namespaces(cluster.dir)
remote, storage = RemoteLocation(cluster.dir), cluster.dir / "storage"


def lose_a_cluster() -> None:
    """The disk has a row that its snapshot lacks. The backup is from a machine that has joined."""
    storage.mkdir()
    driver = shutil.copy(SOURCE / "tests/integration/disks/copying_driver.sh", cluster.dir)
    first = cluster.found(remote.settings() + f' disk-driver test {{ program = "{driver}" }}')
    remote.enable(first)
    second = cluster.add_machine()
    first.client(f"disk safe create --driver test --size-gb 1 --option dir={storage}")
    wiki = Ledger(first.api, "wiki", volume_disk="safe").release("v1").add("early")
    wiki.snapshot()
    wiki.add("late")
    done = remote.back_up(second)
    assert done.returncode == 0, done.stdout
    for machine in second, first:
        machine.kill()
    (storage / "calls").write_text("")


class Restores(unittest.TestCase):
    def setUp(self) -> None:
        for directory in remote.dir, storage:
            shutil.rmtree(directory)
            subprocess.check_call(["cp", "-R", f"{directory}.lost", directory])
            subprocess.check_call(["chown", "-R", "jsl:", directory])
        self.machine = NewMachine(cluster.dir / self._testMethodName[5:23])
        self.addCleanup(self.machine.stop)
        self.output = self.machine.setup("--restore", "--repository", f"local:{remote.dir}",
                                         "--repository-password", remote.password_file)
        self.assertNotIn("Restoring the volume", self.output)

    def follow(self, words: str) -> None:
        self.assertIn(f"    jsl-client {words}\n", self.output)
        subprocess.check_call(["jsl-client", *words.split(), "--yes"],
                              env=self.machine.environment | {"JSL_TOKEN": cluster.token})

    def test_a_surviving_disk_wins_over_its_snapshots(self) -> None:
        self.follow("disk safe adopt")
        Ledger(self.machine.api, "wiki").await_rows("early", "late")

    def test_a_practice_does_not_touch_the_storage(self) -> None:
        self.follow("volume wiki restore latest --accept-loss")
        self.follow("disk safe delete --accept-loss")
        Ledger(self.machine.api, "wiki").await_rows("early")
        self.assertEqual(set((storage / "calls").read_text().splitlines()), {"1 check"})


with cluster:
    lose_a_cluster()
    for lost in remote.dir, storage:
        shutil.copytree(lost, f"{lost}.lost")
    unittest.main()
