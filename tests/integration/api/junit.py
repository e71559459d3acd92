#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: junit
"""usage: junit.py [TEST...]

Runs suites of JUnit 4 and 5 (S36) at a real gateway, whose worker has Debian's JUnit.
"""

import subprocess
import unittest
from pathlib import Path
from typing import Any

from api_client import Client
from fixture import BIN, DevCluster

cluster = DevCluster().start()
api = Client(cluster.gateway.http)
SUITES = Path(__file__).with_name("junit")
FOUR = "import org.junit.*;\n"
FIVE = "import org.junit.jupiter.api.*;\n"
ADDER = "class Adder { static int add(int a, int b) { %s } }"
ADDER_TEST = FIVE + """@TestMethodOrder(MethodOrderer.MethodName.class) class AdderTest {
    @Test @Tag("sample") void a() { Assertions.assertEquals(0, Adder.add(0, 0)); }
    @Test void b() { Assertions.assertEquals(5, Adder.add(2, 3)); }
    @Test void c() { Assertions.assertEquals(7, Adder.add(3, 4)); }
}"""


def texts(*sources: str) -> list[dict[str, str]]:
    return [{"text": text} for text in sources]


def run(*sources: str, **fields: Any) -> Any:
    job = api.send("POST", "/jobs", {"sources": texts(*sources), "junit": True, **fields},
                   Prefer="wait=180").body
    while not job["ended"]:
        job = api.send("GET", "/jobs/" + job["id"], Prefer="wait=180").body
    return job


def grade(body: str, *more: str, **fields: Any) -> Any:
    return run(ADDER % body, *more, support=texts(ADDER_TEST), **fields)


def show(job: Any) -> "subprocess.CompletedProcess[str]":
    return subprocess.run([BIN / "jsl-client", "--gateway", api.url(), "show", job["id"]],
                          capture_output=True, text=True)


def statuses(job: Any) -> list[tuple[str, str]]:
    return [(case["name"], case["status"]) for case in job["cases"]]


def verdict(job: Any) -> str:
    return f"{job['status']}: {job['message']}"


class Suites(unittest.TestCase):
    maxDiff = None

    def test_each_kind_of_test_is_a_case(self) -> None:
        job = run(*(path.read_text() for path in sorted(SUITES.glob("*.java"))))
        seen = [f"{case['name']} | {case['class']} | {case['status']}{' *' * ('sample' in case)}"
                f" | {case['message']}".split("\n")[0].rstrip(" |") for case in job["cases"]]
        self.assertEqual(seen, (SUITES / "cases.txt").read_text().splitlines())
        ok = sum(case["status"] == "ok" for case in job["cases"])
        self.assertEqual(verdict(job), f"wrong_answer: {ok} of {len(seen)} cases are ok")
        self.assertEqual(job["stdout"], "printed in main\n")
        messages = {case["name"]: case["message"] for case in job["cases"]}
        self.assertRegex(messages["Five.fails"], r"<2>\n\tat shop.Five.fails\(Five.java:\d+\)$")
        self.assertRegex(messages["Five.throwsWithCause"],
                         r"\nCaused by: java.lang.NumberFormatException.*\n\tat java.base/")

    def test_exit_before_the_last_test_is_a_failure(self) -> None:
        job = run(FOUR + """@FixMethodOrder(org.junit.runners.MethodSorters.NAME_ASCENDING)
            public class Menu { @Test public void a() {}
                @Test public void b() { System.exit(0); } @Test public void c() {} }""")
        self.assertEqual(verdict(job), "nonzero_exit: 1 of 3 cases are ok. Exited with code 0")
        self.assertEqual(statuses(job),
                         [("Menu.a", "ok"), ("Menu.b", "nonzero_exit"), ("Menu.c", "skipped")])

    def test_tests_before_a_limit_are_kept(self) -> None:
        job = grade('while (a == 2) System.out.println("again"); return a + b;')
        self.assertEqual([status for _, status in statuses(job)], ["ok", "output_limit", "skipped"])
        self.assertIn("output_limit: 1 of 3 cases are ok. Output limit", verdict(job))

    def test_thread_that_stays_does_not_keep_the_run(self) -> None:
        job = grade("new Thread(() -> { for (;;) java.util.concurrent.locks.LockSupport.park(); })"
                    ".start(); return a + b;")
        self.assertEqual(verdict(job), "ok: 3 of 3 cases are ok")

    def test_timeout_in_a_thread_fails_only_the_endless_test(self) -> None:
        timeout = "@Timeout(value = 1, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) void b"
        job = run(ADDER % "while (a == 2) Thread.onSpinWait(); return a + b;",
                  support=texts(ADDER_TEST.replace("void b", timeout)))
        self.assertEqual([status for _, status in statuses(job)], ["ok", "exception", "ok"])

    def test_run_ends_without_standard_streams(self) -> None:
        job = grade("System.setOut(null); System.setErr(null); return a + b;")
        self.assertEqual(verdict(job), "ok: 3 of 3 cases are ok")

    def test_input_of_the_job_ends(self) -> None:
        job = grade("return new java.util.Scanner(System.in).nextInt();", stdin="0")
        self.assertEqual(verdict(job), "exception: 1 of 3 cases are ok")
        self.assertIn("NoSuchElementException", job["cases"][1]["message"])

    def test_no_test_is_a_failure(self) -> None:
        self.assertIn("exception: No test was found", verdict(run(ADDER % "return 0;")))
        self.assertEqual(verdict(run(FOUR + "public class A { @Test @Ignore public void a() {} }")),
                         "exception: 0 of 1 cases are ok. All tests were skipped")

    def test_counts_stay_right_beyond_the_list(self) -> None:
        job = run(FIVE + """class Many { @RepeatedTest(1100) void run(RepetitionInfo i) {
            Assertions.assertNotEquals(1050, i.getCurrentRepetition()); } }""")
        self.assertEqual(verdict(job), "wrong_answer: 1099 of 1100 cases are ok")
        self.assertEqual(len({name for name, _ in statuses(job)}), 1000)

    def test_args_name_the_classes(self) -> None:
        sources = [FIVE + "class %s { @Test void t() {} }" % name for name in "AB"]
        self.assertEqual(statuses(run(*sources, args=["B"])), [("B.t", "ok")])
        refused = run(*sources, "class Warns { Object o = new Integer(1); }", args=["C"])
        self.assertIn('"C" is none of A, B, Warns', show(refused).stderr)

    def test_properties_of_the_platform_are_a_file(self) -> None:
        job = run(FIVE + "class A { @Test @Disabled void t() {} }", files=[{
            "name": "junit-platform.properties",
            "text": "junit.jupiter.conditions.deactivate = org.junit.*DisabledCondition"}])
        self.assertEqual(statuses(job), [("A.t", "ok")])

    def test_junit_of_the_job_comes_first(self) -> None:
        jar = Path("/usr/share/java/junit4.jar").read_bytes()
        job = run(FOUR + """public class A { @Test public void t() { System.out.print(
            Test.class.getProtectionDomain().getCodeSource().getLocation()); } }""",
                  jars=[api.send("POST", "/files", jar).body["sha256"]])
        self.assertEqual(job["status"], "ok")
        self.assertNotIn("/usr/share/java", job["stdout"])

    def test_missing_part_of_junit_has_a_remedy(self) -> None:
        job = run("import org.junit.pioneer.*; class A {}")
        self.assertEqual((job["status"], job["cases"]), ("compile_error", []))
        for message in job["message"], job["diagnostics"][0]["message"]:
            self.assertIn("Install the package junit5", message)

    def test_other_jobs_do_not_see_junit(self) -> None:
        source = FOUR + "public class A { @Test public void t() {} public void run() {} }"
        self.assertEqual(run(source)["status"], "ok")
        self.assertEqual(run(source, junit=False)["status"], "compile_error")


class Support(unittest.TestCase):
    def test_tests_of_the_job_do_not_count(self) -> None:
        job = grade("return 0;", FIVE + "class Mine { @Test void passes() {} }")
        self.assertEqual(verdict(job), "wrong_answer: 1 of 3 cases are ok")

    def test_job_cannot_skip_a_test(self) -> None:
        job = grade("""var abort = new org.opentest4j.TestAbortedException();
            abort.setStackTrace(new StackTraceElement[] {new StackTraceElement("A", "a", "", 1)});
            if (a > 0) throw abort; return 0;""")
        self.assertEqual(verdict(job), "exception: 1 of 3 cases are ok")

    def test_only_a_disabled_test_is_skipped(self) -> None:
        five = FIVE + """@TestMethodOrder(MethodOrderer.MethodName.class) class A {
            @Test void a() {} @Test @Disabled void b() {}
            @Test void c() { Assumptions.assumeTrue(Adder.add(1, 1) == 2); }
            @TestFactory DynamicTest[] d() { return new DynamicTest[Adder.add(0, 0)]; } }"""
        four = FOUR + """public class B {
            @Test public void e() { Assume.assumeTrue(Adder.add(1, 1) == 2); } }"""
        job = run(ADDER % "return 0;", support=texts(five, four))
        self.assertEqual(verdict(job), "exception: 1 of 5 cases are ok")
        self.assertEqual([status for _, status in statuses(job)],
                         ["ok", "skipped"] + ["exception"] * 3)

    def test_task_may_ask_for_the_name_of_an_annotation(self) -> None:
        tests = texts(FIVE + """class OrderTest {
            @Test void t() { Assertions.assertEquals(Order.class, Order.of().getClass()); } }""")
        order = "class Order { static Order of() { return new Order(); } }"
        self.assertEqual(verdict(run(order, support=tests)), "ok: 1 of 1 cases are ok")
        for source, name in (order + " class Test {}", "Test"), ("@interface Order {}", "Order"):
            self.assertIn(f"would hide org.junit.jupiter.api.{name} from",
                          run(source, support=tests)["message"])

    def test_name_that_clashes_is_the_only_error(self) -> None:
        methods = "".join(f"@Test void t{i}() {{}}\n" for i in range(101))
        job = run("\n  class Test {}", support=texts(FIVE + f"class A {{ {methods} }}"))
        self.assertEqual([(d["file"], d["line"], d["column"]) for d in job["diagnostics"]],
                         [("Test.java", 2, 3)])

    def test_support_inherits_no_test_from_the_job(self) -> None:
        tests = texts(FOUR + "public class ShapeTest extends Shape { @Test public void t() {} }")
        for shape in ["{ @Test public void passes() {} }",
                      "extends junit.framework.TestCase { public void testPasses() {} }",
                      """{ public static junit.framework.Test suite() {
                          return new junit.framework.TestCase("toString") {}; } }"""]:
            with self.subTest(shape):
                job = run(FOUR + "public class Shape " + shape, support=tests)
                self.assertIn('compile_error: The class "Shape" must not use', verdict(job))


class Views(unittest.TestCase):
    def test_function_events_list_and_client(self) -> None:
        api.expect(201, "PUT", "/functions/adder", {"support": texts(ADDER_TEST), "junit": True})
        body = {"function": "adder", "source": ADDER % "return 5 * Integer.signum(a);"}
        job = api.expect(202, "POST", "/jobs", body)
        self.assertIs(job["junit"], True)
        path = f"/jobs/{job['id']}"
        events = [event for event in api.events("GET", path) if event[0] != "job"]
        ended = events.pop()[2]
        self.assertEqual([data for _, _, data in events],
                         [{"index": i, **case} for i, case in enumerate(ended["cases"])])
        self.assertEqual([name for name, _, _ in api.events("GET", path, last=events[1][1])
                          if name != "job"], ["case", "end"])
        listed, = api.expect(200, "GET", "/jobs?function=adder")["jobs"]
        self.assertEqual(verdict(listed), "wrong_answer: 2 of 3 cases are ok")
        shown = show(job)
        self.assertEqual(shown.returncode, 1)
        self.assertRegex(shown.stdout, r"AdderTest.c +wrong_answer .* but was: <5>\n2 of 3 cases")
        self.assertIn("at AdderTest.c(AdderTest.java:5)", shown.stderr)

    def test_student_sees_only_the_samples(self) -> None:
        api.expect(201, "PUT", "/functions/exam", {"support": texts(ADDER_TEST), "junit": True})
        student = api.new_key("student")
        job = api.expect(202, "POST", "/jobs", {"function": "exam", "source": ADDER % "return 5;"},
                         **student)
        ended = list(api.events("GET", f"/jobs/{job['id']}", **student))[-1][2]
        self.assertEqual((verdict(ended), ended["junit"]),
                         ("wrong_answer: 1 of 3 cases are ok", True))
        self.assertIn("expected: <0> but was: <5>", ended["cases"][0]["message"])
        self.assertEqual(ended["cases"][1:], [{"status": "ok", "hidden": True},
                                              {"status": "wrong_answer", "hidden": True}])

    def test_fields_that_cannot_count_are_refused(self) -> None:
        body = {"source": ADDER_TEST, "junit": True}
        for name, value in ("cases", [{}]), ("main", "A"), ("stop", True):
            self.assertIn(f"junit cannot be given together with {name}",
                          api.refusal(400, "POST", "/jobs", {**body, name: value}))
        self.assertIn("together with handler",
                      api.refusal(400, "PUT", "/functions/h", {**body, "handler": "A"}))
        self.assertEqual(api.send("POST", "/compileandrun", body,
                                  Content_Type="application/json").status, 400)


with cluster:
    unittest.main()
