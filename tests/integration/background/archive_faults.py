#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""W35: class archives through a crash, a new JDK, a full cache, and on a second worker."""

import os
import re
import shutil
import signal
import tempfile
import unittest
from pathlib import Path
from zipfile import ZipFile

from archived_function import Archived, build
from fixture import Cluster, read_proc, wait_for, with_descendants
from fixture.jdks import choose_jdks, copy_jdk, java_version

SETTINGS = "volumes {{ snapshots = no }} runner {{ slots = 1 {} }}"


def files(cluster: Cluster, suffix: str) -> list[Path]:
    return [file for file in cluster.data.glob(f"archive/applications/*{suffix}")
            if file.suffix != ".time"]


def dumpers(cluster: Cluster) -> list[int]:
    return [pid for pid in with_descendants([cluster.peers[0].process.pid])
            if re.search("-Xshare:dump.*/jsl/jars/", read_proc(f"/proc/{pid}/cmdline"))]


class Faults(unittest.TestCase):
    def start(self, settings: str = "") -> Cluster:
        return self.enterContext(Cluster(settings=SETTINGS.format(settings))).start()

    def test_a_peer_is_killed_while_it_builds(self) -> None:
        cluster = self.start()
        shop = Archived(cluster, cluster.gateway.client, "shop")
        with shop.spawn("restart"):
            dumper, = wait_for("the build", lambda: dumpers(cluster), interval_s=0.01)
            os.kill(dumper, signal.SIGSTOP)
        cluster.peers[0].kill()
        self.assertEqual(files(cluster, ""), files(cluster, ".classes"))
        cluster.start()
        self.assertFalse(shop.has_archive())
        shop.await_builds(1)
        self.assertEqual((shop.restart(), shop.failures()), (True, []))

    def test_the_jdk_is_replaced_between_two_starts(self) -> None:
        # A sandbox has its own /tmp.
        home = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        old, new = choose_jdks("default") + choose_jdks("newest")
        copy_jdk(old, home)
        cluster = self.start(f'jdk "own" {{ home = "{home}" }}')
        shop = Archived(cluster, cluster.gateway.client, "shop", "--jdk own")
        shop.obtain_archive()
        os.utime(home / "lib/modules")
        self.assertFalse(shop.restart())
        shop.await_builds(2)  # from the stored list
        self.assertTrue(shop.restart())
        cluster.peers[0].stop()
        shutil.rmtree(home)
        copy_jdk(new, home)
        if new == old:
            os.utime(home / "lib/modules")  # or the first archive would fit again
        cluster.start()
        self.assertFalse(shop.has_archive())
        shop.client("restart")
        shop.await_builds(3)
        self.assertEqual((shop.restart(), shop.failures()), (True, []))

    def test_each_jdk_takes_the_options_that_shape_an_archive(self) -> None:
        options = ("--add-opens=java.base/java.lang=ALL-UNNAMED", "--add-modules=java.sql",
                   "--enable-preview", "-XX:+UseCompactObjectHeaders", "-XX:+UseParallelGC")
        for jdk in choose_jdks(None):
            cluster = self.start(f'jdk "own" {{ home = "{jdk}" }}')
            words = " ".join(f"--jvm-option={option}" for option in options)
            Archived(cluster, cluster.gateway.client, "shop", f"--jdk own {words}").obtain_archive()

    def test_the_newest_jdk_links_the_classes_for_each_collector(self) -> None:
        jdk, = choose_jdks("newest")
        if java_version(jdk) < 25:
            self.skipTest("an AOT cache needs JDK 25")
        cluster = self.start(f'jdk "own" {{ home = "{jdk}" }}')
        for name in "G1", "Serial", "Parallel", "Shenandoah":
            Archived(cluster, cluster.gateway.client, name.lower(),
                     f"--jdk own --jvm-option=-XX:+Use{name}GC").obtain_archive()
        # Only an AOT cache has the class of a lambda that has never run.
        self.assertEqual([b"Library$$Lambda" in file.read_bytes()
                          for file in files(cluster, ".jsa")], [True] * 4)

    def test_jars_keep_their_times_in_each_layout(self) -> None:
        cluster = self.start()
        app = build(cluster.dir)
        stored = shutil.copy(app / "library.jar", cluster.dir)
        with ZipFile(stored, "a") as jar:
            jar.writestr("padding", os.urandom(2 << 20))  # too large for an inline file
        functions = [Archived(cluster, cluster.gateway.client, name, options, artifact)
                     for name, options, artifact in (
                         ("whole", "", "all.jar"), ("parts", f"--jar {app}/library.jar", "app.jar"),
                         ("added", f"--main-jar app.jar --file {stored}", "."))]
        for function in functions:
            function.obtain_archive()
        cluster.peers[0].stop()
        cluster.start()
        for function in functions:
            self.assertEqual((function.has_archive(), len(function.modified_s())), (True, 1))

    def test_a_full_cache_keeps_the_archives_of_running_instances(self) -> None:
        cluster = self.start("class-archives-mb = 30")  # an archive has about 20 MB
        first, second = (Archived(cluster, cluster.gateway.client, name, f"--jvm-option=-D{name}")
                         for name in ("first", "second"))
        first.obtain_archive()
        second.restart()
        self.assertIn("class-archives-mb", wait_for("a failure", second.failures)[0])
        self.assertEqual((first.restart(), second.restart(), second.restart()),
                         (True, False, False))
        self.assertEqual((len(files(cluster, ".jsa")), len(second.failures())), (1, 1))

    def test_an_application_that_fails_with_its_archive_loses_it(self) -> None:
        cluster = self.start()
        picky = Archived(cluster, cluster.gateway.client, "picky", "--env PICKY=1")
        picky.restart()
        picky.await_builds(1)
        for _ in range(2):
            picky.client("restart", status=1)
            self.assertFalse(picky.has_archive())
        self.assertIn("starts only without it", picky.failures()[0])
        self.assertEqual((picky.restart(), files(cluster, "")), (False, []))

    def test_stopped_versions_wait_in_a_bounded_queue(self) -> None:
        cluster = self.start()
        shop = Archived(cluster, cluster.gateway.client, "shop")
        with shop.spawn("restart"):
            dumper, = wait_for("the build", lambda: dumpers(cluster), interval_s=0.01)
            os.kill(dumper, signal.SIGSTOP)
        for number in range(12):
            shop.client("update", f"--jvm-option=-Dnumber={number}")
        os.kill(dumper, signal.SIGCONT)
        wait_for("the newest version's archive", shop.restart, interval_s=5)
        self.assertEqual(len(files(cluster, ".classes")), 13)
        self.assertLessEqual(shop.builds(), 10)

    def test_an_agent_sees_every_class(self) -> None:
        cluster = self.start()
        agent = build(cluster.dir) / "agent.jar"
        traced = Archived(cluster, cluster.gateway.client, "traced",
                          f"--file {agent} --jvm-option=-javaagent:agent.jar")
        self.assertEqual((traced.restart(), files(cluster, "")), (False, []))


unittest.main()
