#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
"""The compatibility suite: real frameworks and libraries behave on jsl as they do without it.

Maven first builds the selected rows. Everything after that has loopback as its only network.
"""

import argparse
import os
import shutil
import sys
import time
import traceback
from contextlib import ExitStack
from pathlib import Path

import archive_comparison
import clone_rows
import init_rows
import lambda_rows
import library_rows
import maven
import npm
import product_rows
import server_rows
import store_rows
import stream_rows
import volume_rows
from fixture import SOURCE, Cluster, expect
from fixture.jdks import choose_jdks, java_version, prefix_for
from fixture.proxies import isolate_network
from harness import DOMAIN, Row, Run

ROWS: list[Row] = [
    *server_rows.ROWS,
    *stream_rows.ROWS,
    *library_rows.ROWS,
    *product_rows.ROWS,
    *volume_rows.ROWS,
    *store_rows.ROWS,
    *clone_rows.ROWS,
    *lambda_rows.ROWS,
    *init_rows.ROWS,
]


def parse_arguments() -> argparse.Namespace:
    names = [row.name for row in ROWS]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rows", nargs="*", metavar="ROW", default=names,
                        help=f"by default all: {', '.join(names)}")
    parser.add_argument("--quick", action="store_true",
                        help="only the rows that CI runs, and without hibernation")
    parser.add_argument("--sleep", type=int, default=0, metavar="SECONDS",
                        help="how long spring-mvc hibernates after its login")
    parser.add_argument("--archives", action="store_true",
                        help="repeat the rows with their class archives, and compare the starts")
    parser.add_argument("--jdk", choices=["default", "newest"], help="by default both")
    arguments = parser.parse_args()
    for name in arguments.rows:
        if name not in names:
            parser.error(f"there is no row '{name}'; the rows are: {', '.join(names)}")
    return arguments


def undocumented_rows() -> list[Row]:
    """Checks all rows, so that CI notices a change of any command in the guide."""
    def lines(text: str) -> str:
        stripped = (" ".join(line.split()) for line in text.replace("\\\n", "").strip().split("\n"))
        return "\n" + "\n".join(stripped) + "\n"

    return [row for row in ROWS if row.documented and
            lines(row.documented) not in lines((SOURCE / row.guide).read_text(encoding="utf-8"))]


def start_cluster(rows: list[Row], jdk: Path) -> Cluster:
    """All limits have their defaults. Cookies need a host name for each function."""
    network = ", ".join(sorted({f'"{entry}"' for row in rows for entry in row.network}))
    native = "allow-native = yes" if any(row.native for row in rows) else ""
    cluster = Cluster(settings=f"runner {{ }} functions {{ network = {{{network}}} {native} }}")
    cluster.peers[0].prefix = prefix_for(jdk)
    cluster.gateway.settings = f'functions-domain = "{DOMAIN}"'
    return cluster.start()


def passes(run: Run) -> bool:
    with run:
        try:
            run.row.check(run)
        except Exception:
            traceback.print_exc(file=sys.stdout)
            run.print_logs()
            return False
    shutil.rmtree(run.directory)
    return True


def main() -> None:
    arguments = parse_arguments()
    rows = [row for row in ROWS
            if row.name in arguments.rows and (row.quick or not arguments.quick)]
    expect(rows, "no row is selected")
    jdks = choose_jdks(arguments.jdk)
    sleep_s = None if arguments.quick else arguments.sleep
    os.umask(0o022)  # under root, a database runs as another user
    built = {row.name: maven.package(row.project) for row in rows}
    for tool in {tool for row in rows for tool in row.tools}:
        maven.package(tool)
    for project in {row.npm for row in rows if row.npm}:
        npm.install(project)
    isolate_network()

    def run_rows(cluster: Cluster, jdk: Path, earlier: dict[str, Run]) -> dict[str, Run]:
        runs = {}
        for row in rows:
            title = f"{row.name} on JDK {java_version(jdk)}{' with archives' if earlier else ''}"
            began = time.monotonic()
            runs[row.name] = Run(row, built[row.name], jdk, cluster, sleep_s)
            passed = passes(runs[row.name])
            seconds = time.monotonic() - began
            print(f"{'PASS' if passed else 'FAIL'}: {title} ({seconds:.0f} s)", flush=True)
            if not passed:
                failed.append(title)
            if earlier:
                archive_comparison.compare(earlier[row.name], runs[row.name])
            if arguments.archives:
                archive_comparison.await_archives(cluster)
        cluster.stop()
        archive_comparison.expect_no_failure(cluster)
        return runs

    failed = [f"{row.guide} lacks the commands of {row.name}" for row in undocumented_rows()]
    with ExitStack() as clusters:  # keeps their logs after a failure
        for jdk in jdks:
            first = clusters.enter_context(start_cluster(rows, jdk))
            runs = run_rows(first, jdk, {})
            if arguments.archives:
                second = clusters.enter_context(start_cluster(rows, jdk))
                archive_comparison.pass_on(first, second)
                run_rows(second, jdk, runs)
        expect(not failed, ", ".join(failed))


if __name__ == "__main__":
    main()
