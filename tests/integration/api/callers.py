# SPDX-License-Identifier: BSD-2-Clause
"""A cluster with two gateways, and requests on behalf of the callers that `keys` names.

The gateway at OPEN requires no token. Requests go to LOCKED by default, which requires a token only
after start_locked_cluster().
"""

import socket
from typing import Any

from fixture import WAIT_S, Client, Cluster, Connection, Response, wait_for

cluster = Cluster(peers=0, gateways=2)
OPEN, LOCKED = (gateway.http for gateway in cluster.gateways)
TOKEN = "token-of-the-calls"
SANDBOX = "sandbox allow-scripts allow-forms"
PROGRAM = """public class P { public static void main(String[] a) throws Exception {
    String s = new String(System.in.readAllBytes());
    if (s.equals("throw")) throw new Error("top " + "secret");
    System.out.print(s); } }"""
keys = {"admin": TOKEN}


def start_cluster(peers: int, settings: str = "") -> Cluster:
    for _ in range(peers):
        cluster.add_peer()
    cluster.settings = settings
    return cluster.start()


def start_locked_cluster() -> Cluster:
    for gateway in cluster.gateways:
        gateway.settings = 'functions-domain = "fn.test" origins = {"https://app.test"}'
    cluster.gateways[1].token = TOKEN
    return start_cluster(1, "runner { slots = 1 archive = no } "
                            "gateway-limits { body-kb = 1024 connections = 24 }")


def begin(method: str, path: str, who: str | None = None, body: Any = None, at: str = LOCKED,
          **headers: str) -> Connection:
    return Client(at, keys[who] if who else "").connect().begin(method, path, body, **headers)


def send(*args: Any, **more: Any) -> Response:
    """A busy machine can lose its leader at any time."""
    return wait_for("a leader", lambda: begin(*args, **more).finish(),
                    lambda response: '"code":"no_leader"' not in response.text)


def api(method: str, path: str, who: str = "admin", body: Any = None) -> Any:
    answer = send(method, path, who, body)
    assert answer.status < 300, answer.text
    return answer.json


def access(value: str, name: str = "probe") -> None:
    api("PUT", f"/functions/{name}", "owner", {"access": value})


def seen(answer: Response) -> dict[str, str]:
    """The headers that the handler saw."""
    assert answer.verdict == (200, None), answer.text
    pairs = [line.split(": ", 1) for line in answer.text.split("\n\n")[0].split("\n")[1:]]
    assert len(dict(pairs)) == len(pairs), pairs
    return dict(pairs)


def raw(text: str) -> str:
    host, port = LOCKED.split(":")
    with socket.create_connection((host, int(port)), WAIT_S) as s:
        s.sendall(text.encode())
        return b"".join(iter(lambda: s.recv(65536), b"")).decode()
