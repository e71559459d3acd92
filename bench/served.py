# SPDX-License-Identifier: BSD-2-Clause
"""A system under load: its processes, and submitters that measure them one after the
other. dispatch.h has the arguments and the lines of a submitter."""

import signal
import socket

import lab
from fixture import Process, wait_for

WAIT_S = 60


class Served:
    name = ""

    def __init__(self) -> None:
        self.lab = lab.Lab(self.on_line)
        self.running: list[Process] = []
        self.before = self.cost = self.client = 0.0
        self.end: list[int] = []
        self.prepare()
        for argv in self.servers():
            self.start(argv)

    def start(self, argv: list[str]) -> None:
        self.running.append(self.lab.start("server", argv))

    def prepare(self) -> None:
        """What has to be there before the servers start."""

    def servers(self) -> list[list[str]]:
        """The command of each server; self.lab.dir is for their files."""
        raise NotImplementedError

    def submitter(self) -> list[str]:
        """The command of a submitter, without the four arguments."""
        raise NotImplementedError

    def wait_for_port(self, port: int) -> None:
        def is_listening() -> bool:
            with socket.socket() as s:
                return s.connect_ex(("127.0.0.1", port)) == 0

        wait_for(f"{self.name} to start", is_listening)

    def cpu_s(self) -> float:
        return sum(p.cpu_s() for p in self.running)

    def on_line(self, key: str, words: list[str], _us: int) -> None:
        if key == "submitter" and words[0] == "begin":
            self.before, self.client = self.cpu_s(), self.running[-1].cpu_s()
        elif key == "submitter" and words[0] == "end":
            self.cost = self.cpu_s() - self.before
            self.client = self.running[-1].cpu_s() - self.client
            self.end = [int(w) for w in words[1:]]

    def submit(self, size: int, window: int, count: int, seconds: int) -> dict[str, float]:
        """jobs/s; p50, p99 and the longest in us; CPU in us per job; the submitter's % of a core"""
        self.end = []
        argv = self.submitter() + [str(n) for n in (size, window, count, seconds)]
        p = self.lab.start("submitter", argv)
        self.running.append(p)
        self.lab.wait(lambda: self.end or p.poll(), seconds + WAIT_S)
        if not self.end:
            raise SystemExit(f"{self.name}: no end of {' '.join(argv)}")
        self.running.remove(p)
        self.lab.processes.remove(p)
        p.end(signal.SIGTERM)
        jobs, ns, p50, p99, longest = self.end
        return {"rate": jobs / ns * 1e9, "p50": p50 / 1e3, "p99": p99 / 1e3,
                "longest": longest / 1e3, "cpu": self.cost / jobs * 1e6,
                "client": self.client / ns * 1e11}

    def rss_kb(self) -> int:
        """Of the first server."""
        return self.running[0].rss_kb()

    def close(self) -> None:
        self.lab.close()
