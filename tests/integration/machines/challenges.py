#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The rules by which gateways pass on ACME challenges. certificates.py has real Caddies.

All gateways share one mock of Caddy, on port 80 of this test's own network namespace.
"""

import itertools
import socketserver
import threading
import time
import unittest

from fixture import Client, Cluster, Response, wait_for
from fixture.proxies import LOOPBACK, isolate_network

TOKEN, THUMBPRINT, HOST = "t0k_-" * 8, "Th-_9" * 8 + "abc", "shop.example.org"
OK = "HTTP/1.0 200 OK\r\nServer: mock\r\n\r\n"
SOLUTION = f"{TOKEN}.{THUMBPRINT}"


class Caddy(socketserver.StreamRequestHandler):
    requests: list[bytes] = []
    response: str | None = None  # None: it hangs until the gateway gives up

    def handle(self) -> None:
        head = itertools.takewhile(lambda line: line.strip(), self.rfile)
        self.requests.append(b"".join(head))
        if self.response is None:
            self.rfile.read()
        else:
            self.wfile.write(self.response.encode())


isolate_network()
mock = socketserver.ThreadingTCPServer((LOOPBACK, 80), Caddy)
mock.daemon_threads = True
threading.Thread(target=mock.serve_forever, daemon=True).start()

cluster = Cluster(gateways=3, settings="runner { slots = 0 }", token="token-of-the-test")
entry, other_entry, no_entry = cluster.gateways
entry.settings = other_entry.settings = 'trusted-proxies = {"127.0.0.0/29"}'


def ask(token: str = TOKEN, via: str = entry.http, source: str = LOOPBACK,
        **headers: str) -> Response:
    caddy = Client(via, JSL_Domain=HOST, JSL_Client="192.0.2.1")
    caddy.source = source
    return caddy.try_send("GET", f"/acme-challenge/{token}", **headers)


class Challenges(unittest.TestCase):
    def setUp(self) -> None:
        Caddy.response = OK + SOLUTION
        wait_for("the other entry", lambda: ask(JSL_Client="192.0.2.2").status == 200)
        Caddy.requests.clear()

    def test_only_the_host_and_the_token_reach_the_other_entry(self) -> None:
        response = ask(f"{TOKEN}?a=b", Authorization=f"Bearer {entry.token}", Cookie="a=b")
        self.assertEqual((response.status, response.text), (200, SOLUTION))
        self.assertEqual(Caddy.requests, [f"GET /.well-known/acme-challenge/{TOKEN} HTTP/1.0\r\n"
                                          f"Host: {HOST}\r\nJSL-Relayed: 1\r\n".encode()])

    def test_a_miss_has_asked_neither_its_own_caddy_nor_a_machine_without_one(self) -> None:
        Caddy.response = "HTTP/1.0 308 Moved\r\nLocation: http://127.0.0.1/\r\n\r\n"
        self.assertEqual((ask().status, len(Caddy.requests)), (404, 1))

    def test_nothing_but_a_key_authorization_comes_back(self) -> None:
        for Caddy.response in ("", OK, OK + "a private page", OK + SOLUTION[:-1],
                               OK + SOLUTION + "x", OK + SOLUTION[:-1] + "<",
                               OK + "x" + SOLUTION[1:], OK.replace("200", "403") + SOLUTION,
                               OK.replace("mock", "x" * 5000) + SOLUTION):
            self.assertEqual(ask().status, 404, Caddy.response)

    def test_a_caddy_that_hangs_is_a_miss(self) -> None:
        Caddy.response = None
        self.assertEqual(ask().status, 404)

    def test_refused_requests_go_nowhere(self) -> None:
        for status, response in (
                (403, ask(via=no_entry.http)),
                (403, ask(source="127.0.0.2")),  # it is trusted, but stands for another machine
                (403, ask(X_Forwarded_For=LOOPBACK)),  # as through port 443
                (404, ask(JSL_Relayed="1")),
                *((400, ask(token)) for token in (
                    "a" * 21, "a" * 129, f"..%2f{TOKEN}", f"{TOKEN}%0d%0aA:b", f"{TOKEN}%00")),
                *((400, ask(JSL_Domain=host)) for host in (
                    "", "localhost", LOOPBACK, f"{HOST}:2019", f"{HOST}/x", "a." * 127 + "org"))):
            self.assertEqual(response.status, status, response)
        entry.client.expect(405, "POST", f"/acme-challenge/{TOKEN}")
        self.assertEqual(Caddy.requests, [])

    def test_a_flood_from_one_client_leaves_the_others_their_share(self) -> None:
        start = time.monotonic()
        statuses = [ask(JSL_Client=f"2001:db8:ffff::{n:x}").status for n in range(300)]
        self.assertEqual(set(statuses), {200, 429})
        self.assertLessEqual(len(Caddy.requests), 51 + 5 * (time.monotonic() - start))
        self.assertEqual(ask(JSL_Client="192.0.2.7").status, 200)

    def test_the_other_gateway_stops_cleanly_during_a_fetch(self) -> None:
        Caddy.response = None
        asking = threading.Thread(target=ask)
        asking.start()
        wait_for("the fetch", lambda: Caddy.requests)
        other_entry.stop()
        asking.join()
        other_entry.start()


with cluster:
    cluster.configure()
    cluster.launch()
    wait_for("all gateways", lambda: entry.client.try_send("GET", "/cluster-info").text.count(
        "Server ") == len(cluster.nodes))
    unittest.main()
