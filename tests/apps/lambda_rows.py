# SPDX-License-Identifier: BSD-2-Clause
"""The rows for AWS Lambda. Their projects are in lambdas/."""

import json
import socket
from typing import Any, Callable

from fixture import expect, same
from harness import APPS, Row, Run
from lambda_http import ORDER, Request, compare, function_url_event, rest_api_event
from lambda_runtime import RUNTIME_CLIENT, TENANT, Function, Thrown
from mock_server import MockHandler, MockServer

EVENTS = json.loads((APPS / "lambdas/events.json").read_text(encoding="utf-8"))
SERVICES_PORT = 4566
SERVICES = f"localhost:{SERVICES_PORT}"

SPRING_FUNCTION = """jsl-client deploy quote target/function.jar --event http-2.0 \
    --handler org.springframework.cloud.function.adapter.aws.FunctionInvoker \
    --env SPRING_CLOUD_FUNCTION_DEFINITION=quote"""
SERVERLESS_CONTAINER = """jsl-client deploy shop target/function.zip --event http-1.0 \
    --handler shop.StreamHandler"""
QUARKUS = """jsl-client deploy shop target/function.zip --event http-2.0 \
    --handler io.quarkus.amazon.lambda.runtime.QuarkusStreamHandler::handleRequest"""
MICRONAUT = """jsl-client deploy shop target/function.jar \
    --handler io.micronaut.function.aws.proxy.payload1.ApiGatewayProxyRequestEventFunction"""
POWERTOOLS = """jsl-client deploy payments target/function.zip --handler shop.Payments \
    --env POWERTOOLS_SERVICE_NAME=shop"""
AWS_SDK = f"""jsl-client deploy importer target/function.jar --handler shop.Importer \
    --network {SERVICES} --env AWS_ENDPOINT_URL=http://{SERVICES}"""


def check_events(run: Run) -> None:
    def echo(method: str) -> Function:
        return Function(run, f"jsl-client deploy {method} target/function.jar "
                             f"--handler shop.Echo::{method}")

    for name, event in EVENTS.items():
        result = echo(name).invoke(event)
        expect(result and not isinstance(result, Thrown), f"the {name} event became {result}")
    context = echo("context").invoke({})
    expect(TENANT in context, f"the tenant is missing in {context}")


def check_spring_function(run: Run) -> None:
    quote = Function(run, SPRING_FUNCTION)
    same("a quote", {"item": "Käse", "cents": 250}, quote.invoke(json.loads(ORDER)))
    same("an exception", Thrown("java.lang.IllegalArgumentException", "empty order"),
         quote.invoke({"item": "tea", "count": 0}))
    request = Request("POST", "/", "", ORDER, {"Content-Type": "application/json"})
    compare(quote, function_url_event, [(request, 200, '{"item":"Käse","cents":250}'.encode())])
    uploads = Function(run, SPRING_FUNCTION.replace("quote", "uploads"))
    same("the keys of an S3 event", ["green tea.txt"], uploads.invoke(EVENTS["s3"]))


def check_serverless_container(run: Run) -> None:
    compare(Function(run, SERVERLESS_CONTAINER), rest_api_event)


def check_quarkus(run: Run) -> None:
    compare(Function(run, QUARKUS), function_url_event)


def check_micronaut(run: Run) -> None:
    compare(Function(run, MICRONAUT, MICRONAUT_ENV_DEDUCTION="false"), rest_api_event)


def log_records(log: str) -> list[dict[str, Any]]:
    """The handler's JSON lines in a log, without the values that differ between runs."""
    records = [json.loads(line) for line in log.splitlines() if '"message":"paying' in line]
    for record in records:
        del record["timestamp"], record["function_request_id"]
        record.pop("xray_trace_id", None)  # jsl has no tracing service
    return records


def check_powertools(run: Run) -> None:
    daemon = run.enter_context(socket.socket(type=socket.SOCK_DGRAM))
    daemon.bind(("127.0.0.1", 0))
    function = Function(run, POWERTOOLS,
                        AWS_XRAY_DAEMON_ADDRESS=f"127.0.0.1:{daemon.getsockname()[1]}")
    same("a payment", "paid 5", function.invoke({"cents": 5}))
    same("an exception", Thrown("java.lang.IllegalArgumentException", "nothing to pay"),
         function.invoke({"cents": 0}))
    records = log_records(function.reference.process.output.read_text())
    same("the messages", ["paying 5", "paying 0"], [record["message"] for record in records])
    same("the log", records, log_records(run.log("payments")))
    job = run.api.ok("POST", "/jobs", {"function": "payments", "stdin": '{"cents":7}'},
                     Prefer="wait=120").json
    same("the result of a job", ("ok", '"paid 7"'), (job["status"], job.get("result")))


def check_aws_sdk(run: Run) -> None:
    stored = []

    class Services(MockHandler):
        """GetObject of S3 and PutItem of DynamoDB."""

        def do_GET(self) -> None:
            if self.path == "/inbox/note":
                self.respond(200, "Grüße".encode())
            else:
                self.respond(404, b"<Error><Code>NoSuchKey</Code><Message>no</Message></Error>")

        def do_POST(self) -> None:
            signed_region = self.headers["Authorization"].split("/")[2]
            stored.append((signed_region, json.loads(self.read_body())["Item"]))
            self.respond(200, b"{}")

    MockServer(run, Services, SERVICES_PORT)
    function = Function(run, AWS_SDK, AWS_DEFAULT_REGION="eu-west-1",
                        AWS_ACCESS_KEY_ID="key-of-the-test",
                        AWS_SECRET_ACCESS_KEY="secret-of-the-test")
    same("the object", "Grüße", function.invoke({"key": "note"}))
    same("the items of both sides", 2 * [("eu-west-1", {"text": {"S": "Grüße"}})], stored)
    same("a missing object", "software.amazon.awssdk.services.s3.model.NoSuchKeyException",
         function.invoke({"key": "missing"}).type)


def row(project: str, check: Callable[[Run], None], **fields: Any) -> Row:
    return Row(f"lambda-{project}", APPS / "lambdas" / project, check, tools=[RUNTIME_CLIENT],
               guide="doc/guides/lambda.md", **fields)


ROWS = [
    row("events", check_events),
    row("spring-function", check_spring_function, documented=SPRING_FUNCTION),
    row("serverless-container", check_serverless_container, documented=SERVERLESS_CONTAINER),
    row("quarkus", check_quarkus, documented=QUARKUS),
    row("micronaut", check_micronaut, documented=MICRONAUT),
    row("powertools", check_powertools, documented=POWERTOOLS, quick=True),
    row("aws-sdk", check_aws_sdk, network=[SERVICES]),
]
