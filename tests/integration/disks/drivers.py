#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""O3, O6, S52: bad drivers, deletions and restores lose no data and start nothing empty."""

import os
import shutil
import subprocess
import unittest

from disk_cluster import Disk, DiskCluster, Ledger
from fixture import BIN, wait_for

cluster = DiskCluster(1, 'default-disk = "safe" driver-timeout-ms = 5000 snapshots = no')
api, peer = cluster.start().gateway.client, cluster.peers[0]
safe = Disk(cluster).create()
shop = Ledger(api, "shop", limits={"queue_wait_ms": 1000}).release("v1").add("first")


def delete(disk: Disk) -> None:
    api.ok("DELETE", disk.path)
    wait_for("the deletion", lambda: api.retry("GET", disk.path).status == 404)


class Drivers(unittest.TestCase):
    def test_an_unknown_driver_is_named_and_can_be_corrected(self) -> None:
        disk = Disk(cluster, "typo")
        disk.try_create(driver="tset")
        disk.await_problem("worker 1: it has no driver tset")
        self.assertEqual(disk.ledger("early").try_release("v1").status, 409)
        delete(disk.create())

    def test_options_stay_text(self) -> None:
        text, disk = "$(touch hit) `touch hit`; 'é' \\ \"", Disk(cluster, "text")
        cluster.hook("create", 'printf %s "$JSL_DISK_OPTION_MY_KEY" >seen; env >variables')
        self.addCleanup(cluster.hook, "create", None)
        disk.definition["options"] = {"dir": str(cluster.storage), "my_key": text}
        delete(disk.create())
        self.assertEqual((cluster.storage / "seen").read_text(), text)
        self.assertNotIn("HOME=", (cluster.storage / "variables").read_text())

    def test_each_fault_of_a_driver_is_explained(self) -> None:
        self.addCleanup(cluster.hook, "create", None)
        self.addCleanup(cluster.hook, "attach", None)
        (foreign := cluster.dir / "foreign").mkdir()
        (foreign / "thesis").touch()
        for i, (verb, script, problem) in enumerate([
                ("create", r"printf 'pool\n\033[1mis full\377' >&2; exit 3", "is full"),
                ("create", "kill -9 $$", "create has failed with the signal 9"),
                ("create", "exec tail -f /dev/null", "has not finished within 5000 ms"),
                ("attach", "head -c 1000000 /dev/urandom; exit 0", "must print the absolute path"),
                ("attach", "echo /absent; exit 0", "/absent: No such file"),
                ("attach", f"echo {foreign}; exit 0", "is not this disk")]):
            with self.subTest(script):
                cluster.hook("create", "")
                cluster.hook(verb, script)
                disk = Disk(cluster, f"bad-{i}")
                disk.try_create()
                disk.await_problem(problem)
                self.assertTrue(disk.view()["problem"].isprintable())
                delete(disk)
        self.assertEqual(os.listdir(foreign), ["thesis"])

    def test_an_empty_mount_point_never_becomes_the_disk(self) -> None:
        (empty := cluster.dir / "empty").mkdir()
        cluster.hook("attach", f"echo {empty}; exit 0")
        identity = safe.directory() / "disk-id"
        identity.rename(identity.with_name("aside"))  # the attachment breaks
        safe.await_problem("is not this disk")
        identity.with_name("aside").rename(identity)
        shop.await_warning("volume_unavailable", "its disk safe is unavailable")
        self.assertEqual((shop.call().status, os.listdir(empty)), (503, []))
        self.assertIn("no worker has attached the disk",
                      api.expect(503, "GET", "/volumes/shop/export")["detail"])
        cluster.hook("attach", None)
        shop.await_rows("first")

    def test_a_disk_grows_when_its_driver_succeeds(self) -> None:
        cluster.hook("resize", "echo the pool is full >&2; exit 1")
        api.ok("PATCH", safe.path, {"size_gb": 3})
        wait_for("the warning", safe.view, lambda d: "the pool is full" in d.get("warning", ""))
        self.assertEqual((safe.view()["size_gb"], shop.lines()), (1, ["first"]))
        cluster.hook("resize", None)
        wait_for("the new size", safe.view, lambda d: d["size_gb"] == 3 and "warning" not in d)
        self.assertEqual((safe.directory().parent / "size").read_text(), "3\n")

    def test_only_an_empty_disk_is_deleted(self) -> None:
        disk = Disk(cluster, "short").create()
        device = disk.directory().parent
        disk.ledger("note").release("v1")
        api.ok("DELETE", "/functions/note")
        self.assertIn("1 volume, such as note", api.expect(409, "DELETE", disk.path)["detail"])
        api.ok("DELETE", "/volumes/note")
        self.assertTrue(device.exists())
        delete(disk)
        self.assertFalse(device.exists())

    def test_a_restored_store_touches_no_disk_before_its_adoption(self) -> None:
        backup = cluster.dir / "jsl.backup"
        subprocess.check_call([BIN / "jsl-client", "backup", backup],
                              env=os.environ | {"JSL_GATEWAY": api.url()})
        later = Disk(cluster, "later").create()
        later.ledger("wiki").release("v1").add("page")
        identity = later.view()["id"]
        cluster.stop()
        shutil.rmtree(cluster.dir / peer.name)
        subprocess.check_call([*peer.command(), "--restore", backup])
        before = len(cluster.calls())
        cluster.start()
        shop.await_warning("volume_unavailable", "its disk safe is unavailable")
        self.assertEqual(safe.view()["state"], "unadopted")
        self.assertEqual(set(cluster.calls()[before:]), {"1 check"})
        api.ok("POST", "/disks/safe/adopt")
        shop.await_rows("first")

        api.ok("POST", "/disks/later/adopt", later.definition | {"id": identity})
        later.owner()
        self.assertIn("such as wiki", api.expect(409, "DELETE", later.path)["detail"])
        api.ok("POST", "/volumes/wiki/adopt", {})
        later.ledger("wiki").release("v1").await_rows("page")


with cluster:
    unittest.main()
