# SPDX-License-Identifier: BSD-2-Clause
"""Prints the outcomes of a run, and records them in the build tree, which is the current directory.

The cache gets only the durations, which decide the order of the next run.
"""

import contextlib
import json
import os
import re
import time
from collections import Counter
from pathlib import Path

import content_cache

from .catalog import Test
from .supervisor import Outcome

RESULTS = Path("tests/results")  # a line for each test: verdict, seconds, CPU seconds, name
REASONS = Path("tests/results.failed")
FAILING = Path("tests/failing")  # the tests that have not passed since they failed
CAUSE = re.compile(r"^(FAILED|FAIL|ERROR|SUMMARY)\b|:\d+:[FE]:|^==\d+==ERROR|runtime error")
UNITTEST_SKIPS = re.compile(r"OK \(skipped=(\d+)")
SLOWEST = 10


def log_of(test: Test) -> Path:
    return Path(f"{test.name}.log")


def failing() -> set[str]:
    return set(FAILING.read_text().split()) if FAILING.exists() else set()


def skipped_parts(lines: list[str]) -> list[str]:
    """Returns what the log of a passed test says about skipped checks, without repetitions."""
    parts = [line for line in lines if line.startswith("SKIPPED: ")]
    parts += [f"SKIPPED: {summary[1]} of its unittest cases"
              for line in lines if (summary := UNITTEST_SKIPS.match(line))]
    return list(dict.fromkeys(parts))


def read_durations(path: Path) -> dict[str, float]:
    try:
        return {name: float(value) for name, value in dict(json.loads(path.read_text())).items()}
    except (OSError, TypeError, ValueError):
        return {}


def append(path: Path, *lines: str) -> None:
    with path.open("a") as file:
        print(*lines, sep="\n", file=file)


class Report:
    def __init__(self) -> None:
        self.began = time.monotonic()
        self.outcomes: dict[str, Outcome] = {}
        self.durations = content_cache.section("durations") / f"{Path.cwd().name}.json"
        self.earlier_seconds = read_durations(self.durations)
        RESULTS.parent.mkdir(exist_ok=True)
        RESULTS.write_text("")
        REASONS.write_text("")

    def add(self, test: Test, outcome: Outcome) -> None:
        self.outcomes[test.name] = outcome
        append(RESULTS,
               f"{outcome.verdict} {outcome.seconds:.1f} {outcome.cpu_seconds:.1f} {test.name}")
        title = f"{outcome.verdict}: {test.name}" + (outcome.reason and f" ({outcome.reason})")
        print(title)
        lines = log_of(test).read_text(errors="replace").splitlines()
        names = failing()
        if outcome.verdict == "PASS":
            names.discard(test.name)
            for line in skipped_parts(lines):
                print(f"    a part of {test.name}: {line}")
        elif outcome.verdict == "FAIL":
            names.add(test.name)
            if os.environ.get("VERBOSE"):
                print(f"--- {log_of(test)}", *lines, "---", sep="\n")
            causes = list(filter(CAUSE.search, lines))[:3] or lines[-3:] or ["it printed nothing"]
            append(REASONS, title, *(f"    {line:.300}" for line in causes),
                   f"    again: make -C {Path.cwd()} check TESTS={test.name}")
        FAILING.write_text("".join(f"{name}\n" for name in sorted(names)))

    def finish(self) -> bool:
        """Returns whether no test has failed."""
        outcomes = sorted(self.outcomes.items(), key=lambda item: -item[1].seconds)
        passed = {name: outcome.seconds for name, outcome in outcomes if outcome.verdict == "PASS"}
        with contextlib.suppress(OSError):
            self.durations.write_text(json.dumps(self.earlier_seconds | passed))
        print("The slowest tests, their time and their CPU time in seconds:")
        for name, outcome in outcomes[:SLOWEST]:
            print(f"{outcome.seconds:8.1f} {outcome.cpu_seconds:7.1f}  {name}")
        count = Counter(outcome.verdict for _, outcome in outcomes)
        print(f"{count['PASS']} passed, {count['FAIL']} failed, {count['SKIP']} skipped, "
              f"in {time.monotonic() - self.began:.0f} s "
              f"with {sum(outcome.cpu_seconds for _, outcome in outcomes):.0f} s of CPU time")
        print(REASONS.read_text(), end="")
        return not count["FAIL"]
