#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""W35: an application gets a class archive from a real start, and never depends on it."""

import time
import unittest

from archived_function import Archived
from fixture import Cluster

began_s = int(time.time())
cluster = Cluster(settings="volumes { snapshots = no }", token="t" * 32).start()
admin = cluster.gateway.client
ann = admin.with_new_key("ann", hosting=True)
cache = cluster.data / "archive/applications"
shop = Archived(cluster, ann, "shop", "--main-jar app.jar --env TOKEN=correct-horse", ".")


class Archives(unittest.TestCase):
    """The tests share the archive of shop, and run in the order of their names."""

    def test_1_the_build_does_not_run_the_application(self) -> None:
        self.assertFalse(shop.has_archive())
        shop.obtain_archive()
        self.assertEqual(shop.rows(), ["start"] * 3)
        [archive] = cache.glob("*.jsa")
        self.assertIn(b"BEGAN", archive.read_bytes())  # so it has followed the Class-Path
        self.assertNotIn(b"correct-horse", archive.read_bytes())
        self.assertEqual(cache.stat().st_mode & 0o077, 0)

    def test_2_it_outlasts_the_variables_and_the_peer(self) -> None:
        shop.client("env", "TOKEN=battery-staple")
        self.assertTrue(shop.has_archive())
        cluster.peers[0].kill()
        cluster.start()
        self.assertTrue(shop.has_archive())
        [modified_s] = shop.modified_s()
        self.assertTrue(began_s <= modified_s <= time.time(), modified_s)
        self.assertIn("other a", shop.client("exec", "--main 'Script$Other' -- a"))
        self.assertEqual((shop.builds(), shop.failures()), (1, []))

    def test_3_damage_leads_to_one_ordinary_start(self) -> None:
        [archive] = cache.glob("*.jsa")
        content = bytearray(archive.read_bytes())
        content[len(content) // 3] ^= 1
        archive.unlink()
        archive.write_bytes(content)
        starts = len(shop.rows())
        self.assertFalse(shop.restart())
        self.assertEqual((len(shop.rows()), len(shop.failures())), (starts + 1, 1))
        shop.obtain_archive()

    def test_4_it_is_not_for_others(self) -> None:
        bob = admin.with_new_key("bob", hosting=True)
        for api, name, options, expected in ((ann, "twin", "", True), (bob, "foreign", "", False),
                                             (ann, "off", "--class-archive=no", False)):
            other = Archived(cluster, api, name, f"--main-jar app.jar {options}", ".")
            self.assertEqual(other.has_archive(), expected, name)


with cluster:
    unittest.main(failfast=True)
