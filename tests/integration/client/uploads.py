#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""What jsl-client uploads, what it skips, and how its requests then name the files."""

import hashlib
import os
import unittest
from pathlib import Path

from commands import CREATED, NO_LEADER, OK, SOURCE, InFolder
from scripted import LOST, Run, answer, client, problem

JAR = b"PK\3\4 the program"
LIB = b"PK\3\4 a library"
HAS = answer(b"")
LACKS = answer(b"", 404)
STORED = answer({}, 201)
UPLOAD = (LACKS, STORED)
TOO_LARGE = problem(413, "too_large", "the body is too large")
DEPLOYED = answer({"name": "f", "version": 1}, 201)
LARGE = (8 << 20) + 1


def sha256(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def no_file(data: bytes) -> bytes:
    return problem(404, "no_file", f"there is no file {sha256(data)}")


def uploaded(run: Run) -> list[str]:
    """The hashes of the bodies that went to /files. Each request must name its own."""
    posts = [r for r in run.requests if r.line.startswith("POST /files")]
    assert [r.line for r in posts] == [f"POST /files?sha256={sha256(r.body)}" for r in posts]
    return [sha256(r.body) for r in posts]


class Jars(InFolder):
    def setUp(self) -> None:
        super().setUp()
        Path("app.jar").write_bytes(JAR)
        Path("t/lib.JAR").write_bytes(LIB)

    def test_a_jar_alone_is_the_program(self) -> None:
        os.rename("app.jar", "app")
        for words, last in [("run", OK), ("submit", CREATED), ("deploy f", DEPLOYED)]:
            run = client(f"{words} app", *UPLOAD, last)
            self.assertEqual(run.requests[0].line, f"HEAD /files/{sha256(JAR)}")
            self.assertEqual(uploaded(run), [sha256(JAR)])
            self.assertEqual(run.requests[2].json(), {"archive": sha256(JAR)})

    def test_other_jars_are_libraries(self) -> None:
        Path("t/README").write_text("no jar")
        jars = [{"name": "lib.JAR", "file": sha256(LIB)}]
        for words in ["A.java --jar t/lib.JAR", "t/lib.JAR A.java", "A.java --jar t"]:
            self.assertEqual(client(f"run {words}", HAS, OK).requests[1].json(),
                             {"sources": [{"name": "A.java", "text": SOURCE}], "jars": jars})
        run = client("deploy f app.jar t/lib.JAR --handler a.B::c --event http-2.0", HAS, HAS,
                     DEPLOYED)
        self.assertEqual(run.requests[2].json(), {
            "archive": sha256(JAR), "jars": jars, "handler": "a.B::c", "event": "http-2.0"})

    def test_a_file_that_has_gone_is_uploaded_once_more(self) -> None:
        run = client("submit app.jar t/lib.JAR", HAS, HAS, no_file(LIB), STORED, CREATED)
        self.assertEqual(uploaded(run), [sha256(LIB)])
        run = client("run app.jar", HAS, no_file(JAR), STORED, no_file(JAR), code=125)
        self.assertIn("there is no file", run.err)
        client("submit app.jar --function f", HAS, problem(404, "not_found", "no f"), code=125)

    def test_a_lost_upload_starts_again(self) -> None:
        run = client("submit app.jar", LACKS, LOST, NO_LEADER, STORED, CREATED)
        self.assertEqual(uploaded(run), [sha256(JAR)] * 3)

    def test_a_refused_upload_ends_the_command(self) -> None:
        run = client("run app.jar", LACKS, problem(413, "too_large", "raise file-mb"), code=125)
        self.assertIn("app.jar: raise file-mb", run.err)
        run = client("submit app.jar", LACKS, problem(503, "full", "the disk is full"), code=125)
        self.assertIn("app.jar: the disk is full", run.err)
        old = problem(404, "not_found", "there is no such route")
        self.assertIn("older than 0.3", client("deploy f app.jar", LACKS, old, code=125).err)

    def test_a_failed_deploy_names_the_cause(self) -> None:
        failed = problem(502, "failed", "internal", job={"message": "Could not get the file"})
        run = client("deploy f app.jar --retry 0", HAS, failed, code=125)
        self.assertIn("f: Could not get the file\n", run.err)

    def test_wrong_usage(self) -> None:
        os.mkdir("empty")
        for words, text in [("deploy app.jar", "needs a name"), ("run no.jar", "no.jar: No such"),
                            ("run A.java --jar no.jar", "no.jar: No such"),
                            ("run A.java --jar empty", "no .jar files"),
                            ("run A.java" + " --jar app.jar" * 65, "65 libraries")]:
            self.assertIn(text, client(words, code=2).err)

    def test_only_a_terminal_shows_progress(self) -> None:
        screen = client("submit app.jar", *UPLOAD, CREATED, terminal=True).out
        self.assertIn(b"uploading app.jar: 100 % of 0.0 MiB\r\033[Kj1", screen)
        self.assertEqual(client("submit app.jar", *UPLOAD, CREATED).err, "")


class Data(InFolder):
    def test_what_cannot_fit_is_uploaded_at_once(self) -> None:
        data = os.urandom(LARGE)
        Path("large").write_bytes(data)
        Path("small").write_bytes(b"x")
        run = client("submit A.java --file large --file small", *UPLOAD, *UPLOAD, CREATED,
                     stdin=data[::-1])
        self.assertEqual(uploaded(run), [sha256(data), sha256(data[::-1])])
        body = run.requests[-1].json()
        self.assertEqual((body["files"], body["stdin_file"]), (
            [{"name": "large", "file": sha256(data)}, {"name": "small", "text": "x"}],
            sha256(data[::-1])))

    def test_after_413_the_largest_data_leaves_the_request(self) -> None:
        Path("t/1.in").write_bytes(b"\0" * 30)
        Path("t/1.out").write_bytes(b"o" * 20)
        run = client("deploy f A.java --cases t", TOO_LARGE, *UPLOAD, TOO_LARGE, *UPLOAD, DEPLOYED)
        first, second = sha256(b"\0" * 30), sha256(b"o" * 20)
        self.assertEqual(uploaded(run), [first, second])
        self.assertEqual([run.requests[i].json()["cases"] for i in (3, 6)], [
            [{"name": "1", "stdin_file": first, "expected": "o" * 20}],
            [{"name": "1", "stdin_file": first, "expected_file": second}]])
        self.assertIn("too large", client("submit A.java", TOO_LARGE, code=125).err)

    def test_a_form_becomes_json(self) -> None:
        Path("A.java").write_bytes(SOURCE.encode("utf-16"))
        run = client("run A.java -- x", TOO_LARGE, *UPLOAD, OK, stdin=b"\xff\0")
        self.assertEqual(run.requests[-1].json(), {
            "sources": [{"name": "A.java", "text": SOURCE}], "args": ["x"],
            "stdin_file": sha256(b"\xff\0")})

    def test_large_text_is_converted_as_small_text_is(self) -> None:
        text = "ä\U0001f600 1\r\r\nb\rc\r\n" * (LARGE // 12)
        unix = text.replace("\r\r\n", "\n").replace("\r\n", "\n").encode()
        for encoding in ["utf-8", "utf-8-sig", "utf-16"]:
            Path("t/1.in").write_bytes(text.encode(encoding))
            Path("t/1.out").write_bytes(b"")
            run = client("submit A.java --cases t", *UPLOAD, CREATED)
            self.assertEqual((uploaded(run), run.err), ([sha256(unix)], ""), encoding)


if __name__ == "__main__":
    unittest.main()
