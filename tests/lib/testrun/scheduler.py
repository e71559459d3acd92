# SPDX-License-Identifier: BSD-2-Clause
"""Decides when each test starts.

Most tests wait for processes and timers. So there is one test for each processor, and a further
one starts whenever the processors have been partly idle for half a second, up to TEST_JOBS.
"""

import multiprocessing
import os
from collections.abc import Callable
from multiprocessing.connection import Connection, wait
from multiprocessing.process import BaseProcess
from pathlib import Path

from .catalog import Test
from .class_archives import shares_archives
from .needs import missing_packages
from .report import Report, log_of
from .supervisor import Outcome, supervise

PROCESSORS = len(os.sched_getaffinity(0))
MOST_AT_ONCE = max(1, int(os.environ.get("TEST_JOBS") or 5 * PROCESSORS))
IDLE_SHARE = 0.15
SAMPLE_S = 0.5


def in_starting_order(tests: list[Test], seconds: dict[str, float]) -> list[Test]:
    """The cheap checks of the tree come first. The longest tests follow, so that none ends late."""
    def estimate_s(test: Test) -> float:
        is_quick = test.name.startswith(("tests/unit/", "tests/fuzz/"))
        return seconds.get(test.name, 1 if is_quick else 60 if test.is_script else 30)

    return sorted(tests, key=lambda test: (not test.name.startswith("tools/"), -estimate_s(test)))


def idle_share_during(action: Callable[[], None]) -> float:
    def ticks() -> list[int]:
        return [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]

    before = ticks()
    action()
    spent = [end - start for start, end in zip(before, ticks())]
    return spent[3] / sum(spent) if sum(spent) >= 10 * PROCESSORS else 0  # ticks of 10 ms


class Scheduler:
    def __init__(self, source: Path, report: Report, archives: dict[str, str]) -> None:
        self.source, self.report, self.archives = source, report, archives
        self.running: dict[Connection, tuple[Test, BaseProcess]] = {}

    def start(self, test: Test) -> None:
        log = log_of(test)
        log.parent.mkdir(parents=True, exist_ok=True)
        if packages := missing_packages(test.needs):
            reason = f"SKIPPED: these Debian packages are not installed: {' '.join(packages)}"
            log.write_text(reason + "\n")
            self.report.add(test, Outcome("FAIL" if os.environ.get("CI") else "SKIP", reason))
            return
        program = (self.source if test.is_script else Path.cwd()) / test.name
        variables = self.archives if shares_archives(test) else {}
        receiver, sender = multiprocessing.Pipe(duplex=False)
        supervisor = multiprocessing.get_context("fork").Process(
            target=lambda: sender.send(supervise(program, log, test.limit_s, variables)))
        supervisor.start()
        sender.close()
        self.running[receiver] = test, supervisor

    def collect(self) -> None:
        """Waits a moment for the end of a test."""
        wait(list(self.running), SAMPLE_S)
        for receiver in [receiver for receiver in self.running if receiver.poll()]:
            test, supervisor = self.running.pop(receiver)
            try:
                outcome = receiver.recv()
            except EOFError:
                outcome = Outcome("FAIL", "it could not be run; see the error above")
            supervisor.join()
            self.report.add(test, outcome)

    def run_group(self, tests: list[Test], at_once: int) -> None:
        for test in tests:
            while len(self.running) >= min(at_once, PROCESSORS):
                if idle_share_during(self.collect) >= IDLE_SHARE and len(self.running) < at_once:
                    break
            self.start(test)
        while self.running:
            self.collect()

    def run(self, tests: list[Test]) -> None:
        tests = in_starting_order(tests, self.report.earlier_seconds)
        try:
            self.run_group([test for test in tests if "alone" not in test.tags], MOST_AT_ONCE)
            self.run_group([test for test in tests if "alone" in test.tags], 1)
        finally:
            for _, supervisor in self.running.values():
                supervisor.terminate()
            for _, supervisor in self.running.values():
                supervisor.join()
