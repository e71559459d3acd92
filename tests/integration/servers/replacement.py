#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""usage: replacement.py [TEST...]

A worker starts an instance before it stops the one that it replaces (W9, W14, W15).
"""

import os
import subprocess
import unittest
from contextlib import closing
from typing import Any

from fixture import SOURCE, Client, Cluster, Response, wait_for

CODE = {"source": (SOURCE / "tests/integration/servers/Moody.java").read_text()}
HANDLER: dict[str, Any] = CODE | {"handler": "Moody"}
SERVER: dict[str, Any] = CODE | {"main": "Moody", "server": True, "health_path": "/health"}

cluster = Cluster(peers=1, settings="runner { slots = 1 } functions { memory-mb = 400 }").start()
admin = cluster.gateway.client


def metric(prefix: str) -> float:
    samples = cluster.peers[0].client.metrics()
    return sum(value for name, value in samples.items() if name.startswith(prefix))


def wait_for_instances(count: int) -> None:
    wait_for(f"{count} instances", lambda: metric("jsl_instances{"), lambda n: n == count)


class Case(unittest.TestCase):
    """Each test has its own function, and an API key that may have only one instance."""

    def setUp(self) -> None:
        self.name = self._testMethodName.replace("_", "-")[5:35].strip("-")
        self.path = f"/functions/{self.name}"
        self.api: Client = admin.with_new_key(self.name, hosting=True, instances=1)

    def tearDown(self) -> None:
        admin.send("DELETE", self.path)
        wait_for_instances(0)

    def deploy(self, fields: dict[str, Any], mood: str = "fine") -> None:
        self.api.ok("PUT", self.path, fields | {"env": {"MOOD": mood}})

    def call(self, path: str = "/") -> Response:
        """The call must not wait for a start."""
        response = self.api.send("POST", f"/fn/{self.name}{path}")
        self.assertNotEqual(response.headers["JSL-Cold"], "true")
        return response


class Candidates(Case):
    def test_a_release_starts_once(self) -> None:
        starts = metric("jsl_instance_starts_total")
        for number, mood in enumerate(["one", "two", "three"], 1):
            self.deploy(HANDLER | {"concurrency": number, "min_instances": 1}, mood)
            self.assertEqual(self.call().text.split()[0], mood)
        wait_for_instances(1)
        self.assertEqual(metric("jsl_instance_starts_total"), starts + 3)

    def test_a_failure_has_masked_output(self) -> None:
        self.deploy(HANDLER)
        before = self.call().text
        env = {"MOOD": "fail", "SECRET": "correct-horse-battery"}
        job = self.api.expect(422, "PUT", self.path, HANDLER | {"env": env})["job"]
        self.assertEqual(job["status"], "exception")
        self.assertIn("bad configuration", job["message"])
        self.assertIn("loading", job["stdout"])
        self.assertIn("giving up", job["stderr"])
        self.assertNotIn(env["SECRET"], str(job))
        self.assertEqual(self.call().text, before)

    def test_a_server_must_survive(self) -> None:
        self.deploy(SERVER)
        before = self.call().text
        job = self.api.expect(422, "PUT", self.path, SERVER | {"env": {"MOOD": "exit"}})["job"]
        self.assertEqual(job["exit_code"], 3)
        self.assertEqual(self.call().text, before)

    def test_a_hanging_start_holds_no_slot(self) -> None:
        fields = HANDLER | {"env": {"MOOD": "hang"}, "start_ms": 600_000}
        with closing(self.api.connect().begin("PUT", self.path, fields)):
            wait_for("live output", lambda: self.api.ok("GET", f"{self.path}/rollout").text,
                     lambda text: "loading" in text)
            source = "class A { public static void main(String[] args) { } }"
            job = admin.ok("POST", "/jobs", {"source": source}, Prefer="wait=100").json
            self.assertEqual(job["status"], "ok")
            admin.ok("PUT", "/functions/other", HANDLER)
            admin.ok("DELETE", "/functions/other")
        wait_for_instances(0)


class Successors(Case):
    def test_a_wrong_variable_does_no_harm(self) -> None:
        self.deploy(HANDLER)
        before = self.call().text
        failures = 'jsl_instance_ends_total{reason="start_failed"}'
        earlier = metric(failures)
        self.deploy({}, "fail")
        wait_for("two failed successors", lambda: metric(failures) >= earlier + 2)
        self.assertEqual(self.call().text, before)
        self.deploy({}, "new")
        wait_for("the new value", lambda: self.call().text.startswith("new"))

    def test_force_stops_the_old_instance(self) -> None:
        self.deploy(HANDLER)
        self.call()
        self.deploy({"force": True}, "fail")
        self.api.expect(502, "GET", f"/fn/{self.name}/")

    def test_an_unhealthy_server_is_replaced(self) -> None:
        self.deploy(SERVER | {"max_instances": 1})
        self.assertEqual(self.call("/sicken").status, 500)
        wait_for("a healthy instance", lambda: self.call().status == 200)
        wait_for_instances(1)

    def test_a_full_disk_is_replaced(self) -> None:
        self.deploy(HANDLER)
        wait_for("a full disk", lambda: self.call("/fill").status == 502)
        wait_for("an empty disk", lambda: self.call("/fill").status == 200)


class BusyCores(Case):
    def test_waiting_calls_get_instances(self) -> None:
        # A quick handler would get its instances before the worker has measured the load.
        admin.ok("PUT", self.path, HANDLER | {"env": {"MOOD": "slow"}})
        for _ in os.sched_getaffinity(0):
            load = subprocess.Popen(["nice", "-n", "19", "sh", "-c", "while :; do :; done"])
            self.addCleanup(load.wait)
            self.addCleanup(load.kill)
        calls = [admin.connect().begin("GET", f"/fn/{self.name}/wait") for _ in range(8)]
        responses = [call.finish() for call in calls]
        self.assertEqual({response.status for response in responses}, {200})
        self.assertGreater(len({response.text for response in responses}), 1)


with cluster:
    unittest.main()
