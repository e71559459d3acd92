# SPDX-License-Identifier: BSD-2-Clause
"""Runs one Lambda package on AWS's own runtime client and on jsl, and compares the results."""

import argparse
import json
import queue
import shlex
import time
import uuid
import zipfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import maven
from fixture import WAIT_S, expect, same, wait_for
from harness import APPS, Run
from mock_server import MockHandler, MockServer

RUNTIME_CLIENT = APPS / "lambdas/runtime-client"
RUNTIME_MAIN = "com.amazonaws.services.lambda.runtime.api.client.AWSLambda"
TENANT = "blue"


@dataclass
class Thrown:
    """The result of an invocation that ended with an exception."""

    type: str
    message: str


def parse_result(payload: bytes, has_failed: bool) -> Any:
    value = json.loads(payload)
    return Thrown(value["errorType"], value["errorMessage"]) if has_failed else value


class RuntimeApiHandler(MockHandler):
    """The runtime client fetches each event with GET, and sends its result with POST."""

    server: "RuntimeApi"

    def do_GET(self) -> None:
        event = self.server.events.get()
        self.respond(200, json.dumps(event).encode(), Content_Type="application/json",
                     Lambda_Runtime_Aws_Request_Id=str(uuid.uuid4()),
                     Lambda_Runtime_Aws_Tenant_Id=TENANT,
                     Lambda_Runtime_Deadline_Ms=str(int(time.time() + WAIT_S) * 1000),
                     Lambda_Runtime_Invoked_Function_Arn=self.server.arn,
                     Lambda_Runtime_Trace_Id=f"Root=1-{'6' * 8}-{'a' * 24};Parent={'b' * 16};"
                                             "Sampled=0")

    def do_POST(self) -> None:
        self.server.results.append((self.read_body(), self.path.endswith("/error")))
        self.respond(202)


class RuntimeApi(MockServer):
    def __init__(self, run: Run, function: str) -> None:
        self.arn = f"arn:aws:lambda:us-east-1:000000000000:function:{function}"
        self.events: queue.Queue[object] = queue.Queue()
        self.results: list[tuple[bytes, bool]] = []
        super().__init__(run, RuntimeApiHandler)


class Reference:
    """The runtime client in the unpacked package, with the environment variables of Lambda."""

    def __init__(self, run: Run, name: str, package: Path, handler: str,
                 environment: dict[str, str]) -> None:
        self.api = RuntimeApi(run, name)
        task = run.directory / f"{name}.task"
        with zipfile.ZipFile(package) as archive:
            archive.extractall(task)
        region = environment.get("AWS_DEFAULT_REGION", "us-east-1")
        jars = maven.package(RUNTIME_CLIENT) / "target/dependency/*"
        self.process = run.spawn(
            name, ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", jars,
                   f"-Djava.io.tmpdir={run.directory}", RUNTIME_MAIN, handler], task,
            AWS_LAMBDA_RUNTIME_API=self.api.address, AWS_LAMBDA_FUNCTION_NAME=name,
            AWS_LAMBDA_FUNCTION_VERSION="1", AWS_LAMBDA_FUNCTION_MEMORY_SIZE="256",
            AWS_LAMBDA_INITIALIZATION_TYPE="on-demand", AWS_REGION=region,
            LAMBDA_TASK_ROOT=str(task), _HANDLER=handler, **environment)

    def invoke(self, event: object) -> Any:
        self.api.events.put(event)
        wait_for("the runtime client", lambda: self.api.results or self.process.poll() is not None)
        expect(self.api.results, "the runtime client has exited")
        return parse_result(*self.api.results.pop())


def parse_deploy(command: str) -> argparse.Namespace:
    """The parts of a `jsl-client deploy` command that the runtime client also needs."""
    parser = argparse.ArgumentParser()
    for argument in "name", "package", "--handler":
        parser.add_argument(argument)
    parser.add_argument("--env", action="append", type=lambda text: text.split("=", 1))
    return parser.parse_known_args(shlex.split(command)[2:])[0]


class Function:
    """Runs a `jsl-client deploy` command, and starts the same handler on the runtime client."""

    def __init__(self, run: Run, command: str, /, **environment: str) -> None:
        for name, value in dict(environment, AWS_EC2_METADATA_DISABLED="true").items():
            command += f" --env {name}={value}"
        run.shell(command)
        deploy = parse_deploy(command)
        self.run, self.name = run, deploy.name
        self.reference = Reference(run, deploy.name, run.project / deploy.package, deploy.handler,
                                   dict(deploy.env))

    def invoke(self, event: dict[str, Any]) -> Any:
        """Returns the result, which must be the same on both sides."""
        expected = self.reference.invoke(event)
        response = self.run.api.ok("POST", f"/2015-03-31/functions/{self.name}/invocations", event,
                                   X_Amz_Tenant_Id=TENANT)
        same(f"the result of {self.name} for {event}", expected,
             parse_result(response.data, "X-Amz-Function-Error" in response.headers))
        return expected
