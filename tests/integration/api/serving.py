#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""usage: serving.py [TEST...]

Stores servers (W13) at a real gateway. agent/servers.py tests the HTTP between agent and server.
"""

import json
import os
import unittest
from pathlib import Path
from typing import Any

from api_client import Client
from fixture import DevCluster, wait_for

cluster = DevCluster().start()
api = Client(cluster.gateway.http)
SERVER: dict[str, Any] = {
    "server": True, "source": (Path(__file__).parents[1] / "agent/Scripted.java").read_text()}
JDK_SERVER = """import com.sun.net.httpserver.*;
public class Web implements HttpHandler {
    public static void main(String[] args) throws Exception {
        HttpServer server = HttpServer.create(new java.net.InetSocketAddress(8080), 0);
        server.createContext("/", new Web());
        server.start();
    }
    public void handle(HttpExchange x) throws java.io.IOException {
        x.sendResponseHeaders(201, 0);
        x.getResponseBody().write((System.getenv("WORD") + " ").getBytes());
        x.getRequestBody().transferTo(x.getResponseBody());
        x.close();
    }
}"""


def call(path: str, body: str | None = None, **headers: str) -> tuple[int, str]:
    with api.open("POST", "/fn/" + path, body, **headers) as response:
        return response.status, response.read().decode()


def log_after_ends(name: str, ends: int = 1) -> list[str]:
    """The lines of a function, as soon as so many instances have ended in good order."""
    def read_log() -> list[str]:
        return [line["text"] for line in api.expect(200, "GET", f"/functions/{name}/logs")["lines"]]

    return wait_for("the instance to end", read_log, lambda lines: sum(
        line.startswith("the instance has ended") for line in lines) >= ends)


class Servers(unittest.TestCase):
    def test_life_of_a_server(self) -> None:
        owner, other = api.new_key("owner"), api.new_key("other")
        path, body = "/functions/web", {"server": True, "source": JDK_SERVER, "env": {"WORD": "a"}}
        self.assertIn("server needs the field hosting of the key owner",
                      api.refusal(403, "PUT", path, body, **owner))
        api.expect(200, "PUT", "/keys/owner", {"hosting": True})
        stored = api.expect(201, "PUT", path, body, **owner)
        self.assertLessEqual({"kind": "server", "private": True, "concurrency": 32}.items(),
                             stored.items())
        self.assertNotIn("handler", stored)
        self.assertEqual(call("web/", "b", **other), (201, "a b"))
        job = api.expect(200, "POST", "/jobs", {"function": "web", "stdin": "c"},
                         Prefer="wait=120", **other)
        self.assertEqual((job["status"], job["http_status"], job["result"]), ("ok", 201, "a c"))
        api.expect(403, "POST", "/jobs", {"function": "web", "args": []}, **other)

        api.expect(200, "PUT", "/keys/owner", {"hosting": False})
        self.assertEqual(api.expect(200, "GET", path)["kind"], "server")
        self.assertIn("hosting of the key owner",
                      api.refusal(403, "POST", "/jobs", {"function": "web"}))
        log_after_ends("web")
        self.assertEqual(call("web/", "b", **other)[0], 403)
        api.expect(200, "PUT", "/keys/owner", {"hosting": True})
        copy = api.expect(201, "PUT", "/functions/copy", {"function": "web", "concurrency": 2})
        self.assertEqual((copy["kind"], copy["concurrency"]), ("server", 2))
        self.assertEqual(call("web/", "d", **other), (201, "a d"))

    def test_its_threads_do_not_preempt_each_other(self) -> None:
        policy = 'new java.io.FileInputStream("/proc/thread-self/stat")'
        api.expect(201, "PUT", "/functions/policy",
                   {"server": True, "source": JDK_SERVER.replace("x.getRequestBody()", policy)})
        self.assertEqual(int(call("policy/")[1].rpartition(")")[2].split()[38]), os.SCHED_BATCH)

    def test_an_instance_ends(self) -> None:
        api.expect(201, "PUT", "/functions/stays",
                   {**SERVER, "args": ["stays"], "idle_ms": 1, "shutdown_ms": 2000})
        for ends in range(1, 6):  # on a slow machine, a hook may not begin within its time
            self.assertEqual(call("stays/variable?K_REVISION"), (200, "stays-1"))
            if "hook" in (log := log_after_ends("stays", ends)):
                break
        self.assertIn("hook", log)
        self.assertIn("the shutdown hooks were cut off after 2000 ms", "\n".join(log))
        status, problem = call("stays/exit")
        self.assertEqual((status, json.loads(problem)["detail"]), (502, "Exited with code 3"))

    def test_a_call_that_the_server_aborts_runs_once(self) -> None:
        api.expect(201, "PUT", "/functions/aborts",
                   {**SERVER, "max_instances": 1, "health_path": "none"})
        self.assertEqual(call("aborts/requests"), (200, "1"))
        self.assertEqual(call("aborts/abort", "pay")[0], 502)
        self.assertEqual(call("aborts/requests"), (200, "3"))
        self.assertEqual(call("aborts/cross"), (200, "cross"))
        self.assertEqual(call("aborts/requests", "pay"), (200, "5"))

    def failure(self, **fields: Any) -> str:
        problem = api.expect(422, "PUT", "/functions/broken", {**SERVER, **fields})
        self.assertIn("the start of the server ended", problem["detail"])
        return str(problem["job"]["message"])

    def test_a_start_that_fails_says_why(self) -> None:
        self.assertIn("IllegalStateException: no database", self.failure(args=["throws"]))
        self.assertEqual(self.failure(args=["returns"]),
                         "Exited with code 0. The server did not listen on $PORT (8080)")
        self.assertIn("A server needs the method public static void main",
                      self.failure(source="public class A { public void run() { } }"))
        for how, text in [("sleeps", r"did not listen on \$PORT \(8080\)"),
                          ("elsewhere", r"listened on port \d+\. It must listen on \$PORT"),
                          ("at=127.0.0.2", r"listened on \$PORT \(8080\) at another address")]:
            for start_ms in (1000, 4000, 16000):  # a slow machine needs longer to get so far
                message = self.failure(args=[how], start_ms=start_ms)
                if text[:11] in message:
                    break
            self.assertRegex(message, f"^Start time limit exceeded: .* The server {text}")
        api.expect(404, "GET", "/functions/broken")

    def test_fields_that_contradict_it_are_refused(self) -> None:
        for body, text in [
                ({**SERVER, "handler": "A"}, "handler cannot be given together with server"),
                ({**SERVER, "event": "json"}, "event: only a handler has this field"),
                ({**SERVER, "private": False}, "private: a server is always private"),
                ({"server": True, "cases": [{}]}, "source"),
                ({"server": True}, "a function needs source")]:
            self.assertIn(text, api.refusal(400, "PUT", "/functions/refused", body))
        self.assertIn("use PUT /functions/NAME", api.refusal(400, "POST", "/jobs", SERVER))


with cluster:
    unittest.main()
