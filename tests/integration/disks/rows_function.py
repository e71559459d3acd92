# SPDX-License-Identifier: BSD-2-Clause
"""A function with Rows.java on a disk, and clients that remember what it has acknowledged."""

import itertools
import json
import re
import secrets
import shutil
import subprocess
import sys
import threading
import time
from collections import Counter
from pathlib import Path
from typing import Any, Callable, Iterator

from cluster_lab import Damage, Lab, Server
from fixture import SOURCE, WAIT_S, Failure, Response, expect, read_events, wait_for

STORES = "sqlite", "h2", "lucene", "file"
CORRUPTION = re.compile("did not start: .{,300}(corrupt|malformed).{,100}", re.IGNORECASE)
PAUSE_S = 0.3  # between the calls of a client


def maven_build(project: str) -> Path:
    """Returns the directory `target`. A build that is not cached needs the network."""
    command = [sys.executable, SOURCE / "tests/apps/maven.py", SOURCE / project]
    return Path(subprocess.check_output(list(map(str, command)), text=True).strip(), "target")


def libraries() -> list[Path]:
    products = maven_build("tests/apps/products")
    return [*maven_build("tests/apps/libraries").glob("lib/sqlite-jdbc*.jar"),
            products / "h2.jar", products / "lucene-core.jar"]


def upload_code(lab: Lab) -> dict[str, Any]:
    jars, classes = libraries(), lab.cluster.dir / "classes"
    subprocess.check_call(["javac", "-cp", ":".join(map(str, jars)), "-d", classes,
                           Path(__file__).with_name("Rows.java")])
    return {"archive": lab.upload(Path(shutil.make_archive(str(classes), "zip", classes))),
            "jars": list(map(lab.upload, jars)), "main": "Rows", "server": True, "native": True,
            "health_path": "/", "start_ms": 1000 * WAIT_S, "concurrency": 16,
            "limits": {"memory_mb": 128},
            "jvm_options": ["-XX:TieredStopAtLevel=1"]}


def deploy(via: Server, disk: str, name: str, code: dict[str, Any]) -> Response:
    """The argument makes it a new version."""
    return via.api.try_send("PUT", f"/functions/{name}", code | {
        "volume": "/data", "volume_mb": 400, "volume_disk": disk, "args": [secrets.token_hex(4)]})


class Rows:
    """A row is never sent twice, so a lost row cannot come back."""

    def __init__(self, lab: Lab, disk: str, name: str, code: dict[str, Any]) -> None:
        self.disk, self.name, self.code, self.path = disk, name, code, f"/functions/{name}"
        self.numbers, self.commands = itertools.count(), itertools.count(1)
        self.acknowledged: list[str] = []
        self.undone: set[str] = set()  # the rows of interrupted commands
        self.stale: list[str] = []
        self.outcomes: Counter[tuple[str, int, str | None]] = Counter()
        response = self.release(lab.servers[0])
        expect(response.status == 201, f"the deployment of {name} has failed: {response!r:.2000}")

    def release(self, via: Server) -> Response:
        return deploy(via, self.disk, self.name, self.code)

    def call(self, via: Server, path: str) -> Response:
        response = via.api.try_send("POST", f"/fn/{self.name}/{path}")
        self.outcomes[path.partition("?")[0], *response.verdict] += 1
        return response

    def add(self, via: Server) -> bool:
        row = str(next(self.numbers))
        if is_acknowledged := self.call(via, f"add?{row}").status == 200:
            self.acknowledged.append(row)
        return is_acknowledged

    def read(self, via: Server) -> None:
        """A response is stale if it lacks a row that was acknowledged before the request."""
        for row in self.acknowledged[-1:]:
            response = self.call(via, f"has?{row}")
            if response.status == 200 and response.text != "true":
                self.stale.append(f"the gateway of {via} has denied the row {row}")

    def command(self, via: Server, count: int) -> Iterator[str]:
        """Yields the rows that a command has committed. Only its success acknowledges them."""
        first = 10 ** 6 * next(self.commands)
        with via.api.open("POST", f"{self.path}/exec",
                          {"args": ["command", str(first), str(count)]}) as stream:
            if stream.status != 200:
                raise Failure(f"the command has not started: {stream.status} {stream.read()!r}")
            output, rows = "", []
            for event in read_events(stream):
                if event["event"] == "stdout":
                    *lines, output = (output + json.loads(event["data"])["text"]).split("\n")
                    for row in filter(str.isdigit, lines):
                        rows.append(row)
                        yield row
                elif event["event"] == "end" and json.loads(event["data"])["exit_code"] == 0:
                    self.acknowledged += rows

    def states(self, via: Server) -> list[str]:
        instances = via.api.retry("GET", f"{self.path}/instances").json["instances"]
        return [instance["state"] for instance in instances]

    def check_log(self, via: Server) -> None:
        """A corrupt database can keep the server from starting."""
        if complaint := CORRUPTION.search(via.api.try_send("GET", f"{self.path}/logs").text):
            raise Damage(f"{self.name} cannot open its data: {complaint[0]}")

    def await_commit(self, via: Server) -> None:
        def commits() -> bool:
            if not (is_acknowledged := self.add(via)):
                self.check_log(via)
            return is_acknowledged

        wait_for(f"a commit of {self.name} through {via}", commits,
                 timeout_s=2 * WAIT_S, interval_s=PAUSE_S)

    def verify(self, via: Server) -> None:
        for store in STORES:
            acknowledged = set(self.acknowledged)
            response = wait_for(f"the rows of {self.name}", lambda: self.call(via, f"list/{store}"),
                                lambda r: r.verdict in ((200, None), (500, None)),
                                interval_s=PAUSE_S)
            if response.status != 200:
                raise Damage(f"the {store} of {self.name} is corrupt: {response.text:.2000}")
            stored = set(response.text.split("\n"))
            if stored & self.undone:
                raise Damage(f"the {store} of {self.name} has rows of an interrupted command")
            if lost := acknowledged - stored:
                raise Damage(f"the {store} of {self.name} has lost {len(lost)} of "
                             f"{len(acknowledged)} acknowledged rows")
        if self.stale:
            raise Damage(f"{len(self.stale)} responses of {self.name} are stale: {self.stale[0]}")


class Clients:
    """Threads that repeat calls, whatever their outcome."""

    def __init__(self) -> None:
        self.is_stopped = False
        self.threads: list[threading.Thread] = []

    def once(self, call: Callable[..., object], *arguments: object) -> None:
        self.threads.append(threading.Thread(target=call, args=arguments, daemon=True))
        self.threads[-1].start()

    def repeat(self, call: Callable[[Server], object], via: Server) -> None:
        def loop() -> None:
            while not self.is_stopped:
                call(via)
                time.sleep(PAUSE_S)

        self.once(loop)

    def stop(self) -> None:
        self.is_stopped = True
        for thread in self.threads:
            thread.join()
