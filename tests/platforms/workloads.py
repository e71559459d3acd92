# SPDX-License-Identifier: BSD-2-Clause
"""Writes that a cluster acknowledges, and the checks that it has kept them."""

import itertools
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any

from fixture import SOURCE, Client, expect, same
from guest import eventually, say

sys.path.append(str(SOURCE / "tests/integration/volumes"))
from ledger_function import Ledger as Ledger  # noqa: E402

ECHO = """public class Echo { public static void main(String[] args) {
    System.out.println(args[0]);
    System.out.println(System.getProperty("os.arch"));
} }"""


@contextmanager
def repeating(*steps: Callable[[], object], pause_s: float = 0.2) -> Iterator[None]:
    """Repeats each step in a thread of its own, for as long as the block runs."""
    def repeat(step: Callable[[], object]) -> None:
        while not done.wait(pause_s):
            step()

    done = threading.Event()
    with ThreadPoolExecutor(len(steps)) as pool:
        threads = [pool.submit(repeat, step) for step in steps]
        try:
            yield
        finally:
            done.set()
    for thread in threads:
        thread.result()


class Rows:
    """Lines that a server syncs to its volume."""

    def __init__(self, ledger: Ledger) -> None:
        self.ledger, self.numbers = ledger, itertools.count()
        self.acknowledged: list[str] = []

    def write(self, api: Client) -> None:
        row = f"row{next(self.numbers)}"
        if api.try_send("POST", f"/fn/{self.ledger.name}/add?{row}").status == 200:
            self.acknowledged.append(row)

    def verify(self) -> None:
        eventually("the server", self.ledger.call, lambda response: response.status == 200)
        same("the lost rows", set(), set(self.acknowledged) - set(self.ledger.lines()))
        say(f"all {len(self.acknowledged)} acknowledged rows are there")


class Jobs:
    """Stored jobs. Each needs a JVM, so most are delayed until after the test."""

    def __init__(self) -> None:
        self.numbers = itertools.count()
        self.delayed: list[str] = []  # ids
        self.arguments: dict[str, str] = {}  # of the jobs that run, by id

    def write(self, api: Client) -> None:
        response = api.try_send("POST", "/jobs", {"source": ECHO, "delay_ms": 86_400_000})
        if response.status == 202:
            self.delayed.append(response.json["id"])

    def start(self, api: Client, **fields: object) -> str:
        argument = f"job{next(self.numbers)}"
        job = api.ok("POST", "/jobs", {"source": ECHO, "args": [argument], **fields}).json["id"]
        self.arguments[job] = argument
        return str(job)

    def finish(self, api: Client, job: str) -> str:
        """Checks the result, and returns the architecture of the job's JVM."""
        def read() -> Any:
            response = api.retry("GET", f"/jobs/{job}")
            same(f"the status of the job {job}", 200, response.status)
            return response.json

        result = eventually(f"the job {job}", read, lambda found: found["ended"])
        expect(result["status"] == "ok", f"the job {job} has failed: {result}")
        argument, architecture = result["stdout"].split()
        same(f"the output of {job}", self.arguments[job], argument)
        return str(architecture)

    def verify(self, api: Client) -> None:
        for job in self.arguments:
            self.finish(api, job)
        lost = [job for job in self.delayed if api.retry("GET", f"/jobs/{job}").status != 200]
        same("the lost jobs", [], lost)
        say(f"all {len(self.arguments)} finished and {len(self.delayed)} delayed jobs are there")
