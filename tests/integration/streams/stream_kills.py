#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""Workers and gateways die in mid-stream. No cut body looks complete, and no POST runs twice.

The function has a single instance, so its counters show each run. After the loss of a worker, a
second run would show at the next instance, as it does for a GET that has had no response (W5).
"""

import socket
import unittest
from collections import Counter
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPResponse, IncompleteRead
from typing import Callable

from fixture import Cluster, Connection, Node, wait_for
from fixture.streams import HANDLER, SERVER, WebSocket, pattern

COPIES = 4  # of each kind of stream
PIECE = pattern(100_000)
GIGABYTE = 1 << 30

totals: Counter[str] = Counter()


def read_body(response: HTTPResponse) -> None:
    """Returns only if the body looks complete."""
    with response:
        while response.read1(1 << 16):
            pass
        if response.length:
            raise IncompleteRead(b"")


def read_to_eof(connection: socket.socket) -> None:
    while connection.recv(1 << 16):
        pass


def finish_upload(connection: Connection) -> None:
    if connection.receive().verdict == (502, "lost"):
        raise ConnectionAbortedError("the gateway reports the loss")


def chat(websocket: WebSocket) -> None:
    while websocket.ask(PIECE) == PIECE:
        pass


def await_peers(gateway: Node) -> None:
    """Gateways that differ on the workers could start a second instance."""
    wait_for("all peers", lambda: gateway.client.send("GET", "/cluster-info").text,
             lambda roles: roles.count("LEADING") + roles.count("FOLLOWING") == 3)


class Kills(unittest.TestCase):
    function = SERVER

    def setUp(self) -> None:
        cluster = self.enterContext(Cluster(peers=3, gateways=2).start())
        self.peers, self.api = cluster.peers, cluster.gateway.client
        self.front = cluster.gateways[1]  # carries the streams
        for gateway in cluster.gateways:
            await_peers(gateway)
        self.api.ok("PUT", "/functions/f", self.function | {
            "concurrency": 64, "stream": True, "max_body_mb": 64, "limits": {"wall_ms": 60_000}})
        self.threads = ThreadPoolExecutor(64)
        self.clients: list[tuple[str, Callable[[], object]]] = []
        for copy in range(COPIES):
            self.open_responses(is_active=copy == 0)
            self.open_uploads()
        self.unanswered = self.begin("GET", "/?hold&id=get")
        self.begin("POST", "/?hold&id=post", b"order")
        wait_for("the buffered calls",
                 lambda: (self.count("get.calls"), self.count("post.calls")) == (1, COPIES + 1))
        wait_for("the uploads", lambda: self.count("upload.read") >= 2 * COPIES * len(PIECE))

    def begin(self, method: str, path: str, body: bytes | None = None,
              **headers: str) -> Connection:
        connection = self.enterContext(closing(self.front.client.connect()))
        return connection.begin(method, f"/fn/f{path}", body, **headers)

    def add(self, kind: str, client: Callable[[], None], is_active: bool) -> None:
        """An active client reads during the fault. The others read their full buffers after it."""
        if is_active:
            running: Future[None] = self.threads.submit(client)
            client = running.result
        self.clients.append((kind, client))

    def open_response(self, kind: str, method: str, path: str, is_active: bool) -> None:
        response = self.begin(method, path).getresponse()
        self.assertEqual(200, response.status)
        self.add(kind, lambda: read_body(response), is_active)

    def open_responses(self, is_active: bool) -> None:
        self.open_response("chunked downloads", "GET", "/download?id=begun", is_active)
        self.open_response("downloads with a length", "GET",
                           f"/download?id=begun&length={1000 * GIGABYTE}", is_active)
        self.open_response("event streams", "GET", "/events?id=begun", is_active)
        self.open_response("event streams of a POST", "POST", "/events?id=post", is_active)
        old = self.enterContext(closing(self.front.client.connect()))
        old.send(b"GET /fn/f/events?id=begun HTTP/1.0\r\nHost: %s\r\n\r\n"
                 % self.front.http.encode())
        self.assertIn(b" 200 ", old.sock.recv(100))
        self.add("bodies for HTTP/1.0", lambda: read_to_eof(old.sock), is_active)
        if self.function is SERVER:
            websocket = self.enterContext(WebSocket(self.front.client, "/fn/f/ws"))
            self.add("WebSockets", lambda: chat(websocket), is_active)

    def open_uploads(self) -> None:
        sized = self.begin("POST", "/upload?id=upload", PIECE, Content_Length=str(32 << 20))
        chunked = self.begin("POST", "/upload?id=upload", b"%x\r\n%s\r\n" % (len(PIECE), PIECE),
                             Transfer_Encoding="chunked")
        self.add("uploads with a length", lambda: finish_upload(sized), False)
        self.add("chunked uploads", lambda: finish_upload(chunked), False)

    def count(self, name: str) -> int:
        return int(self.api.retry("GET", f"/fn/f/count?of={name}").text)

    def worker(self) -> Node:
        [instance] = self.api.ok("GET", "/functions/f/instances").json["instances"]
        return self.peers[int(instance["worker"]) - 1]

    def assert_all_cut(self) -> None:
        for kind, client in self.clients:
            with self.subTest(kind):
                self.assertRaises((IncompleteRead, ConnectionError), client)
                totals[f"{kind} were visibly cut"] += 1

    def assert_runs(self, each: int) -> None:
        """How often the living instance has run each call that must not be repeated."""
        calls = {"post": COPIES + 1, "upload": 2 * COPIES, "begun": 4 * COPIES}
        self.assertEqual({name: each * n for name, n in calls.items()},
                         {name: self.count(f"{name}.calls") for name in calls})
        totals["POSTs ran once"] += calls["post"] + calls["upload"]

    def test_a_killed_worker(self) -> None:
        self.worker().kill()
        self.assert_all_cut()
        wait_for("the second run of the GET", lambda: self.count("get.calls") == 1)
        self.api.ok("GET", "/fn/f/release?of=get")
        self.assertEqual(200, self.unanswered.receive().status)
        self.assert_runs(0)

    def test_a_killed_gateway(self) -> None:
        self.front.kill()
        self.assert_all_cut()
        ends = {"upload.failed": 2 * COPIES, "begun.failed": 4 * COPIES, "post.failed": COPIES,
                "websockets": 0}
        wait_for("the function to notice each cut",
                 lambda: {name: self.count(name) for name in ends}, lambda counts: counts == ends)
        self.assert_runs(1)
        for held in "get", "post":
            self.api.ok("GET", f"/fn/f/release?of={held}")


class KillsOfAHandler(Kills):
    function = HANDLER


def tearDownModule() -> None:
    for what, n in sorted(totals.items()):
        print(n, what)


unittest.main()
