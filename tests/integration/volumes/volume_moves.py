#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-volumes
# test-needs: restic
"""V7: a volume moves between three peers, whichever node crashes, and survives a lost worker.

A client appends numbered rows throughout. If a call had reached stale data, an acknowledged row
would be missing in the end.
"""

import contextlib
import itertools
import os
import subprocess
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Callable, Iterator

from fixture import BIN, Node, paused, wait_for
from ledger_function import Ledger, problem
from repositories import Repository, await_restic
from separate_disks import SeparateDisks, volumes_of
from tar_bytes import unpack


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(SeparateDisks(peers=3))
        self.repository = Repository(self.cluster)
        self.cluster.settings = self.repository.settings()
        self.api = self.cluster.start().gateway.client
        self.shop = Ledger(self.api, "shop").release("v1").add("first")
        self.volume_id = self.shop.volume()["id"]

    def client(self, words: str, status: int = 0) -> str:
        done = subprocess.run([BIN / "jsl-client", "-g", self.api.url(), *words.split()], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def home(self) -> Node:
        return self.cluster.peers[int(self.shop.volume()["worker"]) - 1]

    def next_peer(self) -> Node:
        return self.cluster.peers[self.home().id % 3]

    def holders(self) -> list[int]:
        return [peer.id for peer in self.cluster.peers
                if (volumes_of(peer) / self.volume_id).exists()]

    def begin_move(self, target: Node) -> None:
        wait_for("the start of the move", lambda: self.api.try_send(
            "POST", "/volumes/shop/move", {"worker": target.id}).status == 202)

    def await_move(self) -> Any:
        return wait_for("the end of the move", self.shop.volume, lambda v: "move" not in v)

    @contextlib.contextmanager
    def writes(self, may_fail: bool) -> Iterator[None]:
        def write() -> list[str]:
            rows = []
            for row in map(str, itertools.takewhile(lambda _: not done.wait(0.02), range(10 ** 5))):
                response = self.api.try_send("POST", f"/fn/shop/add?{row}")
                self.assertTrue(may_fail or response.status == 200, response)
                rows += [row] if response.status == 200 else []
            return rows

        done = threading.Event()
        with ThreadPoolExecutor() as threads:
            writer = threads.submit(write)
            try:
                yield
            finally:
                done.set()
        self.assertGreater(len(writer.result()), 1)
        self.assertEqual(set(writer.result()) - set(self.shop.lines()), set())


class Moves(Case):
    def test_no_call_fails_and_the_source_is_deleted(self) -> None:
        with self.writes(may_fail=False):
            for _ in range(3):
                target = self.next_peer()
                self.assertIn(f"now on worker {target.id}",
                              self.client(f"volume shop move {target.id}"))
                self.shop.add("arrived")
                wait_for("the deletion", lambda: self.holders() == [target.id])
        self.assertEqual(self.shop.lines("hooks"), ["v1"] * 3)
        self.assertEqual([s["kind"] for s in self.shop.snapshots()].count("move"), 3)

    def test_a_failure_of_either_part_leaves_the_volume_where_it_was(self) -> None:
        home, target = self.home(), self.next_peer()
        with self.writes(may_fail=False):
            for command, culprit in ("backup", home), ("restore", target):
                with self.repository.spoiled(command, "echo Fatal: no route >&2; exit 1"):
                    self.assertIn(f"worker {culprit.id}: restic: no route",
                                  self.client(f"volume shop move {target.id}", 125))
                self.shop.add("stayed")
        wait_for("the deletion", lambda: self.holders() == [home.id])

    def test_a_move_excludes_other_changes_and_ends_if_its_target_stays_down(self) -> None:
        home, target = self.home(), self.next_peer()
        with self.repository.held("restore"):
            self.begin_move(target)
            await_restic(target, "restore")
            self.assertEqual(problem(self.shop.try_release("v2")), (409, "volume_conflict"))
            self.api.expect(409, "POST", "/volumes/shop/snapshots")
            self.api.expect(409, "POST", "/volumes/shop/move", {"worker": target.id})
            target.kill()
        self.assertIn("it is down", self.await_move()["move_problem"])
        self.shop.await_rows("first")
        self.cluster.start()
        wait_for("the deletion", lambda: self.holders() == [home.id])

    @contextlib.contextmanager
    def stopped_at(self, step: str, source: Node, target: Node) -> Iterator[None]:
        def has_directory() -> bool:
            return Path(volumes_of(target), self.volume_id).exists()

        with contextlib.ExitStack() as stack:
            if step in ("backup", "restore"):
                stack.enter_context(self.repository.held(step))
            self.begin_move(target)
            if step in ("backup", "restore"):
                await_restic(source if step == "backup" else target, step)
            elif step == "creation":
                wait_for("the new directory", has_directory, interval_s=0.001)
            elif step == "data":
                wait_for("the data", lambda: list(volumes_of(target).glob("*/*/rows")),
                         interval_s=0.001)
            elif step == "commit":
                wait_for("the commit", lambda: self.home() is target, interval_s=0.001)
            yield

    def test_a_crash_at_each_step(self) -> None:
        steps = "beginning", "backup", "creation", "restore", "data", "commit"
        with self.writes(may_fail=True):
            for step, victim in itertools.product(steps, ("source", "target", "leader")):
                source, target = self.home(), self.next_peer()
                node = {"source": source, "target": target, "leader": self.cluster.leader()}[victim]
                with self.stopped_at(step, source, target):
                    node.kill()
                self.cluster.start()
                volume = self.await_move()
                self.assertEqual((volume["worker"], volume.get("move_problem")), (target.id, None),
                                 (step, victim))
                wait_for("a write", lambda: self.shop.call("add?arrived").status == 200)
                wait_for("the deletion", lambda: self.holders() == [target.id])


class Losses(Case):
    def lose_and_return(self, absence: Callable[[Node], contextlib.AbstractContextManager[None]]
                        ) -> None:
        old, taken = self.home(), self.shop.snapshot()
        self.shop.add("lost")
        with absence(old):
            wait_for("the loss", self.shop.volume, lambda v: v["state"] == "unavailable")
            self.shop.await_warning("volume_unavailable", "restore latest --accept-loss")
            self.assertIn("--accept-loss", self.client(f"volume shop restore {taken} --yes", 125))
            self.assertRegex(self.client("volume shop restore latest --accept-loss --yes"),
                             f"{taken} .* old\n.*Turn off the old machine of worker {old.id}")
            self.shop.await_rows("first")
        with self.writes(may_fail=True):
            copy = wait_for("the old copy", lambda: [
                volume for volume in self.api.retry("GET", "/volumes").json["volumes"]
                if volume["state"] == "unclaimed"])[0]
            archive = self.api.retry("GET", f"/volumes/{copy['id']}/export").data
            self.assertEqual((copy["worker"], unpack(archive)["rows"]), (old.id, b"first\nlost\n"))
            self.assertIn("old copy", self.client(f"volume shop move {old.id}", 125))
            self.client(f"volume {copy['id']} delete --yes")
            wait_for("the deletion", lambda: old.id not in self.holders())
            self.begin_move(old)
            self.assertEqual(self.await_move()["worker"], old.id)
        self.assertNotIn("lost", self.shop.lines())

    def test_a_killed_worker_returns(self) -> None:
        @contextlib.contextmanager
        def killed(node: Node) -> Iterator[None]:
            node.kill()
            yield
            self.cluster.start()

        self.lose_and_return(killed)

    def test_a_frozen_worker_returns_with_its_instance(self) -> None:
        self.lose_and_return(lambda node: paused(node.process.pid))

    def test_a_missing_directory_is_restored_on_the_same_disk(self) -> None:
        home, taken = self.home(), self.shop.snapshot()
        home.stop()
        os.rename(volumes_of(home) / self.volume_id, self.cluster.dir / "aside")
        self.cluster.start()
        self.shop.await_warning("volume_unavailable", "is missing")
        self.client(f"volume shop restore {taken} --accept-loss --worker {home.id} --yes")
        self.shop.await_rows("first")


class Passwords(Case):
    def test_health_names_a_worker_with_another_password(self) -> None:
        def change(text: str, encoding: str) -> None:
            """A request makes the worker read the file at once."""
            own.write_text(text, encoding)
            wait_for("the worker", lambda: self.api.try_send(
                "GET", f"/volumes/shop/snapshots?worker={other.id}").status in (200, 502))

        home, other, password = self.home(), self.next_peer(), self.repository.password
        other.stop()
        own = self.cluster.write_secret("own-password", "another password")
        config = (self.cluster.dir / "jsl.conf").read_text()
        (self.cluster.dir / f"{other.name}.conf").write_text(
            config.replace(str(self.repository.password_file), str(own)))
        other.start()
        for encoding in "utf-8-sig", "utf-16":
            change("another password", encoding)
            self.shop.await_warning(
                "snapshot_password",
                f"Worker {other.id} cannot restore the snapshots that worker {home.id} takes")
            change(password + "\r\n", encoding)
            wait_for("the end of the warning", lambda: not self.shop.warnings())


unittest.main()
