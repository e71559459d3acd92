#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""A worker starts its former instances again after a restart (W28)."""

import unittest

from fixture import Cluster, wait_for
from fixture.sleep import instances, wait_for_state
from fixture.streams import HANDLER

FILE_BYTES, MEMO_BYTES = 16, 32


class OneWorker(unittest.TestCase):
    def test_a_stop_a_crash_and_a_damaged_file(self) -> None:
        cluster = self.enterContext(Cluster().start())
        api, peer, file = cluster.gateway.client, cluster.peers[0], cluster.data / "instances-1"
        api.ok("PUT", "/functions/awake", HANDLER)
        api.ok("PUT", "/functions/asleep", HANDLER | {"hibernate": True, "idle_ms": 1000})

        def wait_for_both() -> None:
            wait_for_state(cluster, "awake", "idle")
            wait_for("a sleeper", lambda: [i["state"] for i in instances(cluster, "asleep")],
                     lambda states: states in (["sleeping"], ["frozen"]))
            wait_for("two memos", lambda: file.stat().st_size == FILE_BYTES + 2 * MEMO_BYTES)

        wait_for_both()
        for end in peer.stop, peer.kill:
            end()
            peer.start()
            wait_for_both()

        peer.stop()
        damaged = bytearray(file.read_bytes())
        damaged[20] ^= 1
        file.write_bytes(damaged)
        peer.start()
        wait_for("the warning", lambda: "instances-1: the file is damaged" in cluster.logs())
        self.assertEqual("true", api.retry("GET", "/fn/awake/").headers["JSL-Cold"])
        self.assertEqual([], instances(cluster, "asleep"))


unittest.main()
