#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""Calls Probe.java through a gateway that requires a token (LOCKED) and an open one (OPEN)."""

import base64
import re
import unittest
from pathlib import Path
from typing import Any
from urllib.parse import quote

from callers import (LOCKED, OPEN, PROGRAM, SANDBOX, TOKEN, access, api, begin, cluster, keys, raw,
                     seen, send, start_locked_cluster)
from fixture import Client, Connection, Response, wait_for


def setting(*headers: str) -> str:
    return "&".join("set=" + quote(header, safe="") for header in headers)


def hold(n: int, who: str | None, at: str = LOCKED) -> list[Connection]:
    """Returns connections whose calls wait in the handler. The other gateway watches."""
    connections = [begin("POST", "/fn/probe?wait", who, at=at) for _ in range(n)]
    wait_for("the calls", lambda: control("waiting", at).text == str(n))
    return connections


def control(order: str, beside: str = LOCKED) -> Response:
    return send("GET", f"/fn/probe?{order}", "admin", at=OPEN if beside == LOCKED else LOCKED)


def setUpModule() -> None:
    keys["owner"] = api("PUT", "/keys/owner", body={"hosting": True, "calls": 2})["secret"]
    keys["other"] = api("PUT", "/keys/other", body={"calls": 3})["secret"]
    source = Path(__file__).with_name("Probe.java").read_text()
    api("PUT", "/functions/probe", "owner",
        {"source": source, "concurrency": 16, "max_instances": 1})
    api("PUT", "/functions/Program", "owner", {"source": PROGRAM})


class Case(unittest.TestCase):
    ACCESS = "keys"

    def setUp(self) -> None:
        access(self.ACCESS)


class Calls(Case):
    def test_the_handler_sees_the_request(self) -> None:
        for path, target in [("", "/"), ("/", "/"),
                             ("@1/a%2Fb/../c?x=%20+&y", "/a%2Fb/../c?x=%20+&y"),
                             ("%401?", "/?")]:
            answer = send("PATCH", "/fn/probe" + path, "other", "body")
            self.assertRegex(answer.text, f"(?s)^PATCH {re.escape(target)}\n.*\n\nbody$")
        answer = send("POST", "/functions/probe?q", "other", "body")
        self.assertRegex(answer.text, "(?s)^POST /\\?q\n.*\n\nbody$")
        self.assertEqual(send("POST", "/functions/probe", "other", JSL_Wall_Ms="1").verdict,
                         (400, "bad_request"))

    def test_the_gateway_sets_its_own_headers(self) -> None:
        answer = send("PUT", "/fn/probe/a", "other", iter([b"ab", b"c"]), X_Own="kept",
                      JSL_Key="owner",
                      JSL_Request_Id="1", X_Forwarded_For="10.0.0.1", X_Forwarded_Port="1",
                      TE="trailers",
                      Forwarded="for=a", Connection="X-Hop, close", X_Hop="1", Cookie="a=b",
                      Proxy_Authorization="a")
        headers = seen(answer)
        self.assertRegex(headers.pop("x-forwarded-for"), r"^127(\.\d+){3}$")
        self.assertEqual(headers, {
            "host": LOCKED, "x-forwarded-host": LOCKED, "x-forwarded-proto": "http",
            "x-forwarded-port": LOCKED.rpartition(":")[2],
            "x-own": "kept",
            "x-forwarded-prefix": "/fn/probe", "jsl-key": "other", "content-length": "3",
            "jsl-request-id": answer.headers["JSL-Request-Id"], "accept-encoding": "identity"})
        self.assertNotIn("jsl-key", seen(send("GET", "/fn/probe", "admin", JSL_Key="owner")))

    def test_the_client_gets_the_facts(self) -> None:
        first, second = (send("GET", "/fn/probe?status=418", "other") for _ in range(2))
        self.assertEqual((second.verdict, second.headers["JSL-Version"],
                          second.headers["JSL-Cold"]),
                         ((418, None), "1", "false"))
        self.assertRegex(second.headers["JSL-Request-Id"], "^[0-9a-f]{32}$")
        self.assertNotEqual(first.headers["JSL-Request-Id"], second.headers["JSL-Request-Id"])
        self.assertRegex(second.headers["Server-Timing"],
                         r"^queue;dur=\d+\.\d{3}, start;dur=0\.000, run;dur=\d+\.\d{3}$")
        self.assertEqual(len(send("GET", f"/fn/probe?size={6 << 20}", "other").text), 6 << 20)

    def test_answers_without_a_body_keep_the_connection_in_step(self) -> None:
        rest = f" HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {TOKEN}\r\n"
        lie = setting("Content-Length: 7", "Transfer-Encoding: chunked", "Connection: close")
        lines = [f"HEAD /fn/probe?{lie}", "HEAD /fn/probe", f"GET /fn/probe?status=204&{lie}",
                 "GET /fn/probe?status=304", "GET /fn/probe?status=205",
                 f"GET /fn/probe?size=2&{lie}"]
        *heads, body = raw("\r\n".join(line + rest for line in lines) +
                           "Connection: close\r\n\r\n").split("\r\n\r\n")
        self.assertEqual([(head[:12], re.findall("(?i)content-length: (.*)\r", head))
                          for head in heads],
                         [("HTTP/1.1 200", ["7"]), ("HTTP/1.1 200", []), ("HTTP/1.1 204", []),
                          ("HTTP/1.1 304", []), ("HTTP/1.1 205", ["0"]), ("HTTP/1.1 200", ["2"])])
        self.assertEqual(body, "xx")

    def test_an_invalid_answer_gets_502(self) -> None:
        for order in "status=101", "status=600", setting("X: b\r\nInjected: 1"), setting("X A: b"):
            answer = send("GET", f"/fn/probe?{order}", "other")
            self.assertEqual((answer.verdict, answer.headers["Injected"]), ((502, "failed"), None),
                             order)
        self.assertEqual(send("GET", "/fn/probe?status=502&" + setting("JSL-Error: lost"),
                              "other").verdict,
                         (502, None))

    def test_only_the_owner_sees_a_failure(self) -> None:
        access("public")
        access("public", "Program")
        for who, tells in [("owner", True), ("admin", True), ("other", False), (None, False)]:
            for path in ["/fn/probe?throw=top+secret", "/fn/Program/a"]:
                answer = send("POST", path, who, "throw")
                self.assertEqual((answer.verdict, answer.json["cause"],
                                  "top secret" in answer.text),
                                 ((502, "failed"), "exception", tells), (who, path))
                self.assertEqual(answer.json["request_id"], answer.headers["JSL-Request-Id"])

    def test_a_program_gets_the_body(self) -> None:
        answer = send("PUT", "/fn/Program@1/any?thing", "other", "input")
        self.assertEqual((answer.text, answer.headers["JSL-Version"], answer.headers["JSL-Cold"],
                          answer.headers["Content-Security-Policy"]),
                         ("input", "1", "true", SANDBOX))


class Access(Case):
    def test_each_caller_gets_what_the_function_allows(self) -> None:
        for value, statuses in [("owner", [200, 200, 403, 401]), ("keys", [200, 200, 200, 401]),
                                ("public", [200, 200, 200, 200])]:
            access(value)
            for path in "/fn/probe", "/functions/probe":
                self.assertEqual([send("POST", path, who).status
                                  for who in ("admin", "owner", "other", None)],
                                 statuses, (value, path))
            self.assertEqual(send("GET", "/fn/probe", at=OPEN).status, 200)
            self.assertEqual(send("GET", "/fn/probe",
                                  Authorization="Bearer jsl_" + "a" * 43).verdict,
                             (401, "no_key"))

    def test_a_stranger_cannot_tell_which_names_exist(self) -> None:
        access("keys", "Program")
        rows = [{"Accept": "*/*"}, {"Origin": "https://evil.test"}, {"Content_Length": "99999999"}]
        for route in "/fn/", "/functions/":
            for headers in rows:
                answers = [send("POST", route + name, **headers)
                           for name in ("probe", "probe@2", "probe@x", "Program", "missing")]
                self.assertEqual(len({(a.verdict, a.text, tuple(a.headers)) for a in answers}), 1)
        for path in "/fn/missing", "/fn/probe@2", "/fn/probe@x":
            self.assertEqual(send("GET", path, "other").verdict, (404, "not_found"))
        for path in "/fn/a%20b", "/fn/probe@0", "/fn/" + "a" * 200:
            self.assertEqual(send("GET", path, "other").verdict, (400, "bad_request"))

    def test_no_handler_sees_a_secret(self) -> None:
        access("public")
        for secret in TOKEN, keys["other"]:
            basic = "Basic " + base64.b64encode(f"me:{secret}".encode()).decode()
            for value in f"Bearer {secret}", f"bearer  {secret}", secret, basic:
                answer = send("GET", "/", Host="probe.fn.test", Authorization=value,
                              X_Api_Key=secret,
                              Cookie=f"a=b; key={secret}; c=d", Referer=f"http://a/?{secret}x")
                self.assertEqual({"authorization", "x-api-key", "cookie",
                                  "referer"} & set(seen(answer)), set())
            self.assertNotIn(secret.lower(), raw(
                f"GET /fn/probe HTTP/1.0\r\nAuthorization: a\r\nAuthorization: Bearer {secret}\r\n"
                f"X-{secret}: 1\r\n\r\n").lower())

    def test_another_authorization_reaches_only_a_public_function(self) -> None:
        self.assertNotIn("authorization",
                         seen(send("GET", "/fn/probe", at=OPEN, Authorization="Basic YTpi")))
        access("public")
        for value in "Basic YTpi", "Bearer " + TOKEN[:-1]:
            self.assertEqual(seen(send("GET", "/fn/probe", Authorization=value))["authorization"],
                             value)

    def test_one_connection_may_have_several_keys(self) -> None:
        keys["brief"] = api("PUT", "/keys/brief")["secret"]
        connection = Client(LOCKED).connect()
        for who in "other", "other", "brief", "owner", "brief", "admin":
            connection.request("GET", "/fn/probe", headers={"Authorization": f"Bearer {keys[who]}"})
            self.assertEqual(re.findall("jsl-key: (.*)", connection.getresponse().read().decode()),
                             [who] * (who != "admin"))
        held, = hold(1, "brief")
        api("DELETE", "/keys/brief")
        self.assertEqual(held.finish().verdict, (401, "no_key"))
        control("release=1")
        connection.request("GET", "/fn/probe", headers={"Authorization": f"Bearer {keys['brief']}"})
        self.assertIn(connection.finish().status, (401, 503))


class Bounds(Case):
    ACCESS = "public"

    def refusal(self, who: str | None) -> Response:
        """The body never comes, so the answer must not wait for it."""
        return send("POST", "/fn/probe", who, Content_Length="10")

    def release(self, connections: list[Connection]) -> None:
        control(f"release={len(connections)}")
        self.assertEqual({c.finish().status for c in connections}, {200})

    def test_a_key_has_its_number_of_calls(self) -> None:
        held = hold(3, "other")
        answer = self.refusal("other")
        self.assertEqual((answer.verdict, answer.headers["RateLimit"],
                          answer.headers["Retry-After"]),
                         ((429, "quota"), '"calls";r=0;t=1', "1"))
        self.assertEqual(send("GET", "/fn/probe").status, 200)
        self.assertEqual(send("GET", "/jobs", "other").status, 200)
        self.release(held)

    def test_calls_without_a_key_count_for_the_owner(self) -> None:
        held = hold(2, None)
        self.assertEqual([self.refusal(who).status for who in (None, "owner")], [429, 429])
        self.assertEqual(send("GET", "/fn/probe", "other").status, 200)
        keys["owner"] = api("POST", "/keys/owner/secret")["secret"]
        self.release(held)

    def test_calls_get_half_of_the_connections(self) -> None:
        held = hold(12, "admin")
        self.assertEqual([self.refusal(who).verdict for who in ("admin", "other")],
                         [(503, "full")] * 2)
        self.assertEqual(send("GET", "/jobs", "other").status, 200)
        self.release(held)

    def test_a_client_that_leaves_frees_its_place(self) -> None:
        for connection in hold(3, "other"):
            connection.close()
        wait_for("a free place", lambda: send("GET", "/fn/probe", "other").status == 200)
        control("release=3")
        wait_for("their ends", lambda: control("waiting").text == "0")

    def test_a_large_body_is_refused_before_it_comes(self) -> None:
        answer = send("POST", "/fn/probe", Content_Length=str((1 << 20) + 1))
        self.assertEqual((answer.verdict, "body-kb" in answer.text), ((413, "too_large"), True))
        self.assertTrue(send("POST", "/fn/probe", None,
                             "x" * (1 << 20)).text.endswith("x" * (1 << 20)))


class Browsers(Case):
    HEADERS = setting("Content-Type: text/html", "X-Own: 1", "ETag: 2", "Clear-Site-Data: *",
                      "Refresh: 0",
                      "Service-Worker-Allowed: /", "Content-Security-Policy: default-src *",
                      "JSL-Version: 9",
                      "X-Accel-Redirect: /keys",
                      "Set-Cookie: a=b; doMain = fn.test; Path=/;Domain=test")

    def test_the_gateway_s_host_passes_a_list_of_headers(self) -> None:
        headers = send("GET", f"/fn/probe?{self.HEADERS}", "other").headers
        self.assertEqual(sorted(name.lower() for name in headers), [
            "content-length", "content-security-policy", "content-type", "date", "etag", "jsl-cold",
            "jsl-request-id", "jsl-version", "keep-alive", "server-timing", "vary",
            "x-content-type-options", "x-own"])
        self.assertEqual((headers["Content-Security-Policy"], headers["JSL-Version"]),
                         (SANDBOX, "1"))

    def test_a_function_s_host_passes_all_but_the_domain_of_cookies(self) -> None:
        answer = send("GET", f"/?{self.HEADERS}", "other", Host="probe.fn.test", Cookie="c=d")
        self.assertEqual([answer.headers.get_all(name) for name in (
            "Set-Cookie", "Content-Security-Policy", "Refresh", "JSL-Version", "X-Accel-Redirect",
            "X-Content-Type-Options")],
                         [["a=b; Path=/"], ["default-src *"], ["0"], ["1"], None, None])
        self.assertEqual((seen(answer)["cookie"], seen(answer)["x-forwarded-prefix"]), ("c=d", ""))

    def test_a_function_s_host_has_no_route_of_the_gateway(self) -> None:
        for host in "probe.fn.test", "PROBE.Fn.Test.:81":
            for path in "/keys", "/", "/fn/Program", "/metrics":
                self.assertTrue(send("GET", path, "admin",
                                     Host=host).text.startswith(f"GET {path}\n"))
        for name in "missing", "a.probe", "", "Program", "probe@1":
            answer = send("GET", "/keys", "admin", Host=name + ".fn.test")
            self.assertEqual(answer.verdict, (404, "not_found"), name)
        for host in "probe.fn.test.evil.test", "probefn.test":
            self.assertEqual(send("GET", "/fn/probe", "admin", Host=host).status, 403)
        self.assertEqual([(f["path"], f["host"]) for f in (api("GET", "/functions/" + name, "other")
                                                           for name in ("probe", "Program"))],
                         [("/fn/probe/", "probe.fn.test"), ("/fn/Program/", None)])

    def test_other_sites_call_only_public_functions(self) -> None:
        rows = [({"Origin": "https://evil.test"}, 403), ({"Origin": "null"}, 403),
                ({"Sec_Fetch_Site": "cross-site"}, 403), ({"Sec_Fetch_Site": "same-site"}, 403),
                ({"Sec_Fetch_Site": "none"}, 200), ({"Sec_Fetch_Site": "same-origin"}, 200),
                ({"Sec_Fetch_Site": "cross-site", "Origin": "https://app.test"}, 200)]
        for value in "keys", "public":
            access(value)
            for headers, status in rows:
                for path, host in ("/fn/probe", OPEN), ("/", "probe.fn.test"):
                    self.assertEqual(send("GET", path, at=OPEN, Host=host, **headers).status,
                                     status if value == "keys" else 200, (value, headers, host))

    def test_another_site_is_never_an_administrator(self) -> None:
        access("public")
        self.assertIn("trace", send("GET", "/fn/probe?throw", at=OPEN).json)
        self.assertNotIn("trace",
                         send("GET", "/fn/probe?throw", at=OPEN, Origin="https://evil.test").json)

    def test_the_gateway_answers_cors_only_for_its_origins(self) -> None:
        access("public")
        path = "/fn/probe?" + setting("Access-Control-Allow-Origin: *")
        rows = [("https://app.test", 204, "https://app.test"), ("https://a.test", 200, "*")]
        for origin, status, allowed in rows:
            answer = send("OPTIONS", path, Origin=origin, Access_Control_Request_Method="PATCH")
            self.assertEqual((answer.status, answer.headers["Access-Control-Allow-Methods"]),
                             (status, "PATCH" if status == 204 else None))
            self.assertEqual(send("PATCH", path,
                                  Origin=origin).headers.get_all("Access-Control-Allow-Origin"),
                             [allowed])


class LogsAndCounts(Case):
    def test_a_reader_gets_each_line_once(self) -> None:
        cursor = api("GET", "/functions/probe/logs?limit=1", "owner")["next"]
        texts = ['<b>"\x1b[2Jü', "second", "third"]
        ids = [send("GET", "/fn/probe?print=" + quote(text), "other").headers["JSL-Request-Id"]
               for text in texts]
        lines: list[Any] = []

        def follow() -> bool:
            nonlocal cursor
            page = send("GET", f"/functions/probe/logs?limit=2&since={cursor}", "owner",
                        at=(OPEN, LOCKED)[len(lines) % 2]).json
            self.assertLessEqual(len(page["lines"]), 2)
            cursor = page["next"]
            lines.extend(line for line in page["lines"] if line["kind"] == "stdout")
            return len(lines) >= 3
        wait_for("the lines", follow)
        follow()
        self.assertEqual([(line["text"], line["request_id"], line["version"], line["worker"])
                          for line in lines],
                         [(text, id, 1, 1) for text, id in zip(texts, ids)])
        self.assertEqual(api("GET", "/functions/probe@1/logs?limit=1")["lines"], lines[-1:])
        self.assertEqual(api("GET", "/functions/probe/logs?since=")["lines"][0]["kind"], "start")
        self.assertEqual(api("GET", "/functions/Program/logs")["lines"], [])

    def test_logs_are_for_the_owner(self) -> None:
        access("public")
        for who, path, status in [("other", "probe/logs", 403), (None, "probe/logs", 401),
                                  ("owner", "missing/logs", 404),
                                  ("owner", "probe/logs?since=x", 400),
                                  ("owner", "probe/logs?limit=1001", 400)]:
            self.assertEqual(send("GET", "/functions/" + path, who).status, status, path)

    def test_calls_are_counted(self) -> None:
        def counts(name: str) -> tuple[int, int, int, int]:
            c = api("GET", "/functions/" + name, "owner")["counts"]
            return c["calls"], c["errors"], c["cold_starts"], c["instances"]
        send("GET", "/fn/probe", "other")
        calls, errors, cold, _ = counts("probe")
        for query in "", "status=404", "status=500", "throw":
            send("GET", "/fn/probe?" + query, "other")
        self.assertEqual(counts("probe"), (calls + 4, errors + 2, cold, 1))
        metrics = send("GET", "/metrics", "admin").text
        for name, n in [("calls_total", calls + 4), ("errors_total", errors + 2), ("instances", 1),
                        ("call_seconds_count", calls + 4), ("cold_starts_total", cold)]:
            self.assertIn(f'\njsl_function_{name}{{function="probe"}} {n}\n', metrics)
        self.assertNotIn("counts", api("GET", "/functions/probe", "other"))

        api("PUT", "/functions/copy", "owner", {"function": "Program"})
        send("POST", "/functions/copy", "other", "a")
        self.assertEqual(counts("copy"), (1, 0, 1, 0))
        api("DELETE", "/functions/copy")
        self.assertNotIn('"copy"', send("GET", "/metrics", "admin").text)


class Stopping(Case):
    """This comes last, because it ends a gateway."""

    def test_a_stopping_gateway_finishes_its_calls(self) -> None:
        held, = hold(1, "admin", OPEN)
        idle = Client(OPEN).connect()

        def refuses() -> bool:
            return idle.begin("GET", "/healthz").receive().status == 503
        self.assertFalse(refuses())
        cluster.gateway.process.terminate()
        wait_for("the stop", refuses)
        control("release=1", OPEN)
        answer = held.finish()
        self.assertEqual((answer.status, answer.headers["Connection"]), (200, "close"))
        idle.close()
        cluster.gateway.wait_for_exit()


with start_locked_cluster():
    unittest.main()
