#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""V1, V2: a volume stays with its disk, whatever happens to workers and to the store."""

import fcntl
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from fixture import BIN, Cluster, DevCluster, wait_for
from fixture.sleep import wait_for_state
from ledger_function import Ledger
from separate_disks import SeparateDisks, volumes_of
from tar_bytes import pack, unpack


class ThreePeers(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(SeparateDisks(peers=3)).start()
        self.shop = Ledger(self.cluster.gateway.client, "shop", limits={"queue_wait_ms": 1000})
        self.shop.release("v1").add("first")
        self.home = self.cluster.peers[self.shop.volume()["worker"] - 1]
        self.other = next(peer for peer in self.cluster.peers if peer is not self.home)

    def test_the_function_is_down_while_its_worker_is(self) -> None:
        self.home.kill()
        self.shop.await_warning("volume_unavailable", f"{self.home.id}")
        self.assertEqual(self.shop.call().status, 503)
        self.assertEqual(self.shop.try_release("v2").json["code"], "volume_unavailable")
        self.home.start()
        self.shop.await_rows("first")
        self.assertEqual(self.shop.text(), "v1")

    def test_the_cluster_follows_a_moved_directory(self) -> None:
        self.home.stop()
        self.other.stop()
        shutil.rmtree(volumes_of(self.other))
        volumes_of(self.home).rename(volumes_of(self.other))
        self.cluster.start()
        self.shop.await_rows("first")
        self.assertEqual(self.shop.volume()["worker"], self.other.id)
        wait_for("the line in the log", lambda: f"shop changes from worker {self.home.id} to "
                 f"worker {self.other.id}" in self.cluster.logs())
        self.assertEqual(self.shop.lines("hooks"), ["v1"])

    def test_a_copied_directory_serves_only_if_an_administrator_chooses_it(self) -> None:
        api = self.shop.api
        self.other.stop()
        shutil.rmtree(volumes_of(self.other))
        subprocess.check_call(["cp", "-a", volumes_of(self.home), volumes_of(self.other)])
        self.shop.add("second")
        self.other.start()
        self.shop.await_warning("volume_old_copy", f"current data is on worker {self.home.id}")
        self.home.stop()
        self.other.kill()
        self.other.start()
        self.shop.await_warning("volume_unavailable", f"is on worker {self.home.id}")
        self.home.start()
        self.shop.await_rows("first", "second")
        for worker, rows in (self.other, ["first"]), (self.home, ["first", "second"]):
            copy, = wait_for("the old copy", lambda: [
                v for v in api.retry("GET", "/volumes").json["volumes"] if v.get("old_copy")])
            self.assertEqual(copy["worker"], worker.id)
            self.assertIn(f"volume {copy['id']} export", copy["problem"])
            archive = api.retry("GET", f"/volumes/{copy['id']}/export").data
            self.assertEqual(unpack(archive)["rows"].decode().split(), rows)
            api.expect(409, "POST", f"/volumes/{copy['id']}/adopt")
            api.expect(200, "POST", f"/volumes/{copy['id']}/adopt", {"accept_loss": True})
            self.shop.await_rows(*rows)

    def test_a_lost_volume_starts_empty_and_takes_an_import(self) -> None:
        self.home.kill()
        self.shop.await_warning("volume_unavailable", "naming empty")
        self.assertEqual(self.shop.try_restore("empty", accept_loss=True).status, 202)
        wait_for("the new directory", self.shop.volume, lambda v: v["state"] == "ready")
        wait_for("the import", lambda: self.shop.api.send(
            "PUT", "/volumes/shop/import", pack(rows=b"saved\n")).status == 200)
        self.shop.await_rows("saved")


class OnePeer(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster()).start()
        self.api, self.peer = self.cluster.gateway.client, self.cluster.peers[0]
        self.shop = Ledger(self.api, "shop").release("v1").add("first")
        self.dir = self.cluster.data / "volumes" / self.shop.volume()["id"]

    def test_the_processes_of_a_killed_worker_are_awaited(self) -> None:
        with open(self.dir / "writer") as lock:
            with self.assertRaises(BlockingIOError):
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            self.peer.kill()
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.cluster.start()
            call = self.api.connect().begin("POST", "/fn/shop/read?rows")
            wait_for_state(self.cluster, "shop", "starting")
            call.sock.settimeout(3)
            with self.assertRaises(TimeoutError):
                call.sock.recv(1)
            call.sock.settimeout(60)
        self.assertEqual(call.finish().text, "first\n")

    def test_a_missing_directory_is_not_created_again(self) -> None:
        self.peer.stop()
        aside = self.dir.rename(self.cluster.dir / "aside")
        self.cluster.start()
        self.shop.await_warning("volume_unavailable", "is missing on worker 1")
        self.assertEqual(self.shop.call().status, 503)
        self.assertEqual(self.shop.try_release("v2").json["code"], "volume_unavailable")
        self.peer.stop()
        self.assertFalse(self.dir.exists())
        aside.rename(self.dir)
        self.cluster.start()
        self.shop.await_rows("first")

    def test_a_damaged_state_is_reported_and_left_alone(self) -> None:
        self.peer.stop()
        state = self.dir / "state"
        damaged = b"\xff" + state.read_bytes()[1:]
        state.write_bytes(damaged)
        self.cluster.start()
        self.shop.await_warning("volume_unavailable", "are damaged")
        self.assertEqual(self.shop.call().status, 503)
        self.assertEqual(state.read_bytes(), damaged)
        self.api.ok("DELETE", "/functions/shop")
        self.api.ok("DELETE", "/volumes/shop")
        wait_for("the deletion", lambda: not self.dir.exists())

    def test_no_instance_starts_on_a_disk_without_its_reserve(self) -> None:
        disk = self.cluster.dir / "disk"
        disk.mkdir()
        if subprocess.call(["mount", "-t", "tmpfs", "-o", "size=100m", "tmpfs", disk]) != 0:
            self.skipTest("this user cannot mount a file system")
        try:
            self.peer.stop()
            subprocess.check_call(["cp", "-a", self.dir.parent, disk])
            (disk / "filler").write_bytes(bytes(80 << 20))
            self.cluster.settings = f'volumes {{ dir = "{disk}/volumes" }}'
            self.cluster.start()
            self.shop.await_warning("volume_full", "the disk of worker 1 is full")
            self.assertEqual(self.shop.call().status, 503)
            (disk / "filler").unlink()
            self.shop.await_rows("first")
            (disk / "filler").write_bytes(bytes(80 << 20))
            self.shop.await_warning("volume_full", "is running, but could not be restarted")
            self.assertEqual(self.shop.lines(), ["first"])
        finally:
            subprocess.check_call(["umount", "--lazy", disk])

    def restore(self, backup: Path) -> None:
        self.cluster.stop()
        shutil.rmtree(self.peer.data)
        subprocess.check_call([*self.peer.command(), "--restore", backup])
        self.cluster.start()

    def test_after_a_restore_known_volumes_resume_and_others_await_adoption(self) -> None:
        backup = self.cluster.dir / "jsl.backup"
        self.assertIn("does not contain the data of 1 volume", subprocess.check_output(
            [BIN / "jsl-client", "backup", backup], stderr=subprocess.STDOUT, text=True,
            env={**os.environ, "JSL_GATEWAY": self.api.url()}))
        self.shop.release("v2").add("second")
        wiki = Ledger(self.api, "wiki").release("v1").add("page")
        self.restore(backup)
        self.shop.await_rows("first", "second")
        self.assertEqual(self.shop.text(), "v1")
        self.assertEqual(wiki.volume()["state"], "unclaimed")
        self.api.ok("POST", "/volumes/wiki/adopt", {})
        wiki.release("v1", volume=None, volume_mb=None).await_rows("page")


class Development(unittest.TestCase):
    def assert_data_survives(self, cluster: Cluster) -> None:
        shop = Ledger(cluster.start().gateway.client, "shop").release("v1").add("first")
        self.assertEqual(shop.try_release("bad", "damage").status, 422)
        cluster.stop()
        cluster.start()
        shop.await_rows("first")
        self.assertNotIn("volumes are temporary", cluster.output())

    def test_a_data_directory_that_only_its_owner_can_enter(self) -> None:
        cluster = DevCluster()
        with cluster:
            (cluster.dir / "home").mkdir(0o700)
            cluster.options = ("--data-dir", str(cluster.dir / "home/data"))
            self.assert_data_survives(cluster)

    @unittest.skipUnless(os.geteuid() == 0, "the other tests already run as an ordinary user")
    def test_an_ordinary_user(self) -> None:
        cluster = DevCluster()
        with cluster:
            cluster.options = ("--data-dir", str(cluster.data))
            cluster.gateway.run_as_nobody()
            self.assert_data_survives(cluster)

    def test_without_a_data_directory_volumes_are_temporary(self) -> None:
        with DevCluster() as cluster:
            Ledger(cluster.start().gateway.client, "shop").release("v1").add("first")
            cluster.stop()
            self.assertIn("volumes are temporary", cluster.output())
            self.assertEqual(list(cluster.dir.glob("jsl-dev-*")), [])


unittest.main()
