#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-volumes
# test-needs: iproute2 restic
"""Three machines are lost, and jsl-setup --restore brings back their cluster on a new machine."""

import os
import shutil
import subprocess
import time
import unittest
from typing import Any

from fixture import Client, wait_for
from grown import GrownCluster, Machine
from new_machine import ADDRESS, NewMachine, enter_namespaces
from remote_location import RemoteLocation

from ledger_function import Ledger

cluster = GrownCluster()
enter_namespaces(cluster.dir)
remote = RemoteLocation(cluster.dir)
ACCESS = "--repository", f"local:{remote.dir}", "--repository-password", remote.password_file
JDK = os.path.realpath(shutil.which("java") or "").removesuffix("/bin/java")


def move(machine: Machine, ledger: Ledger, worker: int) -> None:
    if ledger.volume()["worker"] != worker:
        machine.client(f"volume {ledger.name} move {worker}")


def lose_a_cluster() -> tuple[str, str]:
    """The backup is from a machine that has joined. Returns an API key and the ID of a volume."""
    first = cluster.found(remote.settings() + ' functions { network = {"db.example:5432"} }')
    remote.enable(first)
    (first.etc / "shared/domain").write_text("jsl.example.org\n")
    (cluster.dir / "jdk").symlink_to(JDK)
    second = cluster.add_machine()
    third = cluster.add_machine(f'volumes {{ dir = "{cluster.dir}/disk" }}')
    third.conf.write_text(third.conf.read_text().replace(
        "runner {", f'runner {{ jdk gone {{ home = "{cluster.dir}/jdk" }}\n'
                    f'jdk "kept" {{ home = "{JDK}" }}'))
    secret = first.api.expect(201, "PUT", "/keys/ann")["secret"]
    # The name of a function does not choose its repository.
    moved = Ledger(first.api, "cluster").release("v1").add("early")
    still = Ledger(first.api, "still").release("v1", env={"WORD": "sesame"}).add("row")
    move(first, moved, first.id)
    move(first, still, third.id)
    moved.snapshot()
    still.snapshot()
    done = remote.back_up(third)
    assert done.returncode == 0, done.stdout
    move(first, moved, second.id)
    moved.add("late").snapshot()
    assert len(remote.snapshots()) == 1
    volume = still.volume()["id"]
    for machine in first, second, third:
        machine.stop()
        shutil.rmtree(machine.dir)
    (cluster.dir / "jdk").unlink()
    return secret, volume


class Restores(unittest.TestCase):
    def setUp(self) -> None:
        shutil.rmtree(remote.dir)
        subprocess.check_call(["cp", "-R", cluster.dir / "lost", remote.dir])
        subprocess.check_call(["chown", "-R", "jsl:", remote.dir])
        self.machine = NewMachine(cluster.dir / self._testMethodName[5:23])
        self.addCleanup(self.machine.stop)

    def restore(self, *arguments: Any, **options: Any) -> str:
        return self.machine.setup("--restore", *ACCESS, *arguments, **options)

    def check_refusal(self, text: str, *arguments: Any) -> None:
        before = self.machine.settings()
        self.assertIn(text, self.restore(*arguments, status=1))
        self.assertEqual(self.machine.settings(), before)

    def check_cluster(self) -> None:
        api = self.machine.api
        self.assertEqual(api.token, cluster.token)
        Ledger(api, "cluster").await_rows("early", "late")
        Ledger(api, "still").await_rows("row")
        self.assertIn("WORD", api.ok("GET", "/functions/still").text)
        Client("127.0.0.1:8888", key_secret).ok("GET", "/functions")
        self.assertEqual([m["id"] for m in api.ok("GET", "/machines").json["machines"]], [1])
        wait_for("good health", lambda: api.send("GET", "/health"),
                 lambda health: not (health.json["problems"] or health.json["warnings"]))

    def test_one_command_restores_everything_and_the_cluster_can_grow(self) -> None:
        machine = self.machine
        (machine.root / "home").mkdir()
        (machine.root / "home/key").write_text("key")
        (machine.root / "env").write_text("export KEY='value'\r\n")
        output = self.restore("--repository-env", machine.root / "env",
                              "--repository-credentials", machine.root / "home")
        self.check_cluster()
        for name in "secret", "token", "snapshot-password", "snapshot-env", "snapshot-credentials":
            file = machine.etc / name
            self.assertEqual((file.owner(), file.stat().st_mode & 0o77), ("jsl", 0), name)
        for text in "'jdk gone' is left out", "dir = ", "https://jsl.example.org/":
            self.assertIn(text, output)
        conf = (machine.etc / "jsl.conf").read_text()
        for text in "db.example:5432", "kept", "fn.example.org", "snapshot-env":
            self.assertIn(text, conf)
        for text in "join", "vote", "bootstrap":
            self.assertNotIn(text, conf)
        self.assertIn("enable --now jsl-remote-backup.timer",
                      (machine.root / "systemctl.log").read_text())
        self.assertEqual(len({snapshot["hostname"] for snapshot in remote.snapshots()}), 2)
        self.check_refusal("has functions, jobs or API keys of its own")

        joiner = Machine(cluster)
        joiner.address = f"{ADDRESS}:{joiner.port}"
        joiner.enroll(machine.setup("--invite").split()[-1])
        self.addCleanup(joiner.add_nodes().stop)
        joiner.start().await_voters(1)
        self.assertEqual(list(joiner.machines()), [1, joiner.id])

    def test_the_same_command_continues_after_each_step(self) -> None:
        for step in ("jsl-peer --restore", "mv .*restoring.new", "systemctl stop",
                     "install .*token", "mv .*jsl.conf.jsl-new", "mv .*restoring/peer-1",
                     "restart jsl-gateway", "still restore", "start jsl-remote-backup"):
            self.restore(kill_at=step)
        Ledger(self.machine.api, "still").add("kept")
        self.machine.api.expect(201, "PUT", "/keys/new")
        self.restore()
        Ledger(self.machine.api, "still").await_rows("row", "kept")
        self.machine.api.ok("GET", "/keys/new")
        Ledger(self.machine.api, "cluster").await_rows("early", "late")

    def test_a_machine_that_was_set_up_first_hides_no_backup(self) -> None:
        with open(self.machine.etc / "jsl.conf", "a") as conf:
            conf.write(f'volumes {{ repository = "{remote.dir}" }}')
        self.assertIn("saved again within an hour",
                      self.machine.setup("new.example.org", *ACCESS[2:]))
        self.assertEqual(len(remote.snapshots()), 2)
        self.restore()
        self.check_cluster()

    def test_a_volume_that_has_survived_on_machine_3_keeps_its_data(self) -> None:
        subprocess.check_call(["chown", "-R", "jsl:", cluster.dir / "disk"])
        self.machine.stop()
        (self.machine.root / "etc/default/jsl-peer").write_text('JSL_PEER_ARGS="--id 3"\n')
        (self.machine.etc / "jsl.conf").write_text(
            f'peer 3 {{ address = "{ADDRESS}:8010" }}  volumes {{ dir = "{cluster.dir}/disk" }}')
        self.assertNotIn("Restoring the volume still", self.restore())
        self.check_cluster()

    def test_a_volume_without_snapshots_is_named_and_stops_nothing_else(self) -> None:
        (remote.dir / still_id).rename(remote.dir / "away")
        output = self.restore(status=1)
        for text in "except these volumes: still", "restore empty --accept-loss":
            self.assertIn(text, output)
        Ledger(self.machine.api, "cluster").await_rows("early", "late")
        (remote.dir / "away").rename(remote.dir / still_id)
        self.restore()
        self.check_cluster()

    def test_bad_input_changes_nothing(self) -> None:
        self.check_refusal("does not open the repository", "--repository-password", __file__)
        self.check_refusal("has no backup of a cluster", "--repository", f"local:{remote.dir}/no")
        self.check_refusal("connection refused", "--repository", "rest:http://127.0.0.1:1/")
        self.check_refusal("line 8 of the environment file", "--repository-env",
                           self.machine.etc / "jsl.conf")
        self.check_refusal("has no backup 'abc'", "--backup", "abc")
        self.assertIn("2 functions, 1 API keys", self.restore("--backup", "list"))

        made = int(remote.snapshots()[0]["tags"][0].split(":")[1])
        for age_s in 0, int(time.time()) - made + 60:
            remote.add_backup("0ther", age_s)
        subprocess.check_call(["chown", "-R", "jsl:", remote.dir])
        self.check_refusal("several clusters")

        self.machine.api.expect(201, "PUT", "/keys/own")
        self.check_refusal("has functions, jobs or API keys of its own")


with cluster:
    key_secret, still_id = lose_a_cluster()
    shutil.copytree(remote.dir, cluster.dir / "lost")
    unittest.main()
