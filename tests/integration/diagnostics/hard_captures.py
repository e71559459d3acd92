#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""W33: heap dumps and profiles of full, busy and sleeping instances, on both JDKs."""

import contextlib
import subprocess
import unittest
from pathlib import Path

from fixture import Cluster, paused, wait_for
from fixture.jdks import choose_jdks, prefix_for
from fixture.sleep import wait_for_state
from patient import SECRET, Patient, count_leaks, holders


class DefaultJdk(unittest.TestCase):
    choice = "default"
    jdk: Path
    cluster: Cluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.jdk, = choose_jdks(cls.choice)
        cls.cluster = cls.enterClassContext(Cluster())
        cls.cluster.peers[0].prefix = prefix_for(cls.jdk)
        cls.cluster.start()

    def deploy(self, name: str, **fields: object) -> Patient:
        return self.enterContext(Patient(self.cluster.gateway.client, name, **fields))

    def test_a_nearly_full_heap_that_exceeds_the_disk_is_dumped(self) -> None:
        for memory_mb, leaks in (64, 60_000), (128, 121_000):  # Serial and G1
            f = self.deploy(f"full{memory_mb}", server=True,
                            limits={"memory_mb": memory_mb, "disk_mb": 16})
            f.call(f"/leak?{leaks}")
            self.assertEqual(leaks, count_leaks(f.capture("heap-dump")))
            self.assertGreater(f.instance()["heap_used_bytes"], 0.93 * (memory_mb << 20))
            self.assertIn("raise --memory-mb", f.refusal("profile"))
            f.expect_no_trace(self.cluster)

    def test_a_profile_needs_disk_space(self) -> None:
        f = self.deploy("small", server=True, limits={"disk_mb": 1})
        self.assertIn("raise --disk-mb", f.refusal("profile"))
        f.expect_no_trace(self.cluster)

    def test_a_handler_that_never_returns_is_captured(self) -> None:
        f = self.deploy("busy", concurrency=1)
        self.enterContext(contextlib.closing(f.api.connect().begin("GET", "/fn/busy/spin")))
        wait_for("the call", lambda: "spinning" in f.log())
        stacks = f.capture("profile?seconds=2&format=collapsed").decode()
        self.assertRegex(stacks, r"\A([^\r\n]+ \d+\n)+\Z")
        self.assertIn(';Patient$Odd.run;Patient$Odd.a "b" 1?&c?;Patient.plantedHotMethod ', stacks)
        file = self.cluster.dir / "busy.jfr"
        subprocess.run(f.client("profile", file, "--seconds", "1"), check=True)
        self.assertIn(b"Patient.plantedHotMethod()", subprocess.check_output(
            [self.jdk / "bin/jfr", "print", "--events", "jdk.ExecutionSample", file]))
        self.assertEqual(0, count_leaks(f.capture("heap-dump")))

        waiting = f.api.connect().begin("POST", f"{f.path}/profile?seconds=300")
        wait_for("the profile", lambda: f.log().count("records a profile") == 3)
        self.cluster.peers[0].kill()
        self.assertEqual(503, waiting.finish().status)
        self.cluster.start()

    def test_a_profile_outlasts_the_limits_and_has_no_secret(self) -> None:
        f = self.deploy("brief", server=True, idle_ms=2000, limits={"cpu_ms": 500})
        self.assertNotIn(SECRET.encode(), f.capture("profile?seconds=3"))
        f.capture("profile?seconds=1&format=collapsed")
        f.expect_no_trace(self.cluster)
        wait_for("the idle stop", lambda: "has ended" in f.log())
        self.assertNotIn("synced", f.log())

    def test_a_sleeping_instance_must_be_woken(self) -> None:
        f = self.deploy("sleepy", server=True, hibernate=True, idle_ms=2000)
        f.capture("profile?seconds=1")
        wait_for_state(self.cluster, f.name, "sleeping")
        self.assertIn("call the function to wake it", f.refusal("heap-dump"))
        f.call("/leak?7")
        self.assertEqual(7, count_leaks(f.capture("heap-dump")))

    def test_a_slow_dump_fails_no_call(self) -> None:
        f = self.deploy("slow", server=True, health_path="/", limits={"wall_ms": 2000})
        for _ in range(100):  # on a busy machine, one call for all could exceed wall_ms
            f.call("/leak?1000")
        dump = f.api.connect().begin("POST", f"{f.path}/heap-dump")
        with paused(*wait_for("the holder", lambda: holders(self.cluster))):
            call = f.api.connect().begin("GET", "/fn/slow/await-dump")
            age_ms = int(f.instance()["age_ms"])
            wait_for("wall_ms to pass", lambda: int(f.instance()["age_ms"]) > age_ms + 4000)
        self.assertEqual("fine", call.finish().text)
        self.assertEqual(100_000, count_leaks(dump.finish().data))
        f.expect_no_trace(self.cluster)


class NewestJdk(DefaultJdk):
    choice = "newest"


class OtherWorkers(unittest.TestCase):
    def test_a_heap_is_dumped_in_parallel_and_without_a_sandbox(self) -> None:
        """The JVM uses several threads only if it has at least six processors."""
        for settings in "", 'runner { isolation = "none" }':
            with Cluster(settings=settings) as cluster:
                cluster.peers[0].prefix = prefix_for(*choose_jdks("newest"))
                f = Patient(cluster.start().gateway.client, "f", server=True,
                            jvm_options=["-XX:+UseParallelGC"])
                f.call("/leak?100000")
                self.assertEqual(100_000, count_leaks(f.capture("heap-dump")))


unittest.main()
