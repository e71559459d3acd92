#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-disks
"""O3, O4: the timers of a replicated disk that last a minute. Both run at the same time."""

import time
import unittest

from disk_cluster import Disk, DiskCluster
from fixture import wait_for
from ledger_function import SOURCE

HANGING_HOOK = SOURCE.replace('append("hooks", args[0])',
                              "new java.util.concurrent.Semaphore(0).acquireUninterruptibly()")


class Timeouts(unittest.TestCase):
    def test_a_hook_and_a_check_have_a_minute(self) -> None:
        cluster = self.enterContext(DiskCluster(volumes="snapshots = no",
                                                settings="queue { drain-ms = 1000 }"))
        cluster.start()
        disk = Disk(cluster).create()
        shop = disk.ledger("shop", source=HANGING_HOOK, shutdown_ms=600000).release("v1").add("a")
        old, new = disk.owner(), cluster.peers[disk.view()["standby"] - 1]
        for peer in cluster.peers:
            if peer is not new:
                cluster.hook(f"check-{peer.id}", "echo the key has expired >&2; exit 1")

        start = time.monotonic()
        disk.move(new)
        self.assertGreaterEqual(time.monotonic() - start, 60)
        self.assertEqual((disk.owner(other_than=old), shop.lines()), (new, ["a"]))
        wait_for("the warning", disk.view, lambda d: "the key has expired" in d.get("warning", ""))
        new.kill()  # a stop would wait for the hook again


unittest.main()
