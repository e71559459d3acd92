#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""W25: the settings and quotas that limit sleeping instances."""

import unittest
from concurrent.futures import ThreadPoolExecutor

from fixture import Client, Cluster, wait_for
from sleeping_function import Function, images, require_images


class Limits(unittest.TestCase):
    def start(self, settings: str = "") -> None:
        self.cluster = self.enterContext(Cluster(settings=f"functions {{ {settings} }}").start())

    def sleeper(self, name: str, first: str = "/", owner: Client | None = None) -> Function:
        function = Function(self.cluster, name, first=first, owner=owner)
        function.await_state("sleeping")
        return function

    def assert_only_two_sleep(self, reason: str, first: str = "/",
                              owner: Client | None = None) -> None:
        a, b = self.sleeper("a", first, owner), self.sleeper("b", first, owner)
        a.expect_wake()
        a.await_state("sleeping")
        self.sleeper("c", first, owner)
        b.await_end(reason)
        a.expect_wake()
        b.expect_new_instance()

    def test_the_least_recently_used_image_is_discarded(self) -> None:
        self.start("hibernation-mb = 300")
        self.assert_only_two_sleep("functions.hibernation-mb", "/fill?100")

    def test_a_woken_instance_loses_its_image_to_a_sleeping_one(self) -> None:
        self.start("hibernation-mb = 260")
        a = Function(self.cluster, "a", first="/fill?100", idle_ms=5000)
        a.expect_wake()
        self.assertEqual(1, len(images(self.cluster.peers[0])))

        def sleepers_while_a_is_busy() -> float:
            a.expect_same_instance()
            return self.cluster.peers[0].client.metrics()['jsl_instances{state="sleeping"}']

        with ThreadPoolExecutor() as threads:
            threads.submit(self.sleeper, "b", "/fill?160")
            wait_for("b to sleep", sleepers_while_a_is_busy)
        self.assertEqual(1, len(images(self.cluster.peers[0])))

    def test_a_worker_has_a_limit_of_sleeping_instances(self) -> None:
        self.start("max-sleeping = 2")
        self.assert_only_two_sleep("functions.max-sleeping")

    def test_a_key_has_a_separate_quota_for_sleeping_instances(self) -> None:
        self.start()
        ann = self.cluster.gateway.client.with_new_key("ann", hosting=True, instances=1, sleeping=2)
        self.assert_only_two_sleep("--sleeping", owner=ann)

    def test_sleeping_instances_leave_descriptors_for_the_peer(self) -> None:
        self.cluster = self.enterContext(Cluster())
        self.cluster.peers[0].prefix = ["prlimit", "--nofile=256"]
        self.cluster.start()
        self.assert_only_two_sleep("open files")

    def test_a_sleep_has_a_maximum_length(self) -> None:
        self.start("max-sleep-ms = 1000")
        f = Function(self.cluster, "f")
        f.await_end("functions.max-sleep-ms")
        f.expect_new_instance()

    def test_without_disk_space_an_instance_is_frozen_until_its_memory_is_needed(self) -> None:
        self.start("hibernation-mb = 0 memory-mb = 200")
        a = Function(self.cluster, "a", first="/fill?100")
        a.expect_wake("frozen")
        a.await_log("functions.hibernation-mb")
        Function(self.cluster, "b", first="/fill?100")
        a.await_end("functions.memory-mb")

    def test_instances_hibernate_early_when_memory_is_short(self) -> None:
        self.start("memory-mb = 300")
        functions = [Function(self.cluster, name, first="/fill?80", idle_ms=3_600_000)
                     for name in "abcd"]
        for function in functions * 2:
            function.expect_same_instance()
        functions[0].await_log("sleeping before idle_ms")


require_images()
unittest.main()
