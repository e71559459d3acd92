#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
"""W5, W21: JVMs and nodes fail in mid-stream. No cut body looks complete, and no POST runs twice.

The function has `repeat`, so only its streams keep a call from running again.
"""

import unittest

from fixture import Cluster, Node, paused, wait_for
from fixture.streams import SERVER
from streaming_function import MB, Function, expect_closed, expect_cut

cluster = Cluster(peers=3, gateways=2, secret=True, settings="queue { drain-ms = 2000 }")


class Faults(unittest.TestCase):
    def setUp(self) -> None:
        """Opens each kind of stream through the first gateway."""
        cluster.start()
        wait_for("all peers", lambda: len(cluster.peers_in_role("LEADING", "FOLLOWING")) == 3)
        api = cluster.gateway.client
        f = self.function = Function(api, self.id().rsplit(".", 1)[1], SERVER, stream=True,
                                     repeat=True)
        self.responses = [f.events("id=events"), f.open(f"/download?length={1 << 40}"),
                          api.open("POST", f.path + "/events?id=post", "order")]
        self.websocket = f.websocket()
        self.assertEqual(self.websocket.ask(b"hello"), b"hello")
        self.upload = f.begin_upload("/upload?id=post", MB)
        self.addCleanup(self.upload.close)
        self.upload.send(b"abc")
        f.await_count("post.read", 3)

    def worker(self) -> Node:
        listed = self.function.client.ok("GET", f"/functions/{self.function.name}/instances").json
        busiest = max(listed["instances"], key=lambda instance: int(instance["calls"]))
        return cluster.peers[int(busiest["worker"]) - 1]

    def expect_all_cut(self) -> None:
        expect_closed(self.websocket)
        for response in self.responses:
            expect_cut(response)

    def expect_no_second_run(self, *codes: str) -> None:
        self.expect_all_cut()
        self.assertIn(self.upload.finish().verdict, [(502, code) for code in codes])
        self.assertEqual(self.function.count("post.calls"), 0)  # at the next instance

    def expect_the_function_to_notice(self) -> None:
        self.expect_all_cut()
        self.function.client = cluster.gateways[1].client
        for counter, value in ("post.failed", 2), ("events.failed", 1), ("websockets", 0):
            self.function.await_count(counter, value)
        self.assertEqual(self.function.count("post.calls"), 2)

    def test_a_jvm_halts(self) -> None:
        self.assertEqual(self.function.get("/?end=halt").verdict, (502, "failed"))
        self.expect_no_second_run("failed")

    def test_a_worker_is_killed(self) -> None:
        f = self.function
        waiting = f.client.connect().begin("GET", f.path + "/?hold&id=get")
        f.await_count("get.calls", 1)
        self.worker().kill()
        self.expect_no_second_run("lost")
        f.release("get")
        self.assertEqual(waiting.finish().status, 200)  # nothing of it had been streamed

    def test_a_worker_is_silent(self) -> None:
        with paused(self.worker().process.pid):
            self.expect_no_second_run("lost")

    def test_a_worker_stops(self) -> None:
        self.worker().stop()
        self.expect_no_second_run("failed", "lost")

    def test_a_gateway_is_killed(self) -> None:
        cluster.gateway.kill()
        self.expect_the_function_to_notice()

    def test_a_gateway_stops(self) -> None:
        cluster.gateway.stop()
        self.expect_the_function_to_notice()


with cluster:
    unittest.main()
