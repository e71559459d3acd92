#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The requests and messages of jsl-client for variables, schedules, retries and aliases."""

import unittest
from pathlib import Path
from unittest import mock

from commands import CREATED, MARKED, NO_LEADER, OK, InFolder, end
from scripted import ENV, answer, client, problem, stream

FUNCTION = answer({"name": "f", "version": 2, "env": ["A", "B"], "schedule": "0 3 * * *",
                   "next_run": "2026-12-27T03:00:00.000Z"})
FILE = """# a comment
export HOST = db.example   # another

URL=jdbc:postgresql://db/shop?a=b#c
PLAIN=größe $HOME \\n
EMPTY=
DOUBLE="a \\"b\\" # \\n\\\\ \\d"  # a third
SINGLE='a
 "b" \\n'
export=1
export=2"""
VARIABLES = {"HOST": "db.example", "URL": "jdbc:postgresql://db/shop?a=b#c",
             "PLAIN": "größe $HOME \\n", "EMPTY": "", "DOUBLE": 'a "b" # \n\\ \\d',
             "SINGLE": 'a\n "b" \\n', "export": "2"}


class Variables(InFolder):
    def test_set_list_and_delete(self) -> None:
        with mock.patch.dict(ENV, B="from outside"):
            run = client("env f A=1=2 B C=", NO_LEADER, FUNCTION)
        self.assertEqual((run.requests[1].line, run.requests[1].json(), run.out), (
            "PATCH /functions/f", {"env": {"A": "1=2", "B": "from outside", "C": ""}}, b"A\nB\n"))
        self.assertEqual(client("env f", FUNCTION).requests[0].line, "GET /functions/f")
        self.assertEqual(client("env f --delete A B", FUNCTION).requests[0].json(),
                         {"env": {"A": None, "B": None}})
        self.assertIn("only its owner", client("env f", answer({"version": 1}), code=125).err)

    def test_files_as_editors_save_them(self) -> None:
        files = [FILE.replace("\n", end).encode() for end in ["\n", "\r\n", "\r"]]
        files += [("\ufeff" + FILE).encode(encoding) for encoding in MARKED]
        files.append(FILE.encode("utf-16-le"))
        files.append("# größe\n".encode("cp1252") + FILE.encode())
        for data in files:
            run = client("env f --env-file -", FUNCTION, stdin=data)
            self.assertEqual(run.requests[0].json(), {"env": VARIABLES}, data)

    def test_a_reference_is_stored_literally_with_a_warning(self) -> None:
        lines = [b"A=SECRET${X}", b"B='${X}'", b'C="\\${X}"', b"D=$X # ${X}", b'E="\n${X}"']
        run = client("env f --env-file -", FUNCTION, stdin=b"\n".join(lines))
        self.assertEqual(run.requests[0].json()["env"]["A"], "SECRET${X}")
        self.assertEqual([n for n in range(7) if f":{n}: ${{...}} is not" in run.err], [1, 5])
        self.assertNotIn("SECRET", run.err)

    def test_deploy(self) -> None:
        Path("t/.env").write_text("A=file\nB=file\n")
        body = client("deploy f A.java --env A=word --env-file t/.env --network db:1 --network "
                      "db:2 --server --retries 3 --schedule @daily", FUNCTION).requests[0].json()
        del body["sources"]
        self.assertEqual(body, {"env": {"A": "word", "B": "file"}, "network": ["db:1", "db:2"],
                                "server": True, "retries": 3, "schedule": "@daily"})
        run = client("deploy f --env A=1", FUNCTION)
        self.assertEqual((run.requests[0].json(), run.err), (
            {"env": {"A": "1"}}, "jsl-client: stored the settings; f@2 stays the newest version\n"))
        self.assertIs(client("run A.java --loopback", OK).requests[0].json()["loopback"], True)
        self.assertEqual(client("submit A.java --retries 2", CREATED).requests[0].json()["retries"],
                         2)

    def test_errors_show_no_value(self) -> None:
        for data, message in [(b"A=1\nSECRET", ":2: a line must have the form"),
                              (b"=SECRET", ":1: a line must have the form"),
                              (b"A='\n'\r\nB=\"SECRET\n\n", ":3: the closing quote"),
                              (b"A='SECRET'SECRET", ":1: text follows"),
                              (b"A=SECRET\xe4", ":1: this variable is not UTF-8"),
                              (b"A=SECRET\0\nB=2", "the file has NUL bytes")]:
            err = client("env f --env-file -", stdin=data, code=2).err
            self.assertIn(message, err)
            self.assertNotIn("SECRET", err)
        for words in ["env f A=SECRET\udcff", "env f --delete A=SECRET", "env f@1 A=SECRET",
                      "deploy f --en=A=SECRET", "run A.java --env A=SECRET", "env f --delete",
                      "env f NOT_EXPORTED", "env f --env-file missing"]:
            err = client(words, code=2).err
            self.assertEqual((err.count("\n"), "SECRET" in err), (1, False), err)


class Schedules(unittest.TestCase):
    def test_set_show_and_delete(self) -> None:
        self.assertEqual(client("schedule f @daily", FUNCTION).requests[0].json(),
                         {"schedule": "@daily"})
        run = client("schedule f", FUNCTION)
        self.assertEqual((run.out, run.err), (
            b"0 3 * * *\n", "jsl-client: the next run is at 2026-12-27T03:00:00Z\n"))
        run = client("schedule f --delete", answer({"name": "f", "version": 2, "schedule": None}))
        self.assertEqual((run.requests[0].json(), run.out), ({"schedule": None}, b""))
        self.assertIn("in quotes", client("schedule f 0 3 * * *", code=2).err)
        client("schedule f @daily --delete", code=2)

    def test_a_warning_is_printed_once(self) -> None:
        warned = answer({"name": "f", "version": 2, "schedule": None, "warnings": ["it is slow"]})
        run = client("schedule f @daily --path /a", warned, warned)
        self.assertEqual((len(run.requests), run.err.count("it is slow")), (2, 1))

    def test_time_zone(self) -> None:
        for command in "schedule", "deploy":
            run = client(f"{command} f --time-zone Asia/Tokyo", FUNCTION)
            self.assertEqual(run.requests[0].json(), {"time_zone": "Asia/Tokyo"})
        client("schedule f --time-zone Asia/Tokyo --delete", code=2)


class Retries(unittest.TestCase):
    def test_show_names_each_failed_run_once(self) -> None:
        failures = [{"status": "exception", "message": "no mail\n\tat A"}, {"status": "signal"}]
        jobs = [("job", {"failures": failures[:n], "delayed_until": f"2026-12-27T03:00:0{n}.000Z"})
                for n in (1, 1, 2)]
        self.assertEqual(client("show j1", stream(*jobs, end())).err.splitlines(), [
            "jsl-client: run 1 has failed (exception): no mail",
            "jsl-client: the job is delayed until 2026-12-27T03:00:01Z",
            "jsl-client: run 2 has failed (signal)",
            "jsl-client: the job is delayed until 2026-12-27T03:00:02Z"])


class Aliases(unittest.TestCase):
    def test_move_show_list_and_delete(self) -> None:
        alias = answer({"name": "f", "alias": "prod", "version": 3})
        for version in "3", "f@3":
            run = client(f"alias f prod {version}", alias)
            self.assertEqual((run.requests[0].line, run.requests[0].json(), run.out),
                             ("PUT /functions/f/aliases/prod", {"version": 3}, b"f@3\n"))
        self.assertEqual(client("alias f a/b", alias).requests[0].line,
                         "GET /functions/f/aliases/a%2Fb")
        self.assertEqual(client("alias f", answer({"aliases": {"prod": 3}})).out,
                         b"ALIAS  VERSION\nprod   3\n")
        self.assertEqual(client("alias f prod --delete", answer(b"", 204)).requests[0].line,
                         "DELETE /functions/f/aliases/prod")

    def test_errors(self) -> None:
        for words in ["f prod g@3", "f prod 3x", "f --delete", "f prod 3 --delete", "f@3 prod"]:
            client(f"alias {words}", code=2)
        old = problem(404, "not_found", "there is no such route")
        self.assertIn("older than 0.3", client("alias f prod 3", old, code=125).err)


class Password(unittest.TestCase):
    def send(self, data: bytes) -> tuple[str, str]:
        run = client("password f", answer({"access": "public"}), stdin=data)
        return run.requests[0].json()["password"], run.err

    def test_the_encoding_of_the_file_does_not_matter(self) -> None:
        for encoding in "utf-8", "utf-8-sig", "utf-16", "utf-32":
            password, messages = self.send("\r\ngrüne Soße\r\n  \r\n".encode(encoding))
            self.assertEqual(password, "grüne Soße")
            self.assertNotIn("warning", messages)
        self.assertIn("no password", client("password f", stdin=b"\xef\xbb\xbf\n", code=2).err)

    def test_invisible_spaces_are_kept_with_a_warning(self) -> None:
        for typed in "green sauce ", " green sauce", "green\u00a0sauce":
            password, messages = self.send(f"{typed}\n".encode())
            self.assertEqual(password, typed)
            self.assertIn("visitors must type", messages)


if __name__ == "__main__":
    unittest.main()
