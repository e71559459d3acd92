#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""Lists the instances of a handler, dumps their threads, and replaces them with new variables."""

import subprocess
import unittest
from pathlib import Path
from typing import Any

from api_client import Client
from fixture import BIN, Cluster, wait_for

cluster = Cluster().start()
admin = Client(cluster.gateway.http)
owner, other = admin.with_new_key("owner"), admin.with_new_key("other")
SECRET = "correct-horse-battery"
PATH = "/functions/f"


def instances() -> Any:
    return owner.expect(200, "GET", f"{PATH}/instances")["instances"]


def client(*words: str) -> str:
    return subprocess.check_output([f"{BIN}/jsl-client", "-g", admin.url(), *words], text=True)


def set_mood(mood: str) -> list[str]:
    """Returns the warnings."""
    return list(owner.expect(200, "PUT", PATH, {"env": {"MOOD": mood}}).get("warnings", []))


class Instances(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        source = Path(__file__).with_name("Moody.java").read_text()
        owner.expect(201, "PUT", PATH,
                     {"source": source, "handler": "Moody", "env": {"MOOD": SECRET}})
        owner.ok("POST", PATH)

    def test_1_the_list(self) -> None:
        instance, = instances()
        expected = {"worker": 1, "version": 1, "state": "idle", "outdated": False, "calls": 1,
                    "class_archive": False}
        self.assertEqual(instance, instance | expected)
        self.assertGreater(instance["memory_mb"], 0)
        self.assertRegex(client("instances", "f@1"), rf"\n{instance['id']} +1 +1 +idle +no ")

    def test_2_a_dump_has_no_secret(self) -> None:
        id = instances()[0]["id"]
        dump, = owner.expect(200, "GET", f"{PATH}/threads")["dumps"]
        self.assertEqual((dump["instance"], dump["version"]), (id, 1))
        for text in dump["text"], client("threads", "f", id):
            self.assertIn('"timer of ***', text)
            self.assertNotIn(SECRET, text)

    def test_3_refusals(self) -> None:
        for route in "instances", "threads":
            other.expect(403, "GET", f"{PATH}/{route}")
            owner.expect(404, "GET", f"{PATH}@2/{route}")
        for id in "1-999", "7-1":
            owner.expect(404, "GET", f"{PATH}/threads?instance={id}")
        for id in "", "1", "1-", "0-1", "1--1", "1-1x", "1-" + "9" * 30:
            owner.expect(400, "GET", f"{PATH}/threads?instance={id}")

    def test_4_the_next_call_has_a_new_variable_unless_there_is_a_warning(self) -> None:
        for warning in set_mood("new"):  # on a slow machine
            self.assertIn("not ready yet", warning)
            wait_for("the successor", lambda: not any(i["outdated"] for i in instances()))
        self.assertEqual(owner.ok("POST", PATH).text, "new")

    def test_5_a_failing_successor_causes_warnings(self) -> None:
        warning, = set_mood("bad")
        self.assertRegex(warning, "f@1 does not start .*IllegalState.*logs f|not ready yet")
        self.assertEqual(owner.ok("POST", PATH).text, "new")
        self.assertIn(("idle", True), [(i["state"], i["outdated"]) for i in instances()])
        wait_for("the log", lambda: "function_cannot_start: f@1" in cluster.logs())
        self.assertRegex(client("health"), "^ok\nwarning: function_cannot_start: f@1 .*Old inst")
        self.assertIn('jsl_function_problems{code="function_cannot_start",function="f"}',
                      admin.metrics())
        for path in PATH, "/functions":
            self.assertIn("function_cannot_start", owner.ok("GET", path).text)
            self.assertNotIn("problems", other.ok("GET", path).text)

        set_mood("fine")
        wait_for("the log", lambda: "function_cannot_start: cleared for f" in cluster.logs())
        self.assertEqual(admin.expect(200, "GET", "/health")["warnings"], [])
        self.assertNotIn("own words", cluster.logs() + cluster.output())


with cluster:
    unittest.main()
