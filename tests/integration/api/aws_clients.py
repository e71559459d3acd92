# SPDX-License-Identifier: BSD-2-Clause
"""Uses Greeter.java through the command aws and boto3. aws_clients.sh sets the environment."""

import base64
import hashlib
import json
import os
import re
import signal
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import boto3  # type: ignore
from botocore.config import Config  # type: ignore

from fixture import WAIT_S, Client, wait_for

GATEWAY, KEY = os.environ["JSL_GATEWAY"], os.environ["AWS_SESSION_TOKEN"]
# Without an endpoint the clients would use AWS.
assert re.fullmatch(r"http://127(\.\d+){3}:\d+", GATEWAY)
client = boto3.client("lambda", endpoint_url=GATEWAY)


def jsl(path: str, method: str = "GET", body: Any = None) -> Any:
    return Client(GATEWAY.removeprefix("http://"), KEY).ok(
        method, path, body, Prefer=f"wait={WAIT_S}", Content_Type="application/json").json


def aws(*args: str) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(["/usr/bin/aws", "--endpoint-url", GATEWAY, "lambda", *args],
                          capture_output=True, text=True, timeout=WAIT_S, check=False)


def decoded(text: str) -> str:
    return base64.b64decode(text).decode()


class Awscli(unittest.TestCase):
    def invoke(self, name: str, *args: str) -> tuple[Any, Any]:
        done = aws("invoke", "--function-name", "greeter", "--payload", json.dumps({"name": name}),
                   "--cli-binary-format", "raw-in-base64-out", *args, "out.json")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout), json.loads(Path("out.json").read_text() or "null")

    def test_an_error_comes_with_its_log(self) -> None:
        answer, payload = self.invoke("throw", "--log-type", "Tail")
        self.assertEqual((answer["StatusCode"], answer["FunctionError"]), (200, "Unhandled"))
        self.assertEqual(payload["errorMessage"], "no such person")
        self.assertIn("\ngreeting throw\n", decoded(answer["LogResult"]))

    def test_event_and_dry_run(self) -> None:
        for kind, status in ("Event", 202), ("DryRun", 204):
            self.assertEqual(self.invoke("a", "--invocation-type", kind),
                             ({"StatusCode": status}, None))

    def test_get_function(self) -> None:
        got = json.loads(aws("get-function", "--function-name", "zipped:1").stdout)["Configuration"]
        package = Path("app.zip").read_bytes()
        self.assertEqual((got["Version"], got["CodeSize"], base64.b64decode(got["CodeSha256"])),
                         ("1", len(package), hashlib.sha256(package).digest()))

    def test_a_large_package_gets_the_advice(self) -> None:
        Path("large.zip").write_bytes(bytes(12 << 20) + b"PK\5\6" + bytes(18))
        done = aws("update-function-code", "--function-name", "greeter", "--zip-file",
                   "fileb://large.zip")
        self.assertRegex(done.stderr, "UnsupportedOperationException.*jsl-client deploy")


class Boto3(unittest.TestCase):
    def invoke(self, name: str, function: str = "greeter", **more: str) -> tuple[Any, Any]:
        answer = client.invoke(FunctionName=function, Payload=json.dumps({"name": name}), **more)
        return answer, json.loads(answer["Payload"].read() or "null")

    def failure(self, name: str, function: str = "greeter") -> Any:
        answer, payload = self.invoke(name, function)
        self.assertEqual((answer["FunctionError"], answer["ResponseMetadata"]["RetryAttempts"]),
                         ("Unhandled", 0))
        return payload

    def test_a_call_has_its_context_and_its_log(self) -> None:
        arn = client.get_function_configuration(FunctionName="greeter")["FunctionArn"]
        context = base64.b64encode(b'{"custom":{"a":"b"}}').decode()
        answer, payload = self.invoke("Zoë", arn, LogType="Tail", ClientContext=context)
        self.assertEqual(payload, {"greeting": "hello, Zoë", "custom": {"a": "b"},
                                   "id": answer["ResponseMetadata"]["RequestId"]})
        self.assertEqual(answer["ExecutedVersion"], "$LATEST")
        self.assertIn("\ngreeting Zoë\nEND ", decoded(answer["LogResult"]))
        self.assertIn(b"hello, nobody", client.invoke(FunctionName="greeter")["Payload"].read())

    def test_an_event_is_a_job(self) -> None:
        answer, _ = self.invoke("later", InvocationType="Event")
        job = jsl("/jobs/" + answer["ResponseMetadata"]["RequestId"])
        self.assertEqual(json.loads(job["result"])["greeting"], "hello, later")
        self.assertEqual(self.invoke("throw", InvocationType="DryRun")[0]["StatusCode"], 204)

    def test_errors_of_the_function_are_those_of_lambda(self) -> None:
        self.assertEqual(self.failure("throw"), {
            "errorMessage": "no such person", "errorType": "java.lang.IllegalArgumentException",
            "stackTrace": ["Greeter.handleRequest(Greeter.java:13)",
                           "Greeter.handleRequest(Greeter.java:7)"]})
        self.assertEqual(json.load(client.invoke(FunctionName="greeter", Payload="[")["Payload"]), {
            "errorMessage": "An error occurred during JSON parsing",
            "errorType": "java.lang.RuntimeException", "stackTrace": []})
        jsl("/functions/hasty", "PUT", {"function": "greeter", "limits": {"wall_ms": 1000}})
        payload = self.failure("sleep", "hasty")
        self.assertEqual(payload["errorType"], "Sandbox.Timedout")
        self.assertRegex(payload["errorMessage"], r"Task timed out after [1-9]\d*\.\d\d seconds$")

    def test_errors_of_the_service_have_their_types(self) -> None:
        with self.assertRaisesRegex(client.exceptions.ResourceNotFoundException, "no function"):
            client.get_function(FunctionName="none")
        with self.assertRaisesRegex(client.exceptions.RequestTooLargeException, "body-kb"):
            client.invoke(FunctionName="greeter", Payload=bytes(5 << 20))
        stranger = boto3.client("lambda", endpoint_url=GATEWAY, aws_access_key_id="any",
                                aws_secret_access_key="any")
        with self.assertRaisesRegex(stranger.exceptions.ClientError,
                                    "UnrecognizedClientException.*AWS_SESSION_TOKEN"):
            stranger.list_functions()

    def test_lists_and_waiters(self) -> None:
        names = [f"copy{i:02}" for i in range(51)]
        for name in names:
            jsl("/functions/" + name, "PUT", {"cases": [{"stdin": name}]})
        pages = [page["Functions"] for page in client.get_paginator("list_functions").paginate()]
        self.assertEqual((len(pages), len(pages[0])), (2, 50))
        self.assertEqual([f["FunctionName"] for f in sum(pages, [])][:52], [*names, "greeter"])
        for waiter in client.waiter_names:
            client.get_waiter(waiter).wait(FunctionName="greeter", WaiterConfig={"MaxAttempts": 1})


class LostWorker(unittest.TestCase):
    """This comes last, because it ends the peer."""

    def test_the_client_repeats_only_a_call_that_has_not_started(self) -> None:
        jsl("/functions/narrow", "PUT",
            {"function": "greeter", "max_instances": 1, "limits": {"queue_wait_ms": 100}})
        patient, hasty = (boto3.client("lambda", endpoint_url=GATEWAY, config=Config(retries={
            "max_attempts": n})) for n in (20, 1))
        with ThreadPoolExecutor() as pool:
            call = pool.submit(patient.invoke, FunctionName="narrow", Payload='{"name":"sleep"}')
            wait_for("the call", lambda: "greeting sleep" in str(jsl("/functions/narrow/logs")))
            with self.assertRaisesRegex(hasty.exceptions.TooManyRequestsException,
                                        "max retries: 1"):
                hasty.invoke(FunctionName="narrow")
            os.kill(int(os.environ["PEER_PID"]), signal.SIGKILL)
            self.assertEqual(json.load(call.result()["Payload"])["errorType"], "jsl.lost")


unittest.main(warnings="ignore")  # clients keep their connections
