#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""W31, W32: a password through the life of a function, with streams, services and programs."""

import subprocess
import unittest
from pathlib import Path
from typing import Any

import log_client
from fixture import BIN, Cluster, streams, wait_for

CALLER = {"source": (Path(__file__).parents[1] / "services/Caller.java").read_text(),
          "handler": "Caller"}
PROGRAM = {"source": 'public class P { public static void main(String[] a) { } }'}
FIRST, SECOND = "the first password", "the second password"

cluster = Cluster(gateways=2, token="the-admin-token-of-this-test-run")
cluster.gateways[1].token = ""
admin, tokenless = (gateway.client for gateway in cluster.start().gateways)
owner, other = (admin.with_new_key(name, hosting=True) for name in ("owner", "other"))
stranger, visitor = admin.with_token(""), admin.with_password(FIRST)


def set_password(name: str, password: str = FIRST) -> None:
    owner.ok("PUT", f"/functions/{name}/password", {"password": password})


def deploy(name: str, code: dict[str, Any], **fields: object) -> None:
    owner.ok("PUT", f"/functions/{name}", code | {"access": "public", "access_log": True} | fields)
    set_password(name)


def states(name: str) -> list[str]:
    return [i["state"] for i in owner.ok("GET", f"/functions/{name}/instances").json["instances"]]


def wait_for_access(name: str, *parts: str) -> None:
    wait_for(f"{parts} in the log",
             lambda: [line["text"] for line in log_client.read(owner, name)["lines"]],
             lambda texts: any(all(part in text for part in parts) for text in texts))


class Changes(unittest.TestCase):
    def check_protected(self, name: str) -> None:
        for path in f"/fn/{name}/", f"/functions/{name}":
            for anonymous in stranger, tokenless:
                self.assertEqual(anonymous.retry("POST", path).verdict, (401, "no_password"))
            other.expect(403, "POST", path)
            self.assertEqual(visitor.retry("POST", path).status, 200)

    def test_it_stays_until_it_is_removed(self) -> None:
        deploy("kept", PROGRAM)
        owner.expect(201, "PUT", "/functions/kept", PROGRAM | {"args": ["new"]})
        self.check_protected("kept")
        owner.expect(201, "POST", "/functions/kept/rollback")
        owner.expect(201, "PUT", "/functions/copy", {"function": "kept", "access": "public"})
        cluster.stop()
        cluster.start()
        self.check_protected("kept")
        self.assertEqual(log_client.run_job(owner, "kept")["status"], "ok")
        owner.ok("POST", "/functions/kept")
        wait_for_access("kept", "POST /functions/kept 200", "key=owner")
        subprocess.run([f"{BIN}/jsl-client", "-g", tokenless.url(), "password", "kept", "--delete"],
                       check=True)
        stranger.ok("GET", "/fn/kept/")
        self.assertNotIn("has_password", owner.ok("GET", "/functions/kept").json)
        self.check_protected("copy")

    def test_it_opens_and_reveals_no_function_that_is_not_public(self) -> None:
        deploy("closed", PROGRAM, access="keys")
        closed, missing = (visitor.send("GET", f"/fn/{name}/") for name in ("closed", "missing"))
        self.assertEqual((closed.data, closed.headers.keys()),
                         (missing.data, missing.headers.keys()))
        other.expect(403, "GET", "/fn/closed/")
        wait_for_access("closed", "error=no_key")

    def test_a_refusal_wakes_nothing(self) -> None:
        deploy("asleep", streams.HANDLER, hibernate=True, idle_ms=1000)
        before = wait_for("the sleep", lambda: states("asleep"),
                          lambda now: now in (["sleeping"], ["frozen"]))
        for caller in stranger, admin.with_password(SECOND):
            caller.expect(401, "GET", "/fn/asleep/")
        wait_for_access("asleep", " 401 ")
        self.assertEqual(states("asleep"), before)
        self.assertEqual(visitor.ok("GET", "/fn/asleep/").headers["JSL-Woken"], "true")

    def test_requests_wait_for_the_first_hashes(self) -> None:
        deploy("busy", streams.HANDLER)
        admin.with_password("of one who leaves").connect().begin("GET", "/fn/busy/").close()
        owner.connect().begin("PUT", "/functions/none/password", {"password": FIRST}).close()
        calls = [admin.with_password(password).connect().begin("POST", "/fn/busy/echo", "body")
                 for password in [SECOND, FIRST + "\0", FIRST] * 5]
        responses = [call.finish() for call in calls]
        self.assertEqual([response.status for response in responses], [401, 401, 200] * 5)
        self.assertEqual(responses[-1].text, "body")

    def test_a_new_password_closes_websockets(self) -> None:
        deploy("chat", streams.SERVER)
        with streams.WebSocket(stranger, "/fn/chat/ws") as refused:
            self.assertEqual(refused.response.status, 401)
        with streams.WebSocket(visitor, "/fn/chat/ws") as first, \
                streams.WebSocket(owner, "/fn/chat/ws") as of_owner:
            owner.ok("PUT", "/functions/chat/aliases/prod", {"version": 1})
            self.assertEqual(first.ask(b"hello"), b"hello")
            set_password("chat", SECOND)
            self.assertRaises(ConnectionError, first.ask, b"hello")
            self.assertEqual(of_owner.ask(b"hello"), b"hello")
        visitor.expect(401, "GET", "/fn/chat/")
        admin.with_password(SECOND).ok("GET", "/fn/chat/")
        wait_for_access("chat", "GET /fn/chat/ws 101 7 ")

    def test_only_functions_of_the_owner_may_call(self) -> None:
        def statuses() -> list[str]:
            return [admin.ok("GET", f"/fn/{name}/url?http://target.jsl.internal/").text[:3]
                    for name in ("own", "foreign")]

        owner.ok("PUT", "/functions/target", PROGRAM | {"access": "public", "access_log": True})
        owner.ok("PUT", "/functions/own", CALLER | {"services": ["target"]})
        other.ok("PUT", "/functions/foreign", CALLER | {"services": ["target"]})
        self.assertEqual(statuses(), ["200", "200"])
        set_password("target")
        self.assertEqual(statuses(), ["200", "403"])
        wait_for_access("target", "function=foreign error=forbidden")


with cluster:
    unittest.main()
