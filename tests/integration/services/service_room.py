#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""W3, W8: the target of a nested call starts although its caller holds what it needs."""

import os
import unittest

from fixture import Cluster
from service_caller import call, deploy


class Room(unittest.TestCase):
    def start(self, memory_mb: int, instances: int, **env: str) -> None:
        """Leaves both functions without an instance, on a worker with one core."""
        settings = f"functions {{ memory-mb = {memory_mb} reserve-mb = 1024 }}"
        cluster = self.enterContext(Cluster(settings=settings).start())
        self.api = cluster.gateway.client.with_new_key("ann", hosting=True, instances=instances)
        deploy(self.api, "stock")
        deploy(self.api, "shop", "stock", env=env)
        cluster.stop()
        cluster.peers[0].prefix = ["taskset", "--cpu-list", str(min(os.sched_getaffinity(0)))]
        cluster.start()
        self.assertEqual(200, self.api.retry("GET", "/readyz?for=functions").status)

    def assert_the_caller_stays(self) -> None:
        self.assertRegex(call(self.api, "shop", "stock"), "^200 ")
        self.assertEqual("false", self.api.ok("GET", "/fn/shop/").headers["JSL-Cold"])

    def test_the_caller_has_the_only_instance_of_its_key(self) -> None:
        self.start(memory_mb=1024, instances=1)
        self.assert_the_caller_stays()

    def test_the_caller_leaves_too_little_memory_for_a_start(self) -> None:
        self.start(memory_mb=200, instances=8)
        self.assert_the_caller_stays()

    def test_the_start_of_the_caller_has_the_only_core(self) -> None:
        self.start(memory_mb=1024, instances=8, AT_START="http://stock.jsl.internal/")
        self.assertIn("jsl-caller=shop", self.api.ok("GET", "/fn/shop/start").text)


unittest.main()
