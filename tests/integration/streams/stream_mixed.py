#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
"""S17, S46, W21: streams while a cluster of 0.3 is upgraded.

The cluster has one voter, a worker without a vote, and a gateway of each version.
JSL_PREVIOUS may name an existing build of 0.3.
"""

from fixture import BIN, Client, Cluster, expect, release_programs, same, wait_for
from fixture.streams import SERVER, checksum, pattern
from streaming_function import MB, Function

FIELDS = {"stream": True, "max_body_mb": 10, "stream_idle_ms": 60_000, "max_streams": 10}
LARGE = pattern(9 * MB)

cluster = Cluster(gateways=2, programs=release_programs("0.3.0"))
voter, worker = cluster.peers[0], cluster.add_peer("vote = no")
cluster.gateway.programs = BIN
old_gateway = cluster.gateways[1]
new, old = cluster.gateway.client, old_gateway.client


def check_refusal(path: str, field: str, body: dict[str, object]) -> None:
    problem = wait_for("a leader", lambda: new.send("PUT", path, body),
                       lambda response: "no_leader" not in response.text).json
    same(f"the refusal of {field}", "upgrading", problem.get("code"))
    expect(field in problem["detail"], f"{field} is not named: {problem}")


def check_refusals() -> None:
    for field, value in FIELDS.items():
        check_refusal("/functions/refused", field, SERVER | {field: value})


def check_buffered(client: Client) -> None:
    events = client.retry("GET", "/fn/plain/events?count=2&Set-Cookie=a")
    same("buffered events", ("18", "data: 0\n\ndata: 1\n\n"),
         (events.headers["Content-Length"], events.text))
    same("a large response", (502, "failed"),
         client.retry("GET", f"/fn/plain/download?bytes={len(LARGE)}").verdict)


def check_streams(f: Function) -> None:
    with f.events(), f.websocket() as websocket:
        same("the echo", b"hello", websocket.ask(b"hello"))


with cluster.start():
    plain = Function(old, "plain", SERVER)
    plain.client = new
    check_buffered(new)
    with plain.websocket() as refused:
        same("a handshake with old workers", (503, "full"), refused.response.verdict)
        expect("upgrade the peers" in refused.response.text, refused.response.text)
    check_refusals()
    check_refusal("/keys/ann", "streams", {"streams": 5})

    worker.stop()
    voter.stop()
    voter.programs = BIN
    voter.start()
    same("the old gateway's link to the leader", 200, old.retry("GET", "/functions").status)
    check_buffered(old)
    check_refusals()
    check_streams(plain)

    old_gateway.stop()
    streaming = Function(new, "streaming", SERVER | FIELDS, min_instances=2, max_instances=2)
    cluster.start()
    wait_for("the old worker", lambda: worker.client.try_send("GET", "/readyz").status == 200)
    check_streams(streaming)
    same("a large upload", checksum(LARGE), streaming.post("/upload", LARGE).text)
    same("the instances of the old worker", 0, worker.client.metrics()["jsl_instance_starts_total"])
    check_buffered(old)
    response = old.send("GET", "/fn/streaming/")
    expect(response.headers["JSL-Error"], f"the old gateway ignores the fields: {response}")
