#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The requests and messages of jsl-client for tasks, problem packages, checkers and JUnit."""

import unittest
from pathlib import Path
from typing import Any

from commands import CREATED, DIAGNOSTICS, SOURCE, InFolder, end
from scripted import answer, client, problem, stream

STORED = answer({"name": "f", "version": 1}, 201)


def write(files: dict[str, str]) -> None:
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)


def deploy(words: str) -> Any:
    return client("deploy f " + words, STORED).requests[0].json()


def names(items: list[Any]) -> list[str]:
    return [item["name"] for item in items]


class Sources(InFolder):
    def test_support_and_checker_need_no_solution(self) -> None:
        write({"t/Test.java": "class Test {}", "t/notes.txt": ""})
        Path("Check.java").write_bytes(SOURCE.encode("utf-16"))
        self.assertEqual(deploy("--support t --checker Check.java --junit --ignore-case"), {
            "support": [{"name": "Test.java", "text": "class Test {}"}], "junit": True,
            "checker": [{"name": "Check.java", "text": SOURCE}], "ignore_case": True})

    def test_junit_takes_the_tests_of_a_project(self) -> None:
        write({"p/src/main/java/A.java": "a", "p/src/test/java/x/ATest.java": "b",
               "p/src/test/resources/data": "c"})
        body = deploy("p --junit")
        self.assertEqual([names(body[field]) for field in ["sources", "support", "files"]],
                         [["A.java"], ["x/ATest.java"], ["data"]])
        self.assertEqual(list(deploy("p")), ["sources"])
        self.assertEqual(names(deploy("p --junit --support p/src/test/java/x")["support"]),
                         ["ATest.java"])

    def test_a_resource_of_the_tests_replaces_that_of_the_program(self) -> None:
        write({"p/src/main/java/A.java": "", "p/src/main/resources/a": "main",
               "p/src/main/resources/b": "main", "p/src/test/java/T.java": "",
               "p/src/test/resources/a": "test"})
        self.assertEqual(deploy("p --junit")["files"],
                         [{"name": "a", "text": "test"}, {"name": "b", "text": "main"}])

    def test_resources_of_a_checker_do_not_reach_the_program(self) -> None:
        write({"c/src/main/java/Check.java": "a", "c/src/main/resources/answers": "b"})
        run = client("deploy f --checker c", STORED)
        self.assertEqual(list(run.requests[0].json()), ["checker"])
        self.assertIn("they are left out", run.err)

    def test_wrong_sources_are_named(self) -> None:
        write({"lib.jar": ""})
        for words, message in [("--support t", "--support t: the directory has no .java"),
                               ("--checker lib.jar", "--checker lib.jar: must be Java sources"),
                               ("--support B.java", "B.java: No such file")]:
            self.assertIn(message, client("deploy f " + words, code=2).err)

    def test_errors_name_the_right_file(self) -> None:
        write({"t/Check.java": "a"})
        refusal = problem(422, "does_not_compile", "no", checker=True, diagnostics=DIAGNOSTICS)
        err = client("deploy f A.java --checker t/Check.java", refusal, code=126).err
        self.assertRegex(err, "^t/Check.java:3:9: error: bad\n.*the checker does not compile")
        failed = end("compile_error",
                     diagnostics=[dict(DIAGNOSTICS[0], file="Test.java", support=True)])
        task = answer({"id": "j1", "status": "waiting", "task": True}, 202)
        self.assertEqual(client("test --function f A.java", task, stream(failed), code=126).err,
                         "Test.java:3:9: error: bad\n")


class Cases(InFolder):
    def setUp(self) -> None:
        super().setUp()
        write({f"p/data/{case}.{suffix}": suffix for suffix in ["in", "ans"]
               for case in ["sample/1", "secret/large/1", "secret/small"]})
        write({"p/problem.yaml": "name: p\ntype: [pass-fail]\nlimits:\n# memory: 1\n"})

    def test_a_package_is_read_as_it_is(self) -> None:
        write({"p/data/sample/1.out": "example", "p/data/invalid_input/1.in": "",
               "p/data/valid_output/1.in": "", "p/submissions/1.in": "",
               "p/data/secret/test_group.yaml": "input_validator_args: [a]\nargs: []\n"})
        for folder in ["p", "p/", "p/data"]:
            run = client(f"deploy f --cases {folder} --ignore-case", STORED)
            self.assertEqual((run.err, run.requests[0].json()["cases"]), ("", [
                {"name": "sample/1", "stdin": "in", "expected": "ans", "sample": True},
                {"name": "secret/large/1", "stdin": "in", "expected": "ans"},
                {"name": "secret/small", "stdin": "in", "expected": "ans"}]))

    def test_without_problem_yaml_each_omission_is_named(self) -> None:
        write({"d/secret/1.in": "", "d/secret/1.ans": "", "d/secret/1.out": "",
               "d/invalid_dates/1.in": "", "d/bad/1.in": ""})
        err = client("deploy f --cases d", STORED).err
        for message in ["d/bad/ is left out", "d/invalid_dates/ is left out",
                        "compared with 1.ans, and 1.out is ignored"]:
            self.assertIn(message, err)

    def test_flags_of_the_comparison_are_named(self) -> None:
        write({"p/problem.yaml": "validator_flags: float_tolerance 1e-6\n"})
        self.assertIn("no effect: validator_flags: float_tolerance 1e-6",
                      client("deploy f --cases p --compare words --ignore-case", STORED).err)

    def test_what_has_no_effect_is_named(self) -> None:
        write({"p/data/secret/lone.in": "", "p/data/secret/other/1.txt": "",
               "p/data/secret/small.yaml": "description: a\r\nargs: [b]\r\n",
               "p/data/sample/2.interaction": ""})
        lines = client("submit A.java --cases p", CREATED).err.splitlines()
        self.assertEqual([line.removeprefix("jsl-client: ") for line in lines], [
            "p/data/sample/2.interaction is ignored: jsl has no interactive judges",
            "p/data/secret/small.yaml is not read, so this has no effect: args: [b]",
            "p/data/secret/lone.in has no .ans file: its output is not compared",
            "p/data/secret/other/ has no cases",
            "problem.yaml is not read, so outputs are compared by lines; the default of a "
            "package is --compare words --ignore-case"])

    def test_other_judges_are_named(self) -> None:
        write({"p/problem.yaml": "validation: custom interactive\n", "p/output_validators/v": ""})
        self.assertRegex(client("deploy f --cases p --ignore-case", STORED).err,
                         "no effect: validation: custom interactive\n.*validator .* is not used")
        self.assertNotIn("not used", client("deploy f --cases p --checker A.java", STORED).err)

    def test_settings_are_named_in_any_yaml_style(self) -> None:
        for text, message in [("type:\n  - pass-fail\n  - interactive", "[pass-fail, interactive]"),
                              ('{"limits": {"memory": 64}}', "no effect: limits: {memory: 64}"),
                              ("future: &a [*a, *a]", "no effect: future: [[["),
                              ("type: [", "is not valid YAML")]:
            write({"p/problem.yaml": text})
            self.assertIn(message, client("deploy f --cases p", STORED).err)

    def test_unused_parts_are_named_unless_an_option_replaces_them(self) -> None:
        write({"p/include/java/H.java": "", "p/graders/g": "", "p/statement/problem.md": "",
               "p/data/secret/small.hint": ""})
        self.assertRegex(client("deploy f --cases p", STORED).err,
                         "(?s)small.hint.*include/.*--support.*graders/.*--statement")
        self.assertNotRegex(client("submit A.java --cases p --support p/include", CREATED).err,
                            "include|statement")

    def test_only_a_package_has_lexicographic_order(self) -> None:
        write({f"q/data/secret/{case}.in": "" for case in ["2", "10", "a-b", "a/1"]})
        self.assertEqual(names(deploy("--cases q/data")["cases"]),
                         ["secret/2", "secret/10", "secret/a-b", "secret/a/1"])
        write({"q/problem.yaml": ""})
        self.assertEqual(names(deploy("--cases q/data")["cases"]),
                         ["secret/10", "secret/2", "secret/a/1", "secret/a-b"])

    def test_files_of_a_case_join_the_shared_ones(self) -> None:
        write({"p/data/secret/small.files/a": "own", "p/data/secret/small.files/d/2.in": "x",
               "a": "shared", "b": "shared"})
        cases = deploy("--cases p --file a --file b")["cases"]
        self.assertEqual([case.get("files") for case in cases], [None, None, [
            {"name": "a", "text": "own"}, {"name": "d/2.in", "text": "x"},
            {"name": "b", "text": "shared"}]])

    def test_patterns_choose_samples_and_limits(self) -> None:
        def field(words: str, name: str) -> list[Any]:
            return [case.get(name) for case in deploy("--cases p " + words)["cases"]]

        self.assertEqual(field("--sample */small", "sample"), [None, None, True])
        self.assertEqual(field("--sample=", "sample"), [None, None, None])
        self.assertEqual(field("--case-limit secret:cpu-ms=5 --case-limit */large/:cpu-ms=7 "
                               "--case-limit */large:memory-mb=64", "limits"),
                         [None, {"cpu_ms": 7, "memory_mb": 64}, {"cpu_ms": 5}])
        job = client("submit A.java --cases p", CREATED).requests[0].json()
        self.assertNotIn("sample", job["cases"][0])

    def test_wrong_patterns_are_refused(self) -> None:
        for words, message in [("--cases p --sample small", "no case matches 'small'"),
                               ("--cases p --case-limit x:cpu-ms=1", "called 'sample/1'"),
                               ("--cases p --case-limit cpu-ms=1", "must be a pattern and"),
                               ("--cases p --case-limit *:cpu=1", "must be a pattern and"),
                               ("--cases p --case-limit *:cpu-ms=1s", "must be a pattern and"),
                               ("A.java --sample a", "needs a directory of cases")]:
            self.assertIn(message, client("deploy f " + words, code=2).err)

    def test_deploy_says_who_reads_the_cases(self) -> None:
        rows: list[tuple[dict[str, object], str]] = [
            ({"private": False, "access": "keys"}, "every key can read"),
            ({"private": True, "task": True}, "test --function f FILE")]
        for fields, message in rows:
            function = answer(dict(fields, name="f", version=1), 201)
            self.assertIn(message, client("deploy f --cases p", function).err)


class Marks(InFolder):
    def test_a_job_says_that_it_is_no_fair_attempt(self) -> None:
        job = {"id": "j1", "status": "ok", "function": "f", "stored_solution": True}
        self.assertIn("the solution that is stored in f",
                      client("submit --function f", answer(job, 202)).err)
        run = client("jobs", answer({"jobs": [dict(job, own_cases=True)], "next": None}))
        self.assertTrue(run.out.endswith(b"  (stored solution) (own cases)\n"), run.out)

    def test_a_try_says_that_it_does_not_count(self) -> None:
        marks: dict[str, Any] = {"try": True, "own_cases": True}
        job = {"id": "j1", "status": "ok", **marks}
        run = client("test --function f --try A.java", answer(job, 202),
                     stream(end("ok", message="It compiles", **marks)))
        self.assertIs(run.requests[0].json()["try"], True)
        self.assertEqual(run.out, b"It compiles\n")
        self.assertIn("omit --try", run.err)
        self.assertIn(b"  (try)\n", client("jobs", answer({"jobs": [job], "next": None})).out)
        self.assertIn("--try", client("deploy f A.java --try", code=2).err)
        self.assertIn("add --function", client("test A.java --try", code=2).err)

    def test_a_hidden_failure_does_not_hide_that_of_a_sample(self) -> None:
        cases = [{"status": "wrong_answer", "hidden": True},
                 {"name": "a", "status": "exception", "sample": True, "stderr": "trace"}]
        self.assertIn("stderr of case a:\ntrace\n",
                      client("show j1", stream(end("wrong_answer", cases=cases)), code=1).err)


class Deletion(unittest.TestCase):
    RESULTS = answer({"results": [{}], "next": "a", "total": 30})
    DELETED = answer(b"", 204)

    def test_a_terminal_is_asked_unless_forced(self) -> None:
        for typed in b"\n", b"no\n", b"\4":
            run = client("undeploy f", self.RESULTS, terminal=True, stdin=typed, code=1)
            self.assertIn(b"sources of 30 students", run.out)
        client("undeploy f", self.RESULTS, self.DELETED, terminal=True, stdin=b"y\n")
        client("undeploy f --force", self.RESULTS, self.DELETED, terminal=True)
        client("undeploy f", answer({"results": [], "next": None}), self.DELETED, terminal=True)

    def test_a_script_is_told_what_it_has_deleted(self) -> None:
        for cursor, amount in (None, "2"), ("a", "more than 2"):
            run = client("undeploy f", answer({"results": [{}, {}], "next": cursor}), self.DELETED)
            self.assertEqual(run.out, b"")
            self.assertIn(f"sources of {amount} students", run.err)

    def test_unknown_results_stop_only_a_terminal(self) -> None:
        failure = problem(503, "no_leader", "there is no leader")
        client("undeploy f", failure, terminal=True, code=125)
        self.assertNotIn("student", client("undeploy f", failure, self.DELETED).err)


def output(name: str, size: int = 2, **more: object) -> dict[str, object]:
    return {"name": name, "size": size, "file": "ab" if size > 0 else None, **more}


class Outputs(InFolder):
    def test_files_are_saved_after_a_cut_too(self) -> None:
        ended = stream(end("ok", outputs=[output("d/out"), output("empty", 0)]))
        run = client("submit -f A.java --collect d/out --collect empty --outputs o", CREATED,
                     ended, answer(b"7\n")[:-1], answer(b"7\n"))
        self.assertEqual(run.requests[0].json()["collect"], ["d/out", "empty"])
        self.assertEqual(run.requests[2].line, "GET /files/ab")
        self.assertEqual([Path(p).read_text() for p in ["o/d/out", "o/empty"]], ["7\n", ""])
        self.assertIn("2 collected files, use: show --outputs DIR", client("show j1", ended).err)

    def test_each_case_gets_a_folder_of_its_own(self) -> None:
        cases = [{"name": name, "status": "ok", "outputs": [output("f", 0)]}
                 for name in ["a/1", None, "a/1", "../x", "#1"]]
        client("show j1 --outputs o", stream(end("ok", cases=cases)))
        self.assertEqual(sorted(str(p.parent) for p in Path().rglob("f")),
                         ["o/#2", "o/#3", "o/#4", "o/#5", "o/a/1"])

    def test_a_file_that_is_not_saved_is_named(self) -> None:
        rows: list[tuple[object, list[bytes], str]] = [
            (output("f", error="no room"), [], "f was not kept: no room"),
            (output("../f"), [], "'../f' as the name of a file"),
            (output("f"), [answer(b"1")], "o/f: the gateway has sent a file of another size"),
            (output("f"), [problem(404, "not_found", "it is gone")], "it is gone")]
        for file, answers, message in rows:
            run = client("show j1 --outputs o", stream(end("ok", outputs=[file])), *answers,
                         code=125)
            self.assertIn(message, run.err)
            self.assertEqual(list(Path().rglob("f")), [])

    def test_only_a_whole_file_replaces_an_earlier_one(self) -> None:
        write({"o/f": "earlier"})
        ended = stream(end("ok", outputs=[output("f")]))
        for data, code, text in [(b"7", 125, "earlier"), (b"7\n", 0, "7\n")]:
            client("show j1 --outputs o", ended, answer(data), code=code)
            self.assertEqual({p.name: p.read_text() for p in Path("o").iterdir()}, {"f": text})

    def test_a_wrong_directory_sends_no_job(self) -> None:
        self.assertIn("add -f", client("submit A.java --outputs o", code=2).err)
        self.assertIn("name a directory", client("test --outputs A.java -- t", code=2).err)


if __name__ == "__main__":
    unittest.main()
