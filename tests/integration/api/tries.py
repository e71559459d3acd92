#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: junit
"""usage: tries.py [TEST...]

A try runs only the samples of a task, and judges them as a submission does (S32).
"""

import unittest
from pathlib import Path
from typing import Any

from fixture import Cluster

cluster = Cluster().start()
teacher = cluster.gateway.client.with_new_key("teacher")
student = cluster.gateway.client.with_new_key("student")

NO_SAMPLES = "The solution compiles. The task has no samples, so nothing was run"
MAIN = "class Main { public static void main(String[] a) throws Exception { %s } }"
ECHO = MAIN % "System.in.transferTo(System.out);"
CHECKER = MAIN % "System.exit(System.in.read() == 'y' ? 42 : 43);"
TWICE = "class Twice { static int of(int n) { return 2 * n; } }"
FIVE = "import org.junit.jupiter.api.*; class Five { %s }"
FOUR = """import org.junit.*; import org.junit.runner.*; import org.junit.runners.*;
    import org.junit.experimental.categories.Category;
    public class Four {
        interface Sample {}
        @Category(Sample.class) public static class Open { @Test public void a() {} }
        public static class Closed {
            @BeforeClass public static void begin() { System.exit(1); }
            @Test public void hidden() {}
        }
        @RunWith(Parameterized.class) public static class Mixed {
            @Parameterized.Parameters public static Object[] all() { return new Object[] {1, 2}; }
            @Parameterized.Parameter public int n;
            @Test @Category(Sample.class) public void a() { Assert.assertEquals(2, Twice.of(n)); }
            @Test public void hidden() { System.exit(1); }
        }
        @RunWith(Suite.class) @Suite.SuiteClasses({Closed.class, Mixed.class})
        public static class All {}
        @Ignore public static class Ignored { @Test public void hidden() {} }
    }"""


def texts(*sources: str) -> list[dict[str, str]]:
    return [{"text": text} for text in sources]


def sample(stdin: str, expected: str, **fields: Any) -> dict[str, Any]:
    return {"stdin": stdin, "expected": expected, "sample": True, **fields}


def statuses(job: Any) -> list[str]:
    return [case["status"] for case in job["cases"]]


def samples_of(job: Any) -> list[list[Any]]:
    """Omits the measurements from the message of a limit."""
    return [[case["name"], case["status"], case.get("stdout"), case["message"].split("time")[0]]
            for case in job["cases"] if case.get("sample")]


class Tries(unittest.TestCase):
    def deploy(self, **fields: Any) -> None:
        self.task = self.id().split(".")[-1]
        teacher.ok("PUT", f"/functions/{self.task}", {"private": True, **fields})

    def send(self, source: str, is_try: bool = True, as_owner: bool = False) -> Any:
        api = teacher if as_owner else student
        job = api.ok("POST", "/jobs", {"function": self.task, "source": source, "try": is_try}).body
        while not job["ended"]:
            job = api.ok("GET", "/jobs/" + job["id"], Prefer="wait=60").body
        self.assertEqual(("try" in job, "own_cases" in job, "task" in job),
                         (is_try, is_try, not is_try))
        return job

    def expect_as_submitted(self, source: str, *expected: str) -> None:
        submitted, tried = self.send(source, is_try=False), self.send(source)
        self.assertEqual(statuses(tried), list(expected))
        self.assertEqual(samples_of(tried), samples_of(submitted))
        rows = teacher.ok("GET", f"/functions/{self.task}/results").body["results"]
        self.assertEqual([(row["attempts"], row["job"]) for row in rows], [(1, submitted["id"])])

    def expect_only_compilation(self, source: str) -> None:
        for as_owner in False, True:
            job = self.send(source, as_owner=as_owner)
            self.assertEqual((job["status"], job["message"], job["cases"], job["stdout"]),
                             ("ok", NO_SAMPLES, [], ""))
        job = self.send(source + "}")
        self.assertEqual(job["status"], "compile_error")
        self.assertTrue(job["diagnostics"])

    def test_comparison_limits_and_stop_apply(self) -> None:
        self.deploy(ignore_case=True, stop=True, limits={"output_kb": 4}, cases=[
            {"stdin": "hidden"}, sample("a" * 2000, "A" * 2000),
            sample("b" * 2000, "", limits={"output_kb": 1}), sample("c", "c")])
        self.expect_as_submitted(ECHO, "ok", "output_limit", "skipped")

    def test_deadline_does_not_apply(self) -> None:
        self.deploy(cases=[sample("a", "a")], deadline="2020-01-01T00:00:00Z")
        student.expect(403, "POST", "/jobs", {"function": self.task, "source": ECHO})
        self.assertEqual(statuses(self.send(ECHO)), ["ok"])

    def test_checker_judges_the_samples(self) -> None:
        self.deploy(checker=texts(CHECKER), cases=[sample("yes", "no"), {}, sample("no", "no")])
        self.expect_as_submitted(ECHO, "ok", "wrong_answer")

    def test_junit_has_the_samples_of_a_submission(self) -> None:
        suites = sorted(Path(__file__).with_name("junit").glob("*.java"))
        self.deploy(junit=True, support=texts(*(path.read_text() for path in suites)))
        self.expect_as_submitted(TWICE, "ok", "ok", "ok")

    def test_junit_runs_no_hidden_test(self) -> None:
        five = FIVE % """@RepeatedTest(2) @Tag("sample") void a() {}
            @RepeatedTest(2) void hidden() { System.exit(1); }"""
        self.deploy(junit=True, support=texts(five, FOUR))
        job = self.send(TWICE)
        self.assertEqual(statuses(job), ["ok", "ok", "ok", "wrong_answer", "ok"])
        self.assertEqual(job["status"], "wrong_answer")

    def test_disabled_sample_is_no_failure(self) -> None:
        self.deploy(junit=True, support=texts(FIVE % '@Test @Disabled @Tag("sample") void a() {}'))
        job = self.send(TWICE)
        self.assertEqual((job["status"], statuses(job)), ("ok", ["skipped"]))

    def test_hidden_cases_only_compile(self) -> None:
        self.deploy(checker=texts(CHECKER), cases=[{}], stdin="hidden", collect=["out.txt"])
        self.expect_only_compilation(ECHO)

    def test_driver_only_compiles(self) -> None:
        self.deploy(support=texts(MAIN % "System.out.print(Twice.of(21));"))
        self.expect_only_compilation(TWICE)
        self.assertEqual(self.send("class Twice {}")["status"], "compile_error")

    def test_hidden_tests_only_compile(self) -> None:
        self.deploy(junit=True, support=texts(FIVE % "@Test void hidden() { System.exit(1); }"))
        self.expect_only_compilation(TWICE)


with cluster:
    unittest.main()
