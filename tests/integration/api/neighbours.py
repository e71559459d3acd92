#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""usage: neighbours.py [FLOOD...]

Each flood has a key of its own. While it lasts, another key and an administrator must be served.
Then the administrator deletes the key, and the gateway must close all its connections.
"""

import resource
import signal
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from fixture import Client, Cluster, skip, wait_for

try:
    resource.setrlimit(resource.RLIMIT_NOFILE,
                       (4096, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
except ValueError:
    skip("the test needs 4096 file descriptors")

cluster = Cluster(token="token-of-the-test", settings="""
    runner { slots = 2 } cache { size-mb = 1 }
    election { lease-ms = 10000 } gateway-limits { request-ms = 600000 }""")
ADDRESS, SELECTED = cluster.gateway.http, sys.argv[1:]
admin = Client(ADDRESS, cluster.gateway.token, Content_Type="application/json")
MB = 1 << 20


def program(statement: str) -> dict[str, Any]:
    return {"source": "public class A { public static void main(String[] a) throws Exception { "
                      + statement + " } }"}


def metric(name: str) -> int:
    return int(admin.metrics()["jsl_" + name])


class Flood:
    """Connections of one key that read nothing."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.key = admin.with_new_key(name, running=1)
        self.sockets: list[socket.socket] = []

    def connect(self) -> socket.socket:
        s = socket.socket()
        s.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        host, port = ADDRESS.split(":")
        s.connect((host, int(port)))
        self.sockets.append(s)
        return s

    def send(self, times: int, line: str, headers: str = "", body: bytes = b"") -> None:
        for _ in range(times):
            self.connect().sendall(
                f"{line} HTTP/1.1\r\nHost: {ADDRESS}\r\n{headers}"
                f"Authorization: Bearer {self.key.token}\r\n\r\n".encode() + body)

    def count(self, *texts: str) -> int:
        """The number of connections whose answer has all texts near its start."""
        def start(s: socket.socket) -> str:
            try:
                return s.recv(1024, socket.MSG_PEEK | socket.MSG_DONTWAIT).decode("latin-1")
            except (BlockingIOError, ConnectionResetError):
                return ""
        return sum(all(text in got for text in texts) for got in map(start, self.sockets))

    def await_refusals(self, bound: str, least: int) -> None:
        texts = (" 429 ", "Retry-After: 1\r\n", f'RateLimit: "{bound}";')
        wait_for(f"{least} refusals for {bound}", lambda: self.count(*texts) >= least)
        assert metric(f'gateway_over_bound_total{{bound="{bound}"}}') >= least


def silent(flood: Flood) -> None:
    for _ in range(1500):
        flood.connect()
    wait_for("displaced connections", lambda: flood.count(" 503 ") >= 500)


def idle(flood: Flood) -> None:
    for _ in range(1500):
        flood.send(1, "GET /cluster-info")
        assert flood.sockets[-1].recv(1024, socket.MSG_PEEK).startswith(b"HTTP/1.1 200 ")


def delayed_job(flood: Flood) -> Any:
    return flood.key.expect(202, "POST", "/jobs", {**program(""), "delay_ms": 3600000})["id"]


def waits(flood: Flood) -> None:
    flood.send(1100, f"GET /jobs/{delayed_job(flood)}", "Prefer: wait=600\r\n")
    flood.await_refusals("connections", 1100 - 820)


def streams(flood: Flood) -> None:
    flood.send(1100, f"GET /jobs/{delayed_job(flood)}", "Accept: text/event-stream\r\n")
    flood.await_refusals("connections", 1100 - 820)
    wait_for("820 streams", lambda: flood.count(" 200 ") == 820)


def uploads(flood: Flood) -> None:
    flood.send(100, "POST /jobs", f"Content-Length: {4 * MB}\r\n", bytes(4 * MB - 1))
    flood.await_refusals("uploads", 100 - 52)


def calls(flood: Flood) -> None:
    """The leader has a lower bound of its own, so it is paused until others have got in."""
    flood.key.expect(201, "PUT", "/functions/sleep", program("Thread.sleep(600000);"))
    newcomer = admin.with_new_key("newcomer")
    cluster.peers[0].process.send_signal(signal.SIGSTOP)
    flood.send(30, "POST /functions/sleep", f"Content-Length: {4 * MB}\r\n", bytes(4 * MB))
    flood.await_refusals("requests", 30 - 26)
    with ThreadPoolExecutor() as pool:
        call = pool.submit(newcomer.expect, 200, "POST", "/api/v2/execute", {
            "language": "java", "files": [{"content": program("")["source"]}],
            "stdin": "x" * 3 * MB})
        wait_for("the call of the other key", lambda: call.done() or metric("flights") == 27)
        cluster.peers[0].process.send_signal(signal.SIGCONT)
        call.result()


def large_job(key: Client) -> Any:
    """The answer has 6 MB, because JSON escapes each byte."""
    job = key.expect(200, "POST", "/jobs", program("System.out.write(new byte[1000000]);"),
                     Prefer="wait=600")
    assert len(job["stdout"]) == 1000000, job["message"]
    return job["id"]


def answers(flood: Flood) -> None:
    """The replies also fill the window of the leader."""
    flood.send(300, f"GET /jobs/{large_job(flood.key)}")
    flood.await_refusals("answers", 1)


def run(key: Client, n: int, **headers: str) -> Any:
    source = program(f'System.out.print("{n % 10}".repeat(40000 + {n}));')
    response = key.send("POST", "/compileandrun", source, **headers)
    assert response.status == 200, response
    return response.headers["Cached-Response"]


def cache(flood: Flood) -> None:
    for n in range(15):
        assert run(flood.key, n, Idempotency_Key=str(n)) == "false"
    assert run(flood.key, 14) == "true" and run(flood.key, 0) == "false"


def main() -> None:
    other = admin.with_new_key("other")
    job = large_job(other)
    run(other, 0, Idempotency_Key="kept")
    for begin in (silent, idle, waits, streams, uploads, calls, answers, cache):
        if SELECTED and begin.__name__ not in SELECTED:
            continue
        flood = Flood(begin.__name__)
        begin(flood)
        started = time.monotonic()
        for key in (other, admin, flood.key):
            key.expect(200, "GET", "/healthz")
            key.expect(200, "GET", "/readyz")
        for key in (other, admin):
            key.expect(200, "GET", f"/jobs/{job}")
            key.expect(202, "POST", "/jobs", {**program(""), "stdin": "x" * 3 * MB})
        replays = metric("idempotency_replays_total")
        assert run(other, 0) == run(other, 0, Idempotency_Key="kept") == "true"
        assert metric("idempotency_replays_total") == replays + 1
        connections = metric("http_connections")
        admin.expect(204, "DELETE", f"/keys/{flood.name}")
        print(f"{flood.name}: {connections} connections, {flood.count(' 429 ')} refused; "
              f"the others and the deletion took {time.monotonic() - started:.2f} s", flush=True)
        if begin is not silent:
            wait_for("the end of its connections", lambda: metric("http_connections") == 1)
        assert metric("cache_entries") == 1
        for s in flood.sockets:
            s.close()


with cluster.start():
    main()
    cluster.gateway.stop()
    assert SELECTED or "the key waits is at its bound for connections" in cluster.logs()
