#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""Reads the histories of two gateways. Each answer must fit /openapi.json."""

import time
import unittest
from datetime import datetime
from typing import Any, Callable

from api_client import Client
from callers import LOCKED, OPEN, send, start_cluster
from fixture import WAIT_S, paused, wait_for

cluster = start_cluster(1, "runner { slots = 2 archive = no }")
api, second = Client(LOCKED), Client(OPEN)
HANDLER = """import com.sun.net.httpserver.*;
public class H implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        x.sendResponseHeaders(x.getRequestURI().getQuery() == null ? 204 : 500, -1);
    }
}"""
SLEEPER = """public class S {
    public static void main(String[] a) throws Exception { Thread.sleep(Long.MAX_VALUE); } }"""


def total(values: list[int | None]) -> int:
    return sum(value or 0 for value in values)


def history(path: str, is_ready: Callable[[Any], Any], at: Client = api, /, **key: str) -> Any:
    """Waits for a history that is ready."""
    return wait_for(path, lambda: at.send("GET", path, **key),
                    lambda answer: answer.status == 200 and is_ready(answer.body)).body


def call(name: str, query: str = "") -> int:
    return send("GET", f"/fn/{name}{query}").status


class Functions(unittest.TestCase):
    def test_the_owner_sees_calls_and_instances(self) -> None:
        ann, path = api.new_key("ann"), "/functions/used/history"
        api.expect(201, "PUT", "/functions/used", {"source": HANDLER}, **ann)
        self.assertEqual([call("used", query) for query in ("", "", "?fail")], [204, 204, 500])
        seen = history(path, lambda h: total(h["calls"]) == 3 and h["instances"][-1] == 1, **ann)
        counts = api.expect(200, "GET", "/functions/used")["counts"]
        self.assertEqual((total(seen["errors"]), total(seen["cold_starts"])),
                         (1, counts["cold_starts"]))
        for calls, p50, p99 in zip(seen["calls"], seen["p50_ms"], seen["p99_ms"], strict=True):
            self.assertTrue(0 < p50 <= p99 if calls else p50 is p99 is None, seen)
        self.assertGreaterEqual(total(api.expect(200, "GET", "/history", **ann)["calls"]), 3)

        # The other gateway has no calls, and asks for the instances once it has a reader.
        unwatched = history(path, bool, second)
        self.assertEqual((total(unwatched["calls"]), set(unwatched["instances"])), (0, {None}))
        history(path, lambda h: h["instances"][-1] == 1, second)

    def test_a_name_loses_its_history_with_the_function(self) -> None:
        bob, eve, path = api.new_key("bob"), api.new_key("eve"), "/functions/reused/history"
        owners: list[dict[str, Any]] = [bob, bob, {}]
        for key in owners:  # only an administrator may take a name at once
            api.expect(201, "PUT", "/functions/reused", {"source": HANDLER}, **key)
            self.assertEqual(total(history(path, bool, **key)["calls"]), 0)
            if key is bob:
                self.assertIn("only the owner", api.refusal(403, "GET", path, None, **eve))
                call("reused")
                history(path, lambda h: total(h["calls"]) == 1, **key)
            api.expect(204, "DELETE", "/functions/reused")

    def test_wrong_names_are_refused(self) -> None:
        api.expect(404, "GET", "/functions/none/history")
        self.assertIn("no @VERSION", api.refusal(400, "GET", "/functions/a@1/history", None))
        self.assertIn("the name", api.refusal(400, "GET", "/functions/-/history", None))


class Load(unittest.TestCase):
    def test_the_queue_and_the_ended_jobs_appear(self) -> None:
        def queue(h: Any) -> list[Any]:
            return [h[name][-1:] for name in ("running", "waiting", "slots")]
        limits = {"wall_ms": api.expect(200, "GET", "/about")["limits"]["wall_ms"]}
        jobs = [api.expect(202, "POST", "/jobs", {"source": SLEEPER, "limits": limits})["id"]
                for _ in range(3)]
        seen = history("/history", lambda h: queue(h) == [[2], [1], [2]])
        end = datetime.fromisoformat(seen["end"].replace("Z", "+00:00")).timestamp()
        self.assertEqual(seen["step_ms"], 5000)
        self.assertTrue(0 <= time.time() - end < WAIT_S, seen["end"])
        for job in jobs:
            api.expect(200, "POST", f"/jobs/{job}/cancel")
        before = total(seen["jobs"])
        api.send("POST", "/compileandrun", "no Java", Content_Type="text/x-java-source")
        history("/history", lambda h: queue(h) == [[0], [0], [2]] and total(h["jobs"]) > before)

    def test_a_silent_leader_leaves_a_gap(self) -> None:
        with paused(cluster.peers[0].process.pid):
            history("/history", lambda h: h["slots"][-1:] == [None] and h["calls"][-1] == 0)
            about = api.expect(200, "GET", "/about")
            self.assertEqual((about["voters"], about["epoch"]), ([1], 0))
        history("/history", lambda h: h["slots"][-1] == 2)
        self.assertGreater(api.expect(200, "GET", "/about")["epoch"], 0)


with cluster:
    unittest.main()
