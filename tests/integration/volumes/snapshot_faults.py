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

from fixture import BIN, wait_for
from fixture.sleep import instances, wait_for_state
from ledger_function import problem
from loop_disk import restart_in_mount_namespace
from repositories import await_restic, command_lines
from snapshot_case import Case

SECRET = "wJalrXUtnFEMI-secret-key"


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

    def test_manual_snapshots_have_their_own_count(self) -> None:
        self.start()
        self.shop.release("v2")
        taken = [self.shop.add(str(number)).snapshot() for number in range(22)]
        # Shortly after midnight, the last snapshot of the previous day stays too.
        manual = wait_for("the expiry", lambda: [s for s in self.shop.snapshots()
                                                 if s["kind"] == "manual"],
                          lambda listed: len(listed) < 20 + len({s["time"][:10] for s in listed}))
        self.assertEqual([snapshot["id"] for snapshot in manual[:20]], taken[:1:-1])
        self.assertEqual(self.rows_of("release"), [["first"]])

    def test_manual_snapshots_do_not_postpone_the_periodic_ones(self) -> None:
        def kinds() -> list[str]:
            self.shop.add("more").snapshot()
            return [snapshot["kind"] for snapshot in self.shop.snapshots()]

        self.start("snapshot-interval-ms = 10000")
        wait_for("a periodic snapshot", kinds, lambda found: "periodic" in found)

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

    def test_the_copy_of_deleted_data_is_freed(self) -> None:
        self.start()
        self.shop.text("fill?100000")
        self.shop.release("v2").await_uploads()
        wait_for("the copy", self.shop.volume, lambda v: v.get("copy_bytes", 0) > 10**8)
        self.shop.text("fill?1")
        wait_for("its removal", self.shop.volume, lambda v: v["copy_bytes"] < 10**6)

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

    def test_a_lasting_lock_shows_in_health(self) -> None:
        self.start("snapshot-interval-ms = 2000")
        with self.repository.spoiled("forget", "echo repository is already locked >&2; exit 1"):
            wait_for("the warning", lambda: str(self.shop.add("more").warnings()),
                     lambda warnings: "already locked" in warnings)
        wait_for("the warning to end", lambda: not self.shop.warnings())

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
            return subprocess.run([BIN / "jsl-peer", "--check", *self.cluster.arguments(self.peer)],
                                  stdout=subprocess.PIPE, text=True).stdout

        self.cluster.settings = self.repository.settings()
        self.cluster.configure()
        self.assertRegex(check(), r"\nok +snapshots .* accepts and deletes")
        self.repository.password_file.write_text("another password\n")
        self.assertRegex(check(), r"\nabsent +snapshots .* the password does not open")


restart_in_mount_namespace()
unittest.main()
