# SPDX-License-Identifier: BSD-2-Clause
"""usage: neighbours.py HOST:PORT TOKEN PID-OF-THE-LEADER [FLOOD...]

Each flood has a key of its own. While it lasts, another key and an administrator must be served.
Then the administrator deletes the key, and the gateway must close all its connections.
"""

import http.client
import json
import os
import signal
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable

ADDRESS, TOKEN, LEADER = sys.argv[1:4]
WAIT_S = 120
MB = 1 << 20


def program(statement: str) -> dict[str, Any]:
    return {"source": "public class A { public static void main(String[] a) throws Exception { "
                      + statement + " } }"}


def ask(secret: str, status: int, method: str, path: str, body: Any = None,
        headers: dict[str, str] | None = None) -> tuple[Any, http.client.HTTPMessage]:
    connection = http.client.HTTPConnection(ADDRESS, timeout=WAIT_S)
    connection.request(method, path, body and json.dumps(body),
                       {"Authorization": f"Bearer {secret}", "Content-Type": "application/json",
                        **(headers or {})})
    response = connection.getresponse()
    data = response.read()
    connection.close()
    assert response.status == status, (method, path, response.status, data[:500])
    return json.loads(data) if data.startswith(b"{") else data, response.headers


def metric(name: str) -> int:
    text = ask(TOKEN, 200, "GET", "/metrics")[0].decode()
    return int(text.split(f"\njsl_{name} ")[1].split()[0])


def wait_until(what: str, condition: Callable[[], bool]) -> None:
    end = time.monotonic() + WAIT_S
    while not condition():
        assert time.monotonic() < end, what
        time.sleep(0.05)


class Flood:
    """Connections of one key that read nothing."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.secret = ask(TOKEN, 201, "PUT", f"/keys/{name}", {"running": 1})[0]["secret"]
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
            self.connect().sendall(f"{line} HTTP/1.1\r\nHost: {ADDRESS}\r\n{headers}"
                                   f"Authorization: Bearer {self.secret}\r\n\r\n".encode() + body)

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
        wait_until(f"{least} refusals for {bound}", lambda: self.count(*texts) >= least)
        assert metric(f'gateway_over_bound_total{{bound="{bound}"}}') >= least


def silent(flood: Flood) -> None:
    for _ in range(1500):
        flood.connect()
    wait_until("displaced connections", lambda: flood.count(" 503 ") >= 500)


def idle(flood: Flood) -> None:
    for _ in range(1500):
        flood.send(1, "GET /cluster-info")
        assert flood.sockets[-1].recv(1024, socket.MSG_PEEK).startswith(b"HTTP/1.1 200 ")


def delayed_job(flood: Flood) -> Any:
    return ask(flood.secret, 202, "POST", "/jobs", {**program(""), "delay_ms": 3600000})[0]["id"]


def waits(flood: Flood) -> None:
    flood.send(1100, f"GET /jobs/{delayed_job(flood)}", "Prefer: wait=600\r\n")
    flood.await_refusals("connections", 1100 - 820)


def streams(flood: Flood) -> None:
    flood.send(1100, f"GET /jobs/{delayed_job(flood)}", "Accept: text/event-stream\r\n")
    flood.await_refusals("connections", 1100 - 820)
    wait_until("820 streams", lambda: flood.count(" 200 ") == 820)


def uploads(flood: Flood) -> None:
    flood.send(100, "POST /jobs", f"Content-Length: {4 * MB}\r\n", bytes(4 * MB - 1))
    flood.await_refusals("uploads", 100 - 52)


def calls(flood: Flood) -> None:
    """The leader has a lower bound of its own, so it is paused until others have got in."""
    ask(flood.secret, 201, "PUT", "/functions/sleep", program("Thread.sleep(600000);"))
    newcomer = ask(TOKEN, 201, "PUT", "/keys/newcomer")[0]["secret"]
    os.kill(int(LEADER), signal.SIGSTOP)
    flood.send(30, "POST /functions/sleep", f"Content-Length: {4 * MB}\r\n", bytes(4 * MB))
    flood.await_refusals("requests", 30 - 26)
    with ThreadPoolExecutor() as pool:
        call = pool.submit(ask, newcomer, 200, "POST", "/api/v2/execute", {
            "language": "java", "files": [{"content": program("")["source"]}],
            "stdin": "x" * 3 * MB})
        wait_until("the call of the other key", lambda: call.done() or metric("flights") == 27)
        os.kill(int(LEADER), signal.SIGCONT)
        call.result()


def large_job(secret: str) -> Any:
    """The answer has 6 MB, because JSON escapes each byte."""
    job = ask(secret, 200, "POST", "/jobs", program("System.out.write(new byte[1000000]);"),
              {"Prefer": "wait=600"})[0]
    assert len(job["stdout"]) == 1000000, job["message"]
    return job["id"]


def answers(flood: Flood) -> None:
    """The replies also fill the window of the leader."""
    flood.send(300, f"GET /jobs/{large_job(flood.secret)}")
    flood.await_refusals("answers", 1)


def run(secret: str, n: int, headers: dict[str, str] | None = None) -> Any:
    source = program(f'System.out.print("{n % 10}".repeat(40000 + {n}));')
    return ask(secret, 200, "POST", "/compileandrun", source, headers)[1]["Cached-Response"]


def cache(flood: Flood) -> None:
    for n in range(15):
        assert run(flood.secret, n, {"Idempotency-Key": str(n)}) == "false"
    assert run(flood.secret, 14) == "true" and run(flood.secret, 0) == "false"


def main() -> None:
    other = ask(TOKEN, 201, "PUT", "/keys/other")[0]["secret"]
    job = large_job(other)
    run(other, 0, {"Idempotency-Key": "kept"})
    for begin in (silent, idle, waits, streams, uploads, calls, answers, cache):
        if sys.argv[4:] and begin.__name__ not in sys.argv[4:]:
            continue
        flood = Flood(begin.__name__)
        begin(flood)
        started = time.monotonic()
        for secret in (other, TOKEN, flood.secret):
            ask(secret, 200, "GET", "/healthz")
            ask(secret, 200, "GET", "/readyz")
        for secret in (other, TOKEN):
            ask(secret, 200, "GET", f"/jobs/{job}")
            ask(secret, 202, "POST", "/jobs", {**program(""), "stdin": "x" * 3 * MB})
        replays = metric("idempotency_replays_total")
        assert run(other, 0) == run(other, 0, {"Idempotency-Key": "kept"}) == "true"
        assert metric("idempotency_replays_total") == replays + 1
        connections = metric("http_connections")
        ask(TOKEN, 204, "DELETE", f"/keys/{flood.name}")
        print(f"{flood.name}: {connections} connections, {flood.count(' 429 ')} refused; "
              f"the others and the deletion took {time.monotonic() - started:.2f} s", flush=True)
        if begin is not silent:
            wait_until("the end of its connections", lambda: metric("http_connections") == 1)
        assert metric("cache_entries") == 1
        for s in flood.sockets:
            s.close()


main()
