#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""usage: deploy.py [TEST...]

Stores handlers at a real gateway, and checks who may use a function and what they see of it.
"""

import json
import unittest
from typing import Any

from api_client import Client
from fixture import DevCluster

cluster = DevCluster().start()
api = Client(cluster.gateway.http)
new_key, refusal = api.new_key, api.refusal
HANDLER = """import com.sun.net.httpserver.*;
public class Hello implements HttpHandler {
    public Hello() { %s }
    public void handle(HttpExchange x) throws java.io.IOException {
        byte[] body = x.getRequestBody().readAllBytes();
        System.out.println("SECRET log");
        System.err.println("SECRET error");
        if (body.length == 0)
            throw new IllegalStateException("SECRET trace");
        x.sendResponseHeaders(201, body.length);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}"""
HELLO = HANDLER % ""
TASK: dict[str, Any] = {"cases": [{"stdin": "1"}]}  # a function that needs no JVM


class Handlers(unittest.TestCase):
    def test_life_of_a_handler(self) -> None:
        owner, other = new_key("owner"), new_key("other")
        path = "/functions/hello"
        first = api.expect(201, "PUT", path, HELLO, JSL_Concurrency="4", **owner)
        self.assertLessEqual({
            "kind": "handler", "handler": "Hello", "access": "keys", "private": True,
            "concurrency": 4, "max_instances": 8, "min_instances": 0, "idle_ms": 600000,
            "start_ms": 60000, "repeat": False}.items(), first.items())
        self.assertEqual(api.expect(200, "GET", path, **owner)["request"],
                         {"source": HELLO, "handler": "Hello", "concurrency": 4})
        self.assertIsNone(api.expect(200, "GET", path, **other)["handler"])

        broken = api.expect(422, "PUT", path, HANDLER % 'throw new Error("no database");', **owner)
        self.assertEqual(broken["code"], "does_not_start")
        self.assertIn("no database", broken["job"]["message"])
        self.assertIn("does_not_compile", refusal(422, "PUT", path, HELLO, JSL_Handler="Absent"))
        self.assertEqual(api.expect(200, "GET", path)["version"], 1)

        job = api.expect(200, "POST", "/jobs", {"function": "hello", "stdin": "hi"},
                         Prefer="wait=120", **other)
        self.assertEqual((job["status"], job["http_status"], job["result"]), ("ok", 201, "hi"))
        events = list(api.events("POST", "/jobs", {"function": "hello"}, **other))
        self.assertEqual(events[-1][2]["status"], "exception")
        seen = [job, events, api.expect(200, "GET", "/jobs", **other)]
        self.assertNotIn("SECRET", json.dumps(seen))
        own = api.expect(200, "POST", "/jobs", {"function": "hello"}, Prefer="wait=120", **owner)
        self.assertIn("SECRET trace", own["message"])
        self.assertIn("args: the function hello is private",
                      refusal(403, "POST", "/jobs", {"function": "hello", "args": []}, **other))

    def test_fields_that_would_not_count_are_refused(self) -> None:
        for body, text in [
                ({**TASK, "concurrency": 2}, "concurrency: only a handler has this field"),
                ({**TASK, "access": "all"}, "access must be owner, keys or public"),
                ({"source": HELLO, "concurrency": 257}, "256"),
                ({"source": HELLO, "handler": "Hello", "main": "Hello"}, "together with main"),
                ({"repeat": True}, "a function needs source")]:
            self.assertIn(text, refusal(400, "PUT", "/functions/refused", body))
        self.assertIn("use PUT /functions/NAME",
                      refusal(400, "POST", "/jobs", {"source": HELLO, "handler": "Hello"}))
        self.assertIn("use PUT /functions/NAME",
                      refusal(400, "POST", "/jobs", HELLO, JSL_Private="true"))


class Settings(unittest.TestCase):
    def test_they_belong_to_the_function(self) -> None:
        owner, other = new_key("teacher"), new_key("pupil")
        path = "/functions/task"
        api.expect(404, "PUT", path, {"access": "owner"}, **owner)
        api.expect(201, "PUT", path, {**TASK, "private": True}, **owner)
        self.assertEqual(api.expect(200, "PUT", path, {"access": "owner"}, **owner)["version"], 1)
        api.expect(201, "PUT", path, {**TASK, "label": "second"}, **owner)
        self.assertEqual([(v["kind"], v["access"], v["private"])
                          for v in api.expect(200, "GET", path)["versions"]],
                         2 * [("program", "owner", True)])
        api.expect(403, "POST", path, "", **other)
        api.expect(403, "POST", "/jobs", {"function": "task@1"}, **other)
        api.expect(403, "PUT", path, {"access": "keys"}, **other)

    def test_a_program_gets_its_variables(self) -> None:
        source = """public class P { public static void main(String[] a) {
            System.out.print(System.getenv("A"));
            throw new Error(System.getenv("A")); } }"""
        stored = api.expect(201, "PUT", "/functions/p",
                            {"source": source, "env": {"A": "hunter22"}})
        self.assertEqual((stored["env"], stored["network"], stored["private"]), (["A"], [], True))
        job = api.expect(200, "POST", "/jobs", {"function": "p"}, Prefer="wait=120")
        self.assertEqual(job["stdout"], "hunter22")
        self.assertIn("java.lang.Error: ********", job["stderr"])

    def test_public_needs_hosting(self) -> None:
        owner = new_key("host", running=3)
        path, body = "/functions/site", {**TASK, "access": "public"}
        key = api.expect(200, "GET", "/keys/host")
        self.assertEqual((key["instances"], key["calls"], key["hosting"]), (3, 128, False))
        self.assertIn("hosting of the key host", refusal(403, "PUT", path, body, **owner))
        key = api.expect(200, "PUT", "/keys/host", {"hosting": True, "instances": 5, "calls": 9})
        self.assertEqual((key["instances"], key["calls"], key["hosting"]), (5, 9, True))
        self.assertEqual(api.expect(201, "PUT", path, body, **owner)["access"], "public")
        api.expect(200, "PUT", "/keys/host", {"hosting": False})
        self.assertEqual(api.expect(200, "GET", path)["access"], "keys")

    def test_hibernation_needs_hosting_and_instances(self) -> None:
        owner = new_key("sleeper")
        path, body = "/functions/drowsy", {"source": HELLO, "handler": "Hello", "hibernate": True}
        self.assertRegex(refusal(403, "PUT", path, body, **owner), "hibernate.*hosting")
        self.assertEqual(api.expect(200, "PUT", "/keys/sleeper", {"hosting": True})["sleeping"], 32)
        self.assertIn("hibernate: only a handler",
                      refusal(400, "PUT", path, {**TASK, "hibernate": True}, **owner))
        self.assertIs(api.expect(201, "PUT", path, body, **owner)["hibernate"], True)
        api.expect(200, "PUT", "/keys/sleeper", {"hosting": False})
        self.assertIs(api.expect(200, "GET", path)["hibernate"], False)


class Aliases(unittest.TestCase):
    """aliases.py calls them."""

    def store(self, name: str, versions: int, **headers: str) -> str:
        for i in range(versions):
            api.expect(201, "PUT", f"/functions/{name}", {**TASK, "label": f"v{i + 1}"}, **headers)
        return f"/functions/{name}"

    def test_life_of_an_alias(self) -> None:
        owner, other = new_key("author"), new_key("reader")
        path = self.store("book", 3, **owner)
        prod = path + "/aliases/prod"
        self.assertEqual(api.expect(200, "GET", path + "/aliases"), {"aliases": {}})
        for status, version in (201, 1), (200, 1), (200, 2):
            wanted = {"name": "book", "alias": "prod", "version": version}
            self.assertEqual(api.expect(status, "PUT", prod, {"version": version}, **owner), wanted)
            self.assertEqual(api.expect(200, "GET", prod, **other), wanted)
        api.expect(201, "PUT", path + "/aliases/b%65ta", {"version": 2})
        both = {"beta": 2, "prod": 2}
        self.assertEqual(api.expect(200, "GET", path + "/aliases", **other), {"aliases": both})
        shown = api.expect(200, "GET", path + "@prod", **owner)
        self.assertEqual((shown["version"], shown["request"]["label"], shown["aliases"]),
                         (2, "v2", both))
        self.assertEqual([v["aliases"] for v in shown["versions"]], [[], ["beta", "prod"], []])
        self.assertEqual(api.expect(201, "PUT", path, TASK, **owner)["aliases"], both)
        listed = api.expect(200, "GET", "/functions")["functions"]
        self.assertIn(both, [function["aliases"] for function in listed])
        api.expect(201, "PUT", "/functions/reprint", {"function": "book@prod"}, **owner)
        copy = api.expect(200, "GET", "/functions/reprint")
        self.assertEqual((copy["request"]["label"], copy["aliases"]), ("v2", {}))
        api.expect(403, "PUT", prod, {"version": 1}, **other)
        api.expect(403, "DELETE", prod, **other)
        api.expect(204, "DELETE", prod, **owner)
        for method, gone in ("GET", prod), ("DELETE", prod), ("GET", path + "@prod"):
            self.assertIn("the function book has no alias prod", refusal(404, method, gone, None))

    def test_jobs_and_filters(self) -> None:
        prod = self.store("exam", 2) + "/aliases/prod"
        api.expect(201, "PUT", prod, {"version": 1})
        body = {"source": HELLO, "function": "exam@prod", "delay_ms": 3600000}
        job = api.expect(202, "POST", "/jobs", body)
        self.assertEqual(job["function"], "exam@1")
        self.assertEqual(api.expect(200, "GET", f"/jobs/{job['id']}/request"), body)
        for version, count in (2, 0), (1, 1):
            api.expect(200, "PUT", prod, {"version": version})
            self.assertEqual(len(api.expect(200, "GET", "/jobs?function=exam@prod")["jobs"]), count)
            answer = api.expect(200, "POST", "/jobs/cancel?function=exam@prod")
            self.assertEqual(answer["cancelled"], count)
        api.expect(404, "POST", "/jobs/cancel?function=exam@test")

    def test_bad_input_is_named(self) -> None:
        path, one = self.store("full", 1) + "/aliases/", {"version": 1}
        rows: list[tuple[int, str, Any, str]] = [
            (400, path + "1st", one, "beginning with a letter"),
            (400, path + "a" * 65, one, "1 to 64"),
            (400, path + "a%00b", one, "1 to 64"),
            (400, path + "a%2Fb", one, "1 to 64"),
            (400, path + "prod", "", '{"version":3}'),
            (400, path + "prod", {}, "needs the field version"),
            (400, path + "prod", {"version": 0}, "version must be"),
            (400, path + "prod", {"version": "1"}, "version must be"),
            (400, path + "prod", {**one, "weight": 1}, "'weight' is unknown"),
            (400, "/functions/full@1/aliases/prod", one, "no @VERSION"),
            (404, path + "prod", {"version": 2}, "there is no function full@2"),
            (404, "/functions/absent/aliases/prod", one, "there is no function absent")]
        for status, target, body, text in rows:
            self.assertIn(text, refusal(status, "PUT", target, body))
        for i in range(16):
            api.expect(201, "PUT", f"{path}a{i}", one)
        self.assertIn("at most 16 aliases", refusal(400, "PUT", path + "prod", one))
        self.assertIn("no @VERSION", refusal(400, "DELETE", "/functions/full@a0", None))
        self.assertIn("no @VERSION", refusal(400, "PUT", "/functions/full@a0", TASK))


with cluster:
    unittest.main()
