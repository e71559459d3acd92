#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The statement, the starter files and the deadline of a task, in the API and in jsl-client."""

import json
import unittest
from pathlib import Path
from typing import Any

from fixture import Cluster

from commands import InFolder
from scripted import CLIENT, answer, client, execute

PAST, FUTURE = "2020-01-31T22:59:00Z", "2099-01-31T22:59:00.000Z"
CASES = [{"stdin": "1 2", "expected": "3", "sample": True}]
STARTER = [{"name": "app/Sum.java", "text": "class Sum {}"}]
SETTINGS: dict[str, Any] = {"statement": "Add ä\n", "starter": STARTER, "deadline": FUTURE}
TASK = "/functions/sum"
JOB = {"function": "sum", "source": "class A {}"}

cluster = Cluster(token="the-admin-token-of-this-test").start()
admin = cluster.gateway.client
teacher = admin.with_new_key("teacher")
student = admin.with_new_key("student", submit_only=True)


def settings_of(function: dict[str, Any]) -> dict[str, Any]:
    return {name: function[name] for name in SETTINGS if name in function}


def seen(path: str = TASK) -> dict[str, Any]:
    return settings_of(student.expect(200, "GET", path))


class WithTask(InFolder):
    def setUp(self) -> None:
        super().setUp()
        teacher.ok("PUT", TASK, {"cases": CASES, "private": True, **SETTINGS})
        self.addCleanup(teacher.ok, "DELETE", TASK)


class Api(WithTask):
    def test_the_settings_make_no_version_and_outlive_versions(self) -> None:
        teacher.expect(200, "PATCH", TASK, {"statement": "new"})
        teacher.expect(201, "PUT", TASK, {"cases": CASES * 2})
        teacher.expect(201, "POST", f"{TASK}/rollback", {})
        self.assertEqual(seen(), SETTINGS | {"statement": "new"})

    def test_removing_the_settings_frees_their_quota(self) -> None:
        def used() -> int:
            return int(admin.expect(200, "GET", "/keys/teacher")["usage"]["function_bytes"])

        for method, body in (("PATCH", dict.fromkeys(SETTINGS)),
                             ("PUT", {"statement": "", "starter": [], "deadline": None})):
            teacher.expect(200, "PUT", TASK, SETTINGS | {"statement": "x" * 65536})
            before = used()
            teacher.expect(200, method, TASK, body)
            self.assertEqual(seen(), {})
            self.assertGreater(before - used(), 65536)

    def test_a_copy_has_no_deadline(self) -> None:
        teacher.ok("PUT", "/functions/copy", {"function": "sum"})
        self.addCleanup(teacher.ok, "DELETE", "/functions/copy")
        self.assertEqual(list(seen("/functions/copy")), ["statement", "starter"])

    def test_after_the_deadline_only_repetitions_and_tries_are_accepted(self) -> None:
        key = {"Idempotency-Key": "in time"}
        accepted = student.ok("POST", "/jobs", JOB, **key).json
        self.assertTrue(teacher.expect(200, "PUT", TASK, {"deadline": PAST})["closed"])
        self.assertIn(PAST, student.expect(403, "POST", "/jobs", JOB)["detail"])
        self.assertEqual(student.ok("POST", "/jobs", JOB, **key).json["id"], accepted["id"])
        student.ok("POST", "/jobs", {**JOB, "try": True})

    def test_a_deadline_can_have_any_offset_but_needs_one(self) -> None:
        for text in "2099-01-31t22:59:00z", "2099-02-01 04:29+05:30", "2099-01-31T17:58:60.0-05:00":
            self.assertEqual(teacher.ok("PUT", TASK, {"deadline": text}).json["deadline"], FUTURE)
        for text in "2099-01-31T22:59:00", "2099-01-31", "2099-02-30T00:00:00Z", "friday", "":
            self.assertIn("+01:00", teacher.expect(400, "PUT", TASK, {"deadline": text})["detail"])

    def test_meaningless_and_oversized_settings_are_refused(self) -> None:
        for name, value in SETTINGS.items():
            refusal = teacher.expect(400, "PUT", "/functions/open", {"cases": CASES, name: value})
            self.assertIn(f"{name}: only a task", refusal["detail"])
            student.expect(400, "POST", "/jobs", {**JOB, name: value})
        for starter in [{"text": ""}], [{"name": "a.txt", "text": ""}], STARTER * 2:
            teacher.expect(400, "PUT", TASK, {"starter": starter})
        teacher.expect(413, "PUT", TASK, {"statement": "x" * 65537})
        teacher.expect(413, "PUT", TASK, {"starter": [{"name": "A.java", "text": "x" * 2**18}]})
        self.assertEqual(seen(), SETTINGS)

    def test_a_task_for_only_its_owner_is_closed(self) -> None:
        teacher.ok("PUT", TASK, {"access": "owner"})
        self.assertIn("task sum is closed", student.expect(403, "POST", "/jobs", JOB)["detail"])

    def test_students_see_only_what_they_can_use(self) -> None:
        listed, = student.expect(200, "GET", "/functions")["functions"]
        self.assertEqual(settings_of(listed), {"deadline": FUTURE})
        teacher.ok("PUT", TASK, {"access": "owner"})
        self.assertEqual(seen(), {"deadline": FUTURE})
        self.assertEqual(student.expect(200, "GET", "/functions")["functions"], [])
        self.assertTrue(admin.with_new_key("other").expect(200, "GET", "/functions")["functions"])


class CommandLine(WithTask):
    def jsl(self, words: str, token: str = teacher.token, code: int = 0,
            terminal: bool = True) -> str:
        """Returns what the terminal shows, or otherwise only standard output."""
        Path("token").write_text(token)
        done = execute([CLIENT, "-g", admin.url(), "--token-file", "token", *words.split()],
                       b"", terminal)
        self.assertEqual(done.returncode, code, done)
        return done.stdout.decode()

    def test_a_statement_can_have_any_usual_encoding(self) -> None:
        for encoding in "utf-8-sig", "utf-16", "cp1252":
            Path("text").write_bytes(f"{encoding}: 5 €\r\n".encode(encoding))
            self.jsl("update sum --statement text")
            self.assertEqual(seen()["statement"], f"{encoding}: 5 €\n")
        for data in b"%PDF-1.4", b"PK\3\4\0\0", b"{\\rtf1}":
            Path("text").write_bytes(data)
            self.assertIn("not plain text", self.jsl("update sum --statement text", code=2))

    def test_a_starter_file_can_have_any_usual_encoding(self) -> None:
        for encoding in "utf-8-sig", "utf-16", "cp1252":
            source = f"class A {{}} // {encoding}: 5 €"
            Path("A.java").write_text(source, encoding)
            screen = self.jsl("update sum --starter A.java")
            self.assertEqual(seen()["starter"], [{"name": "A.java", "text": source}])
            self.assertEqual("Windows-1252" in screen, encoding == "cp1252")

    def test_a_project_file_names_the_files(self) -> None:
        for name in "t/1.in", "t/1.ans", "text":
            Path(name).write_text("1")
        project = {"name": "sum", "cases": "t", "statement": "text", "deadline": None}
        Path("jsl.json").write_text(json.dumps(project))
        self.assertIn("starter: stays stored", self.jsl("deploy"))
        self.assertEqual(seen(), {"statement": "1", "starter": STARTER})
        Path("jsl.json").write_text(json.dumps(project | {"starter": "*.java"}))
        self.assertIn("starter: changed", self.jsl("deploy"))
        self.assertEqual([file["name"] for file in seen()["starter"]], ["A.java"])

    def test_closing_says_that_the_task_is_closed(self) -> None:
        for field, value in ("deadline", PAST), ("access", "owner"):
            screen = self.jsl(f"deploy sum --{field} {value}")
            self.assertIn("sum is closed", screen)
            self.assertNotIn("students submit", screen)
            self.assertIn("students submit", self.jsl(f"update sum --reset {field}"))

    def test_a_student_reads_the_task_without_control_characters(self) -> None:
        teacher.ok("PUT", TASK, {"statement": "Add\x1b[2J\nthem"})
        for terminal in True, False:
            text = self.jsl("functions sum", student.token, terminal=terminal)
            self.assertRegex(text, r"(?s)^Add.*\nthem.*Input:\s+1 2.*output:\s+3.*"
                             r"cpu_ms.*deadline is .* 2099")
            self.assertNotRegex(text, "\x1b|VERSION|/fn/")

    def test_the_owner_gets_the_versions_and_the_statement(self) -> None:
        self.assertRegex(self.jsl("functions sum", terminal=False), "(?s)^NAME.*\n\nAdd ä")

    def test_without_a_statement_only_submit_only_keys_get_no_table(self) -> None:
        teacher.ok("PUT", TASK, {"statement": ""})
        self.assertRegex(self.jsl("functions sum", student.token, terminal=False), "^Sample 1")
        ordinary = admin.with_new_key("ordinary")
        for token in teacher.token, ordinary.token:
            self.assertRegex(self.jsl("functions sum", token, terminal=False), "^NAME.*\nsum.*\n$")
        self.assertNotIn("/fn/", self.jsl("functions sum", ordinary.token))

    def test_the_list_shows_which_tasks_are_open(self) -> None:
        self.assertRegex(self.jsl("functions"), r"ACCESS +TASK +DEADLINE\s+sum.* open +2099-01-31T")
        teacher.ok("PUT", TASK, {"deadline": PAST})
        self.assertRegex(self.jsl("functions"), f"closed +{PAST}")
        teacher.ok("PUT", TASK, {"deadline": None, "access": "owner"})
        self.assertRegex(self.jsl("functions"), "closed +-")

    def test_saving_the_starter_files_never_replaces_work(self) -> None:
        saved = Path("work/app/Sum.java")
        self.jsl("functions sum --save work", student.token)
        self.assertEqual(saved.read_text(), STARTER[0]["text"])
        saved.write_text("my work")
        self.assertIn("already exists", self.jsl("functions sum --save work", student.token))
        self.assertEqual(saved.read_text(), "my work")


class ScriptedGateway(InFolder):
    def test_starter_files_stay_in_their_directory(self) -> None:
        task = answer({"versions": [], "starter": [{"name": "../B.java", "text": ""}]})
        self.assertEqual(client("functions sum --save t", task).out, b"t/source@1.java\n")

    def test_a_new_version_reports_the_outdated_results(self) -> None:
        task = answer({"name": "sum", "version": 2, "task": True}, 201)
        for words in "update sum --cpu-ms 9", "rollback sum":
            run = client(words, task, answer({"outdated": 2, "total": 30}))
            self.assertRegex(run.err, "2 of 30 results are outdated.*jsl-client regrade sum")


with cluster:
    unittest.main()
