# SPDX-License-Identifier: BSD-2-Clause
"""Runs tests in the build tree, which is the current directory, or prints facts about them."""

import argparse
import os
import signal
import sys
from pathlib import Path

from fixture import SOURCE

from .catalog import SHARDS, UsageError, discover, select
from .class_archives import shared_archives
from .needs import missing_packages
from .report import Report, failing
from .scheduler import Scheduler
from .supervisor import STOP_SIGNALS


def main() -> int:
    parser = argparse.ArgumentParser("testrun", description=__doc__)
    parser.add_argument("command",
                        choices=["run", "list", "programs", "packages", "failing", "shards"])
    parser.add_argument("patterns", nargs="*", default=["*"], metavar="PATTERN")
    parser.add_argument("--without", action="append", default=[], metavar="PATTERN")
    arguments = parser.parse_args()
    source = Path(os.environ.get("JSL_SRC", SOURCE))
    tests = select(discover(source), arguments.patterns, arguments.without)
    if arguments.command == "run":
        for number in STOP_SIGNALS:
            signal.signal(number, signal.default_int_handler)
        report = Report()
        with shared_archives(tests) as archives:
            Scheduler(source, report, archives).run(tests)
        return 0 if report.finish() else 1
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    if arguments.command == "list":
        for test in tests:
            print(f"{test.name:52}", *sorted(test.tags), *sorted(f"+{n}" for n in test.needs))
    elif arguments.command == "programs":
        print(*sorted({program for test in tests for program in test.programs}))
    elif arguments.command == "packages":
        print(*missing_packages(frozenset(need for test in tests for need in test.needs)))
    elif arguments.command == "failing":
        print(*sorted(failing() & {test.name for test in tests}))
    else:
        print(*(shard for shard in SHARDS if any(shard in test.tags for test in tests)))
    return 0


try:
    sys.exit(main())
except UsageError as error:
    print(f"error: {error}", file=sys.stderr)
    sys.exit(2)
except KeyboardInterrupt:
    sys.exit(130)
