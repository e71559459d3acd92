#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""W22: calls between functions at the limits of the only gateway, and while it stops."""

import unittest
from contextlib import closing

from fixture import Cluster, wait_for
from service_caller import call, deploy


class Limits(unittest.TestCase):
    def start(self, limits: str = "") -> None:
        cluster = self.enterContext(Cluster(settings=f"gateway-limits {{ {limits} }}").start())
        self.gateway, self.api = cluster.gateway, cluster.gateway.client
        deploy(self.api, "shop", "shop")

    def test_a_loop_of_the_administrators_ends_at_half_of_the_connections(self) -> None:
        self.start("connections = 8")
        self.assertRegex(call(self.api, "shop", "shop", "", via="loop"), "^(200 ){4}429 .*loop")

    def test_the_log_explains_a_refused_connection(self) -> None:
        self.start("streams = 2")
        self.assertRegex(call(self.api, "shop", "shop", "", via="loop"), "^200 502 ")
        wait_for("the remedy", lambda: self.api.ok("GET", "/functions/shop/logs").text,
                 lambda text: "raise streams in gateway-limits" in text)

    def test_a_stopping_gateway_serves_the_nested_calls_of_its_open_calls(self) -> None:
        self.start()
        probe = self.enterContext(closing(self.api.connect()))
        probe.begin("GET", "/readyz").receive()
        outer = self.api.connect().begin("POST", "/fn/shop/url?http://shop.jsl.internal/",
                                         Content_Length="1", Expect="100-continue")
        self.assertEqual(outer.sock.recv(100), b"HTTP/1.1 100 Continue\r\n\r\n")
        self.gateway.process.terminate()
        wait_for("the drain", lambda: probe.begin("GET", "/readyz").receive().status == 503)
        outer.send(b"a")
        self.assertRegex(outer.finish().text, "^200 POST")
        self.gateway.wait_for_exit()


unittest.main()
