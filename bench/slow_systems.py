# SPDX-License-Identifier: BSD-2-Clause
"""The clusters of slow.py: jsl and etcd on a slow machine, each with its first client."""

import dataclasses
import os
import pathlib
import re
import shutil
import sys
import time
from typing import Any

import hosts
import lab
from fixture import BUILD, Client

VOTERS = 1, 2, 3
PORT = 27500  # of the client's server; etcd's node I has the ports from PORT + 10 * I on
RETRY_S = 0.1
BUSY_LOOP = "import time\nend = time.monotonic() + %f\nwhile time.monotonic() < end: pass"
PROGRAM = 'public class A { public static void main(String[] a) { System.out.print("a"); } }'


@dataclasses.dataclass
class Machine:
    name: str
    sync: float = 0  # seconds
    trip: float = 0
    busy: int = 0


@dataclasses.dataclass
class Figures:
    stored_s: float | None = None
    ended_s: float | None = None
    status: str = "not stored"
    epochs: int = 0


class Cluster:
    """Nodes 1 to @nodes. The client talks to node @served_by over its loopback."""

    name = ""
    nodes = served_by = 0

    def __init__(self, machine: Machine, secret: bool, limit_s: float) -> None:
        self.machine, self.secret, self.limit_s = machine, secret, limit_s
        self.lab = lab.Lab()
        self.hosts: hosts.DistantHosts | None = None
        self.begin, self.closed = 0.0, False

    @classmethod
    def missing(cls) -> str | None:
        """Why this system cannot run here."""
        raise NotImplementedError

    def commands(self) -> list[list[str]]:
        """The command of each node."""
        raise NotImplementedError

    def write(self, figures: Figures) -> None:
        """Make the first write, and fill in the figures."""
        raise NotImplementedError

    def address(self, i: int) -> str:
        return self.hosts.address(i) if self.hosts else "127.0.0.1"

    def slowed(self, i: int, argv: list[str]) -> list[str]:
        """With -D the node stays our child, and strace ends with it."""
        if self.machine.sync:
            delay = f"inject=fsync,fdatasync:delay_exit={round(self.machine.sync * 1e6)}"
            argv = ["strace", "-D", "-f", "--seccomp-bpf", "-qq", "-tt", "-y", "-o",
                    f"{self.lab.dir}/syncs-{i}.log", "-e", "signal=none",
                    "-e", "trace=fsync,fdatasync", "-e", delay, *argv]
        return self.hosts.inside(i) + argv if self.hosts else argv

    def start(self) -> None:
        if self.machine.trip:
            self.hosts = hosts.DistantHosts(self.nodes, self.machine.trip,
                                            f"{BUILD}/tests/integration/netns_hub")
        commands = self.commands()
        for _ in range(self.machine.busy):
            self.lab.start("busy", [sys.executable, "-Sc", BUSY_LOOP % (self.limit_s + 60)])
        self.begin = time.monotonic()
        for i, argv in enumerate(commands, 1):
            self.lab.start(i, self.slowed(i, argv))

    def use(self) -> Figures:
        figures = Figures()
        if self.hosts:
            self.hosts.enter(self.served_by)
        self.write(figures)
        return figures

    def elapsed_s(self) -> float:
        return time.monotonic() - self.begin

    def insist(self, method: str, path: str, body: object = None, /, **headers: str) -> Any:
        """Ask until the answer is a success; None after the limit."""
        client = Client(f"127.0.0.1:{PORT}", Accept="application/json")
        while self.elapsed_s() < self.limit_s and not self.closed:
            client.timeout_s = max(5, self.limit_s - self.elapsed_s())
            if (answer := client.try_send(method, path, body, **headers)).status // 100 == 2:
                return answer.json
            time.sleep(RETRY_S)
        return None

    def close(self, logs: str | None) -> None:
        self.closed = True
        for process in self.lab.processes:
            process.end()
        if logs:
            shutil.copytree(self.lab.dir, logs, dirs_exist_ok=True,
                            ignore=shutil.ignore_patterns("data", "secret"))
        self.lab.close()
        if self.hosts:
            self.hosts.close()


class Jsl(Cluster):
    """Three peers, and a gateway as node 4."""

    name, build = "jsl", str(BUILD)
    nodes = served_by = 4

    @classmethod
    def missing(cls) -> str | None:
        return None

    def commands(self) -> list[list[str]]:
        cluster = self.lab.cluster(len(VOTERS), secret=self.secret or self.hosts is not None,
                                   programs=pathlib.Path(self.build, "bin"))
        for i, node in enumerate(cluster.nodes, 1):
            node.host = self.address(i)
        cluster.gateway.http_port = PORT
        cluster.configure()
        return [node.command() for node in cluster.nodes]

    def write(self, figures: Figures) -> None:
        job = self.insist("POST", "/jobs", {"source": PROGRAM},
                          Content_Type="application/json", Idempotency_Key="first")
        if job:
            figures.stored_s, figures.status = self.elapsed_s(), "not ended"
        while job and job["status"] in ("waiting", "running"):
            job = self.insist("GET", f"/jobs/{job['id']}", Prefer="wait=5")
        if job:
            figures.ended_s, figures.status = self.elapsed_s(), job["status"]
        figures.epochs = self.highest_epoch()

    def highest_epoch(self) -> int:
        """From the logs, since a cluster without a leader reports no epoch."""
        logs = pathlib.Path(self.lab.dir, "log").glob("peer-*.verbose.log")
        return max((int(epoch) for log in logs
                    for epoch in re.findall(rb"epoch (\d+)", log.read_bytes())), default=0)


class JslBefore(Jsl):
    """Another version, which is built in $JSL_BEFORE."""

    name, build = "jsl-before", os.environ.get("JSL_BEFORE", "")

    @classmethod
    def missing(cls) -> str | None:
        found = cls.build and os.path.exists(f"{cls.build}/bin/jsl-peer")
        return None if found else "JSL_BEFORE names no build directory with bin/jsl-peer"


class Etcd(Cluster):
    """Debian's etcd-server, through its JSON gateway."""

    name = "etcd"
    nodes, served_by = 3, 1

    @classmethod
    def missing(cls) -> str | None:
        return None if shutil.which("etcd") else "no etcd (Debian: etcd-server)"

    def commands(self) -> list[list[str]]:
        peers = {i: f"http://{self.address(i)}:{PORT + 10 * i}" for i in VOTERS}
        clients = {i: f"http://127.0.0.1:{PORT + i - self.served_by}" for i in VOTERS}
        return [["etcd", "--name", f"n{i}", "--logger", "zap", "--log-outputs", "stderr",
                 "--data-dir", f"{self.lab.dir}/data/{i}",
                 "--listen-client-urls", clients[i], "--advertise-client-urls", clients[i],
                 "--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i],
                 "--initial-cluster", ",".join(f"n{j}={peers[j]}" for j in VOTERS)]
                for i in VOTERS]

    def write(self, figures: Figures) -> None:
        if self.insist("POST", "/v3/kv/put", {"key": "YQ==", "value": "YQ=="}):
            figures.stored_s, figures.status = self.elapsed_s(), "ok"
        with open(f"{self.lab.dir}/stderr", errors="replace") as f:
            terms = re.findall(r"became \w+ at term (\d+)", f.read())
        figures.epochs = max(map(int, terms), default=1) - 1


SYSTEMS: dict[str, type[Cluster]] = {"jsl": Jsl, "jsl-before": JslBefore, "etcd": Etcd}
