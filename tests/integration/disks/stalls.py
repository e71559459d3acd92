#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: ext4
"""O3: a real file system that stalls or breaks harms nothing else on its worker."""

import mmap
import os
import subprocess
import unittest

from disk_cluster import Disk, DiskCluster, Ledger
from fixture import wait_for
from loop_disk import LoopDisk, restart_in_mount_namespace

KERNEL_DELAY_S = 30  # the default of vm.dirty_expire_centisecs

restart_in_mount_namespace()
# As under systemd, an unmount then also reaches the namespaces of the sandboxes.
subprocess.check_call(["mount", "--make-rshared", "/"])


class OneWorker(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(DiskCluster(1, "snapshots = no"))
        self.api = self.cluster.start().gateway.client
        self.device = LoopDisk(self.cluster.dir / "device", "200M")
        self.device.mount()
        self.addCleanup(self.device.unmount)
        self.addCleanup(self.cluster.stop)
        self.disk = Disk(self.cluster)
        self.disk.definition["options"] = {"dir": str(self.device.directory)}
        self.shop = self.disk.create().ledger("shop").release("v1").add("first")

    def test_a_frozen_disk_delays_only_its_own_functions(self) -> None:
        other = Disk(self.cluster, "other").create()
        subprocess.check_call(["fsfreeze", "--freeze", self.device.directory])
        try:
            write = self.api.connect().begin("POST", "/fn/shop/add?second")
            release = self.api.connect().begin("PUT", "/functions/shop",
                                               self.shop.fields | {"args": ["v2"]})
            for ledger in other.ledger("wiki"), Ledger(self.api, "blog"):
                self.assertEqual(ledger.release("v1").add("page").lines(), ["page"])
            self.assertEqual(self.api.send("GET", "/health").json["status"], "ok")
        finally:
            subprocess.check_call(["fsfreeze", "--unfreeze", self.device.directory])
        self.assertEqual((write.finish().status, release.finish().status), (200, 201))
        self.assertEqual((self.shop.text(), self.shop.lines()), ("v2", ["first", "second"]))

    def test_unsynced_writes_reach_the_device_before_the_kernel_would_write_them(self) -> None:
        marker = os.urandom(32)
        (self.device.directory / "unsynced").write_bytes(marker)
        with (self.device.image.open("rb") as file,
              mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as image):
            wait_for("the sync", lambda: image.find(marker) >= 0, interval_s=1,
                     timeout_s=KERNEL_DELAY_S - 2)

    def test_a_broken_file_system_is_attached_again(self) -> None:
        epoch = self.disk.view()["epoch"]
        self.device.cut_power()
        self.shop.await_log("the worker has lost the disk safe")
        self.device.unmount()
        self.device.mount()
        wait_for("a new attachment", self.disk.view,
                 lambda d: d["state"] == "ready" and d["epoch"] > epoch)
        self.shop.await_rows("first")


unittest.main()
