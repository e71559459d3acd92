#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""Sends requests of Lambda's API as AWS's clients do. aws_clients.py uses the real ones."""

import base64
import unittest
from pathlib import Path
from typing import Any
from urllib.parse import quote

from callers import (OPEN, PROGRAM, SANDBOX, TOKEN, access, api, begin, keys, raw, seen,
                     start_locked_cluster)
from fixture import Connection, Response, wait_for

BASE = "/2015-03-31/functions"
ARN = "arn:aws:lambda:us-east-1:000000000000:function:"
SIGNATURE = "AWS4-HMAC-SHA256 Credential=id/20260101/us-east-1/lambda/aws4_request, Signature=0"


def start(method: str, path: str, who: str | None, body: Any = None,
          **headers: str) -> Connection:
    if who is not None:
        headers["X-Amz-Security-Token"] = keys[who]
    return begin(method, path, None, body, Authorization=SIGNATURE, **headers)


def aws(*args: Any, **headers: str) -> Response:
    """A busy machine can lose its leader at any time."""
    return wait_for("a leader", lambda: start(*args, **headers).finish(),
                    lambda response: response.status != 503)


def path_of(name: str) -> str:
    return f"{BASE}/{quote(name, safe='')}"


def invoke(payload: Any = None, who: str | None = "owner", name: str = "orders", query: str = "",
           **headers: str) -> Response:
    return aws("POST", f"{path_of(name)}/invocations{query}", who, payload, **headers)


def error(answer: Response) -> tuple[int, str | None]:
    return answer.status, answer.headers["x-amzn-ErrorType"]


def failure(answer: Response) -> Any:
    assert (answer.status, answer.headers["X-Amz-Function-Error"]) == (200, "Unhandled"), answer
    return answer.json


def tail(answer: Response) -> str:
    return base64.b64decode(answer.headers["X-Amz-Log-Result"], validate=True).decode()


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


INVALID = 400, "InvalidParameterValueException"
UNRECOGNIZED = 403, "UnrecognizedClientException"
DENIED = 403, "AccessDeniedException"
NOT_FOUND = 404, "ResourceNotFoundException"


def setUpModule() -> None:
    keys.update(unknown="jsl_" + "a" * 43, foreign="IQoJb3JpZ2luX2Vj")
    keys["owner"] = api("PUT", "/keys/owner", body={"hosting": True})["secret"]
    keys["other"] = api("PUT", "/keys/other", body={"calls": 1})["secret"]
    source = Path(__file__).with_name("Orders.java").read_text()
    api("PUT", "/functions/orders", "owner", {"source": source, "concurrency": 4})
    api("PUT", "/functions/program", "owner", {"source": PROGRAM})
    api("PUT", "/functions/program", "owner",
        {"function": "program", "limits": {"wall_ms": 59001, "memory_mb": 200}})


class Case(unittest.TestCase):
    def setUp(self) -> None:
        access("keys", "orders")


class Calls(Case):
    def test_a_handler_gets_the_payload_and_no_header_of_the_client(self) -> None:
        context = encoded('{"custom":{"a":"b"}}')
        answer = invoke("é".encode(), X_Amz_Client_Context=context, X_Own="1", JSL_Invoke="0")
        got = seen(answer)
        self.assertRegex(answer.text, "(?s)^POST /\n.*\n\né$")
        self.assertEqual({k: v for k, v in got.items() if not k.startswith(("x-forw", "host"))},
                         {"content-type": "application/json", "content-length": "2",
                          "jsl-invoke": "1", "jsl-key": "owner", "x-amz-client-context": context,
                          "jsl-request-id": answer.headers["x-amzn-RequestId"]})
        for name, value in [("Content-Security-Policy", SANDBOX), ("X-Amz-Log-Result", None),
                            ("X-Amz-Function-Error", None), ("JSL-Version", "1")]:
            self.assertEqual(answer.headers[name], value)
        self.assertTrue(invoke().text.endswith("\n\n{}"))
        self.assertNotIn("jsl-invoke",
                         seen(begin("POST", "/fn/orders", "owner", JSL_Invoke="1").finish()))

    def test_a_handler_gets_the_tenant(self) -> None:
        for response in (invoke(X_Amz_Tenant_Id="blue"),
                         invoke(X_Amz_Tenant_Id="blue", X_Amz_Client_Context=encoded("{}"))):
            self.assertEqual(seen(response).get("x-amz-tenant-id"), "blue")

    def test_each_spelling_names_its_version(self) -> None:
        for name, query, version in [("orders", "", "$LATEST"), ("orders:1", "", "1"),
                                     ("orders", "?Qualifier=%24LATEST", "$LATEST"),
                                     ("123456789012:function:orders", "?Qualifier=1", "1"),
                                     (ARN + "orders:1", "?Qualifier=1", "1")]:
            answer = invoke(name=name, query=query)
            self.assertEqual((answer.status, answer.headers["X-Amz-Executed-Version"]),
                             (200, version))
        for name, query, expected in [("none", "", NOT_FOUND), ("orders:2", "", NOT_FOUND),
                                      ("orders:prod", "", NOT_FOUND), ("a/b", "", INVALID),
                                      ("orders\0", "", INVALID), ("orders", "?a=1", INVALID),
                                      ("orders:1", "?Qualifier=2", INVALID)]:
            self.assertEqual(error(invoke(name=name, query=query)), expected, (name, query))

    def test_bad_headers_are_refused(self) -> None:
        self.assertEqual(error(invoke(X_Amz_Invocation_Type="Later")), INVALID)
        self.assertEqual(error(invoke(X_Amz_Log_Type="All")), INVALID)
        self.assertEqual(error(invoke("a", Content_Encoding="gzip")),
                         (415, "UnsupportedMediaTypeException"))
        for context in "", "{}", encoded("[]"), encoded("{"), encoded("{" + " " * 2700 + "}"):
            self.assertEqual(error(invoke(X_Amz_Client_Context=context)),
                             (400, "InvalidRequestContentException"))

    def test_only_the_owner_sees_a_trace_or_a_log(self) -> None:
        for name, payload, kind, frame in [
                ("orders", "throw top secret", "IllegalStateException", "Orders.handle(Orders"),
                ("program", "throw", "Error", "P.main(P.java:3)")]:
            answer = invoke(payload, name=name, X_Amz_Log_Type="Tail")
            got = failure(answer)
            self.assertEqual((got["errorMessage"], got["errorType"], len(got["stackTrace"])),
                             ("top secret", "java.lang." + kind, 1))
            self.assertIn(frame, got["stackTrace"][0])
            self.assertIn(frame, tail(answer))
            answer = invoke(payload, "other", name, X_Amz_Log_Type="Tail")
            self.assertEqual(failure(answer), {
                "errorType": "jsl.exception",
                "errorMessage": f"RequestId: {answer.headers['x-amzn-RequestId']} Error: "
                                "the function ended with the status exception"})
            self.assertNotIn("X-Amz-Log-Result", answer.headers)

    def test_the_tail_has_the_last_bytes_of_this_call(self) -> None:
        invoke("print earlier")
        answer = invoke("print one\ntwo", X_Amz_Log_Type="Tail")
        id = answer.headers["x-amzn-RequestId"]
        self.assertRegex(tail(answer), f"^START RequestId: {id} Version: \\$LATEST\none\ntwo\n"
                         f"END RequestId: {id}\nREPORT RequestId: {id}\tDuration: [0-9.]+ ms\t\n$")
        text = tail(invoke(("print " + "€€€\n" * 2000).encode(), X_Amz_Log_Type="Tail"))
        self.assertIn(len(text.encode()), range(4094, 4097))

    def test_a_failure_has_the_status_200_and_counts_as_an_error(self) -> None:
        def errors() -> Any:
            return api("GET", "/functions/orders")["counts"]["errors"]
        before = errors()
        for status, mark in (302, None), (404, "Handled"), (503, "Handled"):
            answer = invoke(f"status {status}")
            self.assertEqual((answer.status, answer.headers["X-Amz-Function-Error"]), (200, mark))
        self.assertEqual(failure(invoke("exit"))["errorType"], "Runtime.ExitError")
        self.assertEqual(errors(), before + 2)

    def test_a_program_gets_the_payload(self) -> None:
        answer = invoke("no JSON", "other", "program:1")
        self.assertEqual((answer.text, answer.headers["JSL-Version"]), ("no JSON", "1"))

    def test_all_attempts_of_an_event_store_one_job(self) -> None:
        first, second = (invoke("later", "other", X_Amz_Invocation_Type="Event",
                                amz_sdk_invocation_id="7") for _ in range(2))
        path = "/jobs/" + first.headers["x-amzn-RequestId"]
        for answer in first, second:
            self.assertEqual((answer.status, answer.text, answer.headers["Location"]),
                             (202, "", path))
        wait_for("the job", lambda: api("GET", path, "other")["ended"] is not None)
        self.assertTrue(api("GET", path, "other")["result"].endswith("\n\nlater"))
        self.assertEqual([api("GET", path, "other")[name] for name in ("retries", "retried")],
                         [2, 0])


class Access(Case):
    def test_each_type_checks_the_caller(self) -> None:
        ok = 204, None
        for mode, other, stranger in [("owner", DENIED, UNRECOGNIZED), ("keys", ok, UNRECOGNIZED),
                                      ("public", ok, ok)]:
            access(mode, "orders")
            for who, expected in [("admin", ok), ("owner", ok), ("other", other), (None, stranger),
                                  ("foreign", stranger), ("unknown", UNRECOGNIZED)]:
                for kind in ["DryRun"] + ([] if expected == ok else ["Event", "RequestResponse"]):
                    self.assertEqual(error(invoke("exit", who, X_Amz_Invocation_Type=kind)),
                                     expected, (mode, who, kind))
        self.assertNotIn("X-Amz-Log-Result", invoke("print a", None, X_Amz_Log_Type="Tail").headers)
        self.assertNotIn("secret", invoke("throw secret", None).text)
        self.assertEqual(error(invoke(who=None, X_Amz_Invocation_Type="Event")), DENIED)

    def test_a_stranger_cannot_tell_which_names_exist(self) -> None:
        self.assertEqual(invoke(who=None).text, invoke(who=None, name="none").text)
        self.assertIn("AWS_SESSION_TOKEN", invoke(who=None).json["message"])
        for path in BASE, BASE + "/orders", BASE + "/none/versions":
            self.assertEqual(error(aws("GET", path, "foreign")), UNRECOGNIZED)

    def test_the_session_token_counts_only_here_and_only_once(self) -> None:
        self.assertEqual(aws("GET", "/functions", "admin").status, 401)
        self.assertEqual(begin("GET", BASE, "other").finish().status, 200)
        line = f"X-Amz-Security-Token: {TOKEN}\r\n"
        self.assertIn(" 403 ", raw(f"GET {BASE} HTTP/1.0\r\n{line}{line}\r\n"))

    def test_without_tokens_any_credentials_work_except_for_other_sites(self) -> None:
        self.assertEqual(invoke(who="foreign", at=OPEN).status, 200)
        self.assertEqual(error(invoke(who=None, at=OPEN, Sec_Fetch_Site="cross-site")), DENIED)
        self.assertEqual(error(aws("GET", BASE, None, at=OPEN, Origin="https://a.test")), DENIED)


class Bounds(Case):
    def test_a_key_has_its_number_of_calls(self) -> None:
        held = start("POST", BASE + "/orders/invocations", "other", "wait")
        wait_for("the call", lambda: invoke("waiting").text == "1")
        answer = invoke(who="other")
        invoke("release 1")
        self.assertEqual(held.finish().status, 200)
        self.assertEqual(error(answer), (429, "TooManyRequestsException"))
        self.assertEqual((answer.headers["Retry-After"], answer.json["Reason"]),
                         ("1", "ConcurrentInvocationLimitExceeded"))

    def test_a_large_body_is_refused_before_it_comes(self) -> None:
        self.assertEqual(error(invoke(Content_Length="2000000")), (413, "RequestTooLargeException"))

    def test_an_answer_without_room_invites_no_second_run(self) -> None:
        # This needs all calls of a key, and the owner keeps some for its other function.
        keys["slow"] = api("PUT", "/keys/slow", body={})["secret"]
        for _ in range(12):
            connection = start("POST", BASE + "/orders/invocations", "slow", "size 6200000")
            self.addCleanup(connection.close)
            unread = connection.getresponse()
            self.assertEqual(unread.status, 200)
            if "X-Amz-Function-Error" in unread.headers:
                break
        self.assertIn(b'"errorType":"jsl.full"', unread.read(1000))


class Descriptions(Case):
    def names(self, path: str, field: str) -> list[str]:
        """Reads pages of one entry."""
        names, marker = [], ""
        while True:
            page = aws("GET", f"{path}MaxItems=1{marker}", "other").json
            names += [entry["FunctionArn"].removeprefix(ARN) for entry in page[field]]
            if "NextMarker" not in page:
                return names
            marker = "&Marker=" + quote(page["NextMarker"])

    def test_lists_have_pages(self) -> None:
        versions = ["program:$LATEST", "program:1", "program:2"]
        self.assertEqual(self.names(BASE + "/?", "Functions"), ["orders", "program"])
        self.assertEqual(self.names(BASE + "?FunctionVersion=ALL&", "Functions"),
                         ["orders:$LATEST", "orders:1", *versions])
        self.assertEqual(self.names(BASE + "/program/versions?", "Versions"), versions)
        self.assertEqual(aws("GET", BASE + "?MasterRegion=ALL", "other").json, {"Functions": []})
        for query in "MaxItems=0", "Marker=%20", "FunctionVersion=1", "Region=ALL":
            self.assertEqual(error(aws("GET", f"{BASE}?{query}", "other")), INVALID)

    def test_a_configuration_describes_its_version(self) -> None:
        got = aws("GET", path_of(ARN + "program") + "/configuration", "owner").json
        self.assertEqual(aws("GET", BASE + "/program", "owner").json, {"Configuration": got})
        self.assertEqual([got[k] for k in ("Version", "RevisionId", "Timeout", "MemorySize")],
                         ["$LATEST", "2", 60, 200])
        self.assertRegex(got["Runtime"], r"^java\d\d$")
        self.assertRegex(got["LastModified"], r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}\+0000$")
        got = aws("GET", BASE + "/program/configuration?Qualifier=1", "owner").json
        self.assertEqual((got["FunctionArn"], got["RevisionId"]), (ARN + "program:1", "1"))
        for path in "/none", "/program:3", "/none/versions":
            self.assertEqual(error(aws("GET", BASE + path, "owner")), NOT_FOUND)

    def test_only_the_owner_sees_the_handler(self) -> None:
        for path in "", "/orders", "/orders/configuration", "/orders/versions":
            self.assertIn('"Handler":"Orders"', aws("GET", BASE + path, "owner").text)
            self.assertNotRegex(aws("GET", BASE + path, "other").text, "Orders|Timeout|CodeS")

    def test_other_operations_name_the_client(self) -> None:
        for method, path in [("POST", BASE), ("DELETE", BASE + "/orders"),
                             ("GET", BASE + "/orders/invocations"),
                             ("PUT", "/2017-10-31/functions/orders/concurrency")]:
            answer = aws(method, path, "owner", Content_Length="70000000")
            self.assertEqual(error(answer), (400, "UnsupportedOperationException"))
            self.assertIn("jsl-client deploy", answer.json["message"])
        self.assertEqual(error(aws("GET", "/2015-03-3x/functions", None, at=OPEN)), (404, None))


with start_locked_cluster():
    unittest.main()
