#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The password (W31) and the access log (W32) of one function, on each route to it."""

import hashlib
import itertools
import re
import socket
import subprocess
import unicodedata
import unittest
from pathlib import Path
from typing import Any

import log_client
from fixture import BIN, Cluster, Response, wait_for

MIRROR = {"source": Path(__file__).with_name("Mirror.java").read_text(), "handler": "Mirror"}
PASSWORD = "grüne: Äpfel"
STORED_HASH = rb"\xaa\x1a\x31\x01(.{16})(.{32})"  # field 421 of Settings, with scheme 1
LAMBDA = "/2015-03-31/functions/tool/invocations"
OWN_HOSTS = ["tool.fn.test", "prod.tool.fn.test", "tool.test"]
PATHS = ["/fn/tool/", "/fn/tool", "/fn/tool@1/a", "/fn/tool%40prod/", "/functions/tool",
         "/functions/tool@1", LAMBDA]
ROUTES: list[tuple[str, dict[str, str]]] = [(path, {}) for path in PATHS]
ROUTES += [("/", {"Host": host}) for host in OWN_HOSTS]

cluster = Cluster(token="the-admin-token-of-this-test-run")
cluster.gateway.settings = 'functions-domain = "fn.test" trusted-proxies = {"127.0.0.7"}'
admin = cluster.start().gateway.client
owner = admin.with_new_key("owner", hosting=True, domains=["tool.test"])
other = admin.with_new_key("other", hosting=True)
stranger, visitor = admin.with_token(""), admin.with_password(PASSWORD)


def client(*words: str, text: str = "") -> subprocess.CompletedProcess[str]:
    key = cluster.write_secret("key", owner.token)
    return subprocess.run([f"{BIN}/jsl-client", "-g", owner.url(), "--token-file", key, *words],
                          input=text, capture_output=True, encoding="utf-8")


def guess_from(address: str, password: str) -> Response:
    proxy = admin.with_password(password)
    proxy.source = "127.0.0.7"
    return proxy.send("GET", "/fn/tool/", X_Forwarded_For=address)


def setUpModule() -> None:
    owner.ok("PUT", "/functions/tool", MIRROR | {"access": "public", "domains": ["tool.test"]})
    owner.ok("PUT", "/functions/tool/aliases/prod", {"version": 1})
    client("password", "tool", text=f"{PASSWORD}\n").check_returncode()


class Password(unittest.TestCase):
    def test_each_route_needs_it_and_none_passes_it_on(self) -> None:
        wrong = admin.with_password("not the password")
        for path, headers in ROUTES:
            with self.subTest(path=path, **headers):
                refusal = 403 if path == LAMBDA else 401, "no_password"
                self.assertEqual(stranger.send("POST", path, **headers).verdict, refusal)
                self.assertEqual(wrong.send("POST", path, **headers).verdict, refusal)
                other.expect(403, "POST", path, **headers)
                for caller in visitor, owner, admin:
                    response = caller.ok("POST", path, **headers)
                    self.assertNotIn("X-Got-Authorization", response.headers)

    def test_other_keys_have_no_way_around_it(self) -> None:
        for method, path, body in (
                ("POST", "/jobs", {"function": "tool@prod"}),
                ("PUT", "/functions/caller", MIRROR | {"services": ["tool"]})):
            self.assertIn("has a password", other.expect(403, method, path, body)["detail"])
        other.expect(403, "POST", LAMBDA, X_Amz_Invocation_Type="Event")
        other.expect(403, "PUT", "/functions/copy", {"function": "tool"})
        other.expect(403, "DELETE", "/functions/tool/password")
        visitor.expect(401, "DELETE", "/functions/tool/password")

    def test_a_browser_is_asked_only_inside_the_function(self) -> None:
        asked = [headers.get("Host", path) for path, headers in ROUTES
                 if stranger.send("POST", path, **headers).headers["WWW-Authenticate"]
                 == 'Basic realm="tool", charset="UTF-8"']
        self.assertEqual(asked, ["/fn/tool/", "/fn/tool@1/a", "/fn/tool%40prod/", *OWN_HOSTS])

    def test_another_site_can_only_read(self) -> None:
        unsafe: dict[str, dict[str, str]] = {"POST": {}, "PUT": {}, "GET": {"Upgrade": "websocket"}}
        for site in ({"Origin": "http://other.test"}, {"Origin": "null"},
                     {"Sec_Fetch_Site": "same-site"}, {"Sec_Fetch_Site": "cross-site"}):
            visitor.ok("GET", "/", Host="tool.test", **site)
            for method, more in unsafe.items():
                response = visitor.send(method, "/", Host="tool.test", **site, **more)
                self.assertEqual(response.verdict, (403, "cross_site"))
        visitor.ok("POST", "/", Host="tool.test", Origin="http://tool.test")

    def test_guessing_locks_out_only_the_guesser(self) -> None:
        visitor.ok("GET", "/fn/tool/")
        self.assertEqual({guess_from("192.0.2.1", "an old one").status for _ in range(20)}, {401})
        guesses = (guess_from("192.0.2.1", f"guess number {i}") for i in itertools.count())
        _, right = wait_for("the limit", lambda: (next(guesses), guess_from("192.0.2.1", PASSWORD)),
                            lambda both: both[0].status == both[1].status == 429, interval_s=0)
        self.assertEqual(right.verdict, (429, "too_many_guesses"))
        self.assertIn(int(right.headers["Retry-After"]), range(1, 7))
        self.assertEqual(guess_from("192.0.2.2", PASSWORD).status, 200)

    def test_composed_and_decomposed_letters_are_the_same(self) -> None:
        def set_password(password: str) -> None:
            owner.ok("PUT", "/functions/tool/password", {"password": password})

        self.addCleanup(set_password, PASSWORD)
        decomposed, mixed = unicodedata.normalize("NFD", PASSWORD), "gru\u0308ne: Äpfel"
        for stored, sent in (decomposed, PASSWORD), (mixed, mixed), (PASSWORD, decomposed):
            set_password(stored)
            for password, status in ("grüne: Öpfel", 401), (sent, 200), (stored, 200):
                self.assertEqual(guess_from("192.0.2.4", password).status, status, ascii(password))

    def test_a_guess_that_is_not_counted_is_never_right(self) -> None:
        self.addCleanup(owner.ok, "PUT", "/functions/tool/password", {"password": PASSWORD})
        owner.ok("PUT", "/functions/tool/password", {"password": "e\u0301" * 3})
        self.assertEqual(guess_from("192.0.2.5", "e\u0301" * 3).status, 200)
        self.assertEqual(guess_from("192.0.2.5", "ééé").status, 401)  # too short

    def test_bad_input_changes_nothing(self) -> None:
        for value in "Basic", "Basic ====", "Basic !", "Basic bm9jb2xvbg==", "Basic " + "Og" * 900:
            stranger.expect(401, "GET", "/fn/tool/", Authorization=value)
        for bad in "short", "x" * 257, "two\nlines of it", "with a null\0", 12345678, None:
            owner.expect(400, "PUT", "/functions/tool/password", {"password": bad})
        owner.expect(400, "PATCH", "/functions/tool", {"password_hash": None})
        admin.with_new_key("student").expect(403, "PUT", "/functions/x/password",
                                             {"password": PASSWORD})
        self.assertEqual(client("password", "tool").returncode, 2)
        self.assertEqual(client("password", "tool", "argument", text="long enough").returncode, 2)
        visitor.ok("GET", "/fn/tool/")

    def test_only_a_hash_is_stored_and_nothing_is_shown(self) -> None:
        function = owner.ok("GET", "/functions/tool")
        self.assertIs(function.json["has_password"], True)
        self.assertNotIn("password", function.text.replace("has_password", ""))
        backup = admin.ok("GET", "/backup").data
        self.assertNotIn(PASSWORD.encode(), backup)
        (salt, digest), = re.findall(STORED_HASH, backup, re.S)
        self.assertEqual(digest, hashlib.scrypt(PASSWORD.encode(), salt=salt, n=32768, r=8, p=3,
                                                maxmem=64 << 20, dklen=32))
        wait_for("the audit line", lambda: '{"has_password":true}' in cluster.logs())
        self.assertNotIn(PASSWORD, cluster.logs())


class AccessLog(unittest.TestCase):
    def setUp(self) -> None:
        client("update", "tool", "--access-log").check_returncode()
        self.addCleanup(owner.ok, "PATCH", "/functions/tool", {"access_log": None})
        self.cursor = log_client.read(owner, "tool")["next"]

    def lines(self) -> list[Any]:
        page = log_client.read(owner, "tool", f"limit=1000&since={self.cursor}")
        return [line for line in page["lines"] if line["kind"] == "access"]

    def text_of(self, response: Response) -> Any:
        text, = wait_for("the line", lambda: [
            line["text"] for line in self.lines()
            if line["request_id"] == response.headers.get("JSL-Request-Id", "missing")])
        return text

    def test_a_call_has_one_line(self) -> None:
        for path, headers in ROUTES:
            response = owner.ok("POST", path, **headers)
            self.assertRegex(self.text_of(response), rf"^127\.[\d.]+ POST {path} 200 "
                             rf"{len(response.data)} \d+\.\d{{3}}ms key=owner$")
        self.assertRegex(self.text_of(guess_from("192.0.2.3", PASSWORD)), r"^192\.0\.2\.3 .*ms$")
        refusal = stranger.send("GET", "/fn/tool/a%0Ab?secret")
        self.assertRegex(self.text_of(refusal),
                         rf" GET /fn/tool/a%0Ab 401 {len(refusal.data)} \S+ error=no_password$")
        self.assertRegex(self.text_of(admin.send("GET", "/fn/tool@9/")),
                         " 404 .* key=@admin error=not_found$")

    def test_a_path_shows_no_session(self) -> None:
        self.assertIn(" /fn/tool/a=b;jsessionid=;x;y=/c=d 200 ",
                      self.text_of(owner.ok("GET", "/fn/tool/a=b;jsessionid=A1=;x;y=2/c=d")))

    def test_a_path_and_a_method_stay_short_text(self) -> None:
        with socket.create_connection((cluster.host, cluster.gateway.http_port)) as raw:
            raw.sendall(b"M" * 100 + b" /\xc2\x9b<b>" + b"\xff" * 2000
                        + b" HTTP/1.1\r\nHost: tool.test\r\n\r\n")
            self.assertEqual(raw.recv(12), b"HTTP/1.1 401")
        line, = wait_for("the line", self.lines)
        self.assertRegex(line["text"], r" M{64}\.\.\. /%c2%9b<b>(%ff){338}\.\.\. 401 ")

    def test_it_can_be_turned_off(self) -> None:
        self.assertNotIn("access_log", owner.ok("PATCH", "/functions/tool",
                                                {"access_log": None}).json)
        owner.ok("GET", "/fn/tool/unlogged")
        self.assertIs(owner.ok("PUT", "/functions/tool", {"access_log": True}).json["access_log"],
                      True)
        self.text_of(owner.ok("GET", "/fn/tool/logged"))
        self.assertEqual(len(self.lines()), 1)

    def test_only_refusals_are_limited(self) -> None:
        def tally() -> tuple[int, int, int]:
            texts = [line["text"] for line in self.lines()]
            return (sum("/served 200" in text for text in texts),
                    sum("/refused 401" in text for text in texts),
                    sum(int(text.split()[-1]) for text in texts if "not logged" in text))

        for call in [stranger.connect().begin("GET", "/fn/tool/refused") for _ in range(200)]:
            self.assertEqual(call.finish().status, 401)
        for _ in range(50):
            owner.ok("GET", "/fn/tool/served")
        served, _, omitted = wait_for("all calls", tally, lambda counts: sum(counts) == 250)
        self.assertEqual(served, 50)
        self.assertGreater(omitted, 0)


with cluster:
    unittest.main()
