#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""Gives functions variables and destinations (S28), and looks for the values everywhere."""

import base64
import json
import socket
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from callers import LOCKED, OPEN, api, cluster, keys, send, start_cluster
from fixture import Response, read_proc, wait_for, with_descendants

SECRET = "correct-horse-battery"
STARS = "*" * len(SECRET)
listener = socket.create_server(("127.0.0.1", 0))
PORT = listener.getsockname()[1]  # the operator allows it for localhost
HANDLER = """import com.sun.net.httpserver.*;
public class H implements HttpHandler {
    final String password = System.getenv("PASSWORD");
    public H() {
        if (password == null || System.getenv("BROKEN") != null)
            throw new IllegalStateException("cannot log in with " + password);
    }
    public void handle(HttpExchange x) throws java.io.IOException {
        String order = new String(x.getRequestBody().readAllBytes());
        if (order.equals("throw")) {
            System.out.println("out " + password);
            new java.io.FileOutputStream(java.io.FileDescriptor.err)
                .write(("raw " + password + "\\n").getBytes());
            throw new IllegalStateException("bad " + password);
        }
        if (order.matches("[0-9]+"))
            new java.net.Socket("localhost", Integer.parseInt(order)).close();
        byte[] body = String.valueOf(System.getenv(order)).getBytes();
        x.sendResponseHeaders(200, body.length);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}"""
PROGRAM = """public class P { public static void main(String[] a) throws Exception {
    String order = new String(System.in.readAllBytes()), password = System.getenv("PASSWORD");
    if (order.equals("throw")) {
        Thread thread = new Thread(() -> { throw new Error("thread " + password); });
        thread.start();
        thread.join();
        throw new Error("main " + password);
    }
    if (order.equals("spell")) {
        for (byte b : ("spelled " + password + " " + password.substring(0, 3)).getBytes()) {
            System.err.write(b);
            System.err.flush();
            Thread.sleep(1);
        }
    }
    System.out.print(System.getenv(order));
} }"""
LAMBDA = """import com.amazonaws.services.lambda.runtime.*;
public class L implements RequestHandler<String, String> {
    public String handleRequest(String name, Context context) {
        if (name.equals("throw")) {
            context.getLogger().log("log " + System.getenv("PASSWORD"));
            throw new IllegalStateException("bad " + System.getenv("PASSWORD"));
        }
        return System.getenv(name);
    }
}"""


def put(name: str, who: str = "owner", **fields: Any) -> Response:
    return send("PUT", f"/functions/{name}", who, fields)


def job(who: str, **fields: Any) -> Any:
    return send("POST", "/jobs", who, fields, Prefer="wait=600").json


def invoke(who: str, text: str) -> Response:
    return send("POST", "/2015-03-31/functions/lambda/invocations", who, json.dumps(text),
                X_Amz_Log_Type="Tail")


def setUpModule() -> None:
    keys["owner"] = api("PUT", "/keys/owner", body={"hosting": True})["secret"]
    keys["other"] = api("PUT", "/keys/other")["secret"]
    for name, source in ("handler", HANDLER), ("program", PROGRAM), ("lambda", LAMBDA):
        api("PUT", f"/functions/{name}", "owner", {"source": source, "env": {"PASSWORD": SECRET}})


class Values(unittest.TestCase):
    def test_programs_and_handlers_get_them_unchanged(self) -> None:
        text = "a=b \"ü€😀\"\n\t$HOME"
        for name in "program", "handler":
            stored = put(name, env={"TEXT": text}).json
            self.assertEqual((stored["version"], stored["env"]), (1, ["PASSWORD", "TEXT"]))
            self.assertEqual(send("POST", f"/fn/{name}", "other", "TEXT").text, text)
            self.assertEqual(put(name, env={"TEXT": None}).json["env"], ["PASSWORD"])
            self.assertEqual(send("POST", f"/fn/{name}", "other", "TEXT").text, "null")
            self.assertEqual(send("POST", f"/fn/{name}", "owner", "PASSWORD").text, SECRET)

    def test_a_handler_of_lambda_may_name_its_region(self) -> None:
        self.assertEqual(invoke("owner", "AWS_REGION").json, "us-east-1")
        put("lambda", env={"AWS_REGION": "eu-west-1"})
        self.assertEqual(invoke("owner", "AWS_REGION").json, "eu-west-1")

    def test_other_code_gets_none(self) -> None:
        self.assertEqual(job("owner", function="program", source=PROGRAM,
                             stdin="PASSWORD")["stdout"], "null")
        self.assertEqual(put("copy", function="program").json["env"], [])
        self.assertEqual(job("other", function="program", source=PROGRAM)["status"], 403)
        self.assertEqual(put("handler", "other", source=HANDLER).status, 403)
        self.assertIn("cannot log in with null", put("thief", "other", source=HANDLER).text)

    def test_the_trial_gets_the_next_ones(self) -> None:
        refused = put("handler", source=HANDLER + " ", env={"BROKEN": ""})
        self.assertEqual(refused.status, 422)
        self.assertIn(f"cannot log in with {STARS}", refused.text)
        self.assertNotIn(SECRET, refused.text)
        self.assertEqual(api("GET", "/functions/handler")["env"], ["PASSWORD"])

    def test_a_change_drops_no_call(self) -> None:
        put("rotated", source=HANDLER, concurrency=4, env={"PASSWORD": "0"})
        acknowledged, done = [0], threading.Event()

        def call(at: str) -> set[int]:
            seen = set()
            while not done.is_set():
                least = acknowledged[0]
                answer = send("POST", "/fn/rotated", "other", "PASSWORD", at=at)
                self.assertEqual(answer.status, 200, answer.text)
                self.assertGreaterEqual(int(answer.text), least)
                seen.add(int(answer.text))
            return seen

        with ThreadPoolExecutor() as pool:
            callers = [pool.submit(call, at) for at in (OPEN, LOCKED)]
            try:
                for n in range(1, 4):
                    self.assertEqual(put("rotated", env={"PASSWORD": str(n)}).status, 200)
                    acknowledged[0] = n
                    self.assertEqual(send("POST", "/fn/rotated", "owner", "PASSWORD").text, str(n))
            finally:
                done.set()
        for caller in callers:
            self.assertTrue(caller.result())

    def test_destinations_end_with_hosting(self) -> None:
        with listener:
            put("client", source=HANDLER, env={"PASSWORD": ""}, network=[f"localhost:{PORT}"])
            for hosting in True, False, True:
                api("PUT", "/keys/owner", body={"hosting": hosting})
                self.assertEqual(send("POST", "/fn/client", "other", str(PORT)).status,
                                 200 if hosting else 502)


class Secrecy(unittest.TestCase):
    def hidden(self, text: str, *masked: str) -> None:
        self.assertNotIn(SECRET, text)
        for words in masked:
            self.assertIn(f"{words} {STARS}", text)

    def test_failures_and_logs_are_masked(self) -> None:
        self.hidden(json.dumps(job("owner", function="program", stdin="throw")), "thread", "main")
        self.hidden(send("POST", "/jobs", "owner", {"function": "program", "stdin": "throw"},
                         Accept="text/event-stream").text)
        self.hidden(json.dumps(job("owner", function="handler", stdin="throw")),
                    "out", "raw", "bad")
        self.hidden(send("POST", "/fn/handler", "owner", "throw").text, "bad")
        wait_for("the log", lambda: "raw " in send("GET", "/functions/handler/logs").text)
        self.hidden(send("GET", "/functions/handler/logs").text, "out", "raw", "bad")
        answer = invoke("owner", "throw")
        self.hidden(answer.text, "bad")
        self.hidden(base64.b64decode(answer.headers["X-Amz-Log-Result"]).decode(), "log")

    def test_a_value_that_comes_in_pieces_is_masked(self) -> None:
        self.assertEqual(job("owner", function="program", stdin="spell")["stderr"],
                         f"spelled {STARS} {SECRET[:3]}")

    def test_no_route_has_a_value(self) -> None:
        job_id = job("owner", function="program", stdin="HOME")["id"]
        for path in ["/functions", "/functions/handler", "/functions/program@1", "/jobs", "/about",
                     f"/jobs/{job_id}", f"/jobs/{job_id}/request", "/keys", "/metrics", "/health",
                     "/2015-03-31/functions", "/2015-03-31/functions/lambda"]:
            answer = send("GET", path)
            self.assertEqual(answer.status, 200, path)
            self.hidden(answer.text)
        self.assertFalse({"env", "network"} & api("GET", "/functions/handler", "other").keys())

    def test_no_log_or_process_has_a_value(self) -> None:
        send("POST", "/fn/handler", "owner", "throw")
        logs = cluster.output() + cluster.logs()
        self.hidden(logs)
        self.assertIn('{"env":{"PASSWORD":"(hidden)"}}', logs)
        processes = "".join(read_proc(f"/proc/{pid}/{name}") for name in ("cmdline", "environ")
                            for pid in with_descendants(node.process.pid for node in cluster.nodes))
        self.assertIn("jsl.agent", processes)
        self.hidden(processes)


class Refusals(unittest.TestCase):
    def refused(self, answer: Response, status: int, text: str) -> None:
        self.assertEqual(answer.status, status, answer.text)
        self.assertIn(text, answer.json["detail"])
        self.assertNotIn(SECRET, answer.text)

    def test_of_variables(self) -> None:
        self.refused(put("program", "admin", env={"A": SECRET}), 403, "send them with that key")
        self.refused(put("program", "other", env={"PASSWORD": None}), 403, "another client")
        self.refused(put("program", env={f"V{i}": "" for i in range(64)}), 413, "64 variables")
        self.refused(put("program", private=False), 400, "with env is always private")
        self.refused(put(f"program?env={SECRET}", source=PROGRAM), 400, "JSON body")
        self.refused(send("PUT", "/functions/program", "owner", PROGRAM, JSL_Env=f"A={SECRET}"),
                     400, "JSL-Env is unknown")
        self.refused(send("POST", "/jobs", "owner", {"source": PROGRAM, "env": {"A": SECRET}}),
                     400, "use PUT /functions/NAME")

    def test_of_destinations(self) -> None:
        self.refused(put("net", source=PROGRAM, network=["db.example:5432"]), 403,
                     'functions { network = {"db.example:5432"} }')
        self.refused(put("net", source=PROGRAM, network=["a.example:443", "localhost"]), 400,
                     "network[1] is no destination")
        self.refused(put("net", "other", source=PROGRAM, network=["a.example:443"]), 403,
                     "network needs the field hosting of the key other")
        network = [f"LocalHost:{PORT}", "api.example:443"]
        stored = put("net", source=PROGRAM, network=network).json
        self.assertEqual((stored["network"], stored["private"]), (network, True))


with start_cluster(3, f'functions {{ network = {{"localhost:{PORT}", "*:443"}} }}'):
    unittest.main()
