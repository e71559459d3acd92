#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-volumes
# test-needs: restic
"""V6: the schedule of snapshots, and repositories that are slow or fail."""

import os
import signal
import socket
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from fixture import BIN, Cluster, Response, wait_for
from fixture.sleep import instances, wait_for_state
from ledger_function import Ledger, problem
from loop_disk import restart_in_mount_namespace
from repositories import Repository, await_restic, command_lines
from tar_bytes import pack

SECRET = "wJalrXUtnFEMI-secret-key"


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster())
        self.repository, self.peer = Repository(self.cluster), self.cluster.peers[0]
        self.api = self.cluster.gateway.client
        self.shop = Ledger(self.api, "shop", volume_mb=400)

    def start(self, settings: str = "", **fields: object) -> None:
        self.restart(settings)
        self.shop.release("v1", **fields).add("first")

    def restart(self, settings: str = "") -> None:
        self.cluster.stop()
        self.cluster.settings = self.repository.settings(settings)
        self.cluster.start()

    def try_snapshot(self) -> Response:
        return self.api.send("POST", "/volumes/shop/snapshots")

    def assert_fails(self, text: str, status: int = 502) -> None:
        response = self.try_snapshot()
        self.assertEqual(response.status, status, response.text)
        self.assertIn(text, response.json["detail"])
        self.shop.await_warning("snapshot_failing", text)

    def assert_recovers(self, earlier: str) -> None:
        self.shop.add("second").snapshot()
        wait_for("the warning to end", lambda: not self.shop.warnings())
        self.assertEqual(self.shop.lines(), ["first", "second"])
        self.assertEqual(self.shop.restore(earlier).lines(), ["first"])

    def rows_of(self, kind: str) -> list[list[str]]:
        self.shop.await_uploads()
        return [self.repository.restic(self.shop.volume()["id"], "dump", s["id"], "/rows").split()
                for s in self.shop.snapshots() if s["kind"] == kind]

    def import_random_data(self, mb: int) -> None:
        self.api.ok("PUT", "/volumes/shop/import",
                    pack(rows=b"first\n", noise=os.urandom(mb << 20)))


class Schedule(Case):
    def test_only_a_changed_volume_starts_restic_and_no_instance_wakes(self) -> None:
        def last() -> str:
            return str(self.shop.volume().get("last_snapshot", {}).get("id"))

        self.start("snapshot-interval-ms = 2000", hibernate=True, idle_ms=1000)
        wait_for_state(self.cluster, "shop", "sleeping")
        wait_for("a snapshot", lambda: last() != "None")
        with self.repository.spoiled("backup", "exit 1"):
            first = last()
            time.sleep(5)
            self.assertEqual([i["state"] for i in instances(self.cluster, "shop")], ["sleeping"])
            self.peer.kill()  # a shutdown hook would change the data
            self.cluster.start()
            time.sleep(3)
            self.assertEqual((self.shop.volume().get("snapshot_problem"), last()), (None, first))
            self.shop.add("second")
            self.shop.await_warning("snapshot_overdue", "the last snapshot has failed")
            self.assertIn(1, [value for name, value in self.peer.client.metrics().items()
                              if name.startswith("jsl_volume_snapshot_overdue")])
        wait_for("the next snapshot", lambda: last() != first and not self.shop.warnings())
        self.assertEqual(self.shop.restore(last()).lines(), ["first", "second"])

    def test_each_kind_has_its_own_retention(self) -> None:
        self.start()
        self.shop.release("v2")
        taken = [self.shop.add(str(number)).snapshot() for number in range(7)]
        wait_for("the expiry", lambda: [s["id"] for s in self.shop.snapshots()
                                        if s["kind"] == "manual"] == taken[:1:-1])
        self.assertEqual(self.rows_of("release"), [["first"]])

    def test_a_slow_repository_blocks_no_release_and_loses_no_snapshot(self) -> None:
        self.start()
        with ThreadPoolExecutor() as threads, self.repository.held("backup"):
            manual = threads.submit(self.try_snapshot)
            await_restic(self.peer, "backup")
            self.shop.release("v2").add("second").release("v3").add("third")
            self.assertEqual(self.shop.volume()["pending_snapshots"], 2)
            self.peer.kill()
            self.assertEqual(manual.result().status, 503)
            self.cluster.start()
        self.assertEqual(self.rows_of("release"), [["first", "second"], ["first"]])

    def test_a_requested_snapshot_outlasts_a_release(self) -> None:
        self.start()
        with ThreadPoolExecutor() as threads:
            with self.repository.held("backup"):
                manual = threads.submit(self.try_snapshot)
                await_restic(self.peer, "backup")
                self.shop.release("v2").add("second")
            self.assertEqual(manual.result().status, 201)
        self.assertEqual(self.rows_of("manual"), [["first", "second"]])

    def test_replaced_data_stays_until_a_snapshot_or_an_export_has_it(self) -> None:
        self.start()
        earlier = self.shop.snapshot()
        with self.repository.spoiled("backup", "echo Fatal: read-only >&2; exit 1"):
            self.shop.add("second").restore(earlier)
            self.assertIn("--data replaced", self.shop.try_restore(earlier).text)
            self.assertIn(b"second", self.api.ok("GET", "/volumes/shop/export?data=replaced").data)
            self.shop.restore(earlier)

    def test_an_empty_volume_and_one_that_is_too_small(self) -> None:
        self.restart()
        empty = self.shop.release("v1").snapshot()
        self.shop.text("fill?3000")
        large = self.shop.snapshot()
        response = self.shop.try_restore(empty)
        self.assertEqual(response.json, {"bytes": 0, "files": 0})
        wait_for("the new size", lambda: self.api.send("PATCH", "/volumes/shop",
                                                       {"volume_mb": 1}).status == 200)
        self.assertEqual(problem(self.shop.try_restore(large)), (413, "too_large"))


class Faults(Case):
    def test_a_wrong_password(self) -> None:
        self.start()
        earlier = self.shop.snapshot()
        self.repository.password_file.write_text("another password\n")
        self.assert_fails("the password does not open the repository")
        self.assertEqual(problem(self.shop.try_restore(earlier)), (502, "repository_failed"))
        self.repository.password_file.unlink()
        self.assert_fails("cannot open the password file")
        self.repository.password_file.write_text(f"{self.repository.password}\r\n", "utf-16")
        self.restart()
        self.assert_recovers(earlier)

    def test_an_unreachable_and_a_silent_repository_reveal_no_credentials(self) -> None:
        with socket.socket() as server, ThreadPoolExecutor() as threads:
            server.bind((self.cluster.host, 0))
            address = "{}:{}".format(*server.getsockname())
            self.repository.location = f"rest:http://ann:{SECRET}@{address}/"
            self.repository.environment_file.write_text(f"export TOKEN='{SECRET}-2'\r\n")
            self.start("repository-timeout-ms = 4000")
            self.assert_fails("connection refused")
            server.listen()
            failure = threads.submit(self.assert_fails, "has not responded for 4 s")
            await_restic(self.peer, "backup")
            visible = str(command_lines(self.peer))
            failure.result()
        with self.repository.spoiled("backup", "{ env; cat $RESTIC_PASSWORD_FILE; } | "
                                     "grep -e secret -e '^[0-9a-f]*$' | xargs >&2; exit 1"):
            self.assert_fails("TOKEN=***")
        visible += str(self.shop.warnings()) + self.api.ok("GET", "/functions/shop/logs").text
        self.cluster.stop()
        for secret in SECRET, self.repository.password:
            self.assertNotIn(secret, visible + self.cluster.logs() + self.cluster.output())

    def test_a_full_repository(self) -> None:
        subprocess.check_call(["mount", "-t", "tmpfs", "-o", "size=150m", "tmpfs",
                               self.repository.dir])
        self.addCleanup(subprocess.check_call, ["umount", "--lazy", self.repository.dir])
        self.start()
        earlier = self.shop.snapshot()
        self.import_random_data(60)
        self.assert_fails("the disk of the repository is full", 507)
        self.assertEqual(self.shop.restore(earlier).lines(), ["first"])
        subprocess.check_call(["mount", "-o", "remount,size=400m", self.repository.dir])
        self.assert_recovers(earlier)

    def test_a_damaged_repository(self) -> None:
        self.start()
        self.import_random_data(1)
        damaged = self.shop.snapshot()
        self.shop.add("second")
        directory = self.repository.dir / self.shop.volume()["id"]
        largest = max(directory.glob("data/*/*"), key=os.path.getsize)
        largest.chmod(0o600)
        with largest.open("r+b") as file:
            file.seek(200_000)
            file.write(bytes(100))
        self.assertEqual(problem(self.shop.try_restore(damaged)), (502, "repository_failed"))
        self.assertEqual(self.shop.lines(), ["first", "second"])
        self.shop.await_warning("snapshot_failing", "the repository is damaged")
        directory.rename(self.repository.dir / "damaged")
        self.shop.snapshot()
        wait_for("the warning to end", lambda: not self.shop.warnings())

    def test_a_killed_restic_leaves_a_lock(self) -> None:
        self.start()
        earlier = self.shop.snapshot()
        directory = self.repository.dir / self.shop.volume()["id"]
        self.import_random_data(200)
        with ThreadPoolExecutor() as threads:
            failure = threads.submit(self.assert_fails, "restic was killed by signal 9")
            wait_for("progress", self.shop.volume, interval_s=0.02, accept=lambda volume:
                     volume["state"] == "snapshotting" and volume.get("progress_total", 0) > 10**8)
            os.kill(await_restic(self.peer, "backup"), signal.SIGKILL)
            failure.result()
        self.assertTrue(os.listdir(directory / "locks"))
        self.assert_recovers(earlier)
        wait_for("the removal of the lock", lambda: not os.listdir(directory / "locks"))

    def test_an_incomplete_snapshot_is_deleted(self) -> None:
        self.start()
        earlier = self.shop.snapshot()
        with self.repository.spoiled("backup", '"$HOME/restic" "$@"; echo unreadable >&2; exit 3'):
            self.assert_fails("unreadable")
        self.assertEqual([snapshot["id"] for snapshot in self.shop.snapshots()], [earlier])

    def test_without_restic_volumes_work_and_health_warns(self) -> None:
        wrapper = self.repository.home / "wrapper"
        aside = wrapper.rename(wrapper.with_name("aside"))
        self.start()
        self.shop.release("v2").await_warning("snapshot_failing", "restic is not installed")
        self.assertIn("install that package", self.try_snapshot().text)
        aside.rename(wrapper)
        self.assert_recovers(self.shop.snapshot())

    def test_the_check_of_a_peer_tries_the_repository(self) -> None:
        def check() -> str:
            return subprocess.check_output([BIN / "jsl-peer", "--check",
                                            *self.cluster.arguments(self.peer)], text=True)

        self.cluster.settings = self.repository.settings()
        self.cluster.configure()
        self.assertRegex(check(), r"\nok +snapshots .* accepts and deletes")
        self.repository.password_file.write_text("another password\n")
        self.assertRegex(check(), r"\nabsent +snapshots .* the password does not open")


restart_in_mount_namespace()
unittest.main()
