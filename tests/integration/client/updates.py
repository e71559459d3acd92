#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""jsl-client update and rollback, --force, and what deploy says about the settings it resets."""

import json
import unittest
from typing import Any

from commands import NO_LEADER, InFolder
from layouts import jar, packed, write
from scripted import LOST, NO_FUNCTION, answer, client, problem
from uploads import DEPLOYED, HAS, UPLOAD

FAILED = problem(422, "does_not_start", "", job={"status": "exception", "stderr": "no database\n"})


def function(**request: object) -> bytes:
    return answer({"name": "f", "version": 1, "env": [], "request": request})


def sent(words: str, *earlier: bytes) -> tuple[str, Any]:
    """Returns the method and the body of the command's last request."""
    request = client(words, *earlier, function()).requests[-1]
    return request.line.split()[0], request.json()


class Update(InFolder):
    def test_only_the_named_settings_are_sent(self) -> None:
        self.assertEqual(
            sent("update f --health-path /up --shutdown-ms 5 --cpu-ms 6 --env A=1 --remove-env B "
                 "--reset memory-mb --reset --jvm-option --reset idle_ms --reset args"),
            ("PATCH", {"health_path": "/up", "shutdown_ms": 5, "env": {"A": "1", "B": None},
                       "limits": {"cpu_ms": 6, "memory_mb": None}, "jvm_options": None,
                       "idle_ms": None, "args": None}))

    def test_a_setting_of_instances_can_be_turned_off(self) -> None:
        self.assertEqual(sent("update f --hibernate=no --stream=no --repeat"),
                         ("PATCH", {"hibernate": False, "stream": False, "repeat": True}))

    def test_deploy_without_code_is_an_update_unless_a_put_accepts_it(self) -> None:
        write("t/1.in")
        for words in "--memory-mb 64", "--jdk 21", "--env A=1 --max-instances 2", "-- x":
            self.assertEqual(sent(f"deploy f {words}")[0], "PATCH", words)
        for words in "--env A=1 --force", "--cases t --cpu-ms 1", "--support A.java --junit":
            self.assertEqual(sent(f"deploy f {words}")[0], "PUT", words)

    def test_a_directory_keeps_its_layout(self) -> None:
        jar("app/run.jar")
        for name, value in ("main_jar", "run.jar"), ("class_path", ["lib/*", "."]):
            run = client("update f app", function(**{name: value}), *UPLOAD, DEPLOYED)
            del run.requests[0]
            self.assertEqual(list(packed(run)), ["run.jar"])
            self.assertEqual(run.requests[-1].json()[name], value)

    def test_other_code_drops_the_main_jar(self) -> None:
        jar("fat.jar")
        write("t/B.java")
        for words, uploads in [("fat.jar", 1), ("A.java", 0), ("t --reset main-jar", 0),
                               ("t --class-path .", 1)]:
            body = sent(f"update f {words}", function(main_jar="run.jar"), *[HAS] * uploads)[1]
            self.assertIsNone(body["main_jar"], words)

    def test_a_thin_jar_is_sent_as_before(self) -> None:
        jar("app/run-2.jar", "a.jar")
        jar("app/a.jar")
        body = sent("update f app/run-2.jar", function(main_jar="run-1.jar"), HAS)[1]
        self.assertEqual(body["main_jar"], "run-2.jar")
        body = sent("update f app/run-2.jar", function(handler="A::b"), HAS, HAS)[1]
        self.assertEqual((body.get("main_jar"), body["jars"][0]["name"]), (None, "a.jar"))

    def test_code_is_not_uploaded_for_a_missing_or_foreign_function(self) -> None:
        self.assertIn("no such function", client("update f A.java", NO_FUNCTION, code=125).err)
        self.assertIn("its owner", client("update f A.java", answer({"version": 1}), code=125).err)


class Resets(InFolder):
    def test_deploy_names_each_setting_that_it_resets(self) -> None:
        stored = function(archive="0", server=True, port=9, network=["a:1", "b:2"], args=["secret"],
                          class_archive=False,
                          jdk="21", repeat=False, files=[], limits={"memory_mb": 64, "cpu_ms": 5})
        run = client("deploy f A.java --port 8 --cpu-ms 5 --jdk 17", DEPLOYED, stored=stored)
        *resets, advice = run.err.replace("jsl-client: deploy resets ", "").splitlines()
        self.assertEqual(resets, ["the stored args", "--server", "--class-archive=no",
                                  "--network a:1", "--network b:2", "--memory-mb 64"])
        self.assertIn("use update", advice)
        self.assertEqual(run.out, b"f@1\n")

    def test_deploy_is_silent_if_it_knows_of_no_loss(self) -> None:
        for stored in function(source="", handler="A", class_archive=True), NO_LEADER, LOST:
            self.assertEqual(client("deploy f A.java", DEPLOYED, stored=stored).err, "")

    def test_a_handler_that_becomes_a_program_is_reported(self) -> None:
        program = answer({"name": "f", "version": 2, "kind": "program"}, 201)
        run = client("deploy f A.java", program, stored=function(handler="A"))
        self.assertIn("had --handler A", run.err)

    def test_a_terminal_is_asked_before_a_server_becomes_a_program(self) -> None:
        server = function(server=True)
        for keys in b"\n", b"no\n", b"\x04":
            run = client("deploy f A.java", stored=server, terminal=True, stdin=keys, code=1)
            self.assertRegex(run.out.decode(), r"(?s)\[y/N\].*f is unchanged")
        client("deploy f A.java", DEPLOYED, stored=server, terminal=True, stdin=b"y\n")
        client("deploy f A.java --server", DEPLOYED, stored=server, terminal=True, stdin=b"n\n")


class Rollback(InFolder):
    def test_the_version_is_optional(self) -> None:
        copy = answer({"name": "f", "version": 5, "restored": 3, "warnings": ["slow"]}, 201)
        for words, body in ("f", {}), ("f 3", {"version": 3}), ("f f@3", {"version": 3}):
            run = client(f"rollback {words}", copy)
            self.assertEqual((run.requests[0].line, run.requests[0].json(), run.out),
                             ("POST /functions/f/rollback", body, b"f@5\n"))
            self.assertRegex(run.err, "(?s)warning: slow.*f@5 is a copy of version 3")

    def test_a_rollback_is_never_repeated(self) -> None:
        for response in LOST, NO_LEADER:
            self.assertIn("jsl-client functions f", client("rollback f", response, code=125).err)


class Changes(InFolder):
    CHECKED = ["deploy f A.java", "update f --port 1", "alias f prod 1", "rollback f"]

    def test_force(self) -> None:
        for words in *self.CHECKED, "env f A=1", "env f --delete A":
            self.assertIs(sent(f"{words} --force")[1]["force"], True, words)
            self.assertNotIn("force", sent(words)[1], words)

    def test_force_alone_restarts(self) -> None:
        self.assertEqual(sent("update f --force"), ("PATCH", {"force": True}))
        self.assertIn("all instances restart", client("update f --force", function()).err)

    def test_a_rollback_says_that_access_stays_public(self) -> None:
        response = answer({"name": "f", "version": 3, "restored": 1, "access": "public"})
        self.assertIn("f stays public", client("rollback f", response).err)

    def test_variables_that_fail_their_check_need_a_confirmation(self) -> None:
        for failure, text in (FAILED, "does not start"), (answer(b"", 405), "cannot check"):
            run = client("env f A=1", failure, function())
            self.assertEqual([r.line.split()[0] for r in run.requests], ["PATCH", "PUT"])
            self.assertIn(text, run.err)
        client("env f A=1", FAILED, function(), terminal=True, stdin=b"y\n")
        run = client("env f A=1", FAILED, terminal=True, stdin=b"\n", code=1)
        self.assertRegex(run.out.decode(), "(?s)no database.*f is unchanged")

    def test_the_loss_of_a_domain_needs_a_confirmation(self) -> None:
        functions = answer({"functions": [
            {"name": "f", "key": "k", "domains": ["a.test", "www.a.test=prod"]},
            {"name": "g", "key": "other", "domains": ["b.test"]}]})
        words, key = "key k --allow-domain *.a.test", answer({"name": "k"})
        self.assertRegex(client(words, functions, key).err,
                         "^.* f loses its domain a.test\n.*--allow-domain replaces")
        client(words, functions, terminal=True, stdin=b"\n", code=1)
        client(words, functions, key, terminal=True, stdin=b"y\n")
        client(f"{words} --allow-domain a.test", functions, key, terminal=True, stdin=b"\n")

    def test_a_failed_start_prints_its_output(self) -> None:
        for words in self.CHECKED:
            self.assertIn("no database", client(words, FAILED, code=1).err, words)

    def test_the_failure_of_a_stored_version_names_it(self) -> None:
        detail = "version 1 for the alias prod has failed; force (--force) skips this check"
        failed = problem(422, "does_not_start", detail, job={"status": "exception"})
        self.assertIn(detail, client("update f --env A=1", failed, code=1).err)

    def test_an_old_gateway_gets_a_remedy(self) -> None:
        unknown = problem(400, "invalid", "the field 'force' is unknown; there are: source")
        for words, response, text in [
                ("update f --port 1", answer(b"", 405), "use deploy with the code"),
                ("rollback f", problem(404, "not_found", "there is no such route"), "older code"),
                ("rollback f", NO_FUNCTION, "no such function"),
                ("env f A=1 --force", unknown, "too old for --force")]:
            self.assertIn(text, client(words, response, code=125).err)

    def test_wrong_usage_gets_a_remedy(self) -> None:
        for words, text in [("update f", "code or a setting"), ("update A.java", "a name"),
                            ("update f@1 --port 1", "without a version"),
                            ("update f --reset heap", "heap: there is no such setting"),
                            ("update f --reset env", "--remove-env"),
                            ("update f --reset port --port 1", "also gives"),
                            ("update f --remove-env A=1", "without values"),
                            ("rollback f prod", "is a number"), ("env f --force", "variables"),
                            ("alias f prod --force", "a version"), ("deploy f --force", "a file")]:
            self.assertIn(text, client(words, code=2).err)


def project(**fields: object) -> None:
    write("jsl.json", json.dumps({"name": "f", "artifact": "A.java", **fields}))


class ProjectConsent(InFolder):
    def decline(self, words: str, *answers: bytes, code: int = 0, **stored: Any) -> str:
        return client(words, *answers, code=code, terminal=True, stdin=b"\n",
                      stored=answer({"name": "f", **stored})).out.decode()

    def test_the_function_of_another_owner(self) -> None:
        admin, stored = answer({"key": None}), answer({"name": "f", "key": "ann"})
        project()
        self.assertIn("the API key ann", self.decline("deploy", admin, key="ann", code=1))
        self.assertIn("the API key ann", client("deploy", admin, DEPLOYED, stored=stored).err)
        client("deploy", admin, DEPLOYED, stored=stored, terminal=True, stdin=b"y\n")
        self.decline("deploy", answer({"key": {"name": "ann"}}), DEPLOYED, key="ann")
        for words in "deploy --owner ann", "deploy f A.java":
            self.decline(words, DEPLOYED, key="ann")

    def test_wider_access(self) -> None:
        for narrow, wide in ("owner", "keys"), ("owner", "public"), ("keys", "public"):
            project(access=wide)
            self.assertIn("widens", self.decline("deploy", access=narrow, code=1))
            self.decline(f"deploy --access {wide}", DEPLOYED, access=narrow)
            project(access=narrow)
            self.decline("deploy", DEPLOYED, access=wide)
        project(private=False)
        self.assertIn('"private"', self.decline("deploy", private=True, code=1))

    def test_only_a_free_name_skips_the_questions(self) -> None:
        project(access="public")
        client("deploy", DEPLOYED, terminal=True, stdin=b"\n")
        client("deploy", terminal=True, stored=answer({}, 400), code=125)


if __name__ == "__main__":
    unittest.main()
