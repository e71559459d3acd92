#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""Sessions of jsl-client mcp. Each test plays both the agent and the gateway, step by step."""

import json
import os
import signal
import socket
import subprocess
import tempfile
import unittest
from typing import Any

from scripted import CLIENT, LOST, WAIT_S, Request, answer, client, problem, read_request

VERSION = "io.modelcontextprotocol/protocolVersion"
CURRENT = "2026-07-28"
META = {VERSION: CURRENT, "io.modelcontextprotocol/clientCapabilities": {}}


def old(method: str, id: object = 1, **params: object) -> dict[str, object]:
    return {"jsonrpc": "2.0", "id": id, "method": method, "params": params}


def new(method: str, id: object = 1, **params: object) -> dict[str, object]:
    return old(method, id, _meta=META, **params)


def call(id: object = 1, **arguments: object) -> dict[str, object]:
    return new("tools/call", id, name="run_java", arguments={"source": "größe"} | arguments)


def cancel(id: object) -> dict[str, object]:
    return {"jsonrpc": "2.0", "method": "notifications/cancelled", "params": {"requestId": id}}


def job(status: str, id: str = "j", **fields: object) -> bytes:
    return answer(dict(fields, id=id, status=status))


def encode(message: object) -> bytes:
    return message if isinstance(message, bytes) else json.dumps(message).encode()


def exchange(*messages: object) -> list[Any]:
    """The responses to messages that need no gateway. The last line has no newline."""
    run = client("mcp", stdin=b"\r\n".join(map(encode, messages)))
    return [json.loads(line) for line in run.out.splitlines()]


class Protocol(unittest.TestCase):
    def test_current_version_needs_no_handshake(self) -> None:
        tools, server = (r["result"] for r in exchange(new("tools/list"), new("server/discover")))
        self.assertEqual([tool["name"] for tool in tools["tools"]], ["run_java"])
        self.assertEqual(server["supportedVersions"], [CURRENT])
        for result in tools, server:
            self.assertLess({"resultType", "ttlMs", "cacheScope", "_meta"}, set(result))

    def test_handshake_selects_an_older_version(self) -> None:
        known = ["2024-11-05", "2025-03-26", "2025-06-18", "2025-11-25"]
        for asked in [*known, CURRENT, "1.0"]:
            hello, tools = exchange(old("initialize", protocolVersion=asked), old("tools/list"))
            self.assertEqual(hello["result"]["protocolVersion"],
                             asked if asked in known else known[-1])
            self.assertEqual(list(tools["result"]), ["tools"])

    def test_unknown_version_gets_the_supported_ones(self) -> None:
        error = exchange(old("server/discover", _meta=META | {VERSION: "2099"}))[0]["error"]
        self.assertEqual((error["code"], error["data"]),
                         (-32022, {"supported": [CURRENT], "requested": "2099"}))

    def test_bad_messages_get_errors(self) -> None:
        table: list[tuple[int, object, list[object]]] = [
            (-32700, "none", [b"{", b'"\xff"', b"\0", b"{}{}", b"[" * 9999]),
            (-32600, "none", [7, {}, [], [old("ping")], old("ping", None), old("ping", 1.5)]),
            (-32600, 1, [{"id": 1, "method": "ping"}, {"jsonrpc": "2.0", "id": 1}]),
            (-32601, 1, [new("prompts/list"), old("ping\0")]),
            (-32602, 1, [old("initialize"), old("tools/list"), dict(old("ping"), params=[]),
                         old("tools/list", _meta={VERSION: CURRENT}),
                         new("tools/list", cursor="x"), new("tools/call", name="run_c"),
                         new("tools/call", name="run_java", arguments="x")])]
        for code, id, messages in table:
            self.assertEqual([(r["error"]["code"], r.get("id", "none"))
                              for r in exchange(*messages)], [(code, id)] * len(messages))

    def test_only_requests_get_responses(self) -> None:
        self.assertEqual(exchange(b"", cancel(5), cancel(None), {"jsonrpc": "2.0", "method": "x"},
                                  {"jsonrpc": "2.0", "id": 1, "result": {}}), [])

    def test_session_continues_after_a_long_line(self) -> None:
        refusal, pong = exchange(encode(old("ping")) + b" " * 2**24, old("ping"))
        self.assertIn("16777216 bytes", refusal["error"]["message"])
        self.assertEqual(pong["result"], {})

    def test_bad_arguments_are_errors_of_the_tool(self) -> None:
        for request, text in [(call(source=5), "source must"), (call(limits={}), "'limits'"),
                              (new("tools/call", name="run_java"), "source must"),
                              (call(**{"ä" * 999: 1}), "unknown argument")]:
            result = exchange(request)[0]["result"]
            self.assertTrue(result["isError"])
            self.assertIn(text, result["content"][0]["text"])


class Calls(unittest.TestCase):
    def setUp(self) -> None:
        self.gateway = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.gateway.settimeout(WAIT_S)
        self.agent, stdio = socket.socketpair()
        self.enterContext(self.agent).settimeout(WAIT_S)
        self.lines = self.enterContext(self.agent.makefile("rb"))
        token = self.enterContext(tempfile.NamedTemporaryFile(buffering=0))
        token.write(b"secret\n")
        with stdio:
            self.server = subprocess.Popen(
                [CLIENT, "mcp", "-g", f"http://127.0.0.1:{self.gateway.getsockname()[1]}",
                 "--token-file", token.name, "--cpu-ms", "7"], env={**os.environ, "no_proxy": "*"},
                stdin=stdio.fileno(), stdout=stdio.fileno(), stderr=subprocess.PIPE)
        self.addCleanup(self.server.kill)
        self.exit_code = 0

    def tearDown(self) -> None:
        """The server and its children end without a further response."""
        self.agent.shutdown(socket.SHUT_WR)
        self.assertEqual(self.lines.read(), b"")
        self.assertNotRegex(self.server.communicate(timeout=WAIT_S)[1], b"Sanitizer|runtime error")
        self.assertEqual(self.server.returncode, self.exit_code)

    def send(self, message: object) -> None:
        self.agent.sendall(encode(message) + b"\n")

    def receive(self) -> Any:
        return json.loads(self.lines.readline())

    def ping(self) -> None:
        self.send(old("ping", "ping"))
        self.assertEqual(self.receive(), {"jsonrpc": "2.0", "id": "ping", "result": {}})

    def hold(self, line: str) -> socket.socket:
        connection = self.enterContext(self.gateway.accept()[0])
        self.request = read_request(connection)
        self.assertEqual(self.request.line, line)
        return connection

    def serve(self, line: str, data: bytes) -> Request:
        with self.hold(line) as connection:
            connection.sendall(data)
        return self.request

    def start(self, message: object, id: str = "j") -> socket.socket:
        self.send(message)
        self.serve("POST /jobs", job("waiting", id))
        return self.hold(f"GET /jobs/{id}")

    def summary(self, status: str, **fields: object) -> Any:
        self.start(call()).sendall(job(status, "j", **fields))
        result = self.receive()["result"]
        self.assertEqual(result["isError"], status != "ok")
        self.assertEqual(json.loads(result["content"][0]["text"]), result["structuredContent"])
        return result["structuredContent"]

    def fails_with(self, text: str) -> None:
        result = self.receive()["result"]
        self.assertTrue(result["isError"])
        self.assertIn(text, result["content"][0]["text"])

    def test_arrays_as_strings_and_lone_surrogates(self) -> None:
        cases = json.dumps([{"args": '["c"]', "stdin": "\ud83d"}])
        stdin = "\udc00 \ud83d\ud83d\ude00 \\ud83d \ud83d"
        self.send(call(args='["a", "b"]', cases=cases, stdin=stdin, source='["x"]'))
        sent = self.serve("POST /jobs", job("waiting")).json()
        self.serve("GET /jobs/j", job("ok"))
        self.receive()
        self.assertEqual((sent["source"], sent["args"]), ('["x"]', ["a", "b"]))
        self.assertEqual(sent["cases"], [{"args": ["c"], "stdin": "\ufffd"}])
        self.assertEqual(sent["stdin"], "\ufffd \ufffd\U0001f600 \\ud83d \ufffd")

    def test_a_long_call_reports_progress_if_asked(self) -> None:
        asking: Any = call(2)
        asking["params"]["_meta"] = dict(META, progressToken="t")
        waits = self.start(call(1), "i"), self.start(asking)
        note = self.receive()
        self.assertEqual((note["method"], note["params"]["progressToken"], "id" in note),
                         ("notifications/progress", "t", False))
        for id, wait in enumerate(waits, 1):
            wait.sendall(job("ok"))
            while "method" in (later := self.receive()):
                self.assertGreater(later["params"]["progress"], note["params"]["progress"])
                note = later
            self.assertEqual(later["id"], id)

    def test_call_is_one_job_despite_lost_answers(self) -> None:
        self.send(call(stdin="a\0", args=["b"], cases=[]))
        first, second = (self.serve("POST /jobs", data) for data in [LOST, job("waiting")])
        for data in LOST, job("running"), job("ok", stdout="\0\n", stderr=""):
            self.serve("GET /jobs/j", data)
        self.assertEqual(self.receive()["result"]["structuredContent"],
                         {"id": "j", "status": "ok", "stdout": "\0\n"})
        self.assertEqual(first.json(), {"source": "größe", "stdin": "a\0", "args": ["b"],
                                        "label": "mcp",
                                        "limits": {"cpu_ms": 7, "queue_wait_ms": 30000}})
        self.assertRegex(second.headers["Idempotency-Key"], first.headers["Idempotency-Key"])

    def test_failed_program_is_an_error(self) -> None:
        self.assertEqual(self.summary("compile_error", message="A:1: bad")["message"], "A:1: bad")
        self.assertEqual(self.summary("nonzero_exit", exit_code=3)["exit_code"], 3)

    def test_long_output_loses_its_middle(self) -> None:
        self.assertNotIn("notes", self.summary("ok", stdout="x" * 8000))
        got = self.summary("output_limit", stdout="<\0" + "€" * 10000 + "\0>", truncated=True)
        self.assertRegex(got["stdout"], r"^<\0€{1332}\n\[22005 bytes left out\]\n€{1333}\0>$")
        self.assertRegex(" ".join(got["notes"]), "show --json j .* at its limit")

    def test_failed_cases_get_the_room_first(self) -> None:
        cases = [{"status": s, "stdout": "x" * 5000} for s in ["ok"] * 99 + ["wrong_answer"]]
        got = self.summary("wrong_answer", cases=cases)
        self.assertEqual(got["cases"][0], {"index": 99, **cases[99]})
        self.assertIn("50 of 100", got["notes"][0])
        self.assertLess(len(json.dumps(got)), 50000)

    def test_differences_are_whole_while_there_is_room(self) -> None:
        difference = {"line": 1, "column": 1, "expected": "😀" * 200, "actual": None}
        got = self.summary("wrong_answer",
                           cases=[{"status": "wrong_answer", "difference": difference}] * 50)
        self.assertEqual(got["cases"][0]["difference"], difference)
        self.assertNotIn("difference", got["cases"][49])

    def test_gateway_failures_are_sentences(self) -> None:
        for data, text in [(problem(401, "no_key", "no"), "refuses the key"),
                           (problem(429, "quota", "too many jobs"), "too many jobs"),
                           (answer(b"\xff", 500), "answered 500"),
                           (answer(b"<html>"), "not a jsl gateway")]:
            self.send(call())
            self.serve("POST /jobs", data)
            self.fails_with(text)
        self.start(call()).sendall(problem(404, "not_found", "gone"))
        self.fails_with("cannot read the result of the job j")
        self.gateway.shutdown(socket.SHUT_RDWR)
        self.send(call())
        self.fails_with("is the gateway running?")

    def test_calls_run_side_by_side_up_to_a_limit(self) -> None:
        waiting = [self.start(call(n), f"j{n}") for n in range(32)]
        self.ping()
        self.send(call(0))
        self.assertEqual(self.receive()["error"]["code"], -32600)
        self.send(call(32))
        self.fails_with("32 calls are running")
        for n in [*range(5, 32), *range(5)]:
            waiting[n].sendall(job("ok", f"j{n}"))
            got = self.receive()
            self.assertEqual((got["id"], got["result"]["structuredContent"]["id"]), (n, f"j{n}"))

    def test_cancellation_cancels_only_its_job(self) -> None:
        other = self.start(call("1"), "other")
        self.start(call(1))
        self.send(cancel(1))
        self.serve("POST /jobs/j/cancel", job("cancelled"))
        other.sendall(job("ok"))
        self.assertEqual(self.receive()["id"], "1")

    def test_early_cancellation_waits_for_the_id(self) -> None:
        self.send(call())
        post = self.hold("POST /jobs")
        self.send(cancel(1))
        self.ping()
        post.sendall(job("waiting"))
        self.serve("POST /jobs/j/cancel", job("cancelled"))

    def test_end_of_input_cancels_jobs(self) -> None:
        self.start(call())
        self.agent.shutdown(socket.SHUT_WR)
        self.serve("POST /jobs/j/cancel", job("cancelled"))

    def test_killed_server_cancels_jobs(self) -> None:
        self.start(call())
        self.server.kill()
        self.exit_code = -signal.SIGKILL
        self.serve("POST /jobs/j/cancel", job("cancelled"))

    def test_batch_waits_for_its_calls(self) -> None:
        self.send(old("initialize", protocolVersion="2025-03-26"))
        self.receive()
        self.send([cancel(9)])
        waiting = self.start([call(1), old("ping", 2), 3])
        self.ping()
        waiting.sendall(job("ok"))
        self.assertCountEqual([r["id"] for r in self.receive()], [1, 2, None])
        for n in 0, 101:
            self.send([old("ping")] * n)
            self.assertEqual(self.receive()["error"]["code"], -32600)


if __name__ == "__main__":
    unittest.main()
