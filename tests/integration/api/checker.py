#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""usage: checker.py [TEST...]

Lets checkers judge cases at a real gateway (S35). The task is to print two positive numbers
whose sum is the input.
"""

import io
import json
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path
from typing import Any

from api_client import FORM, Client, form
from fixture import DevCluster

cluster = DevCluster().start()
api = Client(cluster.gateway.http)
SPLIT = """public class Split { public static void main(String[] args) {
    int n = new java.util.Scanner(System.in).nextInt();
    System.out.println(1 + " " + (n == 7 ? n : n - 1)); } }"""
SUM = """import java.io.File;
import java.nio.file.*;
import java.util.Scanner;
public class Sum { public static void main(String[] args) throws Exception {
    int n = new Scanner(new File(args[0])).nextInt();
    Scanner output = new Scanner(System.in);
    int sum = output.nextInt() + output.nextInt();
    if (n == 13)
        throw new IllegalStateException("unlucky");
    Files.writeString(Path.of(args[2] + "judgemessage.txt"), "sum " + sum + "\\n");
    Files.writeString(Path.of(args[2], "teammessage.txt"), Files.readString(Path.of(args[1])));
    System.exit(sum == n ? 42 : 43); } }"""
CHECKER = [{"name": "Sum.java", "text": SUM}]
CASES = [{"stdin": "10", "expected": "5 5"}]
# Lists what its sandbox has of a job.
SPY = """import java.io.File;
import java.util.*;
public class %s { public static void main(String[] args) throws Exception {
    for (String dir : List.of(".", "/jsl/classes", "/jsl/files")) {
        String[] names = new File(dir).list();
        System.out.print(new TreeSet<>(names != null ? List.of(names) : List.of()));
    }
    System.out.print(System.getenv("SECRET"));
    System.exit(%d); } }"""


def submit(body: Any, **headers: str) -> Any:
    return api.expect(200, "POST", "/jobs", body, Prefer="wait=180", **headers)


def verdicts(job: Any) -> list[tuple[str, str]]:
    return [(case["status"], case["message"]) for case in job["cases"]]


def upload(data: bytes) -> str:
    return str(api.expect(201, "POST", "/files", data)["sha256"])


def library() -> bytes:
    data = io.BytesIO()
    with tempfile.TemporaryDirectory() as folder, zipfile.ZipFile(data, "w") as jar:
        Path(folder, "Lib.java").write_text("public class Lib { public static int code = 42; }")
        subprocess.run(["javac", "-J-XX:TieredStopAtLevel=1", "Lib.java"], cwd=folder, check=True)
        jar.write(Path(folder, "Lib.class"), "Lib.class")
    return data.getvalue()


class Jobs(unittest.TestCase):
    def test_each_right_answer_is_ok(self) -> None:
        job = submit({"source": SPLIT, "checker": CHECKER, "cases": CASES + [
            {"stdin_file": upload(b"6"), "expected_file": upload(b"3 3")},
            {"stdin": "7"}, {"stdin": "x"}]})
        self.assertEqual(verdicts(job)[:3],
                         [("ok", "sum 10\n5 5"), ("ok", "sum 6\n3 3"), ("wrong_answer", "sum 8")])
        self.assertEqual(job["cases"][3]["status"], "exception")
        self.assertEqual((job["cases"][0]["stdout"], job["cases"][0]["exit_code"]), ("1 9\n", 0))
        self.assertNotIn("difference", job["cases"][2])
        self.assertEqual(job["message"], "2 of 4 cases are ok")

    def test_a_crash_is_no_wrong_answer(self) -> None:
        job = submit({"source": SPLIT, "checker": CHECKER, "cases": [{"stdin": "13"}]})
        (status, message), = verdicts(job)
        self.assertEqual((job["status"], status), ("checker_error", "checker_error"))
        self.assertRegex(message, "^The checker failed: Uncaught exception\n.*unlucky")
        for status in "checker_error", "failed":
            self.assertIn(job["id"], json.dumps(api.expect(200, "GET", "/jobs?status=" + status)))

    def test_a_compile_error_is_not_the_programs(self) -> None:
        job = submit({"source": SPLIT, "checker": [{"text": "class C { int }"}], "cases": CASES})
        self.assertEqual((job["status"], job["diagnostics"]), ("checker_error", []))
        self.assertIn("The checker failed: Code did not compile", job["cases"][0]["message"])

    def test_a_form_has_the_part_checker(self) -> None:
        body = form([("source", SPLIT), ("checker", SUM), ("stdin", "4")])
        self.assertEqual(verdicts(submit(body, Content_Type=FORM)), [("ok", "sum 4")])

    def test_the_checker_has_the_jars(self) -> None:
        checker = "class C { public static void main(String[] a) { System.exit(Lib.code); } }"
        job = submit({"source": SPLIT, "checker": [{"text": checker}], "cases": CASES,
                      "jars": [upload(library())]})
        self.assertEqual(verdicts(job), [("ok", "")])

    def test_no_field_is_ignored(self) -> None:
        body = {"source": SPLIT, "checker": CHECKER}
        self.assertIn("checker needs cases", api.refusal(400, "POST", "/jobs", body))
        self.assertIn("checker needs cases", api.refusal(400, "PUT", "/functions/none", body))
        self.assertEqual(api.send("POST", "/compileandrun", body,
                                  Content_Type="application/json").status, 400)
        for field, value in {"compare": "exact", "tolerance": 0.1, "ignore_case": True}.items():
            self.assertIn(f"{field} cannot be given together with a checker", api.refusal(
                400, "POST", "/jobs", {**body, "cases": CASES, field: value}))


class Functions(unittest.TestCase):
    def test_a_put_compiles_the_checker(self) -> None:
        broken = {"checker": [{"text": "class Bad {\n int x = y; }"}], "cases": CASES}
        api.expect(201, "PUT", "/functions/base", {"cases": CASES})
        programs: list[dict[str, Any]] = [{}, {"source": SPLIT}, {"function": "base"}]
        for more in programs:
            problem = api.expect(422, "PUT", "/functions/bad", {**broken, **more})
            self.assertEqual((problem["code"], problem["checker"]), ("does_not_compile", True))
            self.assertRegex(problem["detail"], "(?s)^The checker failed: .*cannot find symbol")
            self.assertEqual([(d["file"], d["line"]) for d in problem["diagnostics"]],
                             [("Bad.java", 2)])
        api.expect(404, "GET", "/functions/bad")

    def test_a_put_finds_main_and_does_not_run_it(self) -> None:
        def task(members: str) -> Any:
            return {"checker": [{"text": "class C { %s }" % members}], "cases": CASES}

        problem = api.expect(422, "PUT", "/functions/entry", task("void check() {}"))
        self.assertEqual((problem["code"], problem["checker"]), ("does_not_compile", True))
        self.assertIn("C has no public static void main", problem["detail"])
        api.expect(201, "PUT", "/functions/entry", task(
            "static { System.exit(1); } public static void main(String[] a) {}"))

    def test_a_checker_judges_a_handler(self) -> None:
        handler = """import com.sun.net.httpserver.*;
            public class H implements HttpHandler {
                public void handle(HttpExchange x) throws java.io.IOException {
                    x.sendResponseHeaders(200, 3);
                    x.getResponseBody().write("4 6".getBytes());
                    x.close(); } }"""
        api.expect(201, "PUT", "/functions/handler",
                   {"source": handler, "checker": CHECKER, "cases": CASES})
        self.assertEqual(verdicts(submit({"function": "handler"})), [("ok", "sum 10\n5 5")])

    def test_a_job_takes_or_replaces_the_checker(self) -> None:
        api.expect(201, "PUT", "/functions/sum", {"checker": CHECKER, "cases": CASES})
        body = {"function": "sum", "source": SPLIT}
        self.assertEqual(submit(body)["status"], "ok")
        self.assertIn("together with a checker",
                      api.refusal(400, "POST", "/jobs", {**body, "compare": "words"}))
        self.assertEqual(submit({**body, "checker": [], "compare": "words"})["status"],
                         "wrong_answer")

    def test_a_checker_replaces_the_comparison(self) -> None:
        api.expect(201, "PUT", "/functions/near", {"source": SPLIT, "cases": CASES, "tolerance": 1})
        api.expect(201, "PUT", "/functions/copy", {"function": "near", "checker": CHECKER})
        request = api.expect(200, "GET", "/functions/copy")["request"]
        self.assertFalse({"compare", "tolerance"} & request.keys())
        self.assertEqual(api.expect(200, "POST", "/functions/copy", "3"), b"1 2\n")

    def test_each_sandbox_has_only_its_own(self) -> None:
        api.expect(201, "PUT", "/functions/spy", {
            "source": SPY % ("Program", 0), "checker": [{"text": SPY % ("Judge", 42)}],
            "files": [{"name": "shared", "text": ""}], "env": {"SECRET": "mine"},
            "cases": [{"expected_file": upload(b"answer")}]})
        case, = submit({"function": "spy"})["cases"]
        self.assertEqual(case["stdout"], "[shared][Program.class][]mine")
        self.assertEqual(case["message"], "[answer, feedback, input][Judge.class][0]null")

    def test_a_student_sees_nothing_of_a_failed_checker(self) -> None:
        student = api.new_key("student")
        api.expect(201, "PUT", "/functions/task", {"checker": CHECKER, "cases": [
            {"stdin": "13", "sample": True}, {"stdin": "7", "sample": True}, {"stdin": "12"}]})
        job = submit({"function": "task", "source": SPLIT}, **student)
        self.assertEqual([case["status"] for case in job["cases"]],
                         ["checker_error", "wrong_answer", "ok"])
        self.assertEqual(job["cases"][1]["message"], "sum 8")
        self.assertNotRegex(json.dumps(job), "unlucky|Sum.java|sum 12")


with cluster:
    unittest.main()
