#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""W23, W24: a fault during a sleep costs at most one start, and images reveal nothing."""

import os
import secrets
import signal
import time
import unittest

from fixture import Cluster, paused, read_proc, wait_for, with_descendants
from sleeping_function import Function, images, require_images

FAILED_WAKES = 'jsl_instance_ends_total{reason="wake_failed"}'
SECRET = secrets.token_hex(16)

require_images()
cluster = Cluster().start()
peer = cluster.peers[0]


def jvms() -> list[int]:
    """The JVM of the function, and its twin while it has one.

    A sleeping JVM has no command line to search, because that is part of its memory.
    """
    return [pid for pid in with_descendants([peer.process.pid])
            if "jsl-twin" in read_proc(f"/proc/{pid}/maps")]


def pagers() -> list[int]:
    return [pid for pid in with_descendants([peer.process.pid])
            if read_proc(f"/proc/{pid}/comm") == "jsl-pager\n"]


class Faults(unittest.TestCase):
    def setUp(self) -> None:
        wait_for("the end of earlier instances", lambda: not jvms() and not images(peer))
        self.f = self.enterContext(Function(cluster, "f", first="/fill?1", env={"SECRET": SECRET}))
        self.f.await_state("sleeping")
        self.before = peer.client.metrics()

    def increase(self, metric: str) -> float:
        return peer.client.metrics()[metric] - self.before[metric]

    def assert_one_start_recovers(self) -> None:
        self.f.expect_new_instance()
        self.f.expect_wake()
        self.assertEqual(1, self.increase("jsl_instance_starts_total"))
        self.assertEqual(0, self.increase('jsl_instance_ends_total{reason="start_failed"}'))

    def begin_long_save(self) -> int:
        """Returns the pager."""
        self.f.expect_same_instance("/fill?100")
        wait_for("the twin", jvms, lambda found: len(found) == 2, interval_s=0.001)
        return wait_for("the pager", pagers, interval_s=0.001)[-1]

    def test_a_damaged_image_is_not_restored(self) -> None:
        content = bytearray(images(peer)[0].read_bytes())
        middle = slice(len(content) // 2, len(content) // 2 + 16384)  # a wake skips the digests
        content[middle] = bytes(byte ^ 1 for byte in content[middle])
        images(peer)[0].write_bytes(content)
        self.assert_one_start_recovers()
        self.assertEqual(1, self.increase(FAILED_WAKES))
        self.f.await_log("the instance did not wake")

    def test_a_truncated_image_is_not_restored(self) -> None:
        os.truncate(images(peer)[0], 1 << 20)
        self.assert_one_start_recovers()

    def test_an_earlier_image_is_not_restored(self) -> None:
        earlier = images(peer)[0].read_bytes()
        self.f.expect_wake()
        self.f.await_state("sleeping")
        images(peer)[0].write_bytes(earlier)
        self.assert_one_start_recovers()

    def test_a_stray_sigcont_ends_the_instance(self) -> None:
        os.kill(jvms()[0], signal.SIGCONT)
        self.assert_one_start_recovers()

    def test_a_killed_jvm_loses_its_image(self) -> None:
        os.kill(jvms()[0], signal.SIGKILL)
        wait_for("the image to be deleted", lambda: not images(peer))
        self.assert_one_start_recovers()

    def test_a_failed_save_leaves_the_instance_intact(self) -> None:
        os.kill(self.begin_long_save(), signal.SIGKILL)
        self.f.await_log("the instance is frozen")
        self.f.expect_same_instance()
        self.f.expect_wake()

    def test_a_call_does_not_wait_for_a_stalled_save(self) -> None:
        with paused(self.begin_long_save()):
            self.f.expect_same_instance()
        self.assertNotIn("frozen", self.f.log())
        self.f.expect_wake()

    def test_a_twin_that_drops_nothing_ends_the_instance(self) -> None:
        with paused(self.begin_long_save()):
            os.kill(jvms()[1], signal.SIGKILL)
        self.f.await_end("the instance has failed")
        self.assert_one_start_recovers()

    def test_a_child_process_leads_to_a_normal_stop(self) -> None:
        self.f.expect_same_instance("/child")
        self.f.await_end("hook after call 2")
        self.assertIn("because it has a child process", self.f.log())
        self.assert_one_start_recovers()

    def test_thousands_of_changed_file_mappings_survive(self) -> None:
        self.f.expect_same_instance("/map?10000")
        self.f.expect_wake()

    def test_a_call_may_arrive_at_any_step(self) -> None:
        for delay_ms in range(90, 400, 10):
            self.f.expect_same_instance()
            time.sleep(delay_ms / 1000)  # every timing must pass

    def test_the_image_has_no_readable_secret(self) -> None:
        content = images(peer)[0].read_bytes()
        self.assertGreater(len(content), 1 << 20)
        self.assertFalse(SECRET.encode() in content or b"java/lang" in content)

    def test_a_killed_worker_leaves_no_image_and_no_process(self) -> None:
        self.assertEqual(0, images(peer)[0].stat().st_nlink)
        os.kill(self.begin_long_save(), signal.SIGSTOP)
        family = with_descendants([peer.process.pid])
        peer.kill()
        wait_for("all processes to end",
                 lambda: not any(read_proc(f"/proc/{pid}/maps") for pid in family))
        cluster.start()
        self.assertEqual("1", self.f.api.retry("GET", "/fn/f/").text)


with cluster:
    unittest.main()
