#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""usage: results.py [TEST...]

Students send real programs to private tasks, and GET /functions/NAME/results shows their rows
(S33).
"""

import unittest
from typing import Any

from api_client import Client
from fixture import DevCluster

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
        self.assertEqual(page(teacher, "echo"), {"results": [], "next": None})
        hand_in(bob, "echo", source=BROKEN)
        sources = [{"name": "A.java", "text": HALF + " // é"}]
        best = hand_in(ann, "echo", sources=sources, label="=first")
        hand_in(ann, "echo", source=HALF)
        api.expect(204, "DELETE", "/jobs/" + best["id"])
        row = {"key": "ann", "attempts": 2, "status": "wrong_answer", "ok": 1, "cases": 2,
               "job": best["id"], "label": "=first", "version": 1, "submitted": best["created"]}
        self.assertEqual(page(ann, "echo")["results"], [{**row, "sources": sources}])
        self.assertEqual(page(teacher, "echo", "key=ann&sources=false")["results"], [row])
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
