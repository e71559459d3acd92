#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""usage: owners.py [TEST...]

Administrators deploy to the functions of API keys and transfer them, and keys are submit-only
(S37, S38).
"""

import unittest
from typing import Any

from api_client import Client
from fixture import DevCluster

cluster = DevCluster().start()
api = Client(cluster.gateway.http)
PROGRAM = "public class A { public static void main(String[] a) { System.out.println(1); } }"
HANDLER = """import com.sun.net.httpserver.*;
public class H implements HttpHandler {
    int calls;
    public void handle(HttpExchange x) throws java.io.IOException {
        System.out.println("called " + x.getRequestURI().getQuery());
        x.sendResponseHeaders(200, 0);
        x.getResponseBody().write((System.getenv("A") + " " + ++calls).getBytes());
        x.close();
    }
}"""
OPEN = {"cases": [{"expected": "open"}]}
CASES = [{"expected": "1"}]
TASK = {"cases": CASES, "private": True}


def put(status: int, name: str, body: Any, **headers: str) -> Any:
    return api.expect(status, "PUT", "/functions/" + name, body, **headers)


def get(path: str, **headers: str) -> Any:
    return api.expect(200, "GET", "/functions/" + path, **headers)


def call_from_another_site(path: str) -> tuple[int, bytes]:
    with api.open("GET", "/fn/" + path, Origin="http://example.org") as response:
        return response.status, response.read()


class HiddenMaterial(unittest.TestCase):
    def test_a_student_does_not_get_the_task(self) -> None:
        eve, bob = api.new_key("eve"), api.new_key("bob")
        put(201, "week1", {"source": PROGRAM}, **eve)
        self.assertRegex(api.refusal(409, "PUT", "/functions/week1", TASK),
                         "owner_conflict: .* key eve")
        self.assertIsNone(put(201, "week1", {**TASK, "owner": "@admin"})["key"])
        api.expect(200, "POST", "/jobs", {"function": "week1", "source": PROGRAM},
                   Prefer="wait=180", **bob)
        self.assertEqual(len(get("week1/results")["results"]), 1)
        self.assertEqual(get("week1/results", **eve)["results"], [])
        self.assertNotIn("request", get("week1", **eve))
        self.assertEqual(get("week1")["request"], {"cases": CASES})

    def test_each_kind_is_refused(self) -> None:
        key = api.new_key("kinds")
        put(201, "kinds", OPEN, **key)
        put(201, "original", TASK)
        code = [{"text": PROGRAM}]
        for body in [{"support": code}, {"cases": CASES, "checker": code}, {"private": True},
                     {"cases": CASES, "access": "owner"}, {"function": "original"},
                     {"source": PROGRAM, "private": True}]:
            with self.subTest(body):
                put(409, "kinds", body)
        put(200, "kinds", {"private": True}, **key)
        put(409, "kinds", {"cases": CASES})
        put(409, "kinds", {"function": "kinds", "cases": CASES})
        self.assertEqual(get("kinds")["version"], 1)

    def test_other_changes_need_no_owner(self) -> None:
        key = api.new_key("colleague")
        put(201, "theirs", OPEN, **key)
        put(201, "theirs", {"cases": CASES})
        put(200, "theirs", TASK, **key)
        put(200, "theirs", {"access": "owner"})
        self.assertEqual(put(201, "theirs", {"function": "theirs@1"})["key"], "colleague")


class Transfers(unittest.TestCase):
    def test_only_administrators_transfer(self) -> None:
        ann, ben = api.new_key("ann"), api.new_key("ben")
        self.assertEqual(put(201, "gift", PROGRAM, JSL_Owner="ann")["key"], "ann")
        put(200, "gift", {"owner": "ann"}, **ann)
        for owner in "ben", "@admin", "nobody":
            put(403, "gift", {"owner": owner}, **ann)
            put(403, "gift", {"owner": owner}, **ben)
        put(404, "gift", {"owner": "nobody"})
        put(404, "missing", {"owner": "ann"})
        put(400, "gift", {"owner": ""})
        api.expect(400, "POST", "/jobs", {"function": "gift", "owner": "ann"})
        self.assertEqual(put(200, "gift", {"owner": "ann", "env": {"A": "b"}})["env"], ["A"])

    def test_the_service_of_a_deleted_key_is_repaired(self) -> None:
        put(201, "shop", {"source": HANDLER, "access": "public", "env": {"A": "kept"}},
            **api.new_key("team", hosting=True))
        self.assertEqual(call_from_another_site("shop/?before"), (200, b"kept 1"))
        api.expect(204, "DELETE", "/keys/team")
        team = api.new_key("team", hosting=True)
        self.assertEqual(call_from_another_site("shop/")[0], 403)
        for body in {"access": "public"}, {"env": {"A": "b"}}:
            self.assertIn("deleted API key team", put(403, "shop", body)["detail"])
            self.assertIn("deleted API key team", put(403, "shop", body, **team)["detail"])
        self.assertTrue(get("shop")["key_deleted"])
        self.assertNotIn("key_deleted", put(200, "shop", {"owner": "team"}))
        self.assertEqual(call_from_another_site("shop/?after"), (200, b"kept 1"))
        logs = str(get("shop/logs", Prefer="wait=60", **team))
        self.assertIn("called after", logs)
        self.assertNotIn("called before", logs)
        put(200, "shop", {"owner": "@admin"})
        self.assertEqual(call_from_another_site("shop/"), (200, b"kept 1"))
        api.expect(403, "GET", "/functions/shop/logs", **team)

    def test_a_name_that_a_deleted_key_reserves_is_handed_over(self) -> None:
        put(201, "reserved", OPEN, **api.new_key("gone"))
        api.expect(204, "DELETE", "/keys/gone")
        api.expect(204, "DELETE", "/functions/reserved")
        key = api.new_key("gone")
        self.assertIn("that API key is deleted", put(403, "reserved", OPEN, **key)["detail"])
        put(201, "reserved", {**OPEN, "owner": "gone"})
        self.assertEqual(put(201, "reserved", TASK, **key)["version"], 3)


class SubmitOnly(unittest.TestCase):
    def test_it_solves_tasks_and_owns_nothing(self) -> None:
        key = api.new_key("pupil", submit_only=True)
        self.assertTrue(api.expect(200, "GET", "/about", **key)["key"]["submit_only"])
        for body in OPEN, TASK, {"source": PROGRAM}, {"source": HANDLER}:
            self.assertIn("submit-only", put(403, "week2", body, **key)["detail"])
        put(201, "week2", TASK)
        self.assertIn("submit-only", put(403, "week2", {"owner": "pupil"})["detail"])
        job = api.expect(200, "POST", "/jobs", {"function": "week2", "source": PROGRAM},
                         Prefer="wait=180", **key)
        self.assertEqual(job["status"], "ok")


with cluster:
    unittest.main()
