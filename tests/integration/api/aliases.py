#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""Calls aliases at two gateways, also while they move (S29). deploy.py tests how they are set."""

import base64
import itertools
import threading
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from callers import LOCKED, OPEN, api, begin, send, start_cluster
from fixture import Response, wait_for

LAMBDA = "/2015-03-31/functions"
HANDLER = """import com.sun.net.httpserver.*;
public class H implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        if (x.getRequestURI().getQuery() != null)
            System.out.println("logged");
        byte[] body = x.getRequestHeaders().getFirst("X-Forwarded-Prefix").concat(" %d").getBytes();
        x.sendResponseHeaders(200, body.length);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}"""
PROGRAM = 'public class P { public static void main(String[] a) { System.out.print(" %d"); } }'


def deploy(name: str, source: str, versions: range, **fields: Any) -> None:
    for version in versions:
        api("PUT", f"/functions/{name}", body={"source": source % version, **fields})


def move(name: str, version: int, alias: str = "prod") -> None:
    api("PUT", f"/functions/{name}/aliases/{alias}", body={"version": version})


def version_of(answer: Response) -> int:
    assert answer.status == 200, answer.text
    version = int(answer.text.split()[-1])
    assert int(answer.headers.get("JSL-Version", version)) == version, answer
    return version


def setUpModule() -> None:
    deploy("handler", HANDLER, range(1, 3))
    deploy("program", PROGRAM, range(1, 3))
    for name in "handler", "program":
        move(name, 1)


class Calls(unittest.TestCase):
    def test_each_route_takes_an_alias(self) -> None:
        for name in "handler", "program":
            for path in f"/fn/{name}@prod/x", f"/fn/{name}%40prod", f"/functions/{name}@prod":
                self.assertEqual(version_of(send("POST", path, at=OPEN)), 1)
                self.assertEqual(send("POST", path.replace("prod", "test")).status, 404)
            job = send("POST", "/jobs", body={"function": f"{name}@prod"}, Prefer="wait=600").json
            self.assertEqual(job["function"], f"{name}@1")

    def test_the_longest_names_reach_the_handler_as_its_prefix(self) -> None:
        name, alias = "f" * 64, "a" * 64
        api("PUT", f"/functions/{name}", body={"function": "handler@prod"})
        move(name, 1, alias)
        for prefix in f"/fn/{name}@{alias}", f"/functions/{name}%40{alias}":
            self.assertEqual(send("POST", prefix).text, prefix + " 1")
        self.assertEqual(send("POST", f"/fn/{name}@{alias}a").status, 400)
        api("DELETE", f"/functions/{name}")

    def test_an_alias_selects_lines_of_the_log(self) -> None:
        def versions(path: str) -> set[int]:
            return {line["version"] for line in api("GET", f"/functions/{path}/logs")["lines"]}

        for path in "handler@prod", "handler":
            send("GET", f"/fn/{path}?log")
        wait_for("both versions", lambda: versions("handler") == {1, 2})
        self.assertEqual(versions("handler@prod"), {1})

    def test_lambda_takes_an_alias_as_the_qualifier(self) -> None:
        for name in "handler", "program":
            for path in f"{name}%3Aprod/invocations", f"{name}/invocations?Qualifier=prod":
                answer = send("POST", f"{LAMBDA}/{path}", X_Amz_Log_Type="Tail")
                self.assertEqual((version_of(answer), answer.headers["X-Amz-Executed-Version"]),
                                 (1, "1"))
                self.assertIn(b"Version: 1\n", base64.b64decode(answer.headers["X-Amz-Log-Result"]))
        event = send("POST", f"{LAMBDA}/program:prod/invocations", X_Amz_Invocation_Type="Event")
        self.assertEqual(api("GET", event.headers["Location"])["function"], "program@1")
        shown = api("GET", f"{LAMBDA}/handler/configuration?Qualifier=prod")
        self.assertEqual((shown["Version"], shown["FunctionArn"].split(":")[-2:]),
                         ("1", ["handler", "prod"]))
        for method, end in ("GET", ""), ("POST", "/invocations"):
            self.assertEqual(send(method, f"{LAMBDA}/handler:test{end}").status, 404)


class Load:
    """Clients that call web@prod at both gateways without a pause, and never repeat a call."""

    def __init__(self, clients: int) -> None:
        self.stopped = threading.Event()
        self.answers = [Counter[int]() for _ in range(clients)]
        self.pool = ThreadPoolExecutor(clients)
        self.clients = [self.pool.submit(self.call, at, seen)
                        for at, seen in zip(itertools.cycle((OPEN, LOCKED)), self.answers)]

    def call(self, at: str, seen: Counter[int]) -> None:
        while not self.stopped.is_set():
            seen[version_of(begin("POST", "/fn/web@prod", at=at).finish())] += 1

    def await_answers(self, version: int, count: int) -> None:
        """Until each client has got so many more answers from the version, or one has failed."""
        goals = [seen[version] + count for seen in self.answers]
        wait_for("the calls", lambda: any(client.done() for client in self.clients)
                 or all(seen[version] >= goal for seen, goal in zip(self.answers, goals)))
        for client in self.clients:
            if client.done():
                client.result()

    def stop(self) -> None:
        self.stopped.set()
        self.pool.shutdown()
        for client in self.clients:
            client.result()


class Moves(unittest.TestCase):
    def test_no_call_fails_while_an_alias_moves(self) -> None:
        deploy("web", HANDLER, range(1, 3), concurrency=8, max_instances=2)
        move("web", 1)
        load = Load(6)
        self.addCleanup(load.stop)
        versions = 20 * [2, 1]
        for version in versions:
            move("web", version)
            load.await_answers(version, 10)
        # The alias keeps the first version while ten newer ones come. They need no trial.
        deploy("web", PROGRAM, range(3, 4))
        for i in range(10):
            api("PUT", "/functions/web", body={"function": "web", "label": str(i)})
        load.await_answers(1, 10)
        # It then moves to a cold version, and the next one drops the version that had the load.
        deploy("web", HANDLER, range(14, 15), concurrency=8, max_instances=2)
        move("web", 14)
        api("PUT", "/functions/web", body={"cases": [{"stdin": ""}]})
        self.assertEqual(send("GET", "/functions/web@1").status, 404)
        load.await_answers(14, 10)
        load.stop()
        print(f"{len(versions) + 1} moves, no failed call; answers by version:",
              dict(sum(load.answers, Counter[int]())))

    def test_the_minimum_follows_the_alias(self) -> None:
        def has_instances(count: int) -> None:
            wait_for("the instances",
                     lambda: bool(api("GET", "/functions/warm")["counts"]["instances"] == count))

        deploy("warm", HANDLER, range(1, 2), min_instances=1, idle_ms=1)
        has_instances(1)
        api("PUT", "/functions/warm", body={"cases": [{"stdin": ""}]})
        has_instances(0)
        move("warm", 1)
        has_instances(1)
        self.assertEqual(send("GET", "/fn/warm@prod").status, 200)
        api("DELETE", "/functions/warm/aliases/prod")
        has_instances(0)


with start_cluster(peers=3):
    unittest.main()
