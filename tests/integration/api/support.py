#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
"""usage: support.py [TEST...]

Sends jobs and functions with support, and cases with limits and files, to a real gateway.
"""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

from api_client import FORM, JSON, Client, form
from fixture import DevCluster

cluster = DevCluster().start()
api = Client(cluster.gateway.http)
WAIT = "wait=120"
ADDER = "class Adder { static int add(int a, int b) { return a + b; } }"
LIBRARY = """package org.lib;
public class Check {
    public static void same(int a, int b) { System.out.print(a == b ? "right" : "wrong"); }
    public static void main(String[] args) throws Exception {
        Class.forName(args[0]).getMethod("test").invoke(null); } }"""


def program(name: str, body: str, head: str = "") -> str:
    return (f"{head} public class {name} {{\n"
            f"public static void main(String[] args) throws Exception {{\n{body}\n}} }}")


def texts(*sources: str) -> list[dict[str, str]]:
    return [{"text": text} for text in sources]


def upload(data: bytes) -> str:
    return str(api.expect(201, "POST", "/files", data)["sha256"])


def library() -> list[str]:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "Check.java").write_text(LIBRARY)
        subprocess.run(["javac", "-J-XX:TieredStopAtLevel=1", "-d", ".", "Check.java"],
                       cwd=folder, check=True)
        subprocess.run([sys.executable, "-m", "zipfile", "-c", "lib.jar", "org"],
                       cwd=folder, check=True)
        return [upload(Path(folder, "lib.jar").read_bytes())]


DRIVER = program("Driver", "System.out.print(Adder.add(2, 3));")
JARS = library()


def run(body: Any, **headers: str) -> Any:
    return api.expect(200, "POST", "/jobs", body, Prefer=WAIT, **headers)


def run_with(support: str, *sources: str, **fields: Any) -> Any:
    return run({"support": texts(support), "sources": texts(*sources), **fields})


class Running(unittest.TestCase):
    def test_a_job_replaces_the_solution_and_keeps_the_tests(self) -> None:
        tests = """import org.lib.*; public class AdderTest {
            public static void test() { Check.same(5, Adder.add(2, 3)); } }"""
        api.expect(201, "PUT", "/functions/adder", {
            "support": texts(tests), "source": ADDER, "jars": JARS, "main": "org.lib.Check",
            "args": ["AdderTest"]})
        for sum, verdict in ("b + a", "right"), ("a * b", "wrong"):
            job = run({"function": "adder", "source": ADDER.replace("a + b", sum)})
            self.assertEqual(job["stdout"], verdict, job)

    def test_the_entry_point_of_the_support_wins(self) -> None:
        own = program("Own", 'System.out.print("own");')
        rows = [(DRIVER.replace("public class", "class"), "5"),
                ('public class D { public void run() { System.out.print("run"); } }', "run"),
                ("public class Heir extends Own {} " + DRIVER.replace("public class", "class"),
                 "5"),
                ("class Helper {}", "own")]
        for support, output in rows:
            with self.subTest(support):
                self.assertEqual(run_with(support, own, ADDER)["stdout"], output)
        self.assertEqual(run_with(DRIVER, own, ADDER, main="Own")["stdout"], "own")

    def test_cached_classes_know_which_source_is_support(self) -> None:
        a, b = (program(name, f'System.out.print("{name}");') for name in "AB")
        self.assertEqual(run({"sources": texts(a, b)})["stdout"], "A")
        self.assertEqual(run_with(b, a)["stdout"], "B")
        self.assertEqual(run_with(a, b)["stdout"], "A")

    def test_a_form_has_support(self) -> None:
        job = run(form([("source", ADDER), ("support", DRIVER)]), Content_Type=FORM)
        self.assertEqual(job["stdout"], "5")
        self.assertEqual(api.expect(200, "GET", f"/jobs/{job['id']}/request")["support"],
                         texts(DRIVER))

    def test_a_job_needs_a_class_of_its_own(self) -> None:
        job = run_with(program("Alone", ""), "// nothing yet")
        self.assertEqual(job["status"], "compile_error")
        self.assertIn("No class name found", job["message"])

    def test_support_is_refused_where_it_cannot_work(self) -> None:
        body = {"support": texts(DRIVER), "archive": JARS[0]}
        self.assertIn("with an archive", api.refusal(400, "POST", "/jobs", body))
        self.assertIn("with an archive", api.refusal(400, "PUT", "/functions/packed", body))
        with api.open("POST", "/compileandrun", {"support": texts(DRIVER), "source": ADDER},
                      Content_Type=JSON) as response:
            self.assertEqual(response.status, 400)
            self.assertIn(b"support is a field of stored jobs", response.read())


class Protection(unittest.TestCase):
    def refused(self, job: Any, file: str, why: str) -> None:
        self.assertEqual(job["status"], "compile_error", job)
        self.assertIn((file, None, True), [(d["file"], d.get("support"), why in d["message"])
                                           for d in job["diagnostics"]], job["message"])

    def test_a_job_cannot_replace_a_class(self) -> None:
        support = DRIVER + " class Outer { static class Inner {} }"
        rows = [("public class Mine {} class Driver {}", "Mine.java", "a class of the support"),
                ("class Outer$Inner {}", "Outer$Inner.java", "Outer"),
                ("package org.lib; public class Check {}", "org/lib/Check.java", "of a library"),
                ("package jsl.agent; class Runner {}", "jsl/agent/Runner.java", "of a library"),
                ("package jsl.agent.error; class Traces {}", "jsl/agent/error/Traces.java",
                 "of a library"),
                ("module mine {}", "module-info.java", "cannot declare a module")]
        for source, file, why in rows:
            with self.subTest(source):
                self.refused(run_with(support, ADDER, source, jars=JARS), file, why)

    def test_a_job_cannot_hide_a_library(self) -> None:
        same = "{ static void same(int a, int b) {} }"
        rows = [("Check", same, "Check.same(1, 2);", "org.lib.Check"),
                ("String", "{}", "", "java.lang.String"),
                ("Math", "{ static int abs(int a) { return 0; } }", "Math.abs(1);",
                 "java.lang.Math"),
                ("Objects", "{ static void hash() {} }", "Objects.hash();", "java.util.Objects"),
                ("org", "{ static class lib { static class Check " + same + " } }",
                 "org.lib.Check.same(1, 2);", "the package org")]
        for name, members, use, hidden in rows:
            with self.subTest(name):
                driver = program("Driver", use, "import java.util.*; import org.lib.*;")
                self.refused(run_with(driver, f"class {name} {members}", jars=JARS),
                             name + ".java", f"would hide {hidden} from")

    def test_a_job_cannot_hide_a_class_of_the_support(self) -> None:
        judge = "package kit; public class Judge { public static class Part {} }"
        for name, hidden in ("Judge", "kit.Judge"), ("Part", "kit.Judge.Part"):
            with self.subTest(name):
                driver = program("Driver", f"new {name}();", "import kit.*; import kit.Judge.*;")
                job = run({"support": texts(driver, judge), "source": f"class {name} {{}}"})
                self.refused(job, name + ".java", f"would hide {hidden} from")

    def test_a_task_may_ask_for_a_name_that_the_jdk_has(self) -> None:
        driver = program("Driver", "Check.same(new Stack().size() + new Character().age, 3);",
                         "import java.util.*; import org.lib.*; import org.lib.Check;")
        job = run_with(driver, "class Stack { int size() { return 1; } } class Math {} "
                       "class Character { int age = 2; } class Check {}", jars=JARS)
        self.assertEqual(job["stdout"], "right", job)

    def test_support_may_import_its_own_package(self) -> None:
        driver = DRIVER.replace("public class", "package sums; import sums.*; public class")
        adder = "package sums; public " + ADDER.replace("static", "public static")
        self.assertEqual(run_with(driver, adder)["stdout"], "5")

    def test_messages_do_not_quote_the_support(self) -> None:
        uses = ['Adder.gone("secret", 4711); // secret',
                'Adder.add(args == null ? "secret" : "b", 1);',
                'Adder.add(1, 4711 > 1 ? "a long and very secret" : "more secret", 2);',
                "Adder.add(x -> 4711);", 'Adder.add("secret"::length);',
                "Adder.gone(() -> 4711);", "Adder.add(true ? 4711 : 4711L, 1, 2);"]
        job = run_with(program("Driver", "\n".join(uses)), ADDER + " class Mine { Typo x; }")
        for word in "secret", "cret", "4711 ", "4711)", "4711\\n", "Adder.add":
            self.assertNotIn(word, json.dumps([job["message"], job["diagnostics"]]))
        self.assertEqual({(d["file"], d["line"]) for d in job["diagnostics"] if d.get("support")},
                         {("Driver.java", 3 + i) for i in range(len(uses))})
        self.assertIn("Driver.java:3: error: cannot find symbol", job["message"])
        self.assertIn("gone(java.lang.String,int)", job["message"])
        self.assertIn("class Mine { Typo x; }", job["message"])


class Storing(unittest.TestCase):
    def test_a_function_needs_no_solution(self) -> None:
        for name, jars in ("bare", None), ("with-jars", JARS):
            api.expect(201, "PUT", "/functions/" + name, {"support": texts(DRIVER), "jars": jars})
            self.assertEqual(run({"function": name, "source": ADDER})["stdout"], "5")
            self.assertIn("source:", api.refusal(400, "POST", "/jobs", {"function": name}))

    def test_a_put_checks_the_support(self) -> None:
        api.expect(201, "PUT", "/functions/base", {"cases": [{}]})
        rows: list[dict[str, str]] = [{}, {"function": "base"}, {"source": ADDER}]
        for more in rows:
            problem = api.expect(422, "PUT", "/functions/broken",
                                 {"support": texts(DRIVER.replace(";", "")), **more})
            self.assertIn("Driver.java:3: error: ';' expected", problem["detail"])
        self.assertIn("cannot find symbol", api.refusal(
            422, "PUT", "/functions/broken", {"support": texts(DRIVER), "source": "class A {}"}))

    def test_support_makes_all_versions_private(self) -> None:
        path = "/functions/closing"
        self.assertFalse(api.expect(201, "PUT", path, {"cases": [{}]})["private"])
        api.expect(201, "PUT", path, {"support": texts(DRIVER)})
        api.expect(200, "PUT", path, {"support": texts(DRIVER)})
        self.assertTrue(api.expect(200, "GET", path + "@1")["private"])
        self.assertIn("with support is always", api.refusal(400, "PUT", path, {"private": False}))
        self.assertTrue(api.expect(201, "PUT", path, {"cases": [{}, {}]})["private"])

    def test_only_the_owner_adds_support_to_the_code_of_a_function(self) -> None:
        api.expect(201, "PUT", "/functions/open", {"source": ADDER})
        body = {"function": "open", "support": texts(DRIVER)}
        self.assertEqual(run(body)["stdout"], "5")
        self.assertIn("support: only the owner",
                      api.refusal(403, "POST", "/jobs", body, **api.new_key("other")))

    def test_a_job_with_its_own_support_gets_no_variables(self) -> None:
        driver = program("Driver", 'System.out.print(System.getenv("WORD") != null);')
        api.expect(201, "PUT", "/functions/secret",
                   {"source": ADDER, "support": texts(driver), "env": {"WORD": "hidden"}})
        self.assertEqual(run({"function": "secret"})["stdout"], "true")
        self.assertEqual(run({"function": "secret", "support": texts(driver)})["stdout"], "false")


class Cases(unittest.TestCase):
    def test_a_case_replaces_single_limits(self) -> None:
        source = program("Loud", 'System.out.print("x".repeat(Integer.parseInt(args[0])));')
        api.expect(201, "PUT", "/functions/loud", {
            "source": source, "limits": {"output_kb": 4}, "cases": [
                {"args": ["3000"], "limits": {"output_kb": 2}},
                {"args": ["3000"]},
                {"args": ["5000"], "limits": {"memory_mb": 64}},
                {"args": ["5000"], "limits": {"output_kb": 64}}]})
        cases = run({"function": "loud"})["cases"]
        self.assertEqual([c["status"] for c in cases], ["output_limit", "ok"] * 2)
        self.assertEqual(len(cases[3]["stdout"]), 5000)

    def test_a_case_has_only_its_own_files(self) -> None:
        source = program("Show", """for (var f : new java.io.File(".").listFiles())
            if (f.getName().endsWith(".txt"))
                System.out.print(f.getName() + java.nio.file.Files.readString(f.toPath()));""")
        job = run({"source": source, "files": [{"name": "all.txt", "text": "0"}], "cases": [
            {"files": [{"name": "a.txt", "text": "1"}]}, {}, {"files": []},
            {"files": [{"name": "b.txt", "file": upload(b"2")}]}]})
        self.assertEqual([c["stdout"] for c in job["cases"]], ["a.txt1", "all.txt0", "", "b.txt2"])

    def test_a_wrong_case_is_named(self) -> None:
        file = {"name": "a", "text": ""}
        key = api.new_key("small", limits={"cpu_ms": 500})
        rows = [({"limits": {"cpu_ms": 501}}, 400, "cases[1].limits.cpu_ms is 501, and the key"),
                ({"limits": {"queue_wait_ms": 1}}, 400, "cases[1].limits.queue_wait_ms"),
                ({"files": [file, file]}, 400, "cases[1].files[1].name collides"),
                ({"files": [file, {"name": "b", "file": "0" * 64}]}, 404,
                 "cases[1].files[1].file: there is no file")]
        for case, status, words in rows:
            with self.subTest(words):
                self.assertIn(words, api.refusal(
                    status, "POST", "/jobs", {"source": ADDER, "cases": [{}, case]}, **key))


with cluster:
    unittest.main()
