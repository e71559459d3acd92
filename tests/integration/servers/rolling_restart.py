#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
"""Peers restart while a slowly starting server gets calls. None fails or waits for a start."""

import contextlib
import threading
import time
import unittest
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Iterator

from fixture import Cluster, Node, Response, wait_for

SOURCE = Path(__file__).with_name("SlowStart.java").read_text()
CALLS_PER_S = 50

cluster = Cluster(peers=3).start()
api = cluster.gateway.client


def restart(peer: Node) -> None:
    """Returns as early as a service manager would, before the peer has joined the cluster."""
    peer.stop()
    peer.start()
    wait_for(peer.name, lambda: peer.client.try_send("GET", "/healthz").status == 200)


class RollingRestart(unittest.TestCase):
    def deploy(self, name: str, **settings: int) -> None:
        self.name = name
        api.ok("PUT", f"/functions/{name}", {"source": SOURCE, "server": True,
                                             "env": {"START_MS": "3000"}, **settings})
        self.addCleanup(api.retry, "DELETE", f"/functions/{name}")
        api.ok("GET", f"/fn/{name}/")

    def call(self, n: int) -> tuple[Response, float]:
        """Checks a GET or a POST, and returns its response and its duration."""
        body = f"order {n}" if n % 2 else None
        began = time.monotonic()
        response = api.send("POST" if body else "GET", f"/fn/{self.name}/", body)
        self.assertEqual((200, body or ""), (response.status, response.text))
        self.assertEqual("false", response.headers["JSL-Cold"], response.headers["Server-Timing"])
        return response, time.monotonic() - began

    @contextlib.contextmanager
    def traffic(self) -> Iterator[None]:
        calls: list[Future[tuple[Response, float]]] = []
        done = threading.Event()

        def send() -> None:
            began = time.monotonic()
            while not done.wait(began + len(calls) / CALLS_PER_S - time.monotonic()):
                calls.append(threads.submit(self.call, len(calls)))

        with ThreadPoolExecutor(64) as threads:
            threads.submit(send)
            try:
                yield
            finally:
                done.set()
        results = [call.result() for call in calls]
        instances = {response.headers["X-Instance"] for response, _ in results}
        print(f"{self.name}: {len(results)} calls in {len(instances)} instances; the slowest took "
              f"{max(seconds for _, seconds in results):.3f} s")
        self.assertGreater(len(instances), 1)

    def restart_all_twice(self) -> None:
        with self.traffic():
            for peer in cluster.peers + cluster.peers[::-1]:
                restart(peer)

    def test_a_minimum(self) -> None:
        self.deploy("kept", min_instances=1)
        self.restart_all_twice()

    def test_a_single_instance_without_a_minimum(self) -> None:
        self.deploy("single", max_instances=1)
        self.restart_all_twice()

    def test_a_restarted_gateway_finds_the_successor(self) -> None:
        self.deploy("moved")
        for peer in cluster.peers:
            restart(peer)
            cluster.gateway.stop()
            cluster.start()
            wait_for("all peers", lambda: len(cluster.peers_in_role("LEADING", "FOLLOWING")) == 3)
            wait_for("the functions",
                     lambda: api.send("GET", "/readyz?for=functions").status == 200)
            self.call(1)

    def test_the_handover_has_a_time_limit(self) -> None:
        with Cluster(peers=3, settings="functions { handover-ms = 500 }").start() as hasty:
            hasty.gateway.client.ok("PUT", "/functions/slow",
                                    {"source": SOURCE, "server": True, "env": {"START_MS": "5000"}})
            hasty.gateway.client.ok("GET", "/fn/slow/")
            for peer in hasty.peers:
                restart(peer)
            self.assertIn("slow@1 without a successor, because functions.handover-ms has passed",
                          hasty.logs())

    def test_a_shutdown_hook_may_outlast_the_drain_time(self) -> None:
        with Cluster(settings="queue { drain-ms = 1 }").start() as alone:
            client = alone.gateway.client
            client.ok("PUT", "/functions/hook",
                      {"source": SOURCE, "server": True, "env": {"START_MS": "0"}})
            client.ok("GET", "/fn/hook/")
            restart(alone.peers[0])
            wait_for("the output of the hook",
                     lambda: client.retry("GET", "/functions/hook/logs").text,
                     lambda log: "the hook has finished" in log)


with cluster:
    unittest.main()
