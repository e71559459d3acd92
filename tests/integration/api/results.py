#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
"""usage: results.py [TEST...]

Students send real programs to private tasks, and GET /functions/NAME/results shows their rows
(S33), also after a regrade (S48).
"""

import unittest
from typing import Any

from api_client import Client
from fixture import DevCluster, wait_for

cluster = DevCluster().start()
api = Client(cluster.gateway.http)
PROGRAM = "public class A { public static void main(String[] a) { System.out.println(%s); } }"
CASES = [{"args": [text], "expected": text} for text in ("1", "2")]
RIGHT, HALF, BROKEN = PROGRAM % "a[0]", PROGRAM % "1", PROGRAM % "b"
teacher = api.new_key("teacher")


def hand_in(key: dict[str, str], task: str, **fields: Any) -> Any:
    return api.expect(200, "POST", "/jobs", {"function": task, **fields}, Prefer="wait=180", **key)


def page(key: dict[str, str], task: str, query: str = "") -> Any:
    return api.expect(200, "GET", f"/functions/{task}/results?{query}", **key)


def store(task: str, **fields: Any) -> None:
    api.expect(201, "PUT", f"/functions/{task}", {"private": True, **fields}, **teacher)


class Rows(unittest.TestCase):
    def test_a_row_has_the_best_job(self) -> None:
        store("echo", cases=CASES)
        ann, bob = api.new_key("ann"), api.new_key("bob")
        self.assertEqual(page(teacher, "echo"), {"results": [], "next": None, "version": 1,
                                                 "total": 0, "outdated": 0, "regrading": 0})
        hand_in(bob, "echo", source=BROKEN)
        sources = [{"name": "A.java", "text": HALF + " // é"}]
        best = hand_in(ann, "echo", sources=sources, label="=first")
        last = hand_in(ann, "echo", source=HALF)
        api.expect(204, "DELETE", "/jobs/" + best["id"])
        row = {"key": "ann", "attempts": 2, "status": "wrong_answer", "ok": 1, "cases": 2,
               "job": best["id"], "label": "=first", "version": 1, "submitted": best["created"]}
        latest = {"status": "wrong_answer", "ok": 1, "cases": 2, "job": last["id"], "label": None,
                  "version": 1, "submitted": last["created"]}
        self.assertEqual(page(ann, "echo")["results"], [
            {**row, "sources": sources,
             "latest": {**latest, "sources": [{"name": None, "text": HALF}]}}])
        self.assertEqual([page(key, "echo", "limit=1")["total"] for key in (ann, teacher)], [1, 2])
        self.assertEqual(page(teacher, "echo", "key=ann&sources=false")["results"],
                         [{**row, "latest": latest}])
        self.assertEqual(page(teacher, "echo", "key=nobody")["results"], [])
        api.expect(403, "GET", "/functions/echo/results?key=ann", **bob)
        own, = page(bob, "echo")["results"]
        self.assertEqual((own["status"], own["ok"], own["cases"], own["sources"]),
                         ("compile_error", 0, 2, [{"name": None, "text": BROKEN}]))

    def test_pages_tell_a_deleted_key_from_its_successor(self) -> None:
        store("paged", cases=CASES)
        hand_in(api.new_key("zoe"), "paged", source=RIGHT)
        hand_in(api.new_key("eve"), "paged", source=RIGHT)
        api.expect(204, "DELETE", "/keys/eve")
        hand_in(api.new_key("eve"), "paged", source=HALF)
        pages = [page(teacher, "paged", "limit=1")]
        while pages[-1]["next"] is not None and len(pages) < 9:
            pages.append(page(teacher, "paged", "limit=1&after=" + pages[-1]["next"]))
        self.assertEqual([(row["key"], row["ok"], row.get("key_deleted"))
                          for each in pages for row in each["results"]],
                         [("eve", 2, True), ("eve", 1, None), ("zoe", 2, None)])
        api.expect(204, "DELETE", "/functions/paged", **teacher)
        store("paged", cases=CASES)
        self.assertEqual(page(teacher, "paged")["results"], [])

    def test_without_cases_the_status_decides(self) -> None:
        store("driven", support=[{"text": PROGRAM % "1 / B.N"}])
        key = api.new_key("kim")
        for number, score in (0, ("exception", 0, 0)), (1, ("ok", 1, 1)):
            hand_in(key, "driven", source=f"class B {{ static int N = {number}; }}")
            row, = page(key, "driven")["results"]
            self.assertEqual((row["status"], row["ok"], row["cases"]), score)

    def test_a_regrade_corrects_the_marks_of_a_closed_task(self) -> None:
        store("fixed", cases=[{**case, "expected": "1"} for case in CASES])
        key, path = api.new_key("lea"), "/functions/fixed/regrade"
        hand_in(key, "fixed", source=HALF)
        right = hand_in(key, "fixed", source=RIGHT)
        store("fixed", cases=CASES, access="owner", deadline="2020-01-01T00:00:00Z")
        self.assertTrue(page(teacher, "fixed")["results"][0]["outdated"])
        api.expect(403, "POST", path, **key)
        api.expect(400, "POST", path + "?key=lea", **teacher)
        api.expect(400, "POST", path, {"key": "lea"}, **teacher)
        self.assertEqual(api.expect(202, "POST", path, **teacher), {"version": 2, "regrading": 1})
        wait_for("the regrade", lambda: not page(teacher, "fixed")["regrading"])
        row, = page(key, "fixed", "sources=false")["results"]
        job = "/jobs/" + row.pop("job")
        self.assertEqual(row, {"key": "lea", "attempts": 2, "status": "ok", "ok": 2, "cases": 2,
                               "label": None, "version": 2, "submitted": right["created"]})
        self.assertTrue(api.expect(200, "GET", job, **teacher)["regrade"])
        self.assertEqual(api.expect(200, "GET", job, **key)["cases"],
                         [{"status": "ok", "hidden": True}] * 2)

    def test_bad_input_is_named(self) -> None:
        api.expect(201, "PUT", "/functions/open", {"cases": CASES})
        for status, path, text in (
                (400, "open/results", "no private task"),
                (404, "none/results", "there is no function none"),
                (400, "open@1/results", "takes no @VERSION"),
                (400, "open/results?after=ann", "the field next of an earlier answer"),
                (400, f"open/results?after={'a' * 65}~1", "the field next of an earlier answer"),
                (400, "open/results?sources=no", "sources"),
                (400, "open/results?limit=0", "limit"),
                (400, "open/results?key=a%20b", "key must be")):
            self.assertIn(text, api.refusal(status, "GET", "/functions/" + path, None))


with cluster:
    unittest.main()
