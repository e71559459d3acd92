#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""Overload stays with its function, and calls that are refused or abandoned are reported."""

import subprocess
import unittest
from contextlib import ExitStack, closing

from fixture import BIN, WAIT_S, Cluster, wait_for
from fixture.streams import SERVER, pattern
from streaming_function import Function

cluster = Cluster().start()
admin = cluster.gateway.client
admin.timeout_s = WAIT_S
owner = admin.with_new_key("owner", hosting=True, calls=8)
inbox = Function(owner, "inbox", SERVER, stream=True)
poll = Function(owner, "poll", SERVER, concurrency=2)


def warnings() -> set[tuple[str, str]]:
    return {(w["function"], w["code"]) for w in admin.ok("GET", "/health").json["warnings"]}


def total(event: str, f: Function) -> float:
    return admin.metrics()[f'jsl_function_{event}_total{{function="{f.name}"}}']


def await_calls(state: str, count: int) -> None:
    wait_for(f"{count} {state} calls",
             lambda: cluster.peers[0].client.metrics()[f"jsl_instance_calls_{state}"] == count)


class Overload(unittest.TestCase):
    def test_a_complete_request_outlives_its_client(self) -> None:
        body = pattern(200000)
        for n in range(1, 6):
            with closing(inbox.begin_upload("/upload?id=left", len(body))) as sender:
                sender.send(body)
            inbox.await_count("left.read", n * len(body))
        self.assertEqual(inbox.count("left.failed"), 0)

    def test_long_polls_overload_only_their_function(self) -> None:
        with ExitStack() as clients:
            for _ in range(6):
                clients.enter_context(closing(owner.connect().begin("GET", "/fn/poll/?hold")))
            await_calls("running", 2)
            await_calls("waiting", 4)
            self.await_warnings()
        await_calls("waiting", 0)
        await_calls('abandoned_total{state="running"}', 2)
        poll.await_log("waiting calls dropped: 1, calls left running: 0")
        poll.await_log("raise --concurrency")
        self.assertGreaterEqual(total("abandoned", poll), 11)
        self.assertEqual(total("refused", inbox), 0)

        shown = subprocess.check_output([f"{BIN}/jsl-client", "-g", admin.url(), "functions",
                                         "poll"], stderr=subprocess.STDOUT, text=True)
        self.assertIn("poll@1 keeps refusing calls", shown)
        self.assertIn(f"refused at this gateway: {total('refused', poll):.0f},", shown)
        owner.ok("PATCH", "/functions/poll", {"concurrency": 32})
        wait_for("no warning", warnings, lambda found: not found)

    def await_warnings(self) -> None:
        impatient = admin.with_token("")
        impatient.timeout_s = 0.5

        def visit() -> set[tuple[str, str]]:
            self.assertEqual(poll.get("/").verdict, (429, "quota"))
            self.assertEqual(inbox.get("/").status, 200)
            self.assertEqual(impatient.try_send("GET", poll.path).status, 0)
            return warnings()

        codes = "function_refusing_calls", "function_losing_calls", "function_blocked"
        wait_for("the warnings", visit, lambda found: found == {("poll", code) for code in codes})


with cluster:
    unittest.main()
