#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""W22: streams, WebSocket and idle connections between functions."""

import socket
import unittest
from http.client import IncompleteRead

from fixture import WAIT_S, Cluster, read_events, wait_for
from fixture.streams import SERVER, checksum, pattern
from service_caller import call, deploy

PIPE = "/fn/shop/pipe?http://feed.jsl.internal"
LARGE = 20 << 20

cluster = Cluster(settings="gateway-limits { request-ms = 5000 }").start()
api = cluster.gateway.client


def count(name: str) -> int:
    return int(api.ok("GET", f"/fn/feed/count?of={name}").text)


def count_connections() -> float:
    return cluster.peers[0].client.metrics()['jsl_relay_connections_total{outcome="connected"}']


class Streams(unittest.TestCase):
    def test_large_bodies_pass_in_both_directions(self) -> None:
        data = pattern(LARGE)
        self.assertEqual(checksum(api.ok("GET", f"{PIPE}/download?bytes={LARGE}").data),
                         checksum(data))
        self.assertEqual(api.ok("POST", f"{PIPE}/upload", data).text, checksum(data))

    def test_the_target_notices_that_the_caller_has_left(self) -> None:
        with api.open("GET", f"{PIPE}/events?id=left") as stream:
            self.assertEqual(next(read_events(stream))["data"], "0")
        wait_for("a failed write", lambda: count("left.failed") == 1)

    def test_a_cut_body_does_not_look_complete(self) -> None:
        path = f"/download?bytes={1 << 20}&end=throw"
        self.assertRaises((IncompleteRead, ConnectionError), api.send, "GET", PIPE + path)
        # Only a reset can tell a client of HTTP/1.0.
        failure = api.expect(502, "POST", "/fn/shop/socket?http://feed.jsl.internal",
                             f"GET {path} HTTP/1.0\r\n\r\n")
        self.assertIn("reset", failure["trace"])

    def test_a_cut_body_with_a_length_fails_in_http_url_connection(self) -> None:
        path = f"/download?bytes={1 << 20}&length={2 << 20}&end=throw"
        self.assertRaises((IncompleteRead, ConnectionError), api.send, "GET", PIPE + path)

    def test_websocket(self) -> None:
        echo = api.ok("POST", "/fn/shop/websocket?ws://feed.jsl.internal/ws", "hello")
        self.assertEqual(echo.text, "hello")
        wait_for("the end of the tunnel", lambda: count("websockets") == 0)

    def test_a_pooled_connection_outlasts_the_idle_timeout(self) -> None:
        self.assertEqual(call(api, "shop", "feed", "/echo", "a", via="client"), "200 a")
        before = count_connections()
        gateway = cluster.gateway
        with socket.create_connection((gateway.http_host, gateway.http_port), WAIT_S) as idle:
            self.assertEqual(idle.recv(1), b"")
        self.assertEqual(call(api, "shop", "feed", "/echo", "b", via="client"), "200 b")
        self.assertEqual(count_connections(), before)

    def test_a_server_cannot_have_the_port_of_its_services(self) -> None:
        refusal = api.send("PUT", "/functions/clash", {**SERVER, "port": 80, "services": ["feed"]})
        self.assertIn("port of the service feed.jsl.internal:80", refusal.text)


with cluster:
    api.ok("PUT", "/functions/feed", {**SERVER, "stream": True, "max_body_mb": 32})
    deploy(api, "shop", "feed", stream=True, max_body_mb=32)
    unittest.main()
