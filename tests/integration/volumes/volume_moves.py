#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-volumes
# test-needs: restic
"""V7: a volume moves between three peers, whichever node crashes, and survives a lost worker."""

import contextlib
import glob
import itertools
import os
import sys
import unittest
from pathlib import Path
from typing import Callable, Iterator

sys.path.append(str(Path(__file__).parent.parent / "background"))

from fixture import Node, paused, release_programs, wait_for  # noqa: E402
from ledger_function import problem  # noqa: E402
from move_case import MoveCase  # noqa: E402
from repositories import RESTIC, Repository, await_restic  # noqa: E402
from script_function import FOREVER, Script  # noqa: E402
from separate_disks import SeparateDisks, volumes_of  # noqa: E402
from tar_bytes import unpack  # noqa: E402


class Case(MoveCase):
    def setUp(self) -> None:
        cluster = self.enterContext(SeparateDisks(peers=3))
        self.repository = Repository(cluster)
        cluster.settings = self.repository.settings()
        self.configure(cluster)
        self.start(cluster)

    def configure(self, cluster: SeparateDisks) -> None:
        pass

    @contextlib.contextmanager
    def lock_of_an_expiry(self) -> Iterator[None]:
        """In place of a prune, restic takes the exclusive lock and waits for a new password."""
        taken, locks = self.shop.snapshot(), self.repository.dir / self.volume_id / "locks"
        self.shop.await_uploads()
        with self.repository.spoiled("prune", 'sleep 600 | "$HOME/restic" key passwd'):
            with self.repository.spoiled("backup", "echo Fatal: no route >&2; exit 1"):
                self.client("volume shop snapshot", 125)
            self.assertNotEqual(self.shop.add("more").snapshot(), taken)
            await_restic(self.home(), "passwd")
            wait_for("the lock", lambda: any(len(name) == 64 for name in os.listdir(locks)))
            yield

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
                wait_for("the data", lambda: glob.glob(f"{volumes_of(target)}/*/*/rows"),
                         interval_s=0.001)
            elif step == "seal":
                wait_for("the seal", self.shop.volume,
                         lambda v: v.get("move", {}).get("phase") != "copying", interval_s=0.001)
            elif step == "commit":
                wait_for("the commit", lambda: self.home() is target, interval_s=0.001)
            yield

    def crash_at(self, *steps: str) -> None:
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


class Streams(Case):
    def test_a_crash_at_each_step(self) -> None:
        self.crash_at("beginning", "creation", "data", "seal", "commit")

    def test_the_snapshots_stay_usable_and_the_target_takes_one(self) -> None:
        taken, target = self.shop.snapshot(), self.next_peer()
        self.shop.add("second")
        self.client(f"volume shop move {target.id}")
        wait_for("a snapshot on the target", self.shop.snapshots,
                 lambda listed: listed[0]["current_generation"])
        self.assertEqual(self.shop.restore(taken).lines(), ["first"])

    def test_a_lock_of_the_source_delays_no_snapshot(self) -> None:
        with self.lock_of_an_expiry():
            self.client(f"volume shop move {self.next_peer().id}")
        self.shop.add("second").snapshot()

    def test_a_copy_gets_its_snapshot_first_while_the_function_serves(self) -> None:
        home, target = self.home(), self.next_peer()
        with self.writes(may_fail=False):
            with self.repository.spoiled("backup", "echo Fatal: no route >&2; exit 1"):
                self.shop.release("v2")
                self.assertIn(f"worker {home.id}: restic: no route",
                              self.client(f"volume shop move {target.id}", 125))
            wait_for("the deletion", lambda: self.holders() == [home.id])
            with self.repository.held("backup"):
                self.begin_move(target)
                self.assertEqual(self.shop.add("served").volume()["move"]["phase"], "copying")
                self.assertEqual(problem(self.shop.try_release("v3")), (409, "volume_conflict"))
            self.assertEqual(self.await_move()["worker"], target.id)
        self.assertIn("release", [s["kind"] for s in self.shop.snapshots()])

    def test_a_halt_moves_with_its_advice(self) -> None:
        bot = Script(self.api, "bot")
        bot.deploy(f"--background --volume data -- add=one {FOREVER}")
        bot.client("update", "-- add=ruin exit=1", 1)
        target = int(self.api.ok("GET", "/volumes/bot").json["worker"]) % 3 + 1
        self.client(f"volume bot move {target}")
        wait_for("the advice", lambda: self.api.send("GET", "/health").text,
                 lambda text: "volume bot restore" in text)


class LocalRepositories(Case):
    def configure(self, cluster: SeparateDisks) -> None:
        cluster.settings = f'volumes {{ restic = "{RESTIC}" }}'

    def test_the_snapshots_wait_for_the_return_of_the_volume(self) -> None:
        home, target, taken = self.home(), self.next_peer(), self.shop.snapshot()
        self.shop.add("second")
        self.assertIn(f"stay on the disk of worker {home.id}",
                      self.client(f"volume shop move {target.id}"))
        self.shop.await_log("first move the volume back")
        wait_for("a snapshot on the target", self.shop.snapshots)
        wait_for("the deletion", lambda: self.holders() == [target.id])
        self.client(f"volume shop move {home.id}")
        self.assertEqual(self.shop.restore(taken).lines(), ["first"])


class ThroughTheRepository(Case):
    def configure(self, cluster: SeparateDisks) -> None:
        cluster.peers[2].programs = release_programs("0.5.0")

    def test_a_crash_at_each_step(self) -> None:
        self.crash_at("beginning", "backup", "creation", "restore", "data", "commit")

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

    def test_the_lock_of_a_lost_worker_stays_because_it_may_be_alive(self) -> None:
        with self.lock_of_an_expiry():
            self.home().kill()
        wait_for("the loss", self.shop.volume, lambda v: v["state"] == "unavailable")
        self.client("volume shop restore latest --accept-loss --yes")
        self.shop.await_rows("first", "more")
        self.assertRegex(self.client("volume shop snapshot", 125), "already locked .* 30 minutes")
        self.repository.restic(self.volume_id, "unlock", "--remove-all")
        self.shop.snapshot()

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
