#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
"""W22: one function calls another under load, while the target and the gateways change.

The load enters through the first gateway, and the nested calls use both gateways.
"""

import itertools
import re
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Iterator

from fixture import Cluster, Node, expect, paused, same, wait_for
from service_caller import call, deploy

KINDS = list(itertools.product(("client", "url"), ("GET", "POST"))) * 2
CALLS_EACH_STEP = 500

cluster = Cluster(peers=2, gateways=2, secret=True).start()
first, second = cluster.gateways
api = first.client


class Load:
    def __init__(self) -> None:
        self.calls: list[tuple[str, str]] = []  # the method, and the stage of the target
        self.failures: list[str] = []
        self.done = threading.Event()

    def run(self, via: str, method: str) -> None:
        while not self.done.is_set():
            body = f"order {len(self.calls)}" if method == "POST" else ""
            text = api.try_send(method, f"/fn/shop/{via}?http://stock.jsl.internal/", body).text
            if match := re.fullmatch(f"200 {method} /\n.*stage=(.*)\n{body}", text, re.DOTALL):
                self.calls.append((method, match[1]))
            else:
                self.failures.append(f"{method} by {via}: {text[:300]}")

    def advance(self) -> None:
        goal = len(self.calls) + CALLS_EACH_STEP
        wait_for("further calls", lambda: len(self.calls) >= goal)


@contextmanager
def under_load(title: str) -> Iterator[Load]:
    load = Load()
    with ThreadPoolExecutor(len(KINDS)) as pool:
        threads = [pool.submit(load.run, *kind) for kind in KINDS]
        try:
            load.advance()
            yield load
            load.advance()
        finally:
            load.done.set()
    for thread in threads:
        thread.result()
    methods = Counter(method for method, _ in load.calls)
    print(f"{title}: {methods['GET']} GET, {methods['POST']} POST, {len(load.failures)} failed")


def count_connections(gateway: Node) -> float:
    return gateway.client.metrics().get("jsl_http_service_connections", 0)


def connect_anew() -> None:
    text = call(api, "shop", "stock", body="POST / HTTP/1.0\r\n\r\n", via="socket")
    expect("jsl-caller=shop" in text, f"a call on a new connection: {text}")


def restart_second() -> None:
    """Only new connections go to a restarted gateway, so the caller is restarted too."""
    def is_used() -> bool:
        connect_anew()
        return any("stock" in name and value for name, value in second.client.metrics().items())

    second.start()
    wait_for("a call through the second gateway", is_used)
    api.ok("PATCH", "/functions/shop", {"force": True})


def check_redeployment() -> None:
    with under_load("three deployments of the target") as load:
        for stage in "234":
            deploy(api, "stock", jvm_options=[f"-Dstage={stage}"])
            load.advance()
    same("the failed calls", [], load.failures)
    same("the stages that have responded", set("1234"), {stage for _, stage in load.calls})


def check_stop() -> None:
    with under_load("a gateway stops") as load:
        wait_for("connections to both gateways",
                 lambda: count_connections(first) and count_connections(second))
        second.stop()
    same("the failed calls", [], load.failures)


def check_kill() -> None:
    with under_load("a gateway is killed") as load:
        wait_for("connections to the second gateway", lambda: count_connections(second))
        second.kill()
        for _ in cluster.gateways:
            connect_anew()
    # Each of the two clients may lose a call on each connection in its pool.
    expect(len(load.failures) <= 2 * len(KINDS), f"the failed calls: {load.failures}")
    with under_load("afterwards") as load:
        pass
    same("the failed calls", [], load.failures)


def check_silence() -> None:
    with paused(second.process.pid):
        for _ in cluster.gateways:
            connect_anew()


with cluster:
    deploy(api, "stock", jvm_options=["-Dstage=1"])
    deploy(api, "shop", "stock")
    check_redeployment()
    check_stop()
    restart_second()
    check_kill()
    restart_second()
    check_silence()
