#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
"""usage: named_files.py [TEST...]

Names stored files in the requests to a real gateway, and checks who may use them.
"""

import hashlib
import io
import json
import os
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path
from typing import Any

from api_client import FORM, JSON, Client, form
from fixture import DevCluster

cluster = DevCluster().start()
api = Client(cluster.gateway.http)
new_key, refusal = api.new_key, api.refusal
ADMIN: dict[str, str] = {}
ZIP, WAIT = "application/zip", "wait=120"
SOURCES = {
    "Lib": 'public class Lib { public static String word() { return "library"; } }',
    "Echo": """public class Echo { public static void main(String[] args) throws Exception {
        System.out.print(String.join("", args)); System.in.transferTo(System.out); } }""",
    "Web": """import com.sun.net.httpserver.*;
        public class Web implements HttpHandler {
            public void handle(HttpExchange x) throws java.io.IOException {
                x.sendResponseHeaders(200, 0);
                try (var out = x.getResponseBody()) { x.getRequestBody().transferTo(out); } } }""",
    "Plain": "public class Plain { public String twice(String s) { return s + s; } }",
}
USER = "public class User { public String run() { return Lib.word(); } }"
READER = """import java.nio.file.*;
public class Reader { public String run() throws Exception {
    return Files.readString(Path.of("in/a.txt")) + Files.readString(Path.of("b.txt")); } }"""
LAMBDA = """import com.amazonaws.services.lambda.runtime.*;
import java.util.Map;
public class Who implements RequestHandler<Map<String, Object>, String> {
    static final String NAME = System.getenv("AWS_LAMBDA_FUNCTION_NAME").substring(0, 3);
    public String handleRequest(Map<String, Object> event, Context c) {
        return NAME + " " + c.getFunctionName() + " " + c.getFunctionVersion() + " "
            + event.get("rawPath"); } }"""


def compile_classes() -> dict[str, bytes]:
    with tempfile.TemporaryDirectory() as folder:
        for name, text in SOURCES.items():
            Path(folder, name + ".java").write_text(text)
        subprocess.run(["javac", "-J-XX:TieredStopAtLevel=1", *os.listdir(folder)],
                       cwd=folder, check=True)
        return {path.stem: path.read_bytes() for path in Path(folder).glob("*.class")}


CLASSES = compile_classes()


def jar(name: str, main: bool = False, more: dict[str, bytes] | None = None) -> bytes:
    entries = {name + ".class": CLASSES[name], **(more or {})}
    if main:
        entries["META-INF/MANIFEST.MF"] = f"Manifest-Version: 1.0\nMain-Class: {name}\n".encode()
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for path, content in entries.items():
            archive.writestr(zipfile.ZipInfo(path), content)
    return data.getvalue()


ECHO = jar("Echo", main=True)


def sha256(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def upload(data: bytes, **headers: str) -> str:
    return str(api.expect(201, "POST", "/files", data, **headers)["sha256"])


def run(body: Any, **headers: str) -> Any:
    job = api.expect(200, "POST", "/jobs", body, Prefer=WAIT, **headers)
    assert job["status"] == "ok", job
    return job


def call(path: str, body: str, **headers: str) -> bytes:
    with api.open("POST", path, body, **headers) as response:
        assert response.status == 200, response.read()
        return response.read()


class Bodies(unittest.TestCase):
    def test_a_large_jar_is_streamed(self) -> None:
        large = jar("Echo", main=True, more={"padding": bytes(9 << 20)})
        job = run(large, Content_Type="application/java-archive", JSL_Label="large")
        self.assertEqual(api.expect(200, "GET", f"/jobs/{job['id']}/request"),
                         {"archive": sha256(large), "label": "large"})
        self.assertEqual(run(large, Content_Type=ZIP, Idempotency_Key="large")["id"],
                         run(large, Content_Type=ZIP, Idempotency_Key="large")["id"])
        self.assertIn(ZIP, refusal(413, "POST", "/jobs", large))

    def test_a_jar_is_never_a_source(self) -> None:
        answers = [api.send("POST", "/compileandrun", ECHO, Content_Type=kind) for kind in
                   (ZIP, "text/x-java-source", "application/x-www-form-urlencoded")]
        self.assertEqual([(a.status, a.headers["Cached-Response"]) for a in answers],
                         [(200, "false"), (200, "true"), (200, "true")])

    def test_jars_in_a_form(self) -> None:
        echo, lib = ECHO.decode("latin-1"), jar("Lib").decode("latin-1")
        body = form([("source", echo), ("arg", "a"), ("stdin", "b")])
        self.assertEqual(api.expect(200, "POST", "/compileandrun", body, Content_Type=FORM), b"ab")
        job = run(form([("jar", echo), ("source", USER), ("jar", lib)]), Content_Type=FORM)
        self.assertEqual(job["result"], "library")
        self.assertEqual(api.expect(200, "GET", f"/jobs/{job['id']}/request")["jars"],
                         [sha256(ECHO), sha256(jar("Lib"))])

    def test_a_bad_request_stores_no_file(self) -> None:
        key = new_key("careless")
        self.assertIn("JSL-Priority", refusal(400, "POST", "/jobs", ECHO, Content_Type=ZIP,
                                              JSL_Priority="10", **key))
        self.assertIn("Content-Type must be given once", refusal(
            400, "POST", "/jobs", ECHO, Content_Type=ZIP, content_type=JSON, **key))
        self.assertIn("uncompressed", refusal(415, "POST", "/jobs", ECHO, Content_Type=ZIP,
                                              Content_Encoding="gzip", **key))
        cut = api.connect()
        cut.request("POST", "/jobs", ECHO, {"Content-Type": ZIP, "Content-Length": "9999", **key})
        cut.close()
        api.expect(404, "GET", "/files/" + sha256(ECHO), **key)
        self.assertEqual(api.expect(200, "GET", "/jobs", **key)["jobs"], [])


class Fields(unittest.TestCase):
    def test_an_administrator_names_files_on_compileandrun(self) -> None:
        body = {"source": READER, "files": [{"name": "in/a.txt", "file": sha256(b"stored")},
                                            {"name": "b.txt", "text": " inline"}]}
        text = api.expect(404, "POST", "/compileandrun", body, Content_Type=JSON)
        self.assertIn(f"files[0].file: there is no file {sha256(b'stored')}".encode(), text)
        upload(b"stored")
        self.assertEqual(api.expect(200, "POST", "/compileandrun", body, Content_Type=JSON),
                         b"stored inline")

    def test_cases(self) -> None:
        one, two = upload(b"1.0"), upload(b"1.01")
        job = api.expect(200, "POST", "/jobs", {
            "archive": upload(ECHO), "stdin_file": one, "tolerance": 0.1, "cases": [
                {"expected": "1.0"}, {"stdin_file": two, "expected_file": one},
                {"stdin": "2", "expected_file": one}]}, Prefer=WAIT)
        self.assertEqual([(case["status"], case["stdout"]) for case in job["cases"]],
                         [("ok", "1.0"), ("ok", "1.01"), ("wrong_answer", "2")])

    def test_the_leader_and_a_worker_find_the_same_difference(self) -> None:
        long = "é" * 40000
        cases = [{"stdin": stdin, **expected} for stdin, text in [
            ("Été NaN", "ÉTÉ nan"), (f"a\n{long}\0b c", f"A {long.upper()}\0d"), ("a\n", "a b")]
            for expected in [{"expected": text}, {"expected_file": upload(text.encode())}]]
        job = api.expect(200, "POST", "/jobs", {
            "archive": upload(ECHO), "ignore_case": True, "tolerance": 0.1, "cases": cases},
            Prefer=WAIT)
        found = [case.get("difference") for case in job["cases"]]
        self.assertEqual(found[0::2], found[1::2])
        self.assertEqual(found[0::2], [
            None,
            {"line": 2, "column": 40002, "expected": f"…{'É' * 99}\0d",
             "actual": f"…{'é' * 99}\0b c", "expected_line": 1, "expected_column": 40004},
            {"line": 2, "column": 1, "expected": "a b", "actual": None,
             "expected_line": 1, "expected_column": 3}])

    def test_the_file_of_another_key_is_as_a_missing_one(self) -> None:
        owner, other = new_key("has"), new_key("lacks")
        file, missing = upload(b"secret", **owner), sha256(b"missing")
        for method, path, body in [
                ("POST", "/jobs", '{"archive":"#"}'),
                ("POST", "/jobs", '{"source":"","cases":[{},{"expected_file":"#"}]}'),
                ("PUT", "/functions/thief", '{"source":"","jars":["#"]}'),
                ("PUT", "/functions/thief", '{"cases":[{"stdin_file":"#"}]}')]:
            for headers in other, ADMIN:
                text = refusal(404, method, path, body.replace("#", file), **headers)
                self.assertRegex(text, "^no_file: .*" + file)
                self.assertEqual(text.replace(file, missing), refusal(
                    404, method, path, body.replace("#", missing), **headers))

    def test_a_kept_answer_serves_only_the_owner_of_its_file(self) -> None:
        owner, other = new_key("first"), new_key("second")
        upload(ECHO, **other)
        body = {"archive": upload(ECHO, **owner), "stdin_file": upload(b"private", **owner)}

        def send(path: str, key: dict[str, str]) -> tuple[int, str | None, bool]:
            answer = api.send("POST", path, body, Content_Type=JSON, Idempotency_Key="same",
                              Prefer=WAIT, **key)
            return answer.status, answer.headers["Cached-Response"], "private" in str(answer.body)

        for path, fresh, kept in ("/compileandrun", "false", "true"), ("/jobs", None, None):
            self.assertEqual([send(path, key) for key in (owner, owner, other, ADMIN)],
                             [(200, fresh, True), (200, kept, True),
                              (404, fresh, False), (404, fresh, False)])


class Functions(unittest.TestCase):
    def test_a_jar_with_a_main_class_is_a_program(self) -> None:
        owner, other = new_key("author"), new_key("reader")
        shown = api.expect(201, "PUT", "/functions/echo", ECHO, Content_Type=ZIP, **owner)
        self.assertEqual((shown["kind"], shown["private"], shown["archive"]),
                         ("program", False, sha256(ECHO)))
        api.expect(200, "PUT", "/functions/echo", {"archive": sha256(ECHO)}, **owner)
        self.assertEqual(call("/functions/echo", "a", **other), b"a")
        self.assertEqual(call("/fn/echo", "b", **other), b"b")
        job = run({"function": "echo", "stdin_file": upload(b"c", **other)}, **other)
        self.assertEqual(job["stdout"], "c")
        seen = [job, *(api.expect(200, "GET", path, **other) for path in
                       ("/functions", "/functions/echo", f"/jobs/{job['id']}/request"))]
        self.assertNotIn(sha256(ECHO), json.dumps(seen))
        api.expect(404, "GET", "/files/" + sha256(ECHO), **other)
        for field, value in [("main", "Echo"), ("jars", [upload(jar("Lib"), **other)]),
                             ("files", [{"name": "a", "text": ""}])]:
            self.assertIn(field + ": only the owner", refusal(
                403, "POST", "/jobs", {"function": "echo", field: value}, **other))

    def test_jars_make_a_function_private(self) -> None:
        owner, other = new_key("librarian"), new_key("visitor")
        body = {"source": USER, "jars": [upload(jar("Lib"), **owner)]}
        self.assertTrue(api.expect(201, "PUT", "/functions/user", body, **owner)["private"])
        self.assertEqual(call("/functions/user", "", **other), b"library")
        self.assertIn("is private", refusal(403, "POST", "/jobs",
                                            {"function": "user", "source": USER}, **other))
        self.assertIn("always private", refusal(400, "PUT", "/functions/user",
                                                {"private": False}, **owner))
        task = {"jars": body["jars"], "cases": [{"expected": "library"}]}
        api.expect(201, "PUT", "/functions/task", task, **owner)
        run({"function": "task", "source": USER}, **owner)

    def test_handlers_in_archives(self) -> None:
        owner, path = new_key("host"), "/functions/web"
        shown = api.expect(201, "PUT", path, jar("Web"), Content_Type=ZIP, **owner)
        self.assertEqual((shown["handler"], shown["private"]), ("Web", True))
        self.assertEqual(call("/fn/web/", "hi"), b"hi")
        api.expect(201, "PUT", path, jar("Plain"), Content_Type=ZIP, JSL_Handler="Plain::twice")
        self.assertEqual(call("/fn/web/", '"ab"'), b'"abab"')
        with api.open("HEAD", "/files/" + sha256(jar("Plain")), **owner) as response:
            self.assertEqual(response.status, 200)

    def test_a_new_source_finds_its_handler_through_the_jars_of_its_function(self) -> None:
        body = {"jars": [upload(jar("Web"))], "cases": [{}]}
        api.expect(201, "PUT", "/functions/heir", body)
        shown = api.expect(201, "PUT", "/functions/heir",
                           {"function": "heir", "source": "class Heir extends Web {}"})
        self.assertEqual(shown["handler"], "Heir")

    def test_a_handler_of_lambda_gets_its_name_and_its_event(self) -> None:
        shown = api.expect(201, "PUT", "/functions/whoami", LAMBDA, JSL_Event="http-2.0")
        self.assertEqual((shown["kind"], shown["event"]), ("handler", "http-2.0"))
        self.assertIn(b"who whoami 1 /path", call("/fn/whoami/path", ""))
        self.assertIn("event: only a handler", refusal(
            400, "PUT", "/functions/whoami", {"cases": [{}], "event": "json"}))

    def test_a_put_opens_its_archive(self) -> None:
        rows: list[tuple[bytes, dict[str, str], str]] = [
            (b"no zip", {}, "zip"),
            (jar("Echo", main=True, more={"../x": b""}), {}, "../x"),
            (jar("Lib"), {}, "Main-Class"),
            (ECHO, {"JSL_Main": "Absent"}, "Absent"),
            (ECHO, {"JSL_Handler": "Absent"}, "Absent"),
            (jar("Plain"), {"JSL_Handler": "Plain::absent"}, "absent")]
        for body, headers, cause in rows:
            with self.subTest(cause):
                self.assertIn(cause, refusal(422, "PUT", "/functions/bad", body,
                                             Content_Type=ZIP, **headers))
        self.assertIn("broken.jar", refusal(422, "PUT", "/functions/bad", {
            "cases": [{}], "jars": [{"name": "broken.jar", "file": upload(b"no jar")}]}))
        api.expect(404, "GET", "/functions/bad")


with cluster:
    unittest.main()
