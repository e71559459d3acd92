#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: restic
"""The daily backup of worker 1 names each volume that it lacks, fails, and keeps the rest."""

import os
import subprocess
import unittest
from pathlib import Path

from fixture import BIN, SOURCE, Node, wait_for
from ledger_function import Ledger
from separate_disks import SeparateDisks, volumes_of

cluster = SeparateDisks(peers=0)
first, second = cluster.add_peer("vote = false"), cluster.add_peer("vote = false")
cluster.add_peer("worker = false")
backups = cluster.dir / "backups"
api = cluster.start().gateway.client


def back_up() -> subprocess.CompletedProcess[str]:
    (cluster.dir / "jsl").mkdir(exist_ok=True)
    (cluster.dir / "jsl/jsl.conf").write_text(f'volumes {{ dir = "{volumes_of(first)}" }}')
    return subprocess.run(
        [SOURCE / "deploy/setup/backup.sh", cluster.dir], capture_output=True, text=True,
        env=os.environ | {"PATH": f"{BIN}:{os.environ['PATH']}", "JSL_GATEWAY": api.url(),
                          "JSL_BACKUP_DIR": str(backups), "JSL_BACKUP_KEEP": "1"})


def repositories(backup: str) -> list[str]:
    return [path.parent.name for path in backups.glob(f"{backup}/snapshots/*/config")]


def deploy_at(worker: Node, other: Node, name: str) -> str:
    """Returns the ID of the new volume."""
    other.stop()
    ledger = Ledger(api, name)
    wait_for(f"a volume at {worker.name}", lambda: ledger.try_release("v1").status == 201)
    ledger.add("row")
    other.start()
    return str(ledger.volume()["id"])


def volumes_are_ready() -> bool:
    volumes = api.retry("GET", "/volumes").json["volumes"]
    return all(volume["state"] == "ready" for volume in volumes)


class Backups(unittest.TestCase):
    def check_failure(self, *texts: str) -> None:
        previous = (backups / "latest").resolve()
        done = back_up()
        self.assertEqual(done.returncode, 1, done.stderr)
        for text in texts:
            self.assertIn(text, done.stderr)
        self.assertNotEqual((backups / "latest").resolve(), previous)
        self.assertTrue(Path(backups, "latest/jsl.backup").exists())

    def test_a_cluster_grows_and_loses_a_worker(self) -> None:
        near = deploy_at(first, second, "near")
        for _ in range(2):
            done = back_up()
            self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual((len(list(backups.glob("jsl-*"))), repositories("latest")), (1, [near]))

        deploy_at(second, first, "far")
        wait_for("both volumes", volumes_are_ready)
        self.check_failure("lacks the volume far, because its snapshots are only on worker 2")
        self.assertEqual(repositories("jsl-*"), [near])

        # The last copy of a repository outlives JSL_BACKUP_KEEP.
        second.stop()
        snapshots = volumes_of(first) / "snapshots"
        snapshots.rename(snapshots.with_name("gone"))
        snapshots.touch()
        self.check_failure("lacks the volume far", "lacks the volume near")
        self.assertEqual((repositories("latest"), repositories("jsl-*")), ([], [near]))


with cluster:
    unittest.main()
