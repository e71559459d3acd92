#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""S40: deployments, updates, rollbacks and alias moves of a server, through the HTTP API."""

import unittest
from typing import Any

from fixture import Cluster, Connection, wait_for
from gated import Gate, wait_for_rollout

PROGRAM = 'class A { public static void main(String[] a) { System.out.print("%s" + a.length); } }'
gate = Gate()
cluster = Cluster(settings=gate.settings).start()
api = cluster.gateway.client


class Rollouts(unittest.TestCase):
    def setUp(self) -> None:
        self.name = self.id().rpartition(".")[2][:40]
        self.path = f"/functions/{self.name}"
        gate.held.clear()
        gate.started.clear()
        api.expect(201, "PUT", self.path, gate.function("old"))

    def tearDown(self) -> None:
        api.send("DELETE", self.path)
        wait_for("all instances to stop", lambda: not gate.alive)

    def check_warm(self, text: str, qualifier: str = "") -> None:
        response = api.ok("GET", f"/fn/{self.name}{qualifier}/")
        self.assertEqual((response.text, response.headers["JSL-Cold"]), (text, "false"))

    def hold_update(self) -> Connection:
        gate.held.add("new")
        pending = api.connect().begin("PATCH", self.path, {"args": ["new"]})
        wait_for("the candidate", lambda: "new" in gate.alive)
        return pending

    def test_the_candidate_takes_the_calls_when_it_is_ready(self) -> None:
        pending = self.hold_update()
        rollout = wait_for_rollout(api, self.name, "output", "starting new\n")
        rest = api.expect(200, "GET", f"{self.path}/rollout?since={rollout['next']}")["rollout"]
        self.assertEqual((rest["id"], rest["state"]), (rollout["id"], "starting"))
        self.assertNotIn("starting new", rest["output"])
        stranger = api.with_new_key("stranger").send("GET", f"{self.path}/rollout")
        self.assertNotIn("starting", stranger.text)
        self.check_warm("old 1")
        gate.held.clear()
        self.assertEqual(pending.finish().json["version"], 2)
        self.check_warm("new 1")
        self.assertEqual(api.expect(200, "GET", f"{self.path}/rollout"), {"rollout": None})
        self.assertEqual(api.expect(201, "POST", f"{self.path}/rollback")["restored"], 1)
        self.check_warm("old 2")
        self.assertEqual(gate.started, ["old", "new", "old"])

    def test_a_failed_start_changes_nothing(self) -> None:
        for method, body in (("PUT", gate.function("bad", access="public")),
                             ("PATCH", {"env": {"SUFFIX": "bad"}})):
            problem = api.expect(422, method, self.path, body)
            self.assertEqual(problem["code"], "does_not_start")
            self.assertRegex(problem["job"]["stdout"], "starting (old)?bad")
            self.assertIn("IllegalStateException", problem["job"]["message"])
        function = api.expect(200, "GET", self.path)
        self.assertEqual((function["version"], function["access"]), (1, "keys"))
        self.assertFalse(function.get("env"))
        self.check_warm("old 1")

    def test_an_unchecked_variable_cannot_stop_the_function(self) -> None:
        self.assertTrue(api.expect(200, "PUT", self.path, {"env": {"SUFFIX": "bad"}})["warnings"])
        self.check_warm("old 1")
        api.expect(200, "PATCH", self.path, {"env": {"SUFFIX": "er"}})
        self.check_warm("older 1")

    def test_an_alias_moves_only_to_a_version_that_starts(self) -> None:
        alias = f"{self.path}/aliases/prod"
        api.expect(201, "PUT", alias, {"version": 1})
        api.expect(201, "PATCH", self.path, {"args": ["bad"], "force": True})
        api.ok("GET", f"/fn/{self.name}@prod/")
        problem = api.expect(422, "PUT", alias, {"version": 2})
        self.assertIn("starting bad", problem["job"]["stdout"])
        self.assertEqual(api.expect(200, "GET", alias)["version"], 1)
        self.assertEqual(api.expect(200, "PUT", alias, {"version": 2, "force": True})["version"], 2)

    def test_a_rollout_can_be_aborted(self) -> None:
        self.hold_update().close()
        for method, body in ("PATCH", {"force": True}), ("DELETE", None):
            wait_for("the candidate to stop", lambda: "new" not in gate.alive)
            self.assertEqual(api.expect(200, "GET", self.path)["version"], 1)
            pending = self.hold_update()
            api.ok(method, self.path, body)
            response = pending.finish()
            self.assertEqual((response.status, response.json["code"]), (409, "superseded"))


class Updates(unittest.TestCase):
    def patched(self, body: object, **headers: str) -> Any:
        api.expect(201, "PATCH", "/functions/merged", body, **headers)
        return api.expect(200, "GET", "/functions/merged")["request"]

    def test_only_the_named_fields_change(self) -> None:
        api.expect(201, "PUT", "/functions/merged", {
            "source": PROGRAM % "one", "args": ["x"], "limits": {"wall_ms": 9000, "cpu_ms": 8000}})
        request = self.patched({"limits": {"cpu_ms": None, "memory_mb": 64}},
                               Content_Type="application/merge-patch+json")
        self.assertEqual(request["limits"], {"wall_ms": 9000, "memory_mb": 64})
        self.assertEqual(self.patched(PROGRAM % "two")["limits"], request["limits"])
        self.assertEqual(api.ok("GET", "/fn/merged/").text, "two1")
        self.assertNotIn("limits", self.patched({"limits": None, "args": None}))
        self.assertEqual(api.ok("GET", "/fn/merged/").text, "two0")

    def test_wrong_requests_change_nothing(self) -> None:
        path = "/functions/kept"
        api.expect(404, "PATCH", path, {"args": []})
        api.expect(404, "POST", f"{path}/rollback")
        api.expect(201, "PUT", path, PROGRAM % "one")
        for field, value in (("source", None), ("archive", None), ("env", None), ("owner", None),
                             ("function", "kept"), ("concurrency", 2), ("health_path", "/up"),
                             ("health_path", "/a\r\nb")):
            self.assertIn(field, api.expect(400, "PATCH", path, {field: value})["detail"])
        self.assertEqual(api.expect(422, "PATCH", path, "class {")["code"], "does_not_compile")
        api.expect(404, "POST", f"{path}/rollback")
        api.expect(404, "POST", f"{path}/rollback", {"version": 7})
        other = api.with_new_key("other")
        other.expect(403, "PATCH", path, PROGRAM % "two")
        other.expect(403, "POST", f"{path}/rollback", {"version": 1})
        self.assertEqual(api.expect(200, "GET", path)["version"], 1)


with cluster:
    unittest.main()
