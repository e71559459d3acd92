#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""O4, M5, W35: a worker has the class archive of an application before it has ever started it."""

import sys
import unittest
from pathlib import Path

from disk_cluster import Disk, DiskCluster
from fixture import wait_for

sys.path.append(str(Path(__file__).parent.parent / "background"))
from archived_function import Archived  # noqa: E402

cluster = DiskCluster(volumes="takeover-ms = 2000 snapshots = no", token="administrator")
cluster.gateway.settings = "change-voters = yes"
api = cluster.start().gateway.client


class Successors(unittest.TestCase):
    def test_a_takeover_starts_with_the_archive(self) -> None:
        disk = Disk(cluster).create()
        wait_for("a standby", disk.view, lambda view: "standby" in view)
        shop, old = Archived(cluster, api, "shop", f"--volume-disk {disk.name}"), disk.owner()
        self.assertFalse(shop.has_archive())
        standby = cluster.dir / f"peer-{disk.view()['standby']}"
        wait_for("the standby's archive", lambda: list(standby.glob("archive/*/*.jsa")))
        old.kill()
        disk.owner(other_than=old)
        self.assertEqual((shop.has_archive(), shop.rows()), (True, ["start"] * 2))
        cluster.start()

    def test_the_target_of_a_move_starts_with_the_archive(self) -> None:
        wiki = Archived(cluster, api, "wiki", "--jvm-option=-Dwiki")
        wiki.obtain_archive()
        wiki.client("volume", f"move {api.ok('GET', '/volumes/wiki').json['worker'] % 3 + 1}")
        self.assertEqual((wiki.has_archive(), wiki.rows()), (True, ["start"] * 4))

    def test_the_successor_of_a_drained_machine_builds_the_archive(self) -> None:
        blog = Archived(cluster, api, "blog", "--jvm-option=-Dblog --idle-ms 3000", volume=False)
        blog.rows()
        worker = api.ok("GET", "/functions/blog/instances").json["instances"][0]["worker"]
        blog.await_builds(1)
        blog.await_states()
        starts = blog.client("logs").count("modified")
        api.ok("POST", f"/machines/{worker}/drain")
        self.addCleanup(api.ok, "POST", f"/machines/{worker}/resume")
        blog.await_builds(2)
        self.assertEqual(blog.client("logs").count("modified"), starts)
        self.assertTrue(blog.has_archive())


with cluster:
    unittest.main()
