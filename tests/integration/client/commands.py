#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The requests, output and exit codes of jsl-client's commands for jobs, functions and keys."""

import base64
import gzip
import hashlib
import json
import os
import re
import resource
import signal
import socket
import struct
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from scripted import (CLIENT, ENV, LOST, WAIT_S, answer, client, launched, problem, read_request,
                      stream)

SOURCE = "class A { int größe; }\n"
CREATED = answer({"id": "j1", "status": "waiting", "cases": [{}]}, 202)
OK = answer({"status": "ok"})
NO_LEADER = problem(503, "no_leader", "there is no leader")
RUNNING = ("job", {"status": "running", "started": "first"})
DIAGNOSTICS = [{"line": 3, "column": 9, "severity": "error", "message": "bad"}]
NO_KNOWN_ENCODING = SOURCE.encode("latin-1") + b"\x81"  # Windows-1252 lacks this byte
MARKED = ["utf-8", "utf-16-le", "utf-16-be", "utf-32-le", "utf-32-be"]


def end(status: str = "ok", started: str = "first", **fields: object) -> tuple[str, object]:
    return "end", dict(fields, status=status, started=started)


def page(ids: str, following: int | None) -> bytes:
    return answer({"jobs": [{"id": i, "status": "ok"} for i in ids], "next": following})


def field_bytes(parent: Any, name: str) -> bytes:
    if name in parent:
        return str(parent[name]).encode()
    return base64.b64decode(parent[name + "_base64"], validate=True)


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)
        os.mkdir("t")
        Path("A.java").write_bytes(SOURCE.encode())


class Submit(InFolder):
    def test_options_become_fields(self) -> None:
        Path("t/A.java").write_bytes(b"class B {}")
        Path("t/data").write_bytes(b"\xff")
        run = client("submit A.java t/A.java --label ä --priority 0 --delay 1.001 --keep 2h "
                     "--main B --file t/data --cpu-ms 5 --queue-wait-ms 6 --jdk 21 -- -x y",
                     CREATED, stdin=b"a\r\n")
        self.assertEqual((run.out, run.requests[0].line), (b"j1\n", "POST /jobs"))
        self.assertEqual(run.requests[0].headers["JSL-JDK"], "21")
        self.assertEqual(run.requests[0].json(), {
            "sources": [{"name": "A.java", "text": SOURCE}, {"text": "class B {}"}],
            "label": "ä", "priority": 0, "delay_ms": 1001, "keep_ms": 7200000, "main": "B",
            "files": [{"name": "data", "text_base64": "/w=="}], "args": ["-x", "y"],
            "limits": {"cpu_ms": 5, "queue_wait_ms": 6}, "stdin": "a\r\n"})

    def test_a_function_supplies_the_other_fields(self) -> None:
        run = client("submit --function f@2", CREATED, terminal=True)
        self.assertEqual(run.requests[0].json(), {"function": "f@2"})

    def test_sources_become_utf8(self) -> None:
        for data in [("\ufeff" + SOURCE).encode(e) for e in MARKED] + [SOURCE.encode("utf-16-le")]:
            Path("A.java").write_bytes(data)
            body = client("submit A.java", CREATED).requests[0].json()
            self.assertEqual(body["sources"][0]["text"], SOURCE)
        Path("A.java").write_bytes(b"\n" + NO_KNOWN_ENCODING)
        self.assertIn("A.java:2: byte 0xf6", client("submit A.java", code=2).err)

    def test_retries_have_one_key_and_commands_differ(self) -> None:
        run = client("submit A.java", LOST, NO_LEADER, CREATED)
        sent = {(r.headers["Idempotency-Key"], r.body) for r in run.requests}
        self.assertEqual((len(sent), run.out), (1, b"j1\n"))
        run = client("submit A.java --retry 0", LOST, code=125)
        key = run.requests[0].headers["Idempotency-Key"]
        self.assertNotEqual(key, sent.pop()[0])
        self.assertIn(f"--idempotency-key {key}", run.err)
        for option in "--idempotency-key", "--id":  # for `disk`, the second is no abbreviation
            run = client(f"submit A.java {option} {key}", CREATED)
            self.assertEqual(run.requests[0].headers["Idempotency-Key"], key)

    def test_a_busy_key_retries_and_a_quota_is_final(self) -> None:
        def bound(name: bytes) -> bytes:
            header = b'\r\nRateLimit: "%s";r=0;t=1\r\n' % name
            return problem(429, "quota", "full").replace(b"\r\n", header, 1)

        self.assertEqual(client("submit A.java", bound(b"answers"), CREATED).out, b"j1\n")
        self.assertNotIn("trying again", client("submit A.java", bound(b"minute"), code=125).err)

    def test_refusals_are_explained_and_final(self) -> None:
        for refusal, text in [(problem(429, "quota", "try later"), "submit: try later (quota)\n"),
                              (problem(401, "no_key", "no key"), "--token-file"),
                              (answer(b"Not Found", 404), "too old"),
                              (answer(b"<html>"), "not a jsl gateway")]:
            self.assertIn(text, client("submit A.java", refusal, code=125).err)

    def test_a_wrong_address_is_final(self) -> None:
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            run = client(f"submit A.java -g 127.0.0.1:{closed.getsockname()[1]}", code=125)
        self.assertRegex(run.err, r"\A.*is the gateway running.*\n\Z")


class Run(InFolder):
    def test_has_the_request_of_submit(self) -> None:
        Path("t/data").write_bytes(b"\xff")
        for option in ["--main B", "--file t/data"]:
            words = f"A.java {option} --cpu-ms 5 --jdk 21 -- -x"
            sent = client(f"run {words}", OK, stdin=b"\0").requests[0]
            job = client(f"submit {words}", CREATED, stdin=b"\0").requests[0]
            self.assertEqual((sent.line, sent.json()), ("POST /compileandrun", job.json()))
            self.assertEqual([name for name in sent.headers if "JSL-" in name], ["JSL-JDK"])

    def test_an_old_gateway_is_not_asked_again_without_the_option(self) -> None:
        old = answer(b"Content-Type must be text/x-java-source or multipart/form-data\n", 400)
        self.assertIn("a gateway of 0.3", client("run A.java --main B", old, code=125).err)
        other = answer(b"main must be a class", 400)
        self.assertIn("400: main must", client("run A.java --main .", other, code=125).err)

    def test_a_form_keeps_all_bytes(self) -> None:
        for source in [NO_KNOWN_ENCODING, SOURCE.encode("utf-16"), b"", b"x" * (9 << 20)]:
            Path("A.java").write_bytes(source)
            self.assertEqual(client("run A.java", OK).requests[0].body, source)
            body = client("run A.java -- \udcff", OK, stdin=b"\0\xfe").requests[0].body
            for part in [source, b"\xff", b"\0\xfe"]:
                self.assertTrue(b"\r\n\r\n%s\r\n--" % part in body, part[:40])

    def test_a_form_has_its_limits_in_headers(self) -> None:
        names = ["Wall-Ms", "Cpu-Ms", "Memory-Mb", "Stack-Mb", "Output-Kb", "Processes",
                 "Compile-Wall-Ms"]
        options = " ".join(f"--{name.lower()} {n}" for n, name in enumerate(names))
        headers = dict(client(f"run A.java {options} -- x", OK).requests[0].headers.items())
        self.assertEqual([headers[f"JSL-{name}"] for name in names], list("0123456"))

    def test_errors_name_their_files(self) -> None:
        named = [dict(DIAGNOSTICS[0], file=name) for name in ["app/B.java", "C.java"]]
        for files, diagnostics, printed in [
                ("A.java A.java", named, "app/B.java:3:9: error: bad\nC.java:3:9: error: bad\n"),
                ("A.java A.java", named + DIAGNOSTICS, "the message\n"),
                ("./A.java", named[:1], "./A.java:3:9: error: bad\n")]:
            result = dict(status="compile_error", message="the message", diagnostics=diagnostics)
            self.assertEqual(client(f"run {files}", answer(result, 400), code=126).err, printed)
        warned = answer({"status": "ok", "diagnostics": named})
        self.assertEqual(client("run A.java A.java", warned).err, "")

    def test_a_terminal_gets_valid_characters_only(self) -> None:
        data = "ä€😀".encode() + b" \xe2\x9b1 \xed\xa0\x80 \xc2\x9b \xf0\x9f\x98\xe2\x82"
        result = answer({"status": "ok", "stdout_base64": base64.b64encode(data).decode()})
        self.assertEqual(client("run A.java", result, terminal=True).out.decode(errors="replace"),
                         r"ä€😀 \xe2\x9b1 \xed\xa0\x80 \x9b \xf0\x9f\x98\xe2\x82")

    def test_repeats_only_with_retry(self) -> None:
        client("run A.java", LOST, code=125)
        client("run A.java", answer(b"no leader", 503), code=125)
        run = client("run A.java --retry 60", LOST, answer(b"no leader", 503), OK, stdin=b"in")
        self.assertEqual([b"\r\nin\r\n" in r.body for r in run.requests], [True] * 3)
        client("run A.java --retry 60", answer({"status": "quarantined"}, 400), code=125)


def out(text: str) -> tuple[str, object]:
    return "stdout", {"text": text}


class RunAnew(InFolder):
    CACHED = answer({"status": "ok", "cached": True, "stdout": "old"})

    def test_only_cache_accepts_an_earlier_result(self) -> None:
        self.assertEqual(client("run A.java", OK).requests[0].headers["Cache-Control"], "no-cache")
        run = client("run A.java --cache", self.CACHED)
        self.assertEqual((run.requests[0].headers["Cache-Control"], run.out), (None, b"old"))
        client("run A.java --cac /dev/null", OK)

    def test_an_old_gateway_gets_a_program_that_it_has_never_seen(self) -> None:
        new = answer({"status": "ok", "stdout": "new"})
        runs = [client("run A.java", self.CACHED, new) for _ in range(2)]
        self.assertEqual([(run.out, run.err) for run in runs], [(b"new", "")] * 2)
        comments = {re.findall(rb"\n// \w+", run.requests[1].body)[0] for run in runs}
        self.assertEqual(len(comments), 2)
        self.assertIn("an earlier run", client("run" + " A.java" * 64, self.CACHED).err)
        client("run A.java", answer({"status": "compile_error", "cached": True}, 400), code=126)


class RunLive(InFolder):
    def test_each_piece_is_printed_before_the_next_comes(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as listener, \
                launched("run A.java", listener) as child, listener.accept()[0] as gateway:
            assert child.stdout and child.stderr
            read_request(gateway)
            gateway.sendall(stream())
            for event, file, data in [(out("a"), child.stdout, b"a"),
                                      (("stderr", {"text": "E"}), child.stderr, b"E"),
                                      (("stdout", {"base64": "/w=="}), child.stdout, b"\xff")]:
                gateway.sendall(stream(event).removeprefix(stream()))
                self.assertEqual(file.read(1), data)
            result = end("nonzero_exit", exit_code=3, stdout_base64="Yf8=", stderr="E", result="r")
            gateway.sendall(stream(result).removeprefix(stream()))
            self.assertEqual((child.stdout.read(), child.stderr.read()), (b"r", b""))
            self.assertEqual(child.wait(), 3)

    def test_a_reader_that_stalls_does_not_stall_the_gateway(self) -> None:
        piece = "x" * 16000
        with socket.create_server(("127.0.0.1", 0)) as listener, \
                launched("run A.java", listener) as child, listener.accept()[0] as gateway:
            read_request(gateway)
            gateway.sendall(stream(*[out(piece)] * 20, end(stdout=piece * 20)))
            self.assertEqual(gateway.recv(1), b"")
            self.assertEqual((child.communicate(), child.wait()), ((piece.encode() * 20, b""), 0))

    def test_repeated_output_is_printed_once(self) -> None:
        again = [out("a"), out("bc"), end(stdout="abc")]
        run = client("run A.java", stream(out("ab"), ("restart", {}), *again))
        self.assertEqual((run.out, run.err), (b"abc", ""))
        run = client("run A.java --retry 9", stream(out("ab")), stream(out("a"), end("cancelled")),
                     stream(*again))
        self.assertEqual(run.out, b"abc")
        for old in "ax", "abcd":
            run = client("run A.java", stream(out(old), ("restart", {}), *again))
            self.assertEqual(run.out, old.encode() + b"abc")
            self.assertIn("stdout starts from the beginning", run.err)
        run = client("run A.java", stream(out("a"), end("internal")), code=125)
        self.assertEqual((run.out, run.err), (b"a", "internal\n"))

    def test_a_stream_without_a_result_is_an_error(self) -> None:
        for tail, why in [(b"", "ended before"), (b"data: {\n\n", "cannot read")]:
            run = client("run A.java", stream(out("a")) + tail, code=125)
            self.assertEqual(run.out, b"a")
            self.assertIn(why, run.err)

    def test_waits_for_a_gateway_that_starts(self) -> None:
        Path("a.jar").write_bytes(b"jar")
        for source, answers in ("A.java", [OK]), ("a.jar", [answer({}, 201), OK]):
            with socket.socket() as listener:
                listener.bind(("127.0.0.1", 0))
                with launched(f"run {source}", listener) as child:
                    self.assertRaises(subprocess.TimeoutExpired, child.wait, 0.3)
                    listener.listen()
                    while answers:
                        with listener.accept()[0] as gateway:
                            asks = read_request(gateway).line.startswith("HEAD")
                            gateway.sendall(answer(b"", 404) if asks else answers.pop(0))
                    self.assertEqual((child.communicate(), child.wait()), ((b"", b""), 0))


def write(*paths: str) -> None:
    for path in paths:
        Path(path).parent.mkdir(parents=True, exist_ok=True)
        Path(path).write_bytes(os.fsencode(path))


class Directories(InFolder):
    def sent(self, words: str) -> tuple[list[str], list[str], str]:
        """The local paths of the sources, the names of the files, and the warnings."""
        run = client(f"submit {words}", CREATED)
        body = run.requests[0].json()
        return ([s["text"] for s in body["sources"]], [f["name"] for f in body.get("files", [])],
                run.err)

    def test_a_plain_directory_gives_its_sources_with_main_first(self) -> None:
        wanted = ["p/a/Main.java", "p/B.java", "p/a/build/C.java", "p/src/D.java", "p/test/E.java"]
        write(*wanted, "p/notes", "p/.F.java", "p/.git/G.java", "p/src/test/H.java", "p/target/x")
        self.assertEqual(self.sent("p"), (wanted, [], ""))
        write("p/build/I.java", "p/target/made/J.java")
        sources, _, err = self.sent("p/")
        self.assertEqual(sources, wanted)
        self.assertRegex(err, "p/build/ is left out.*\n.*p/target/ is left out")
        self.assertEqual(self.sent("p/B.java p p/build p/src/D.java")[0],
                         [wanted[1], wanted[0], *wanted[2:], "p/build/I.java"])

    def test_maven_gives_its_main_sources_and_resources(self) -> None:
        write("p/m/src/main/java/target/A.java", "p/m/src/main/resources/a/b.txt", "p/m/pom.xml",
              "p/m/src/main/resources/.env", "p/m/src/test/java/T.java", "p/m/target/G.java",
              "p/m/src/test/resources/t")
        Path("p/m/src/main/resources/raw").write_bytes(b"\xff\0\r\n")
        for top in "p", "p/m", "p/m/src", "p/m/src/main":
            self.assertEqual(self.sent(top),
                             (["p/m/src/main/java/target/A.java"], ["raw", "a/b.txt"], ""))
        for words, answers in [("run p/m", [OK]), ("deploy f p/m", [answer({"version": 1})]),
                               ("test p/m --function f", [CREATED, stream(end())])]:
            body = client(words, *answers).requests[0].json()
            self.assertEqual(body["sources"][0]["name"], "target/A.java")
            self.assertEqual(field_bytes(body["files"][0], "text"), b"\xff\0\r\n")

    def test_only_files_inside_the_directory_are_sent(self) -> None:
        write("p/src/main/java/A.java", "p/src/main/resources/r", "p2/secret", "p2/B.java")
        for name, to in [("java/Same.java", "A.java"), ("java/loop", "."), ("resources/s", "r"),
                         ("java/Gone.java", "nowhere"), ("java/out", "../../../../p2"),
                         ("resources/key", "../../../../p2/secret")]:
            os.symlink(to, f"p/src/main/{name}")
        os.mkfifo("p/src/main/resources/pipe")
        os.symlink("p", "link")
        sources, files, err = self.sent("link")
        self.assertEqual((sources, files), (["p/src/main/java/A.java"], ["r", "s"]))
        self.assertRegex(err, r"\A.*Gone.java is left out.*\n.*pipe is left out.*\n"
                              r".*2 links, such as .*out/, .* lead out of link; .*\n\Z")

    def test_file_takes_a_directory(self) -> None:
        write("t/data/a/b")
        self.assertEqual(self.sent("A.java --file t/data/ --file t/data/.")[1], ["data/a/b", "a/b"])

    def test_numbers_are_bounded(self) -> None:
        self.assertIn("t: the directory has no .java files", client("run t", code=2).err)
        write(*(f"t/src/main/{folder}/A{n}.java" for n in range(64)
                for folder in ["java", "resources"]))
        self.assertEqual([len(found) for found in self.sent("t")], [64, 64, 0])
        self.assertIn("65 sources, and may have 64", client("run t A.java", code=2).err)
        self.assertIn("65 resources and files", client("run t --file A.java", code=2).err)

    def test_errors_name_local_paths(self) -> None:
        write("t/src/app/B.java", "t/B.java")
        named = [dict(DIAGNOSTICS[0], file=name) for name in ["app/B.java", "B.java", "C.java"]]
        run = client("run t", answer({"status": "compile_error", "diagnostics": named}), code=126)
        self.assertEqual([line.split(":")[0] for line in run.err.splitlines()],
                         ["t/src/app/B.java", "t/B.java", "C.java"])
        warned = client("run t", answer({"status": "ok", "diagnostics": named}))
        self.assertEqual(warned.err, run.err)


class Show(unittest.TestCase):
    def test_resumes_after_the_last_complete_event(self) -> None:
        run = client("show j1", stream(RUNNING, ("stdout", "a\0"), ("stdout", "b"))[:-1], NO_LEADER,
                     stream(RUNNING, ("new", 1), ("stdout", "b"), ("stderr", "E"), first_id=2),
                     stream(RUNNING, end(stdout="a\0bc", stderr="EF", result="d")))
        self.assertEqual([r.headers["Last-Event-ID"] for r in run.requests], [None, "2", "2", "5"])
        self.assertEqual(run.out, b"a\0bcd")
        self.assertRegex(run.err, r"\Ajsl.*trying again\nEjsl.*trying again\nF\Z")

    def test_says_when_the_output_starts_again(self) -> None:
        again = [("job", {"started": None}), ("job", {"started": "second"}), ("stdout", "n")]
        for middle in again, again[:0]:
            run = client("show j1", stream(RUNNING, ("stdout", "old "), *middle,
                                           end(started="second", stdout="new")))
            self.assertEqual((run.out, run.err.count("from the beginning")), (b"old new", 1))

    def test_binary_output_is_exact(self) -> None:
        run = client("show j1", stream(RUNNING, ("stdout", "a\ufffd"), ("stdout", "b"),
                                       end(stdout="a\ufffdb", stdout_base64="Yf9i")))
        self.assertEqual(run.out, b"a\xffb")

    def test_exits_like_run(self) -> None:
        for code, last in [(7, end("nonzero_exit", exit_code=7)), (124, end("time_limit")),
                           (125, end("cancelled")), (126, end("compile_error")), (1, end("new"))]:
            client("show j1", stream(last), code=code)
            run = client("show j1 --json", stream(RUNNING, ("stdout", "a"), last), code=code)
            self.assertEqual(json.loads(run.out), last[1])

    def test_a_prefix_is_used_only_once(self) -> None:
        run = client("show abcd", stream(("job", {"id": "abcdef"})), stream(end()))
        self.assertEqual([r.line for r in run.requests], ["GET /jobs/abcd", "GET /jobs/abcdef"])

    def test_a_delay_is_told_once(self) -> None:
        job = "job", {"delayed_until": "2026-12-18T02:05:11.120Z"}
        self.assertEqual(client("show j1", stream(job, job, end())).err,
                         "jsl-client: the job is delayed until 2026-12-18T02:05:11Z\n")

    def test_a_stream_without_an_end_is_an_error(self) -> None:
        run = client("show j1 --retry 0", stream(RUNNING, ("stdout", "a")), code=125)
        self.assertEqual(run.out, b"a")
        self.assertIn("show j1", run.err)
        client("show j1", answer(b"<html>\n\n"), code=125)
        client("show j1", stream(RUNNING) + b"event: stdout\ndata: {\n\n", code=125)


class Jobs(unittest.TestCase):
    def test_reads_pages_up_to_the_limit(self) -> None:
        run = client("jobs --limit 3 --label a&+ä", page("ab", 9), page("", 5), page("c", 2))
        self.assertEqual(run.column(0), ["ID", *"abc"])
        self.assertEqual(run.requests[2].line, "GET /jobs?limit=1&label=a%26%2B%C3%A4&before=5")
        self.assertIn("--limit 0", client("jobs", page("a" * 50, 9)).err)
        run = client("jobs --limit 0 --json", page("a" * 1000, 9), page("b", None))
        self.assertEqual(len([json.loads(line) for line in run.out.splitlines()]), 1001)

    def test_follow_prints_each_job_once(self) -> None:
        run = client("jobs -f --limit 3", page("a", 4), page("b", 6)[:-3], NO_LEADER, page("b", 6),
                     page("", 7), page("c", 8))
        self.assertEqual(run.column(0), ["ID", *"abc"])
        self.assertEqual([r.line.split("since=")[1] for r in run.requests], list("044467"))
        self.assertEqual(run.requests[-1].headers["Prefer"], "wait=60")

    def test_follow_warns_of_each_gap_but_the_past(self) -> None:
        pages = [answer({"jobs": [{"id": "a"}], "next": 1, "missed": missed})
                 for missed in [True, True, False, True, True, False, True]]
        self.assertEqual(client("jobs -f --limit 3", *pages[:3]).err, "")
        self.assertEqual(client("jobs -f --limit 7", *pages).err.count("jobs are missing"), 2)

    def test_only_a_delayed_job_has_a_remark(self) -> None:
        jobs = [{"label": "a", "delayed_until": "2026-12-18T02:05:11.120Z"}, {"label": "b"}]
        self.assertRegex(client("jobs", answer({"jobs": jobs})).out.decode(),
                         r"WALL .*LABEL\n.* a +\(delayed until 2026-12-18T02:05:11Z\)\n.* b\n")

    def test_key_selects_jobs(self) -> None:
        self.assertEqual(client("jobs --key k", page("a", None)).requests[0].line,
                         "GET /jobs?limit=50&key=k")

    def test_cancel_adds_up_the_pages_of_a_selection(self) -> None:
        first, last = answer({"cancelled": 1000, "next": 7}), answer({"cancelled": 2, "next": None})
        run = client("cancel --label a& --status waiting", first, LOST, last)
        path = "POST /jobs/cancel?status=waiting&label=a%26"
        self.assertEqual([r.line for r in run.requests], [path] + [path + "&before=7"] * 2)
        self.assertIn("cancelled 1002 jobs", run.err)
        self.assertEqual(client("cancel --key k --json", last).out, b'{"cancelled":2}\n')
        run = client("cancel --function f --retry 0", first, NO_LEADER, code=125)
        self.assertRegex(run.err, "no leader.*\n.*cancelled 1000 jobs")
        self.assertIn("older than 0.3", client("cancel --label a", answer(b"", 405), code=125).err)

    def test_cancel_goes_on_after_an_error(self) -> None:
        run = client("cancel a/b c d", problem(404, "not_found", "no such job"),
                     answer({"status": "ok"}), answer({"status": "cancelled"}), code=125)
        self.assertEqual(run.requests[0].line, "POST /jobs/a%2Fb/cancel")
        self.assertEqual(run.err, "jsl-client: a/b: no such job (not_found)\n"
                                  "jsl-client: c has already ended: ok\n")


class Cases(InFolder):
    def sent(self, data: bytes, options: str = "") -> tuple[bytes, str]:
        Path("t/1.in").write_bytes(data)
        Path("t/1.out").write_bytes(data)
        run = client(f"test A.java {options}-- t", CREATED, stream(end()))
        case = run.requests[0].json()["cases"][0]
        self.assertEqual(field_bytes(case, "stdin"), field_bytes(case, "expected"))
        return field_bytes(case, "stdin"), run.err

    def test_files_pair_up_in_natural_order(self) -> None:
        for name in "10.in 10.ans 2.IN 2.OUT 1.in 1.1.in 1.1.out 3.out ._2.in notes".split():
            Path("t", name).write_text(name)
        run = client("test A.java --tolerance 1e-6 --stop -- t/", CREATED, stream(end()))
        body = run.requests[0].json()
        self.assertEqual([(c["name"], c["stdin"], c.get("expected")) for c in body["cases"]], [
            ("1", "1.in", None), ("1.1", "1.1.in", "1.1.out"), ("2", "2.IN", "2.OUT"),
            ("10", "10.in", "10.ans")])
        self.assertEqual((body["compare"], body["tolerance"], body["stop"]), ("words", 1e-6, True))
        self.assertRegex(run.err, "t/1.in has no .out.*\n.*t/3.out has no .in")

    def test_folders_have_cases_named_by_their_paths(self) -> None:
        long = "ä" * 60 + "/" + "ö" * 60
        write("t/z.in", "t/z.ans", "t/g10/1.in", "t/g2/a/1.in", "t/g2/z.out", "t/.git/1.in",
              "other/1.in", f"t/{long}.in", f"t/{long[:100]}.in", "t/x\x85\udcff.in")
        os.symlink("../other", "t/link")
        os.symlink("..", "t/g2/up")
        run = client("test A.java -- t", CREATED, stream(end()))
        self.assertEqual([c["name"] for c in run.requests[0].json()["cases"]], [
            "x___", "z", "g2/a/1", "g10/1", "link/1", long[:100], "ä" * 39 + "…" + "ö" * 60])
        self.assertIn("t/g2/z.out has no .in", run.err)

    def test_text_is_the_same_from_every_editor(self) -> None:
        for data in [*("\ufeff1 ä\r\n\r\n".encode(e) for e in MARKED),
                     *(f"1 ä{eol}{eol}".encode() for eol in ["\n", "\r\n", "\r", "\r\r\n"])]:
            self.assertEqual(self.sent(data), ("1 ä\n\n".encode(), ""))
        self.assertEqual(self.sent(b"\xff\xfe"), (b"", ""))

    def test_other_data_stays_as_it_is(self) -> None:
        for data in [b"", b"a\rb\n", b"\0\0\r\n\0", bytes(range(256)), b"\xff\xfe\1\0\r\n"]:
            self.assertEqual(self.sent(data), (data, ""))
        self.assertEqual(self.sent(b"\xef\xbb\xbf\r\n", "--binary "), (b"\xef\xbb\xbf\r\n", ""))

    def test_doubtful_encodings_get_a_warning(self) -> None:
        for data in [b"1\0\n\0", b"gr\xf6\xdfe\n"]:
            got, err = self.sent(data)
            self.assertEqual(got, data)
            self.assertRegex(err, "t/1.in .* save it as UTF-8")

    def test_the_table_has_each_case_once_in_order(self) -> None:
        cases = [{"index": 0, "name": "a", "status": "ok", "stderr": "noise"},
                 {"index": 1, "name": "b", "status": "time_limit", "stderr": "trace",
                  "stdout": "x\n" * 21},
                 {"index": 2, "name": None, "status": "skipped"}]
        live = stream(("case", cases[1]), ("case", cases[0]))
        self.assertEqual(client("show j1 --retry 0", live, code=125).column(0), ["CASE", "a", "b"])
        run = client("test --function f", CREATED, live,
                     stream(end("time_limit", cases=cases, message="1 of 3")), code=1)
        self.assertEqual(run.column(0), ["CASE", "a", "b", "#3", "1"])
        self.assertIn("case b:\ntrace\n", run.err)
        self.assertRegex(run.err, "stdout of case b:\n(x\n){20}.*show --json j1")

    def shown(self, expected: str | None, actual: str | None, column: int, **more: int) -> str:
        difference = dict(more, line=57, column=column, expected=expected, actual=actual)
        case = {"status": "wrong_answer", "difference": difference}
        err = client("show j1", stream(end("wrong_answer", cases=[case])), code=1).err
        self.assertIn(f"difference of case #1:\nline 57, column {column}", err)
        return err.split("\n", 2)[2]

    def test_a_difference_shows_both_lines(self) -> None:
        self.assertEqual(self.shown("57", "75", 1),
                         'expected: "57"\n'
                         'actual:   "75"\n'
                         '           ^\n')
        self.assertEqual(self.shown("1 2", None, 1, expected_line=1, expected_column=3),
                         'expected: "1 2"\n'
                         '             ^\n'
                         'actual:   the end of the output\n')

    def test_a_difference_shows_what_the_eye_misses(self) -> None:
        self.assertEqual(self.shown("\t王 \r\n", "\t王\xa0\0\x1b\u200b\U000e0001\\ ", 3),
                         'expected: "\\t王 \\r\\n"\n'
                         'actual:   "\\t王\\u00a0\\u0000\\u001b\\u200b\\udb40\\udc01\\\\ "\n'
                         '               ^\n')
        self.assertIn("^ U+0430\n", self.shown("a", "\u0430", 1))

    def test_a_difference_fits_the_terminal(self) -> None:
        before = "…" + "x" * 100
        self.assertEqual(self.shown(before + "a" * 100 + "…", before + "b", 5000),
                         f'expected: "…{"x" * 33}{"a" * 33}…"\n'
                         f'actual:   "…{"x" * 33}b"\n'
                         f'{" " * 45}^\n')
        self.assertLess(len(self.shown("\0" * 9999, "", 1 << 62)), 300)

    def test_many_differences_are_left_to_json(self) -> None:
        cases = [{"status": "wrong_answer", "difference": {"expected": "a"}}] * 6
        err = client("show j1", stream(end("wrong_answer", cases=cases)), code=1).err
        self.assertRegex(err, r"(?s)(difference of case #[1-5].*){5}differences, use: show --json")
        self.assertNotIn("#6", err)

    def test_the_table_names_its_figures_and_a_crashed_thread(self) -> None:
        case = {"timing": {"run_ms": 1500, "cpu_ms": 20}, "memory_bytes": 40 << 20, "status": "ok",
                "message": 'Wrong\nmore\nException in thread "t" E\nat'}
        lines = client("show j1", stream(end(cases=[case]))).out.decode().splitlines()
        self.assertEqual([" ".join(line.split()) for line in lines[:2]], [
            "CASE STATUS CPU JVM-MEMORY MESSAGE",
            '#1 ok 0.020s 40MB Wrong; Exception in thread "t" E'])

    def test_only_the_compiler_and_the_cluster_give_other_codes(self) -> None:
        case = {"index": 0, "status": "compile_error"}
        run = client("test A.java --function f", CREATED, stream(
            ("case", case), end("compile_error", cases=[case], diagnostics=DIAGNOSTICS)), code=126)
        self.assertEqual((run.out, run.err), (b"", "A.java:3:9: error: bad\n"))
        client("show j1", stream(end("cancelled", cases=[{}])), code=125)
        client("show j1", stream(end("nonzero_exit", exit_code=126, cases=[{}])), code=1)

    def test_number_and_size_are_bounded(self) -> None:
        self.assertIn("no cases", client("test A.java -- t", code=2).err)
        self.assertIn("no cases", client("test --function f", answer({"id": "j"}), code=2).err)
        for n in range(1000):
            Path(f"t/{n}.in").touch()
        client("submit A.java --cases t", CREATED)
        Path("t/1000.in").touch()
        self.assertIn("at most 1000 cases", client("test A.java -- t", code=2).err)


class FunctionsAndKeys(InFolder):
    def test_deploy(self) -> None:
        run = client("deploy f A.java", LOST, answer({"name": "f", "version": 2}), stdin=b"x")
        self.assertEqual((run.requests[1].line, run.out), ("PUT /functions/f", b"f@2\n"))
        self.assertEqual(list(run.requests[1].json()), ["sources"])
        refusal = problem(422, "does_not_compile", "no", diagnostics=DIAGNOSTICS)
        self.assertIn("A.java:3:9: error: bad", client("deploy f A.java", refusal, code=126).err)

    def test_undeploy(self) -> None:
        run = client("undeploy f", problem(400, "bad_request", "no task"), answer(b"", 204),
                     terminal=True)
        self.assertEqual(run.requests[1].line, "DELETE /functions/f")
        self.assertRegex(run.out, b"^[^?]*deleted f with its code, [^?]* and logs\r\n$")
        client("undeploy f", *[problem(404, "not_found", "no such function")] * 2, code=125)
        self.assertIn("all versions", client("undeploy f@2", code=2).err)

    def test_call(self) -> None:
        run = client("call f@2", answer(b"\0\xff"), stdin=b"\xfe\0\r\n")
        self.assertEqual((run.requests[0].line, run.requests[0].body, run.out),
                         ("POST /functions/f@2", b"\xfe\0\r\n", b"\0\xff"))
        job = {"status": "nonzero_exit", "exit_code": 3, "stdout": "o", "stderr": "e"}
        run = client("call f", problem(502, "failed", "failed", job=job), code=3)
        self.assertEqual((run.out, run.err), (b"o", "e"))
        client("call f", LOST, code=125)

    def test_key_prints_only_the_secret(self) -> None:
        run = client("key k --per-minute 2", answer({"name": "k", "secret": "s"}, 201))
        self.assertEqual((run.requests[0].line, run.out), ("PUT /keys/k", b"s\n"))
        self.assertEqual(run.requests[0].json(), {"per_minute": 2})
        self.assertEqual(client("key k", answer({"name": "k"})).out, b"")
        self.assertIn("--new-secret", client("key k", LOST, code=125).err)
        self.assertEqual(client("revoke k", answer(b"", 204)).requests[0].line, "DELETE /keys/k")

    def test_a_new_secret(self) -> None:
        run = client("key k --new-secret", answer({"name": "k", "secret": "s"}))
        self.assertEqual((run.requests[0].line, run.out), ("POST /keys/k/secret", b"s\n"))
        for given, text in [(LOST, "may no longer work"), (answer(b"", 404), "older than 0.3"),
                            (problem(404, "not_found", "there is no such route;"), "older than"),
                            (problem(404, "not_found", "no such key"), "k: no such key")]:
            self.assertIn(text, client("key k --new-secret", given, code=125).err)

    def test_keys_show_their_room(self) -> None:
        usage = {"unfinished_bytes": 3 << 19, "function_bytes": 0, "functions": 2}
        keys = answer({"keys": [{"jobs_mb": 8, "functions_mb": 0, "usage": usage}, {"name": "o"}]})
        self.assertEqual([line.split()[7:10] for line in client("keys", keys).out.splitlines()[1:]],
                         [[b"1.5/8", b"0.0/default", b"2"], [b"-"] * 3])
        run = client("key k --jobs-mb 8 --functions-mb 0", answer({"name": "k"}))
        self.assertEqual(run.requests[0].json(), {"jobs_mb": 8, "functions_mb": 0})

    def test_key_changes_only_the_given_limits(self) -> None:
        stored = answer({"name": "k", "limits": {"wall_ms": 1, "cpu_ms": 2, "processes": 3}})
        run = client("key k --wall-ms 9 --processes 0", stored, stored)
        self.assertEqual(run.requests[1].json(), {"limits": {"wall_ms": 9, "cpu_ms": 2}})
        client("key k --wall-ms 9", problem(404, "not_found", "no such key"), stored)
        client("key k --wall-ms 9", LOST, code=125)


def log_page(*texts: str, **more: object) -> bytes:
    entry = {"time": "T", "version": 2, "worker": 1, "instance": 7, "kind": "stdout"}
    return answer({"lines": [entry | {"text": text} for text in texts], "next": "1.a"} | more)


class Handlers(InFolder):
    STORED = {"name": "f", "version": 1, "kind": "handler", "path": "/fn/f/"}

    def test_options_become_fields(self) -> None:
        run = client("deploy f A.java --handler A --access public --private=no --concurrency 4 "
                     "--max-instances 3 --min-instances 2 --idle-ms 5 --start-ms 6 --repeat",
                     answer(self.STORED, 201))
        self.assertEqual(run.requests[0].json() | {"sources": 0}, {
            "sources": 0, "handler": "A", "access": "public", "private": False, "concurrency": 4,
            "max_instances": 3, "min_instances": 2, "idle_ms": 5, "start_ms": 6, "repeat": True})
        self.assertEqual(run.out, b"f@1\n")
        self.assertRegex(run.err, r"^jsl-client: it answers at http://127.0.0.1:\d+/fn/f/\n$")
        run = client("key k --instances 2 --calls 3 --hosting", answer({"name": "k"}))
        self.assertEqual(run.requests[0].json(), {"instances": 2, "calls": 3, "hosting": True})
        self.assertIn("yes or no", client("key k --hosting=maybe", code=2).err)

    def test_access_changes_without_a_source(self) -> None:
        run = client("deploy f --access owner", answer(self.STORED))
        self.assertEqual(run.requests[0].json(), {"access": "owner"})
        self.assertIn("needs a file", client("deploy f", code=2).err)

    def test_owners_and_submit_only_keys(self) -> None:
        run = client("deploy f --owner @admin", answer(self.STORED))
        self.assertEqual(run.requests[0].json(), {"owner": "@admin"})
        run = client("key k --submit-only=no", answer({"name": "k"}))
        self.assertEqual(run.requests[0].json(), {"submit_only": False})
        orphan = {**self.STORED, "key": "k", "key_deleted": True}
        self.assertIn("deleted key k", client("functions", answer({"functions": [orphan]})).err)

    def test_a_failed_start_shows_its_output(self) -> None:
        trial = {"status": "exception", "message": "no database", "stderr": "at A.<init>\n"}
        run = client("deploy f A.java", problem(422, "does_not_start", "no", job=trial), code=1)
        self.assertRegex(run.err, "(?s)at A.<init>.*nothing was stored")

    def test_a_server_that_exits_says_why_it_failed(self) -> None:
        why = "Exited with code 0. The server did not listen on $PORT (8080)"
        trial = {"status": "nonzero_exit", "message": why}
        run = client("deploy f A.java", problem(422, "does_not_start", "no", job=trial), code=1)
        self.assertIn(why, run.err)

    def test_the_output_of_a_server_does_not_hide_its_wrong_port(self) -> None:
        why = "The server listened on port 9000. It must listen on $PORT (8080)"
        trial = {"status": "exception", "message": why, "stderr": "started\n"}
        run = client("deploy f A.java", problem(422, "does_not_start", "no", job=trial), code=1)
        self.assertIn(why, run.err)

    def test_call_tells_the_handlers_errors_from_those_of_jsl(self) -> None:
        own = "JSL-Request-Id: 1"
        self.assertEqual(client("call f", answer(b"made", 201, own)).out, b"made")
        run = client("call f", answer({"code": "timeout"}, 504, own), code=1)
        self.assertEqual(run.out, b'{"code": "timeout"}')
        self.assertIn("status 504", run.err)
        for name, code in [("failed", 1), ("timeout", 124), ("lost", 125)]:
            body = {"code": name, "detail": "why", "trace": "at A.handle"}
            run = client("call f", answer(body, 502, own, f"JSL-Error: {name}"), code=code)
            self.assertEqual((run.out, run.err),
                             (b"", f"at A.handle\njsl-client: f: why ({name})\n"))

    def test_each_line_of_a_log_has_its_origin(self) -> None:
        run = client("logs f@2", log_page("a\nb", "", unreachable=1))
        self.assertEqual(run.requests[0].line, "GET /functions/f@2/logs?limit=1000")
        self.assertEqual(run.out.decode().splitlines(),
                         [f"T @2 1/7 - stdout: {text}" for text in ("a", "b", "")])
        self.assertIn("not all workers", run.err)
        self.assertNotIn(b"\x1b", client("logs f", log_page("\x1b"), terminal=True).out)
        self.assertEqual(json.loads(client("logs f --json", log_page("a")).out)["text"], "a")

    def test_following_a_log_survives_a_lost_gateway(self) -> None:
        run = client("logs -f f", log_page("a"), LOST, log_page("b", missed=True),
                     problem(404, "not_found", "no such function"), code=125)
        self.assertEqual([r.line.partition("&")[2] for r in run.requests], [""] + ["since=1.a"] * 3)
        self.assertEqual(re.findall(b": (.)", run.out), [b"a", b"b"])
        self.assertIn("lines may be missing", run.err)

    def test_a_log_since_a_time_is_read_page_by_page(self) -> None:
        run = client("logs f --since 2026-01-02T04:00+01:00", log_page("a", more=True),
                     log_page(more=True), log_page("b", more=False))
        self.assertEqual([r.line.partition("&")[2] for r in run.requests],
                         [f"since={cursor}&from=2026-01-02T03:00:00.000000Z"
                          for cursor in ("", "1.a", "1.a")])
        self.assertIn("--since 'soon': must be", client("logs f --since soon", code=2).err)
        self.assertIn("log of a function", client("logs --since 1h", code=2).err)

    def test_the_tail_of_a_log_has_a_length(self) -> None:
        run = client("logs f -n 1", log_page("a"))
        self.assertEqual(run.requests[0].line, "GET /functions/f/logs?limit=1")
        self.assertEqual(client("logs f -n 0", log_page("a")).out, b"")
        self.assertIn("-n 1001: must be at most 1000", client("logs f -n 1001", code=2).err)

    def test_following_a_log_warns_once_of_each_outage(self) -> None:
        pages = [log_page("a", unreachable=n) for n in (1, 1, 0, 1)]
        run = client("logs -f f", *pages, problem(404, "not_found", "no such function"), code=125)
        self.assertEqual(run.err.count("not all workers"), 2)


class Instances(unittest.TestCase):
    def test_the_table_has_readable_ages(self) -> None:
        rows = [{"age_ms": s * 1000} for s in (59, 61, 3660, 90000)]
        run = client("instances f", answer({"instances": rows, "unreachable": 1}))
        self.assertEqual(run.column(5), ["AGE", "59s", "1m1s", "1h1m", "1d1h"])
        self.assertIn("not all workers", run.err)
        self.assertIn("older than 0.4", client("instances f", answer(b"", 404), code=125).err)

    def test_the_columns_of_hibernation_appear_only_when_it_is_used(self) -> None:
        sleeper = {"asleep_ms": 61_000, "image_bytes": 60 << 20, "wakes": 2, "last_wake_ms": 98}
        run = client("instances f", answer({"instances": [{}, sleeper]}))
        self.assertEqual([run.column(n) for n in range(10, 14)], [
            ["ASLEEP", "-", "1m1s"], ["IMAGE", "-", "60MB"], ["WAKES", "-", "2"],
            ["WAKE_MS", "-", "98"]])
        self.assertIn(b"STREAMS\n", client("instances f", answer({"instances": [{}]})).out)

    def test_the_class_archive_is_the_last_column(self) -> None:
        rows = [{"class_archive": True, "heap_used_bytes": 1 << 20}, {"class_archive": False}]
        run = client("instances f", answer({"instances": rows}))
        self.assertEqual(run.column(12), ["CLASS_ARCHIVE", "yes", "no"])

    def test_a_capture_is_sent_once_and_saved_only_if_complete(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for failure in answer(b"whole")[:-1], problem(503, "unavailable", "why"):
            run = client(f"heap-dump f {folder}/dump", failure, code=125)
            self.assertEqual((1, []), (len(run.requests), list(folder.iterdir())))
        run = client("profile f - 1-2", answer(b"whole"))
        self.assertEqual(run.requests[0].line, "POST /functions/f/profile?seconds=30&instance=1-2")
        self.assertEqual(run.out, b"whole")
        self.assertIn("from 1 to 300", client("profile f - --seconds 301", code=2).err)

    def test_a_capture_is_compressed_as_its_name_says(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        heap = os.urandom(300000)
        client(f"heap-dump f {folder}/a.gz", answer(heap))
        client(f"heap-dump f {folder}/a.gz", answer(heap * 2)[:-1], code=125)
        self.assertEqual(heap, gzip.decompress((folder / "a.gz").read_bytes()))
        self.assertIn("not be compressed", client(f"profile f {folder}/a.xz", answer(heap)).err)

    def test_threads_fails_only_without_any_dump(self) -> None:
        good, bad = {"instance": "1-2", "text": "a\x1b\n"}, {"instance": "1-3", "error": "why"}
        run = client("threads f 1-2", answer({"dumps": [good, bad]}), terminal=True)
        self.assertEqual(run.requests[0].line, "GET /functions/f/threads?instance=1-2")
        self.assertIn(b"a^[", run.out)
        self.assertIn("1-3: why", client("threads f", answer({"dumps": [bad]}), code=1).err)
        self.assertIn("no instance", client("threads f", answer({"dumps": []}), code=1).err)


def health(status: str, *codes: str) -> bytes:
    problems = [{"code": code, "detail": "Why."} for code in codes]
    return answer({"status": status, "problems": problems}, 503 if status == "down" else 200)


class Health(unittest.TestCase):
    NODES = answer({"epoch": 3, "leader": None, "nodes": []})

    def test_the_exit_code_is_the_status(self) -> None:
        self.assertEqual(client("health", health("ok")).out, b"ok\n")
        run = client("health", health("degraded", "a", "b"), code=1)
        self.assertEqual((run.out, run.err), (b"degraded\na: Why.\nb: Why.\n", ""))
        run = client("health --json", health("down", "a"), code=2)
        self.assertEqual(json.loads(run.out)["problems"][0]["code"], "a")

    def test_warnings_do_not_change_the_exit_code(self) -> None:
        run = client("health", answer({"status": "ok", "problems": [], "warnings_omitted": 2,
                                       "warnings": [{"code": "a", "detail": "Why.\x1b"}]}))
        self.assertRegex(run.out, rb"^ok\nwarning: a: Why.\^\[\nwarning: 2 more; .*\n$")

    def test_a_strict_check_fails_for_a_warning(self) -> None:
        warned = {"status": "ok", "problems": [], "warnings": [{"code": "a"}]}
        client("health --strict", answer(warned), code=1)
        client("health --strict", answer(warned | {"status": "down"}, 503), code=2)
        client("health --strict", health("ok"))

    def test_options_that_would_be_ignored_are_refused(self) -> None:
        for words, text in [("--run cat", "--run needs --watch"), ("--elect", "needs --watch"),
                            ("--watch --json", "--json cannot be"), ("--watch -- a", "only for"),
                            ("--watch --run no-such-program", "no such program"),
                            ("--watch --after soon", "must be a time")]:
            self.assertIn(text, client(f"health {words}", code=2).err)

    def test_an_api_key_gets_no_status_but_its_own_warnings(self) -> None:
        own = answer({"functions": [{}, {"problems": [{"code": "a", "message": "Why."}]}]})
        run = client("health", problem(403, "forbidden", "for administrators"), own, code=125)
        self.assertEqual(run.out, b"")
        self.assertRegex(run.err, "warning: a: Why.\n.*for administrators")
        self.assertIn("warning: a: Why.", client("functions", own).err)

    def test_other_answers_are_no_status(self) -> None:
        for given, reason in [(LOST, "Empty reply"), (answer(b"", 404), "older than 0.3"),
                              (answer(b"<html>", 503), "503"), (health("new"), "not a jsl"),
                              (problem(503, "full", "it stops"), "it stops")]:
            run = client("health", given, code=125)
            self.assertEqual(run.out, b"")
            self.assertIn(reason, run.err)

    def test_status_keeps_its_output_and_exit_code(self) -> None:
        sick = client("status", health("down", "no_leader"), self.NODES)
        self.assertEqual(sick.err, "jsl-client: no_leader: Why.\n")
        for refusal in answer(b"", 404), problem(403, "forbidden", ""):
            run = client("status", refusal, self.NODES)
            self.assertEqual((run.out, run.err), (sick.out, ""))
            run = client("status --json", refusal, self.NODES)
            self.assertIsNone(json.loads(run.out)["health"])
        whole = json.loads(client("status --json", health("ok"), self.NODES).out)
        self.assertEqual((whole["epoch"], whole["health"]["status"]), (3, "ok"))


class Voters(unittest.TestCase):
    def test_add_prints_the_configuration_beside_its_output(self) -> None:
        done = answer(b"done\n")
        for run in client("voters add 4 host:4", done), client("voters add 04", done):
            self.assertEqual(run.out, b"done\n")
            self.assertIn("remove vote = false from the entry of peer 4 ", run.err)
            self.assertRegex(run.err, "(?s)token-file.*already has bootstrap = no")
        self.assertEqual(client("voters remove 4", done, answer(b"", 404)).err, "")
        machines = answer({"machines": [{"id": 4, "volumes": ["shop"]}]})
        self.assertIn("still has the volume shop", client("voters remove 4", done, machines).err)
        self.assertNotIn("peer", client("voters add 4", answer(b"no", 409), code=125).err)


def backup_file(version: int = 1, state: bytes = b"\0\x1bstate" * 50000) -> bytes:
    data = b"jsl backup\n\0" + struct.pack("<I6Q", version, len(state) + 96, 1, 2, 30, 1, 0) + state
    return data + hashlib.sha256(data).digest()


def backup_with_files(*marks: int) -> bytes:
    entry = b"\xab" * 32 + struct.pack("<Q", 100000) + bytes(100000)
    return backup_file(2, struct.pack("<2Q", 5, len(marks)) + b"state" +
                       b"".join(entry + bytes([mark]) for mark in marks))


class Backup(InFolder):
    GOOD = backup_file()

    def setUp(self) -> None:
        super().setUp()
        os.mkdir("to")
        Path("to/old").write_bytes(b"old")

    def test_it_replaces_the_file_after_retries(self) -> None:
        os.symlink("to/old", "link")
        longer = answer(backup_file(state=b"x" * 900000))
        run = client("backup link", longer[:-1], NO_LEADER, answer(self.GOOD))
        self.assertEqual((os.listdir("to"), Path("to/old").read_bytes()), (["old"], self.GOOD))
        self.assertEqual((os.stat("to/old").st_mode & 0o777, run.out), (0o600, b""))
        self.assertIn(f"link: 30 jobs, 1 function, 0 keys, {len(self.GOOD)} bytes\n", run.err)
        client("backup to/new", answer(backup_file(version=3)))
        self.assertEqual(Path("to/new").read_bytes(), backup_file(version=3))
        self.assertEqual(client("backup -", longer[:-1], answer(self.GOOD)).out, self.GOOD)

    def test_a_failure_changes_nothing(self) -> None:
        for given, reason in [(answer(self.GOOD[:-1]), "is cut"), (answer(b""), "is empty"),
                              (answer(self.GOOD.replace(b"state", b"stale", 1)), "checksum"),
                              (answer(self.GOOD + b"x"), "does not end"),
                              (answer(b"<html>" * 99999), "not a backup"),
                              (answer(self.GOOD)[:-9], "9 bytes"),
                              (answer(b"", 404), "older than 0.3"),
                              (problem(501, "too_old", "upgrade"), "upgrade")]:
            for target in "to/old", "-":
                run = client(f"backup --retry 0 {target}", given, code=125)
                self.assertIn(reason, run.err)
                self.assertEqual((run.out, os.listdir("to")), (b"", ["old"]))
                self.assertEqual(Path("to/old").read_bytes(), b"old")

    def test_stored_files_pass_through_to_standard_output(self) -> None:
        whole = backup_with_files(1, 1)
        run = client("backup -", NO_LEADER, answer(whole))
        self.assertEqual(run.out, whole)
        self.assertIn(f"0 keys, 2 files, {len(whole)} bytes\n", run.err)
        run = client("backup -", answer(whole)[:-1], code=125)
        self.assertEqual(run.out, whole[:-1])
        self.assertRegex(run.err, "is cut.*discard the output")
        client("backup to/old", answer(whole)[:-1], answer(whole))
        self.assertEqual(Path("to/old").read_bytes(), whole)

    def test_a_backup_that_lacks_a_file_replaces_nothing(self) -> None:
        lacking = backup_with_files(1, 0)
        run = client("backup to/old", answer(lacking), code=1)
        self.assertRegex(run.err, f"(?s)to/old.incomplete: .*missing: {'ab' * 32}.*lacks 1 file ")
        self.assertEqual(Path("to/old").read_bytes(), b"old")
        self.assertEqual(Path("to/old.incomplete").read_bytes(), lacking)
        self.assertEqual(client("backup -", answer(lacking), code=1).out, lacking)

    def test_a_full_disk_changes_nothing(self) -> None:
        limits = resource.getrlimit(resource.RLIMIT_FSIZE)
        self.addCleanup(resource.setrlimit, resource.RLIMIT_FSIZE, limits)
        resource.setrlimit(resource.RLIMIT_FSIZE, (len(self.GOOD) - 1, limits[1]))
        run = client("backup to/old", answer(self.GOOD), code=125)
        self.assertIn("to/old: File too large", run.err)
        self.assertEqual((os.listdir("to"), Path("to/old").read_bytes()), (["old"], b"old"))

    def test_a_signal_leaves_no_temporary_file(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as listener:
            url = f"http://127.0.0.1:{listener.getsockname()[1]}"
            listener.settimeout(WAIT_S)
            with subprocess.Popen([CLIENT, "-g", url, "backup", "to/old"], env=ENV) as process:
                with listener.accept()[0]:
                    self.assertEqual(len(os.listdir("to")), 2)
                    process.terminate()
                    self.assertEqual(process.wait(), -signal.SIGTERM)
        self.assertEqual(os.listdir("to"), ["old"])

    def test_a_bad_target_needs_no_request(self) -> None:
        os.mkfifo("pipe")
        for words in "backup", "backup ", "backup to", "backup pipe", "backup missing/file":
            self.assertEqual(client(words, code=2).err.count("\n"), 1, words)
        self.assertIn(b"binary", client("backup -", code=2, terminal=True).out)


class AllCommands(InFolder):
    def test_no_control_character_reaches_a_terminal(self) -> None:
        text = "<\x1b\x9b\x7f\x07>"
        row = dict.fromkeys("id name status label key function message secret version created "
                            "stderr".split(), text)
        lists = answer({name: [row] for name in ["jobs", "functions", "versions", "keys"]})
        runs = [(words, lists, 0) for words in
                ["jobs", "jobs --json", "jobs --raw", "functions", "functions f", "keys"]]
        runs += [(words, answer(row), 0) for words in
                 ["submit A.java", "cancel j", "deploy f A.java", "key k"]]
        runs += [("call f", answer(text.encode()), 0), ("revoke k", problem(403, text, text), 125),
                 ("show j", stream(RUNNING, ("stdout", text), ("stderr", text), ("end", row)), 1),
                 ("show j", stream(("end", {"message": text, "cases": [row]})), 1)]
        runs += [("health", health("degraded", text), 1)]
        for words, given, code in runs:
            screen = client(words, given, code=code, terminal=True).out.decode()
            self.assertIn("\\x9b^?", screen, words)
            self.assertNotRegex(screen, "[\x1b\x9b\x7f\x07]", words)

    def test_reading_from_a_terminal_gets_a_hint(self) -> None:
        Path("In.java").write_text("new Scanner(System.in)")
        Path("Other.java").write_text("System.inheritedChannel()")
        threw = problem(502, "failed", "", job={"status": "exception", "exit_code": 0})
        for words, given, code, hint in [("run A.java In.java", OK, 0, True),
                                         ("submit In.java", CREATED, 0, True),
                                         ("call f", threw, 1, True), ("call f", OK, 0, False),
                                         ("run Other.java", OK, 0, False)]:
            screen = client(words, given, code=code, terminal=True).out
            self.assertEqual(b"add <FILE" in screen, hint, words)
            self.assertNotIn("<FILE", client(words, given, code=code).err)

    def test_layout_controls_are_shown_on_a_terminal(self) -> None:
        marks = "\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069"
        marks += "\u2028\u2029\u206a\u206f\ufff9\ufffb"
        text = marks + "א\u200d\u202f"
        jobs = answer({"jobs": [{"label": text}]})
        for words, given, code in [("jobs", jobs, 0), ("jobs --json", jobs, 0),
                                   ("run A.java", stream(out(text), end(stdout=text)), 0),
                                   ("revoke k", problem(403, "forbidden", text), 125)]:
            screen = client(words, given, code=code, terminal=True).out.decode()
            self.assertIn(ascii(marks).strip("'") + "א\u200d\u202f", screen, words)
            run = client(words, given, code=code)
            self.assertIn(text, run.out.decode() + run.err, words)

    def test_an_interrupt_names_the_job(self) -> None:
        for words, created, text in [("submit A.java --idempotency-key k", False, "-key k\n"),
                                     ("submit -f A.java", True, "or cancel j1\n"),
                                     ("show j2", False, "the job goes on; use show j2,")]:
            with socket.create_server(("127.0.0.1", 0)) as listener, \
                    launched(words, listener) as child:
                if created:
                    with listener.accept()[0] as gateway:
                        read_request(gateway)
                        gateway.sendall(CREATED)
                with listener.accept()[0]:
                    child.send_signal(signal.SIGINT)
                    self.assertIn(text, child.communicate()[1].decode())
                self.assertEqual(child.wait(), -signal.SIGINT)

    def test_a_401_names_the_token_file(self) -> None:
        Path("old").write_text("secret")
        for words, refusal in [("run A.java", answer(b"Unauthorized", 401)),
                               ("logs", answer(b"<html>", 401)), ("voters", answer(b"", 401)),
                               ("call f", problem(401, "no_key", "unknown"))]:
            self.assertIn("use --token-file", client(words, refusal, code=125).err)
            self.assertRegex(client(f"{words} --token-file old", refusal, code=125).err,
                             "the token in old .*--token-file")

    def test_help_and_version_have_several_spellings(self) -> None:
        for words, same in [("-h", "--help"), ("help --token-file missing", "--help"),
                            ("help help", "--help"), ("help run", "run --help"),
                            ("run -h", "run --help"), ("version", "--version")]:
            self.assertEqual(client(words).out, client(same).out, words)
        self.assertIn("unknown command 'frob'", client("help frob", code=2).err)

    def test_a_row_is_one_line(self) -> None:
        run = client("jobs", answer({"jobs": [{"label": "a\nb\tc"}]}))
        self.assertEqual(run.column(6), ["LABEL", "a^Jb^Ic"])

    def test_wrong_usage_is_one_line(self) -> None:
        for words in ["submit", "submit A.java 12", "submit A.java --delay 5x", "show", "show ..",
                      "submit A.java --delay -1", "submit A.java --priority 1.5", "show ", "cancel",
                      "submit A.java --idempotency-key a\nb", "submit A.java -- \udcff", "jobs x",
                      "test A.java t", "test A.java -- t t", "test A.java -- missing", "call f x",
                      "test A.java --tolerance 0,1 -- t", "deploy A.java", "deploy A.java A.java",
                      "key", "key k --share 4294967296", "keys --share 1", "run A.java --label a",
                      "run A.java --stop", "run A.java --cases t", "run A.java --file missing",
                      "logs f --verbose", "logs --json", "logs f g",
                      "cancel j --label a", "cancel --limit 1", "key k --new-secret --share 1"]:
            run = client(words, code=2)
            self.assertEqual((run.out, run.err.count("\n")), (b"", 1), words)

    def test_run_has_limits_and_abbreviations(self) -> None:
        Path("token").write_text("secret\n")
        run = client("run A.java --wall-ms 5 --j 21 --to token --r", answer({"status": "ok"}))
        sent = [run.requests[0].headers[n] for n in ["JSL-Wall-Ms", "JSL-JDK", "Authorization"]]
        self.assertEqual(sent, ["5", "21", "Bearer secret"])
        self.assertEqual(client("submit --func f --ke 1", CREATED).requests[0].json(),
                         {"function": "f", "keep_ms": 1000})
        run = client("submit --fu f --ma M --pri 1 --i k --re 0", CREATED)
        self.assertEqual(run.requests[0].json(), {"function": "f", "main": "M", "priority": 1})
        self.assertIn("support", client("submit --fu f --su A.java", CREATED).requests[0].json())
        self.assertEqual(client("--h").out, client("--help").out)


if __name__ == "__main__":
    unittest.main()
