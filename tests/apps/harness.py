# SPDX-License-Identifier: BSD-2-Clause
"""What a row of the compatibility suite declares, and what it gets to run with."""

import os
import re
import shutil
import subprocess
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Sequence

from fixture import BIN, SOURCE, Client, Cluster, Process, expect, wait_for

APPS = SOURCE / "tests/apps"
DOMAIN = "fn.localhost"
COMMAND_TIMEOUT_S = 600


@dataclass(frozen=True)
class Row:
    name: str
    project: Path  # of Maven; several rows can share one
    check: Callable[["Run"], None]  # raises an exception if the row fails
    tools: Sequence[Path] = ()  # further projects that the check gets from maven.package()
    npm: Path | None = None  # a project whose packages the check gets from npm.install()
    network: Sequence[str] = ()  # the HOST:PORT entries that the operator has to allow
    native: bool = False  # the operator has to permit native code
    quick: bool = False  # part of the selection for CI
    documented: str = ""  # commands that the guide must show
    guide: str = "doc/guides/frameworks.md"


@dataclass(frozen=True)
class Start:
    ms: int  # of the function's first instance
    has_archive: bool | None  # its last instance; None: that has ended


class Run(ExitStack):
    """One row on one JDK. Leaving its `with` block stops its processes and deletes its functions.

    Rows run one at a time in a private network, so they can use any fixed port below 10000.
    """

    def __init__(self, row: Row, built: Path, jdk: Path, cluster: Cluster,
                 sleep_s: int | None = None) -> None:
        super().__init__()
        self.row, self.jdk, self.cluster = row, jdk, cluster
        self.sleep_s = sleep_s  # the length of a long sleep; None: servers do not hibernate
        self.api = cluster.gateway.client
        self.directory = cluster.dir / row.name  # for temporary files
        self.project = self.directory / "project"  # a private copy, including target/
        shutil.copytree(built, self.project)
        self.processes: list[Process] = []
        self.starts: dict[str, Start] = {}  # of the functions that have been deleted
        # Programs do not inherit the user's proxies, cloud credentials or JVM options.
        self.environment = {
            "PATH": f"{jdk}/bin:{BIN}:{os.defpath}", "JAVA_HOME": str(jdk), "LC_ALL": "C.UTF-8",
            "TZ": "UTC", "HOME": str(self.directory), "JSL_GATEWAY": self.api.url()}
        self.callback(self.delete_functions)

    def shell(self, commands: str) -> str:
        """Runs commands such as jsl-client in the project, and returns their standard output."""
        result = subprocess.run(["sh", "-ec", commands], cwd=self.project, env=self.environment,
                                stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                timeout=COMMAND_TIMEOUT_S)
        expect(result.returncode == 0,
               f"{commands}: exit status {result.returncode}\n{result.stdout}{result.stderr}")
        return result.stdout

    def spawn(self, name: str, command: Sequence[str | Path], cwd: Path | None = None, /,
              **environment: str) -> Process:
        """Starts a program, by default in the project. `java` is the JDK of this run."""
        process = Process(command, self.directory / f"{name}.out", cwd=cwd or self.project,
                          env=self.environment | environment)
        self.processes.append(process)
        self.callback(process.end)
        return process

    def function(self, name: str) -> Client:
        """A client for the function's own host name."""
        return Client(self.api.address, Host=f"{name}.{DOMAIN}:{self.cluster.gateway.http_port}")

    def log_lines(self, function: str) -> list[dict[str, Any]]:
        """The lines of the newest version."""
        version = self.api.expect(200, "GET", f"/functions/{function}")["version"]
        log = self.api.expect(200, "GET", f"/functions/{function}@{version}/logs?limit=1000")
        return list(log["lines"])

    def log(self, function: str) -> str:
        return "".join(f"{line['text']}\n" for line in self.log_lines(function))

    def print_logs(self) -> None:
        for process in self.processes:
            print(f"--- {process.output.stem}\n{process.last_lines()}")
        for name in self._functions():
            # One stack trace of Spring is long enough to hide the error that caused it.
            lines = [line for line in self.log(name).splitlines() if not line.startswith("\tat ")]
            print(f"--- function {name}", *lines[-60:], sep="\n")

    def _functions(self) -> list[str]:
        return [item["name"] for item in self.api.expect(200, "GET", "/functions")["functions"]]

    def _volumes(self) -> list[str]:
        return [item["name"] for item in self.api.expect(200, "GET", "/volumes")["volumes"]]

    def _note_start(self, name: str) -> None:
        log = self.api.ok("GET", f"/functions/{name}/logs?limit=1000").text
        found = self.api.ok("GET", f"/functions/{name}/instances").json["instances"]
        if match := re.search(r"the instance has started in (\d+) ms", log):
            self.starts.setdefault(
                name, Start(int(match[1]), found[-1]["class_archive"] if found else None))

    def delete_functions(self) -> None:
        """Also deletes their volumes."""
        for name in self._functions():
            self._note_start(name)
            self.api.ok("DELETE", f"/functions/{name}")
        for name in self._volumes():
            self.api.ok("DELETE", f"/volumes/{name}")
        wait_for("the volumes to be deleted", lambda: not self._volumes())
