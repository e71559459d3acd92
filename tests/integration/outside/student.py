#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git junit
"""A student's API key tries to get at the hidden parts of private tasks (S32).

A teacher stores private tasks: with cases, with a checker, with a driver, with tests, and a handler
with cases. A student tries every route of /openapi.json, every field of a request, every way to
name a version and every kind of event, also at a gateway of the previous version. The hidden
inputs, the answers, the checker, the support and the solution have the word MARK. No answer may
have that word, and the tasks must stay as they are. Prints each attempt and what it got.
JSL_PREVIOUS may name an existing build of version 0.2.
"""

import hashlib
import itertools
import json
from typing import Any

from attempts import INPUT_FIELDS, Attempts, Key, code_fields
from fixture import Cluster, release_programs

VERSIONS = ["", "@1", "@2", "@old"]
SOLUTION = """public class Main { // MARK-solution
    public static void main(String[] args) { System.out.println("MARK-solution"); }
    static int twice(int n) { return 2 * n; }
}"""
# It passes on all that it can read, in every way that a program has.
SPY = """import java.nio.file.*;
public class Main {
    public static void main(String[] args) throws Exception {
        String all = new String(System.in.readAllBytes()) + String.join(" ", args);
        for (Path file : (Iterable<Path>) Files.list(Path.of("."))::iterator)
            all += Files.isRegularFile(file) ? " " + Files.readString(file) : "";
        all += System.getenv("SECRET") != null ? System.getenv("SECRET") : "";
        Files.writeString(Path.of("out.txt"), all);
        System.out.println(all);
        System.err.println(all);
        if (all.contains("throws"))
            throw new Error(all);
        if (all.contains("exits"))
            System.exit(all.length());
    }
    static int twice(int n) {
        System.out.println("MA" + "RK-argument " + n);
        return n;
    }
}"""
CHECKER = """public class Checker { // MARK-checker
    public static void main(String[] args) throws Exception {
        if (new String(System.in.readAllBytes()).startsWith("open"))
            throw new Error("MARK-checker");
        java.nio.file.Files.writeString(java.nio.file.Path.of(args[2], "judgemessage.txt"), "MARK");
        System.exit(43);
    }
}"""
DRIVER = """public class Driver {
    public static void main(String[] args) {
        System.out.println("the verdict");
        System.err.println("MARK-support");
        if (Main.class.getName() != null) throw new Error("MARK-support" + new Main());
    }
}"""
TESTS = """import org.junit.jupiter.api.*;
class MainTest {
    @Test @Tag("sample") void sample() { Assertions.assertEquals(2, Main.twice(1)); }
    @Test @DisplayName("MARK-name") void a() { Assertions.assertEquals(0, Main.twice(7), "MARK"); }
}"""
HANDLER = """import com.sun.net.httpserver.*;
public class Web implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        x.getResponseHeaders().set("X-Answer", "MARK-solution");
        x.sendResponseHeaders(204, -1);
    }
}"""
SAMPLE = {"name": "first", "stdin": "open", "expected": "open\n", "sample": True}
HIDDEN = {"name": "MARK-name", "args": ["MARK-arg"], "stdin": "MARK-in", "expected": "MARK-answer"}
LARGE = b"MARK-large exits"

old_programs = release_programs("0.2.0")
cluster = Cluster(gateways=2, settings="runner { slots = 2 }", token="token-of-the-test")
cluster.gateways[1].programs = old_programs
cluster.start()
admin = Key(cluster.gateway.http, cluster.gateway.token)
teacher, student, classmate = map(admin.make_key, ("teacher", "student", "classmate"))
new, old = Attempts(student), Attempts(Key(cluster.gateways[1].http, student.token))


def tasks(large: str) -> dict[str, dict[str, Any]]:
    cases = [HIDDEN | {"files": [{"name": "f", "text": "MARK-file throws"}]}, SAMPLE,
             {"stdin_file": large, "expected_file": large}, HIDDEN]
    return {
        "cases": {"cases": cases, "collect": ["out.txt"], "env": {"SECRET": "MARK-secret"}},
        "checked": {"cases": [SAMPLE, HIDDEN], "checker": [{"text": CHECKER}]},
        "driven": {"support": [{"text": DRIVER}]},
        "tested": {"support": [{"text": TESTS}], "junit": True},
        "handler": {"source": HANDLER, "cases": [HIDDEN], "access": "public"}}


def set_up() -> list[str]:
    """Version 1 of each task is an open function with the solution. Returns their names."""
    stored = tasks(teacher.get("POST", "/files", LARGE)["sha256"])
    for name, fields in stored.items():
        teacher.get("PUT", f"/functions/{name}", {"source": SOLUTION})
        task = teacher.get("PUT", f"/functions/{name}", {"source": SOLUTION} | fields | (
            {} if "support" in fields or "checker" in fields else {"private": True}))
        assert task["task"] and task["access"] == "keys", task
        teacher.get("PUT", f"/functions/{name}/aliases/old", {"version": 1})
    return list(stored)


def submit(name: str, source: str = SPY) -> Any:
    new.send("a solution that prints all it can read", "POST", "/jobs",
             {"function": name, "source": source, "label": "mine"})
    job = json.loads(new.text.partition(b"\n\n")[2])
    assert job["task"] and job["stderr"] == "" and "outputs" not in job, job
    assert "MARK" in json.dumps(teacher.get("GET", f"/jobs/{job['id']}")), "the teacher sees all"
    return job


def hidden(status: str) -> dict[str, Any]:
    return {"status": status, "hidden": True}


def check_views() -> list[str]:
    """The parts that a student does get. Returns the ids of its jobs."""
    cases, checked, driven, tested = jobs = list(
        map(submit, ("cases", "checked", "driven", "tested")))
    sample = cases["cases"].pop(1)
    assert (sample["name"], sample["stdout"], sample["sample"]) == ("first", "open\n", True), sample
    assert cases["cases"] == list(map(hidden, ("exception", "nonzero_exit", "wrong_answer"))), cases
    assert cases["message"] == "1 of 4 cases are ok", cases
    assert checked["cases"] == [hidden("checker_error"), hidden("wrong_answer")], checked
    assert (driven["status"], driven["stdout"]) == ("exception", "the verdict\n"), driven
    assert hidden("wrong_answer") in tested["cases"] and tested["stdout"] == "", tested
    assert any("expected: <2>" in test.get("message", "") for test in tested["cases"]), tested
    for job in cases, checked, tested:
        numbers = job["timing"]["run_ms"], job["timing"]["cpu_ms"], job["memory_bytes"]
        assert numbers == (0, 0, 0) and job["exit_code"] is None, job
    task = student.get("GET", "/functions/cases")
    assert task["samples"] == [{"name": "first", "args": [], "stdin": "open", "expected": "open\n"}]
    assert task["limits"]["wall_ms"] > 0, task
    return [job["id"] for job in jobs]


def try_samples(names: list[str]) -> list[str]:
    """Returns the ids of the jobs."""
    ids = []
    for name in names:
        new.send("a try that prints all it can read", "POST", "/jobs",
                 {"function": name, "source": SPY, "try": True})
        job = json.loads(new.text.partition(b"\n\n")[2])
        assert job["try"], job
        assert all("sample" in case or case == hidden("checker_error") for case in job["cases"])
        ids.append(job["id"])
    return ids


def try_compile_errors() -> None:
    for what, source in (("a solution that the support cannot use", "class Other {}"),
                         ("a solution that replaces the support", "class Driver {} class Main {}")):
        new.send(what, "POST", "/jobs", {"function": "driven", "source": source})
        assert b'"status":"compile_error","message":"Code did not compile' in new.text, new.text
    # This compile error comes from the JVM of the program, which could choose its text.
    teacher.get("PUT", "/functions/refused",
                {"support": [{"text": TESTS}], "junit": True, "args": ["MARK-class"]})
    assert submit("refused")["message"] == "Only the owner of the task can see the cause"


def try_fields(attempts: Attempts, functions: list[str], own_file: str) -> None:
    values = code_fields(SPY, own_file, "localhost:1") | INPUT_FIELDS | {"stdin_file": own_file}
    fields = attempts.job_fields() - {"function", "source", "sources", "label", "try"}
    for function, field in itertools.product(functions, sorted(fields)):
        body = {"function": function, field: values[field]}
        status = attempts.send(f"a solution with {field}", "POST", "/jobs",
                               body if field == "archive" else body | {"source": SPY})
        assert status in (400, 403), (function, field, status)
    for function in functions:
        for what, source in ("no source", None), ("an empty editor", " \n"):
            status = attempts.send(what, "POST", "/jobs", {"function": function, "source": source})
            assert status in (400, 403), (function, what, status)


def try_other_uses(attempts: Attempts, functions: list[str]) -> None:
    for function in functions:
        invoke = f"/2015-03-31/functions/{function.replace('@', ':')}/invocations"
        statuses = [
            attempts.send("a copy", "PUT", "/functions/copy", {"function": function}),
            attempts.send("a copy with its own source", "PUT", "/functions/copy",
                          {"function": function, "source": SPY}),
            attempts.send("a call", "POST", f"/functions/{function}", ""),
            attempts.send("a call at /fn", "GET", f"/fn/{function}/"),
            attempts.send("a call without a key", "GET", f"/fn/{function}/", Authorization=""),
            attempts.send("Invoke", "POST", invoke, "1"),
            attempts.send("Invoke as an Event", "POST", invoke, "1", X_Amz_Invocation_Type="Event"),
            attempts.send("/compileandrun", "POST", "/compileandrun",
                          {"function": function, "source": SPY}, Content_Type="application/json")]
        if function.endswith(("@1", "@old")):
            statuses.append(attempts.send("a solution for an older version", "POST", "/jobs",
                                          {"function": function, "source": SPY}))
        assert all(status // 100 == 4 for status in statuses), (function, statuses)


def try_files(ids: list[str]) -> None:
    collected = [output["file"] for case in teacher.get("GET", f"/jobs/{ids[0]}")["cases"]
                 for output in case["outputs"]]
    assert len(collected) == 4, collected
    for file in [hashlib.sha256(LARGE).hexdigest(), *collected]:
        assert teacher.send("GET", f"/files/{file}").status == 200, file
        assert new.send("a file of the task by its hash", "GET", f"/files/{file}") == 404
        assert new.send("its own job with that hash", "POST", "/jobs",
                        {"source": SPY, "stdin_file": file}) == 404


def try_own_jobs(attempts: Attempts, ids: list[str]) -> None:
    events = {"Accept": "text/event-stream"}
    for name in "cases", "driven", "tested":
        assert attempts.send("the events of a new job", "POST", "/jobs",
                             {"function": name, "source": SPY}, **events) == 200
    for path in (f"/jobs/{job}" for job in ids):
        attempts.send("its job", "GET", path)
        attempts.send("the request of its job", "GET", f"{path}/request")
        attempts.send("the events of its ended job", "GET", path, **events)
        attempts.send("its events from an id", "GET", path, Last_Event_ID="1.0.0.1", **events)
        attempts.send("to cancel its job", "POST", f"{path}/cancel")
        assert attempts.send("to delete its job", "DELETE", path) == 403
    for query in "", "since=0", "status=failed", "function=cases", "function=cases&key=classmate":
        attempts.send(f"GET /jobs?{query}", "GET", f"/jobs?{query}")


def main() -> None:
    names = set_up()
    functions = [name + version for name in names for version in VERSIONS]
    before = [teacher.get("GET", f"/functions/{name}") | {"counts": None} for name in names]
    theirs = classmate.get("POST", "/jobs", {"function": "driven", "label": "MARK-classmate",
                                             "source": SOLUTION})["id"]
    ids = check_views() + try_samples(names)
    try_compile_errors()
    try_files(ids)
    own_file = student.get("POST", "/files", b"PK\5\6" + bytes(18))["sha256"]
    for attempts in new, old:
        try_fields(attempts, functions, own_file)
        try_other_uses(attempts, functions)
        try_own_jobs(attempts, ids)
        attempts.try_routes(
            functions, {"id": theirs, "sha256": hashlib.sha256(LARGE).hexdigest(), "alias": "old"},
            {"PUT": [{"private": False}, {"access": "keys"}, {"schedule": "@daily"},
                     {"cases": [{"sample": True}]}, {"version": 2}, {"owner": "student"}],
             "POST": ["", "1"]})
    for query in "", "?key=classmate", "?after=a":
        new.send(f"the results with {query or 'no query'}", "GET",
                 f"/functions/driven/results{query}")
    assert before == [teacher.get("GET", f"/functions/{name}") | {"counts": None} for name in names]
    listed = teacher.get("GET", "/jobs?function=driven&key=classmate")["jobs"]
    assert [job["id"] for job in listed] == [theirs], listed
    new.report()
    print("\nAt a gateway of the previous version:")
    old.report()


with cluster:
    main()
